package io.fencewire.service.history;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PeerIssuerClient;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.service.history.store.LocalStoreClient;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds what a peer may read. The server that holds its connection, in any JVM, knows its certificate. */
public final class PeerRightsClient {
  private final NodeBus bus;
  private final PeerIssuerClient issuers;
  // An outdated entry grants nothing extra: the peer has that certificate, and the present policy
  // judges it.
  private final Map<PeerId, PeerRights> known = new BoundedMap<>(PolicyState.NODES_MAX, true);

  /** A node with one certificate. */
  public final class PeerRights {
    private final PeerId peer;
    private final @Nullable Issuer issuer;
    private @Nullable PolicyVersion version;
    private ReadScope scope = ReadScope.NONE;

    private PeerRights(PeerId peer, @Nullable Issuer issuer) {
      this.peer = peer;
      this.issuer = issuer;
    }

    public PeerId peer() {
      return peer;
    }

    public @Nullable Issuer issuer() {
      return issuer;
    }

    /** What it may read under the present policy. */
    public ReadScope scope() {
      Authorizer policy = authorizer();
      if (!policy.version().equals(version)) {
        version = policy.version();
        scope = policy.readScope(peer, issuer);
      }
      return scope;
    }
  }

  public PeerRightsClient(NodeBus bus, PeerNetwork peers) {
    this.bus = bus;
    this.issuers = new PeerIssuerClient(bus, peers::request);
  }

  private Authorizer authorizer() {
    PolicyState state = bus.policy();
    return state == null ? Authorizer.OPEN : state.current();
  }

  boolean hasReadRights() {
    return authorizer().hasReadRights();
  }

  /** What this node may read. */
  ReadScope ownScope() {
    PolicyState state = bus.policy();
    return state == null ? ReadScope.ALL : state.readScope();
  }

  public PeerRights of(PeerId peer, @Nullable Issuer issuer) {
    return new PeerRights(peer, issuer);
  }

  /** Connects to the peer if that is needed. */
  public Future<PeerRights> find(PeerId peer) {
    if (!hasReadRights()) {
      // Another JVM needs the owner's certificate to serve held-back batches.
      PolicyState state = bus.policy();
      return Future.succeededFuture(
          of(peer, state != null && state.isOwner(peer) ? state.issuerOf(peer) : null));
    }
    PeerRights cached = known.get(peer);
    if (cached != null && !cached.scope().equals(ReadScope.NONE)) {
      return Future.succeededFuture(cached);
    }
    return issuers
        .ofConnection(peer, Duration.ofMillis(LocalStoreClient.TIMEOUT_MILLIS))
        .map(issuer -> {
          PeerRights found = of(peer, issuer.orElse(null));
          known.put(peer, found);
          return found;
        });
  }

  /** The peer may have another certificate by now. */
  void forget(PeerId peer) {
    known.remove(peer);
  }

  public void onEvent(PeerEvent event) {
    if (event instanceof PeerEvent.Connected up) {
      forget(up.connection().peer());
    } else if (event instanceof PeerEvent.Disconnected down) {
      // A request is filtered after the wait for a connection, which may bring a new policy.
      forget(down.connection().peer());
    }
  }
}
