package io.fencewire.peer;

/**
 * A service that a node offers to other nodes.
 *
 * @param topic the topic that it handles
 * @param isStream whether it accepts streams; otherwise it answers requests
 */
public record Service(String topic, boolean isStream) {}
