package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.journal.ForgetfulDisk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A publish waits for slow peers. It fails only if it would evict an own message that none has. */
class SlowPeerPublishTest {
  private static final int MIB = 1 << 20;
  private static final int SIZE = 20_000;

  /** An author with a cache of 1 MiB, and its peer. A size of 0 means no folder. */
  private static final class Pair {
    final GossipWorld world;
    final Node author;
    final Node peer;
    final List<List<Published>> answers = new ArrayList<>();

    Pair(long seed, long authorKeep, long peerKeep) {
      world = new GossipWorld(seed);
      world.measuresLinks = true;
      world.listConnections();
      author = authorKeep == 0 ? world.node(MIB) : world.node(MIB).storing(authorKeep);
      peer = peerKeep == 0 ? world.node() : world.node().storing(peerKeep);
      world.connect(author, peer);
      world.run(3_000);
    }

    /** The author hears of no progress, so its window stays full. */
    void stall() {
      author.losesInput = true;
    }

    void resume() {
      author.losesInput = false;
      world.nanosPerByte = 8;
      world.run(60_000);
    }

    void publish(String topic, int count, int size) {
      for (int i = 0; i < count; i++) {
        answers.add(author.publish(topic, "x".repeat(size)));
        world.run(5);
      }
    }

    /** One command, which gossip gets so many seconds after the call. */
    void burst(int count, int size, long lateSeconds) {
      List<Published> answer = new ArrayList<>();
      answers.add(answer);
      Publish command = new Publish(
          TOPIC,
          Collections.nCopies(count, Bytes.wrap(new byte[size])),
          world.now() + (5 - lateSeconds) * 1_000_000_000,
          List.of(),
          "",
          false);
      author.turn(() -> author.gossip.publish(command, author.wallMillis(), answer::add));
    }

    int published() {
      return (int) answers.stream()
          .flatMap(List::stream)
          .flatMap(answer -> answer.numbers().stream())
          .filter(number -> number != 0)
          .count();
    }

    Reader replay(String topic) {
      Reader replay = peer.subscribe(topic, true);
      world.run(30_000);
      return replay;
    }
  }

  private static long heardOrReported(Reader reader) {
    return reader.texts.size()
        + reader.gaps.stream().mapToLong(gap -> gap.to() - gap.from() + 1).sum();
  }

  @Test
  void withAFolderAllPublishesWaitAndThenSucceed() {
    Pair pair = new Pair(1, 64 * MIB, 0);
    pair.stall();

    pair.publish(TOPIC, 200, SIZE);

    pair.world.run(2_900);
    assertThat(pair.published()).isLessThan(MIB / SIZE);
    pair.world.run(2_200);
    assertThat(pair.published()).isEqualTo(200);
    assertThat(pair.author.gauge("journal_bytes")).isLessThanOrEqualTo(MIB);
    pair.resume();
    assertThat(pair.replay(TOPIC).texts).hasSize(200);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3 * MIB})
  void theyFillTheStoreAndEvictNothing(int keep) {
    Pair pair = new Pair(1, keep, 0);
    pair.stall();

    pair.publish(TOPIC, 200, SIZE);
    pair.world.run(5_100);

    int room = Math.max(MIB, keep) / SIZE;
    assertThat(pair.published()).isBetween(room * 9 / 10, room);
    assertThat(pair.author.gauge("waiting")).as("expired publishes").isZero();
    assertThat(pair.answers).allMatch(answer -> answer.size() == 1);
    Reader own = pair.author.subscribe(TOPIC, true);
    pair.world.run(10_000);
    assertThat(own.texts).hasSize(pair.published());
  }

  @Test
  void slowSigningFailsNoPublish() {
    Pair pair = new Pair(1, 64 * MIB, 0);
    pair.author.signsInTurn = () -> false;
    pair.author.judgingNanos = 300_000_000;
    pair.stall();

    pair.publish(TOPIC, 150, SIZE);
    pair.world.run(15_000);

    assertThat(pair.published()).isEqualTo(150);
  }

  @Test
  void aLateCommandIsWrittenUnlessItsCallerMayHaveGivenUp() {
    Pair pair = new Pair(1, 0, 0);

    pair.burst(2, SIZE, 29);
    pair.burst(1, SIZE, 8);
    pair.world.run(100);

    assertThat(pair.published()).isEqualTo(1);
    assertThat(pair.answers).allMatch(answer -> answer.size() == 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, SIZE, 128 * 1024})
  void aBurstThatIsLargerThanTheCacheArrives(int size) {
    Pair pair = new Pair(1, 0, 0);
    Reader live = pair.peer.subscribe(TOPIC);

    pair.burst(3 * MIB / size, size, 0);
    pair.world.run(5_000);

    assertThat(live.texts.size()).isEqualTo(pair.published()).isEqualTo(3 * MIB / size);
    assertThat(live.isInOrder()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyThePartOfABurstThatHasNoRoomFails(boolean signsInTurn) {
    Pair pair = new Pair(1, 0, 0);
    pair.author.signsInTurn = () -> signsInTurn;
    Reader live = pair.peer.subscribe(TOPIC);
    pair.stall();

    pair.burst(150, SIZE, 0);
    pair.world.run(5_100);
    pair.resume();

    assertThat(live.texts.size()).isEqualTo(pair.published()).isGreaterThan(MIB / SIZE - 3);
  }

  @Test
  void aFullFolderEvictsWhatThePeerHas() {
    Pair pair = new Pair(1, 4 * MIB, 0);
    pair.publish(TOPIC, 250, SIZE);
    pair.world.run(1_000);
    pair.stall();

    pair.publish(TOPIC, 120, SIZE);
    pair.world.run(5_000);

    assertThat(pair.published()).isEqualTo(370);
  }

  @Test
  void aFullFolderKeepsTheUnsentMessagesOfAnEarlierRun() {
    Pair pair = new Pair(1, 4 * MIB, 0);
    pair.author.restart();
    pair.publish(TOPIC, 130, SIZE);
    pair.author.restart();
    pair.world.connect(pair.author, pair.peer);
    pair.stall();

    pair.publish(TOPIC, 130, SIZE);
    pair.world.run(5_000);

    assertThat(pair.published()).isBetween(190, 4 * MIB / SIZE);
  }

  @Test
  void aFailingDiskHasNoRoom() {
    Pair pair = new Pair(1, 64 * MIB, 0);
    ((ForgetfulDisk) pair.author.disk().disk()).leave(0);
    pair.stall();

    pair.publish(TOPIC, 200, SIZE);
    pair.world.run(5_100);
    pair.resume();

    assertThat(pair.replay(TOPIC).texts.size()).isPositive().isEqualTo(pair.published());
  }

  @Test
  void withoutAPeerNothingWaits() {
    Pair pair = new Pair(1, 0, 0);
    pair.author.restart();

    pair.publish(TOPIC, 100, SIZE);

    assertThat(pair.published()).isEqualTo(100);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 64 * MIB})
  void aSubscriberLearnsOfALogThatAFloodHasEvicted(int peerKeep) {
    Pair pair = new Pair(1, 64 * MIB, peerKeep);
    Reader prices = pair.peer.subscribe("prices");
    pair.stall();
    pair.publish(TOPIC, 30, SIZE);
    pair.publish("filler", 10, SIZE);

    pair.publish("prices", 10, SIZE);
    pair.publish(TOPIC, 100, SIZE);
    pair.world.run(5_000);
    pair.resume();

    assertThat(heardOrReported(prices)).isEqualTo(10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void thousandsOfSmallPublishesSucceed(boolean reconnects) {
    Pair pair = new Pair(1, 64 * MIB, 0);
    Reader prices = pair.peer.subscribe("prices");
    pair.stall();
    pair.publish(TOPIC, 30, SIZE);
    pair.publish("filler", 10, SIZE);

    pair.publish("prices", 4_000, 100);
    pair.world.run(5_000);
    if (reconnects) {
      pair.author.wires().toList().forEach(GossipWorld.Wire::cut);
      pair.world.connect(pair.author, pair.peer);
    }
    pair.resume();

    assertThat(heardOrReported(prices)).isEqualTo(4_000);
    assertThat(pair.replay("prices").texts).hasSize(4_000);
  }

  static LongStream seeds() {
    return LongStream.range(0, 20L * Integer.getInteger("sim.times", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @ValueSource(longs = 42) // large batches follow small ones
  @Tag("slow")
  void noScheduleLosesAPublishedMessage(long seed) {
    Random random = new Random(seed * 1_000_003);
    boolean hasFolder = random.nextInt(3) > 0;
    Pair pair = new Pair(seed, hasFolder ? 64 * MIB : 0, random.nextInt(2) * 64L * MIB);
    pair.author.signsInTurn = random::nextBoolean;
    for (int others = random.nextInt(3); others > 0; others--) {
      Node other = pair.world.node();
      pair.world.connect(pair.author, other);
      pair.world.connect(pair.peer, other);
    }
    List<String> topics = List.of("orders", "prices", "stock");
    List<Reader> live = topics.stream().map(pair.peer::subscribe).toList();
    for (int step = 0; step < 8; step++) {
      pair.author.losesInput = random.nextBoolean();
      pair.world.nanosPerByte = 10_000;
      pair.publish(topics.get(random.nextInt(3)), random.nextInt(60), random.nextInt(2 * SIZE));
      pair.world.run(random.nextInt(3_000));
      assertThat(pair.author.gauge("journal_bytes")).isLessThanOrEqualTo(MIB);
    }
    pair.world.run(5_000);
    pair.resume();

    if (hasFolder) {
      assertThat(pair.published()).as("published").isEqualTo(pair.answers.size());
    }
    assertThat(live.stream().mapToLong(SlowPeerPublishTest::heardOrReported).sum())
        .as("delivered or in a gap")
        .isEqualTo(pair.published());
    if (!hasFolder && pair.world.nodes.size() > 2) {
      return; // a batch that is only announced counts as unwanted if no peer asks for it in time
    }
    assertThat(
            topics.stream().mapToInt(topic -> pair.replay(topic).texts.size()).sum())
        .as("replayed")
        .isEqualTo(pair.published());
  }
}
