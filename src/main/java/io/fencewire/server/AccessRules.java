package io.fencewire.server;

import io.fencewire.peer.DialTarget;
import io.fencewire.peer.PeerId;
import java.util.Map;

/**
 * The rules for which identities may connect. A peer that breaks any one of them is refused.
 *
 * @param listedOnly whether only listed identities may connect; the list is supplied at run time
 * @param trustedOnly whether only trusted identities may connect
 * @param trusted the identities of trusted peers, by the address or host name at which they are
 *     dialled; no other identity is accepted there
 */
public record AccessRules(
    boolean listedOnly, boolean trustedOnly, Map<DialTarget, PeerId> trusted) {
  /** Anyone who is on the network. */
  public static final AccessRules ANYONE = new AccessRules(false, false, Map.of());

  /** Keeps a copy. */
  public AccessRules {
    trusted = Map.copyOf(trusted);
  }

  /** Whether this identity is named as trusted. */
  boolean isTrusted(PeerId peer) {
    return trusted.containsValue(peer);
  }
}
