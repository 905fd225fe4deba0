package io.fencewire.api.group;

import io.fencewire.api.PeerException;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.Intent;
import io.fencewire.protocol.wire.GroupMessage.Join;
import io.fencewire.protocol.wire.GroupMessage.Joined;
import io.fencewire.protocol.wire.GroupMessage.Poll;
import io.fencewire.protocol.wire.GroupMessage.Rejected;
import io.fencewire.protocol.wire.GroupMessage.ToHub;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** Sends an instance's requests to its hubs, of which one may be its own node. */
record GroupClient(NetworkPort network, List<PeerId> hubs, Join join, LongSupplier millis) {
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration REPORT_TIMEOUT = Duration.ofMillis(GroupMessage.START_MILLIS);

  /** A full chunk may take long. Reports keep the lease meanwhile. */
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30);

  /** Joins at the first hub that accepts. Fails with a {@link PeerException}, unless all have refused. */
  Future<GroupSession> open() {
    Future<GroupSession> session = open(hubs.get(0));
    for (PeerId hub : hubs.subList(1, hubs.size())) {
      session = session.recover(earlier -> open(hub).recover(later -> {
        String both = earlier.getMessage() + "; " + later.getMessage();
        return Future.failedFuture(
            earlier instanceof PeerException || later instanceof PeerException
                ? ApiAccess.get().peerException(Failure.NOT_CONNECTED, both)
                : new IllegalStateException(both));
      }));
    }
    return session;
  }

  private Future<GroupSession> open(PeerId hub) {
    return ask(hub, true, join, JOIN_TIMEOUT)
        .transform(local -> local.failed() && NodeBus.isAbsence(local.cause())
            ? ask(hub, false, join, JOIN_TIMEOUT).transform(remote -> opened(hub, false, remote))
            : opened(hub, true, local));
  }

  private Future<GroupSession> opened(
      PeerId hub, boolean isLocal, AsyncResult<GroupMessage> reply) {
    if (reply.result() instanceof Joined joined) {
      return Future.succeededFuture(
          new GroupSession(hub, isLocal, join.group(), joined, millis.getAsLong()));
    }
    String what = "can't join group '" + join.group() + "' at hub " + hub.brief() + ": ";
    if (reply.result() instanceof Rejected rejected) {
      return Future.failedFuture(
          switch (rejected.kind()) {
            case UNAVAILABLE -> ApiAccess.get().peerException(Failure.BUSY, what + rejected.why());
            case MISMATCH -> new IllegalStateException(what + rejected.why());
            case DENIED -> ApiAccess.get().permissionDenied(what + rejected.why());
          });
    }
    Failure failure =
        reply.cause() instanceof PeerException failed ? failed.failure() : Failure.NOT_CONNECTED;
    return Future.failedFuture(
        failure == Failure.NO_HANDLER || failure == Failure.UNSUPPORTED
            ? new IllegalStateException(
                what + "it has no key 'groups', or runs a release without consumer groups")
            : ApiAccess.get()
                .peerException(
                    failure,
                    what
                        + (reply.failed()
                            ? reply.cause().getMessage()
                            : "its reply is malformed")));
  }

  Future<GroupMessage> send(GroupSession session, Poll poll) {
    return ask(
        session.hub,
        session.isLocal,
        poll,
        poll.intent() == Intent.FETCH ? FETCH_TIMEOUT : REPORT_TIMEOUT);
  }

  private Future<GroupMessage> ask(PeerId hub, boolean isLocal, ToHub request, Duration timeout) {
    NodeBus bus = network.bus();
    return bus.call(() -> isLocal
        ? GroupExchange.ask(bus, bus.addresses().groups(hub), hub, request)
        : network
            .requestEncoded(
                hub,
                GroupMessage.TOPIC,
                Buffer.buffer(GroupCodec.encode(request).unwrap()),
                timeout)
            .compose(reply -> GroupExchange.decode(Bytes.wrap(VertxInternals.takeBytes(reply)))));
  }
}
