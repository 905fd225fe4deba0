package io.fencewire.service.blob;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.ContentProgress;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.service.blob.BlobEntry.Content;
import io.fencewire.service.blob.BlobReply.CopyState;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.ContentIndex.ContentDemand;
import io.fencewire.storage.journal.ContentIndex.DemandCause;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the copies that other nodes ask for. An author or a hub asks through replication, which also acknowledges them. A gateway
 * sends a {@link BlobRequest.Keep}.
 */
final class BlobKeeper {
  /** The copy has ended in due course, so the caller need not send it again. */
  private static final BlobReply ENDED = new BlobReply.Copy(CopyState.STORED, 0, 0, "");

  /** A request for a copy waits this long for its last chunk. */
  private static final long HOLD_MILLIS = 1_000;

  private final BlobContext node;
  private final BlobStore store;
  private final BlobFetcher fetcher;
  private final BlobReplicator replicator;
  private final BlobVerifier verifier;
  private final ReferenceTracker references;
  private final LedgerClient ledger;
  private final GroupCopyChecker groupCopies;
  private final Consumer<BlobEntry> onHeld;
  // The logs whose messages are being looked up.
  private final Set<LogId> busy = new HashSet<>();

  /** {@code onHeld} gets each blob that this gateway has to pass to a hub. */
  BlobKeeper(
      BlobContext node,
      BlobStore store,
      BlobFetcher fetcher,
      BlobReplicator replicator,
      BlobVerifier verifier,
      ReferenceTracker references,
      BlobClient client,
      Consumer<BlobEntry> onHeld) {
    this.node = node;
    this.store = store;
    this.fetcher = fetcher;
    this.replicator = replicator;
    this.verifier = verifier;
    this.references = references;
    this.ledger = new LedgerClient(node);
    this.groupCopies = new GroupCopyChecker(node, client);
    this.onHeld = onHeld;
  }

  /** Fetches content for replication, and reports how that advances. The demand is repeated while the content is missing. */
  void fetch(ContentDemand demand) {
    if (!busy.add(demand.log())) {
      return;
    }
    Map<Long, BlobEntry> entries = new LinkedHashMap<>();
    List<Long> numbers = demand.messages().all().entrySet().stream()
        .flatMap(
            range -> LongStream.rangeClosed(range.getKey(), range.getValue()).boxed())
        .toList();
    FutureLoops.forEach(
            numbers,
            1,
            number -> references.lookUp(new MessageId(demand.log(), number)).onSuccess(entry -> {
              // Only its author can make this node keep a file that it does not retain.
              if (entry != null
                  && (!demand.isNamed() || entry.id.author().equals(demand.log().author()))) {
                entries.put(number, entry);
              }
            }))
        .onComplete(end -> {
          busy.remove(demand.log());
          if (end.failed() && !store.isClosed()) {
            node.failures().report("keep a file", BlobContext.describe(end.cause()));
          }
          entries.values().stream()
              .filter(entry -> !isTooLarge(entry.id) && !entry.isRevoked(node.policy()))
              .forEach(entry -> take(entry, demand));
          if (demand.cause() == DemandCause.DELIVERY
              || demand.cause() == DemandCause.FURTHER_COPY) {
            node.contents()
                .setProgress(demand.log(), progress(demand.log().author(), entries, end.cause()));
          }
        });
  }

  private void take(BlobEntry entry, ContentDemand demand) {
    want(
        entry,
        !demand.isNamed() || references.retains(entry.id.topic()),
        demand.source().equals(entry.id.author()));
    replicator.offered(entry, demand.source(), demand.cause());
    verifier
        .verify(entry)
        .onFailure(problem -> node.failures().report("check a stored file", problem));
  }

  private void want(BlobEntry entry, boolean isRetained, boolean isFromAuthor) {
    boolean isNew = !entry.isWanted;
    if (isNew) {
      entry.want();
      entry.isForeign = !isRetained;
      entry.isHeld = node.settings().isGateway() && isFromAuthor && entry.holders.isEmpty();
      onHeld.accept(entry);
    }
    if (isNew || !(entry.isSaved || store.isSaving(entry))) {
      store.saveInBackground(entry);
    }
  }

  private ContentProgress progress(
      PeerId author, Map<Long, BlobEntry> entries, @Nullable Throwable failure) {
    Map<Long, Long> parts = new TreeMap<>();
    entries.forEach((number, entry) -> {
      BlobFetch fetch = fetcher.find(entry.id);
      if (fetch != null && parts.size() < SyncMessage.AckRequest.RANGES_MAX) {
        parts.put(number, fetch.storedBytes());
      }
    });
    boolean isVerifying =
        entries.values().stream().anyMatch(entry -> entry.content == Content.COMPLETE);
    return new ContentProgress(
        replicator.progress(author) + (isVerifying ? verifier.progress() : 0),
        parts,
        entries.values().stream()
            .findFirst()
            .map(this::problem)
            .orElse(failure == null ? "" : BlobContext.describe(failure)));
  }

  /** Why a copy does not advance; empty if it does. */
  private String problem(BlobEntry entry) {
    BlobFetch fetch = fetcher.find(entry.id);
    if (isTooLarge(entry.id)) {
      return tooLarge();
    }
    return fetch == null || fetch.problem().isEmpty() ? replicator.problem(entry) : fetch.problem();
  }

  private boolean isTooLarge(BlobId id) {
    return id.size() > node.settings().storage().fileBytes();
  }

  private String tooLarge() {
    return BlobReply.Refusal.TOO_LARGE + ", which is "
        + node.settings().storage().fileBytes() + " bytes";
  }

  // The request Keep.

  static boolean isAuthor(PeerId peer, BlobRequest.Keep keep) {
    return peer.equals(keep.id().author()) && peer.equals(keep.message().log().author());
  }

  Future<BlobReply> keep(PeerId peer, BlobRequest.Keep keep) {
    return keepHere(peer, keep)
        .compose(reply -> groupCopies.check(peer, keep, reply))
        .map(reply -> node.contents().isDraining() ? pending("the hub is being drained") : reply);
  }

  private static BlobReply pending(String problem) {
    return new BlobReply.Copy(CopyState.PENDING, 0, 0, problem);
  }

  private Future<BlobReply> keepHere(PeerId peer, BlobRequest.Keep keep) {
    DiskJournal journal = node.journal();
    if (journal == null || isTooLarge(keep.id())) {
      return Future.succeededFuture(
          new BlobReply.Refusal(journal == null ? "it has no storage.directory" : tooLarge()));
    }
    BlobEntry known = store.find(keep.id());
    boolean isRetained = references.retains(keep.id().topic())
        || (known != null && known.grade() == BlobEntry.Grade.KEPT);
    boolean isOffered =
        isRetained && node.settings().takesUnnamedCopies(keep.id().topic());
    if (!isOffered && !(keep.isNamed() && isAuthor(peer, keep))) {
      return Future.succeededFuture(new BlobReply.Refusal(
          "it does not retain the topic; name it, or give it a retention rule"));
    }
    return references
        .lookUp(keep.message())
        .compose(
            entry -> {
              if (entry == null || !entry.id.equals(keep.id())) {
                return withoutReference(journal, keep);
              }
              if (entry.isEvicted
                  && !entry.isWanted
                  && (keep.isRecheck() || !entry.mayHaveBeenPart)) {
                return Future.succeededFuture(ENDED);
              }
              want(entry, isRetained, isAuthor(peer, keep));
              replicator.offered(entry, peer, DemandCause.DELIVERY);
              return awaitContent(entry).compose(waited -> copy(entry));
            },
            problem -> Future.succeededFuture(pending(BlobContext.describe(problem))));
  }

  private Future<BlobReply> withoutReference(DiskJournal journal, BlobRequest.Keep keep) {
    if (ReferenceTracker.states(journal).apply(keep.message())
        != BlobRetentionPolicy.MessageState.REMOVED) {
      return Future.succeededFuture(pending("it does not store the file's message"));
    }
    if (keep.isRecheck()) {
      return Future.succeededFuture(ENDED);
    }
    Backpressure rule = node.settings().backpressure(keep.id().topic());
    if (rule == null || rule.readers().isEmpty()) {
      return Future.succeededFuture(new BlobReply.Refusal(BlobReply.Refusal.REMOVED));
    }
    // What the rule's readers have handled needs no copy. They may report that later.
    return ledger
        .isHandled(keep.id().topic(), keep.message())
        .map(
            isHandled -> isHandled
                ? ENDED
                : pending(
                    "it has removed the file's message, and its readers have not reported that as handled"));
  }

  private Future<Void> awaitContent(BlobEntry entry) {
    BlobFetch fetch = fetcher.find(entry.id);
    if (entry.content == Content.COMPLETE) {
      return FutureLoops.awaitAtMost(node.vertx(), verifier.verify(entry), HOLD_MILLIS);
    }
    if (fetch == null || fetch.failure() != null) {
      return Future.succeededFuture();
    }
    BlobFetch.Demand demand =
        fetcher.demandAll(entry, BlobRetentionPolicy.Claim.COPY, Long.MAX_VALUE);
    return FutureLoops.awaitAtMost(node.vertx(), demand.awaitWhole(), HOLD_MILLIS)
        .andThen(waited -> demand.release());
  }

  private Future<BlobReply> copy(BlobEntry entry) {
    if (entry.content == Content.COMPLETE && entry.integrity != BlobEntry.Integrity.INTACT) {
      return Future.succeededFuture(
          new BlobReply.Copy(CopyState.PENDING, 0, verifier.progress(), ""));
    }
    if (entry.content == Content.COMPLETE) {
      // Only the entry says that this node keeps it, and whether it has to pass it to a hub.
      return (entry.isSaved ? Future.<Void>succeededFuture() : store.save(entry))
          .map(saved -> new BlobReply.Copy(
              entry.isHeld ? CopyState.HELD : CopyState.STORED, entry.id.size(), 0, ""));
    }
    BlobFetch fetch = fetcher.find(entry.id);
    return Future.succeededFuture(new BlobReply.Copy(
        CopyState.PENDING,
        fetch == null ? 0 : fetch.storedBytes(),
        replicator.progress(entry.id.author()),
        problem(entry)));
  }
}
