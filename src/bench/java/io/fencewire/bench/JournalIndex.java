package io.fencewire.bench;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.BatchStore.LogSummary;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.fencewire.storage.journal.RetentionClass;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.LoggerFactory;

/**
 * Times the start and reads of a journal of 1 GiB, and measures its memory: {@code JournalIndex
 * FOLDER MESSAGE_BYTES TOPICS [BATCHES_PER_LOG]}. The first run fills the folder, so that later ones
 * start in a cold JVM. {@code JournalIndex FOLDER node MEMORY} measures a whole node on the folder,
 * with that {@code cache.maxBytes}.
 */
public final class JournalIndex {
  private static final long GIB = 1L << 30;

  private JournalIndex() {}

  /** Fills the folder if it is missing, else measures it. */
  public static void main(String[] args) throws IOException, JMException {
    Path folder = Path.of(args[0]);
    if (args.length == 3 && args[1].equals("node")) {
      measureNode(folder, args[2]);
    } else if (Files.exists(folder)) {
      measure(folder);
    } else {
      fill(
          folder,
          Integer.parseInt(args[1]),
          Integer.parseInt(args[2]),
          args.length > 3 ? Long.parseLong(args[3]) : Long.MAX_VALUE);
    }
  }

  /** The segments name the default network. A node would leave out those of any other. */
  private static DiskJournal open(Path folder) throws IOException {
    NetworkBatchFilter network = new NetworkBatchFilter(
        NodeOptions.fromJson(new JsonObject()).gossip().network(), batch -> true);
    return DiskJournal.open(
        io.fencewire.storage.file.StorageDirectory.folder(folder),
        JournalOptions.NONE.in(folder).keeping(2 * GIB),
        new JournalContext(
            network, null, 1 << 28, System::currentTimeMillis, System::nanoTime, new Random()));
  }

  /** The topics take turns, with one message in each batch. That needs the largest index. */
  static void fill(Path folder, int size, int topics, long batchesPerLog) throws IOException {
    try (DiskJournal journal = open(folder)) {
      for (long n = 0; journal.bytes() < GIB; n++) {
        int topic = (int) (n % topics);
        long number = n / topics % batchesPerLog + 1;
        PeerId author = PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(topic).array());
        long now = System.currentTimeMillis();
        Batch batch = Batch.signed(
            Bytes.EMPTY,
            new LogId(author, n / topics / batchesPerLog * topics + topic),
            number,
            number,
            now,
            "topic " + topic,
            List.of(Bytes.wrap(new byte[size])),
            digest -> Bytes.wrap(new byte[64]));
        journal.addLive(batch, now * BatchStore.ORDER_PER_MILLI, RetentionClass.WANTED, true);
        if (n % 10_000 == 0) {
          journal.awaitFsync();
        }
      }
    }
  }

  private static long heap() {
    System.gc();
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .map(MemoryPoolMXBean::getCollectionUsage)
        .filter(Objects::nonNull)
        .mapToLong(MemoryUsage::getUsed)
        .sum();
  }

  private static long cpuMillis() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
  }

  private interface Step<T> {
    T run() throws IOException;
  }

  private static <T> T timed(String name, Step<T> step) throws IOException {
    long cpu = cpuMillis();
    long begun = System.nanoTime();
    T result = step.run();
    System.out.printf(
        "%s: %,d ms, %,d ms of CPU%n",
        name, (System.nanoTime() - begun) / 1_000_000, cpuMillis() - cpu);
    return result;
  }

  private static void measure(Path folder) throws IOException {
    LoggerFactory.getILoggerFactory(); // its start is not the journal's
    long before = heap();
    try (DiskJournal journal = timed("open", () -> open(folder))) {
      long memory = heap() - before;
      System.out.printf(
          "%,d KiB of heap: %.2f %% of the segments%n",
          memory / 1024, 100.0 * memory / journal.bytes());
      List<LogSummary> logs = timed("inventory", journal::inventory).logs();
      timed("recover 64 MiB", () -> journal.recover(64 << 20));
      long batches = timed("read each log", () -> readAll(journal, logs));
      System.out.printf("%,d logs, %,d batches%n", logs.size(), batches);
    }
  }

  private static void measureNode(Path folder, String memory) throws IOException, JMException {
    Vertx vertx = Vertx.vertx();
    try {
      FencewireOptions options = new FencewireOptions()
          .set("storage.directory", folder.toString())
          .set("storage.maxBytes", "2GiB")
          .set("cache.maxBytes", memory);
      Node node = timed("start", () -> Fencewire.start(vertx, options).await());
      node.network().publish("probe", Buffer.buffer("the start is over")).await();
      System.out.printf("%,d KiB of heap%n", heap() / 1024);
      Object histogram = ManagementFactory.getPlatformMBeanServer()
          .invoke(
              new ObjectName("com.sun.management:type=DiagnosticCommand"),
              "gcClassHistogram",
              new Object[] {null},
              new String[] {String[].class.getName()});
      histogram.toString().lines().limit(22).forEach(System.out::println);
      node.close().await();
    } finally {
      vertx.close().await();
    }
  }

  private static long readAll(DiskJournal journal, List<LogSummary> logs) throws IOException {
    long count = 0;
    for (LogSummary log : logs) {
      long next = 1;
      while (next <= log.batches().last()) {
        List<StoredBatch> page =
            journal.read(List.of(new LogRange(log.log(), next, log.batches().last())), 1 << 20);
        next = page.get(page.size() - 1).batch().number() + 1;
        count += page.size();
      }
    }
    return count;
  }
}
