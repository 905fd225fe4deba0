package io.fencewire.options;

import io.fencewire.common.EnumNames;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFormat;
import io.fencewire.protocol.identity.aleo.AleoKeyFormat;
import io.fencewire.protocol.identity.aleo.AleoNetwork;
import org.jspecify.annotations.Nullable;

/** The protocol of a node's network: Fencewire's own, or that of an Aleo network. */
public enum NetworkProfile {
  /** A Fencewire network, identified by its name. */
  FENCEWIRE,
  ALEO_MAINNET,
  ALEO_TESTNET,
  ALEO_CANARY,
  /** A separate network of snarkOS nodes, identified by its genesis block. */
  ALEO_DEVNET;

  /** What there is to know of the network; null if only its operator knows it. */
  @Nullable
  AleoNetwork network() {
    return switch (this) {
      case FENCEWIRE, ALEO_DEVNET -> null;
      case ALEO_MAINNET -> AleoNetwork.MAINNET;
      case ALEO_TESTNET -> AleoNetwork.TESTNET;
      case ALEO_CANARY -> AleoNetwork.CANARY;
    };
  }

  /** Whether its nodes are snarkOS's. */
  public boolean isAleo() {
    return this != FENCEWIRE;
  }

  /** The keys of its nodes. */
  public KeyFormat keys() {
    return isAleo() ? AleoKeyFormat.FORM : Ed25519Identity.KEY_FORM;
  }

  /** What it is called in a configuration, such as aleo-mainnet. */
  @Override
  public String toString() {
    return EnumNames.of(this).replace('_', '-');
  }
}
