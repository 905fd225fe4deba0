package io.fencewire.service.history;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.history.SyncCodec.Call;
import io.fencewire.service.history.SyncCodec.Fragment;
import io.fencewire.service.history.SyncCodec.FragmentCall;
import io.fencewire.service.history.SyncCodec.StoreCall;
import io.fencewire.service.history.store.SyncException;
import io.fencewire.storage.engine.FilteredRequest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Sends sync requests to other nodes. */
final class SyncClient {
  /** For all fragments of a reply. Else a peer could hold a round for days. */
  private static final long FRAGMENTS_MILLIS = 120_000;

  /** The rest of the longest pull takes one round trip. */
  private static final int FRAGMENTS_IN_FLIGHT = ReplyFragmentBuffer.count(SyncMessage.PULL_BYTES);

  private final PeerNetwork peers;
  private final PeerRightsClient rights;
  private final ReplyWatchdog watchdog;
  private final LongSupplier millis;

  SyncClient(
      PeerNetwork peers, PeerRightsClient rights, ReplyWatchdog watchdog, LongSupplier millis) {
    this.peers = peers;
    this.rights = rights;
    this.watchdog = watchdog;
    this.millis = millis;
  }

  Future<SyncReply> send(SendRequest command) {
    return rights.hasReadRights()
        ? rights.find(command.to().peer()).compose(peer -> sendFiltered(command, peer.scope()))
        : exchange(command).map(SyncRequestFilter::withoutDenial);
  }

  private Future<SyncReply> sendFiltered(SendRequest command, ReadScope peer) {
    ReadScope own = rights.ownScope();
    SyncFailure refusal = SyncRequestFilter.refusal(command.request(), own, peer);
    if (refusal != null) {
      return Future.succeededFuture(refusal);
    }
    FilteredRequest part = SyncRequestFilter.filter(command.request(), own, peer);
    return exchange(new SendRequest(command.to(), command.store(), part.request()))
        .map(reply ->
            part.toReply().apply(peer.isAll() ? reply : SyncRequestFilter.withoutDenial(reply)));
  }

  private Future<SyncReply> exchange(SendRequest command) {
    PeerId peer = command.to().peer();
    long sentAt = millis.getAsLong();
    return call(peer, new StoreCall(command.store(), command.request()))
        .compose(
            body -> FutureLoops.decode(() -> Optional.ofNullable(SyncCodec.decodeFragment(body, 0)))
                .compose(first -> first.isEmpty()
                    ? Future.succeededFuture(body)
                    : fetchRest(peer, first.get()).recover(problem -> brokenOff(problem, sentAt)))
                .compose(whole ->
                    FutureLoops.decode(() -> SyncCodec.decodeReply(whole, command.request()))),
            // A node that starts or stops has no handler. That says nothing about its store.
            problem -> SyncException.is(problem, Failure.NO_HANDLER)
                ? Future.failedFuture("the peer's store is not running")
                : Future.failedFuture(problem));
  }

  /** A part has arrived. If that took long, the reply was too long for the link. */
  private Future<Bytes> brokenOff(Throwable problem, long sentAt) {
    return Future.failedFuture(
        millis.getAsLong() - sentAt < ReplyFragmentBuffer.IDLE_MILLIS
            ? problem
            : new SyncException(
                FailureKind.TOO_LONG, SyncException.toFailure(problem).cause()));
  }

  private Future<Bytes> call(PeerId peer, Call call) {
    Buffer request = Buffer.buffer(SyncCodec.encodeCall(call).unwrap());
    return watchdog
        .watch(peer, peers.request(peer, SyncServer.TOPIC, request, ReplyWatchdog.TIMEOUT_MAX))
        .map(body -> Bytes.wrap(body.getBytes()));
  }

  /** Memory grows with what arrives, not with the size that the peer claims. */
  private Future<Bytes> fetchRest(PeerId peer, Fragment first) {
    Bytes[] parts = new Bytes[ReplyFragmentBuffer.count(first.total())];
    long deadline = millis.getAsLong() + FRAGMENTS_MILLIS;
    parts[0] = first.bytes();
    return FutureLoops.forEach(
            IntStream.range(1, parts.length).boxed().toList(),
            FRAGMENTS_IN_FLIGHT,
            index -> millis.getAsLong() > deadline
                ? Future.failedFuture(
                    "the sync reply timed out after " + FRAGMENTS_MILLIS / 1_000 + " s")
                : call(peer, new FragmentCall(first.id(), index))
                    .compose(body -> FutureLoops.decode(() -> {
                      Fragment next = SyncCodec.decodeFragment(body, index);
                      if (next == null
                          || next.id() != first.id()
                          || next.total() != first.total()) {
                        throw new WireException("the peer no longer has fragment " + index);
                      }
                      parts[index] = next.bytes();
                      return next;
                    })))
        .map(all -> {
          ByteWriter whole = new ByteWriter(first.total());
          Arrays.stream(parts).forEach(whole::bytes);
          return Bytes.wrap(whole.toArray());
        });
  }
}
