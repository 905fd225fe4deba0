package io.fencewire.peer;

/** The transport of a network's connections, for both listening and dialling. */
public enum Transport {
  /** TLS 1.3, with mutual authentication by the identity keys. */
  TLS,
  /** Plain TCP. An attacker on the path can read and change everything. */
  PLAIN
}
