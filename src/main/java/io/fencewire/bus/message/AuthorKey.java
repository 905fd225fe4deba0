package io.fencewire.bus.message;

/**
 * The messages that a durable reader handles in order: those of one author, topic and key.
 *
 * @param key empty for messages without one, and for a reader that ignores keys
 */
public record AuthorKey(AuthorTopic author, String key) {}
