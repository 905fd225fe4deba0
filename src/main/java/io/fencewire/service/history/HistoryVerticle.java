package io.fencewire.service.history;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.FileService;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets;
import io.fencewire.bus.RevocationRecorder.RevokedRange;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.TableService;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.DirectMessage.AnnounceService;
import io.fencewire.bus.message.DirectMessage.AskService;
import io.fencewire.bus.message.DirectMessage.BypassRelay;
import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.bus.message.DirectMessage.Provides;
import io.fencewire.bus.message.DirectMessage.SearchOverheard;
import io.fencewire.bus.message.HistoryMessage.Forget;
import io.fencewire.bus.message.HubDrainMessage;
import io.fencewire.bus.message.MemberMessage;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleAnswer.Taken;
import io.fencewire.bus.message.RoleQuestion.AskStats;
import io.fencewire.bus.message.StoreMessage.ListTables;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AskDeliverableEnds;
import io.fencewire.bus.message.SyncMessage.AskEnds;
import io.fencewire.bus.message.SyncMessage.AskStoredTopics;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.FindReplicas;
import io.fencewire.bus.message.SyncMessage.LogEnds;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.ReadTable;
import io.fencewire.bus.message.SyncMessage.SearchResult;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.StoredTopics;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.TopicUse;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.service.history.store.LocalStoreClient;
import io.fencewire.service.history.store.SyncException;
import io.fencewire.service.reader.LagCounter;
import io.fencewire.service.reader.OffsetReporter;
import io.fencewire.service.reader.ReaderDirectory;
import io.fencewire.service.reader.ReaderRegistry;
import io.fencewire.service.table.TableRegistry;
import io.fencewire.service.table.TableStore;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.Message;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Connects the store in the gossip verticle to other replicas: it finds them, and carries requests
 * in both directions. It also hosts the named readers and tables of this JVM.
 */
public final class HistoryVerticle extends VerticleBase {
  private static final long TIMEOUT_MILLIS = 10_000;

  /** Shorter than the timeout of a scrape, so that the other metrics still arrive. */
  private static final long STATS_TIMEOUT_MILLIS = 1_500;

  private static final long SECOND_MILLIS = 1_000;

  private final String node;
  private final PeerId self;
  private final NodeKind kind;
  private boolean isGateway;
  private final boolean signs;
  private final JournalOptions options;
  private final @Nullable DiskJournal journal;
  private final FailureLog failures;

  @SuppressWarnings("NullAway.Init") // set by start()
  private NodeBus bus;

  @SuppressWarnings("NullAway.Init")
  private DiskExecutor diskThreads;

  @SuppressWarnings("NullAway.Init")
  private LocalStoreClient store;

  @SuppressWarnings("NullAway.Init")
  private SyncClient client;

  @SuppressWarnings("NullAway.Init")
  private SyncServer server;

  @SuppressWarnings("NullAway.Init")
  private HeldBatchServer held;

  @SuppressWarnings("NullAway.Init")
  private DiscoveryAdapter adapter;

  @SuppressWarnings("NullAway.Init")
  private TableRegistry tables;

  private @Nullable ReaderRegistry readers;
  private Runnable removeStallCheck = () -> {};

  /**
   * For the node with this name and identity.
   *
   * @param signs whether nodes sign what they publish; else there is nothing to get from others
   * @param journal what is on disk; null for nothing
   */
  public HistoryVerticle(
      String node,
      PeerId self,
      NodeKind kind,
      boolean signs,
      JournalOptions options,
      @Nullable DiskJournal journal) {
    this.node = node;
    this.self = self;
    this.kind = kind;
    this.signs = signs;
    this.options = options;
    this.journal = journal;
    this.failures = journal == null ? new FailureLog(node, this::nanos) : journal.failures();
  }

  /** Logs errors, and counts them in {@code history_errors}. */
  public FailureLog failures() {
    return failures;
  }

  @Override
  public Future<?> start() {
    diskThreads = new DiskExecutor(vertx);
    PeerNetwork peers = PeerNetwork.of(vertx, node);
    RandomGenerator random = RuntimeEnvironment.of(vertx).random();
    long origin = nanos();
    LongSupplier millis = () -> (nanos() - origin) / 1_000_000;
    bus = new NodeBus(vertx, node);
    store = new LocalStoreClient(bus);
    adapter = new DiscoveryAdapter(context, bus, peers, kind, millis, random);
    adapter.setGateway(isGateway);
    PeerRightsClient rights = new PeerRightsClient(bus, peers);
    client = new SyncClient(peers, rights, new ReplyWatchdog(vertx, bus, millis), millis);
    tables = new TableRegistry(
        vertx,
        journal == null ? null : new TableStore(journal.disk(), journal.guard(), journal.network()),
        failures,
        options,
        hasTables -> bus.run(context, () -> adapter.setReplica(journal != null || hasTables)));
    held = new HeldBatchServer(vertx, bus, journal, tables, failures);
    server = new SyncServer(bus, store, held, rights, millis, random);
    return diskThreads
        .executeBlocking(() -> new ReaderRegistry(
                vertx,
                bus,
                journal == null ? null : new ReaderDirectory(journal.disk(), journal.guard()),
                failures,
                this::ends,
                this::deliverableEnds)
            .withProofsFrom(journal))
        .compose(known -> {
          readers = known;
          removeStallCheck = bus.health().addDiskCheck(known::diskCondition);
          ReaderOffsets.all(vertx).put(node, known);
          TableService.all(vertx).put(node, tables);
          TableService.holders(vertx, node).keySet().forEach(TableService.Holder::nodeHasStarted);
          LagCounter lags = new LagCounter(ask -> askGossip(ask, SyncMessage.ChangedEnds.class));
          vertx.setPeriodic(SECOND_MILLIS, due -> {
            known.everySecond(lags);
            tables.everySecond(journal == null ? 0 : journal.addedBytes());
            server.expire();
          });
          return bus.serve(bus.addresses().history(bus.jvm()), this::heard)
              .completion()
              .compose(listening -> known.start());
        })
        .compose(listening -> signs ? servePeers(peers, rights) : Future.succeededFuture());
  }

  private Future<Void> servePeers(PeerNetwork peers, PeerRightsClient rights) {
    peers.onEvent(event -> {
      rights.onEvent(event);
      adapter.onEvent(event);
    });
    bus.onPolicyChange(adapter::updateKind);
    adapter.updateKind();
    if (journal != null) {
      adapter.setReplica(true);
    }
    return Future.all(
            peers.handle(SyncServer.TOPIC, server::handle),
            peers.handle(DiscoveryAdapter.TOPIC, adapter::handle))
        .mapEmpty();
  }

  @Override
  public Future<?> stop() {
    removeStallCheck.run();
    bus.services().setReplicaOffer(null);
    ReaderOffsets.all(vertx).remove(node);
    TableService.all(vertx).remove(node);
    return diskThreads.executeBlocking(() -> {
      if (readers != null) {
        readers.close();
      }
      tables.end();
      if (journal != null) {
        journal.close();
      }
      return node;
    });
  }

  private long nanos() {
    return RuntimeEnvironment.of(vertx).nanoTime().getAsLong();
  }

  private void heard(Message<BusRecord> message) {
    if (!handleSync(message) && !handleDiscovery(message)) {
      handleAdmin(message);
    }
  }

  /** Requests between stores. Returns false for any other record. */
  private boolean handleSync(Message<BusRecord> message) {
    BusRecord record = message.body();
    if (record instanceof SendRequest command) {
      reply(message, bus.call(() -> send(command)));
    } else if (record instanceof AwaitCopies
        || record instanceof SyncMessage.AskStatus
        || record instanceof HubDrainMessage) {
      // This address is the only one by which another JVM can name the gossip role of this one.
      bus.askHere(
              bus.addresses().role(Role.GOSSIP),
              record,
              record instanceof AwaitCopies ? AwaitCopies.WAIT_MILLIS_MAX : TIMEOUT_MILLIS,
              BusRecord.class)
          .onSuccess(result -> NodeBus.answer(message, result))
          .onFailure(problem -> NodeBus.fail(message, 0, problem.toString()));
    } else if (record instanceof SyncMessage.PeerCall forwarded) {
      server
          .handleForwarded(forwarded)
          .onComplete(
              handled -> NodeBus.answer(message, handled),
              problem -> NodeBus.fail(message, 0, String.valueOf(problem.getMessage())));
    } else if (record instanceof OffsetRequest request && readers != null) {
      reply(message, OffsetReporter.report(readers, request));
    } else if (record instanceof ReadTable read) {
      reply(message, diskThreads.executeBlocking(() -> tables.read(read.request()), false));
    } else {
      return false;
    }
    return true;
  }

  /** Searches and offers. Returns false for any other record. */
  private boolean handleDiscovery(Message<BusRecord> message) {
    BusRecord record = message.body();
    ReplicaDiscovery discovery = adapter.discovery();
    if (record instanceof FindReplicas find && signs) {
      discovery.find(find.isBeforeGap(), result -> NodeBus.answer(message, result));
    } else if (record instanceof FindReplicas) {
      NodeBus.answer(message, new SearchResult(List.of(), false, false));
    } else if (record instanceof TopicUse use) {
      discovery.useTopic(use.topic(), use.isUsed());
    } else if (record instanceof SyncMessage.UnmirroredTopics topics) {
      adapter.setUnmirrored(topics);
    } else if (record instanceof Provides offer
        && offer.isSure()
        && !offer.peer().equals(self)) {
      discovery.offered(offer.peer(), offer.service());
    } else if (record instanceof SearchOverheard search) {
      discovery.overheard(search.service());
    } else if (record instanceof AskService ask) {
      answerSearch(message, ask.service());
    } else {
      return false;
    }
    return true;
  }

  private void answerSearch(Message<BusRecord> message, Service service) {
    Service offered =
        service.equals(FindProviders.REPLICA) ? adapter.discovery().service() : null;
    if (offered != null) {
      NodeBus.answer(message, new AnnounceService(offered));
    } else {
      NodeBus.fail(message, NodeBus.ABSENT, "this JVM does not provide the service");
    }
  }

  /** Lists, purges and counts what this JVM stores. */
  private void handleAdmin(Message<BusRecord> message) {
    BusRecord record = message.body();
    if (record instanceof AskStoredTopics) {
      diskThreads
          .executeBlocking(this::storedTopics, false)
          .onSuccess(topics -> NodeBus.answer(message, topics))
          .onFailure(problem -> NodeBus.fail(message, 0, problem.toString()));
    } else if (record instanceof ListTables) {
      diskThreads
          .executeBlocking(tables::list, false)
          .onSuccess(list -> NodeBus.answer(message, list))
          .onFailure(problem -> NodeBus.fail(message, 0, "can't read the tables: " + problem));
    } else if (record instanceof MemberMessage.AskInvalidated) {
      diskThreads
          .executeBlocking(held::voidMessages, false)
          .compose(this::publishRevoked)
          .onSuccess(notice -> NodeBus.answer(message, notice))
          .onFailure(problem ->
              NodeBus.fail(message, 0, "can't list the revoked messages: " + problem.getMessage()));
    } else if (record instanceof Forget forget) {
      forget(forget).onSuccess(done -> NodeBus.answer(message, new Taken())).onFailure(problem -> {
        failures.report("delete a topic", problem);
        NodeBus.fail(message, 0, "topic '" + forget.topic() + "' is not fully deleted: " + problem);
      });
    } else if (record instanceof AskStats ask) {
      bus.askHere(bus.addresses().role(Role.GOSSIP), ask, STATS_TIMEOUT_MILLIS, RoleStats.class)
          .onComplete(stats -> NodeBus.answer(message, figures(stats.result())));
    }
  }

  private Future<MemberMessage> publishRevoked(List<RevokedRange> ranges) {
    MemberMessage notice = new MemberMessage.Invalidated(
        ranges.stream().map(RevokedRange::messages).toList());
    return Objects.requireNonNull(readers)
        .recordRevoked(ranges, () -> bus.publish(bus.addresses().membership(), notice))
        .map(notice);
  }

  private StoredTopics storedTopics() throws IOException {
    Set<String> topics = new TreeSet<>(tables.storedTopics());
    if (readers != null) {
      topics.addAll(readers.topics());
    }
    return new StoredTopics(List.copyOf(topics));
  }

  private static void reply(Message<BusRecord> message, Future<? extends BusRecord> result) {
    result.onComplete(end -> NodeBus.answer(
        message, end.succeeded() ? end.result() : SyncException.toFailure(end.cause())));
  }

  private Future<SyncReply> send(SendRequest command) {
    return signs
        ? client
            .send(command)
            .onSuccess(reply -> bypassRelayIfLarge(command.to().peer(), reply))
        : Future.succeededFuture(
            new SyncFailure(FailureKind.UNSUPPORTED, "this network has no signed messages"));
  }

  private void bypassRelayIfLarge(PeerId peer, SyncReply reply) {
    if (reply instanceof PullReply pull
        && pull.batches().stream().mapToInt(one -> one.batch().size()).sum()
            > WireLimits.PRIVATE_BODY_MAX) {
      bus.tell(bus.addresses().reach(), new BypassRelay(peer));
    }
  }

  private <T extends BusRecord> Future<T> askGossip(BusRecord question, Class<T> answer) {
    return bus.askHere(bus.addresses().role(Role.GOSSIP), question, TIMEOUT_MILLIS, answer);
  }

  private Future<List<Position>> ends(String topic) {
    return askGossip(new AskEnds(topic), LogEnds.class).map(LogEnds::ends);
  }

  private Future<List<Position>> deliverableEnds(String topic) {
    return askGossip(new AskDeliverableEnds(topic), LogEnds.class).map(LogEnds::ends);
  }

  /** Purges memory, then segments, then tables and dead letters, then files: each of them could refill the next. */
  private Future<?> forget(Forget command) {
    return bus.call(() -> {
          Objects.requireNonNull(readers).checkPurge(command.topic());
          return ends(command.topic());
        })
        .compose(ends -> askGossip(command, Taken.class).map(ends))
        .compose(ends -> diskThreads.executeBlocking(() -> {
          if (journal != null) {
            journal.delete(command.topic());
          }
          tables.forget(command.topic());
          Objects.requireNonNull(readers).purge(command.topic(), ends);
          return command;
        }))
        .compose(deleted -> askGossip(command, Taken.class)) // drops what was read meanwhile
        .compose(dropped -> {
          FileService files = FileService.all(vertx).get(node);
          return files == null ? Future.succeededFuture() : files.purge(command.topic());
        });
  }

  /** A gauge that gossip has not supplied is left out. */
  private RoleStats figures(@Nullable RoleStats gossip) {
    Map<String, Long> ofGossip = gossip == null ? Map.of() : gossip.gauges();
    Map<String, Long> gauges = new HashMap<>(tables.gauges());
    gauges.compute("readers", (name, none) -> ofGossip.get("cursors"));
    gauges.compute("waiting", (name, none) -> ofGossip.get("cursors_waiting"));
    gauges.put("streams", server.open());
    gauges.put("named_readers", readers == null ? 0 : readers.reading());
    gauges.put("dead_letters", readers == null ? 0 : readers.deadLetters());
    boolean isFailing = tables.isFailing()
        || (readers != null && readers.isFailing())
        || (journal != null && !journal.guard().failingFiles().isEmpty());
    gauges.put("disk_failing", isFailing ? 1L : 0L);
    gauges.put("lag", readers == null ? 0 : readers.lag());
    return new RoleStats(
        gauges,
        Map.of(
            "given",
            store.given(),
            "errors",
            failures.count(),
            "skipped",
            readers == null ? 0 : readers.skipped(),
            "refused",
            server.refused()));
  }

  /** Sets whether the node is a site's gateway. */
  public HistoryVerticle asGateway(boolean value) {
    isGateway = value;
    return this;
  }
}
