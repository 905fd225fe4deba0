package io.fencewire.storage.replica;

import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The ids of the messages that this node had when a policy revoked them. A consumer group may have got them, and its
 * instances may return only after the messages are freed. docs/internals/formats.md describes the file.
 */
public final class RevocationLedger {
  /** The name of its file in the directory. */
  public static final String FILE = "revoked.state";

  private static final String HEAD = "fwrevoke";
  private static final long SAVE_MILLIS = 100;

  private record TopicLog(String topic, LogId log) {}

  private final LocalStore store;
  private final ReplicationPort port;
  private final TaskScheduler.Task save;
  private final RangeMap<TopicLog> revoked = RangeMap.bounded(GroupMessage.REVOKED_RANGES_MAX);
  private final RangeMap<LogId> validAgain = new RangeMap<>();
  private boolean isDirty;

  RevocationLedger(TaskScheduler clock, LocalStore store, ReplicationPort port) {
    this.store = store;
    this.port = port;
    this.save = clock.task(this::save);
  }

  /** Starts with the file's content, if there is one, and with what the start has found void. */
  public void open(byte @Nullable [] content, List<VoidRange> found) {
    try {
      ByteReader in = content == null ? null : StateFileCodec.open(content, HEAD);
      while (in != null && in.remaining() > 0) {
        revoked.add(
            new TopicLog(TopicMessage.decode(in), in.log()), in.u64("first"), in.u64("last"));
      }
    } catch (WireException damaged) {
      port.report("read " + FILE, String.valueOf(damaged.getMessage()));
    }
    add(found);
    recheck();
  }

  /** These ranges without the batches that the disk serves. A valid batch may have a void one's number. */
  public List<VoidRange> withoutValidCopies(List<VoidRange> ranges) {
    List<VoidRange> rest = new ArrayList<>();
    for (VoidRange range : ranges) {
      LogId log = range.batches().log();
      RangeSet batches = new RangeSet();
      batches.add(range.batches().from(), range.batches().to());
      batches.removeAll(Objects.requireNonNull(store.disk()).storedBatches(log));
      batches
          .all()
          .forEach((from, to) -> rest.add(
              new VoidRange(range.topic(), new LogRange(log, from, to), range.messages())));
    }
    return rest;
  }

  /** The disk has applied the present policy. It may have skipped one that revoked messages in memory. */
  void recheck() {
    List.copyOf(revoked.keys()).forEach(one -> restored(one.topic, one.log));
  }

  /** These messages were accepted, and are void now. */
  public void add(List<VoidRange> ranges) {
    for (VoidRange range : ranges) {
      LogRange messages = range.messages();
      if (!TopicMessage.isInternal(range.topic())
          && revoked.add(
              new TopicLog(range.topic(), messages.log()), messages.from(), messages.to())) {
        changed();
      }
    }
  }

  /** What the disk now serves of a log is valid. */
  void restored(String topic, LogId log) {
    Objects.requireNonNull(store.disk())
        .storedMessages(log)
        .all()
        .forEach((from, to) -> remove(new TopicLog(topic, log), from, to));
  }

  /** A valid batch has arrived. */
  public void accepted(Batch batch) {
    if (!revoked.isEmpty()) {
      remove(
          new TopicLog(batch.topic(), batch.log()),
          batch.first(),
          batch.first() + batch.count() - 1);
    }
  }

  private void remove(TopicLog log, long from, long to) {
    if (revoked.next(log, from) <= to) {
      revoked.remove(log, from, to);
      validAgain.add(log.log, from, to);
      changed();
    }
  }

  /** Valid messages, among them all that have left the ledger since the last call. */
  public List<LogRange> takeValidAgain() {
    if (validAgain.isEmpty()) {
      return List.of();
    }
    List<LogRange> taken = validAgain.list(LogRange::new);
    validAgain.clear();
    return taken;
  }

  /** The numbers of the revoked messages of one log. */
  public RangeSet numbers(String topic, LogId log) {
    return revoked.get(new TopicLog(topic, log));
  }

  /** The numbers of the revoked messages in some topics. */
  public List<LogRange> list(TopicSelector topics) {
    return revoked.list(
        revoked.keys().stream().filter(one -> topics.matches(one.topic)).toList(),
        (one, from, to) -> new LogRange(one.log, from, to));
  }

  private void changed() {
    if (store.hasFolder()) {
      isDirty = true;
      save.after(SAVE_MILLIS);
    }
  }

  /** Writes the file if it is outdated. */
  public void save() {
    if (isDirty) {
      isDirty = false;
      ByteWriter out = StateFileCodec.begin(HEAD);
      revoked.forEach((one, numbers) -> numbers.all().forEach((from, to) -> {
        TopicMessage.encode(one.topic, out);
        out.log(one.log).u64(from).u64(to);
      }));
      port.saveFile(FILE, StateFileCodec.finish(out));
    }
  }
}
