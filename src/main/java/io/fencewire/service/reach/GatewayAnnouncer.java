package io.fencewire.service.reach;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.bus.SingleTimer;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerConnection;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs on a gateway. It tells its hubs its devices, and its devices its hubs. */
final class GatewayAnnouncer {
  static final String DEVICES = TopicMessage.OF_NODES + "devices";
  static final String HUBS = TopicMessage.OF_NODES + "hubs";

  private static final Logger LOG = LoggerFactory.getLogger(GatewayAnnouncer.class);
  private static final long DELAY_MILLIS = 20;
  private static final long RETRY_MILLIS = 1_000;

  private final PeerNetwork network;
  private final NeighbourClient neighbours;
  private final SingleTimer timer;
  private final Map<PeerConnection, Buffer> confirmed = new HashMap<>();
  private final Set<PeerConnection> inFlight = new HashSet<>();
  private boolean isScheduled;

  GatewayAnnouncer(Vertx vertx, PeerNetwork network, NeighbourClient neighbours) {
    this.network = network;
    this.neighbours = neighbours;
    this.timer = new SingleTimer(vertx);
  }

  /** A connection has opened or closed. */
  void changed() {
    schedule(DELAY_MILLIS);
  }

  private void schedule(long millis) {
    if (!isScheduled) {
      isScheduled = true;
      timer.arm(millis, () -> {
        isScheduled = false;
        neighbours.peers().onSuccess(this::announce).onFailure(this::retry);
      });
    }
  }

  private void retry(Throwable problem) {
    LOG.debug("the gateway's announcement has failed, and is retried: {}", problem.toString());
    schedule(RETRY_MILLIS);
  }

  private void announce(List<PeerStatus> peers) {
    List<PeerConnection> all = peers.stream()
        .filter(NeighbourClient::isNeighbour)
        .map(PeerStatus::connection)
        .toList();
    confirmed.keySet().retainAll(new HashSet<>(all));
    Buffer devices = Buffer.buffer();
    all.stream()
        .filter(one -> one.direction() == Direction.INBOUND)
        .map(PeerConnection::peer)
        .sorted()
        .limit(ReachOptions.DEVICES_MAX)
        .forEach(device -> devices.appendBytes(device.toBytes()));
    ByteWriter hubs = new ByteWriter(128);
    new PeerRouteRecord(all.stream()
            .filter(one -> one.direction() == Direction.OUTBOUND)
            .map(one -> new PeerRoute(one.peer(), one.address()))
            .toList())
        .writeTo(hubs);
    for (PeerConnection one : all) {
      if (one.direction() == Direction.OUTBOUND) {
        send(one, DEVICES, devices);
      } else {
        send(one, HUBS, Buffer.buffer(hubs.toArray()));
      }
    }
  }

  private void send(PeerConnection to, String topic, Buffer body) {
    if (to.traits().hasExtensions() && !body.equals(confirmed.get(to)) && inFlight.add(to)) {
      confirmed.remove(to);
      network.request(to.peer(), topic, body).onComplete(reply -> {
        inFlight.remove(to);
        if (reply.succeeded()) {
          confirmed.put(to, body);
          changed(); // the list may be newer by now
        } else {
          retry(reply.cause());
        }
      });
    }
  }
}
