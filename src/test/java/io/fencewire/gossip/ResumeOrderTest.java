package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import io.fencewire.peer.MessageId;
import io.fencewire.storage.replica.ResumeFile;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A replay after a message id skips nothing where delivery order and arrival order differ. */
class ResumeOrderTest {
  private static final int CACHE = 1 << 20;

  private final GossipWorld world = new GossipWorld(1);
  private final Node first = world.node(CACHE);
  private final Node second = world.node(CACHE);
  private final Node node = world.node(CACHE).storing(64 << 20);

  @ParameterizedTest
  @CsvSource({
    "false,0,false",
    "true,0,false",
    "false,60000,false",
    "true,60000,false",
    "true,0,true"
  })
  void aMessageThatWaitedAtAHoleIsNotSkipped(boolean isReplay, long pauseMillis, boolean restarts) {
    Wire wire = world.connect(first, node);
    world.connect(second, node);
    Reader reader = node.subscribe(TOPIC, isReplay);
    world.run(20_000);
    publish(first, "before");
    wire.cut();
    publish(first, "lost");
    overflowCache(first);
    world.connect(first, node);
    publish(first, "overtaken");
    MessageId last = publish(second, "last");
    assertThat(reader.texts).containsExactly("before", "last");
    world.run(pauseMillis);
    if (restarts) {
      node.restart();
    }

    assertThat(resume(last)).containsExactly("overtaken");
  }

  @ParameterizedTest
  @CsvSource({"stop,false", "crash,false", "late crash,false", "damage,true"})
  void aSubscriberThatLaggedResumesAfterARestart(String end, boolean repeatsAll) {
    world.connect(first, node);
    world.connect(second, node);
    Reader reader = node.subscribe(TOPIC);
    List<MessageId> old = List.of(publish(first, "old"), publish(second, "old"));
    world.run(70_000);
    reader.pause();
    for (int i = 0; i < 40; i++) {
      publish(i % 2 == 0 ? first : second, i + " ".repeat(CACHE / 20));
    }
    reader.resume();
    world.run(5_000);
    List<MessageId> delivered = ids(reader);
    assertThat(reader.gaps).isEmpty();
    assertThat(delivered).hasSize(42);
    switch (end) {
      case "stop" -> node.turn(node.replication().store().resumes()::close);
      case "late crash" -> world.run(70_000);
      case "damage" -> node.stateFiles.put(ResumeFile.NAME, new byte[20]);
      default -> {}
    }
    node.restart();

    for (int i = old.size(); i < delivered.size() - 1; i++) {
      MessageId last = delivered.get(i);
      Reader resumed = node.replay(one -> one.after = last);
      world.run(20_000);
      assertThat(ids(resumed)).containsAll(delivered.subList(i + 1, delivered.size()));
      assertThat(resumed.texts.contains("old")).isEqualTo(repeatsAll);
    }
  }

  private static List<MessageId> ids(Reader reader) {
    List<MessageId> ids = new ArrayList<>();
    for (var part : reader.parts) {
      var batch = part.batch();
      if (batch != null) {
        ids.add(new MessageId(batch.log(), batch.first()));
      }
    }
    return ids;
  }

  @Test
  void aLateTailOfAnEarlierRunIsNotSkipped() {
    Wire wire = world.connect(first, node);
    world.connect(first, second);
    publish(first, "before");
    wire.cut();
    publish(first, "tail");
    first.restart();
    world.connect(first, node);
    MessageId last = publish(first, "last");
    Reader reader = node.subscribe(TOPIC, true);
    world.run(60_000);
    world.connect(second, node);
    world.run(20_000);
    assertThat(reader.texts).containsExactly("before", "last", "tail");

    assertThat(resume(last)).containsExactly("tail");
  }

  @Test
  void aBackfillOfTheNamedLogDoesNotHideOtherAuthors() {
    Node replica = world.node(CACHE).storing(64 << 20);
    Wire wire = world.connect(first, replica);
    publish(first, "old");
    overflowCache(first);
    wire.cut();
    node.subscribe(TOPIC);
    world.connect(first, node);
    world.connect(second, node);
    MessageId last = publish(first, "last");
    world.run(20_000);
    publish(second, "next");
    world.connect(replica, node);
    world.run(20_000);

    assertThat(resume(last)).containsExactly("next");
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void aMessageThatWasFetchedAgainDoesNotHideOtherAuthors(boolean restarts) {
    Node author = world.node(8 * CACHE);
    world.connect(author, node);
    world.connect(second, node);
    node.subscribe(TOPIC);
    node.isDiskStalled = true;
    overflowCache(second);
    MessageId last = publish(author, " ".repeat(CACHE / 10));
    // Only its own topic can push it out of memory, from where its write would be retried.
    for (int i = 0; i < 12; i++) {
      if (i == 5) {
        publish(second, "next");
      }
      publish(author, " ".repeat(CACHE / 10));
    }
    node.isDiskStalled = false;
    node.subscribe("other", true); // its round finds what the disk lacks
    world.run(60_000);
    if (restarts) {
      node.restart();
    }
    assertThat(resume(last)).map(String::strip).contains("next");
  }

  private List<String> resume(MessageId id) {
    Reader reader = node.replay(one -> one.after = id);
    world.run(90_000);
    return reader.texts;
  }

  private MessageId publish(Node author, String text) {
    var answers = author.publish(TOPIC, text);
    world.run(1_000);
    return new MessageId(answers.get(0).log(), answers.get(0).numbers().get(0));
  }

  private void overflowCache(Node author) {
    for (int i = 0; i < 12; i++) {
      author.publish("loud", " ".repeat(CACHE / 10));
      world.run(500);
    }
  }
}
