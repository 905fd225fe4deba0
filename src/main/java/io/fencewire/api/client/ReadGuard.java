package io.fencewire.api.client;

import io.fencewire.bus.NodeBus;
import io.fencewire.peer.MemberState;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether this node's role may read a topic or a pattern. Peers send nothing that it may not read, which must not look
 * like an empty topic. Thread-safe.
 */
public final class ReadGuard {
  private final NodeBus bus;
  private final String selector;
  private volatile Verdict last = new Verdict(Authorizer.OPEN, null);

  private record Verdict(Authorizer authorizer, @Nullable String denial) {}

  public ReadGuard(NodeBus bus, String selector) {
    this.bus = bus;
    this.selector = selector;
  }

  /** Why it may not; null if it may. The last answer holds while the node is stopped or joining. */
  public @Nullable String denial() {
    PolicyState state = bus.policy();
    Verdict verdict = last;
    if (state != null && !state.current().equals(verdict.authorizer)) {
      verdict = new Verdict(
          state.current(),
          state.status().state() == MemberState.UNKNOWN
              ? verdict.denial
              : state.readDenial(selector));
      last = verdict;
    }
    return verdict.denial;
  }

  /** Throws if it may not. */
  public void require() {
    String denial = denial();
    if (denial != null) {
      throw ApiAccess.get().permissionDenied(denial);
    }
  }
}
