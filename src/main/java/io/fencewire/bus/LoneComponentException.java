package io.fencewire.bus;

import io.fencewire.peer.Role;

/** One of a node's four verticles was deployed by its class name. It needs the key and the options of a node. */
public final class LoneComponentException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public LoneComponentException(Role role) {
    super("the " + role.word()
        + " verticle can't run alone. Launch io.fencewire.NodeVerticle; in a cluster, select its verticles with {\"components\": [\""
        + role.word() + "\"]}");
  }
}
