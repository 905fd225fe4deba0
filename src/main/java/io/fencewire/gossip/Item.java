package io.fencewire.gossip;

import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Message;

/**
 * A transaction or a solution, as peers without extensions send it.
 *
 * @param body what applications see
 * @param message how it travels
 * @param genuine whether the id declared in the message is that of the body; true where no node can
 *     tell
 */
record Item(String topic, ItemKey key, Bytes body, Message message, boolean genuine) {}
