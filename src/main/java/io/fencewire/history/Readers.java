package io.fencewire.history;

import io.fencewire.basics.Sha256;
import io.fencewire.bus.Bookmarks;
import io.fencewire.bus.NodeBus;
import io.fencewire.journal.BookmarkFile;
import io.fencewire.journal.BookmarkFile.Place;
import io.fencewire.journal.Disk;
import io.fencewire.journal.FailureLog;
import io.fencewire.message.Delivery.Position;
import io.fencewire.message.HistoryMessage.Progress;
import io.fencewire.peer.LogId;
import io.fencewire.wire.WireException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.shareddata.Shareable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far the readers with a name have come: in files beside the journal, or in memory where there
 * is none. The other JVMs of the node hear of it every second, so that they can go on.
 */
final class Readers implements Bookmarks {
  private static final Logger LOG = LoggerFactory.getLogger(Readers.class);

  /** What is not done is counted so often. */
  private static final int LAG_SECONDS = 15;

  private static final String SAVE = "save a reader's offset";

  private final Vertx vertx;
  private final NodeBus bus;
  private final @Nullable Disk folder;
  private final FailureLog failures;
  private final Function<String, Future<List<Position>>> ends;
  private final Map<Key, Kept> all = new HashMap<>();
  private final LocalMap<Held, Boolean> running; // shared with the next start of the node
  private volatile boolean isClosed;
  private long seconds;
  private volatile long lag;

  private record Key(String topic, String name) {}

  /**
   * Finds those that are known.
   *
   * @param folder where they are; null for memory
   * @param ends where the logs of a topic end that this node knows
   */
  Readers(
      Vertx vertx,
      NodeBus bus,
      @Nullable Disk folder,
      FailureLog failures,
      Function<String, Future<List<Position>>> ends)
      throws IOException {
    this.vertx = vertx;
    this.bus = bus;
    this.folder = folder;
    this.ends = ends;
    this.failures = failures;
    this.running =
        vertx.sharedData().getLocalMap("fencewire.readers." + bus.addresses().node());
    try {
      if (folder != null) {
        for (String name : folder.names()) {
          if (name.endsWith(BookmarkFile.ENDING)) {
            take(folder, name);
          }
        }
      }
      for (Held reader : running.keySet()) {
        reader.moveTo(make(reader.key, List.copyOf(reader.places())));
      }
    } catch (IOException problem) {
      close();
      throw problem;
    }
  }

  /** A read error fails the start: a reader that started over could skip messages. */
  private void take(Disk disk, String name) throws IOException {
    try {
      BookmarkFile file = new BookmarkFile(disk, name);
      all.put(new Key(file.topic(), file.name()), new Kept(file, file.places()));
    } catch (WireException damaged) {
      LOG.warn(
          "{}: {} is damaged, so its reader starts over: {}", disk, name, damaged.getMessage());
    }
  }

  /** Where one reader is. */
  private final class Kept {
    private final @Nullable BookmarkFile file;
    private final Map<LogId, Place> places;
    private final Map<LogId, Place> news = new HashMap<>();
    private final AtomicBoolean isForcing = new AtomicBoolean();
    private boolean isReading;

    private Kept(@Nullable BookmarkFile file, Map<LogId, Place> places) {
      this.file = file;
      this.places = new HashMap<>(places);
    }

    private synchronized void put(Position there, boolean isNews) {
      Place place = new Place(there.batch(), there.message());
      Place before = places.get(there.log());
      if (before != null && before.message() >= place.message()) {
        return;
      }
      places.put(there.log(), place);
      if (isNews) {
        news.put(there.log(), place);
      }
      if (file != null) {
        try {
          file.put(there.log(), place);
        } catch (IOException full) {
          failures.report(SAVE, full);
        }
      }
    }

    private synchronized List<Position> positions() {
      return positions(places);
    }

    private synchronized List<Position> takeNews() {
      List<Position> taken = positions(news);
      news.clear();
      return taken;
    }

    private static List<Position> positions(Map<LogId, Place> places) {
      List<Position> positions = new ArrayList<>(places.size());
      places.forEach(
          (log, place) -> positions.add(new Position(log, place.batch(), place.message())));
      return positions;
    }
  }

  private static String fileName(Key key) {
    byte[] hash = Sha256.of((key.topic + "\0" + key.name).getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().formatHex(hash, 0, 16) + BookmarkFile.ENDING;
  }

  @Override
  public Future<@Nullable Bookmark> open(
      String topic, String name, boolean isFromNow, long timeoutMillis) {
    String lock = "fencewire." + bus.addresses().node() + ".reader." + topic + "\0" + name;
    return vertx
        .sharedData()
        .getLockWithTimeout(lock, timeoutMillis)
        .compose(
            mine ->
                begin(new Key(topic, name), isFromNow, mine).onFailure(problem -> mine.release()),
            busy -> Future.succeededFuture());
  }

  private Future<@Nullable Bookmark> begin(Key key, boolean isFromNow, Lock lock) {
    if (isClosed) { // the node has stopped meanwhile; its next start has the offsets
      lock.release();
      return Future.succeededFuture();
    }
    Kept known = known(key);
    if (known != null) {
      return Future.succeededFuture(new Held(key, known, lock, false));
    }
    Future<List<Position>> from =
        isFromNow ? ends.apply(key.topic) : Future.succeededFuture(List.of());
    return from.compose(
        places -> vertx.executeBlocking(() -> new Held(key, make(key, places), lock, true)));
  }

  private @Nullable Kept known(Key key) {
    synchronized (all) {
      return all.get(key);
    }
  }

  /** Creates a reader that begins at these offsets, unless another thread has just done so. */
  private synchronized Kept make(Key key, List<Position> places) throws IOException {
    Kept known = known(key);
    if (known != null) {
      return known;
    }
    Map<LogId, Place> start = new HashMap<>();
    places.forEach(place -> start.put(place.log(), new Place(place.batch(), place.message())));
    Kept made = new Kept(
        folder == null ? null : new BookmarkFile(folder, fileName(key), key.topic, key.name, start),
        start);
    made.news.putAll(start);
    synchronized (all) {
      all.put(key, made);
    }
    return made;
  }

  /** A reader that reads now. It may outlive the node, and go on with its next start. */
  private final class Held implements Bookmark, Shareable {
    private final Key key;
    private final Lock lock;
    private final boolean isNew;
    private Kept kept;

    private Held(Key key, Kept kept, Lock lock, boolean isNew) {
      this.key = key;
      this.kept = kept;
      this.lock = lock;
      this.isNew = isNew;
      kept.isReading = true;
      running.put(this, true);
    }

    /** Continues with the offsets of the restarted node. */
    private synchronized void moveTo(Kept next) {
      kept.positions().forEach(one -> next.put(one, true));
      next.isReading = kept.isReading;
      kept = next;
    }

    @Override
    public boolean isNew() {
      return isNew;
    }

    @Override
    public synchronized Collection<Position> places() {
      return kept.positions();
    }

    @Override
    public synchronized void put(Position place) {
      kept.put(place, true);
    }

    @Override
    public void skipped(String messages) {
      failures.report(
          "deliver to a reader",
          new IOException("reader '" + key.name + "' of '" + key.topic + "' skips " + messages));
    }

    @Override
    public void close() {
      synchronized (this) {
        kept.isReading = false;
      }
      running.remove(this);
      lock.release();
    }
  }

  @Override
  public Future<List<Known>> list() {
    Map<Key, Kept> some;
    synchronized (all) {
      some = Map.copyOf(all);
    }
    List<Future<Known>> known = new ArrayList<>();
    some.forEach((key, kept) -> known.add(ends.apply(key.topic)
        .map(last -> new Known(key.topic, key.name, lag(kept, last), kept.isReading))));
    return Future.all(known).map(done -> done.list());
  }

  private static long lag(Kept kept, List<Position> ends) {
    Map<LogId, Long> done = new HashMap<>();
    kept.positions().forEach(place -> done.put(place.log(), place.message()));
    return ends.stream()
        .mapToLong(end -> Math.max(0, end.message() - done.getOrDefault(end.log(), 1L)))
        .sum();
  }

  @Override
  public Future<Void> delete(String topic, String name) {
    Key key = new Key(topic, name);
    Kept kept;
    synchronized (all) {
      kept = all.get(key);
      if (kept != null && kept.isReading) {
        return Future.failedFuture(new IllegalStateException(
            "somebody reads '" + topic + "' as '" + name + "' now; cancel that first"));
      }
      all.remove(key);
    }
    return vertx.executeBlocking(() -> {
      if (kept != null && kept.file != null) {
        kept.file.close();
      }
      if (folder != null) {
        folder.delete(fileName(key));
        folder.forceNames();
      }
      return null;
    });
  }

  /** How many messages those that read here now have not done, as counted a little while ago. */
  long lag() {
    return lag;
  }

  /** How many read here now. */
  long reading() {
    synchronized (all) {
      return all.values().stream().filter(kept -> kept.isReading).count();
    }
  }

  // To be called every second.

  /** What was read since the last time is told to the other JVMs, and forced to the disk. */
  void everySecond() {
    if (seconds++ % LAG_SECONDS == 0) {
      list()
          .onSuccess(known -> lag =
              known.stream().filter(Known::isReading).mapToLong(Known::lag).sum())
          .onFailure(problem -> failures.report("count the lag of readers", problem));
    }
    Map<Key, Kept> some;
    synchronized (all) {
      some = Map.copyOf(all);
    }
    some.forEach((key, kept) -> {
      List<Position> news = kept.takeNews();
      if (!news.isEmpty()) {
        for (String jvm : bus.members()) {
          if (!jvm.equals(bus.jvm())) {
            bus.tell(
                new NodeBus.RemoteListener(jvm, bus.addresses().history(jvm)),
                new Progress(key.topic, key.name, news));
          }
        }
      }
      force(kept);
    });
  }

  private void force(Kept kept) {
    BookmarkFile file = kept.file;
    if (file != null && file.isDirty() && kept.isForcing.compareAndSet(false, true)) {
      vertx
          .executeBlocking(
              () -> {
                file.force();
                return file;
              },
              false)
          .onComplete(done -> kept.isForcing.set(false))
          .onFailure(problem -> failures.report(SAVE, problem));
    }
  }

  /** A reader in another JVM of the node is there now. */
  void heard(Progress progress) {
    Key key = new Key(progress.topic(), progress.name());
    Kept known = known(key);
    if (known != null) {
      progress.places().forEach(place -> known.put(place, false));
      return;
    }
    vertx
        .executeBlocking(() -> make(key, progress.places()))
        .onSuccess(made -> progress.places().forEach(place -> made.put(place, false)))
        .onFailure(problem -> failures.report(SAVE, problem));
  }

  /** The node ends. */
  void close() {
    isClosed = true;
    for (Kept kept : List.copyOf(all.values())) {
      try {
        if (kept.file != null) {
          kept.file.close();
        }
      } catch (IOException problem) {
        failures.report(SAVE, problem);
      }
    }
  }
}
