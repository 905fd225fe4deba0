package io.fencewire.peer;

/** The type that a node announces. The ordinal is the byte on the wire. */
public enum NodeType {
  CLIENT,
  PROVER,
  VALIDATOR,
  BOOTSTRAP_CLIENT
}
