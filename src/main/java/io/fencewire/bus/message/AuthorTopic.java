package io.fencewire.bus.message;

import io.fencewire.peer.PeerId;

/**
 * One author's messages on one topic, in all its runs. They are delivered in order.
 *
 * @param topic may be empty where there is only one
 */
public record AuthorTopic(PeerId author, String topic) {}
