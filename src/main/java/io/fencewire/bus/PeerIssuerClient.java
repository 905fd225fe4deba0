package io.fencewire.bus;

import io.fencewire.bus.message.DirectMessage;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Optional;

/** Finds who a connected peer is. If another JVM of the node holds the connection, only its server knows the certificate. */
public record PeerIssuerClient(NodeBus bus, Requester network) {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** Sends a request to a peer, and connects if that is needed. */
  public interface Requester {
    Future<Buffer> request(PeerId peer, String topic, Buffer body, Duration timeout);
  }

  /** The invitation key in the peer's certificate; empty if it has none. */
  public Future<Optional<Issuer>> issuerOf(PeerId peer) {
    PolicyState policy = bus.policy();
    return policy != null && !bus.isClustered() && policy.hasMet(peer)
        ? Future.succeededFuture(Optional.ofNullable(policy.issuerOf(peer)))
        : ofConnection(peer, TIMEOUT);
  }

  /** The same from the present connection, also if this JVM remembers an earlier one. */
  public Future<Optional<Issuer>> ofConnection(PeerId peer, Duration timeout) {
    PolicyState policy = bus.policy();
    if (policy == null || peer.equals(policy.self().identity())) {
      return Future.succeededFuture(Optional.ofNullable(policy).map(own -> own.issuerOf(peer)));
    }
    return network
        .request(peer, DirectMessage.ISSUER_TOPIC, Buffer.buffer(), timeout)
        .compose(reply -> FutureLoops.decode(() -> Issuer.fromBytes(Bytes.wrap(reply.getBytes()))));
  }

  /** Whether the peer runs a command of the present owner. */
  public Future<Boolean> isOwner(PeerId peer) {
    return issuerOf(peer).map(issuer -> {
      PolicyState policy = bus.policy();
      return policy != null
          && policy.current().member(peer, issuer.orElse(null)).equals(Policy.OWNER);
    });
  }
}
