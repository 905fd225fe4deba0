package io.fencewire.service.history;

import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Peers, logs and batches for tests of the sync protocols. */
public final class SyncSamples {
  public static final String TOPIC = "orders";
  public static final LogId LOG = log(1, 0);

  private SyncSamples() {}

  static PeerId peer(int number) {
    return PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(number).array());
  }

  public static LogId log(int author, int start) {
    return new LogId(peer(author), LogRunNumber.of(start, 7));
  }

  public static AgedBatch batch(LogId log, long number, int size, long age) {
    byte[] body = new byte[size];
    new Random(number).nextBytes(body);
    return new AgedBatch(
        Batch.signed(
            Bytes.EMPTY,
            log,
            number,
            number,
            5,
            TOPIC,
            List.of(Bytes.wrap(body)),
            digest -> Bytes.wrap(new byte[64])),
        age);
  }

  public static List<AgedBatch> batches(int count, int size) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> batch(LOG, i, size, 0)).toList();
  }

  public static PullRequest pull(long from, long to, int bytesMax) {
    return new PullRequest(List.of(new LogRange(LOG, from, to)), bytesMax, Long.MAX_VALUE, null);
  }

  public static PullReply reply(List<AgedBatch> batches, LogRange... absent) {
    return new PullReply(batches, List.of(absent), List.of(), null);
  }

  public static CatalogPage page(long store, LogRange... ranges) {
    return new CatalogPage(
        store,
        2,
        3,
        0,
        StoreKind.FOLDER,
        List.of(new CatalogEntry(TOPIC, LOG, 5, null, 0, List.of(ranges))));
  }
}
