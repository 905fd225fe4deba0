package io.fencewire.storage.replica;

import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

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

  /** Those of them that were delivered since the last save. */
  private final Set<String> active = new LinkedHashSet<>();

  private final IncrementalFile<LogIndex> file;
  private int size;
  private boolean isFinal;

  ResumeFile(TaskScheduler clock, LocalStore store, GossipView gossip, ReplicationPort port) {
    this.store = store;
    this.gossip = gossip;
    this.port = port;
    this.task = clock.task(this::save);
    this.file = new IncrementalFile<>(NAME, port, this::encodeAll, this::encode);
  }

  /** Restores the marks of the stored logs, from the {@linkplain IncrementalFile#parts parts} of the file. Without any it is lost. */
  public void open(List<byte[]> saved) {
    List<byte[]> parts = new ArrayList<>(saved);
    if (parts.isEmpty()) {
      repeatAll("it is missing or damaged");
      return;
    }
    Collections.reverse(parts); // the later entry of a log counts
    try {
      Map<String, Map<LogId, LogIndex>> unsaved = new LinkedHashMap<>();
      for (byte[] part : parts) {
        read(StateFileCodec.open(part, MAGIC), unsaved);
      }
      unsaved.values().forEach(logs -> logs.values().forEach(this::repeat));
    } catch (WireException damaged) {
      repeatAll(String.valueOf(damaged.getMessage()));
    }
  }

  /** {@code unsaved} has, for each topic that was met, the logs without an entry so far. */
  private void read(ByteReader in, Map<String, Map<LogId, LogIndex>> unsaved) throws WireException {
    while (in.remaining() > 0) {
      String topic = TopicMessage.decode(in);
      Map<LogId, LogIndex> logs = unsaved.computeIfAbsent(topic, name -> {
        Map<LogId, LogIndex> all = new HashMap<>();
        store.logs(name).forEach(log -> all.put(log.id(), log));
        return all;
      });
      if (!logs.isEmpty()) {
        topics.add(topic);
      }
      for (long left = in.u32("logs"); left > 0; left--) {
        LogId id = in.log();
        Objects.requireNonNullElseGet(
                logs.remove(id), () -> new LogIndex(new TopicIndex(topic), id, 0, 0))
            .resume()
            .read(in); // the marks of a log that is gone are dropped
      }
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
      active.add(topic.name);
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
      isFinal = true;
      file.saveWhole();
    }
  }

  private void save() {
    for (String name : active) {
      if (store.findTopic(name) != null) {
        markOvertaken(name).stream()
            .filter(log -> log.resume().hasChanged())
            .forEach(file::changed);
      }
    }
    active.clear();
    size = file.save();
  }

  /** Notes what the open streams of a topic have yet to deliver, and returns its logs. */
  private List<LogIndex> markOvertaken(String topic) {
    List<LogIndex> logs =
        store.logs(topic).stream().filter(log -> log.highest() > 0).toList();
    logs.forEach(log -> log.resume().beginSave());
    store.topic(topic).cursors.forEach(TopicCursor::markOvertaken);
    gossip.markOvertaken(topic);
    return logs;
  }

  private byte[] encodeAll() {
    ByteWriter out = StateFileCodec.begin(MAGIC);
    topics.removeIf(name -> store.findTopic(name) == null);
    topics.forEach(name -> write(name, markOvertaken(name), out));
    return StateFileCodec.finish(out);
  }

  private byte[] encode(Set<LogIndex> logs) {
    ByteWriter out = StateFileCodec.begin(MAGIC);
    logs.stream()
        .collect(
            Collectors.groupingBy(log -> log.topic().name, LinkedHashMap::new, Collectors.toList()))
        .forEach((name, some) -> write(name, some, out));
    return StateFileCodec.finish(out);
  }

  private void write(String topic, List<LogIndex> logs, ByteWriter out) {
    TopicMessage.encode(topic, out);
    out.u32(logs.size());
    logs.forEach(log -> log.resume().write(out.log(log.id()), isFinal));
  }
}
