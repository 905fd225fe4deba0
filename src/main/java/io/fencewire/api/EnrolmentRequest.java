package io.fencewire.api;

import io.fencewire.peer.PeerId;
import io.vertx.core.buffer.Buffer;

/**
 * A device's application to an {@link Enroller}.
 *
 * @param device its permanent identity, which has signed the application
 * @param data its {@code network.enrolData}. The gateway and the hub that have forwarded it can read it
 */
public record EnrolmentRequest(PeerId device, Buffer data) {}
