package io.fencewire.history;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PeerStream;
import io.fencewire.bus.Bookmarks;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.Tables;
import io.fencewire.identity.Identity;
import io.fencewire.journal.DiskJournal;
import io.fencewire.journal.FailureLog;
import io.fencewire.journal.JournalOptions;
import io.fencewire.journal.TopicReader;
import io.fencewire.message.ApplicationQuestion.Judge;
import io.fencewire.message.BusRecord;
import io.fencewire.message.Delivery.Position;
import io.fencewire.message.DirectMessage.Provides;
import io.fencewire.message.HistoryMessage.AskHeld;
import io.fencewire.message.HistoryMessage.Enough;
import io.fencewire.message.HistoryMessage.Forget;
import io.fencewire.message.HistoryMessage.Held;
import io.fencewire.message.HistoryMessage.Others;
import io.fencewire.message.HistoryMessage.Progress;
import io.fencewire.message.HistoryMessage.Recall;
import io.fencewire.message.RoleAnswer.RoleStats;
import io.fencewire.message.RoleAnswer.Taken;
import io.fencewire.message.RoleQuestion.AskStats;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.wire.Batch;
import io.fencewire.wire.Bytes;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.eventbus.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Brings old messages to the subscribers of this JVM, and gives those on its disk to other nodes
 * that ask.
 */
public final class HistoryVerticle extends VerticleBase {
  private static final int THREADS = 2;

  /** A subscriber that asks for nothing more for so long begins anew where it is. */
  private static final long IDLE_MILLIS = 30_000;

  private static final int RECOLLECTIONS_MAX = 1_024;

  /** Topics that are given to other nodes: the last ones that were new here. */
  private static final int TOPICS_MAX = 1_000;

  private static final long ANSWER_MILLIS = 10_000;
  private static final long SECOND_MILLIS = 1_000;

  private final String node;
  private final Identity identity;
  private final Bytes network;
  private final boolean signs;
  private final JournalOptions options;
  private final @Nullable DiskJournal journal;
  private final Map<Long, Open> recollections = new HashMap<>();
  private final Map<String, Future<Subscription>> offered = new LinkedHashMap<>();
  private final FailureLog failures;
  private final Door door = new Door();
  private final Line line = new Line();

  @SuppressWarnings("NullAway.Init") // set by start()
  private NodeBus bus;

  @SuppressWarnings("NullAway.Init")
  private PeerNetwork peers;

  @SuppressWarnings("NullAway.Init")
  private WorkerExecutor workers;

  @SuppressWarnings("NullAway.Init")
  private KeeperSearch search;

  private @Nullable Keeper keeper;
  private @Nullable Readers readers;
  private @Nullable TableDesk tables;

  /** One subscriber that reads old messages. */
  private static final class Open {
    private final long attempt;
    private final Recollection recollection;
    private long usedAt;

    private Open(long attempt, Recollection recollection) {
      this.attempt = attempt;
      this.recollection = recollection;
    }
  }

  /**
   * For the node with this name and identity.
   *
   * @param network what its nodes have in common
   * @param signs whether they sign what they publish; else there is nothing to get from others
   * @param journal what is on disk; null for nothing
   */
  public HistoryVerticle(
      String node,
      Identity identity,
      Bytes network,
      boolean signs,
      JournalOptions options,
      @Nullable DiskJournal journal) {
    this.node = node;
    this.identity = identity;
    this.network = network;
    this.signs = signs;
    this.options = options;
    this.journal = journal;
    this.failures = journal == null ? new FailureLog(node, System::nanoTime) : journal.failures();
  }

  @Override
  public Future<?> start() {
    bus = new NodeBus(vertx, node);
    peers = PeerNetwork.of(vertx, node);
    workers = vertx.createSharedWorkerExecutor("fencewire-history", THREADS);
    search = new KeeperSearch(vertx, bus, identity.peerId());
    peers.onEvent(event -> {
      if (event instanceof PeerEvent.Connected) {
        search.connected();
      }
    });
    if (journal != null) {
      keeper = new Keeper(
          vertx, journal, workers, door, options.givePerSecond(), System::currentTimeMillis);
      if (signs) {
        journal.onTopic(topic -> context.runOnContext(turn -> offer(topic)));
      }
    }
    return vertx
        .executeBlocking(() ->
            new Readers(vertx, bus, journal == null ? null : journal.disk(), failures, this::ends))
        .compose(known -> {
          readers = known;
          Bookmarks.all(vertx).put(node, known);
          tables = new TableDesk(
              vertx,
              journal == null ? null : new TableStore(journal.disk(), journal.network()),
              failures,
              options.tableBytes(),
              (topic, isOpen) -> {});
          Tables.all(vertx).put(node, tables);
          Tables.holders(vertx, node).keySet().forEach(Tables.Holder::nodeHasStarted);
          vertx.setPeriodic(SECOND_MILLIS, due -> {
            known.everySecond();
            forgetIdle(RECOLLECTIONS_MAX);
            line.look(now());
          });
          return bus.listen(bus.addresses().history(bus.jvm()), this::heard).completion();
        });
  }

  /** Where the logs of a topic end that this node knows. */
  private Future<List<Position>> ends(String topic) {
    DiskJournal disk = journal;
    return disk == null
        ? new Shell().held(topic).map(HistoryVerticle::ends)
        : workers.executeBlocking(
            () -> {
              disk.awaitKept();
              List<Position> ends = new ArrayList<>();
              try (TopicReader reader = new TopicReader(disk, topic, 0, some -> true)) {
                reader
                    .contents()
                    .logs()
                    .forEach((log, part) -> ends.add(new Position(
                        log, part.batches().all().lastEntry().getValue() + 1, part.behind())));
              }
              return ends;
            },
            false);
  }

  private static List<Position> ends(List<Batch> batches) {
    Map<LogId, Position> last = new HashMap<>();
    for (Batch batch : batches) {
      Position end = new Position(batch.log(), batch.number() + 1, batch.first() + batch.count());
      last.merge(batch.log(), end, (one, other) -> one.message() > other.message() ? one : other);
    }
    return List.copyOf(last.values());
  }

  @Override
  public Future<?> stop() {
    recollections.values().forEach(open -> open.recollection.close());
    Bookmarks.all(vertx).remove(node);
    Tables.all(vertx).remove(node);
    return vertx
        .executeBlocking(() -> {
          if (readers != null) {
            readers.close();
          }
          if (tables != null) {
            tables.end();
          }
          if (journal != null) {
            journal.close();
          }
          return node;
        })
        .eventually(workers::close);
  }

  private static long now() {
    return System.nanoTime() / 1_000_000;
  }

  private void heard(Message<BusRecord> message) {
    BusRecord record = message.body();
    if (record instanceof Recall recall) {
      recall(recall, message);
    } else if (record instanceof Enough enough) {
      Open open = recollections.get(enough.subscriber());
      if (open != null && open.attempt == enough.attempt()) {
        recollections.remove(enough.subscriber());
        open.recollection.close();
      }
    } else if (record instanceof Provides found && found.isSure()) {
      search.found(found);
    } else if (record instanceof Progress progress && readers != null) {
      readers.heard(progress);
    } else if (record instanceof Forget forget) {
      forget(forget).onSuccess(done -> NodeBus.answer(message, new Taken())).onFailure(problem -> {
        failures.report("delete a topic", problem);
        message.fail(0, "topic '" + forget.topic() + "' is not fully deleted: " + problem);
      });
    } else if (record instanceof AskStats) {
      NodeBus.answer(message, figures());
    }
  }

  /** Purges memory, then segments, then tables: each of them could refill the next. */
  private Future<?> forget(Forget command) {
    String topic = command.topic();
    Runnable restartReplays =
        () -> List.copyOf(recollections.values()).forEach(open -> open.recollection.forget(topic));
    restartReplays.run(); // Windows can't replace a segment that a paused replay has open
    return bus.askHere(bus.addresses().role(Role.GOSSIP), command, ANSWER_MILLIS, Taken.class)
        .compose(purged -> workers.executeBlocking(() -> {
          if (journal != null) {
            journal.delete(topic);
          }
          return topic;
        }))
        .compose(deleted -> {
          restartReplays.run();
          return workers.executeBlocking(() -> {
            Objects.requireNonNull(tables).forget(topic);
            return topic;
          });
        });
  }

  private RoleStats figures() {
    Map<String, Long> gauges = new HashMap<>();
    Map<String, Long> counters = new HashMap<>();
    gauges.put("readers", (long) recollections.size());
    gauges.put("waiting", (long) line.waiting());
    gauges.put("streams", door.open());
    gauges.put("named_readers", readers == null ? 0 : readers.reading());
    gauges.put("lag", readers == null ? 0 : readers.lag());
    gauges.putAll(tables == null ? Map.of() : tables.gauges());
    counters.put("given", keeper == null ? 0 : keeper.given());
    counters.put("errors", failures.count());
    counters.put("refused", door.refused());
    return new RoleStats(gauges, counters);
  }

  // For subscribers of this node.

  private void recall(Recall recall, Message<BusRecord> message) {
    Open known = recollections.get(recall.subscriber());
    if (known == null || known.attempt != recall.attempt() || known.recollection.isOver()) {
      if (known != null) {
        known.recollection.close();
      }
      forgetIdle(RECOLLECTIONS_MAX - 1);
      known = new Open(recall.attempt(), new Recollection(new Shell(), recall));
      recollections.put(recall.subscriber(), known);
      known.recollection.begin();
    }
    Open open = known;
    open.usedAt = now();
    open.recollection.next(part -> {
      open.usedAt = now();
      if (part.isLast()) {
        recollections.remove(recall.subscriber(), open);
      }
      NodeBus.answer(message, part);
    });
  }

  /** Ends those that nobody asks for more, and others if there are too many. */
  private void forgetIdle(int max) {
    recollections.values().removeIf(open -> {
      boolean isIdle = now() - open.usedAt > IDLE_MILLIS || recollections.size() > max;
      if (isIdle) {
        open.recollection.close();
      }
      return isIdle;
    });
  }

  // For other nodes.

  private void offer(String topic) {
    Keeper open = keeper;
    if (open == null || offered.containsKey(topic)) {
      return;
    }
    if (offered.size() >= TOPICS_MAX) {
      String eldest = offered.keySet().iterator().next();
      Objects.requireNonNull(offered.remove(eldest)).onSuccess(Subscription::cancel);
    }
    offered.put(
        topic,
        peers
            .onStream(Frames.service(topic), stream -> open.serve(stream, topic))
            .onFailure(problem -> failures.report("offer a topic", problem)));
  }

  private final class Shell implements Recollection.Shell {
    @Override
    public @Nullable DiskJournal journal() {
      return journal;
    }

    @Override
    public Future<List<Batch>> held(String topic) {
      return bus.askHere(
              bus.addresses().role(Role.GOSSIP), new AskHeld(topic), ANSWER_MILLIS, Held.class)
          .map(Held::batches);
    }

    @Override
    public <T> Future<T> work(Callable<T> task) {
      return workers.executeBlocking(task, false);
    }

    @Override
    public Future<Others> search(String service, boolean hasPeers, Consumer<PeerId> found) {
      return signs ? search.begin(service, hasPeers, found) : Future.succeededFuture(Others.ASKED);
    }

    @Override
    public Future<PeerStream> open(PeerId peer, String topic) {
      return peers.openStream(peer, topic);
    }

    @Override
    public Line.Turn enter(Runnable begin, Runnable end) {
      return line.enter(begin, end, now());
    }

    @Override
    public void leave(Line.Turn turn) {
      line.leave(turn, now());
    }

    @Override
    public List<Batch> genuine(List<Batch> batches) {
      return batches.stream()
          .filter(batch ->
              identity.verify(batch.log().author(), batch.digest(network), batch.signature()))
          .toList();
    }

    @Override
    public Future<List<Batch>> judged(
        List<Batch> batches, PeerId from, Consumer<Throwable> skipped) {
      List<Batch> good = new ArrayList<>();
      Future<Void> last = Future.succeededFuture();
      for (Batch batch : batches) {
        Judge question = new Judge(
            batch.topic(), batch.messages(), batch.log(), batch.first(), batch.time(), from);
        last = last.compose(done -> bus.judge(question, ANSWER_MILLIS)
            .map(judgement -> judgement == Judgement.ACCEPT)
            .otherwise(problem -> {
              if (!NodeBus.isAbsence(problem)) {
                failures.report("validate a fetched batch, which is skipped", problem);
                skipped.accept(problem);
              }
              return NodeBus.isAbsence(problem);
            })
            .map(isGood -> {
              if (isGood) {
                good.add(batch);
              }
              return null;
            }));
      }
      return last.map(all -> good);
    }

    @Override
    public void report(String action, Throwable cause) {
      failures.report(action, cause);
    }

    @Override
    public long setTimer(long millis, Runnable task) {
      return vertx.setTimer(millis, fired -> task.run());
    }

    @Override
    public void cancelTimer(long timer) {
      vertx.cancelTimer(timer);
    }

    @Override
    public long wallMillis() {
      return System.currentTimeMillis();
    }
  }
}
