package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.HaveBatchesMessage;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.StopPushMessage;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.UnconfirmedTransaction;
import io.fencewire.protocol.wire.WantBatchesMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class GossipEngineTest {
  private final GossipWorld world = new GossipWorld(1);
  private final Node alice = world.node();
  private final Node bob = world.node();
  private final Node carol = world.node();

  private void line() {
    world.connect(alice, bob);
    world.connect(bob, carol);
    world.run(1_000);
  }

  @Test
  void theSameTextAThousandTimesIsAThousandMessages() {
    line();
    Reader reader = carol.subscribe(TOPIC);

    for (int i = 0; i < 1_000; i++) {
      alice.publish(TOPIC, "42");
    }
    world.run(2_000);

    assertThat(reader.texts).hasSize(1_000).containsOnly("42");
    assertThat(reader.isInOrder()).isTrue();
  }

  @Test
  void whatIsOldStaysOldHoweverLongItTakesToCome() {
    for (int i = 0; i < 300; i++) {
      alice.publish(TOPIC, "old".repeat(20_000));
      world.run(100);
    }
    world.run(3_600_000);
    world.nanosPerByte = 10_000; // 100 KB a second
    Reader reader = bob.subscribe(TOPIC);
    world.connect(alice, bob);
    List<String> news = IntStream.range(0, 20).mapToObj(i -> "new " + i).toList();
    for (String one : news) {
      world.run(15_000);
      alice.publish(TOPIC, one);
    }
    world.run(60_000);

    assertThat(bob.count(GossipCounter.ACCEPTED)).isEqualTo(320);
    assertThat(reader.texts).isEqualTo(news);
  }

  @Test
  void aLoudForeignTopicPushesNothingOutThatIsInUse() {
    Node small = world.node(1 << 20);
    world.connect(alice, small);
    small.subscribe("prices");
    for (int i = 0; i < 500; i++) {
      alice.publish("prices", "p".repeat(1_000));
      world.run(10);
    }
    for (int i = 0; i < 5_000; i++) {
      alice.publish("loud", "l".repeat(1_000));
      world.run(10);
    }
    small.wires().toList().forEach(GossipWorld.Wire::cut); // else a replay fetches the rest
    Reader late = small.subscribe("prices", true);
    Reader loud = small.subscribe("loud", true);
    world.run(35_000);

    assertThat(late.texts).hasSize(500);
    assertThat(loud.texts).hasSizeBetween(100, 400);
  }

  @Test
  void anAuthorThatStartsAnewWithItsClockSetBackIsHeard() {
    line();
    Reader reader = carol.subscribe(TOPIC);
    alice.publish(TOPIC, "before");
    world.run(1_000);

    alice.restart();
    alice.wall -= 365L * 24 * 3_600_000;
    world.connect(alice, bob);
    alice.publish(TOPIC, "after");
    world.run(1_000);

    assertThat(reader.texts).containsExactly("before", "after");
  }

  @Test
  void whatAnAuthorHearsOfItsFormerLifeIsNotWaitedForWhenItEnds() {
    line();
    alice.publish(TOPIC, "before");
    world.run(1_000);

    alice.restart();
    Reader reader = alice.subscribe(TOPIC, true);
    world.connect(alice, bob);
    world.run(2_000);

    assertThat(reader.texts).containsExactly("before");
    assertThat(alice.unheard()).isZero();
  }

  @Test
  void whatIsReplayedAfterAMillionMessagesIsNotHeardAgain() {
    Node small = world.node(1 << 20);
    world.connect(alice, small);
    Reader reader = small.subscribe(TOPIC);
    alice.keepsSent = true;
    alice.publish(TOPIC, "old");
    world.run(1_000);
    List<Batch> old = alice.sent.stream()
        .filter(Batch.class::isInstance)
        .map(Batch.class::cast)
        .toList();
    alice.keepsSent = false;
    List<Bytes> many =
        IntStream.range(0, 256).mapToObj(i -> Bytes.wrap(new byte[1])).toList();
    for (int i = 0; i < 1_000_000 / 256; i++) {
      alice.publish(TOPIC, many);
      world.run(10);
    }
    world.run(1_000);

    Wire stranger = world.connect(world.node(), small);
    long accepted = small.count(GossipCounter.ACCEPTED);
    old.forEach(batch -> small.receives(stranger, batch));
    world.run(1_000);

    assertThat(old).isNotEmpty();
    assertThat(small.count(GossipCounter.ACCEPTED)).as("nor passed on").isEqualTo(accepted);
    assertThat(reader.texts).hasSize(1 + 1_000_000 / 256 * 256);
    assertThat(reader.texts.stream().filter("old"::equals)).hasSize(1);
  }

  @Test
  void whatBelongsToAForgottenLogIsNotHeardAgain() {
    Node small = world.node(1 << 20);
    Wire wire = world.connect(alice, small);
    Reader reader = small.subscribe(TOPIC);
    small.receives(wire, batch(alice, 0, 1, "old"));
    world.run(1_000);
    restMany(small, wire, LogRegistry.IDLE_MAX + 2_000);
    long heard = reader.texts.size();

    small.receives(wire, batch(alice, 0, 1, "old").aged(60_000));
    small.receives(wire, batch(alice, 1_000_000, 1, "one more"));
    world.run(1_000);

    assertThat(reader.texts.stream().filter("old"::equals)).hasSize(1);
    assertThat(reader.texts).hasSize((int) heard + 1).endsWith("one more");
    assertThat(small.count(GossipCounter.STALE)).isEqualTo(1);

    // As old as the forgotten logs, but newer than the subscription.
    small.receives(wire, batch(alice, 0, 1, "old").aged(7_000));
    small.receives(wire, batch(alice, 2_000_000, 1, "delayed").aged(7_000));
    world.run(1_000);
    assertThat(reader.texts.subList((int) heard + 1, reader.texts.size()))
        .containsExactly("delayed");
  }

  /** So many logs say one word each, and the journal has no room for all of them. */
  private void restMany(Node node, Wire wire, int logs) {
    for (int run = 1; run <= logs; run++) {
      node.receives(wire, batch(alice, run, 1, "new"));
      if (run % 16 == 0) {
        world.run(1);
      }
    }
    world.run(1_000);
  }

  @Test
  void whatIsSaidAfterAClockWasSetBackIsHeardThoughOlderLogsWereForgotten() {
    Node small = world.node(1 << 20);
    Wire wire = world.connect(alice, small);
    Reader reader = small.subscribe(TOPIC);
    restMany(small, wire, LogRegistry.IDLE_MAX + 2_000);

    Batch later = Batch.signed(
        GossipWorld.NETWORK,
        new LogId(alice.id, 1_000_000),
        1,
        1,
        5, // long before all others, by its author's clock
        TOPIC,
        List.of(Bytes.wrap("after".getBytes(UTF_8))),
        digest -> GossipWorld.signature(alice.id, digest));
    small.receives(wire, later);
    world.run(1_000);

    assertThat(reader.texts).endsWith("after");
  }

  @Test
  void aTopicThatHasRestedIsHeardAtOnceHoweverManyThereAre() {
    Node small = world.node(1 << 20);
    Wire wire = world.connect(alice, small);
    Reader reader = small.subscribe(TOPIC);
    small.receives(wire, batch(alice, 0, 1, "before"));
    world.run(1_000);
    restMany(small, wire, 50_000);

    small.receives(wire, batch(alice, 0, 2, "after"));
    world.run(10);

    assertThat(reader.texts).endsWith("after");
    assertThat(reader.gaps).isEmpty();
  }

  @Test
  void anAuthorIsHeardInOrderAcrossItsRestartsByWhoeverListens() {
    Reader reader = carol.subscribe(TOPIC);
    carol.judgingNanos = 1_000_000_000L; // the longer the earlier
    for (int start = 1; start <= 8; start++) {
      world.connect(alice, bob);
      world.connect(bob, carol);
      alice.publish(TOPIC, String.valueOf(start));
      world.run(200);
      alice.restart();
      carol.judgingNanos -= 100_000_000L;
    }
    world.run(5_000);

    assertThat(reader.texts).containsExactly("1", "2", "3", "4", "5", "6", "7", "8");
  }

  @Test
  void aNewRunWaitsForTheTailThatIsBeingFetched() {
    Reader reader = carol.subscribe(TOPIC);
    world.connect(alice, bob);
    var link = world.connect(bob, carol);
    world.run(1_000);
    alice.publish(TOPIC, "1");
    world.run(1_000);
    link.cut();
    alice.publish(TOPIC, "2");
    world.run(1_000);
    alice.restart();
    world.connect(alice, carol);
    world.delayMinNanos = 500_000_000;
    world.connect(bob, carol);
    world.run(1_200); // Bob has announced the tail
    assertThat(reader.texts).containsExactly("1");

    alice.publish(TOPIC, "3");
    world.run(10_000);

    assertThat(reader.texts).containsExactly("1", "2", "3");
  }

  @Test
  void aNewcomerWhosePeersKnowDifferentStartsOfAnAuthorHearsThemInOrder() {
    for (long wrong : new long[] {0, -86_400_000}) { // a clock that goes back each time
      Node author = world.node();
      List<Node> keepers = new ArrayList<>();
      for (int start = 1; start <= 8; start++) {
        Node keeper = world.node();
        keepers.add(keeper);
        world.connect(author, keeper);
        author.publish(TOPIC, String.valueOf(start));
        world.run(500);
        author.restart();
        author.wall += wrong;
      }
      Collections.shuffle(keepers, world.random);

      Node newcomer = world.node();
      Reader reader = newcomer.subscribe(TOPIC, true);
      for (Node keeper : keepers) {
        world.connect(newcomer, keeper);
        world.run(200);
      }
      world.run(5_000);

      assertThat(reader.texts).containsExactly("1", "2", "3", "4", "5", "6", "7", "8");
    }
  }

  @Test
  void aNewcomerHearsAtOnceHowANodeIsReachedThoughEarlierAnswersAreGone() {
    Node author = world.node(1 << 20);
    Node between = world.node(1 << 20);
    world.connect(author, between);
    author.publish(TopicMessage.OF_NODES + "cards", "old");
    world.run(1_000);
    for (int i = 0; i < 100; i++) {
      author.publish(TOPIC, " ".repeat(30_000));
      world.run(100);
    }
    Node newcomer = world.node(1 << 20);
    Reader reader = newcomer.subscribe(TopicMessage.OF_NODES + "cards");
    world.connect(newcomer, between);
    world.run(1_000);
    author.publish(TopicMessage.OF_NODES + "cards", "new");
    world.run(1_000);
    assertThat(reader.texts).containsExactly("new");
  }

  @Test
  void ofAllThatWasToldOnlyWhatTheServerRefusedIsToldAgain() {
    world.connect(alice, bob);
    world.run(5_000);
    for (int topic = 0; topic < 2_000; topic++) {
      alice.publish("topic " + topic, "hello");
      world.run(1);
    }
    world.run(60_000);
    alice.keepsSent = true;

    world.queueBytes = 0;
    alice.publish("topic 7", "again");
    world.run(3_000);
    world.queueBytes = 256 * 1024;
    world.run(3_000);

    long told = alice.sent.stream()
        .filter(HaveBatchesMessage.class::isInstance)
        .mapToLong(have -> ((HaveBatchesMessage) have).ranges().size())
        .sum();
    assertThat(told).isLessThan(100);
    assertThat(alice.count(GossipCounter.REFUSED)).isPositive();
  }

  @Test
  void whatIsSaidAfterALongSilenceIsHeardAtOnceThoughTheSourceHasGone() {
    world.connect(alice, bob);
    world.connect(alice, carol);
    Node dan = world.node();
    Wire first = world.connect(bob, dan);
    world.connect(carol, dan);
    Reader reader = dan.subscribe(TOPIC);
    for (int i = 0; i < 10; i++) {
      alice.publish(TOPIC, "before");
      world.run(200);
    }
    world.run(120_000);

    first.cut();
    world.run(120_000);
    alice.publish(TOPIC, "after");
    world.run(200);

    assertThat(reader.texts).endsWith("after");
  }

  private static Batch batch(Node author, long run, long number, String text) {
    return batch(author, author, run, number, text);
  }

  private static Batch batch(Node signer, Node author, long run, long number, String text) {
    return Batch.signed(
        GossipWorld.NETWORK,
        new LogId(author.id, run),
        number,
        number,
        1_000 + run,
        TOPIC,
        List.of(Bytes.wrap(text.getBytes(UTF_8))),
        digest -> GossipWorld.signature(signer.id, digest));
  }

  @Test
  void whoBringsVeryManyLogsKeepsNoFurtherOneFromBeingHeard() {
    Wire wire = world.connect(alice, bob);
    Reader reader = bob.subscribe(TOPIC);
    for (int run = 0; run < 4_096; run++) {
      bob.receives(wire, batch(carol, run, 1, "carol's"));
      world.run(1);
    }

    alice.publish(TOPIC, "alice's");
    world.run(1_000);

    assertThat(reader.texts).contains("alice's");
  }

  @Test
  void whoNamesVeryManyLogsKeepsNobodyFromFetchingOthers() {
    alice.publish(TOPIC, "1", "2");
    world.run(20_000);
    Wire talker = world.connect(carol, bob);
    Reader reader = bob.subscribe(TOPIC, true);
    for (int run = 0; run < RepairScheduler.NAMED_MAX; run += LogRange.RANGES_MAX) {
      bob.receives(
          talker,
          new HaveBatchesMessage(logs(run).map(log -> new LogRange(log, 1, 1)).toList()));
    }

    world.connect(alice, bob);
    world.run(300);
    assertThat(bob.gauge("journal")).isOne();

    world.run(2_000);
    assertThat(reader.texts).containsExactly("1", "2");
  }

  private Stream<LogId> logs(int from) {
    return IntStream.range(from, from + LogRange.RANGES_MAX)
        .mapToObj(run -> new LogId(carol.id, run));
  }

  @Test
  void aPeerWithWhomVeryManyLogsWereSharedIsStillAskedForNewOnes() {
    Wire wire = world.connect(alice, bob);
    Reader reader = bob.subscribe(TOPIC);
    for (int i = 0; i < 20; i++) {
      bob.receives(wire, new StopPushMessage(logs(i * LogRange.RANGES_MAX).toList()));
    }

    alice.publish(
        TOPIC, List.of(Bytes.wrap(new byte[2 * BatchSender.TRIAL_MAX]))); // it is only announced
    world.run(3_000);

    assertThat(reader.texts).hasSize(1);
  }

  @Test
  @Tag("timed")
  void whoAsksForTheSameAThousandTimesAtOnceHoldsNobodyUp() {
    Wire wire = world.connect(alice, bob);
    for (int i = 1; i < BatchSender.WANTED_MAX; i++) {
      alice.receives(wire, batch(bob, 7, i, "text"));
    }
    world.run(1_000);
    LogRange all = new LogRange(new LogId(bob.id, 7), 1, BatchSender.WANTED_MAX);
    WantBatchesMessage want =
        new WantBatchesMessage(Collections.nCopies(LogRange.RANGES_MAX, all), false);

    assertTimeout(Duration.ofSeconds(10), () -> {
      for (int i = 0; i < 100; i++) {
        alice.receives(wire, want);
      }
    });
  }

  @Test
  void anAuthorWhoLeapsAheadHoldsNobodyUp() {
    Wire wire = world.connect(alice, bob);
    Reader reader = bob.subscribe(TOPIC);
    bob.receives(wire, batch(alice, 7, 1, "1"));
    world.run(10);
    bob.receives(wire, batch(alice, 7, 1L << 60, "far ahead"));
    world.run(10_000);

    assertThat(reader.texts).containsExactly("1", "far ahead");
    assertThat(reader.gaps).hasSize(1);
  }

  @Test
  void whoWasAwayGetsWhatWasSaidMeanwhile() {
    world.connect(alice, bob);
    Wire wire = world.connect(bob, carol);
    Reader reader = carol.subscribe(TOPIC);
    world.run(1_000);
    alice.publish(TOPIC, "1");
    world.run(1_000);
    wire.cut();
    for (int i = 2; i < 100; i++) {
      alice.publish(TOPIC, String.valueOf(i));
      world.run(500);
    }

    world.connect(bob, carol);
    world.run(2_000);

    assertThat(reader.texts)
        .containsExactlyElementsOf(
            IntStream.range(1, 100).mapToObj(String::valueOf).toList());
  }

  @Test
  void whoWasAwayForLongGetsEverythingThoughTheTalkGoesOn() {
    world.connect(alice, bob);
    Wire wire = world.connect(bob, carol);
    Reader reader = carol.subscribe(TOPIC);
    world.run(1_000);
    alice.publish(TOPIC, "before");
    world.run(1_000);
    wire.cut();
    for (int i = 0; i < 3 * LogState.WINDOW; i++) {
      alice.publish(TOPIC, "meanwhile");
      world.run(10);
    }

    world.connect(bob, carol);
    for (int i = 0; i < 100; i++) {
      alice.publish(TOPIC, "after");
      world.run(100);
    }
    world.run(10_000);

    assertThat(reader.texts).hasSize(1 + 3 * LogState.WINDOW + 100);
    assertThat(reader.gaps).isEmpty();
  }

  @Test
  void anotherInstanceHearsEverythingAfterItHasTakenThisOneForGone() {
    Node sibling = world.sibling(alice);
    Reader reader = sibling.subscribe(TOPIC);
    for (int i = 0; i < 30; i++) {
      if (i == 15) {
        sibling.lose(alice);
        sibling.meet(alice);
      }
      alice.publish(TOPIC, List.of(Bytes.wrap(new byte[50_000])));
      world.run(1_000);
      alice.meet(sibling);
    }
    world.run(1_000);

    assertThat(reader.texts).hasSize(30);
  }

  @Test
  void whatTheBusLosesBetweenInstancesIsFetched() {
    Node sibling = world.sibling(alice);
    Reader reader = sibling.subscribe(TOPIC);
    for (int i = 0; i < 20; i++) {
      world.lossy = i == 5 ? 1 : 0;
      alice.publish(TOPIC, Collections.nCopies(5, Bytes.wrap(new byte[60_000])));
      for (int half = 0; half < 2; half++) {
        world.run(500);
        alice.meet(sibling);
      }
    }
    world.run(1_000);

    assertThat(reader.texts).hasSize(100);
  }

  @Test
  void aNewcomerHearsWhatIsSaidFromThenOnWhateverTheClocksSay() {
    long year = 365L * 24 * 3_600_000;
    for (long wrong : new long[] {-year, 0, year}) {
      Node author = world.node();
      author.wall += wrong;
      world.connect(author, bob);
      author.publish(TOPIC, "old");
      world.run(5_000);

      Node first = world.node();
      Node second = world.node();
      Reader reader = second.subscribe(TOPIC);
      world.run(100);
      author.publish(TOPIC, "new");
      world.run(5_000);
      world.connect(bob, first);
      world.run(2_000);
      world.connect(first, second);
      world.run(2_000);

      assertThat(reader.texts).as("with a clock that is wrong by " + wrong).containsExactly("new");
    }
  }

  @Test
  void whenTheOneWhoPushesALogGoesAnotherOneTakesOver() {
    world.connect(alice, bob);
    world.connect(alice, carol);
    Node dan = world.node();
    Wire first = world.connect(bob, dan);
    Wire second = world.connect(carol, dan);
    Reader reader = dan.subscribe(TOPIC);
    for (int i = 0; i < 20; i++) {
      alice.publish(TOPIC, "text");
      world.run(200);
    }
    assertThat(dan.count(GossipCounter.RECEIVED)).isLessThan(25);

    first.cut();
    alice.publish(TOPIC, "text");
    world.run(300);
    world.connect(bob, dan);
    world.run(300);
    second.cut();
    alice.publish(TOPIC, "text");
    world.run(300);

    assertThat(reader.texts).hasSize(22);
  }

  @Test
  void aSubscriberWhoPausesIsLateAndLosesNothing() {
    line();
    Reader reader = carol.subscribe(TOPIC);
    reader.pause();
    Bytes text = Bytes.wrap(new byte[10_000]);
    for (int i = 0; i < 600; i++) {
      alice.publish(TOPIC, List.of(text));
      world.run(100);
    }

    reader.resume();
    world.run(1_000);

    assertThat(reader.texts).hasSize(600);
    assertThat(reader.isInOrder()).isTrue();
    assertThat(reader.gaps).isEmpty();
  }

  @Test
  void aSubscriberWhoIsTooSlowForTheJournalIsToldWhatHeHasMissed() {
    Node small = world.node(1 << 20);
    world.connect(alice, small);
    Reader reader = small.subscribe(TOPIC);
    alice.publish(TOPIC, "first");
    world.run(1_000);
    reader.pause();
    for (int i = 0; i < 600; i++) {
      alice.publish(TOPIC, List.of(Bytes.wrap(new byte[10_000])));
      world.run(100);
    }

    reader.resume();
    world.run(1_000);

    assertThat(reader.gaps).hasSize(1);
    Gap gap = reader.gaps.get(0);
    assertThat(gap.reason()).isEqualTo(Gap.Reason.TOO_LATE);
    assertThat(reader.texts.size() + gap.to() - gap.from() + 1).isEqualTo(601);
  }

  @Test
  void aSubscriberWhoIsTooSlowIsToldWhatHeHasMissedThoughNothingFollows() {
    Node small = world.node(1 << 20);
    Reader reader = small.subscribe(TOPIC);
    small.publish(TOPIC, "first");
    world.run(1_000);
    reader.pause();
    for (int i = 0; i < 20; i++) { // more than he may have been given and not taken
      small.publish(TOPIC, List.of(Bytes.wrap(new byte[100_000])));
      world.run(100);
    }
    for (int i = 0; i < 20; i++) {
      small.publish("other", List.of(Bytes.wrap(new byte[100_000])));
      world.run(100);
    }

    reader.resume();
    world.run(1_000);

    assertThat(reader.gaps).hasSize(1);
    assertThat(reader.gaps.get(0).to()).isEqualTo(21);
    assertThat(reader.gaps.get(0).from()).isEqualTo(reader.texts.size() + 1);
  }

  @Test
  void whatNobodyHasAnyMoreIsToldAsAGap() {
    Node small = world.node(1 << 20);
    world.connect(alice, small);
    Wire wire = world.connect(small, carol);
    Reader reader = carol.subscribe(TOPIC);
    alice.publish(TOPIC, "first");
    world.run(1_000);
    wire.cut();
    for (int i = 0; i < 300; i++) {
      alice.publish(TOPIC, List.of(Bytes.wrap(new byte[10_000])));
      world.run(100);
    }

    world.connect(small, carol);
    world.run(10_000);

    assertThat(reader.gaps).hasSize(1);
    Gap gap = reader.gaps.get(0);
    assertThat(gap.reason()).isEqualTo(Gap.Reason.LOST);
    assertThat(gap.from()).isEqualTo(2);
    assertThat(reader.texts.size() + gap.to() - gap.from() + 1).isEqualTo(301);
  }

  @Test
  void aMessageOfTheLargestSizeArrives() {
    line();
    Reader reader = carol.subscribe(TOPIC);

    alice.publish(
        TOPIC,
        List.of(Bytes.wrap(new byte[io.fencewire.protocol.wire.WireLimits.PRIVATE_BODY_MAX])));
    world.run(5_000);

    assertThat(reader.texts).hasSize(1);
  }

  @Test
  void aValidatorKeepsAMessageFromSubscribersAndFromPeers() {
    line();
    bob.validator = question -> question.messages().toString().contains(bad())
        ? ValidationResult.REJECT
        : ValidationResult.ACCEPT;
    Reader atBob = bob.subscribe(TOPIC);
    Reader atCarol = carol.subscribe(TOPIC);

    alice.publish(TOPIC, "good");
    world.run(500);
    alice.publish(TOPIC, "bad");
    world.run(500);
    alice.publish(TOPIC, "good again");
    world.run(6_000);

    assertThat(atBob.texts).containsExactly("good", "good again");
    assertThat(atBob.gaps).isEmpty();
    assertThat(atCarol.texts).containsExactly("good", "good again");
  }

  private static String bad() {
    return Bytes.wrap("bad".getBytes(UTF_8)).toString();
  }

  @Test
  void whatAPeerHasRejectedHereAndThereKeepsNothingElseFromBeingFetched() {
    bob.validator = question -> question.messages().toString().contains(bad())
        ? ValidationResult.REJECT
        : ValidationResult.ACCEPT;
    world.connect(alice, bob);
    Reader reader = carol.subscribe(TOPIC, true);
    for (int i = 1; i <= 60; i++) {
      alice.publish(TOPIC, i % 10 == 0 ? "bad" : "good");
      world.run(10);
    }

    world.connect(bob, carol);
    world.run(15_000);

    assertThat(reader.texts).hasSize(54).containsOnly("good");
    assertThat(reader.gaps).hasSize(5);
  }

  @Test
  void whatIsPublishedHereIsJudgedToo() {
    line();
    alice.validator = question -> question.messages().toString().contains(bad())
        ? ValidationResult.REJECT
        : ValidationResult.ACCEPT;
    Reader reader = carol.subscribe(TOPIC);

    var answers = alice.publish(TOPIC, "good", "bad", "good again");
    world.run(1_000);

    assertThat(answers).hasSize(1);
    assertThat(answers.get(0).numbers()).containsExactly(1L, 0L, 2L);
    assertThat(answers.get(0).problem())
        .isEqualTo("publish on topic 'news' failed validation: REJECT");
    assertThat(reader.texts).containsExactly("good", "good again");
  }

  @Test
  void whatWasLostBeforeABadMessageIsToldAsAGap() {
    Wire wire = world.connect(alice, bob);
    Reader reader = bob.subscribe(TOPIC);
    bob.validator =
        question -> question.first() == 3 ? ValidationResult.REJECT : ValidationResult.ACCEPT;
    for (int number : new int[] {1, 3, 4}) {
      bob.receives(wire, batch(alice, 7, number, String.valueOf(number)));
      world.run(10);
    }
    world.run(10_000);

    assertThat(reader.texts).containsExactly("1", "4");
    assertThat(reader.gaps).containsExactly(new Gap(new LogId(alice.id, 7), 2, 2, Gap.Reason.LOST));
  }

  @Test
  void aLogThatIsRejectedAgainAndAgainIsNotListenedToAnyMore() {
    line();
    int[] asked = {0};
    bob.validator = question -> {
      asked[0]++;
      return ValidationResult.REJECT;
    };
    for (int i = 0; i < 100; i++) {
      alice.publish(TOPIC, "bad");
      world.run(100);
    }

    assertThat(asked[0]).isEqualTo(LogState.REJECTED_MAX);
    assertThat(bob.count(GossipCounter.MUTED)).isPositive();
  }

  @Test
  void aForgedBatchIsWorthNothingAndTheTrueOneIsHeard() {
    Wire wire = world.connect(alice, bob);
    Reader reader = bob.subscribe(TOPIC);
    Batch forged = Batch.signed(
        GossipWorld.NETWORK,
        new LogId(alice.id, 7),
        1,
        1,
        5,
        TOPIC,
        List.of(Bytes.wrap("forged".getBytes(UTF_8))),
        digest -> GossipWorld.signature(bob.id, digest));

    bob.receives(wire, forged);
    world.run(10);
    bob.receives(wire, batch(alice, 7, 1, "true"));
    world.run(10);

    assertThat(reader.texts).containsExactly("true");
    assertThat(bob.count(GossipCounter.FORGED)).isEqualTo(1);
  }

  @Test
  void whoWritesInTheNameOfAnotherKeepsNothingOfHisFromBeingHeard() {
    Wire forger = world.connect(carol, bob);
    Wire wire = world.connect(alice, bob);
    Reader reader = bob.subscribe(TOPIC);
    for (int i = 1; i <= 50; i++) {
      bob.receives(forger, batch(carol, alice, 7, i, "forged"));
      bob.receives(wire, batch(alice, 7, i, "true"));
      world.run(10);
    }

    assertThat(reader.texts).hasSize(50).containsOnly("true");
  }

  @Test
  void whatGetsLostOnItsWayToASocketArrivesAllTheSame() {
    line();
    world.listConnections();
    world.lossy = 0.1;
    world.lostTurns = 0.02;
    Reader reader = carol.subscribe(TOPIC);
    for (int i = 0; i < 300; i++) {
      alice.publish(TOPIC, "text");
      world.run(i % 30 == 29 ? 20_000 : 50); // the last one of a burst has nobody behind it
      assertThat(reader.texts).hasSizeGreaterThanOrEqualTo((i + 1) / 30 * 30);
    }

    assertThat(reader.texts).hasSize(300);
    assertThat(reader.isInOrder()).isTrue();
  }

  @Test
  void whatAServerHasNoRoomForComesLater() {
    line();
    world.queueBytes = 20_000;
    world.nanosPerByte = 10_000; // 100 KB a second
    Reader reader = carol.subscribe(TOPIC);

    for (int i = 0; i < 100; i++) {
      alice.publish(TOPIC, List.of(Bytes.wrap(new byte[1_000])));
    }
    world.run(3_000);

    assertThat(reader.texts).hasSize(100);
    assertThat(reader.isInOrder()).isTrue();
    assertThat(alice.count(GossipCounter.REFUSED)).isPositive();
  }

  @Test
  void whoSaysThatHeHasSomethingAndDoesNotGiveItHoldsNobodyUp() {
    Node miser = world.node();
    world.misers.add(miser);
    world.connect(alice, miser);
    world.connect(alice, bob);
    for (int i = 0; i < 10; i++) {
      alice.publish(TOPIC, "text");
      world.run(100);
    }
    world.connect(miser, carol);
    Reader reader = carol.subscribe(TOPIC, true);
    world.run(300);
    world.connect(bob, carol);
    for (int i = 0; i < 50; i++) {
      miser.publish("chat", "he goes on talking");
      world.run(100);
    }

    assertThat(reader.texts).hasSize(10);
  }

  @Test
  void whoSaysThatHeHasMuchAndDoesNotGiveItIsAskedOnce() {
    Node miser = world.node();
    world.misers.add(miser);
    world.connect(alice, miser);
    world.connect(alice, bob);
    for (int i = 0; i < 50 * RepairScheduler.ASKED_MAX; i++) {
      alice.publish(TOPIC, "text");
      world.run(10);
    }
    world.connect(miser, carol);
    Reader reader = carol.subscribe(TOPIC, true);
    world.run(300);

    world.connect(bob, carol);
    world.run(15_000);

    assertThat(reader.texts).hasSize(50 * RepairScheduler.ASKED_MAX);
  }

  @Test
  void whatNobodyHasAtThisMomentIsWaitedFor() {
    bob.receives(world.connect(alice, bob), batch(alice, 7, 1, "1"));
    Reader reader = carol.subscribe(TOPIC);
    carol.receives(world.connect(world.node(), carol), batch(alice, 7, 2, "2"));
    world.run(1_000);
    assertThat(reader.texts).isEmpty();

    world.connect(bob, carol);
    world.run(1_000);

    assertThat(reader.texts).containsExactly("1", "2");
    assertThat(reader.gaps).isEmpty();
  }

  @Test
  void whatAPeerIsStillJudgingIsWaitedFor() {
    line();
    Reader reader = carol.subscribe(TOPIC);
    bob.judgingNanos = 8_000_000_000L;
    alice.publish(TOPIC, "1");
    world.run(100);
    bob.judgingNanos = 100_000;
    alice.publish(TOPIC, "2");
    world.run(3_000);
    assertThat(reader.texts).isEmpty();

    world.run(7_000);

    assertThat(reader.texts).containsExactly("1", "2");
    assertThat(reader.gaps).isEmpty();
  }

  @Test
  void whatIsStillBeingCheckedIsNotGivenUpWithWhatIsLost() {
    Wire wire = world.connect(alice, bob);
    Reader reader = bob.subscribe(TOPIC);
    bob.receives(wire, batch(alice, 7, 1, "1"));
    world.run(10);
    bob.judgingNanos = 20_000_000_000L;
    bob.receives(wire, batch(alice, 7, 2, "2"));
    bob.judgingNanos = 100_000;
    bob.receives(wire, batch(alice, 7, 4, "4"));
    world.run(30_000);

    assertThat(reader.texts).containsExactly("1", "2", "4");
    assertThat(reader.gaps).containsExactly(new Gap(new LogId(alice.id, 7), 3, 3, Gap.Reason.LOST));
  }

  /** As those of snarkOS are. */
  @Test
  void aPeerWithoutExtensionsGetsTransactionsOnceAndNothingElse() {
    Node plain = world.node().plain();
    world.listConnections();
    alice.keepsSent = true;
    bob.keepsSent = true;
    world.connect(alice, plain);
    world.connect(bob, plain);
    world.connect(alice, bob);
    Reader reader = plain.subscribe("transactions");
    Reader atBob = bob.subscribe("transactions");

    alice.publish("transactions", "1");
    alice.publish(TOPIC, "news");
    world.run(12_000);
    plain.publish("transactions", "2");
    world.run(1_000);

    assertThat(reader.texts).containsExactly("1", "2");
    assertThat(atBob.texts).containsExactly("1", "2");
    assertThat(alice.sent)
        .filteredOn(UnconfirmedTransaction.class::isInstance)
        .hasSizeLessThanOrEqualTo(1);
    assertThat(plain.received).hasOnlyElementsOfType(UnconfirmedTransaction.class);
  }

  @Test
  void whatAnApplicationPublishesThatNobodyHadJudgedIsPassedOnAndNotDeliveredAgain() {
    Node plain = world.node().plain();
    world.connect(alice, plain);
    Wire wire = world.connect(alice, world.node().plain());
    Reader reader = alice.subscribe("transactions");
    alice.validator = question -> ValidationResult.UNJUDGED;
    alice.receives(wire, TopicMessage.of("transactions", Bytes.wrap("1".getBytes(UTF_8))));
    world.run(1_000);
    assertThat(plain.received).isEmpty();

    alice.publish("transactions", "1");
    alice.publish("transactions", "1");
    world.run(1_000);

    assertThat(plain.received).hasSize(1);
    assertThat(reader.texts).containsExactly("1");
  }

  @Test
  void ofTransactionsPublishedTogetherThoseAloneComeAgainForWhichThereWasNoRoom() {
    Node aleo = world.node().aleo();
    Node plain = world.node().aleo();
    world.connect(aleo, plain);
    world.queueBytes = 2_000;
    world.nanosPerByte = 10_000;

    aleo.publish("transactions", transactions(100));
    world.run(10_000);

    assertThat(plain.received).hasSize(100).doesNotHaveDuplicates();
  }

  private static List<Bytes> transactions(int count) {
    return IntStream.range(0, count)
        .mapToObj(number -> Bytes.wrap(Arrays.copyOf(new byte[] {(byte) number}, 100)))
        .toList();
  }

  @Test
  void whatWasPublishedWhileThereWasNoPeerGoesToTheFirstWithoutExtensions() {
    Node aleo = world.node().aleo();
    aleo.publish("transactions", transactions(2));
    world.run(60_000);
    Node first = world.node().aleo();
    world.connect(aleo, first);
    world.run(60_000);
    Node second = world.node().aleo();
    world.connect(aleo, second);
    world.run(1_000);

    assertThat(first.received).hasSize(2);
    assertThat(second.received).isEmpty();
  }

  @Test
  void nobodyIsWaitedForWhoHasHadATransactionThatIsPublishedAgain() {
    Node aleo = world.node().aleo();
    world.connect(aleo, world.node().aleo());
    aleo.publish("transactions", transactions(1));
    world.run(1_000);
    aleo.publish("transactions", transactions(1));
    world.run(1_000);

    assertThat(aleo.unheard()).isZero();
  }

  @Test
  void whatAPeerNeverTakesIsKeptForOthersAndNotTriedAgain() {
    Node aleo = world.node().aleo();
    Node old = world.node().aleo();
    world.connect(aleo, old);
    world.sizeMax = 50;
    aleo.publish("transactions", transactions(1));
    world.run(60_000);
    assertThat(aleo.count(GossipCounter.REFUSED)).isEqualTo(1);

    world.sizeMax = Integer.MAX_VALUE;
    Node other = world.node().aleo();
    world.connect(aleo, other);
    world.run(1_000);

    assertThat(old.received).isEmpty();
    assertThat(other.received).hasSize(1);
  }

  @Test
  void aTransactionThatComesInALogWhileItIsStillJudgedIsPassedOnOnce() {
    Node plain = world.node().plain();
    world.connect(alice, plain);
    world.connect(alice, bob);
    Wire wire = world.connect(alice, world.node().plain());
    Reader reader = alice.subscribe("transactions");
    alice.judgingNanos = 1_000_000_000L;
    alice.receives(wire, TopicMessage.of("transactions", Bytes.wrap("1".getBytes(UTF_8))));
    alice.judgingNanos = 100_000;

    bob.publish("transactions", "1");
    world.run(3_000);

    assertThat(reader.texts).containsExactly("1");
    assertThat(plain.received).hasSize(1);
  }

  @Test
  void whoWasToldOfAGapIsNotToldAgainWhenHeSubscribesAnew() {
    line();
    Reader reader = bob.subscribe(TOPIC);
    alice.publish(TOPIC, "1");
    world.run(1_000);
    bob.validator = question -> ValidationResult.EXPIRED;
    alice.publish(TOPIC, "2");
    world.run(1_000);

    reader.attach();
    world.run(1_000);

    assertThat(reader.gaps).hasSize(1);
  }

  @Test
  void aTransactionOfAPeerWithoutExtensionsIsNewToWhoHasJustCome() {
    Node plain = world.node().plain();
    world.connect(plain, alice);
    world.run(40_000);
    Node late = world.node();
    Reader reader = late.subscribe("transactions");
    world.run(100);

    plain.publish("transactions", "1");
    world.run(1_000);
    world.connect(alice, late);
    world.run(1_000);

    assertThat(reader.texts).containsExactly("1");
  }

  @Test
  void howeverMuchPeersWithoutExtensionsSayWeSayNoMoreThanOursBear() {
    world.connect(alice, bob);
    Reader transactions = bob.subscribe("transactions");
    Reader news = bob.subscribe(TOPIC);
    int kib = 64;
    for (int peer = 0; peer < 4; peer++) {
      Node plain = world.node().plain();
      world.connect(plain, alice);
      for (int i = 0; i < 32; i++) {
        plain.publish("transactions", peer + " " + i + " ".repeat(kib * 1024));
      }
    }
    world.run(500);
    alice.publish(TOPIC, "news");
    world.run(500);

    assertThat(transactions.texts.size() * kib)
        .isBetween(Batch.AUTHOR_KIB_PER_SECOND / 4, Batch.AUTHOR_KIB_PER_SECOND * 7 / 8);
    assertThat(news.texts).containsExactly("news");
  }

  @Test
  void inAnAleoNetworkNobodyBlamesUsForWhatPeersSaySoAllOfItIsHeard() {
    Node aleo = world.node().aleo();
    Wire wire = world.connect(aleo, world.node().aleo());
    Reader reader = aleo.subscribe("transactions");
    for (int i = 0; i < 20; i++) {
      Bytes id = Bytes.wrap(Arrays.copyOf(new byte[] {(byte) i}, 32));
      aleo.receives(wire, new UnconfirmedTransaction(id, Bytes.wrap(new byte[1024 * 1024])));
    }
    for (int i = 0; i < 20; i++) {
      world.run(100);
    }

    assertThat(reader.texts).hasSize(20);
  }

  @Test
  void aValidatorThatDoesNotAnswerIsAskedOnceMore() {
    line();
    Reader reader = bob.subscribe(TOPIC);
    List<ValidationResult> answers = new ArrayList<>(List.of(
        ValidationResult.EXPIRED,
        ValidationResult.ACCEPT,
        ValidationResult.EXPIRED,
        ValidationResult.EXPIRED,
        ValidationResult.ACCEPT));
    bob.validator = question -> answers.remove(0);
    for (String text : List.of("1", "2", "3")) {
      alice.publish(TOPIC, text);
      world.run(1_000);
    }

    assertThat(reader.texts).containsExactly("1", "3");
    assertThat(reader.gaps).hasSize(1);
  }

  @Test
  void whatNoValidatorHasJudgedIsToldAsAGapThoughNothingFollows() {
    line();
    Reader reader = bob.subscribe(TOPIC);
    alice.publish(TOPIC, "1");
    world.run(1_000);
    bob.validator = question -> ValidationResult.EXPIRED;

    alice.publish(TOPIC, "2", "3");
    world.run(1_000);

    assertThat(reader.texts).containsExactly("1");
    assertThat(reader.gaps).hasSize(1);
    assertThat(reader.gaps.get(0).from()).isEqualTo(2);
    assertThat(reader.gaps.get(0).to()).isEqualTo(3);
  }

  @Test
  void whoSubscribesWhileTheFirstMessageIsStillJudgedHearsIt() {
    world.connect(alice, bob);
    bob.judgingNanos = 1_000_000_000L;
    alice.publish(TOPIC, "1");
    world.run(100);
    bob.judgingNanos = 100_000;
    alice.publish(TOPIC, "2");
    world.run(100);

    Reader reader = bob.subscribe(TOPIC);
    world.run(3_000);

    assertThat(reader.texts).containsExactly("1", "2");
  }

  @Test
  void aWordOfASubscriberThatComesTwiceChangesNothing() {
    Reader reader = alice.subscribe(TOPIC);
    reader.attach();
    alice.publish(TOPIC, "1");
    world.run(10);

    reader.repeatFirstWord();
    alice.publish(TOPIC, "2");
    world.run(10);

    assertThat(reader.texts).containsExactly("1", "2");
    assertThat(reader.strays).isZero();
  }

  @Test
  void whoUsuallyBringsALogFirstIsNotStoppedForOnceBeingSecond() {
    world.connect(alice, bob);
    Node dan = world.node();
    world.connect(bob, dan);
    Wire other = world.connect(carol, dan);
    Reader reader = dan.subscribe(TOPIC);
    alice.publish(TOPIC, "1");
    world.run(2_000);
    bob.keepsSent = true;
    alice.publish(TOPIC, "2");
    while (bob.sent.stream().noneMatch(Batch.class::isInstance)) {
      world.run(1);
    }
    dan.receives(
        other, bob.sent.stream().filter(Batch.class::isInstance).findFirst().orElseThrow());
    world.run(2_000);

    alice.publish(TOPIC, "3");
    world.run(200);

    assertThat(dan.count(GossipCounter.DUPLICATES)).isEqualTo(1);
    assertThat(reader.texts).containsExactly("1", "2", "3");
  }

  @Test
  void whatIsPublishedWaitsWhileNoPeerTakesItWhateverOtherInstancesTake() {
    world.nanosPerByte = 100_000; // 10 KB a second
    Node small = world.node(1 << 20);
    world.sibling(small);
    world.connect(small, alice);
    List<List<?>> answers = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      answers.add(small.publish(TOPIC, List.of(Bytes.wrap(new byte[10_000]))));
    }
    world.run(100);

    long told = answers.stream().filter(answer -> !answer.isEmpty()).count();

    assertThat(told).isBetween(40L, 110L);
    assertThat(small.count(GossipCounter.EXPIRED)).isZero();
  }

  @Test
  void whatHasWaitedTooLongIsLeftOutHoweverMuchItIs() {
    world.nanosPerByte = 1_000_000_000;
    Node small = world.node(1 << 20);
    Wire wire = world.connect(small, alice);
    for (int i = 0; i < 100; i++) {
      small.publish(TOPIC, List.of(Bytes.wrap(new byte[10_000])));
    }
    for (int i = 0; i < 50_000; i++) {
      small.publish(TOPIC, "text");
    }
    world.run(6_000);

    wire.cut();
    var answers = small.publish(TOPIC, "last");
    world.run(1_000);

    assertThat(answers).hasSize(1);
    assertThat(small.gauge("waiting")).isZero();
  }

  @Test
  void twentyAuthorsAreHeardByAllWhileLinksAreCut() {
    GossipWorld crowd = new GossipWorld(5);
    crowd.crowd(50, 8);
    List<Reader> readers =
        crowd.nodes.stream().map(node -> node.subscribe(TOPIC)).toList();
    crowd.run(1_000);
    for (int second = 0; second < 10; second++) {
      for (int tenth = 0; tenth < 10; tenth++) {
        for (int author = 0; author < 20; author++) {
          crowd.nodes.get(author).publish(TOPIC, second + "." + tenth);
        }
        crowd.run(100);
      }
      if (second % 3 == 2) {
        crowd.shake(0.2);
      }
    }
    crowd.run(5_000);

    assertThat(readers).allSatisfy(reader -> {
      assertThat(reader.texts).hasSize(2_000);
      assertThat(reader.isInOrder()).isTrue();
      assertThat(reader.gaps).isEmpty();
    });
    long copies = crowd.nodes.stream().mapToLong(node -> node.batches).sum();
    assertThat(copies / (2_000.0 * 49)).isLessThan(1.3);
  }

  @Test
  void behindWhoeverSaysMuchASlowPeerHearsTheOthers() {
    world.nanosPerByte = 1_000; // 1 MB a second
    world.connect(alice, bob);
    world.connect(bob, carol);
    Reader reader = carol.subscribe(TOPIC);
    Reader much = carol.subscribe("much");
    world.run(2_000);
    for (int i = 0; i < 1_000; i++) {
      bob.publish("much", List.of(Bytes.wrap(new byte[10_000])));
    }

    alice.publish(TOPIC, "a word");
    world.run(1_500);
    assertThat(reader.texts).containsExactly("a word");
    assertThat(much.texts).hasSizeLessThan(500);
    world.run(20_000);

    assertThat(much.texts).hasSize(1_000);
    assertThat(much.isInOrder()).isTrue();
  }

  @Test
  void whatIsPublishedFasterThanPeersBearWaitsAndIsNotLost() {
    world.nanosPerByte = 1;
    world.connect(alice, bob);
    Reader reader = bob.subscribe(TOPIC);
    world.run(1_000);
    List<Bytes> many = Collections.nCopies(32, Bytes.wrap(new byte[1024]));
    int messages = 3 * Batch.AUTHOR_KIB_PER_SECOND / 2;
    for (int i = 0; i < messages / many.size(); i++) {
      alice.publish(TOPIC, many);
      world.run(i % 64 == 0 ? 5 : 0); // so that the burst does not fill the queue
    }

    world.run(200);
    assertThat(reader.texts.size()).isLessThan(messages);
    world.run(3_000);

    assertThat(reader.texts.size()).isEqualTo(messages);
  }

  @Test
  void longMessagesAreNotWrittenFasterThanPeersTakeThem() {
    world.nanosPerByte = 100; // 10 MB a second
    Node author = world.node(4 << 20);
    Reader reader = world.node(4 << 20).subscribe(TOPIC);
    world.connect(author, reader.node);
    world.run(1_000);

    for (int i = 0; i < 300; i++) {
      author.publish(TOPIC, List.of(Bytes.wrap(new byte[100_000])));
    }
    world.run(5_000);

    assertThat(reader.texts).hasSize(300);
    assertThat(reader.gaps).isEmpty();
  }

  @Test
  void longMessagesAreNotWrittenFasterThanPeersAskForThem() {
    world.nanosPerByte = 100;
    Node author = world.node(4 << 20);
    author.publish(TOPIC, "first");
    List<Reader> readers = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      Node peer = world.node(4 << 20);
      readers.forEach(reader -> world.connect(reader.node, peer));
      readers.add(peer.subscribe(TOPIC));
      world.connect(author, peer); // it is told of the log, and not sent it by itself
    }
    world.run(1_000);

    for (int i = 0; i < 300; i++) {
      author.publish(TOPIC, List.of(Bytes.wrap(new byte[100_000])));
    }
    world.run(15_000);

    assertThat(readers).allSatisfy(reader -> assertThat(reader.gaps).isEmpty());
    assertThat(readers).allSatisfy(reader -> assertThat(reader.texts).hasSize(301));
  }

  @Test
  void whoWantsNothingOfAnAuthorKeepsHimFromWritingForAMomentOnly() {
    Node author = world.node(1 << 20);
    Node peer = world.node();
    peer.validator = question -> ValidationResult.REJECT;
    world.connect(author, peer);
    world.run(1_000);
    for (int i = 0; i < LogState.REJECTED_MAX; i++) {
      author.publish(TOPIC, "bad");
      world.run(100);
    }
    author.wires().toList().forEach(Wire::cut);
    world.connect(author, peer); // from now on it is told, and does not ask

    List<List<?>> answers = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      answers.add(author.publish(TOPIC, List.of(Bytes.wrap(new byte[10_000]))));
    }
    world.run(4_900);

    assertThat(answers).noneMatch(List::isEmpty);
  }

  @Test
  void aNewcomerFarAwayHearsWithinSecondsWhatIsNewInALongLog() {
    world.delayMaxNanos = 200_000_000;
    for (int i = 0; i < 20_000; i++) {
      alice.publish(TOPIC, "old");
      world.run(i % 20 == 0 ? 10 : 0);
    }
    world.run(60_000);

    Reader reader = world.node().subscribe(TOPIC);
    world.connect(alice, reader.node);
    world.run(1_000);
    alice.publish(TOPIC, "new");
    world.run(10_000);

    assertThat(reader.texts).containsExactly("new");
  }

  @Test
  void behindWhoeverSaysLongThingsASlowPeerHearsTheOthers() {
    world.connect(alice, bob);
    Reader reader = bob.subscribe("short");
    world.run(1_000);
    world.nanosPerByte = 1_000; // 1 MB a second
    for (int i = 0; i < 100; i++) {
      alice.publish("long", List.of(Bytes.wrap(new byte[120_000])));
    }

    for (int i = 0; i < 5; i++) {
      world.run(1_000);
      alice.publish("short", "text");
    }
    world.run(1_000);

    assertThat(reader.texts).hasSize(5);
  }

  @Test
  void whoCatchesUpForMinutesHearsNothingOldAsIfItWereNew() {
    String text = "old".repeat(30_000);
    for (int i = 0; i < 300; i++) {
      alice.publish(TOPIC, text);
      world.run(10);
    }
    world.run(10_000);
    world.nanosPerByte = 4_000; // 250 KB a second
    Reader reader = world.node().subscribe(TOPIC);
    world.connect(alice, reader.node);
    world.run(150_000);

    alice.publish(TOPIC, "new");
    world.run(1_000);

    assertThat(reader.texts).hasSize(1).containsExactly("new");
  }

  @Test
  void whoFindsHisFirstPeerLateHearsNothingOldAsIfItWereNew() {
    alice.publish(TOPIC, "old");
    world.run(1_000);
    Reader reader = world.node().subscribe(TOPIC);
    world.run(60_000);
    alice.publish(TOPIC, "new");

    world.connect(alice, reader.node);
    world.run(3_000);

    assertThat(reader.texts).containsExactly("new");
  }

  @Test
  void whatIsLostBeforeTheFirstMessageThatASubscriberHearsIsToldAsAGap() {
    Wire wire = world.connect(alice, bob);
    Reader early = bob.subscribe(TOPIC);
    bob.receives(wire, batch(alice, 7, 1, "1").aged(1_000));
    world.run(60_000);
    Reader late = bob.subscribe(TOPIC);

    bob.receives(wire, batch(alice, 7, 3, "3"));
    world.run(10_000);

    assertThat(List.of(early, late)).allSatisfy(reader -> {
      assertThat(reader.texts).containsExactly("3");
      assertThat(reader.gaps)
          .containsExactly(new Gap(new LogId(alice.id, 7), 2, 2, Gap.Reason.LOST));
    });
  }

  @Test
  void theLastWordOfAnAuthorIsFoundHoweverLongNothingArrived() {
    line();
    world.listConnections();
    Reader reader = carol.subscribe(TOPIC);
    alice.publish(TOPIC, "1");
    world.run(1_000);
    world.lossy = 1;
    alice.publish(TOPIC, "2");
    world.run(50_000);

    world.lossy = 0;
    world.run(50_000);

    assertThat(reader.texts).containsExactly("1", "2");
  }

  @Test
  void whatAServerHasNoRoomForIsTriedLessAndLessOften() {
    Node aleo = world.node().aleo();
    Node plain = world.node().aleo();
    world.connect(aleo, plain);
    world.queueBytes = Long.MIN_VALUE;
    aleo.publish("transactions", transactions(100));
    world.run(10_000);
    assertThat(aleo.count(GossipCounter.REFUSED)).isLessThan(100 * 20);

    world.queueBytes = 256 * 1024;
    world.run(1_100);

    assertThat(plain.received).hasSize(100);
  }

  @Test
  void aTransactionThatIsPublishedHereDoesNotGoBackToWhoeverHasSentItBefore() {
    Node sender = world.node().plain();
    Wire wire = world.connect(alice, sender);
    Node other = world.node().plain();
    world.connect(alice, other);
    alice.validator = question -> ValidationResult.UNJUDGED;
    alice.receives(wire, TopicMessage.of("transactions", Bytes.wrap("1".getBytes(UTF_8))));
    world.run(1_000);
    alice.judgingNanos = 1_000_000_000L;
    alice.receives(wire, TopicMessage.of("transactions", Bytes.wrap("2".getBytes(UTF_8))));
    alice.judgingNanos = 100_000;

    alice.publish("transactions", "1");
    alice.publish("transactions", "2");
    world.run(3_000);

    assertThat(other.received).hasSize(2);
    assertThat(sender.received).isEmpty();
  }

  @Test
  void aPeerThatCatchesUpSlowlyDoesNotHoldBackAPublish() {
    Node author = world.node(1 << 20);
    for (int i = 0; i < 90; i++) {
      author.publish(TOPIC, List.of(Bytes.wrap(new byte[10_000])));
    }
    world.run(10_000);
    world.nanosPerByte = 60_000; // a minute for the backlog
    bob.subscribe(TOPIC, true);
    world.connect(author, bob);

    author.publish(TOPIC, "new");
    world.run(3_000);

    assertThat(author.count(GossipCounter.PUBLISHED)).isEqualTo(91);
  }

  @Test
  void whatWasPublishedBeforeThereWasAPeerIsKeptUntilTheFirstHasAskedForIt() {
    Node author = world.node(1 << 20);
    for (int i = 0; i < 60; i++) {
      author.publish(TOPIC, List.of(Bytes.wrap(new byte[10_000])));
    }
    world.run(10_000);
    Reader reader = bob.subscribe(TOPIC, true);

    world.connect(author, bob);
    for (int i = 0; i < 100; i++) {
      author.publish(TOPIC, List.of(Bytes.wrap(new byte[10_000])));
    }
    world.run(5_000);

    assertThat(reader.texts).hasSize(160);
  }
}
