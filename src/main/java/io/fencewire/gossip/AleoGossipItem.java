package io.fencewire.gossip;

import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireMessage;

/**
 * A transaction or a solution, as peers without extensions send it.
 *
 * @param body what applications see
 * @param message how it travels
 * @param hasValidId whether the id declared in the message is that of the body; true where no node can
 *     tell
 */
record AleoGossipItem(
    String topic, ItemKey key, Bytes body, WireMessage message, boolean hasValidId) {}
