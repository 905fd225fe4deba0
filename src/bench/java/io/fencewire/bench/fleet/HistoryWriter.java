package io.fencewire.bench.fleet;

import io.fencewire.options.NodeOptions;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Writes the past of 1,000 authors into a folder, with internal classes. */
public final class HistoryWriter {
  /** Each author publishes once in 10 s. */
  static final int ORDER_INTERVAL_MILLIS = 10;

  private static final int AUTHORS = 1_000;
  private static final int RECORD_BYTES = 266;

  private HistoryWriter() {}

  static long batchesIn(long megabytes) {
    return megabytes * 1_000_000 / RECORD_BYTES;
  }

  /** Takes a configuration, and then {@code age RUNS} or {@code store MEGABYTES}. */
  public static void main(String[] args) throws IOException {
    NodeOptions options = NodeOptions.fromJson(new JsonObject(args[0]));
    Bytes network = options.gossip().network();
    boolean isAge = args[1].equals("age");
    long batches = isAge ? 2 * Long.parseLong(args[2]) : batchesIn(Long.parseLong(args[2]));
    int stepMillis = isAge ? 1 : ORDER_INTERVAL_MILLIS;
    AtomicLong clock =
        new AtomicLong(System.currentTimeMillis() - batches * stepMillis - (isAge ? 120_000 : 0));
    List<Ed25519Identity> authors = IntStream.range(0, AUTHORS)
        .mapToObj(
            i -> Ed25519Identity.fromSeed(ByteBuffer.allocate(32).putInt(i).array()))
        .toList();
    JournalContext context = new JournalContext(
        new NetworkBatchFilter(network, batch -> true),
        null,
        1 << 28,
        clock::get,
        System::nanoTime,
        new Random());
    try (DiskJournal journal = DiskJournal.open(
        StorageDirectory.folder(Objects.requireNonNull(options.journal().folder())),
        options.journal(),
        context)) {
      for (long n = 0; n < batches; n++) {
        long now = clock.addAndGet(stepMillis);
        long turn = isAge ? n / 2 : n;
        boolean isPrice = isAge && n % 2 == 1;
        Ed25519Identity author = authors.get((int) (turn % AUTHORS));
        String topic = isPrice ? "prices" : "orders";
        byte[] body = isPrice
            ? JsonObject.of("sku", "k" + turn % 100, "cents", n).toBuffer().getBytes()
            : new byte[100];
        long number = isAge ? 1 : turn / AUTHORS + 1;
        long run = LogRunNumber.of(
            isAge ? turn / AUTHORS : 0, turn % AUTHORS * 104_729 + (isPrice ? 1 : 0));
        Batch batch = Batch.unsigned(
            new LogId(author.peerId(), run),
            number,
            number,
            now,
            topic,
            List.of(Bytes.wrap(body)),
            Bytes.EMPTY);
        // Only the table's last values ever leave a folder, so only they need a signature.
        boolean isSigned = isPrice && n > batches - 2 * AUTHORS;
        journal.addLive(
            isSigned ? batch.signedBy(network, author::sign) : batch,
            now * BatchStore.ORDER_PER_MILLI,
            Objects.requireNonNull(options.journal().rules().retentionClass(topic)),
            true);
        if (n % 20_000 == 0) {
          journal.awaitFsync();
        }
      }
    }
  }
}
