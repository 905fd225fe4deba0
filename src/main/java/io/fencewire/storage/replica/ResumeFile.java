package io.fencewire.storage.replica;

import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link ResumeMarks} across restarts. After a crash the latest marks are lost, so a
 * resume repeats what the streams still had to deliver at the last save. docs/internals/formats.md has the
 * layout.
 */
public final class ResumeFile {
  /** Its name in the directory. */
  public static final String NAME = "resume.state";

  private static final String MAGIC = "fwresume";
  private static final long FIRST_SAVE_MILLIS = 1_000;
  private static final long SAVE_MILLIS = 60_000;

  /** A large file is saved less often. */
  private static final int BYTES_PER_MILLI = 10;

  private final LocalStore store;
  private final GossipView gossip;
  private final ReplicationPort port;
  private final TaskScheduler.Task task;

  /** The topics that a stream has delivered. */
  private final Set<String> topics = new LinkedHashSet<>();

  private int size;

  ResumeFile(TaskScheduler clock, LocalStore store, GossipView gossip, ReplicationPort port) {
    this.store = store;
    this.gossip = gossip;
    this.port = port;
    this.task = clock.task(() -> save(false));
  }

  /** Restores the marks of the stored logs from the file's content. Null means that the file is lost. */
  public void open(byte @Nullable [] content) {
    if (content == null) {
      repeatAll("it is missing or damaged");
      return;
    }
    try {
      ByteReader in = StateFileCodec.open(content, MAGIC);
      while (in.remaining() > 0) {
        String topic = TopicMessage.decode(in);
        Map<LogId, LogIndex> unsaved = new HashMap<>();
        store.logs(topic).forEach(log -> unsaved.put(log.id(), log));
        if (!unsaved.isEmpty()) {
          topics.add(topic);
        }
        for (long left = in.u32("logs"); left > 0; left--) {
          LogId id = in.log();
          Objects.requireNonNullElseGet(
                  unsaved.remove(id), () -> new LogIndex(new TopicIndex(topic), id, 0, 0))
              .resume()
              .read(in); // the marks of a log that is gone are dropped
        }
        unsaved.values().forEach(this::repeat);
      }
    } catch (WireException damaged) {
      repeatAll(String.valueOf(damaged.getMessage()));
    }
  }

  private void repeatAll(String cause) {
    port.report("read " + NAME, cause + "; a resume repeats more");
    store.logs().forEach(this::repeat);
    task.after(FIRST_SAVE_MILLIS);
  }

  /** Nothing is known of a log that came after the last save. */
  private void repeat(LogIndex log) {
    topics.add(log.topic().name);
    log.resume().markOvertaken(log.topic().restoredOrder, 1);
  }

  /** A stream delivers a batch. Its first one is saved soon, since the stream may be far behind. */
  void delivered(TopicIndex topic, boolean isFirst) {
    if (store.hasFolder()) {
      topics.add(topic.name);
      task.after((isFirst ? FIRST_SAVE_MILLIS : SAVE_MILLIS) + size / BYTES_PER_MILLI);
    }
  }

  /** A delivered batch has got a later order key. */
  void refetched(TopicIndex topic) {
    delivered(topic, true);
  }

  /** Saves the final marks. */
  public void close() {
    if (!topics.isEmpty()) {
      save(true);
    }
  }

  private void save(boolean isFinal) {
    ByteWriter out = StateFileCodec.begin(MAGIC);
    topics.removeIf(name -> store.findTopic(name) == null);
    for (String name : topics) {
      List<LogIndex> logs =
          store.logs(name).stream().filter(log -> log.highest() > 0).toList();
      logs.forEach(log -> log.resume().beginSave());
      store.topic(name).cursors.forEach(TopicCursor::markOvertaken);
      gossip.markOvertaken(name);
      TopicMessage.encode(name, out);
      out.u32(logs.size());
      logs.forEach(log -> log.resume().write(out.log(log.id()), isFinal));
    }
    byte[] content = StateFileCodec.finish(out);
    size = content.length;
    port.saveFile(NAME, content);
  }
}
