/**
 * A peer-to-peer network inside of an application on Vert.x.
 *
 * <p>It is compiled when the jar is made, and is no part of the other sources: the program and the
 * tests are on the class path, and use what is not exported.
 */
module io.fencewire {
  requires transitive io.vertx.core;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires java.logging; // Bouncy Castle
  requires jdk.unsupported; // files past the cache of the system
  requires org.slf4j;
  requires static io.netty.codec.mqtt; // these two only for MqttBridge
  requires static io.vertx.mqtt;
  requires static io.opentelemetry.api; // these three only for OpenTelemetryAdapter
  requires static io.opentelemetry.context;
  requires static io.vertx.tracing.opentelemetry;
  requires static jdk.jfr;
  requires static micrometer.core; // only for NodeMeterBinder
  requires static org.jspecify;
  requires static spring.beans; // these two only for SpringNodeDrainer
  requires static spring.context;

  // Vert.x reads JSON with it, and leaves it to others to ask for it.
  requires com.fasterxml.jackson.core;

  exports io.fencewire;
  exports io.fencewire.api;
  exports io.fencewire.mqtt;
  exports io.fencewire.peer;

  opens io.fencewire to spring.beans, spring.core;
  opens io.fencewire.spring to spring.beans, spring.core;
}
