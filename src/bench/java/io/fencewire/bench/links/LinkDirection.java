package io.fencewire.bench.links;

/** A direction of an access link. The ordinal is the emulator's number for it. */
enum LinkDirection {
  /** From the home host to the public network. */
  UP,
  /** From the public network to the home host. */
  DOWN
}
