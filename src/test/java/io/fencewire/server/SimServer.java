package io.fencewire.server;

import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.handshake.NetworkParameters;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.server.flight.FlightEvent;
import io.fencewire.sim.Actor;
import io.fencewire.sim.SimNet;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The real server verticle over a simulated network, with the rules looking on. */
public final class SimServer implements Deployable {
  private final Actor actor;
  private final PeerServerVerticle verticle;
  private final SimNetwork network;
  private final SimRules rules;
  private boolean started;

  /** A server of this node on this host, with or without the extensions of the protocol. */
  public SimServer(
      String node,
      ServerOptions options,
      SigningIdentity identity,
      boolean extensions,
      Actor actor,
      SimNet net,
      int host) {
    this.actor = actor;
    this.rules = new SimRules(actor, options);
    this.network = new SimNetwork(() -> actor, net, host, options, rules::written);
    this.verticle = new PeerServerVerticle(
        node,
        extensions ? options : options.withProfile(plain(options.profile()), options.nodeType()),
        identity,
        InetAddress::getAllByName,
        null,
        network,
        actor.world().generator(),
        actor::nanoTime,
        this::noted);
    actor.observe(rules);
    rules.watch(verticle, network, net);
  }

  /** The same network, as a node says it that knows no extensions. */
  private static NetworkParameters plain(NetworkParameters profile) {
    byte[] genesis = profile.genesis().toArray();
    genesis[32] = 0;
    return new NetworkParameters(
        profile.network(),
        profile.protocol(),
        Bytes.wrap(genesis),
        profile.restrictionsId(),
        profile.firstBlock());
  }

  @Override
  public Future<?> deploy(Context context) throws Exception {
    return verticle.deploy(context).onSuccess(ready -> started = true);
  }

  @Override
  public Future<?> undeploy(Context context) throws Exception {
    rules.draining();
    return verticle.undeploy(context).onSuccess(gone -> rules.checkGone());
  }

  /** This start of this server. */
  public ServerId serverId() {
    return verticle.serverId();
  }

  /** Dials an address, in a turn of its own, if it has started. */
  public void dial(ListenAddress address) {
    if (started) {
      verticle.server().dial(address, actor.nanoTime());
    }
  }

  /** What is LIVE now. */
  public List<PeerConnection> live() {
    return !started
        ? List.of()
        : verticle.server().table().listHeld().stream()
            .filter(connection -> connection.is(ConnectionState.LIVE))
            .map(ServerConnection::facts)
            .toList();
  }

  /** What it has counted under this name. */
  public long counted(String name) {
    return !started ? 0 : verticle.server().counters().list().getOrDefault(name, 0L);
  }

  /** When a role last pinged on this connection, on the world's clock; -1 if none has. */
  public long pingedAt(ConnectionToken token) {
    return rules.pingedAt(token);
  }

  private void noted(@Nullable ServerConnection connection, FlightEvent note) {
    if (connection == null) {
      return;
    }
    if (note instanceof FlightEvent.Became became) {
      rules.became(connection, became.from(), became.why());
    } else if (note instanceof FlightEvent.Connected) {
      rules.promoted(connection);
    } else if (note instanceof FlightEvent.Ended ended && connection.hasToken()) {
      rules.ended(connection, ended.announced());
    }
  }
}
