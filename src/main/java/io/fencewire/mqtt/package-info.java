/**
 * A bridge between a node and an MQTT broker. It uses only the public API, as an application's own connector would. Applications
 * that start one add the dependency {@code io.vertx:vertx-mqtt}.
 */
@NullMarked
package io.fencewire.mqtt;

import org.jspecify.annotations.NullMarked;
