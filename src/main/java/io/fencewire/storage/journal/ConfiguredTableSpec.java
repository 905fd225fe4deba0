package io.fencewire.storage.journal;

/**
 * One entry of {@code tables.definitions}.
 *
 * @param name the name under which applications open the table; empty for the unnamed one
 * @param key the JSON field with a message's key
 * @param removed the JSON field that is true in a tombstone; empty for none
 */
public record ConfiguredTableSpec(String topic, String name, String key, String removed) {}
