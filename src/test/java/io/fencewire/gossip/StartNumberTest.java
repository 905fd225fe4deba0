package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.HaveBatchesMessage;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A later write of a node is ordered after an earlier one, whichever start wrote it. */
class StartNumberTest {
  private final GossipWorld world = new GossipWorld(1);
  private final Node author = world.node();
  private final Node peer = world.node();
  private final Reader reader = peer.subscribe(TOPIC);

  @Test
  void twoJvmsOfOneNodeWriteInTurn() {
    author.restart();
    Node older = world.sibling(author);
    world.connect(author, peer);
    write(older, "1");
    write(author, "2");
    write(older, "3");
    write(author, "4");
    write(older, "5");

    assertThat(reader.texts).containsExactly("1", "2", "3", "4", "5");
    assertOrdered();
  }

  @Test
  void theClockOfOneOfTwoJvmsGoesBack() {
    world.sibling(author);
    world.connect(author, peer);
    write(author, "1");
    author.wall -= 3_600_000;
    write(author, "2");

    assertThat(reader.texts).containsExactly("1", "2");
    assertOrdered();
  }

  @Test
  void aRestoredBackupContinuesWithTheNumberThatPeersHave() {
    author.starts = 9;
    author.restart();
    world.connect(author, peer);
    write(author, "old");
    author.starts = 3;
    author.restart();
    world.connect(author, peer);
    world.run(1_000);
    write(author, "new");

    assertThat(reader.texts).containsExactly("old", "new");
    assertOrdered();
    assertThat(author.gossip.takeMisordered()).isEmpty();
  }

  @Test
  void aWriteWithTooLowANumberIsReported() {
    author.starts = 9;
    author.restart();
    world.connect(author, peer);
    write(author, "old");
    author.starts = 3;
    author.restart();
    write(author, "new");
    world.connect(author, peer);
    world.run(1_000);

    assertThat(author.gossip.takeMisordered()).containsExactly(TOPIC);
  }

  @Test
  void onlyTheNodesOwnSignatureChangesItsNumber() {
    peer.restart();
    Wire wire = world.connect(author, peer);
    write(peer, "another author");
    LogId log = new LogId(author.id, LogRunNumber.of(99, 1));
    author.receives(wire, new HaveBatchesMessage(List.of(new LogRange(log, 1, 1))));
    author.receives(
        wire,
        Batch.signed(
            GossipWorld.NETWORK,
            log,
            1,
            1,
            1,
            TOPIC,
            List.of(Bytes.wrap(new byte[1])),
            digest -> GossipWorld.signature(peer.id, digest)));
    world.run(1_000);
    var published = author.publish(TOPIC, "text");
    world.run(1_000);

    assertThat(LogRunNumber.isFirst(published.get(0).log())).isTrue();
  }

  private void write(Node node, String text) {
    node.publish(TOPIC, text);
    world.run(6_000);
  }

  private void assertOrdered() {
    assertThat(reader.parts.stream().map(part -> Objects.requireNonNull(part.batch())))
        .isSortedAccordingTo(
            (one, other) -> LogRunNumber.compare(one.log(), one.time(), other.log(), other.time()));
  }
}
