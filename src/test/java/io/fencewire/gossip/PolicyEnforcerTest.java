package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.HaveBatchesMessage;
import io.fencewire.sim.ToyPolicy;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each check of a batch in gossip, without the later checks that would hide its absence. */
class PolicyEnforcerTest {
  private final GossipWorld world = new GossipWorld(1);
  private final Node alice = world.node();
  private final Node bob = world.node();
  private final ToyPolicy policy = new ToyPolicy(bob.id, alice.id);
  private int validations;

  /** Only Bob has the policy. */
  @BeforeEach
  void authorizeBob() {
    bob.gossip.authorize(policy.state(), policy.state().current());
    bob.validator = question -> {
      validations++;
      return ValidationResult.ACCEPT;
    };
  }

  private void allow(String... topics) {
    policy.allow(topics);
    bob.turn(() -> {});
  }

  private Reader connectAndSubscribe() {
    world.connect(alice, bob);
    world.run(1_000);
    return bob.subscribe(TOPIC);
  }

  @Test
  void aDeniedLiveBatchReachesNoValidator() {
    Reader reader = connectAndSubscribe();
    allow();
    alice.publish(TOPIC, "denied");
    world.run(2_000);

    assertThat(bob.count(GossipCounter.DENIED)).isPositive();
    assertThat(validations).isZero();
    assertThat(reader.texts).isEmpty();
  }

  @Test
  void aBatchIsDeniedIfThePolicyChangesDuringItsValidation() {
    Reader reader = connectAndSubscribe();
    bob.judgingNanos = 1_000_000_000;
    alice.publish(TOPIC, "late");
    world.run(1_500); // the signature check takes as long
    allow();
    world.run(2_000);

    assertThat(validations).isOne();
    assertThat(reader.texts).isEmpty();
  }

  @Test
  void aDeniedBatchComesAgainOnceItIsPermitted() {
    Reader reader = connectAndSubscribe();
    alice.publish(TOPIC, "first");
    world.run(1_000);
    allow();
    alice.publish(TOPIC, "early");
    world.run(10_000);
    assertThat(reader.texts).containsExactly("first");

    allow(TOPIC);
    world.run(1_000);

    assertThat(reader.texts).containsExactly("first", "early");
  }

  @Test
  void aDeniedFetchedBatchIsNotStoredUntilItIsPermitted() {
    alice.storing(1 << 20).publish(TOPIC, "old");
    world.run(1_000);
    world.misers.add(alice); // gossip never brings it
    allow();
    Reader replay = bob.subscribe(TOPIC, true);
    world.connect(alice, bob);
    world.run(10_000);
    assertThat(validations).isZero();
    assertThat(replay.texts).isEmpty();

    allow(TOPIC);
    world.run(2_000);

    assertThat(replay.texts).containsExactly("old");
  }

  @Test
  void aVoidBatchLeavesMemory() {
    Reader reader = connectAndSubscribe();
    alice.publish(TOPIC, "void");
    world.run(1_000);
    assertThat(reader.texts).containsExactly("void");

    allow();
    Reader replay = bob.subscribe(TOPIC, true);
    world.run(5_000);

    assertThat(replay.texts).isEmpty();
  }

  @Test
  void anOwnPublishIsDeniedBeforeItsValidation() {
    allow();
    List<Published> answers = bob.publish(TOPIC, "denied");
    world.run(1_000);

    assertThat(answers).singleElement().matches(Published::isDenied);
    assertThat(validations).isZero();
  }

  @Test
  void anOwnPublishIsDeniedIfThePolicyChangesBeforeItIsSigned() {
    bob.judgingNanos = 1_000_000_000;
    List<Published> answers = bob.publish(TOPIC, "late");
    world.run(500);
    allow();
    world.run(2_000);

    assertThat(answers).singleElement().matches(Published::isDenied);
  }

  @Test
  void aLostRightDropsQueuedBatchesAndAnnouncements() {
    connectAndSubscribe();
    Reader reader = alice.subscribe(TOPIC);
    world.run(100);
    world.queueBytes = 0; // the server refuses all
    bob.publish(TOPIC, "first");
    bob.publish(TOPIC, "second");
    world.run(500);
    policy.allowReading("other");
    bob.keepsSent = true;
    bob.sent.clear();
    world.queueBytes = 1 << 20;
    world.run(10_000);
    assertThat(bob.sent)
        .noneMatch(one -> one instanceof Batch || one instanceof HaveBatchesMessage);
    policy.allowReading("*");
    bob.turn(() -> {});
    world.run(10_000);
    assertThat(reader.texts).containsExactly("first", "second");
  }
}
