package io.fencewire.service.history.legacy;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.MergeSnapshot;
import io.fencewire.bus.message.SyncMessage.NoticeReceipt;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.service.history.legacy.LegacyCodec.ListQuery;
import io.fencewire.service.history.legacy.LegacyCodec.LogListing;
import io.fencewire.service.history.store.LocalStoreClient;
import io.fencewire.service.history.store.SyncException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Translates sync requests for nodes of the second release. */
public final class LegacyClient {
  /** The store id and epoch of every released node. */
  public static final long STORE = -1;

  /** A released node serves four streams per peer. */
  private static final int STREAMS_MAX = 2;

  private static final int BUSY_RETRIES = 4;
  private static final long BUSY_MILLIS = 500;
  private static final int LISTED_RANGES_MAX = 4 * LegacyCodec.RANGES_MAX;
  private static final int MERGE_BYTES = 256 * 1024;
  private static final long STREAM_BYTES_MAX = 1L << 30;

  /** A stream gets this time, and a millisecond for each byte. */
  private static final long GRACE_MILLIS = 60_000;

  private final Vertx vertx;
  private final PeerNetwork peers;
  private final LocalStoreClient store;
  private final LongSupplier millis;
  private final Map<String, Integer> batchSizes = new BoundedMap<>(1_024, true);

  public LegacyClient(Vertx vertx, PeerNetwork peers, LocalStoreClient store, LongSupplier millis) {
    this.vertx = vertx;
    this.peers = peers;
    this.store = store;
    this.millis = millis;
  }

  public Future<SyncReply> send(SendRequest command) {
    PeerId peer = command.to().peer();
    if (command.request() instanceof CatalogRequest) {
      return FutureLoops.forEach(
              command.tableTopics(), STREAMS_MAX, topic -> mergeSnapshot(peer, topic))
          .compose(merged -> list(peer, command.topics()));
    }
    if (command.request() instanceof PullRequest pull) {
      return pull.table() != null || command.topics().size() != 1
          ? Future.failedFuture("a released node serves the logs of one topic at a time")
          : pull(peer, command.topics().get(0), pull);
    }
    return Future.succeededFuture(new NoticeReceipt());
  }

  private Future<SyncReply> list(PeerId peer, List<String> topics) {
    List<CatalogEntry> entries = new ArrayList<>();
    int[] ranges = {0};
    return FutureLoops.forEach(
            topics,
            STREAMS_MAX,
            topic -> listTopic(peer, topic).map(logs -> {
              for (LogListing one : logs) {
                entries.add(
                    new CatalogEntry(topic, one.log(), one.time(), null, 0, limit(one.ranges())));
                ranges[0] += one.ranges().size();
              }
              if (ranges[0] > LISTED_RANGES_MAX) {
                throw SyncException.temporary(
                    "the peer lists more than " + LISTED_RANGES_MAX + " ranges");
              }
              return logs;
            }))
        .map(all -> new CatalogPage(STORE, STORE, 0, 0, StoreKind.RELEASED, entries));
  }

  private Future<List<LogListing>> listTopic(PeerId peer, String topic) {
    return exchange(
        peer,
        LegacyCodec.logService(topic),
        List.of(),
        BUSY_RETRIES,
        stream -> stream
            .write(List.of(LegacyCodec.encodeQuery(new ListQuery(0))))
            .compose(sent -> stream.read())
            .compose(frame -> FutureLoops.decode(() -> LegacyCodec.decodeList(frame))));
  }

  /**
   * Joins the ranges that are too many. A pull finds the holes; dropping them would hide batches.
   */
  private static List<LogRange> limit(List<LogRange> ranges) {
    if (ranges.size() <= SyncMessage.RANGES_MAX) {
      return ranges;
    }
    List<LogRange> some = new ArrayList<>(ranges.subList(0, SyncMessage.RANGES_MAX - 1));
    LogRange next = ranges.get(some.size());
    some.add(new LogRange(next.log(), next.from(), ranges.get(ranges.size() - 1).to()));
    return some;
  }

  private Future<SyncReply> pull(PeerId peer, String topic, PullRequest request) {
    SyncReply none = new PullReply(List.of(), request.ranges(), List.of(), null);
    return exchange(peer, LegacyCodec.logService(topic), none, BUSY_RETRIES, stream -> {
      LegacyPull pull =
          new LegacyPull(request, batchSizes.getOrDefault(topic, LegacyPull.SIZE_GUESS));
      return stream
          .write(List.of(LegacyCodec.encodeQuery(pull.query())))
          .compose(sent -> readBatches(stream, one -> Future.succeededFuture(pull.add(one))))
          .map(done -> {
            batchSizes.put(topic, pull.meanSize());
            return pull.reply();
          });
    });
  }

  /** The header's "complete" flag is ignored. */
  private Future<Boolean> mergeSnapshot(PeerId peer, String topic) {
    List<Batch> part = new ArrayList<>();
    int[] bytes = {0};
    Supplier<Future<Boolean>> flush = () -> {
      MergeSnapshot merge = new MergeSnapshot(peer, topic, List.copyOf(part));
      part.clear();
      bytes[0] = 0;
      return store
          .ask(merge)
          .map(reply -> SyncException.expect(NoticeReceipt.class, reply))
          .map(true);
    };
    return exchange(
        peer,
        LegacyCodec.tableService(topic),
        false,
        BUSY_RETRIES,
        stream -> stream
            .read()
            .compose(header -> readBatches(stream, one -> {
              if (!one.batch().topic().equals(topic)) {
                return Future.failedFuture("a snapshot has a batch of another topic");
              }
              part.add(one.batch());
              bytes[0] += one.batch().size();
              return bytes[0] < MERGE_BYTES ? Future.succeededFuture(true) : flush.get();
            }))
            .compose(done -> part.isEmpty() ? Future.succeededFuture(true) : flush.get()));
  }

  /** Reads up to the empty frame, or until the consumer returns false. */
  private static Future<Void> readBatches(
      LegacyStream stream, Function<AgedBatch, Future<Boolean>> consumer) {
    return FutureLoops.repeat(() -> stream
        .read()
        .compose(frame -> frame.size() == 0
            ? Future.succeededFuture(false)
            : FutureLoops.decode(() -> LegacyCodec.decodeBatch(frame)).compose(consumer)));
  }

  /**
   * Runs one exchange on a stream of its own. A node without the service has nothing of the topic.
   */
  private <T> Future<T> exchange(
      PeerId peer,
      Service service,
      T ifAbsent,
      int retries,
      Function<LegacyStream, Future<T>> body) {
    long start = millis.getAsLong();
    long[] bytes = {0};
    return peers
        .openStream(peer, service.topic())
        .compose(stream -> body.apply(new LegacyStream(vertx, stream, size -> {
              bytes[0] += size;
              return bytes[0] <= STREAM_BYTES_MAX
                  && millis.getAsLong() - start < GRACE_MILLIS + bytes[0];
            }))
            .andThen(done -> stream.reset(0)))
        .recover(problem -> {
          if (SyncException.is(problem, Failure.NO_HANDLER)) {
            return Future.succeededFuture(ifAbsent);
          }
          boolean isBusy = problem instanceof PeerException refusal
              && (refusal.failure() == Failure.BUSY || refusal.code() == LegacyCodec.BUSY);
          return isBusy && retries > 0
              ? FutureLoops.delay(vertx, BUSY_MILLIS)
                  .compose(due -> exchange(peer, service, ifAbsent, retries - 1, body))
              : Future.failedFuture(problem);
        });
  }
}
