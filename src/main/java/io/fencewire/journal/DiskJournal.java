package io.fencewire.journal;

import io.fencewire.basics.BoundedMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.wire.Batch;
import io.fencewire.wire.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal on disk. One thread writes all that waits and forces it to the disk, once a second, or
 * at once if somebody waits for that; what comes meanwhile is the next group. While the disk takes
 * nothing, the node goes on in memory: a new file is tried every few seconds, and gets first what no
 * other has got whole.
 */
public final class DiskJournal implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskJournal.class);
  private static final long SECOND_NANOS = 1_000_000_000L;

  /** More is written before the second is over. */
  private static final long EARLY_BYTES = 8L << 20;

  /** Logs whose state is remembered after a restart: more than there are in memory at a time. */
  private static final int LOGS_MAX = 65_536;

  /** The disk is tried again after so long; after a tenth of it if somebody waits. */
  private static final long RETRY_NANOS = 10 * SECOND_NANOS;

  private final Disk disk;
  private final Shelf shelf;
  private final JournalOptions options;
  private final long waitingMax;
  private final long earlyBytes;
  private final LongSupplier wallMillis;
  private final long retryNanos;
  private final OpenFiles files;
  private final LongSupplier nanoTime;
  private final Thread writer;
  private final @Nullable Runnable stepListener;

  // Held while a topic is copied or deleted: a copy must not bring deleted messages back.
  private final Object rewriting = new Object();

  // What waits for the thread: guarded by this.
  private final ArrayDeque<Item> waiting = new ArrayDeque<>();
  private final List<Runnable> asked = new ArrayList<>();
  private long waitingBytes;
  private long waitingSince;
  private @Nullable String toDelete;
  private @Nullable String deleting;
  private boolean closing;
  private boolean hasTriedLast;
  private boolean ended;
  private String trouble = "";
  private long troubleAt;
  private long dropped;
  private long expiredAt;

  // For each log, the last message that was dropped while the disk failed.
  private final Map<LogId, Long> lastDropped = new BoundedMap<>(LOGS_MAX, true);

  /**
   * Opens the journal in a folder, or makes one. All that is intact there is used; what is not is
   * reported.
   *
   * @param memory how many bytes may wait while the disk takes nothing
   */
  public static DiskJournal open(JournalOptions options, long memory, LongSupplier wallMillis)
      throws IOException {
    Disk folder = Disk.folder(Objects.requireNonNull(options.folder(), "no folder"));
    return open(folder, options, NetworkFilter.any(), memory, wallMillis, System::nanoTime);
  }

  /** The same for one network on any disk. The journal closes the disk, also if this fails. */
  public static DiskJournal open(
      Disk disk,
      JournalOptions options,
      NetworkFilter network,
      long memory,
      LongSupplier wallMillis,
      LongSupplier nanoTime)
      throws IOException {
    try {
      return new DiskJournal(disk, options, network, memory, wallMillis, nanoTime, RETRY_NANOS);
    } catch (IOException | RuntimeException problem) {
      disk.close();
      throw problem;
    }
  }

  /** The same with this delay between retries of a failed write. */
  DiskJournal(
      Disk disk,
      JournalOptions options,
      NetworkFilter network,
      long memory,
      LongSupplier wallMillis,
      LongSupplier nanoTime,
      long retryNanos)
      throws IOException {
    this(
        disk,
        options,
        new JournalContext(network, null, memory, wallMillis, nanoTime, new java.util.Random()),
        retryNanos,
        null);
  }

  /** Opens a journal with its thread. */
  public static DiskJournal open(Disk disk, JournalOptions options, JournalContext context)
      throws IOException {
    return openStepped(disk, options, context, null);
  }

  /** Opens a journal without a thread. The listener is called when a step may be due earlier. */
  public static DiskJournal openStepped(
      Disk disk, JournalOptions options, JournalContext context, @Nullable Runnable listener)
      throws IOException {
    try {
      return new DiskJournal(disk, options, context, RETRY_NANOS, listener);
    } catch (IOException | RuntimeException problem) {
      disk.close();
      throw problem;
    }
  }

  /** Milliseconds until {@link #step} is due; {@code Long.MAX_VALUE} if it never is. */
  public synchronized long millisUntilStep() {
    if (ended) {
      return Long.MAX_VALUE;
    }
    return closing || isDue() ? 0 : Math.min(restMillis(), untilExpiryMillis());
  }

  private synchronized void wake() {
    notifyAll();
    if (stepListener != null) {
      stepListener.run();
    }
  }

  private DiskJournal(
      Disk disk,
      JournalOptions options,
      JournalContext context,
      long retryNanos,
      @Nullable Runnable stepListener)
      throws IOException {
    long memory = context.queueBytes();
    this.stepListener = stepListener;
    this.nanoTime = context.nanoTime();
    this.expiredAt = nanoTime.getAsLong();
    this.disk = disk;
    this.options = options;
    this.waitingMax = memory;
    this.earlyBytes = Math.min(EARLY_BYTES, memory / 4);
    this.wallMillis = context.wallMillis();
    this.retryNanos = retryNanos;
    this.shelf = new Shelf(
        disk,
        options,
        new RetentionPolicy(options.keepFor(), wallMillis, nanoTime),
        context.network(),
        context.random(),
        new FailureLog(disk.toString(), nanoTime));
    long free = disk.freeBytes();
    if (options.keepBytes() - shelf.bytes() > free) {
      LOG.warn(
          "{}: gossip.keep is {} MiB, but the volume has space for {} MiB. Lower it, or the disk"
              + " will be full before old messages are deleted",
          disk,
          options.keepBytes() >> 20,
          (free + shelf.bytes()) >> 20);
    }
    if (shelf.damaged() > 0) {
      LOG.warn(
          "{}: {} bytes are damaged, and were left out; the rest is used", disk, shelf.damaged());
    }
    files = new OpenFiles(disk, shelf, options, wallMillis);
    writer = new Thread(this::write, "fencewire-journal");
    writer.setDaemon(true);
    if (stepListener == null) {
      writer.start();
    }
  }

  // What is to be written. May be called from any thread.

  /**
   * Keeps a batch that has just come; it is on disk within a second. A disk that is slower than the
   * peers does not get all.
   */
  public void add(Batch batch, Row row) {
    if (!isBehind()) {
      add(new Item(row, wallMillis.getAsLong(), batch, "", Bytes.EMPTY));
    }
  }

  /** Keeps a batch of this node, whose applications wait until it is on disk. */
  public void addOwn(Batch batch, Row row) {
    add(new Item(row, wallMillis.getAsLong(), batch, "", Bytes.EMPTY));
  }

  private synchronized boolean isBehind() {
    boolean isBehind = trouble.isEmpty() && waitingBytes > waitingMax;
    dropped += isBehind ? 1 : 0;
    return isBehind;
  }

  /** Whether old messages of other nodes may be kept: they must not push out newer ones. */
  public boolean hasRoom() {
    return bytes() < options.keepBytes() / 2;
  }

  /** Keeps an old message that was fetched from another node, and was published then. */
  public void addFetched(Batch batch, long time) {
    if (!isBehind()) {
      add(new Item(Row.FETCHED, time, batch, "", Bytes.EMPTY));
    }
  }

  /** Keeps a word on a name, in place of the last one; an empty one if there is nothing to say. */
  public void note(String name, Bytes note) {
    shelf.note(name, note);
    add(new Item(Row.WANTED, wallMillis.getAsLong(), null, name, note));
  }

  private synchronized void add(Item item) {
    if (waiting.isEmpty()) {
      waitingSince = nanoTime.getAsLong();
      wake();
    }
    waiting.add(item);
    waitingBytes += item.size();
    while (!trouble.isEmpty() && waitingBytes > waitingMax && waiting.size() > 1) {
      Item oldest = waiting.remove();
      waitingBytes -= oldest.size();
      Batch batch = oldest.batch();
      if (batch != null) {
        lastDropped.merge(batch.log(), batch.first() + batch.count() - 1, Math::max);
      }
      dropped++;
    }
    if (waitingBytes > earlyBytes) {
      wake();
    }
  }

  /** Runs this, on another thread, when all is on disk that was added so far, or can't be. */
  public synchronized void whenKept(Runnable kept) {
    if (ended) {
      kept.run();
      return;
    }
    asked.add(kept);
    wake();
  }

  /**
   * Tells, on another thread, why the messages of a log that were added from this one on are not all
   * on disk; an empty text once they are.
   */
  public void whenStored(MessageId first, Consumer<String> failure) {
    whenKept(() -> failure.accept(failureOf(first)));
  }

  private synchronized String failureOf(MessageId first) {
    if (!trouble.isEmpty()) {
      return trouble;
    }
    if (ended && !waiting.isEmpty()) {
      return "the journal is closed";
    }
    return lastDropped.getOrDefault(first.log(), 0L) >= first.number()
        ? "the write queue overflowed while the disk failed"
        : "";
  }

  /** Waits until all is on disk that was added so far, or can't be. Not for an event loop. */
  public void awaitKept() throws IOException {
    CountDownLatch kept = new CountDownLatch(1);
    whenKept(kept::countDown);
    if (stepListener != null) {
      step();
    }
    try {
      kept.await();
    } catch (InterruptedException problem) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", problem);
    }
  }

  /** A topic has come into use: what there is of it among the others gets a place with the wanted. */
  public long want(String topic) throws IOException {
    synchronized (rewriting) {
      return copyToWanted(topic);
    }
  }

  private long copyToWanted(String topic) throws IOException {
    List<Volume> others =
        shelf.volumes(topic).stream().filter(one -> one.row == Row.OTHERS).toList();
    long count = 0;
    long bytes = 0;
    try (TopicReader reader = new TopicReader(shelf, topic, others)) {
      Stored next = reader.next();
      while (next != null) {
        add(new Item(Row.WANTED, next.time(), next.batch(), "", Bytes.EMPTY));
        count++;
        bytes += next.batch().size();
        if (bytes > earlyBytes) {
          awaitKept();
          bytes = 0;
        }
        next = reader.next();
      }
    }
    return count;
  }

  /** Deletes a topic. */
  public void delete(String topic) throws IOException {
    synchronized (rewriting) {
      synchronized (this) {
        toDelete = topic;
      }
      awaitKept();
      synchronized (this) {
        if (ended) {
          throw new IOException("the journal is closed");
        }
      }
      shelf.delete(topic);
    }
  }

  // The thread.

  private void write() {
    boolean isOpen = true;
    while (isOpen) {
      isOpen = writeGroup();
    }
  }

  /** Does the work that is due, if any. Only for a journal without a thread. */
  public void step() {
    if (millisUntilStep() == 0) {
      writeGroup();
    }
  }

  private boolean writeGroup() {
    List<Item> group = new ArrayList<>();
    List<Runnable> kept = new ArrayList<>();
    if (take(group, kept)) {
      try {
        if (!group.isEmpty()) {
          files.put(group);
          works();
        }
      } catch (IOException | RuntimeException problem) {
        fails(problem, group);
      }
      prepareDelete();
      expireIfDue();
      kept.forEach(Runnable::run);
      return true;
    }
    kept.forEach(Runnable::run);
    files.close();
    return false;
  }

  /** Waits until there is something to do; false at the end. */
  private synchronized boolean take(List<Item> group, List<Runnable> kept) {
    while (!closing && !isDue()) {
      try {
        wait(Math.max(1, Math.min(restMillis(), untilExpiryMillis())));
      } catch (InterruptedException nobodyDoesThat) {
        LOG.debug("interrupted", nobodyDoesThat);
      }
    }
    kept.addAll(asked);
    asked.clear();
    deleting = toDelete;
    toDelete = null;
    ended = hasTriedLast;
    hasTriedLast = closing;
    long delay = kept.isEmpty() ? retryNanos : retryNanos / 10;
    boolean rests = !trouble.isEmpty() && nanoTime.getAsLong() - troubleAt < delay && !closing;
    if (!rests && !ended) {
      group.addAll(waiting);
      waiting.clear();
      waitingBytes = 0;
    }
    return !ended;
  }

  private boolean isDue() {
    return !asked.isEmpty() || restMillis() <= 0 || untilExpiryMillis() <= 0;
  }

  private long restMillis() {
    long now = nanoTime.getAsLong();
    if (waiting.isEmpty()) {
      return Long.MAX_VALUE;
    }
    if (!trouble.isEmpty()) {
      return (troubleAt + retryNanos - now) / 1_000_000;
    }
    return waitingBytes > earlyBytes ? 0 : (waitingSince + SECOND_NANOS - now) / 1_000_000;
  }

  private long untilExpiryMillis() {
    return options.expiryIntervalMillis() - (nanoTime.getAsLong() - expiredAt) / 1_000_000;
  }

  private void expireIfDue() {
    if (untilExpiryMillis() <= 0) {
      expiredAt = nanoTime.getAsLong();
      try {
        files.expire();
      } catch (IOException | RuntimeException problem) {
        failures().report("expire old messages", problem);
        files.close();
      }
    }
  }

  /** Closes the segments so that they can be rewritten. A retry must not bring the topic back. */
  private void prepareDelete() {
    String topic = deleting;
    if (topic == null) {
      return;
    }
    files.close();
    synchronized (this) {
      if (!trouble.isEmpty()) {
        waiting.removeIf(item -> item.batch() != null && item.batch().topic().equals(topic));
        waitingBytes = waiting.stream().mapToLong(Item::size).sum();
      }
    }
  }

  private void works() {
    String before;
    synchronized (this) {
      before = trouble;
      trouble = "";
    }
    if (!before.isEmpty()) {
      LOG.info("{}: messages are kept on disk again", disk);
    }
  }

  private void fails(Exception problem, List<Item> group) {
    String why = reason(problem);
    failures().report("write messages", problem);
    boolean isNew;
    synchronized (this) {
      isNew = trouble.isEmpty();
      trouble = why;
      troubleAt = nanoTime.getAsLong();
      for (int i = group.size() - 1; i >= 0; i--) {
        waiting.addFirst(group.get(i));
        waitingBytes += group.get(i).size();
      }
      waitingSince = nanoTime.getAsLong();
    }
    if (isNew) {
      LOG.error(
          "{} can't be written: {}. Messages are kept in memory alone until that is mended",
          disk,
          why,
          problem);
    }
    files.close();
    shelf.look();
  }

  /** The message of a file system's exception may be a path alone; its class names the cause. */
  private static String reason(Exception problem) {
    String text = problem.getMessage();
    return text == null || text.isEmpty() || problem instanceof FileSystemException
        ? problem.toString()
        : text;
  }

  // What there is. May be called from any thread.

  /** Reads as many of the newest batches as fit into so many bytes, and some more. */
  public Recovery recover(long bytes) throws IOException {
    List<Volume> all = shelf.volumes(null);
    List<Volume> chosen = new ArrayList<>();
    Contents known = new Contents();
    Map<Row, Long> had = new EnumMap<>(Row.class);
    for (int i = all.size() - 1; i >= 0; i--) {
      Volume volume = all.get(i);
      if (volume.row != Row.FETCHED && had.getOrDefault(volume.row, 0L) < bytes) {
        had.merge(volume.row, volume.bytes, Long::sum);
        chosen.add(0, volume);
      }
      if (known.logs().size() < LOGS_MAX) {
        known.add(shelf.contents(volume), null);
      }
    }
    List<Stored> newest = new ArrayList<>();
    try (TopicReader reader = new TopicReader(shelf, null, chosen)) {
      Stored next = reader.next();
      while (next != null) {
        newest.add(next);
        next = reader.next();
      }
    }
    return new Recovery(newest, known);
  }

  /** What keeps the journal from being written; empty if nothing does. */
  public synchronized String trouble() {
    return trouble;
  }

  /** How many batches were dropped because the disk did not take them in time. */
  public synchronized long dropped() {
    return dropped;
  }

  /** How many bytes were damaged at the start. */
  public long damaged() {
    return shelf.damaged();
  }

  /** How many bytes there are. */
  public long bytes() {
    return shelf.bytes();
  }

  /** How many bytes there are of one row. */
  public long bytes(Row row) {
    return shelf.bytes(row);
  }

  /** Tells the topics of which there is something, and each new one, on any thread. */
  public void onTopic(Consumer<String> listener) {
    shelf.onTopic(listener);
  }

  /** The notes whose names begin so. */
  public Map<String, Bytes> notes(String prefix) {
    Map<String, Bytes> some = new LinkedHashMap<>();
    shelf.notes().forEach((name, note) -> {
      if (name.startsWith(prefix)) {
        some.put(name.substring(prefix.length()), note);
      }
    });
    return some;
  }

  /** The folder, which also holds offset and table files. */
  public Disk disk() {
    return disk;
  }

  public JournalOptions options() {
    return options;
  }

  public NetworkFilter network() {
    return shelf.network();
  }

  /** Where failed operations on the folder are reported. */
  public FailureLog failures() {
    return shelf.failures();
  }

  Shelf shelf() {
    return shelf;
  }

  /** Writes what waits, and gives the folder back. */
  @Override
  public void close() throws IOException {
    synchronized (this) {
      closing = true;
      wake();
    }
    if (stepListener != null) {
      write();
    }
    try {
      writer.join();
    } catch (InterruptedException problem) {
      Thread.currentThread().interrupt();
    }
    disk.close();
  }
}
