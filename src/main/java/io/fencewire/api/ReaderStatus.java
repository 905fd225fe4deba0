package io.fencewire.api;

/**
 * The status of a durable consumer (a named reader).
 *
 * @param topic the topic that it consumes
 * @param lag how many of the messages that this node knows it has not acknowledged
 * @param isReading whether it is running in this JVM
 */
public record ReaderStatus(String topic, String name, long lag, boolean isReading) {}
