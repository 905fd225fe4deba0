package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.fencewire.service.reach.SearchWorld.Finding;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Any node finds any other one that lives within a second, although half of them can't be dialled
 * and 5 % leave every minute.
 */
class LargeSearchTest {
  private static final double LEAVING = 0.05;
  private static final double IN_TIME_MILLIS = 1_000;

  /** One in a thousand. */
  private static final double LATE_MAX = 0.001;

  @Test
  @Tag("slow")
  void aHundredNodesFindEachOther() {
    assertThat(late(asked(100, true, 50))).isZero();
  }

  /** The real gossip takes a second of processor time for each question to a thousand nodes. */
  @Test
  @Tag("storm")
  void soDoAThousandAndTheModelAgreesWithThem() {
    SearchWorld real = asked(1_000, true, 50);
    SearchWorld modelled = asked(1_000, false, 50); // with more of them, more are remembered

    assertThat(late(real)).isZero();
    assertThat(late(asked(1_000, false, 4_000))).isLessThanOrEqualTo(LATE_MAX);
    assertThat(percentile(modelled, 50)).isCloseTo(percentile(real, 50), within(50.0));
    assertThat(percentile(modelled, 90)).isCloseTo(percentile(real, 90), within(100.0));
    assertThat(real.bytes() / questions(real)).as("bytes for each node").isLessThan(12_000);
  }

  @Test
  @Tag("storm")
  void soDoTenThousandInTheModel() {
    assertThat(late(asked(10_000, false, 1_000))).isLessThanOrEqualTo(LATE_MAX);
  }

  private static SearchWorld asked(int nodes, boolean isReal, int searches) {
    SearchWorld world = new SearchWorld(nodes, isReal, 5);
    world.churn(LEAVING);
    world.run(5_000);
    world.ask(searches, 100);
    System.out.printf(
        "%d nodes, %s gossip: %d searches, %d questions to all; found after %.0f ms (90 %%: %.0f, 99 %%:"
            + " %.0f), %.2f %% too late%n",
        nodes,
        isReal ? "real" : "modelled",
        world.findings.size(),
        world.questions(),
        percentile(world, 50),
        percentile(world, 90),
        percentile(world, 99),
        100 * late(world));
    if (isReal) {
      System.out.printf(
          "each question costs each node %.0f bytes in %.1f batches%n",
          world.bytes() / questions(world), world.batches() / questions(world));
    }
    assertThat(world.open()).as("searches without an end").isZero();
    return world;
  }

  /** The share of searches that took longer, or led nowhere. */
  private static double late(SearchWorld world) {
    return world.findings.stream()
            .filter(one -> one.foundMillis() < 0 || one.foundMillis() > IN_TIME_MILLIS)
            .count()
        / (double) world.findings.size();
  }

  private static double percentile(SearchWorld world, int percent) {
    double[] sorted =
        world.findings.stream().mapToDouble(Finding::foundMillis).sorted().toArray();
    return sorted[sorted.length * percent / 100];
  }

  /** Questions to all, times the nodes that heard them. */
  private static double questions(SearchWorld world) {
    return (double) world.questions() * world.size();
  }
}
