package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRunNumber;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An author forgets the topics that it no longer publishes on. */
@Tag("slow")
class IdleTopicsTest {
  private final GossipWorld world = new GossipWorld(1);
  private final Node author = world.node(256 << 10);
  private final Node peer = world.node();
  private final Set<LogId> used = new HashSet<>();

  @Test
  void aForgottenTopicContinuesInALaterLogAlsoIfTheClockGoesBack() {
    Reader reader = peer.subscribe(TOPIC);
    LogId first = visitPeer("1");
    publishOnNewTopics(BatchWriter.TOPICS_MAX + 10);
    author.wall -= 3_600_000;
    LogId second = visitPeer("2");

    assertThat(LogRunNumber.isEarlier(first, second)).isTrue();
    assertThat(used.contains(first) || used.contains(second)).isFalse();
    assertThat(reader.texts).containsExactly("1", "2");
    assertThat(reader.gaps).isEmpty();
  }

  @Test
  void aLogContinuesAfterItsStateWasDropped() {
    Reader remote = peer.subscribe(TOPIC);
    LogId first = visitPeer("1");
    publishOnNewTopics(2 * LogRegistry.OWN_IDLE_MAX);
    assertThat(author.gauge("logs")).isLessThan(LogRegistry.OWN_IDLE_MAX + 2_000);
    Reader local = author.subscribe(TOPIC);
    world.run(1_000);

    assertThat(visitPeer("2")).isEqualTo(first);
    assertThat(local.texts).containsExactly("2");
    assertThat(remote.texts).containsExactly("1", "2");
    assertThat(local.delays.get(0)).as("it waits for no earlier batch").isLessThan(50);
    assertThat(local.gaps).isEmpty();
    assertThat(remote.gaps).isEmpty();
  }

  private LogId visitPeer(String text) {
    GossipWorld.Wire wire = Objects.requireNonNull(world.connect(author, peer));
    world.run(5_000);
    List<Published> answers = author.publish(TOPIC, text);
    world.run(5_000);
    wire.cut();
    return answers.get(0).log();
  }

  private void publishOnNewTopics(int count) {
    for (int i = 0; i < count; i++) {
      List<Published> answers = author.publish("topic " + i, "text");
      world.run(1);
      used.add(answers.get(0).log());
    }
    assertThat(used.size()).isEqualTo(count);
  }
}
