package io.fencewire.server;

import static io.fencewire.server.BottleneckModel.MILLI;
import static io.fencewire.server.BottleneckModel.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.NoncePing;
import io.fencewire.server.BottleneckModel.Usage;
import java.util.DoubleSummaryStatistics;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A sender that always has data, on a link with a fixed rate and an unlimited queue. */
class CongestionWindowTest {
  enum Delay {
    JITTER_OF_PACKETS,
    JITTER_OF_PERIODS,
    TENFOLD_STEP,
    RECEIVER_PAUSES
  }

  @Test
  void aRandomLinkIsFilledAndItsQueueStaysShort() {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      long rate = (long) (12_000 * Math.pow(1_000, random.nextDouble()));
      long rtt = random.nextLong(5, 1_000) * MILLI;
      BottleneckModel link = new BottleneckModel(rate, rtt);

      link.run(30 * SECOND);
      Usage usage = link.run(20 * SECOND);

      assertThat(usage.share()).as("seed %d", seed).isGreaterThan(0.8);
      assertThat(usage.maxQueueNanos()).as("seed %d", seed).isLessThan(2 * rtt + 400 * MILLI);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aVaryingDelayDoesNotCollapseTheWindow(Delay kind) {
    DoubleSummaryStatistics shares = new DoubleSummaryStatistics();
    for (int seed = 0; seed < 40; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      long rtt = (long) (10 * MILLI * Math.pow(20, random.nextDouble()));
      long salt = random.nextLong();
      BottleneckModel link =
          new BottleneckModel((long) (16_000 * Math.pow(150, random.nextDouble())), rtt);
      link.run(5 * SECOND);

      switch (kind) {
        case JITTER_OF_PACKETS ->
          link.delay = time -> Math.max(0, rtt / 2 + random.nextLong(-3 * rtt, 3 * rtt));
        case JITTER_OF_PERIODS ->
          link.delay =
              time -> rtt / 2 + new SplittableRandom(salt + time / (200 * MILLI)).nextLong(3 * rtt);
        case TENFOLD_STEP -> link.delay = time -> 5 * rtt;
        case RECEIVER_PAUSES -> link.isPaused = time -> time % (3 * SECOND) > 2_500 * MILLI;
      }
      link.run(20 * SECOND);
      Usage usage = link.run(60 * SECOND);

      shares.accept(usage.share());
      assertThat(usage.share()).as("seed %d", seed).isGreaterThan(0.7);
      assertThat(usage.meanQueueNanos()).as("seed %d", seed).isLessThan(10 * rtt + 400 * MILLI);
    }
    assertThat(shares.getAverage()).isGreaterThan(0.85);
  }

  @Test
  void theWindowFollowsALinkThatSlowsDown() {
    BottleneckModel link = new BottleneckModel(2_000_000, 50 * MILLI);
    link.run(10 * SECOND);

    link.bytesPerSecond = 50_000;
    link.run(30 * SECOND);

    assertThat(link.run(10 * SECOND).maxQueueNanos()).isLessThan(400 * MILLI);
  }

  @Test
  void aDelayOfOtherTrafficNeitherStarvesTheLinkNorLeavesAQueue() {
    BottleneckModel link = new BottleneckModel(100_000, 30 * MILLI);
    link.run(10 * SECOND);

    link.delay = time -> 500 * MILLI;
    link.run(20 * SECOND);
    assertThat(link.run(20 * SECOND).share()).isGreaterThan(0.8);

    link.delay = time -> 15 * MILLI;
    link.run(60 * SECOND);
    assertThat(link.run(10 * SECOND).maxQueueNanos()).isLessThan(400 * MILLI);
  }

  @Test
  void aProbeInAGapOfAnotherUploadDoesNotCollapseTheWindow() {
    for (long rate : new long[] {45_000, 120_000, 300_000}) {
      for (long millis = 180; millis <= 500; millis += 5) {
        BottleneckModel link = new BottleneckModel(rate, millis * MILLI);
        link.run(10 * SECOND);

        link.foreignBytes = rate / 2;
        link.run(25 * SECOND);

        assertThat(link.run(40 * SECOND).share())
            .as("%d B/s, %d ms", rate, millis)
            .isGreaterThan(0.7 * 0.5);
      }
    }
  }

  @Test
  void aSteadyDelayBelowTheCeilingLiftsTheTargetOfANarrowLink() {
    PathEstimator path = new PathEstimator();
    path.sampled(370 * MILLI, 16_000 / 1e9, 0);
    for (int left = 32; left > 0; left--) {
      path.spaced(1_000, 100 * MILLI);
    }
    path.probed(800 * MILLI, 0, 800 * MILLI, false); // while the RTT rises
    assertThat(path.targetNanos()).isLessThan(1_100 * MILLI);

    path.probed(2_170 * MILLI, 0, 2_300 * MILLI, false);

    assertThat(path.targetNanos()).isGreaterThan(2_170 * MILLI);
  }

  @Test
  void theSameDelayInTwoProbesLiftsATargetThatIsJustBelowIt() {
    PathEstimator path = new PathEstimator();
    path.sampled(64 * MILLI, 27_000 / 1e9, 0);
    for (int left = 32; left > 0; left--) {
      path.spaced(1_000, 100 * MILLI);
    }
    path.probed(386 * MILLI, 0, 386 * MILLI, false); // while the RTT rises
    path.probed(632 * MILLI, 0, 640 * MILLI, false);
    assertThat(path.targetNanos()).as("it may be a queue").isLessThan(622 * MILLI);

    path.probed(622 * MILLI, 0, 629 * MILLI, false);

    assertThat(path.targetNanos()).isGreaterThan(700 * MILLI);
  }

  @Test
  void theConnectionsOfOneNodeKeepTheirCommonQueueShort() {
    assertThat(meanQueue(500_000, 4, true)).isLessThan(200 * MILLI);
  }

  @Test
  void onePeerCannotKeepOtherConnectionsProbing() {
    RttProbeScheduler.Group group = new RttProbeScheduler.Group();
    PathEstimator path = new PathEstimator();
    path.measured(40 * MILLI);
    path.resumed(150 * MILLI, 0, 0);
    RttProbeScheduler collapsing = new RttProbeScheduler(path, group);
    RttProbeScheduler healthy = new RttProbeScheduler(path, group);
    long rtt = 150 * MILLI;
    int probes = 0;

    for (long now = rtt; now <= 120 * rtt; now += rtt) {
      assertThat(collapsing.answered(rtt, rtt, true, now)).isNotNull();
      if (healthy.answered(rtt, rtt, false, now) != null) {
        healthy.measured(now);
        probes++;
      }
    }

    assertThat(probes).isBetween(1, 15);
  }

  @Test
  void theCommonQueueOfSeveralNodesIsBounded() {
    assertThat(meanQueue(500_000, 12, false)).isLessThan(1_500 * MILLI);
    assertThat(meanQueue(125_000, 4, false)).isLessThan(700 * MILLI);
    assertThat(meanQueue(125_000, 12, false)).isLessThan(2 * SECOND);
  }

  private static long meanQueue(long rate, int senders, boolean areOfOneNode) {
    BottleneckModel link = new BottleneckModel(rate, 30 * MILLI);
    for (int i = 1; i < senders; i++) {
      link.run(SECOND);
      link.addSender(30 * MILLI, areOfOneNode);
    }
    return link.run(600 * SECOND).meanQueueNanos();
  }

  @Test
  void aNewDelayNearTheTargetLeavesRoomToGrow() {
    for (long millis = 100; millis <= 240; millis += 5) {
      BottleneckModel link = new BottleneckModel(600_000, 40 * MILLI);
      long oneWay = millis * MILLI / 2;
      link.delay = time -> oneWay;
      link.run(10 * SECOND);

      assertThat(link.run(30 * SECOND).share()).as("%d ms", millis).isGreaterThan(0.8);
    }
  }

  @Test
  void aReceiverThatPausesHalfOfTheTimeGetsTheOtherHalf() {
    for (long millis = 20; millis <= 200; millis += 20) {
      BottleneckModel link = new BottleneckModel(100_000, millis * MILLI);
      link.isPaused = time -> time % SECOND > 500 * MILLI;
      link.run(10 * SECOND);

      assertThat(link.run(30 * SECOND).share()).as("%d ms", millis).isGreaterThan(0.45);
    }
  }

  @Test
  void onePauseAtTheStartOfABurstIsNoJitter() {
    BottleneckModel link = new BottleneckModel(500_000, 40 * MILLI);
    link.isPaused = time -> time < SECOND;
    link.run(3 * SECOND);

    assertThat(link.run(10 * SECOND).meanQueueNanos()).isLessThan(300 * MILLI);
  }

  @Test
  void anOutageLeavesNoQueueWheneverItBegins() {
    for (long millis = 0; millis < 16_000; millis += 100) {
      BottleneckModel link = new BottleneckModel(200_000, 20 * MILLI);
      long from = millis * MILLI;
      link.isPaused = time -> time >= from && time < from + 20 * SECOND;
      link.run(from + 25 * SECOND);

      assertThat(link.run(10 * SECOND).meanQueueNanos())
          .as("at %d ms", millis)
          .isLessThan(500 * MILLI);
    }
  }

  @Test
  void aMarkerWhosePongIsLostIsRepeated() {
    CongestionWindow window = new CongestionWindow(new RttProbeScheduler.Group());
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
