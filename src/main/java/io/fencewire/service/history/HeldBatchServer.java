package io.fencewire.service.history;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.TableService;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.FailureLog;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the void batches of this JVM's folder and open tables. Only the owner of the network may get them. */
final class HeldBatchServer {
  private static final Comparator<Batch> ORDER =
      Comparator.comparing(Batch::log).thenComparingLong(Batch::number);

  private final Vertx vertx;
  private final NodeBus bus;
  private final @Nullable DiskJournal journal;
  private final FailureLog failures;
  private final DiskExecutor diskThreads;

  HeldBatchServer(Vertx vertx, NodeBus bus, @Nullable DiskJournal journal, FailureLog failures) {
    this.vertx = vertx;
    this.bus = bus;
    this.journal = journal;
    this.failures = failures;
    this.diskThreads = new DiskExecutor(vertx);
  }

  /** Never fails. A page without batches is the last, and names the evicted ones as absent. */
  Future<SyncReply> serve(PeerId peer, @Nullable PeerId issuer, PullRequest request) {
    PolicyState state = bus.policy();
    if (state == null || !state.current().member(peer, issuer).equals(Policy.OWNER)) {
      return Future.succeededFuture(
          new SyncFailure(FailureKind.TEMPORARY, "only the owner gets held-back messages"));
    }
    if (!state.current().isComplete() || request.ranges().size() != 1) {
      return Future.succeededFuture(
          new SyncFailure(FailureKind.TEMPORARY, "it lacks a manifest, or the request is wrong"));
    }
    return diskThreads
        .<SyncReply>executeBlocking(
            () -> page(request.ranges().get(0), Math.max(1, request.bytesMax()), state.current()),
            false)
        .otherwise(problem -> {
          failures.report("read held-back messages", problem);
          return new SyncFailure(FailureKind.READ_ERROR, problem.toString());
        });
  }

  private PullReply page(LogRange from, int bytesMax, Authorizer policy) throws IOException {
    if (journal != null && from.equals(PullRequest.HELD_BACK_START)) {
      journal.hideVoid();
    }
    List<Batch> onDisk =
        journal == null ? List.of() : journal.readVoid(from.log(), from.from(), bytesMax);
    Stream<Batch> inTables = TableService.holders(vertx, bus.addresses().node()).keySet().stream()
        .filter(TableService.Holder::isLoaded)
        .flatMap(table -> table.save().batches().stream())
        .map(kept -> kept.batch())
        .filter(one -> one.log().equals(from.log())
            ? one.number() >= from.from()
            : one.log().compareTo(from.log()) > 0)
        .filter(one -> onDisk.isEmpty() || ORDER.compare(one, onDisk.get(onDisk.size() - 1)) <= 0)
        .filter(one -> one.number() < LogRange.NUMBER_MAX && policy.isVoid(one));
    List<AgedBatch> page = new ArrayList<>();
    long bytes = 0;
    for (Batch batch :
        Stream.concat(onDisk.stream(), inTables).distinct().sorted(ORDER).toList()) {
      if (bytes < bytesMax) {
        page.add(new AgedBatch(batch, 0));
        bytes += batch.size();
      }
    }
    return new PullReply(
        page,
        page.isEmpty() && journal != null ? journal.evictedVoid() : List.of(),
        List.of(),
        null);
  }
}
