package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The bus between the JVMs of a node loses messages for 12 s, while its peers stay connected. */
class ClusterSplitTest {
  private static final int SEEDS = 13 * Integer.getInteger("sim.times", 1);
  private static final int LOGS = 13;

  /** The limit of the fault matrix. */
  private static final int RECOVERY_SECONDS = 15;

  /** What the server does when the split ends. */
  enum Heal {
    SAME_LEASE,
    NEW_LEASE,
    NEW_LINK
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void aPeerGetsEveryMessageSoonAfterTheSplit(Heal heal) {
    for (int seed = 0; seed < SEEDS; seed++) {
      Scenario scenario = new Scenario(seed, 600 + seed * 50 % 650);
      scenario.join(0);
      scenario.publish(3);
      scenario.split(heal);
      scenario.assertRecovery();
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void soDoesAPeerThatWasStillCatchingUp(Heal heal) {
    for (int seed = 0; seed < SEEDS; seed++) {
      Scenario scenario = new Scenario(seed, 0);
      scenario.join(100 + scenario.world.random.nextInt(1_500));
      scenario.world.run(scenario.world.random.nextInt(150));
      scenario.split(heal);
      scenario.assertRecovery();
    }
  }

  @Test
  void anotherJvmGetsTheLastMessageOfALogAlthoughTheBusHasLostIt() {
    GossipWorld world = new GossipWorld(1);
    Node first = world.node();
    Node second = world.sibling(first);
    Reader reader = second.subscribe("news");
    world.run(1_000);
    second.losesInput = true;
    first.publish("news", "last");
    world.run(3_000);
    second.losesInput = false;

    for (int seconds = 0; seconds < RECOVERY_SECONDS; seconds++) {
      first.meet(second);
      second.meet(first);
      world.run(1_000);
    }

    assertThat(reader.texts).containsExactly("last");
  }

  @Test
  void requestsForMoreThanTheQueueHoldsAreServedWithoutARetry() {
    Scenario scenario = new Scenario(1, 0);
    scenario.join(400);
    scenario.publish(2);

    assertThat(scenario.peer.gauge("journal")).isGreaterThanOrEqualTo(400 * LOGS);
  }

  @ParameterizedTest
  @CsvSource({"900, SAME_LEASE", "1200, NEW_LEASE", "2500, NEW_LINK"})
  @Tag("slow")
  void aSubscriberThatOutlivesItsNodeDoesNotWaitForTheBacklog(int history, Heal heal) {
    Scenario scenario = new Scenario(history, 0);
    scenario.join(history);
    scenario.restartPeer();
    scenario.world.run(scenario.world.random.nextInt(500));
    scenario.split(heal);
    scenario.assertRecovery();
    scenario.assertBacklogArrives();
  }

  @Test
  @Tag("slow")
  void theNextRunOfAnAuthorDoesNotWaitForTheBacklogOfTheLast() {
    Scenario scenario = new Scenario(1, 0);
    scenario.join(2_500);
    scenario.restartPeer();
    scenario.publish(3);
    scenario.hub.lose(scenario.author);
    scenario.author.restart();
    scenario.author.meet(scenario.hub);
    scenario.assertRecovery();
  }

  @Test
  @Tag("slow")
  void aReplayThatStartsWhileTheBacklogIsFetchedIsComplete() {
    for (int millis : new int[] {60, 3_000}) {
      Scenario scenario = new Scenario(millis, 0);
      scenario.join(1_500);
      scenario.restartPeer();
      scenario.world.run(millis);
      Reader replay = scenario.peer.subscribe(TOPIC + 0, true);
      scenario.assertBacklogArrives();

      assertThat(replay.texts.size())
          .as("seed %d", millis)
          .isEqualTo(1_500 + scenario.published.size() / LOGS);
      assertThat(replay.isInOrder()).as("seed %d", millis).isTrue();
    }
  }

  @Test
  @Tag("slow")
  void aNewNodeBehindTheRestartedOneGetsTheBacklogToo() {
    Scenario scenario = new Scenario(1, 0);
    scenario.join(1_200);
    scenario.restartPeer();
    Node next = scenario.world.node();
    scenario.world.connect(next, scenario.peer);
    scenario.publish(5);
    scenario.assertBacklogArrives();

    assertThat(next.gauge("journal")).isEqualTo(scenario.hub.gauge("journal"));
  }

  /** One instance of a node publishes; the peer depends on another, which is cut off. */
  private static final class Scenario {
    private final int seed;
    private final String padding;
    private final GossipWorld world;
    private final Node author;
    private final Node hub;
    private final Node peer;
    private final List<String> published = new ArrayList<>();
    private final List<Reader> readers = new ArrayList<>();

    Scenario(int seed, int messageBytes) {
      this.seed = seed;
      padding = " ".repeat(messageBytes);
      world = new GossipWorld(seed);
      world.reportBytes = 32 * 1024;
      world.listConnections();
      author = world.node();
      hub = world.sibling(author);
      peer = world.node();
    }

    void join(int history) {
      for (int i = 0; i < history; i++) {
        IntStream.range(0, LOGS).forEach(log -> author.publish(TOPIC + log, "old"));
        world.run(10);
      }
      world.run(1_000 + world.random.nextInt(5_000));
      IntStream.range(0, LOGS).forEach(log -> readers.add(peer.subscribe(TOPIC + log)));
      world.connect(peer, hub);
    }

    /** The peer loses its memory, and then gets about 500 batches a second. Its readers go on. */
    void restartPeer() {
      publish(10);
      peer.restart();
      publish(1);
      world.nanosPerByte = 12_000;
      readers.forEach(Reader::attach);
      world.connect(peer, hub);
    }

    void assertBacklogArrives() {
      world.run(120_000);

      assertThat(peer.gauge("journal")).as("seed %d", seed).isEqualTo(hub.gauge("journal"));
      assertThat(peer.gauge("missing")).as("seed %d", seed).isZero();
      assertThat(readers)
          .as("seed %d", seed)
          .allMatch(reader -> reader.isInOrder() && reader.gaps.isEmpty());
    }

    void publish(int seconds) {
      for (int i = 0; i < seconds * LOGS; i++) {
        String text = "m" + published.size();
        published.add(text);
        author.publish(TOPIC + i % LOGS, text + padding);
        world.run(1_000 / LOGS);
      }
    }

    /** Each direction is a TCP connection of its own, so one may work before the other. */
    void split(Heal heal) {
      hub.losesOutput = true;
      hub.losesInput = true;
      int bothWays = world.random.nextInt(13);
      publish(bothWays);
      hub.losesInput = false;
      if (heal != Heal.SAME_LEASE) {
        hub.renewLeases(heal == Heal.NEW_LINK);
      }
      publish(12 - bothWays);
      hub.losesOutput = false;
    }

    void assertRecovery() {
      publish(RECOVERY_SECONDS - 1);
      Set<String> missing = new HashSet<>(published);
      publish(1); // traffic goes on: an idle link would recover by another path
      readers.forEach(reader -> reader.texts.forEach(text -> missing.remove(text.strip())));

      assertThat(missing.size()).as("messages missing with seed %d", seed).isZero();
      assertThat(peer.count(GossipCounter.LOST))
          .as("batches given up with seed %d", seed)
          .isZero();
    }
  }
}
