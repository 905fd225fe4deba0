package io.fencewire.service.history;

import io.fencewire.api.PeerRequest;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.DirectMessage.Handled;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PeerCall;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.service.history.PeerRightsClient.PeerRights;
import io.fencewire.service.history.SyncCodec.Call;
import io.fencewire.service.history.SyncCodec.Fragment;
import io.fencewire.service.history.SyncCodec.FragmentCall;
import io.fencewire.service.history.SyncCodec.StoreCall;
import io.fencewire.service.history.store.LocalStoreClient;
import io.fencewire.service.history.store.SyncException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Answers the sync requests of other nodes, in the JVM that has the store that they name. */
final class SyncServer {
  static final String TOPIC = TopicMessage.OF_KEEPERS + "sync";

  private final NodeBus bus;
  private final LocalStoreClient store;
  private final HeldBatchServer held;
  private final PeerRightsClient rights;
  private final LongSupplier millis;
  private final RandomGenerator random;
  private final ReplyFragmentBuffer fragments = new ReplyFragmentBuffer();
  private long open;
  private long refused;

  SyncServer(
      NodeBus bus,
      LocalStoreClient store,
      HeldBatchServer held,
      PeerRightsClient rights,
      LongSupplier millis,
      RandomGenerator random) {
    this.bus = bus;
    this.store = store;
    this.held = held;
    this.rights = rights;
    this.millis = millis;
    this.random = random;
  }

  /** Never fails, so that the peer learns the cause. */
  Future<Buffer> handle(PeerRequest request) {
    return rights
        .find(request.from())
        .compose(peer -> route(peer, Bytes.wrap(request.body().getBytes())))
        .otherwise(problem -> SyncCodec.encodeReply(SyncException.toFailure(problem)))
        .map(reply -> Buffer.buffer(reply.unwrap()));
  }

  private Future<Bytes> route(PeerRights from, Bytes body) {
    return FutureLoops.decode(() -> SyncCodec.decodeCall(body))
        .compose(call -> isHere(from.peer(), call)
            .compose(isHere -> isHere
                ? Future.succeededFuture(Bytes.EMPTY)
                : forward(new PeerCall(from.peer(), from.issuer(), body)))
            .compose(
                reply -> reply.size() > 0 ? Future.succeededFuture(reply) : serve(from, call)));
  }

  /** Answers a request that another JVM forwarded. The body is empty if it is not for this one. */
  Future<Handled> handleForwarded(PeerCall asked) {
    return FutureLoops.decode(() -> SyncCodec.decodeCall(asked.body()))
        .compose(call -> isHere(asked.peer(), call)
            .compose(isHere -> isHere
                ? serve(rights.of(asked.peer(), asked.issuer()), call)
                : Future.succeededFuture(Bytes.EMPTY)))
        .map(Handled::new);
  }

  private Future<Boolean> isHere(PeerId peer, Call call) {
    if (call instanceof StoreCall to) {
      return to.store() == 0 || !bus.isClustered()
          ? Future.succeededFuture(true)
          : store.id().map(id -> id == to.store());
    }
    return Future.succeededFuture(fragments.has(peer, ((FragmentCall) call).id()));
  }

  /** The reply of the JVM that the request is for; empty if there is none. */
  private Future<Bytes> forward(PeerCall asked) {
    Promise<Bytes> first = Promise.promise();
    List<Future<Bytes>> all = bus.members().stream()
        .filter(jvm -> !jvm.equals(bus.jvm()))
        .sorted()
        .map(jvm -> bus.ask(
                new NodeBus.RemoteListener(jvm, bus.addresses().history(jvm)),
                asked,
                LocalStoreClient.TIMEOUT_MILLIS,
                Handled.class)
            .map(Handled::body)
            .recover(problem -> NodeBus.isAbsence(problem)
                ? Future.succeededFuture(Bytes.EMPTY)
                : Future.failedFuture(problem))
            .onSuccess(reply -> {
              if (reply.size() > 0) {
                first.tryComplete(reply);
              }
            }))
        .toList();
    Future.join(all).onSuccess(none -> first.tryComplete(Bytes.EMPTY)).onFailure(first::tryFail);
    return first.future();
  }

  private Future<Bytes> serve(PeerRights from, Call call) {
    PeerId peer = from.peer();
    if (call instanceof FragmentCall part) {
      return encode(
          fragments.take(peer, part.id(), part.index(), millis.getAsLong()),
          "the reply has expired");
    }
    open++;
    ReadScope scope = from.scope();
    return read(peer, from.issuer(), withinBuffer(((StoreCall) call).request())).compose(reply -> {
      open--;
      if (!from.scope().equals(scope)) {
        return Future.failedFuture("the read rights have changed during the request");
      }
      if (reply instanceof SyncFailure failure && failure.kind() == FailureKind.DENIED) {
        rights.forget(peer);
      }
      if (reply instanceof SyncFailure failure && failure.kind() == FailureKind.TEMPORARY) {
        refused++;
      }
      // The cause of a read error names local paths.
      Bytes bytes = SyncCodec.encodeReply(
          reply instanceof SyncFailure failure && failure.kind() == FailureKind.READ_ERROR
              ? new SyncFailure(FailureKind.READ_ERROR, "the peer could not read its disk")
              : reply);
      return bytes.size() <= WireLimits.PRIVATE_BODY_MAX
          ? Future.succeededFuture(bytes)
          : encode(
              fragments.add(
                  peer,
                  random.nextLong(),
                  bytes,
                  () -> from.scope().covers(scope),
                  millis.getAsLong()),
              "the fragment buffer has no capacity for a reply of " + bytes.size() + " bytes");
    });
  }

  private Future<SyncReply> read(PeerId peer, @Nullable Issuer issuer, SyncRequest request) {
    return request instanceof PullRequest pull
            && (PullRequest.HELD_BACK.equals(pull.table())
                || PullRequest.CLOSED_TABLES.equals(pull.table()))
        ? held.serve(peer, issuer, pull)
        : store.serve(peer, issuer, request);
  }

  private SyncRequest withinBuffer(SyncRequest request) {
    return request instanceof PullRequest pull
        ? new PullRequest(
            pull.ranges(),
            Math.min(pull.bytesMax(), fragments.replyBytes()),
            pull.ageMax(),
            pull.table())
        : request;
  }

  private Future<Bytes> encode(@Nullable Fragment fragment, String causeIfNone) {
    if (fragment == null) {
      refused++;
      return Future.failedFuture(causeIfNone);
    }
    return Future.succeededFuture(SyncCodec.encodeFragment(fragment));
  }

  void expire() {
    fragments.expire(millis.getAsLong());
  }

  /** Requests that are being served, or whose reply is being fetched. */
  long open() {
    return open + fragments.size();
  }

  long refused() {
    return refused;
  }
}
