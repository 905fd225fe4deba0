package io.fencewire.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.KnownAddress;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A stranger with many networks tries to be all that a node finds. The honest peers are in forty
 * networks. A failure names the seed to replay.
 */
class EclipseTest {
  private static final int SEEDS = Integer.getInteger("sim.times", 1);
  private static final int RESTARTS = 50;

  /**
   * Prints the table of docs/internals/threat-model.md: mvn test -Dtest=EclipseTest -Dsim.times=4
   *
   * @param honestHours for how long the node has had honest company before the stranger comes
   * @param most restarts, of fifty, after which it may dial nobody but him
   */
  @ParameterizedTest
  @CsvSource({"24, 32, 4", "24, 250, 4", "0, 250, 40"})
  @Tag("slow")
  void aStrangerWhoFillsTheBookForDaysIsSeldomAllThatANodeDialsAfterARestart(
      int honestHours, int networks, int most) {
    double ofBook = 0;
    double ofDials = 0;
    int alone = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      Eclipse world = new Eclipse(seed);
      world.run(honestHours);
      world.begin(networks);
      world.run(72);
      List<KnownAddress> book = world.book();
      List<ListenAddress> anchors =
          book.stream().filter(KnownAddress::anchor).map(KnownAddress::address).toList();
      assertThat(anchors).as("seed %d", seed).hasSize(PeerSelector.ANCHORS);
      int surrounded = 0;
      for (int restart = 0; restart < RESTARTS; restart++) {
        List<DialTarget> first = world.firstDials(book);
        assertThat(first).as("seed %d", seed).hasSize(8).containsAll(anchors);
        surrounded += Eclipse.share(first) == 1 ? 1 : 0;
        ofDials += Eclipse.share(first) / RESTARTS / SEEDS;
      }
      assertThat(surrounded).as("seed %d", seed).isLessThanOrEqualTo(most);
      alone += surrounded;
      ofBook += Eclipse.share(book.stream().map(KnownAddress::address).toList()) / SEEDS;
    }
    System.out.printf(
        "%d networks, %d h after the node: %.0f %% of the book, %.0f %% of the first dials, alone"
            + " after %d of %d restarts%n",
        networks, honestHours, 100 * ofBook, 100 * ofDials, alone, RESTARTS * SEEDS);
  }

  /** He owns a fifth of all networks, and has told most of what is in the book. */
  @Test
  @Tag("slow")
  void honestPeersAreAlwaysAmongThoseThatANodeHasDialled() {
    for (long seed = 0; seed < SEEDS; seed++) {
      Eclipse world = new Eclipse(seed);
      world.begin(10);
      for (int interval = 0; interval < 300; interval += 2) {
        world.run(1);
        assertThat(Eclipse.share(world.company()))
            .as("seed %d, interval %d: his share of the dialled peers", seed, interval)
            .isLessThan(1);
      }
    }
  }
}
