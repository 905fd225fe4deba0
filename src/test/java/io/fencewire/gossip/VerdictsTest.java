package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.VerdictMask;
import io.fencewire.storage.journal.BatchStore.RefusedBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A verdict concerns one message, in simulated time. */
class VerdictsTest {
  private static final String TOPIC = "orders";
  private static final int MIB = 1 << 20;
  private static final Bytes BAD = Bytes.wrap("bad".getBytes(StandardCharsets.UTF_8));

  private final GossipWorld world = new GossipWorld(81);
  private final Node till = world.node(MIB).storing(64 * MIB);
  private final Node shop = world.node(MIB).storing(64 * MIB);
  private final Function<Judge, ValidationResult> noValidator = shop.validator;

  private void judgeBad(ValidationResult result) {
    shop.validator =
        question -> question.messages().contains(BAD) ? result : ValidationResult.ACCEPT;
  }

  private LogId publish(String... texts) {
    var answers = till.publish(TOPIC, texts);
    world.run(100);
    return answers.get(0).log();
  }

  private void connect(Node one, Node other) {
    world.connect(one, other);
    world.run(3_000);
  }

  private void fillCaches() {
    for (int i = 0; i < 10; i++) {
      till.publish("other", " ".repeat(120_000));
      shop.publish("other", " ".repeat(120_000));
      world.run(100);
    }
  }

  private Reader replay(Node node) {
    Reader reader = node.subscribe(TOPIC, true);
    world.run(40_000);
    return reader;
  }

  @ParameterizedTest
  @EnumSource(names = {"IGNORE", "REJECT"})
  void aMixedBatchIsDeliveredInPartAndNeverForwarded(ValidationResult verdict) {
    judgeBad(verdict);
    Node behind = world.node(MIB).storing(64 * MIB);
    connect(till, shop);
    connect(shop, behind);
    Reader live = shop.subscribe(TOPIC);
    LogId log = publish("1", "bad", "3");
    publish("4");
    world.run(3_000);
    assertThat(live.texts).containsExactly("1", "3", "4");
    assertThat(live.gaps).isEmpty();

    shop.validator = noValidator;
    for (int starts = 0; starts < 2; starts++) { // from the restored cache, then from the disk
      shop.restart();
      connect(shop, behind);
      assertThat(replay(shop).texts).containsExactly("1", "3", "4");
      Reader other = replay(behind);
      assertThat(other.texts).containsExactly("4");
      assertThat(other.gaps).containsExactly(new Gap(log, 1, 3, Gap.Reason.LOST));
      fillCaches();
    }
  }

  @Test
  void aRefusedBatchThatComesAgainAfterARestartKeepsItsVerdict() {
    judgeBad(ValidationResult.REJECT);
    connect(till, shop);
    publish("1");
    publish("bad");
    publish("3");
    world.run(3_000);
    shop.validator = noValidator;
    shop.restart();
    connect(till, shop);

    assertThat(replay(shop).texts).containsExactly("1", "3");
  }

  @Test
  void aFetchedBatchThatIsRefusedIsNoGapForASubscriber() {
    judgeBad(ValidationResult.IGNORE);
    Reader live = shop.subscribe(TOPIC);
    world.run(5_000);
    publish("1");
    publish("bad");
    publish("3");
    fillCaches();
    connect(till, shop);
    world.run(40_000);

    assertThat(live.texts).containsExactly("1", "3");
    assertThat(live.gaps).isEmpty();
  }

  @Test
  void aBatchThatIsAcceptedAfterTheRepairBeforeItHasEndedReachesASubscriber() {
    Node sensor = world.node(MIB);
    judgeBad(ValidationResult.FAILED);
    Reader live = shop.subscribe(TOPIC);
    world.run(5_000);
    sensor.publish(TOPIC, "evicted");
    connect(sensor, world.node(MIB));
    for (int i = 0; i < 10; i++) {
      sensor.publish("other", " ".repeat(120_000));
      world.run(100);
    }
    connect(sensor, shop);
    sensor.publish(TOPIC, "bad");
    world.run(20_000);
    judgeBad(ValidationResult.ACCEPT);
    world.run(40_000);

    assertThat(live.texts).containsExactly("bad");
  }

  @Test
  void aMixedBatchWhoseVerdictsAreLostIsAGap() throws IOException {
    judgeBad(ValidationResult.REJECT);
    connect(till, shop);
    publish("1", "bad");
    publish("3");
    world.run(3_000);
    Objects.requireNonNull(shop.folder).delete("store.state");
    shop.restart();
    Reader reader = replay(shop);

    assertThat(reader.texts).containsExactly("3");
    assertThat(reader.gaps).hasSize(2);
  }

  @Test
  void aFailedValidatorIsRetriedWithBackoff() {
    int[] calls = {0};
    shop.validator =
        question -> ++calls[0] <= 6 ? ValidationResult.FAILED : ValidationResult.ACCEPT;
    connect(till, shop);
    Reader live = shop.subscribe(TOPIC);
    publish("1");
    world.run(10_000);
    assertThat(live.texts).isEmpty();
    publish("2");
    world.run(10_000);

    assertThat(live.texts).containsExactly("1", "2");
    assertThat(live.gaps).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLastingFailureIsAGapOfOneMessageAndNoVerdict(boolean isFetched) {
    judgeBad(ValidationResult.FAILED);
    LogId log = publish("1", "bad", "3");
    publish("4");
    if (isFetched) {
      fillCaches();
    }
    connect(till, shop);
    Reader first = replay(shop);
    world.run(20_000);
    for (Reader reader : List.of(first, replay(shop))) {
      assertThat(reader.texts).containsExactly("1", "3", "4");
      assertThat(reader.gaps).containsExactly(new Gap(log, 2, 2, Gap.Reason.LOST));
    }

    judgeBad(ValidationResult.ACCEPT);
    world.run(120_000);
    shop.restart(); // the background has fetched it
    assertThat(replay(shop).texts).containsExactly("1", "bad", "3", "4");
  }

  @Test
  void theFailingMessagesOfABacklogAreRetriedTogether() {
    judgeBad(ValidationResult.FAILED);
    for (int i = 0; i < 100; i++) {
      publish(i % 10 == 0 ? "bad" : "good");
    }
    fillCaches();
    connect(till, shop);
    Reader reader = replay(shop);
    world.run(60_000);

    assertThat(reader.texts).hasSize(90);
    assertThat(reader.gaps).hasSize(10);
  }

  @Test
  void aValidatorsOutageLeavesMostOfABacklogWaiting() {
    judgeBad(ValidationResult.FAILED);
    for (int i = 0; i < 100; i++) {
      publish("bad");
    }
    fillCaches();
    connect(till, shop);
    Reader reader = replay(shop);
    world.run(30_000);
    judgeBad(ValidationResult.ACCEPT);
    world.run(60_000);

    assertThat(reader.texts).hasSizeGreaterThan(70);
  }

  @Test
  void mutingDelaysASubscriberAndHidesNothing() {
    Node diskless = world.node(MIB);
    judgeBad(ValidationResult.REJECT);
    diskless.validator = shop.validator;
    connect(till, diskless);
    Reader live = diskless.subscribe(TOPIC);
    for (int i = 0; i < LogState.REJECTED_MAX; i++) {
      publish("bad");
    }
    publish("good");
    assertThat(diskless.count(GossipCounter.MUTED)).isPositive();
    world.run(12_000);

    assertThat(live.texts).containsExactly("good");
  }

  @Test
  void aBatchThatTheThirdReleaseDroppedIsValidatedAgain() {
    LogId log = publish("1", "bad", "3");
    shop.disk().addRefused(new RefusedBatch(log, TOPIC, 1, 1, 4, VerdictMask.NONE));
    world.run(3_000);
    shop.restart();
    connect(till, shop);
    Reader unvalidated = replay(shop);
    assertThat(unvalidated.texts).isEmpty();
    assertThat(unvalidated.gaps).isNotEmpty();

    judgeBad(ValidationResult.REJECT);
    assertThat(replay(shop).texts).containsExactly("1", "3");
  }
}
