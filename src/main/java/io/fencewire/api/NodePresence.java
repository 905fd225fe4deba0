package io.fencewire.api;

import io.fencewire.peer.PeerId;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What a {@link Presence} knows of one node. */
public final class NodePresence {
  /** Whether a node is connected. */
  public enum State {
    /** It is a peer of a witness, or a witness that answers. */
    ONLINE,
    /** It has left its witness, and no other that answers has it. */
    OFFLINE,
    /** No witness has reported it, or its witness is unreachable or has just restarted. It may be running. */
    UNKNOWN
  }

  private final PeerId node;
  private final State state;
  private final @Nullable Instant since;
  private final @Nullable PeerId witness;
  private final long version;

  NodePresence(
      PeerId node, State state, @Nullable Instant since, @Nullable PeerId witness, long version) {
    this.node = node;
    this.state = state;
    this.since = since;
    this.witness = witness;
    this.version = version;
  }

  /** The node's identity. */
  public PeerId node() {
    return node;
  }

  /** Its state. */
  public State state() {
    return state;
  }

  /** Since when it has that state, by this node's clock; null if no witness has reported it. */
  public @Nullable Instant since() {
    return since;
  }

  /** The witness that says so, or that had it last; null if none has reported it. */
  public @Nullable PeerId witness() {
    return witness;
  }

  /** The number of its last change among all changes of the watcher. */
  long version() {
    return version;
  }

  @Override
  public String toString() {
    return node.brief() + " " + state + (since == null ? "" : " since " + since);
  }
}
