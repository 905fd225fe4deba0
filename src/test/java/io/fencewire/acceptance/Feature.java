package io.fencewire.acceptance;

/** What a node offers. Each is a row of the table in docs/reference/cluster.md. */
enum Feature {
  PRESETS("presets"),
  CONNECTIONS("connections, bans and the fence"),
  PRESENCE("presence"),
  DEVICES("the device list, and traces"),
  MESSAGES("publish and subscribe, with headers and validators"),
  ORDER("the order of one caller's messages"),
  PATTERNS("topic patterns"),
  REQUESTS("requests, also through a relay"),
  JOBS("shared jobs"),
  STREAMS("streams, also through a relay"),
  FILES("files"),
  COPIES("acknowledged copies"),
  REPLAY("replay and purge"),
  TABLES("last-value tables"),
  READERS("durable readers and dead letters"),
  GROUPS("consumer groups"),
  SECOND_HUB("a second hub, and the drain of a hub"),
  MEMBERS("private networks"),
  ENROLMENT("enrolment: an enroller in one JVM of the node"),
  BRIDGE("the event-bus bridge"),
  TOOLS("the admin port: REST, metrics, dashboard and doctor"),
  TOKENS("scoped tokens"),
  ALEO("snarkOS's protocol");

  private final String title;

  Feature(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }
}
