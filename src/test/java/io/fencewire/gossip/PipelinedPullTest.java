package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay from a distant disk, whose replies overtake each other. It is whole, and in order. */
@Tag("slow")
class PipelinedPullTest {
  private static final int MIB = 1 << 20;
  private static final int COUNT = 600;

  private final GossipWorld world = new GossipWorld(1);
  private final Node author = world.node(MIB).storing(256 * MIB);
  private final Node home = world.node(MIB);
  private final SplittableRandom random = new SplittableRandom(1);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void severalMegabytesArriveInEachRoundTrip(boolean isPersistent) {
    store(number -> 40_000);

    assertThat(replaySeconds(isPersistent)).isLessThan(20);
    assertThat(pulled()).isEqualTo(COUNT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void batchesThatAreLargerThanPredictedArePulledOnce(boolean isPersistent) {
    store(number -> number / 150 % 2 == 0 ? 15_000 : 50_000);

    replaySeconds(isPersistent);

    assertThat(pulled()).isEqualTo(COUNT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRepliesBehindAFailedPullAreDropped(boolean isPersistent) {
    store(number -> 40_000);
    AtomicInteger pulls = new AtomicInteger();
    author.sync.answers = (request, reply) ->
        reply instanceof PullReply && pulls.incrementAndGet() == 10
            ? new SyncFailure(FailureKind.TEMPORARY, "busy")
            : reply;

    replaySeconds(isPersistent);

    assertThat(pulled()).isBetween(COUNT + 1L, COUNT * 12L / 10);
  }

  @Test
  void aReplicaThatShortensItsRepliesWastesOnePipelineAtMost() {
    store(number -> 40_000);
    author.sync.answers = (request, reply) -> reply instanceof PullReply pull
        ? new PullReply(
            pull.batches().stream().limit(3).toList(), pull.absent(), pull.omitted(), null)
        : reply;

    replaySeconds(false);

    assertThat(pulled()).isLessThanOrEqualTo(COUNT + 6 * 3);
  }

  @Test
  void aPausedReplayReadsAheadWithinItsBuffer() {
    store(number -> 40_000);
    Reader reader = replay();
    reader.pause();
    world.run(30_000);
    assertThat(pulled() * 40_000).isBetween(2L * MIB, 8L * MIB);

    reader.resume();
    awaitAll(reader);

    assertThat(pulled()).isEqualTo(COUNT);
  }

  @Test
  void aPausedReplayDoesNotHoldBackAnother() {
    store(number -> 40_000);
    Reader first = replay();
    first.pause();
    world.run(30_000);
    Reader second = home.replay(options -> {});

    awaitAll(second);
    first.resume();
    awaitAll(first);
  }

  @Test
  void aFasterReplicaTakesALogBack() {
    Node slow = world.node(MIB).storing(256 * MIB);
    world.connect(slow, author);
    store(number -> 40_000);
    var requests = home.sync.requests;
    home.sync.replyMillis =
        () -> requests.get(requests.size() - 1).to().peer().equals(slow.id) ? 3_000 : 1_000;
    Wire wire = world.connect(home, author);
    Reader reader = home.replay(options -> {});
    world.run(500);
    world.connect(home, slow);
    world.run(4_000);
    wire.cut();
    world.run(8_000);
    world.connect(home, author);

    awaitAll(reader);

    assertThat(requests.stream()
            .filter(
                one -> one.request() instanceof PullRequest && one.to().peer().equals(slow.id))
            .count())
        .isBetween(3L, 8L);
  }

  /** Publishes messages that are then on the author's disk alone. */
  private void store(IntUnaryOperator size) {
    for (int number = 0; number < COUNT + 100; number++) {
      author.publish(
          number < COUNT ? TOPIC : "other", number + " ".repeat(size.applyAsInt(number)));
      world.run(10);
    }
  }

  private int replaySeconds(boolean isPersistent) {
    if (isPersistent) {
      home.storing(256 * MIB);
    }
    return awaitAll(replay());
  }

  private Reader replay() {
    home.sync.replyMillis = () -> random.nextLong(900, 1_100);
    world.connect(home, author);
    return home.replay(options -> {});
  }

  /** Returns how many seconds it took. */
  private int awaitAll(Reader reader) {
    int seconds = 0;
    for (; reader.caughtUpAt < 0 && seconds < 300; seconds++) {
      world.run(1_000);
    }
    assertThat(reader.gaps).isEmpty();
    assertThat(reader.texts.stream().map(text -> Integer.valueOf(text.strip())).toList())
        .isEqualTo(IntStream.range(0, COUNT).boxed().toList());
    return seconds;
  }

  private long pulled() {
    return home.sync.replies.stream()
        .flatMap(
            reply -> reply instanceof PullReply pull ? pull.batches().stream() : Stream.empty())
        .filter(one -> one.batch().topic().equals(TOPIC))
        .count();
  }
}
