package io.fencewire.service.members;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequest;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.SingleTimer;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.WebSocketUrl;
import io.fencewire.policy.KnownHub;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends and receives the reports of a {@link HubExchange}. To be used on one context. */
final class HubAnnouncer {
  private static final Logger LOG = LoggerFactory.getLogger(HubAnnouncer.class);
  private static final long DELAY_MILLIS = 20;
  private static final int IN_FLIGHT_MAX = 256;

  /** A failed report is repeated at the next tick. Further failures double that, up to so many ticks. */
  private static final int RETRY_TICKS_MAX = 32;

  private final Vertx vertx;
  private final PeerNetwork network;
  private final PolicyState state;
  private final HubExchange exchange;
  private final SingleTimer timer;
  private final Set<PeerId> due = new LinkedHashSet<>();
  private final Set<PeerId> inFlight = new HashSet<>();
  private final Set<PeerId> askedForUrls = new HashSet<>();
  private final Map<PeerId, Integer> retryTicks = new LinkedHashMap<>();
  private boolean isScheduled;
  private long ticks;

  HubAnnouncer(Vertx vertx, PeerNetwork network, PolicyState state, @Nullable WebSocketUrl ownUrl) {
    this.vertx = vertx;
    this.network = network;
    this.state = state;
    this.exchange = new HubExchange(state, ownUrl);
    this.timer = new SingleTimer(vertx);
  }

  void onEvent(PeerEvent event) {
    if (event instanceof PeerEvent.Connected up) {
      if (exchange.connected(up.connection())) {
        changed();
      }
      check(up.connection().peer());
    } else if (event instanceof PeerEvent.Disconnected down) {
      retryTicks.remove(down.connection().peer());
      if (exchange.disconnected(down.connection())) {
        changed();
      }
      check(down.connection().peer());
    }
  }

  /** The hubs or the policy have changed. Changes that follow at once share the reports. */
  void changed() {
    if (!isScheduled && !exchange.peers().isEmpty()) {
      isScheduled = true;
      timer.arm(DELAY_MILLIS, () -> {
        isScheduled = false;
        exchange.noteAddresses();
        due.addAll(exchange.peers());
        sendDue();
      });
    }
  }

  void tick() {
    ticks++;
    retryTicks.forEach((peer, interval) -> {
      if (ticks % interval == 0) {
        due.add(peer);
      }
    });
    sendDue();
    if (ticks % RETRY_TICKS_MAX == 0) {
      askForUrls();
    }
  }

  /** The request goes through the gateway, and only the hub can answer it. One that has not arrived is repeated. */
  private void askForUrls() {
    exchange.hubsToAsk().stream()
        .filter(askedForUrls::add)
        .forEach(hub -> network
            .request(hub, MemberCodec.TOPIC, Buffer.buffer(new byte[] {MemberCodec.URL}))
            .map(reply -> reply.length() == 0 ? null : WebSocketUrl.parse(reply.toString()))
            .onComplete(url -> {
              askedForUrls.remove(hub);
              if (url.cause() instanceof PeerException failure
                  && failure.failure() != Failure.REFUSED) {
                LOG.debug("a hub has not told its URL, and is asked again: {}", failure.toString());
              } else { // a refusal is final
                exchange.answered(hub, url.result());
              }
            }));
  }

  /** Answers that request. */
  Buffer ownUrl() {
    return Buffer.buffer(exchange.ownUrl());
  }

  private void check(PeerId peer) {
    due.add(peer);
    sendDue();
  }

  private void sendDue() {
    while (!due.isEmpty() && inFlight.size() < IN_FLIGHT_MAX) {
      PeerId peer = due.iterator().next();
      due.remove(peer);
      if (!inFlight.contains(peer)) { // else it is checked again after the reply
        send(peer);
      }
    }
  }

  private void send(PeerId peer) {
    HubReport report = exchange.next(peer);
    PeerConnection connection = exchange.connectionTo(peer);
    if (report == null || connection == null) {
      retryTicks.remove(peer);
      return;
    }
    inFlight.add(peer);
    network
        .request(
            peer, MemberCodec.TOPIC, Buffer.buffer(report.encode(state.current().version())))
        .onComplete(reply -> {
          inFlight.remove(peer);
          if (reply.succeeded()) {
            exchange.confirmed(connection, report);
            check(peer);
          } else {
            LOG.debug(
                "a report of hubs has failed, and is retried: {}", reply.cause().toString());
            retryTicks.merge(peer, 1, (old, first) -> Math.min(RETRY_TICKS_MAX, 2 * old));
          }
        });
  }

  /** Answers a peer's report. */
  Future<Buffer> receive(PeerRequest request) {
    return FutureLoops.decode(() -> HubReport.decode(
            ByteReader.of(Bytes.wrap(request.body().getBytes())),
            state.current().version()))
        .compose(report -> vertx
            .executeBlocking(
                () -> report.hubs().stream().map(KnownHub::node).allMatch(state::isAuthentic),
                false)
            .compose(isAuthentic -> {
              if (!isAuthentic) {
                return Future.failedFuture("a hub's certificate is forged");
              }
              if (!exchange.received(request.from(), report)) {
                return Future.failedFuture("the sender is no direct peer");
              }
              check(request.from());
              askForUrls();
              return Future.succeededFuture(Buffer.buffer());
            }));
  }
}
