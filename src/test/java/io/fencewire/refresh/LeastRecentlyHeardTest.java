package io.fencewire.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.heartbeat.ConnectionPinger;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.heartbeat.HeartbeatPort;
import io.fencewire.heartbeat.HeartbeatRegistry;
import io.fencewire.heartbeat.PingCommand;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.Rtt;
import io.fencewire.protocol.wire.Ping;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A snarkOS node with seven peers, and we are one of them. It pings all at each new block, and so do
 * the others. Every 25 s it resets the connection from which it has heard least recently.
 */
class LeastRecentlyHeardTest {
  private static final long MILLI = 1_000_000L;
  private static final long SECOND = 1_000 * MILLI;
  private static final long STEP = 10 * MILLI;
  private static final int OTHERS = 6;
  private static final ListenAddress THERE = Stage.address(1);
  private static final Ping BLOCK = new Ping(33, NodeType.CLIENT, null);

  private final SplittableRandom random = new SplittableRandom(7);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void inAnHourItDropsUsNoMoreOftenThanTheOthersAndWeAreBackInHalfAMinute(long seed) {
    Us us = new Us(seed, seed % 2 == 0);
    Other[] others = new Other[OTHERS];
    for (int i = 0; i < OTHERS; i++) {
      others[i] = new Other();
    }
    long start = us.now();
    long nextBlock = start;
    long nextDrop = start + 25 * SECOND;
    int drops = 0;
    for (long now = start; now - start < 3_600 * SECOND; now += STEP) {
      us.turn(now);
      for (Other other : others) {
        other.turn(now);
      }
      if (now - nextBlock >= 0) {
        nextBlock = now + 2 * SECOND + random.nextLong(2 * SECOND);
        us.pinged(now);
        for (Other other : others) {
          other.block(now);
        }
      }
      if (now - nextDrop >= 0) {
        nextDrop += 25 * SECOND;
        drops++;
        Other least = null;
        for (Other other : others) {
          boolean lesser = least == null || other.heardAt - least.heardAt < 0;
          least = other.isThere(now) && lesser ? other : least;
        }
        if (us.isThere() && (least == null || us.heardAt - least.heardAt < 0)) {
          us.reset(now);
        } else if (least != null) {
          least.backAt = now + SECOND + random.nextLong(24 * SECOND);
        }
      }
    }
    assertThat(us.drops).as("of %d drops", drops).isLessThanOrEqualTo(drops / (OTHERS + 1));
    assertThat(us.longestAway).isLessThanOrEqualTo(30 * SECOND);
  }

  /** The time from a message to its answer. */
  private long roundTrip() {
    return 20 * MILLI + random.nextLong(60 * MILLI);
  }

  /** A snarkOS node: it answers each ping, and pings when it has a new block itself. */
  private final class Other {
    private long heardAt;
    private long pingAt;
    private boolean owesPing;
    private long backAt;

    boolean isThere(long now) {
      return now - backAt >= 0;
    }

    void block(long now) {
      if (isThere(now)) {
        heardAt = now + roundTrip();
        // it had the block up to 300 ms earlier, or has it as much later
        pingAt = now + random.nextLong(600 * MILLI) - 300 * MILLI;
        owesPing = pingAt - now > 0;
      }
    }

    void turn(long now) {
      if (owesPing && now - pingAt >= 0) {
        owesPing = false;
        heardAt = now;
      }
    }
  }

  /** Our heartbeat and our refresher, the real ones. The node has another peer as well. */
  private final class Us implements HeartbeatPort {
    private final Stage stage;
    private final HeartbeatRegistry heartbeats;
    private @Nullable ConnectionToken token;
    private long dueAt;
    private long tickAt;
    private long heardAt;
    private long goneAt;
    private long longestAway;
    private int drops;

    private Us(long seed, boolean trusting) {
      stage =
          new Stage(Stage.options(2, List.of(THERE), trusting ? List.of(THERE) : List.of()), seed);
      heartbeats =
          new HeartbeatRegistry(HeartbeatOptions.DEFAULT, new SplittableRandom(seed), this);
      stage.live(2);
      goneAt = stage.now;
      tickAt = stage.now;
    }

    private long now() {
      return stage.now;
    }

    private boolean isThere() {
      return token != null;
    }

    private void turn(long now) {
      if (token != null && now - dueAt >= 0) {
        heartbeats.due(token, now);
      }
      if (now - tickAt >= 0) {
        tickAt += SECOND;
        stage.now = now;
        if (stage.tick().dials().contains(THERE)) {
          connected(now);
        }
      }
    }

    private void connected(long now) {
      token = stage.dialed(THERE);
      heardAt = now;
      longestAway = Math.max(longestAway, now - goneAt);
      heartbeats.prepare(Stage.connection(token.sequence(), 1), new Lease(1), now);
      heartbeats.promoted(token, now);
    }

    private void pinged(long now) {
      if (token != null) {
        heardAt = now + roundTrip();
        heartbeats.received(token, BLOCK, now, now);
      }
    }

    private void reset(long now) {
      ConnectionToken lost = token;
      if (lost != null) {
        drops++;
        goneAt = now;
        token = null;
        heartbeats.ended(lost, now);
        stage.gone(lost);
        stage.refresh.ended(lost, CloseReason.SOCKET_FAILED, now);
      }
    }

    @Override
    public void arm(ConnectionToken which, long atNanos) {
      dueAt = atNanos;
    }

    @Override
    public void disarm(ConnectionToken which) {}

    @Override
    public void ping(PingCommand order) {}

    @Override
    public void measured(ConnectionToken which, Rtt rtt) {}

    @Override
    public void became(ConnectionToken which, ConnectionPinger.State state, long now, String why) {
      if (state == ConnectionPinger.State.ASKED) {
        heardAt = now;
      }
    }
  }
}
