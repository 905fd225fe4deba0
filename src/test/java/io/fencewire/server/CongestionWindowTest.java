package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.NoncePing;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A sender that always has data, on a link with a fixed rate and an unlimited queue. */
class CongestionWindowTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  private static final class Link {
    private final CongestionWindow window = new CongestionWindow();
    private final ArrayDeque<Pong> pongs = new ArrayDeque<>();
    private long bytesPerSecond;
    private long rtt;
    private long now;
    private long freeAt;

    // Of the last run.
    private long bytes;
    private long queueNanosMax;

    private record Pong(long nonce, long at) {}

    Link(long bytesPerSecond, long rtt) {
      this.bytesPerSecond = bytesPerSecond;
      this.rtt = rtt;
      window.measured(rtt);
    }

    void run(int seconds) {
      bytes = 0;
      queueNanosMax = 0;
      for (long end = now + seconds * SECOND; now < end; now += MILLI) {
        while (!pongs.isEmpty() && pongs.element().at <= now) {
          window.answered(pongs.remove().nonce, now);
        }
        while (window.hasRoom()) {
          int chunk = window.chunk();
          freeAt = Math.max(freeAt, now) + chunk * SECOND / bytesPerSecond;
          bytes += chunk;
          queueNanosMax = Math.max(queueNanosMax, freeAt - now);
          NoncePing marker = window.sent(chunk, 0, now);
          if (marker != null) {
            pongs.add(new Pong(marker.nonce(), freeAt + rtt));
          }
        }
      }
    }
  }

  @Test
  void aRandomLinkIsFilledAndItsQueueStaysShort() {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      long rate = (long) (12_000 * Math.pow(1_000, random.nextDouble()));
      Link link = new Link(rate, random.nextLong(5, 1_000) * MILLI);

      link.run(30);
      link.run(20);

      assertThat(link.bytes).as("seed %d", seed).isGreaterThan(rate * 20 * 8 / 10);
      assertThat(link.queueNanosMax).as("seed %d", seed).isLessThan(2 * link.rtt + 400 * MILLI);
    }
  }

  @Test
  void theWindowFollowsALinkThatSlowsDown() {
    Link link = new Link(2_000_000, 50 * MILLI);
    link.run(10);

    link.bytesPerSecond = 50_000;
    link.run(30);
    link.run(10);

    assertThat(link.queueNanosMax).isLessThan(400 * MILLI);
  }

  @Test
  void aDelayThatOtherTrafficCausesDoesNotStarveTheLink() {
    Link link = new Link(100_000, 30 * MILLI);
    link.run(10);

    link.rtt = SECOND;
    link.run(90);
    link.run(10);

    assertThat(link.bytes).isGreaterThan(500_000);
  }

  @Test
  void aMarkerWhosePongIsLostIsRepeated() {
    CongestionWindow window = new CongestionWindow();
    assertThat(window.sent(CongestionWindow.INITIAL, 0, 0)).isNotNull();
    assertThat(window.repeat(0, window.repeatAt() - 1)).isNull();

    long now = window.repeatAt();
    NoncePing again = Objects.requireNonNull(window.repeat(0, now));

    assertThat(window.answered(again.nonce() + 1, now)).isFalse();
    assertThat(window.hasRoom()).isFalse();
    assertThat(window.answered(again.nonce(), now + MILLI)).isTrue();
    assertThat(window.hasRoom()).isTrue();
  }
}
