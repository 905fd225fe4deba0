package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import io.fencewire.protocol.wire.Batch;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a live subscriber is told when it misses the first messages of a log. */
class LogStartTest {
  private static final int CACHE = 1 << 20;

  private final GossipWorld world = new GossipWorld(1);
  private final Node author = world.node(CACHE);
  private final Node node = world.node(CACHE);

  @Test
  void anEvictedStartIsAGap() {
    Reader reader = evictWhilePaused();
    reader.resume();
    world.run(1_000);

    assertThat(gaps(reader)).containsExactly("1-2 TOO_LATE");
  }

  @Test
  void anEvictedStartIsReadFromTheFolder() {
    node.storing(64 << 20);
    Reader reader = evictWhilePaused();
    reader.resume();
    world.run(5_000);

    assertThat(reader.texts.stream().filter(text -> !text.isBlank())).containsExactly("1", "2");
    assertThat(reader.gaps).isEmpty();
  }

  @Test
  void aValidatorTimeoutOnTheFirstBatchIsAGap() {
    assertThat(gaps(judgeFirst(ValidationResult.EXPIRED))).containsExactly("1-1 LOST");
  }

  @Test
  void aRejectedFirstBatchIsNoGap() {
    assertThat(judgeFirst(ValidationResult.REJECT).gaps).isEmpty();
  }

  @Test
  void aFirstBatchThatArrivesSecondCountsToo() {
    Reader reader = subscribe();
    Reader own = author.subscribe(TOPIC);
    publish("1", "2");
    List<Batch> batches = own.parts.stream().map(part -> part.batch()).toList();
    Wire wire = world.connect(world.node(), node);
    node.receives(wire, batches.get(1));
    world.run(100);
    node.validator = question -> ValidationResult.EXPIRED;
    node.receives(wire, batches.get(0));
    world.run(1_000);

    assertThat(reader.texts).containsExactly("2");
    assertThat(gaps(reader)).containsExactly("1-1 LOST");
  }

  @Test
  void theLostStartOfAKnownAuthorsNextRunIsAGap() {
    world.connect(world.node(CACHE), node); // so the node has no outage
    world.connect(author, node);
    Reader reader = subscribe();
    publish("earlier run");
    author.restart();
    publish("1", "2");
    publishWithoutBacklog("3");
    world.run(40_000);

    assertThat(reader.texts).containsExactly("earlier run", "3");
    assertThat(gaps(reader)).containsExactly("1-2 LOST");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void messagesFromBeforeTheSubscriptionAreNoGap(boolean evicted) {
    publish("1", "2");
    if (evicted) {
      overflowCache(author, "loud");
    }
    Reader reader = subscribe();
    world.connect(author, node);
    publish("3");
    world.run(40_000);

    assertThat(reader.texts).containsExactly("3");
    assertThat(reader.gaps).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"ACCEPT", "IGNORE", "REJECT", "EXPIRED"})
  void aLossAfterTheLastOldMessageIsAGapWhateverThatWasJudged(ValidationResult last) {
    world.connect(author, node);
    publish("1");
    node.validator = question -> last;
    publish("2");
    Reader reader = subscribe();

    assertThatALossIsAGap(reader, 3);
  }

  @Test
  void ignoredBatchesBeforeAndAfterTheSubscriptionAreNoGap() {
    world.connect(author, node);
    publish("1");
    node.validator = question -> ValidationResult.IGNORE;
    publish("2");
    Reader reader = subscribe();
    publish("3");
    node.validator = question -> ValidationResult.ACCEPT;
    publish("4");

    assertThat(reader.texts).containsExactly("4");
    assertThat(gaps(reader)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 2 * LogState.WINDOW})
  void ignoredBatchesAreNoGapForASubscriberFarBehind(int acceptOneIn) {
    Node large = world.node(64 * CACHE);
    world.connect(author, large);
    Reader reader = large.subscribe(TOPIC);
    reader.pause();
    overflowCache(large, TOPIC); // uses up its credit
    for (int i = 1; i <= 2 * LogState.WINDOW; i++) {
      boolean isAccepted = i % acceptOneIn == 0;
      large.validator = question -> isAccepted ? ValidationResult.ACCEPT : ValidationResult.IGNORE;
      author.publish(TOPIC, "order");
      world.run(200);
    }
    reader.resume();
    world.run(5_000);

    assertThat(reader.texts).filteredOn("order"::equals).hasSize(2 * LogState.WINDOW / acceptOneIn);
    assertThat(gaps(reader)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"ACCEPT", "IGNORE", "REJECT", "EXPIRED"})
  void aLossIsAGapIfTheOnlyOldMessageCameAfterTheSubscription(ValidationResult old) {
    publish("1");
    Reader reader = subscribe();
    node.validator = question -> old;
    world.connect(author, node);
    world.run(5_000);

    assertThatALossIsAGap(reader, 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fetchedMessagesAreDeliveredFromTheSubscriptionOn(boolean hasLiveEnd) {
    author.storing(64 << 20);
    node.storing(64 << 20);
    publish("old");
    Reader reader = subscribe();
    publish("2", "3");
    overflowCache(author, "loud");
    if (hasLiveEnd) {
      publish("4");
    }
    world.connect(author, node);
    world.run(40_000);

    assertThat(reader.texts).isEqualTo(hasLiveEnd ? List.of("2", "3", "4") : List.of("2", "3"));
    assertThat(reader.gaps).isEmpty();
  }

  @Test
  void theEvictedStartOfAnOfflineAuthorsBacklogIsAGap() {
    world.connect(world.node(CACHE), node);
    Reader reader = subscribe();
    overflowCache(author, TOPIC);
    world.connect(author, node);
    world.run(40_000);
    assertThat(gaps(reader)).containsExactly("1-" + (20 - reader.texts.size()) + " LOST");
  }

  @Test
  void aStartThatIsFetchedAfterALaterMessageIsAGap() {
    node.storing(64 << 20);
    Node replica = world.node(CACHE).storing(64 << 20);
    Wire wire = world.connect(author, replica);
    publish("old");
    Reader reader = subscribe();
    publish("2", "3");
    overflowCache(author, "loud");
    wire.cut();
    publishWithoutBacklog("4");
    world.run(40_000);
    world.connect(replica, node);
    world.run(40_000);

    assertThat(reader.texts).containsExactly("4");
    assertThat(gaps(reader)).containsExactly("2-3 LOST");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEvictedTailAfterAnOldMessageIsAGap(boolean resubscribes) {
    world.connect(author, node);
    publish("old");
    Reader reader = evictWhilePaused();
    if (resubscribes) {
      reader.attach();
    }
    reader.resume();
    world.run(1_000);

    assertThat(gaps(reader)).containsExactly("2-3 TOO_LATE");
  }

  /** Loses the next message, which has that number, and delivers the one after it. */
  private void assertThatALossIsAGap(Reader reader, int number) {
    node.validator = question -> ValidationResult.EXPIRED;
    publish("lost");
    node.validator = question -> ValidationResult.ACCEPT;
    publish("next");

    assertThat(reader.texts).containsExactly("next");
    assertThat(gaps(reader)).containsExactly(number + "-" + number + " LOST");
  }

  private Reader evictWhilePaused() {
    world.connect(author, node);
    Reader reader = subscribe();
    reader.pause();
    overflowCache(node, TOPIC); // uses up its credit
    publish("1", "2");
    overflowCache(node, TOPIC);
    return reader;
  }

  private Reader judgeFirst(ValidationResult result) {
    world.connect(author, node);
    Reader reader = subscribe();
    node.validator = question -> result;
    publish("1");
    node.validator = question -> ValidationResult.ACCEPT;
    publish("2");
    assertThat(reader.texts).containsExactly("2");
    return reader;
  }

  private Reader subscribe() {
    Reader reader = node.subscribe(TOPIC);
    world.run(1_000);
    return reader;
  }

  private void publish(String... texts) {
    for (String text : texts) {
      author.publish(TOPIC, text);
      world.run(1_000);
    }
  }

  /** Only this message reaches the node, so nothing suggests an outage of its author. */
  private void publishWithoutBacklog(String text) {
    Reader own = author.subscribe(TOPIC);
    publish(text);
    node.receives(world.connect(world.node(), node), own.parts.get(0).batch());
  }

  private void overflowCache(Node publisher, String topic) {
    for (int i = 0; i < 20; i++) {
      publisher.publish(topic, " ".repeat(CACHE / 10));
      world.run(500);
    }
  }

  private List<String> gaps(Reader reader) {
    return reader.gaps.stream()
        .filter(gap -> gap.log().author().equals(author.id))
        .map(gap -> gap.from() + "-" + gap.to() + " " + gap.reason())
        .toList();
  }
}
