package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.GroupsReply;
import io.fencewire.bus.message.SyncMessage.GroupsRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.journal.StorageRules;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Knows the consumer groups of the other hubs. This hub would evict the messages of a group that it lacks, so its copy alone
 * must not empty an outbox. The answers are saved, because they matter most while the other hub is down.
 */
final class HubGroupTracker {
  /** A hub's groups change only at its start. No new connection shows that if it is no peer of this JVM. */
  private static final long POLL_MILLIS = 5_000;

  private static final long RETRY_MILLIS = 2_000;

  /** In {@link BacklogFile}, a group is a reader of this rule. No configured rule has an empty topic. */
  private static final String SAVED_RULE = "";

  /** There, the nodes of this reader are the hubs that have answered. No rule has such a name, so release 5 skips it. */
  private static final BacklogFile.RuleReader SAVED_ANSWERS =
      new BacklogFile.RuleReader("\0answered", new Backpressure.AwaitedReader("", ""));

  private final ReplicaContext node;
  private final StorageRules rules;
  private final Runnable onChange;
  private final TaskScheduler.Task poll;
  private final Set<PeerId> asking = new HashSet<>();
  private List<PeerId> hubs = List.of();
  private final Set<PeerId> answered = new TreeSet<>();

  // For each hub, the selectors of the groups that this one lacks, by their names.
  private final Map<PeerId, Map<String, String>> lacking = new TreeMap<>();

  HubGroupTracker(ReplicaContext node, StorageRules rules, Runnable onChange) {
    this.node = node;
    this.rules = rules;
    this.onChange = onChange;
    this.poll = node.clock().task(this::poll);
    poll.soon();
  }

  private boolean isHub(PeerId peer) {
    return hubs.contains(peer);
  }

  /**
   * The other hubs that have a group for this topic which this hub lacks. One that has never answered may have such a group,
   * unless a group of this hub keeps the messages anyway. There are none if an explicit refusing rule has the topic, or if
   * a hub asks, because that has no outbox.
   */
  List<PeerId> hubsNeeding(String topic, PeerId asker) {
    if ((lacking.isEmpty() && answered.containsAll(hubs)) || isHub(asker)) {
      return List.of();
    }
    RetentionClass rule = rules.retentionClass(topic);
    if (rule != null && rule.refuses() && rule.origin() == RetentionClass.Origin.CONFIGURED) {
      return List.of();
    }
    return Stream.concat(
            lacking.entrySet().stream()
                .filter(hub -> reads(hub.getValue(), topic))
                .map(Map.Entry::getKey),
            hubs.stream()
                .filter(hub -> !answered.contains(hub) && !reads(rules.groupSelectors(), topic)))
        .toList();
  }

  private static boolean reads(Map<String, String> groups, String topic) {
    return groups.values().stream()
        .anyMatch(selector -> TopicSelector.of(selector).matches(topic));
  }

  /** A hub has come, gone or restarted. */
  void askAgain() {
    poll.soon();
  }

  void connected(PeerId peer) {
    if (isHub(peer)) {
      askAgain();
    }
  }

  private void poll() {
    hubs = node.gossip().otherHubs();
    lacking.keySet().retainAll(hubs);
    if (answered.retainAll(hubs)) {
      onChange.run();
    }
    for (PeerId hub : hubs) {
      poll.after(POLL_MILLIS);
      if (asking.add(hub)) {
        ask(new ReplicaAddress(hub, ""));
      }
    }
  }

  private void ask(ReplicaAddress hub) {
    node.port().send(new SendRequest(hub, 0, new GroupsRequest()), answer -> {
      asking.remove(hub.peer());
      if (answer instanceof GroupsReply reply) {
        set(hub.peer(), reply.selectors());
      } else if (answer instanceof SyncFailure failure
          && failure.kind() == FailureKind.UNSUPPORTED) {
        set(hub.peer(), Map.of());
      } else if (node.replicas().isConnected(hub)) {
        poll.after(RETRY_MILLIS);
      }
    });
  }

  private void set(PeerId hub, Map<String, String> selectors) {
    Map<String, String> others = new TreeMap<>(selectors);
    others.entrySet().removeAll(rules.groupSelectors().entrySet());
    if (answered.add(hub) || !others.equals(lacking.getOrDefault(hub, Map.of()))) {
      lacking.compute(hub, (same, before) -> others.isEmpty() ? null : others);
      onChange.run();
    }
  }

  void restore(BacklogFile file) {
    Map<PeerId, Map<String, String>> saved = new TreeMap<>();
    file.coverage().forEach((key, answers) -> {
      if (key.rule().equals(SAVED_RULE)) {
        answers.forEach(one -> one.selectors()
            .forEach(selector -> saved
                .computeIfAbsent(one.node(), none -> new TreeMap<>())
                .put(key.reader().name(), selector)));
      }
    });
    saved.forEach(this::set);
    file.coverage().getOrDefault(SAVED_ANSWERS, List.of()).forEach(one -> answered.add(one.node()));
  }

  void saveTo(Map<BacklogFile.RuleReader, List<ReaderCoverage.NodeAnswer>> coverage) {
    if (!answered.isEmpty()) {
      coverage.put(
          SAVED_ANSWERS,
          answered.stream()
              .map(hub -> new ReaderCoverage.NodeAnswer(hub, List.of(), 0))
              .toList());
    }
    lacking.forEach((hub, groups) -> groups.forEach((name, selector) -> coverage
        .computeIfAbsent(
            new BacklogFile.RuleReader(SAVED_RULE, new Backpressure.AwaitedReader(name, "")),
            none -> new ArrayList<>())
        .add(new ReaderCoverage.NodeAnswer(hub, List.of(selector), 0))));
  }
}
