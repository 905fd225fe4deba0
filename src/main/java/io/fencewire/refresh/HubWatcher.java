package io.fencewire.refresh;

import io.fencewire.bus.ServerClient;
import io.fencewire.bus.TimerSet;
import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.NoncePing;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Pings the hub of a gateway whose devices fail over. They rely on its list of hubs, and the heartbeat is too slow for that.
 * An idle uplink carries the pings of one hub only. The others are pinged while circuits pass them, or while that one does not
 * answer.
 */
final class HubWatcher {
  private static final long IDLE_NANOS = 3_000_000_000L;

  /** How long the first hub has for its pong. */
  private static final long PONG_NANOS = 750_000_000L;

  private static final String TIMER = "hubs";

  private final ServerClient client;
  private final TimerSet<String> timers;
  private final LongSupplier nanoTime;
  private List<Holding> hubs = List.of();
  private boolean isOn;

  HubWatcher(ServerClient client, TimerSet<String> timers, LongSupplier nanoTime) {
    this.client = client;
    this.timers = timers;
    this.nanoTime = nanoTime;
  }

  /** Takes the hubs from the node's connections. The one in use comes first, because its traffic replaces pings. */
  void update(Stream<Holding> connections) {
    hubs = connections
        .filter(held -> held.isLive() && held.isResponsive() && held.peerTopics() == null)
        .filter(held -> held.connection().direction() == Direction.OUTBOUND)
        .sorted(Comparator.comparing(
            held -> held.ownTopics() != null && held.ownTopics().isStandby()))
        .toList();
    if (!isOn && !hubs.isEmpty()) {
      isOn = true;
      check(false);
    }
  }

  /** Pings no more, until the next update. */
  void stop() {
    hubs = List.of();
    isOn = false;
    timers.disarm(TIMER);
  }

  private void check(boolean wasPinged) {
    if (hubs.isEmpty()) {
      stop();
      return;
    }
    ping(hubs.get(0)).onSuccess(answer -> {
      boolean isHeard = answer.outcome() == Outcome.BUSY;
      hubs.stream()
          .skip(1)
          .filter(hub -> !hub.isIdle() || (wasPinged && !isHeard))
          .forEach(this::ping);
      if (isOn) {
        long pause = isHeard ? IDLE_NANOS - answer.idleNanos() : PONG_NANOS;
        timers.arm(TIMER, nanoTime.getAsLong() + pause, () -> check(!isHeard));
      }
    });
  }

  private Future<Answer> ping(Holding hub) {
    return client.ping(hub.connection().token(), Lease.NONE, NoncePing.PROBE.nonce(), IDLE_NANOS);
  }
}
