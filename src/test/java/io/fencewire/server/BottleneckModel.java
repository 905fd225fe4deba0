package io.fencewire.server;

import io.fencewire.protocol.wire.NoncePing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Senders that always have data, on one link with an unlimited queue. Packets keep their order. */
final class BottleneckModel {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;
  private static final long STEP = 5 * MILLI;
  private static final int PACKET = 1_448;

  long bytesPerSecond;

  /** The one-way delay of a packet that leaves at a given time. */
  LongUnaryOperator delay;

  /** Whether the receiver is paused at a given time. */
  LongPredicate isPaused = time -> false;

  /** The bytes that another program sends at the start of each second. */
  long foreignBytes;

  private final List<Sender> senders = new ArrayList<>();
  private final RttProbeScheduler.Group probes = new RttProbeScheduler.Group();
  private long now;
  private long freeAt;
  private long arrivesAt;
  private long returnsAt;

  /** The share of the time in which the link carried the senders' data, and the delay in its queue. */
  record Usage(double share, long meanQueueNanos, long maxQueueNanos) {}

  private record Sender(CongestionWindow window, ArrayDeque<Pong> pongs) {}

  private record Pong(long nonce, long at) {}

  BottleneckModel(long bytesPerSecond, long rtt) {
    this.bytesPerSecond = bytesPerSecond;
    this.delay = time -> rtt / 2;
    addSender(rtt, true);
  }

  void addSender(long rtt, boolean isOfFirstNode) {
    CongestionWindow window =
        new CongestionWindow(isOfFirstNode ? probes : new RttProbeScheduler.Group());
    window.measured(rtt);
    senders.add(new Sender(window, new ArrayDeque<>()));
  }

  Usage run(long nanos) {
    long steps = nanos / STEP;
    long busy = 0;
    long queueSum = 0;
    long queueMax = 0;
    for (long step = 0; step < steps; step++, now += STEP) {
      if (now % SECOND == 0) {
        long foreignNanos = foreignBytes * SECOND / bytesPerSecond;
        freeAt = Math.max(freeAt, now) + foreignNanos;
        busy -= foreignNanos;
      }
      senders.forEach(this::step);
      long queue = Math.max(0, freeAt - now);
      busy += Math.min(STEP, queue);
      queueSum += queue;
      queueMax = Math.max(queueMax, queue);
    }
    return new Usage((double) busy / nanos, queueSum / steps, queueMax);
  }

  private void step(Sender sender) {
    CongestionWindow window = sender.window;
    while (!sender.pongs.isEmpty() && sender.pongs.element().at <= now && !isPaused.test(now)) {
      Pong pong = sender.pongs.remove();
      window.answered(pong.nonce, Math.max(pong.at, now - STEP));
    }
    while (window.hasRoom()) {
      int chunk = Math.min(64 * 1024, window.chunk());
      for (int left = chunk; left > 0; left -= PACKET) {
        transmit(Math.min(PACKET, left));
      }
      ping(sender, window.sent(chunk, 0, now));
    }
    ping(sender, window.repeat(0, now));
  }

  private void ping(Sender sender, @Nullable NoncePing marker) {
    if (marker != null) {
      transmit(0);
      sender.pongs.add(new Pong(marker.nonce(), returnsAt));
    }
  }

  /** Each packet is acknowledged, and a pong can't overtake an acknowledgement. */
  private void transmit(int bytes) {
    freeAt = Math.max(freeAt, now) + bytes * SECOND / bytesPerSecond;
    arrivesAt = Math.max(arrivesAt, freeAt + delay.applyAsLong(freeAt));
    returnsAt = Math.max(returnsAt, arrivesAt + delay.applyAsLong(arrivesAt));
  }
}
