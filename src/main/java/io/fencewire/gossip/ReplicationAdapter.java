package io.fencewire.gossip;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.StoreMessage.TopicPage;
import io.fencewire.bus.message.StoreMessage.TopicSummary;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AskStoredTopics;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.FindReplicas;
import io.fencewire.bus.message.SyncMessage.NodeStatus;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ReadTable;
import io.fencewire.bus.message.SyncMessage.SearchResult;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.StoredTopics;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.TopicUse;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.policy.GroupHubList;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.ReadScope;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.replica.ReplicationPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The I/O adapter of replication: runs its requests on the bus and on worker threads. */
final class ReplicationAdapter implements ReplicationPort {
  private static final Logger LOG = LoggerFactory.getLogger(GossipVerticle.class);

  /** The history verticle bounds each request itself. This covers only its own end. */
  private static final long TIMEOUT_MILLIS = 3_600_000;

  private static final long TABLE_TIMEOUT_MILLIS = 30_000;

  private final DiskExecutor diskThreads;
  private final NodeBus bus;
  private final SiblingLinks siblings;
  private final GossipPort subscribers;
  private final String history;
  private final @Nullable DiskJournal journal;
  private final FailureLog failures;
  private final LongSupplier wallMillis;
  private final LongSupplier sleptNanos;
  private final Consumer<Runnable> turns;
  private final @Nullable StateFileStore files;
  private Future<?> measured = Future.succeededFuture();

  /** Each callback is handed to {@code turns}, which runs it in a later turn of gossip. */
  ReplicationAdapter(
      Vertx vertx,
      NodeBus bus,
      SiblingLinks siblings,
      GossipPort subscribers,
      @Nullable DiskJournal journal,
      FailureLog failures,
      LongSupplier wallMillis,
      Consumer<Runnable> turns) {
    this.diskThreads = new DiskExecutor(vertx);
    this.sleptNanos = RuntimeEnvironment.of(vertx).sleptNanos();
    this.bus = bus;
    this.siblings = siblings;
    this.subscribers = subscribers;
    this.history = bus.addresses().history(bus.jvm());
    this.journal = journal;
    this.failures = failures;
    this.wallMillis = wallMillis;
    this.turns = turns;
    this.files = journal == null ? null : new StateFileStore(journal, diskThreads, failures);
  }

  @Override
  public void send(SendRequest request, Consumer<SyncReply> reply) {
    if (!request.to().isOwnJvm()) {
      ask(request, TIMEOUT_MILLIS, reply);
    } else {
      siblings
          .ask(request.to(), request.request())
          .onSuccess(answer -> turns.accept(() -> reply.accept(answer)));
    }
  }

  @Override
  public void readTable(PullRequest request, Consumer<SyncReply> reply) {
    ask(new ReadTable(request), TABLE_TIMEOUT_MILLIS, reply);
  }

  @Override
  public void readOffsets(OffsetRequest request, Consumer<SyncReply> reply) {
    ask(request, TABLE_TIMEOUT_MILLIS, reply);
  }

  @Override
  public List<MemberNode> nodesOf(String member) {
    PolicyState policy = bus.policy();
    return policy == null
        ? List.of()
        : Stream.concat(policy.nodes().stream(), Stream.of(policy.self()))
            .filter(node -> {
              MemberStatus status =
                  policy.current().member(node.identity(), node.certificate().issuer());
              return status.isActive() && status.name().equals(member);
            })
            .toList();
  }

  @Override
  public List<PeerId> resolve(GroupHubList hubs) {
    PolicyState policy = bus.policy();
    return policy == null ? hubs.identities() : hubs.resolve(policy);
  }

  @Override
  public ReadScope scopeOf(PeerId node) {
    PolicyState policy = bus.policy();
    ReadScope scope =
        policy == null ? ReadScope.ALL : policy.current().readScope(node, policy.issuerOf(node));
    return scope.equals(ReadScope.NONE) ? ReadScope.ALL : scope;
  }

  /** A gossip verticle may be deployed without a history verticle. Then no replica is reachable. */
  private void ask(SyncMessage request, long millis, Consumer<SyncReply> reply) {
    bus.askHere(history, request, millis, SyncReply.class)
        .onComplete(done -> turns.accept(() -> reply.accept(
            done.succeeded()
                ? done.result()
                : new SyncFailure(
                    NodeBus.isAbsence(done.cause())
                        ? FailureKind.UNSUPPORTED
                        : FailureKind.TEMPORARY,
                    String.valueOf(done.cause())))));
  }

  @Override
  public void search(FindReplicas request, Consumer<@Nullable SearchResult> result) {
    bus.askHere(history, request, TIMEOUT_MILLIS, SyncMessage.class)
        .onComplete(done -> turns.accept(() -> {
          if (done.failed() && NodeBus.isAbsence(done.cause())) {
            result.accept(new SearchResult(List.of(), false, false));
          } else {
            result.accept(done.result() instanceof SearchResult found ? found : null);
          }
        }));
  }

  /** Fetches the topics of the stored readers and tables. A failure is reported, and has no result. */
  void storedTopics(Consumer<Set<String>> result) {
    bus.askHere(history, new AskStoredTopics(), TABLE_TIMEOUT_MILLIS, StoredTopics.class)
        .onComplete(done -> turns.accept(() -> {
          if (done.succeeded()) {
            result.accept(Set.copyOf(done.result().topics()));
          } else if (NodeBus.isAbsence(done.cause())) {
            result.accept(Set.of());
          } else {
            failures.report("list the topics of stored readers and tables", done.cause());
          }
        }));
  }

  /** Adds what is on disk to each topic. One page at a time, so that queries use one worker. */
  Future<TopicPage> addDiskSizes(TopicPage page) {
    DiskJournal disk = journal;
    if (disk == null) {
      return Future.succeededFuture(page);
    }
    Future<TopicPage> result = measured.transform(earlier -> diskThreads.executeBlocking(
        () -> {
          List<TopicSummary> topics = new ArrayList<>();
          for (TopicSummary topic : page.topics()) {
            topics.add(topic.plus(disk.size(topic.topic())));
          }
          return new TopicPage(topics, page.others(), page.sync(), page.waits(), page.isAll());
        },
        false));
    measured = result.mapEmpty();
    return result;
  }

  @Override
  public <T> void readDisk(Callable<T> task, Consumer<T> result, Consumer<String> failure) {
    diskThreads
        .executeBlocking(task, false)
        .onComplete(done -> turns.accept(() -> {
          if (done.succeeded()) {
            result.accept(done.result());
          } else {
            failures.report("read stored messages", done.cause());
            failure.accept(done.cause().toString());
          }
        }));
  }

  @Override
  public void fsync(Runnable done) {
    Objects.requireNonNull(journal).afterFsync(() -> turns.accept(done));
  }

  @Override
  public void saveFile(String name, byte[] content) {
    Objects.requireNonNull(files).save(name, content);
  }

  @Override
  public void appendDelta(String name, byte[] record, boolean isFirst, Runnable onFailure) {
    Objects.requireNonNull(files)
        .append(name, record, isFirst)
        .onFailure(logged -> turns.accept(onFailure));
  }

  @Override
  public void deleteDelta(String name) {
    Objects.requireNonNull(files).delete(name);
  }

  /** Completes when no file is being saved. */
  Future<?> whenSaved() {
    return files == null ? Future.succeededFuture() : files.whenSaved();
  }

  @Override
  public void reportWait(String text) {
    LOG.info("{}: {}", bus.addresses().node(), text);
  }

  @Override
  public void reportLoss(String messages) {
    LOG.warn("{}: evicted before replication: messages {}", bus.addresses().node(), messages);
  }

  @Override
  public void deliver(String jvm, Delivery delivery) {
    subscribers.deliver(jvm, delivery);
  }

  @Override
  public void topicUse(TopicUse use) {
    bus.tellHere(history, use);
  }

  @Override
  public void mirrorChanged(SyncMessage.UnmirroredTopics topics) {
    bus.tellHere(history, topics);
  }

  @Override
  public void statusChanged(SyncStatus status) {
    bus.publish(bus.addresses().syncStatus(), new NodeStatus(bus.jvm(), status));
  }

  @Override
  public void report(String action, String cause) {
    failures.report(action, new IOException(cause));
  }

  @Override
  public long wallMillis() {
    return wallMillis.getAsLong();
  }

  @Override
  public long sleptNanos() {
    return sleptNanos.getAsLong();
  }
}
