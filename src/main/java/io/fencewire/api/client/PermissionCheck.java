package io.fencewire.api.client;

import io.fencewire.api.PeerException;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.Right;
import org.jspecify.annotations.Nullable;

/** Fails an application's call early if the policy denies it. The servers and gossip enforce it. */
public final class PermissionCheck {
  private PermissionCheck() {}

  /** Throws if this node may not do it. Without a policy it has no connection either. */
  public static void require(NodeBus bus, Right right, String topic) {
    PolicyState state = bus.policy();
    String denial =
        state == null || state.current().policy() == null ? null : state.denial(right, topic);
    if (denial != null) {
      throw ApiAccess.get().permissionDenied(denial);
    }
  }

  /** Throws if the node's role lacks the right. A suspended or removed node may come back. */
  public static void requireToHandle(NodeBus bus, String topic) {
    PolicyState state = bus.policy();
    if (state != null && state.status().isActive()) {
      require(bus, Right.HANDLE, topic);
    }
  }

  /** Throws if the node's role may read no topic of a selector. */
  public static void requireToRead(NodeBus bus, String selector) {
    PolicyState state = bus.policy();
    // A suspended member must be able to start. Its reads report the denial, and wait.
    if (state != null && state.status().isActive()) {
      new ReadGuard(bus, selector).require();
    }
  }

  /** Why this node's own handler may not get a request of its own; null if it may. */
  public static @Nullable String localDenial(NodeBus bus, String topic) {
    PolicyState state = bus.policy();
    String denial = state == null ? null : state.denial(Right.REQUEST, topic);
    return state == null || denial != null ? denial : state.denial(Right.HANDLE, topic);
  }

  /** Names the cause if a peer has no handler because it may have none. */
  public static Throwable explained(NodeBus bus, PeerId peer, String topic, Throwable problem) {
    PolicyState state = bus.policy();
    String denial = state != null
            && problem instanceof PeerException failed
            && failed.failure() == Failure.NO_HANDLER
        ? state.handlerDenial(peer, topic)
        : null;
    return denial == null ? problem : ApiAccess.get().peerException(Failure.NO_HANDLER, denial);
  }
}
