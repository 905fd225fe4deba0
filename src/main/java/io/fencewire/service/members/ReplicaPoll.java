package io.fencewire.service.members;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** One round of the owner through the replicas that may carry some messages. It runs on the owner's context. */
final class ReplicaPoll {
  private static final long SEARCH_MILLIS = 30_000;

  /** The time for reading all nodes. */
  private static final long READ_NANOS = 1_800_000_000_000L;

  /** A quick round begins with no further edge node after this time, so that it does not grow with the fleet. */
  private static final long EDGES_NANOS = 2_000_000_000L;

  /** The last ones get this much longer to connect. A hub lists a device for a while after its power cut. */
  private static final long EDGE_GRACE_NANOS = 1_500_000_000L;

  private static final int NAMED_MAX = 20;
  private static final int NAMED_EDGES_MAX = 3;

  final Set<PeerId> answered = new LinkedHashSet<>();

  /** With the cause. */
  final Map<PeerId, String> silent = new LinkedHashMap<>();

  /** What else leaves the result incomplete. */
  final List<String> problems = new ArrayList<>();

  private final OwnerNode owner;
  private final NetworkSurvey survey;
  private final long end;

  /** Reads one node, until a time on the monotonic clock. */
  interface NodeRead {
    Future<Void> run(PeerId node, long deadline);
  }

  ReplicaPoll(OwnerNode owner) {
    this.owner = owner;
    this.survey = owner.survey();
    this.end = owner.now() + READ_NANOS;
  }

  /** Finds the carriers that are online. */
  Future<Void> find(Predicate<PeerId> isCarrier) {
    Future<?> searched = owner
        .bus()
        .askHere(
            owner.bus().addresses().history(owner.bus().jvm()),
            new SyncMessage.FindReplicas(false),
            SEARCH_MILLIS,
            SyncMessage.class)
        .transform(reply -> {
          if (reply.result() instanceof SyncMessage.SearchResult found) {
            found.replicas().forEach(survey::foundReplica);
          } else {
            problems.add("the search for replicas has failed"
                + (reply.failed() ? ": " + reply.cause().getMessage() : ""));
          }
          return Future.succeededFuture();
        });
    return Future.all(searched, survey.askOnline(hubs(isCarrier)))
        .compose(done -> survey.askOnline(hubs(isCarrier)));
  }

  private Predicate<PeerId> hubs(Predicate<PeerId> isCarrier) {
    return node -> survey.isReplica(node) && !survey.isEdge(node) && isCarrier.test(node);
  }

  /** Reads the carriers after {@link #find}. Each replica among them ends as answered or as silent. */
  Future<Void> read(Predicate<PeerId> isCarrier, boolean isQuick, NodeRead read) {
    Future<Void> tried = survey.askOffline(hubs(isCarrier));
    Predicate<PeerId> isDue = node -> survey.isReplica(node) && isCarrier.test(node);
    return readSurveyed(isCarrier, read)
        .compose(done -> survey.verify(isDue))
        .compose(done -> readEdges(isCarrier, isQuick, read))
        .compose(done -> tried)
        .compose(done -> readSurveyed(isCarrier, read))
        .compose(done -> survey.verify(isDue))
        .compose(done -> {
          survey.replicas().stream()
              .filter(isCarrier)
              .filter(this::isUnread)
              .forEach(node -> silent.put(
                  node,
                  owner.member(node).state() == MemberState.SUSPENDED
                      ? "it is suspended"
                      : "it does not answer"));
          if (survey.answers().isEmpty()) {
            problems.add("no node has answered");
          }
          return Future.succeededFuture();
        });
  }

  /** Reads the hubs that {@link #find} has reached, once. Returns whether that has worked; {@link #read} names a failure. */
  Future<Boolean> tryHubs(Predicate<PeerId> isCarrier, NodeRead read) {
    List<PeerId> nodes = survey.answers().keySet().stream()
        .filter(survey::isActive)
        .filter(hubs(isCarrier))
        .toList();
    long deadline = owner.now() + READ_NANOS / 4;
    return FutureLoops.forEach(
            nodes, 1, node -> read.run(node, deadline).eventually(() -> survey.release(node)))
        .transform(result -> Future.succeededFuture(result.succeeded() && !nodes.isEmpty()));
  }

  /** Finds and reads, however long it takes. */
  Future<Void> readAll(Predicate<PeerId> isCarrier, NodeRead read) {
    return find(isCarrier).compose(done -> read(isCarrier, false, read));
  }

  /** Reads the nodes that have answered once more. */
  Future<Void> readAgain(NodeRead read) {
    return FutureLoops.forEach(
        answered.stream().filter(survey::isActive).toList(),
        NetworkSurvey.RELAYED_AT_ONCE,
        node -> visit(node, Future.succeededFuture(), read));
  }

  /** Reads these nodes, whatever they carry. */
  Future<Void> readEach(List<PeerId> nodes, NodeRead read) {
    return FutureLoops.forEach(
        nodes,
        NetworkSurvey.RELAYED_AT_ONCE,
        node -> visit(
            node,
            survey.mayBeOnline(node)
                ? survey.reach(node, true)
                : Future.failedFuture("it does not answer"),
            read));
  }

  private boolean isUnread(PeerId node) {
    return !answered.contains(node) && !silent.containsKey(node);
  }

  /** Replicas come first. The other nodes add what only their memory has. */
  private Future<Void> readSurveyed(Predicate<PeerId> isCarrier, NodeRead read) {
    List<PeerId> nodes = survey.answers().keySet().stream()
        .filter(survey::isActive)
        .filter(isCarrier)
        .filter(this::isUnread)
        .sorted(Comparator.comparing(node -> !survey.isReplica(node)))
        .toList();
    return FutureLoops.forEach(nodes, 1, node -> visit(node, Future.succeededFuture(), read));
  }

  private Future<Void> readEdges(Predicate<PeerId> isCarrier, boolean isQuick, NodeRead read) {
    long last = isQuick ? owner.now() + EDGES_NANOS : end;
    List<PeerId> edges = survey.replicas().stream()
        .filter(node -> survey.isEdge(node) && survey.isActive(node) && survey.mayBeOnline(node))
        .filter(isCarrier)
        .filter(this::isUnread)
        .toList();
    return FutureLoops.forEach(edges, NetworkSurvey.RELAYED_AT_ONCE, node -> {
      if (owner.now() - last > 0) {
        silent.put(node, "too many edge nodes carry these topics to ask them all");
        return Future.succeededFuture();
      }
      Future<?> reached = survey.reach(node, !isQuick);
      return visit(node, isQuick ? until(last + EDGE_GRACE_NANOS, reached) : reached, read);
    });
  }

  private Future<Void> until(long deadline, Future<?> reached) {
    return FutureLoops.awaitAtMost(
            owner.vertx(), reached, Math.max(1, (deadline - owner.now()) / 1_000_000))
        .compose(ended ->
            reached.isComplete() ? reached.mapEmpty() : Future.failedFuture("it does not answer"));
  }

  /** Each node gets at most half of the time that is left, so a slow one starves no other. */
  private Future<Void> visit(PeerId node, Future<?> reached, NodeRead read) {
    long deadline = end - (end - owner.now()) / 2;
    return reached
        .compose(done -> read.run(node, deadline).recover(problem -> read.run(node, deadline)))
        .transform(result -> {
          if (result.succeeded()) {
            answered.add(node);
          } else {
            silent.put(node, String.valueOf(result.cause().getMessage()));
          }
          return survey.release(node);
        });
  }

  boolean isComplete() {
    return silent.isEmpty() && problems.isEmpty();
  }

  /** Names what is missing. */
  String describe() {
    List<String> parts = new ArrayList<>(problems);
    long hubs = silent.keySet().stream().filter(node -> !survey.isEdge(node)).count();
    long named = Math.min(NAMED_MAX, hubs + NAMED_EDGES_MAX);
    silent.entrySet().stream()
        .sorted(Comparator.comparing(one -> survey.isEdge(one.getKey())))
        .limit(named)
        .forEach(one -> parts.add((survey.isReplica(one.getKey()) ? "replica '" : "node '")
            + owner.member(one.getKey()).name() + "' (" + one.getKey() + ") is silent: "
            + one.getValue()));
    if (silent.size() > named) {
      parts.add("and " + (silent.size() - named) + (hubs > named ? " more" : " more edge nodes"));
    }
    if (hubs == 0 && silent.size() > named) {
      parts.add("no hub is silent, so this concerns only messages that no hub has");
    }
    return String.join("; ", parts);
  }
}
