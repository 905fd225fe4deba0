package io.fencewire.api.group;

import io.fencewire.api.PeerException;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.GroupHubList;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.PolicyState;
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
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** Sends an instance's requests to its hubs, of which one may be its own node. */
record GroupClient(NetworkPort network, GroupHubList hubs, Join join, LongSupplier millis) {
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration REPORT_TIMEOUT = Duration.ofMillis(GroupMessage.START_MILLIS);

  /** A full chunk may take long. Reports keep the lease meanwhile. */
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Joins at the first hub that accepts. Fails with a {@link PeerException}, unless all have refused.
   *
   * @param hasStandbys whether the hubs are known to share their state. Then all are asked at once, so a lost one costs no time
   */
  Future<GroupSession> open(boolean hasStandbys) {
    HubRole role = hubs.role();
    return network.call(() -> {
      List<PeerId> all = hubs.resolve(network.bus().policy());
      PolicyState policy = network.bus().policy();
      String wrongRole = role == null || policy == null ? null : role.refusal(policy.current());
      if (wrongRole != null) {
        throw new IllegalStateException("can't join group '" + join.group() + "': " + wrongRole);
      }
      if (role != null && all.isEmpty()) {
        return Future.failedFuture(ApiAccess.get()
            .peerException(
                Failure.NOT_CONNECTED,
                "can't join group '" + join.group() + "': no node with the role '" + role.name()
                    + "' is known yet"));
      }
      boolean isParallel = hasStandbys || role != null;
      Promise<GroupSession> first = Promise.promise();
      Future<GroupSession> inOrder = open(all.get(0)).onSuccess(first::tryComplete);
      for (PeerId hub : all.subList(1, all.size())) {
        Future<GroupSession> begun = isParallel ? open(hub).onSuccess(first::tryComplete) : null;
        inOrder = inOrder.recover(earlier -> (begun == null ? open(hub) : begun)
            .recover(later -> Future.failedFuture(both(earlier, later))));
      }
      inOrder.onComplete(first::tryComplete, first::tryFail);
      return first.future();
    });
  }

  private static Throwable both(Throwable earlier, Throwable later) {
    String both = earlier.getMessage() + "; " + later.getMessage();
    return earlier instanceof PeerException || later instanceof PeerException
        ? ApiAccess.get().peerException(Failure.NOT_CONNECTED, both)
        : new IllegalStateException(both);
  }

  /** Whether the hubs are named by a role of which the node knows no node yet, as at its first start. */
  boolean knowsNoHub() {
    PolicyState policy = network.bus().policy();
    return policy != null && hubs.role() != null && hubs.resolve(policy).isEmpty();
  }

  /** Whether the hub of a session is still one of the named ones. It may have lost its role. */
  boolean isNamed(GroupSession session) {
    return hubs.includes(network.bus().policy(), session.hub);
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
            ? new IllegalStateException(what + "it has no key 'groups'")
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
