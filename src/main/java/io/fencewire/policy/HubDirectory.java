package io.fencewire.policy;

import io.fencewire.peer.DialTarget;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The certificates and addresses of the nodes that have a hub role. They are kept apart from the
 * nodes that were met, so that no fleet displaces them. A node follows the role {@code hub}, and each
 * role that it or a peer has named. Thread-safe.
 */
public final class HubDirectory {
  /** The limit of hubs of one role. */
  public static final int HUBS_MAX = 32;

  /** So many addresses are dialled: those of the hubs that were last known to run. */
  static final int ADDRESSES_MAX = 4;

  private final Supplier<Authorizer> policy;
  private final Set<String> roles = new TreeSet<>(Set.of(HubRole.USUAL_NAME));
  // The hub that was last known to run comes last.
  private final Map<PeerId, KnownHub> hubs = new LinkedHashMap<>();
  private final List<Runnable> listeners = new ArrayList<>();
  private long changes;

  HubDirectory(Supplier<Authorizer> policy) {
    this.policy = policy;
  }

  /** The hubs. The one that was last known to run comes last. */
  public synchronized List<KnownHub> all() {
    return List.copyOf(hubs.values());
  }

  /** The roles that it follows. */
  public synchronized List<String> roles() {
    return List.copyOf(roles);
  }

  /** Where to dial the active hubs. */
  public List<DialTarget> addresses() {
    List<KnownHub> latestFirst = new ArrayList<>(all());
    Collections.reverse(latestFirst);
    return latestFirst.stream()
        .filter(hub -> memberOf(hub.node()).isActive())
        .<DialTarget>flatMap(hub -> Stream.ofNullable(hub.address()))
        .distinct()
        .limit(ADDRESSES_MAX)
        .toList();
  }

  /** Rises with each change of the hubs, their addresses or the roles. */
  public synchronized long changes() {
    return changes;
  }

  /** Calls a listener after each such change, on the thread that made it. The result removes it. */
  public synchronized Runnable onChange(Runnable listener) {
    listeners.add(listener);
    return () -> removeListener(listener);
  }

  private synchronized void removeListener(Runnable listener) {
    listeners.remove(listener);
  }

  private synchronized List<Runnable> listeners() {
    return List.copyOf(listeners);
  }

  /** A hub's certificate; null if it is not here. */
  public synchronized @Nullable MemberNode find(PeerId node) {
    KnownHub hub = hubs.get(node);
    return hub == null ? null : hub.node();
  }

  /**
   * Adds a node whose certificate is verified, if it has a role that is followed. A report of a hub
   * that may be gone replaces nothing, so two directories can't overwrite each other for ever.
   */
  public void add(KnownHub hub) {
    notifyIf(put(hub));
  }

  private synchronized boolean put(KnownHub hub) {
    PeerId id = hub.node().identity();
    KnownHub old = hubs.get(id);
    if (!isHub(hub.node())) {
      return old != null && hub.isConnected() && changed(hubs.remove(id) != null);
    }
    if (old != null && !hub.isConnected()) {
      KnownHub completed = new KnownHub(old.node(), hub.address(), false);
      return old.address() == null && changed(!completed.equals(hubs.put(id, completed)));
    }
    String role = memberOf(hub.node()).role();
    List<PeerId> others = hubs.values().stream()
        .map(KnownHub::node)
        .filter(one -> !one.identity().equals(id) && memberOf(one).role().equals(role))
        .map(MemberNode::identity)
        .toList();
    if (others.size() >= HUBS_MAX) {
      if (!hub.isConnected()) {
        return false;
      }
      hubs.remove(others.get(0));
    }
    KnownHub next = new KnownHub(
        hub.node(), hub.address() == null && old != null ? old.address() : hub.address(), false);
    hubs.remove(id);
    hubs.put(id, next);
    return changed(!next.equals(old));
  }

  /** Follows a role of the policy. Returns whether it is a new one. */
  boolean follow(String role) {
    boolean isNew;
    synchronized (this) {
      isNew = !roles.contains(role) && hasRole(role) && changed(roles.add(role));
    }
    notifyIf(isNew);
    return isNew;
  }

  /** Drops the roles and the hubs that the policy no longer has. */
  void policyChanged() {
    boolean hasDropped;
    synchronized (this) {
      roles.removeIf(role -> !role.equals(HubRole.USUAL_NAME) && !hasRole(role));
      hasDropped = changed(hubs.values().removeIf(hub -> !isHub(hub.node())));
    }
    notifyIf(hasDropped);
  }

  private boolean hasRole(String role) {
    Policy current = policy.get().policy();
    return current != null && current.hasRole(role) && !HubRole.isBuiltIn(role);
  }

  private MemberStatus memberOf(MemberNode node) {
    return policy.get().listedMember(node.identity(), node.certificate().issuer());
  }

  private boolean isHub(MemberNode node) {
    MemberStatus member = memberOf(node);
    return roles.contains(member.role()) && member.state() != MemberState.REMOVED;
  }

  private synchronized boolean changed(boolean hasChanged) {
    changes += hasChanged ? 1 : 0;
    return hasChanged;
  }

  private void notifyIf(boolean hasChanged) {
    if (hasChanged) {
      listeners().forEach(Runnable::run);
    }
  }
}
