package io.fencewire.heartbeat;

import io.fencewire.bus.message.Holding;
import io.fencewire.common.EnumCounters;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.Rtt;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.WireMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The heartbeats of all generations, by token. An event for an unknown token is ignored: it is
 * late, or the generation's start was lost and a snapshot will restore it.
 */
public final class HeartbeatRegistry {
  /** How many generations are held at the most; further ones are refused until some have ended. */
  public static final int GENERATIONS_MAX = 65_536;

  private final PingJitter jitter;
  private final HeartbeatPort port;
  private final EnumCounters<HeartbeatCounter> counts = new EnumCounters<>(HeartbeatCounter.class);
  private final Map<ConnectionToken, ConnectionPinger> heartbeats = new LinkedHashMap<>();

  /** Creates an empty registry. */
  public HeartbeatRegistry(HeartbeatOptions options, RandomGenerator random, HeartbeatPort port) {
    this.jitter = new PingJitter(options, random);
    this.port = port;
  }

  /**
   * Sets up the state for a generation, replacing one with another lease.
   *
   * @return false if the registry is full
   */
  public boolean prepare(PeerConnection connection, Lease lease, long now) {
    ConnectionToken token = connection.token();
    ConnectionPinger old = heartbeats.get(token);
    if (old != null && old.lease().equals(lease)) {
      return true;
    }
    if (old != null) {
      old.end(now, "prepared again");
    } else if (heartbeats.size() >= GENERATIONS_MAX) {
      counts.add(HeartbeatCounter.GENERATIONS_REFUSED);
      return false;
    }
    heartbeats.put(token, new ConnectionPinger(connection, lease, jitter, port, counts));
    return true;
  }

  /** The generation is LIVE. */
  public void promoted(ConnectionToken token, long now) {
    ConnectionPinger heartbeat = heartbeats.get(token);
    if (heartbeat != null) {
      heartbeat.promoted(now);
    }
  }

  /** The generation is over. */
  public void ended(ConnectionToken token, long now) {
    drop(token, now, "ended");
  }

  /** The generation's timer fired. */
  public void due(ConnectionToken token, long now) {
    ConnectionPinger heartbeat = heartbeats.get(token);
    if (heartbeat != null) {
      heartbeat.due(now);
    }
  }

  /**
   * How a ping ended, with the server's clock at its answer. Never touches another lease's state.
   */
  public void answered(PingCommand command, Outcome outcome, long reading, long now) {
    ConnectionPinger heartbeat = heartbeats.get(command.token());
    if (heartbeat != null && heartbeat.lease().equals(command.lease())) {
      heartbeat.answered(command.nonce(), outcome, reading, now);
      if (heartbeat.isEnded()) {
        heartbeats.remove(command.token());
      }
    }
  }

  /** The server has skipped a ping: there was traffic in both directions so long ago. */
  public void skipped(PingCommand command, long idleNanos, long now) {
    ConnectionPinger heartbeat = heartbeats.get(command.token());
    if (heartbeat != null && heartbeat.lease().equals(command.lease())) {
      heartbeat.skipped(command.nonce(), idleNanos, now);
    }
  }

  /** What a peer sent, with the server's clock at its arrival. */
  public void received(ConnectionToken token, WireMessage message, long reading, long now) {
    ConnectionPinger heartbeat = heartbeats.get(token);
    if (message instanceof Ping) {
      if (heartbeat != null) {
        heartbeat.pinged(now);
      }
    } else if (heartbeat == null) {
      counts.add(HeartbeatCounter.PONGS_REFUSED);
    } else {
      heartbeat.received(message, reading, now);
    }
  }

  /** This server has new blocks to advertise in its pings. */
  public void news(ServerId server, long now) {
    heartbeats.values().stream()
        .filter(heartbeat -> heartbeat.token().serverId().equals(server))
        .forEach(heartbeat -> heartbeat.news(now));
  }

  /**
   * Reconciles with a server's snapshot: drops what it doesn't list, and adds what was missed. It
   * arrives in order with the preparations, so it is never older than those we know of.
   */
  public void snapshot(ServerId server, List<Holding> holdings, long now) {
    // in the order of the list, so that one seed always gives one run
    Map<ConnectionToken, Holding> ours = new LinkedHashMap<>();
    for (Holding held : holdings) {
      if (!held.lease().equals(Lease.NONE)) {
        ours.put(held.connection().token(), held);
      }
    }
    for (ConnectionToken token : List.copyOf(heartbeats.keySet())) {
      if (token.serverId().equals(server) && !ours.containsKey(token)) {
        counts.add(HeartbeatCounter.DROPPED);
        drop(token, now, "not in the snapshot");
      }
    }
    ours.values().forEach(held -> reconcile(held, now));
  }

  /** What was measured, on every generation on which anything was. */
  public Map<ConnectionToken, Rtt> rtts() {
    Map<ConnectionToken, Rtt> rtts = new HashMap<>();
    heartbeats.forEach((token, heartbeat) -> {
      Rtt rtt = heartbeat.rtt();
      if (rtt != null) {
        rtts.put(token, rtt);
      }
    });
    return Map.copyOf(rtts);
  }

  /** How many generations are held. */
  public int size() {
    return heartbeats.size();
  }

  /** How many pings are in flight. */
  public long outstanding() {
    return heartbeats.values().stream().filter(ConnectionPinger::isOutstanding).count();
  }

  /** The counters, by name. */
  public Map<String, Long> counters() {
    Map<String, Long> named = new HashMap<>();
    counts.into(named, "");
    return named;
  }

  private void reconcile(Holding held, long now) {
    ConnectionToken token = held.connection().token();
    ConnectionPinger known = heartbeats.get(token);
    boolean adopted = known == null || !known.lease().equals(held.lease());
    if (!prepare(held.connection(), held.lease(), now)) {
      return;
    }
    if (adopted) {
      counts.add(HeartbeatCounter.ADOPTED);
    }
    if (held.isLive()) {
      promoted(token, now);
    }
  }

  private void drop(ConnectionToken token, long now, String why) {
    ConnectionPinger heartbeat = heartbeats.remove(token);
    if (heartbeat != null) {
      heartbeat.end(now, why);
    }
  }
}
