package io.fencewire.history;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PeerStream;
import io.fencewire.bus.Tables;
import io.fencewire.journal.FailureLog;
import io.fencewire.peer.PeerId;
import io.fencewire.wire.Batch;
import io.fencewire.wire.ByteReader;
import io.fencewire.wire.WireException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Keeps the tables of applications beside the journal, gives them to other nodes, and gets theirs. */
final class TableDesk implements Tables {
  /** So many nodes are asked for their tables: one may lack what another has. */
  private static final int NODES_MAX = 3;

  private static final int PIECE = 64 * 1024;

  /** A node that takes nothing for so long gives its place back. */
  private static final long SILENCE_SECONDS = 60;

  /** What other nodes have not given of their tables after so long is left out. */
  private static final long ROUND_MILLIS = 300_000;

  private final Context context;
  private final PeerNetwork peers;
  private final Recollection.Shell shell;
  private final Door door;
  private final @Nullable TableStore store;
  private final FailureLog failures;
  private final long bytesMax;
  private final Line line = new Line();
  private final Map<Key, Holder> holders = new HashMap<>();
  private final Map<Holder, Key> keys = new LinkedHashMap<>(); // also those that share a name
  private final Map<String, Future<Subscription>> services = new HashMap<>();

  private record Key(String topic, String name) {}

  /** All that other nodes say or hear, they do on this context. */
  TableDesk(
      Context context,
      PeerNetwork peers,
      Recollection.Shell shell,
      Door door,
      @Nullable TableStore store,
      FailureLog failures,
      long bytesMax) {
    this.context = context;
    this.peers = peers;
    this.shell = shell;
    this.door = door;
    this.store = store;
    this.failures = failures;
    this.bytesMax = bytesMax;
  }

  @Override
  public long bytesMax() {
    return bytesMax;
  }

  @Override
  public Future<@Nullable Saved> open(String topic, String name, Holder holder) {
    Key key = new Key(topic, name);
    Holder owner;
    synchronized (this) {
      keys.put(holder, key);
      owner = holders.putIfAbsent(key, holder);
      if (owner == null && store == null) {
        return Future.succeededFuture(null);
      }
    }
    return shell.<@Nullable Saved>work(() -> load(key, owner)).andThen(loaded -> {
      synchronized (this) {
        if (loaded.failed()) {
          remove(key, holder);
          failures.report("read a table", loaded.cause());
        }
      }
    });
  }

  /**
   * An open table of that name is newer than the file, as during a redeploy. Its offsets are left
   * out: its key function may have skipped messages.
   */
  private @Nullable Saved load(Key key, @Nullable Holder owner) throws IOException {
    Saved saved = owner == null ? null : owner.save();
    if (saved == null || saved.batches().isEmpty()) {
      saved = store == null ? null : store.load(key.topic, key.name);
    }
    // An offset with message 0 marks a refusal or dropped tombstones, which still holds.
    return saved == null || owner == null
        ? saved
        : new Saved(
            saved.batches(),
            saved.places().stream().filter(one -> one.message() == 0).toList());
  }

  /** The oldest other table of that name takes over the file. */
  private synchronized void remove(Key key, Holder holder) {
    keys.remove(holder);
    if (holders.remove(key, holder)) {
      keys.forEach((other, itsKey) -> holders.putIfAbsent(itsKey, other));
    }
  }

  /** Empties the open tables of a topic, and deletes its table files. Blocks. */
  void forget(String topic) throws IOException {
    List<Holder> open;
    synchronized (this) {
      open = keys.entrySet().stream()
          .filter(one -> one.getValue().topic.equals(topic))
          .map(Map.Entry::getKey)
          .toList();
    }
    open.forEach(Holder::forget);
    if (store != null) {
      store.delete(topic);
    }
  }

  @Override
  public void offer(String topic) {
    context.runOnContext(turn -> {
      synchronized (this) {
        if (holders.keySet().stream().anyMatch(key -> key.topic.equals(topic))) {
          services.computeIfAbsent(
              topic,
              none -> peers
                  .onStream(Frames.tables(topic), stream -> give(stream, topic))
                  .onFailure(problem -> failures.report("offer a table", problem)));
        }
      }
    });
  }

  @Override
  public Future<Void> save(String topic, String name, Holder holder) {
    Key key = new Key(topic, name);
    TableStore files = store;
    boolean isLoaded = holder.isLoaded();
    synchronized (this) {
      if (files == null || holders.get(key) != holder || !isLoaded) {
        return Future.succeededFuture();
      }
    }
    return shell
        .<Void>work(() -> {
          files.save(topic, name, holder::save);
          return null;
        })
        .onFailure(problem -> failures.report("save a table", problem));
  }

  @Override
  public Future<Void> close(String topic, String name, Holder holder) {
    return save(topic, name, holder).onComplete(saved -> {
      synchronized (this) {
        remove(new Key(topic, name), holder);
        if (holders.keySet().stream().noneMatch(key -> key.topic.equals(topic))) {
          Future<Subscription> service = services.remove(topic);
          if (service != null) {
            service.onSuccess(Subscription::cancel);
          }
        }
      }
    });
  }

  /** The node ends: each table is kept for the next start. */
  void end() {
    Map<Key, Holder> all;
    List<Holder> open;
    synchronized (this) {
      all = Map.copyOf(holders);
      open = List.copyOf(keys.keySet());
    }
    open.forEach(Holder::nodeHasEnded);
    for (Map.Entry<Key, Holder> one : all.entrySet()) {
      try {
        if (store != null && one.getValue().isLoaded()) {
          store.save(one.getKey().topic, one.getKey().name, one.getValue()::save);
        }
      } catch (IOException problem) {
        failures.report("save a table", problem);
      }
    }
  }

  /** How many there are, and which part of them has not found all, or no room for it. */
  synchronized Map<String, Long> gauges() {
    long incomplete =
        holders.values().stream().filter(holder -> !holder.isComplete()).count();
    return Map.of("tables", (long) holders.size(), "tables_incomplete", incomplete);
  }

  // To other nodes.

  private void give(PeerStream stream, String topic) {
    Holder holder;
    synchronized (this) {
      holder = holders.entrySet().stream()
          .filter(one -> one.getKey().topic.equals(topic))
          .map(Map.Entry::getValue)
          .findFirst()
          .orElse(null);
    }
    if (holder == null) {
      stream.reset(0);
    } else if (door.enter(stream)) {
      stream.exceptionHandler(gone -> {});
      stream.handler(nothing -> {});
      Promise<Void> all = Promise.promise();
      all.future()
          .onComplete(end -> door.leave(stream))
          .onSuccess(given -> stream.end())
          .onFailure(problem -> stream.reset(0));
      boolean isComplete = holder.isComplete();
      List<Kept> held = holder.save().batches();
      // Without its tombstone, an old value in a batch would bring a removed key back.
      List<Kept> safe = holder.hasDroppedTombstones()
          ? held.stream()
              .filter(one -> one.marks().size() == one.batch().count())
              .toList()
          : held;
      write(stream, Frames.table(isComplete && safe.size() == held.size()))
          .onFailure(all::fail)
          .onSuccess(begun -> give(stream, safe.iterator(), all));
    }
  }

  private static Future<Void> write(PeerStream stream, Buffer bytes) {
    return stream.write(bytes).timeout(SILENCE_SECONDS, TimeUnit.SECONDS);
  }

  private static void give(PeerStream stream, Iterator<Kept> batches, Promise<Void> all) {
    Buffer piece = Buffer.buffer();
    while (batches.hasNext() && piece.length() < PIECE) {
      Batch next = batches.next().batch();
      piece.appendBuffer(Frames.batch(next, next.age()));
    }
    boolean isLast = piece.length() == 0;
    write(stream, isLast ? Frames.end() : piece).onFailure(all::fail).onSuccess(written -> {
      if (isLast) {
        all.complete();
      } else {
        give(stream, batches, all);
      }
    });
  }

  // From other nodes.

  @Override
  public Future<Boolean> fetch(String topic, Function<List<Batch>, Future<Void>> taker) {
    Promise<Boolean> hasAll = Promise.promise();
    context.runOnContext(
        turn -> find(topic).compose(nodes -> fetch(nodes, topic, taker)).onComplete(hasAll));
    return hasAll.future();
  }

  /** The first nodes that have such a table. */
  private Future<Set<PeerId>> find(String topic) {
    Set<PeerId> nodes = new HashSet<>();
    Promise<Set<PeerId>> found = Promise.promise();
    shell
        .search(Frames.tables(topic), false, peer -> {
          if (nodes.size() < NODES_MAX && nodes.add(peer) && nodes.size() == NODES_MAX) {
            found.tryComplete(nodes); // the search may go on for seconds
          }
        })
        .onComplete(over -> found.tryComplete(nodes));
    return found.future();
  }

  private Future<Boolean> fetch(
      Set<PeerId> nodes, String topic, Function<List<Batch>, Future<Void>> taker) {
    if (nodes.isEmpty()) {
      return Future.succeededFuture(false);
    }
    Round round = new Round(topic, taker);
    Line.Turn turn = line.enter(() -> round.begin(nodes), () -> {}, 0);
    return round.end.future().onComplete(done -> line.leave(turn, 0));
  }

  /** Some nodes are asked for their tables of one topic. */
  private final class Round implements Visit.Host {
    private final String topic;
    private final Function<List<Batch>, Future<Void>> taker;
    private final Promise<Boolean> end = Promise.promise();
    private final Map<Visit, Boolean> visits = new HashMap<>(); // and which say that they have all
    private final List<Batch> news = new ArrayList<>();
    private boolean hasAll;
    private long timer = -1;

    private Round(String topic, Function<List<Batch>, Future<Void>> taker) {
      this.topic = topic;
      this.taker = taker;
    }

    private void begin(Set<PeerId> nodes) {
      timer = shell.setTimer(
          ROUND_MILLIS, () -> List.copyOf(visits.keySet()).forEach(one -> ended(one, true, true)));
      nodes.forEach(peer -> visits.put(new Visit(shell, topic, this), false));
      Iterator<PeerId> peers = nodes.iterator();
      List.copyOf(visits.keySet())
          .forEach(visit -> visit
              .begin(peers.next(), Frames.tables(topic), Buffer.buffer())
              .onFailure(gone -> ended(visit, true, true))
              .onSuccess(word -> hears(visit, word)));
    }

    private void hears(Visit visit, ByteReader word) {
      try {
        visits.put(visit, word.flag("complete"));
        visit.expect(Buffer.buffer());
      } catch (WireException unreadable) {
        ended(visit, true, true);
      }
    }

    @Override
    public void came(Visit visit, Batch batch, long at) {
      news.add(batch);
    }

    @Override
    public void failed(Visit visit, String cause) {
      visits.replace(visit, false);
    }

    @Override
    public void ended(Visit visit, boolean isOver, boolean isGone) {
      visit.readOn(false);
      taker
          .apply(List.copyOf(news))
          .onComplete(taken -> context.runOnContext(turn -> visit.readOn(true)));
      news.clear();
      if (isOver) {
        visit.end();
        hasAll |= !isGone && visits.getOrDefault(visit, false);
        visits.remove(visit);
        if (visits.isEmpty()) {
          shell.cancelTimer(timer);
          end.tryComplete(hasAll);
        }
      }
    }
  }
}
