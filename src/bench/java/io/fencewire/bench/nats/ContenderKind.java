package io.fencewire.bench.nats;

/** The contenders, in the order of the table's columns. */
enum ContenderKind {
  /** Two nodes, connected directly. */
  FENCEWIRE("Fencewire"),
  /** Two clients and a server. */
  NATS("Nats"),
  /** Two ends of a TLS socket. */
  SOCKET("Socket"),
  /** Two nodes of an earlier jar. */
  RELEASE("Release");

  private final String label;

  ContenderKind(String label) {
    this.label = label;
  }

  /** The name in BENCH_ONLY and in a failed row. */
  String label() {
    return label;
  }

  /** The name of its {@link ContenderPort}, which only its agents can load. */
  String className() {
    return ContenderPort.class.getPackageName() + "." + (this == RELEASE ? FENCEWIRE : this).label
        + "Contender";
  }
}
