package io.fencewire.storage.cursor;

import io.fencewire.peer.PeerId;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.replica.CompletenessPolicy;
import io.fencewire.storage.replica.CursorWait;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds the topics that this node needs, and that its gateways or its only peers may not read. Their silence proves nothing. */
public final class UplinkRightsMonitor {
  /** A topic falls out of use without an event. */
  private static final long POLL_MILLIS = 10_000;

  private final ReplicaContext node;
  private final Collection<StoreCursor> cursors;
  private final TaskScheduler.Task task;
  // Empty unless all of them are restricted.
  private Map<PeerId, ReadScope> uplinks = Map.of();
  private @Nullable String denied;

  UplinkRightsMonitor(ReplicaContext node, Collection<StoreCursor> cursors) {
    this.node = node;
    this.cursors = cursors;
    this.task = node.clock().task(this::update);
  }

  /** The dialled peers or the rights have changed. */
  public void uplinksChanged() {
    if (!uplinks.isEmpty() || node.gossip().authorizer().hasReadRights()) {
      task.soon();
    }
  }

  /** This node wants another topic, or publishes on one. */
  public void topicsChanged() {
    if (!uplinks.isEmpty()) {
      task.soon();
    }
  }

  /** Whether this node needs a topic that its uplinks may not read. */
  boolean isDenied() {
    return denied != null;
  }

  private void update() {
    Map<PeerId, ReadScope> before = uplinks;
    uplinks = node.topology().restrictedUplinks(node.replicas().hasSiblings());
    if (!uplinks.equals(before) || !uplinks.isEmpty()) {
      cursors.forEach(this::check);
      checkSubscribers();
    }
    String next = uplinks.isEmpty() ? null : firstDenied(uplinks.values());
    if (!Objects.equals(next, denied)) {
      denied = next;

      node.replicas().changed();
      if (next != null && node.topology().expectsUplinkRights()) {
        node.port().report("sync a topic", cause(next));
      }
    }
    if (next != null) {
      task.after(POLL_MILLIS);
    }
  }

  /** The first topic that this node wants or has published on, and that none of the scopes allows; else null. */
  public @Nullable String firstDenied(Collection<ReadScope> scopes) {
    String wanted = ReadScope.firstDenied(scopes, node.topology().neededTopics());
    return wanted != null
        ? wanted
        : node.store().logs().stream()
            .filter(log -> node.store().isOwn(log) && !log.stored().isEmpty())
            .map(log -> log.topic().name)
            .filter(topic -> scopes.stream().noneMatch(one -> one.allows(topic)))
            .findFirst()
            .orElse(null);
  }

  /** Tells a cursor whether its topics can reach it. */
  void check(StoreCursor cursor) {
    ReadScope own = node.gossip().readScope();
    String topic = firstDeniedOf(cursor.selector);
    if (topic == null) {
      cursor.setRightsWait(
          CompletenessPolicy.forReadRight(!own.isAll() && !own.overlaps(cursor.selector)));
    } else {
      boolean isAlone = isAlone();
      CursorWait wait = CompletenessPolicy.forUplinkRight(firstUplink(), isAlone, cursor.openedAt);
      if (cursor.setRightsWait(wait) && !(isAlone && cursor.isCaughtUp())) {
        cursor.reporter.reportLater(
            cause(topic), isAlone ? wait.until() : node.clock().now() + graceMillis());
      }
    }
  }

  private void checkSubscribers() {
    node.gossip().reportUplinkDenials(this::denialOf, graceMillis());
  }

  private @Nullable String denialOf(TopicSelector selector) {
    String topic = firstDeniedOf(selector);
    return topic == null || isAlone() ? null : cause(topic);
  }

  private @Nullable String firstDeniedOf(TopicSelector selector) {
    return uplinks.isEmpty()
        ? null
        : ReadScope.firstDenied(uplinks.values(), node.gossip().readScope().cut(selector.filter()));
  }

  private boolean isAlone() {
    return node.topology().forwardNothing(uplinks.keySet());
  }

  private long graceMillis() {
    return node.topology().isDenialFinal() ? 0 : CompletenessPolicy.FIRST_PEER_MILLIS;
  }

  private PeerId firstUplink() {
    return uplinks.keySet().iterator().next();
  }

  private String cause(String topic) {
    return node.topology().describe(firstUplink()) + " may not read '" + topic
        + "', so it can't forward that. Add it to the read list of its role, or connect to a hub";
  }
}
