package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.refresh.RefreshOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole nodes with the defaults, and one address that all of them know. */
class CrowdTest {
  private final Silence silence = new Silence();

  @AfterEach
  void speak() {
    silence.close();
  }

  private static final long TENTH = 100_000_000L;
  private static final long MINUTE = 600 * TENTH;

  /** Of docs/internals/testing.md: mvn -Pstorm test -Dtest=CrowdTest, which prints what it measures. */
  @Test
  @Tag("storm")
  void aThousandNodesThatKnowOneAddressBecomeOneNetwork() {
    becomeOneNetwork(crowd(Integer.getInteger("storm.crowd", 1_000)), 12);
  }

  @Test
  @Tag("slow")
  void aHundredNodesThatKnowOneAddressBecomeOneNetwork() {
    becomeOneNetwork(crowd(100), 10);
  }

  /** A team behind one router, or as many processes on one machine. */
  @Test
  @Tag("slow")
  void nodesWithOneAddressBecomeOneNetworkAsSoon() {
    for (int nodes : new int[] {15, 24, 50}) {
      becomeOneNetwork(crowd(nodes).atOneAddress(), 10);
    }
  }

  /** Each wants eight peers, and there are places for four. */
  @Test
  @Tag("slow")
  void honestNodesWithTooFewPlacesForAllComeToRest() {
    int nodes = 40;
    Crowd crowd = new Crowd(Swarm.crowd(nodes, 8, 4), new SeededChoices(1), Trace.silent());
    crowd.run(MINUTE);
    long connected = crowd.counted("promoted");
    long dialled = crowd.counted("accepted");
    crowd.run(MINUTE);

    assertThat(crowd.alone(3)).as("%s", crowd).isZero();
    assertThat(crowd.counted("promoted") - connected).as("new connections").isLessThan(nodes / 4);
    double dials = (crowd.counted("accepted") - dialled) / (double) nodes;
    System.out.printf("%.1f dials per node and minute are refused%n", dials);
    assertThat(dials).isLessThan(15); // 8 to 13, by seed
  }

  @Test
  @Tag("slow")
  void halfOfAllNodesNeedNotBeReachable() {
    int nodes = 60;
    Crowd crowd = new Crowd(crowd(nodes), new SeededChoices(1), Trace.silent(), nodes / 2);
    crowd.run(150 * TENTH);
    assertThat(crowd.alone(3)).as("%s", crowd).isZero();
    assertThat(crowd.isOneNetwork()).isTrue();

    crowd.run(450 * TENTH);
    long dialled = crowd.counted("dialled");
    crowd.run(MINUTE);

    double dials = (crowd.counted("dialled") - dialled) / (double) nodes;
    System.out.printf("%.1f dials per node and minute where half can't be dialled%n", dials);
    assertThat(dials).isLessThan(10);
  }

  private static Swarm crowd(int nodes) {
    return Swarm.crowd(nodes, RefreshOptions.defaults().dialled(), Swarm.PLACES);
  }

  private static void becomeOneNetwork(Swarm swarm, int withinSeconds) {
    int nodes = swarm.nodes();
    Crowd crowd = new Crowd(swarm, new SeededChoices(1), Trace.silent());
    double content = -1;
    while (crowd.alone(3) > 0 || !crowd.isOneNetwork()) {
      if (content < 0 && crowd.alone(3) <= nodes / 100) {
        content = crowd.seconds();
      }
      assertThat(crowd.seconds()).as("%s", crowd).isLessThan(withinSeconds);
      crowd.run(TENTH);
    }
    System.out.printf(
        "%d nodes: %.1f s after the last start 99 %% have three peers, after %.1f s they are one"
            + " network; %d dials have reached the first%n",
        nodes,
        Math.max(0, content < 0 ? crowd.seconds() : content),
        Math.max(0, crowd.seconds()),
        crowd.nodes().get(0).counted("accepted"));
  }
}
