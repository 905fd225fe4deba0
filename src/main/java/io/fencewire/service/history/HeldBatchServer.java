package io.fencewire.service.history;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RevocationRecorder.RevokedRange;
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
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.service.table.TableRegistry;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the void batches of this JVM's folder and tables, and the other batches of its closed tables. Only the owner of the network may get them. */
final class HeldBatchServer {
  private static final Comparator<Batch> ORDER =
      Comparator.comparing(Batch::log).thenComparingLong(Batch::number);

  private static final int LIST_PAGE_BYTES = 4 << 20;

  private final Vertx vertx;
  private final TableRegistry tables;
  private final NodeBus bus;
  private final @Nullable DiskJournal journal;
  private final FailureLog failures;
  private final DiskExecutor diskThreads;

  HeldBatchServer(
      Vertx vertx,
      NodeBus bus,
      @Nullable DiskJournal journal,
      TableRegistry tables,
      FailureLog failures) {
    this.tables = tables;
    this.vertx = vertx;
    this.bus = bus;
    this.journal = journal;
    this.failures = failures;
    this.diskThreads = new DiskExecutor(vertx);
  }

  /** Never fails. A page without batches is the last, and names the evicted ones as absent. */
  Future<SyncReply> serve(PeerId peer, @Nullable Issuer issuer, PullRequest request) {
    PolicyState state = bus.policy();
    if (state == null || !state.current().member(peer, issuer).equals(Policy.OWNER)) {
      return Future.succeededFuture(
          new SyncFailure(FailureKind.TEMPORARY, "only the owner gets held-back messages"));
    }
    boolean isHeld = PullRequest.HELD_BACK.equals(request.table());
    if ((isHeld && !state.current().isComplete()) || request.ranges().size() != 1) {
      return Future.succeededFuture(
          new SyncFailure(FailureKind.TEMPORARY, "it lacks a manifest, or the request is wrong"));
    }
    LogRange from = request.ranges().get(0);
    int bytesMax = Math.max(1, request.bytesMax());
    return diskThreads
        .<SyncReply>executeBlocking(
            () -> isHeld
                ? page(from, bytesMax, state.current())
                : reply(
                    readClosed(from, bytesMax, Predicate.not(state.current()::isVoid)), List.of()),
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
        .filter(one -> isFrom(from, one) && policy.isVoid(one));
    List<Batch> page = first(
        bytesMax,
        onDisk,
        Stream.concat(inTables, readClosed(from, bytesMax, policy::isVoid).stream())
            .filter(one ->
                onDisk.isEmpty() || ORDER.compare(one, onDisk.get(onDisk.size() - 1)) <= 0));
    return reply(page, page.isEmpty() && journal != null ? journal.evictedVoid() : List.of());
  }

  private List<Batch> readClosed(LogRange from, int bytesMax, Predicate<Batch> filter)
      throws IOException {
    List<Batch> page = new ArrayList<>();
    tables.readClosed(batches -> {
      List<Batch> next = first(
          bytesMax, page, batches.stream().filter(one -> isFrom(from, one)).filter(filter));
      page.clear();
      page.addAll(next);
    });
    return page;
  }

  private static boolean isFrom(LogRange from, Batch batch) {
    return batch.number() < LogRange.NUMBER_MAX
        && (batch.log().equals(from.log())
            ? batch.number() >= from.from()
            : batch.log().compareTo(from.log()) > 0);
  }

  private static List<Batch> first(int bytesMax, List<Batch> some, Stream<Batch> others) {
    List<Batch> page = new ArrayList<>();
    long bytes = 0;
    for (Batch batch :
        Stream.concat(some.stream(), others).distinct().sorted(ORDER).toList()) {
      if (bytes < bytesMax) {
        page.add(batch);
        bytes += batch.size();
      }
    }
    return page;
  }

  private static PullReply reply(List<Batch> page, List<LogRange> evicted) {
    return new PullReply(
        page.stream().map(batch -> new AgedBatch(batch, 0)).toList(), evicted, List.of(), null);
  }

  /** The void messages, for this node's applications. Blocks. */
  List<RevokedRange> voidMessages() throws IOException {
    PolicyState state = bus.policy();
    if (state == null) {
      return List.of();
    }
    Authorizer policy = state.current();
    if (!policy.isComplete()) {
      throw new IllegalStateException("the policy or a manifest has not arrived; try again");
    }
    List<VoidRange> ranges = new ArrayList<>();
    LogRange from = PullRequest.HELD_BACK_START;
    List<AgedBatch> page;
    do {
      page = page(from, LIST_PAGE_BYTES, policy).batches();
      for (AgedBatch one : page) {
        Batch batch = one.batch();
        boolean hasValidTwin =
            journal != null && journal.storedBatches(batch.log()).has(batch.number());
        if (policy.isVoid(batch) && !hasValidTwin && !TopicMessage.isInternal(batch.topic())) {
          VoidRange.append(ranges, VoidRange.of(batch));
        }
        from = new LogRange(batch.log(), batch.number() + 1, batch.number() + 1);
      }
    } while (!page.isEmpty());
    return ranges.stream()
        .map(one -> new RevokedRange(one.topic(), one.batches(), one.messages()))
        .toList();
  }
}
