package io.fencewire.gossip;

import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.FindReplicas;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SearchResult;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.ServeRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.bus.message.SyncMessage.TopicUse;
import io.fencewire.bus.message.SyncMessage.UnmirroredTopics;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.ReadScope;
import io.fencewire.storage.engine.ReplicationEngine;
import io.fencewire.storage.replica.ReplicationPort;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Carries one node's sync requests in a {@link GossipWorld}: to its peers and its other instances. */
final class SimReplicationPort implements ReplicationPort {
  private static final long MILLI = 1_000_000;

  final List<SendRequest> requests = new ArrayList<>();
  final List<SyncReply> replies = new ArrayList<>();
  final List<SyncStatus> statuses = new ArrayList<>();
  final List<String> waits = new ArrayList<>();
  final List<String> errors = new ArrayList<>();

  /** Changes what this node answers. Null stands for silence, which is a timeout at the asker. */
  BiFunction<SyncRequest, SyncReply, @Nullable SyncReply> answers = (request, reply) -> reply;

  /** How long the reply to each request of this node takes. */
  LongSupplier replyMillis = () -> 5;

  /** The edge authors that a search finds. */
  List<PeerId> authors = List.of();

  /** The revision of their offers. */
  String revision = "1";

  UnmirroredTopics unmirrored = new UnmirroredTopics(List.of(), List.of());

  boolean isDialing;
  boolean isSettled;
  boolean searchFails;
  int searches;
  int diskReads;

  private final GossipWorld world;
  private final GossipWorld.Node node;

  SimReplicationPort(GossipWorld world, GossipWorld.Node node) {
    this.world = world;
    this.node = node;
  }

  /** Runs a turn later, unless the node has restarted. */
  private Consumer<Runnable> turnAfter(long millis) {
    ReplicationEngine engine = node.replication();
    return event -> world.after(millis * MILLI, () -> {
      if (node.replication() == engine) {
        node.turn(event);
      }
    });
  }

  @Override
  public void send(SendRequest request, Consumer<SyncReply> reply) {
    requests.add(request);
    Consumer<Runnable> soon = turnAfter(replyMillis.getAsLong());
    Consumer<Runnable> late = turnAfter(60_000);
    SyncReply unreachable = new SyncFailure(FailureKind.UNREACHABLE, "no connection");
    world.after(5 * MILLI, () -> {
      GossipWorld.Node reached = node.reach(request.to());
      if (reached == null) {
        soon.accept(() -> reply.accept(unreachable));
        return;
      }
      GossipWorld.Node other = reached.instanceWith(request.store());
      ReplicaAddress from = new ReplicaAddress(node.id, other.id.equals(node.id) ? node.jvm() : "");
      other.turn(() -> other
          .replication()
          .handle(new ServeRequest(from, request.request()), honest -> {
            SyncReply answer = other.sync.answers.apply(request.request(), (SyncReply) honest);
            if (answer == null) {
              late.accept(() -> reply.accept(new SyncFailure(FailureKind.TEMPORARY, "timeout")));
            } else {
              replies.add(answer);
              soon.accept(
                  () -> reply.accept(node.reach(request.to()) == null ? unreachable : answer));
            }
          }));
    });
  }

  @Override
  public void search(FindReplicas request, Consumer<@Nullable SearchResult> result) {
    searches++;
    turnAfter(1)
        .accept(() -> result.accept(
            searchFails
                ? null
                : new SearchResult(
                    authors,
                    authors.stream()
                        .collect(Collectors.toMap(
                            one -> one, one -> revision, (a, b) -> a, LinkedHashMap::new)),
                    List.of(),
                    node.wires().findAny().isPresent(),
                    isDialing,
                    isSettled)));
  }

  @Override
  public void readTable(PullRequest request, Consumer<SyncReply> reply) {
    reply.accept(new SyncFailure(FailureKind.TEMPORARY, "tables are simulated with whole nodes"));
  }

  @Override
  public <T> void readDisk(Callable<T> task, Consumer<T> result, Consumer<String> failure) {
    try {
      diskReads++;
      T value = task.call();
      turnAfter(1).accept(() -> result.accept(value));
    } catch (Exception problem) {
      throw new AssertionError(problem);
    }
  }

  @Override
  public void fsync(Runnable done) {
    throw new AssertionError("acknowledgements are tested with whole nodes");
  }

  @Override
  public void saveFile(String name, byte[] content) {
    node.stateFiles.put(name, content);
  }

  @Override
  public void appendDelta(String name, byte[] record, boolean isFirst, Runnable onFailure) {
    if (isFirst) {
      deleteDelta(name);
    }
    node.deltas.computeIfAbsent(name, none -> new ArrayList<>()).add(record);
  }

  @Override
  public void deleteDelta(String name) {
    node.deltas.remove(name);
  }

  @Override
  public void reportWait(String text) {
    waits.add(text);
  }

  @Override
  public void reportLoss(String messages) {}

  @Override
  public void deliver(String jvm, Delivery delivery) {
    node.deliver(jvm, delivery);
  }

  @Override
  public void topicUse(TopicUse use) {}

  @Override
  public void statusChanged(SyncStatus status) {
    statuses.add(status);
  }

  @Override
  public void report(String action, String cause) {
    errors.add(action + ": " + cause);
  }

  @Override
  public long wallMillis() {
    return node.wallMillis();
  }

  @Override
  public void mirrorChanged(UnmirroredTopics topics) {
    unmirrored = topics;
  }

  @Override
  public void readOffsets(OffsetRequest request, Consumer<SyncReply> reply) {
    throw new AssertionError("no rule of these nodes waits for a reader");
  }

  @Override
  public ReadScope scopeOf(PeerId node) {
    return ReadScope.ALL;
  }

  @Override
  public List<MemberNode> nodesOf(String member) {
    return List.of();
  }

  @Override
  public long sleptNanos() {
    return 0;
  }
}
