package io.fencewire.service.history.legacy;

import io.fencewire.api.PeerStream;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.history.legacy.LegacyCodec.GiveQuery;
import io.fencewire.service.history.legacy.LegacyCodec.ListQuery;
import io.fencewire.service.history.legacy.LegacyCodec.Query;
import io.fencewire.service.history.store.LocalStoreClient;
import io.fencewire.service.history.store.SyncException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Serves logs and tables to nodes of the second release. */
public final class LegacyServer {
  static final int STREAMS_MAX = 128;
  static final int STREAMS_PER_PEER = 4;

  /** Bytes of all queries that are being received or answered. */
  private static final int QUERY_BYTES_MAX = 32 * 1024 * 1024;

  private static final int WRITE_BYTES = 64 * 1024;
  private static final long KEEPALIVE_MILLIS = 2_000;

  /** A released node does not retry, so a busy store is waited for here. */
  private static final int RETRIES = 200;

  private static final long RETRY_MILLIS = 250;

  private final Vertx vertx;
  private final LocalStoreClient store;
  private final LongSupplier millis;
  private final Function<String, Future<List<Batch>>> snapshots;
  private final Map<String, String> logTopics = new BoundedMap<>(262_144, true);
  private final Map<String, String> tableTopics = new HashMap<>();
  private final List<Session> sessions = new ArrayList<>();
  private long refused;

  public LegacyServer(
      Vertx vertx,
      LocalStoreClient store,
      LongSupplier millis,
      Function<String, Future<List<Batch>>> snapshots) {
    this.vertx = vertx;
    this.store = store;
    this.millis = millis;
    this.snapshots = snapshots;
  }

  public void offerLogs(String topic) {
    logTopics.put(LegacyCodec.logService(topic).topic(), topic);
  }

  public void offerTable(String topic, boolean isOpen) {
    tableTopics.compute(
        LegacyCodec.tableService(topic).topic(), (service, old) -> isOpen ? topic : null);
  }

  public boolean hasTables() {
    return !tableTopics.isEmpty();
  }

  public boolean provides(Service service) {
    return logTopics.containsKey(service.topic()) || tableTopics.containsKey(service.topic());
  }

  public long open() {
    return sessions.size();
  }

  public long refused() {
    return refused;
  }

  public void accept(PeerStream stream) {
    String table = tableTopics.get(stream.topic());
    String topic = table != null ? table : logTopics.get(stream.topic());
    if (topic == null) {
      stream.reset(0);
    } else if (sessions.size() >= STREAMS_MAX
        || sessions.stream().filter(one -> one.peer.equals(stream.peer())).count()
            >= STREAMS_PER_PEER) {
      refused++;
      stream.reset(LegacyCodec.BUSY);
    } else {
      Session session = new Session(stream, topic);
      sessions.add(session);
      (table != null ? session.sendTable() : FutureLoops.repeat(session::answerNext))
          .onComplete(end -> {
            sessions.remove(session);
            boolean isReadError = end.failed()
                && SyncException.toFailure(end.cause()).kind() == FailureKind.READ_ERROR;
            stream.reset(isReadError ? SyncException.READ_ERROR_CODE : 0);
          });
    }
  }

  /** One stream. It ends when the peer resets it, or with a timeout. */
  private final class Session {
    private final PeerId peer;
    private final String topic;
    private final LegacyStream stream;
    private long queryBytes;

    Session(PeerStream opened, String topic) {
      this.peer = opened.peer();
      this.topic = topic;
      this.stream = new LegacyStream(vertx, opened, size -> {
        queryBytes += size;
        return sessions.stream().mapToLong(one -> one.queryBytes).sum() <= QUERY_BYTES_MAX;
      });
    }

    Future<Boolean> answerNext() {
      return stream
          .read()
          .compose(frame -> FutureLoops.decode(() -> LegacyCodec.decodeQuery(frame)))
          .compose(query -> withKeepalive(store.list(topic).compose(page -> answer(query, page))))
          .map(answered -> {
            queryBytes = 0;
            return true;
          });
    }

    private <T> Future<T> withKeepalive(Future<T> work) {
      long timer = vertx.setPeriodic(KEEPALIVE_MILLIS, due -> {
        var unused = stream.write(List.of(LegacyCodec.keepalive())); // the answer fails, too
      });
      return work.onComplete(done -> vertx.cancelTimer(timer));
    }

    private Future<Void> answer(Query query, CatalogPage page) {
      if (query instanceof ListQuery list) {
        return stream.write(
            List.of(LegacyCodec.encodeList(LegacyReplay.listing(page, list.newest()))));
      }
      LegacyReplay replay =
          new LegacyReplay(LegacyReplay.listing(page, 0), ((GiveQuery) query).logs());
      return FutureLoops.repeat(() -> {
        PullRequest request = replay.nextPull();
        return request == null
            ? stream.write(List.of(Bytes.EMPTY)).map(false)
            : pull(request, RETRIES).compose(reply -> {
              replay.pulled(reply, millis.getAsLong());
              return write(replay.take(millis.getAsLong()).iterator()).map(true);
            });
      });
    }

    private Future<PullReply> pull(PullRequest request, int retries) {
      if (stream.hasFailed()) {
        return Future.failedFuture("the stream has ended");
      }
      return store
          .serve(peer, null, request)
          .compose(reply -> retries > 0
                  && reply instanceof SyncFailure failure
                  && failure.kind() == FailureKind.TEMPORARY
              ? FutureLoops.delay(vertx, RETRY_MILLIS).compose(due -> pull(request, retries - 1))
              : Future.succeededFuture(SyncException.expect(PullReply.class, reply)));
    }

    /** A reset would drop what the peer has not parsed yet, so the peer closes first. */
    Future<?> sendTable() {
      return withKeepalive(snapshots.apply(topic))
          .compose(batches -> stream
              .write(List.of(LegacyCodec.tableHeader()))
              .compose(sent -> write(
                  batches.stream().map(one -> new AgedBatch(one, one.age())).iterator())))
          .compose(sent -> stream.write(List.of(Bytes.EMPTY)))
          .compose(sent -> withKeepalive(stream.read()));
    }

    private Future<Void> write(Iterator<AgedBatch> batches) {
      return FutureLoops.repeat(() -> {
        List<Bytes> frames = new ArrayList<>();
        int size = 0;
        while (batches.hasNext() && size < WRITE_BYTES) {
          Bytes frame = LegacyCodec.encodeBatch(batches.next());
          frames.add(frame);
          size += frame.size();
        }
        return frames.isEmpty()
            ? Future.succeededFuture(false)
            : stream.write(frames).map(true);
      });
    }
  }
}
