package io.fencewire.api.group;

import io.fencewire.api.PeerException;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.Rejected;
import io.fencewire.protocol.wire.GroupMessage.Update;
import io.fencewire.protocol.wire.GroupMessage.Updated;
import io.fencewire.protocol.wire.Issuer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Carries a group's updates to one other hub, and decides whether that hub may have the group's state. */
final class HubConnector {
  /** A part of the state takes this long at 130 kbit/s. A longer wait would delay the end of a partition. */
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private final NetworkPort network;
  private final GroupAccess access;
  private final PeerId hub;
  // Whether its connection has shown the invitation key of its certificate.
  private boolean isIdentified;
  private @Nullable Issuer issuer;

  HubConnector(NetworkPort network, GroupAccess access, PeerId hub) {
    this.network = network;
    this.access = access;
    this.hub = hub;
  }

  /** Connects if that is needed. Fails unless the hub can take the state, which has the bodies of dead letters. */
  Future<Void> check() {
    return (isIdentified ? Future.succeededFuture(Optional.ofNullable(issuer)) : identify())
        .compose(key -> {
          PolicyState policy = network.bus().policy();
          issuer = key.orElse(null);
          isIdentified =
              policy == null || access.isReadable(policy.current().readScope(hub, issuer));
          return isIdentified
              ? Future.succeededFuture()
              : refusal("it may not read all topics of the group");
        });
  }

  /** The first request makes the connection. */
  private Future<Optional<Issuer>> identify() {
    return network
        .network()
        .request(hub, DirectMessage.EXTENSIONS_TOPIC, Buffer.buffer(), TIMEOUT)
        .compose(version -> version.getUnsignedByte(0) > 0
            ? GroupExchange.issuerOf(network, hub)
            : refusal("it is no Fencewire node"));
  }

  /** After a failure the hub is identified again, because it may have restarted as another member. */
  Future<Updated> send(Update update) {
    return network
        .requestEncoded(
            hub, GroupMessage.TOPIC, Buffer.buffer(GroupCodec.encode(update).unwrap()), TIMEOUT)
        .compose(
            reply -> GroupExchange.decode(Bytes.wrap(VertxInternals.takeBytes(reply))),
            problem ->
                problem instanceof PeerException failed && failed.failure() == Failure.NO_HANDLER
                    ? refusal("it has no key 'groups'")
                    : Future.failedFuture(problem))
        .<Updated>compose(reply -> reply instanceof Updated updated
            ? Future.succeededFuture(updated)
            : refusal(
                reply instanceof Rejected rejected ? rejected.why() : "its reply is malformed"))
        .onFailure(problem -> isIdentified = false);
  }

  private static <T> Future<T> refusal(String why) {
    return Future.failedFuture(new RefusalException(why));
  }

  /** The hub is there, but it does not share the group. */
  static final class RefusalException extends Exception {
    private static final long serialVersionUID = 1L;

    private RefusalException(String why) {
      super(why, null, false, false);
    }
  }
}
