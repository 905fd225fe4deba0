package io.fencewire.service.blob;

import io.fencewire.api.PeerRequest;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.BlobMessage;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.blob.BlobEntry.Content;
import io.fencewire.service.blob.BlobReply.CopyState;
import io.fencewire.service.blob.BlobRequest.Purpose;
import io.fencewire.service.blob.BlobRetentionPolicy.Claim;
import io.fencewire.service.history.PeerRightsClient;
import io.fencewire.service.history.PeerRightsClient.PeerRights;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Answers other nodes' requests about blobs. It checks the read right before it looks for the blob, for every request. */
final class BlobServer {
  private static final BlobReply ABSENT = new BlobReply.Refusal("it does not have the file");

  /** The copy has ended in due course, so the caller need not send it again. */
  private static final BlobReply ENDED = new BlobReply.Copy(CopyState.STORED, 0, 0, "");

  /** A fetch for an edge node goes on for this long after its last request. */
  private static final long FORWARD_MILLIS = 15_000;

  private static final int FORWARDS_MAX = 256;
  private static final int FORWARDS_PER_PEER_MAX = 32;

  /** A request for a copy waits this long for its last chunk. */
  private static final long HOLD_MILLIS = 1_000;

  private final BlobContext node;
  private final BlobStore store;
  private final BlobFetcher fetcher;
  private final BlobReplicator replicator;
  private final BlobVerifier verifier;
  private final ReferenceTracker references;
  private final BlobClient client;
  private final GroupCopyChecker groupCopies;
  private final PeerRightsClient rights;
  private final Consumer<BlobEntry> onOwed;
  private final Map<BlobId, Forward> forwards = new LinkedHashMap<>();
  private long servedBytes;

  /** A fetch for edge nodes. The first of them is charged for it. */
  private record Forward(PeerId peer, BlobFetch.Demand demand, SingleTimer lease) {}

  /** {@code onOwed} gets each blob that this gateway has to pass to a hub. */
  BlobServer(
      BlobContext node,
      BlobStore store,
      BlobFetcher fetcher,
      BlobReplicator replicator,
      BlobVerifier verifier,
      ReferenceTracker references,
      BlobClient client,
      PeerRightsClient rights,
      Consumer<BlobEntry> onOwed) {
    this.node = node;
    this.store = store;
    this.fetcher = fetcher;
    this.replicator = replicator;
    this.verifier = verifier;
    this.references = references;
    this.client = client;
    this.groupCopies = new GroupCopyChecker(node, client);
    this.rights = rights;
    this.onOwed = onOwed;
  }

  /** Answers a peer. In a node of several JVMs, another one may have the blob or the directory. */
  Future<Buffer> handle(PeerRequest asked) {
    Bytes body = Bytes.wrap(asked.body().getBytes());
    return FutureLoops.decode(() -> BlobCodec.decodeRequest(body))
        .compose(request -> rights.find(asked.from()).compose(peer -> {
          BlobEntry entry = store.find(request.id());
          boolean isHere = request instanceof BlobRequest.Keep
              ? node.journal() != null
              : entry != null && entry.content != Content.NONE;
          if (isHere || !node.bus().isClustered() || !mayAsk(peer, request)) {
            return answer(peer, request, true);
          }
          return client
              .askSiblings(new BlobMessage.SiblingRequest(peer.peer(), peer.issuer(), body))
              .compose(reply -> reply instanceof BlobReply.Refusal
                  ? answer(peer, request, true)
                  : Future.succeededFuture(reply));
        }))
        .map(reply -> VertxInternals.adopt(BlobCodec.encode(reply)));
  }

  /** Answers another JVM of this node. */
  Future<BlobReply> handle(BlobMessage.SiblingRequest asked) {
    return FutureLoops.decode(() -> BlobCodec.decodeRequest(asked.body()))
        .compose(request -> answer(rights.of(asked.peer(), asked.issuer()), request, false));
  }

  /** An author that may not read its topic may still offer its own file. */
  private boolean mayAsk(PeerRights peer, BlobRequest request) {
    return peer.peer().equals(node.self())
        || peer.scope().allows(request.id().topic())
        || (request instanceof BlobRequest.Keep keep && isAuthor(peer.peer(), keep));
  }

  private static boolean isAuthor(PeerId peer, BlobRequest.Keep keep) {
    return peer.equals(keep.id().author()) && peer.equals(keep.message().log().author());
  }

  private Future<BlobReply> answer(PeerRights peer, BlobRequest request, boolean mayForward) {
    if (!mayAsk(peer, request)) {
      return Future.succeededFuture(
          new BlobReply.Refusal("by its policy, this node may not read the topic"));
    }
    BlobEntry entry = store.find(request.id());
    if (entry != null && entry.isRevoked(node.policy())) {
      return Future.succeededFuture(ABSENT);
    }
    if (request instanceof BlobRequest.Keep keep) {
      return keep(peer.peer(), keep);
    }
    if (request instanceof BlobRequest.Read read) {
      return entry == null ? Future.succeededFuture(ABSENT) : read(entry, read);
    }
    BlobRequest.AskStatus ask = (BlobRequest.AskStatus) request;
    Future<?> verified =
        entry != null && ask.corrupt() != BlobRequest.NO_PIECE && has(entry, ask.corrupt())
            ? readFrom(entry, file -> file.readVerified(ask.corrupt()))
            : Future.succeededFuture();
    return verified.map(intact -> status(peer.peer(), ask, mayForward));
  }

  // Pieces.

  private boolean has(BlobEntry entry, int piece) {
    BlobFetch fetch = fetcher.find(entry.id);
    return entry.content == Content.COMPLETE || (fetch != null && fetch.has(piece));
  }

  private BlobReply status(PeerId peer, BlobRequest.AskStatus ask, boolean mayForward) {
    BlobEntry entry = store.find(ask.id());
    if (entry != null && entry.content == Content.COMPLETE) {
      return BlobReply.Status.complete();
    }
    boolean isForwarding = ask.purpose() == Purpose.FORWARD && mayForward && forward(peer, ask);
    BlobFetch fetch = fetcher.find(ask.id());
    if (fetch == null) {
      return entry == null ? ABSENT : statusOfIdle(entry);
    }
    if (ask.purpose() == Purpose.SHARE) {
      fetch.offeredToShare(peer);
    }
    return fetch.status(
        ask.from(),
        isForwarding || (entry != null && entry.isOwed && node.settings().isGateway()));
  }

  private BlobReply statusOfIdle(BlobEntry entry) {
    if (entry.isWanted && entry.content == Content.PARTIAL) {
      replicator.hurry(entry); // its intact pieces are known only while it fetches
      return new BlobReply.Status(
          BlobReply.Activity.PARTIAL,
          0,
          new BitSet(),
          entry.integrity == BlobEntry.Integrity.DAMAGED
              ? "its copy is damaged"
              : "it has only a part");
    }
    return entry.holders.isEmpty()
        ? ABSENT
        : new BlobReply.Refusal("it has evicted the file", List.copyOf(entry.holders.keySet()));
  }

  /** Only edge nodes ask for this, and only gateways and hubs do it. So such requests can't form a cycle. */
  private boolean forward(PeerId peer, BlobRequest.AskStatus ask) {
    if (!node.isHub() && !node.settings().isGateway()) {
      return false;
    }
    Forward forward = forwards.get(ask.id());
    if (forward == null) {
      if (forwards.size() >= FORWARDS_MAX
          || forwards.values().stream().filter(one -> one.peer.equals(peer)).count()
              >= FORWARDS_PER_PEER_MAX
          || (store.find(ask.id()) == null && store.size() >= BlobStore.ENTRIES_MAX)) {
        return false;
      }
      Claim claim = node.settings().isGateway() ? Claim.DEVICE : Claim.CACHE;
      forward = new Forward(
          peer,
          fetcher.demand(store.findOrAdd(ask.id()), ask.from(), ask.to(), claim, Long.MAX_VALUE),
          new SingleTimer(node.vertx()));
      forwards.put(ask.id(), forward);
      // A failure stays until the lease ends, so that the next status names it.
      forward.demand.awaitWhole().onSuccess(stored -> endForward(ask.id()));
    } else if (forward.demand.fetch().failure() != null) {
      return false; // the next attempt follows the end of the lease
    }
    forward.demand.include(ask.from(), ask.to());
    forward.lease.arm(FORWARD_MILLIS, () -> endForward(ask.id()));
    return true;
  }

  private void endForward(BlobId id) {
    Forward ended = forwards.remove(id);
    if (ended != null) {
      ended.lease.disarm();
      ended.demand.release();
    }
  }

  private Future<BlobReply> read(BlobEntry entry, BlobRequest.Read read) {
    if (!has(entry, read.piece())) {
      return Future.succeededFuture(ABSENT);
    }
    entry.usedAt = node.now();
    return readFrom(entry, file -> file.read(read.piece(), read.offset(), read.length()))
        .map(bytes -> {
          servedBytes += bytes == null ? 0 : bytes.length;
          return bytes == null
              ? new BlobReply.Refusal("its copy is damaged")
              : new BlobReply.Slice(Bytes.wrap(bytes));
        });
  }

  private interface Read {
    byte[] from(BlobFile file) throws IOException;
  }

  /** Returns null for damage, and has that repaired. */
  private Future<byte @Nullable []> readFrom(BlobEntry entry, Read read) {
    store.acquire(entry);
    return node.<byte @Nullable []>onDisk(() -> read.from(store.file(entry)))
        .recover(problem -> {
          if (!(problem instanceof DamagedBlobException)) {
            return Future.failedFuture(node.diskFailure("read a file's content", problem));
          }
          verifier.repair(entry, problem);
          return Future.succeededFuture();
        })
        .andThen(end -> store.release(entry));
  }

  long servedBytes() {
    return servedBytes;
  }

  // Copies.

  private Future<BlobReply> keep(PeerId peer, BlobRequest.Keep keep) {
    return keepHere(peer, keep).compose(reply -> groupCopies.check(peer, keep, reply));
  }

  private Future<BlobReply> keepHere(PeerId peer, BlobRequest.Keep keep) {
    DiskJournal journal = node.journal();
    if (journal == null) {
      return Future.succeededFuture(new BlobReply.Refusal("it has no storage.directory"));
    }
    if (keep.id().size() > node.settings().storage().fileBytes()) {
      return Future.succeededFuture(
          new BlobReply.Refusal("the file exceeds its files.maxBytes, which is "
              + node.settings().storage().fileBytes() + " bytes"));
    }
    BlobEntry known = store.find(keep.id());
    boolean isRetained = references.retains(keep.id().topic())
        || (known != null && known.grade() == BlobEntry.Grade.KEPT);
    if (!isRetained && !(keep.isNamed() && isAuthor(peer, keep))) {
      return Future.succeededFuture(new BlobReply.Refusal(
          "it does not retain the topic; name it, or give it a retention rule"));
    }
    return references.lookUp(journal, keep.id(), keep.message()).compose(entry -> {
      if (entry == null) {
        return withoutReference(journal, keep);
      }
      if ((keep.isRecheck() || (isRetained && node.isHub()))
          && entry.isEvicted
          && !entry.isWanted
          && (!entry.isHeld || !entry.holders.isEmpty())) {
        return Future.succeededFuture(ENDED);
      }
      if (!entry.isWanted) {
        entry.isWanted = true;
        entry.isForeign = !isRetained;
        entry.isHeld = node.settings().isGateway() && isAuthor(peer, keep);
        entry.isOwed = entry.isHeld && entry.holders.isEmpty();
        store.saveInBackground(entry);
        onOwed.accept(entry);
      }
      replicator.offered(entry, peer);
      return awaitContent(entry).compose(waited -> copy(entry));
    });
  }

  private Future<BlobReply> withoutReference(DiskJournal journal, BlobRequest.Keep keep) {
    if (ReferenceTracker.states(journal).apply(keep.message())
        != BlobRetentionPolicy.MessageState.REMOVED) {
      return Future.succeededFuture(
          new BlobReply.Copy(CopyState.PENDING, 0, 0, "it does not store the file's message"));
    }
    if (keep.isRecheck()) {
      return Future.succeededFuture(ENDED);
    }
    Backpressure rule = node.settings().backpressure(keep.id().topic());
    if (rule == null || rule.readers().isEmpty()) {
      return Future.succeededFuture(
          new BlobReply.Refusal("its retention has removed the file's message"));
    }
    // As for the message, what the rule's readers have handled needs no copy. They may report that
    // later.
    return references
        .isHandled(keep.id().topic(), keep.message())
        .map(
            isHandled -> isHandled
                ? ENDED
                : new BlobReply.Copy(
                    CopyState.PENDING,
                    0,
                    0,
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
    BlobFetch.Demand demand = fetcher.demandAll(entry, Claim.COPY, Long.MAX_VALUE);
    return FutureLoops.awaitAtMost(node.vertx(), demand.awaitWhole(), HOLD_MILLIS)
        .andThen(waited -> demand.release());
  }

  private Future<BlobReply> copy(BlobEntry entry) {
    if (entry.content == Content.COMPLETE && entry.integrity != BlobEntry.Integrity.INTACT) {
      return Future.succeededFuture(
          new BlobReply.Copy(CopyState.PENDING, 0, verifier.progress(), ""));
    }
    if (entry.content == Content.COMPLETE) {
      // Only the entry says that this node keeps it, and whether it owes it to a hub.
      return (entry.isSaved ? Future.<Void>succeededFuture() : store.save(entry))
          .map(saved -> new BlobReply.Copy(
              entry.isOwed ? CopyState.HELD : CopyState.STORED, entry.id.size(), 0, ""));
    }
    BlobFetch fetch = fetcher.find(entry.id);
    return Future.succeededFuture(new BlobReply.Copy(
        CopyState.PENDING,
        fetch == null ? 0 : fetch.storedBytes(),
        replicator.progress(entry.id.author()),
        fetch == null || fetch.problem().isEmpty() ? replicator.problem(entry) : fetch.problem()));
  }
}
