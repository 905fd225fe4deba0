package io.fencewire.bus.message;

/**
 * Stands for a record that could not be decoded or encoded. An exception would not do: Vert.x
 * decodes a reply after it has cancelled the timeout, so the caller would wait forever.
 *
 * @param what the cause
 */
public record Undecodable(String what) implements BusRecord {}
