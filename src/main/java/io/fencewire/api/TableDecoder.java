package io.fencewire.api;

import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Mark;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.storage.table.LastValueMap;
import io.fencewire.storage.table.LastValueMap.Version;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Applies an application's codec, key function and conflict rule to a table's messages. */
final class TableDecoder<T> {
  /** A message of {@link Key#UNKNOWN} is the value of this and its id, so nothing replaces it. */
  static final String UNKNOWN_PREFIX = "\u0000unknown ";

  /**
   * This many saved values are sampled, to check that the key function still gives the same keys.
   */
  private static final int SAMPLES = 20;

  private final String topic;
  private final Codec<T> codec;
  private final Function<T, Key> reader;

  TableDecoder(String topic, Codec<T> codec, Function<T, Key> reader) {
    this.topic = topic;
    this.codec = codec;
    this.reader = reader;
  }

  T value(Version version) {
    return codec.decode(Buffer.buffer(version.body()));
  }

  /** Which version of a key wins: by the rule, and then by time. */
  Comparator<Version> order(@Nullable Comparator<Message<T>> rule) {
    return rule == null ? LastValueMap.LATER : ofMessages(rule).thenComparing(LastValueMap.LATER);
  }

  private Comparator<Version> ofMessages(Comparator<Message<T>> rule) {
    return (one, other) -> {
      try {
        return rule.compare(message(one), message(other));
      } catch (RuntimeException undecided) { // the usual rule decides
        return 0;
      }
    };
  }

  Message<T> message(Version version) {
    return new Message<>(
        new MessageId(version.batch().log(), version.number()),
        topic,
        Instant.ofEpochMilli(version.batch().time()),
        value(version));
  }

  /** Whether the key function and codec still give the saved keys. If not, the table is rebuilt. */
  boolean isSame(Saved saved) {
    List<Kept> batches = saved.batches();
    int step = Math.max(1, batches.size() / SAMPLES);
    for (int i = 0; i < batches.size(); i += step) {
      Kept kept = batches.get(i);
      for (Mark mark : kept.marks()) {
        Key key = key(kept.batch(), mark.index());
        if (key == null || !key.text().equals(mark.key()) || key.isRemoved() != mark.isRemoved()) {
          return false;
        }
      }
    }
    return true;
  }

  /** Asks this function for the keys that the function of the saved table could not tell. */
  @Nullable
  Saved withKeys(@Nullable Saved saved) {
    if (saved == null) {
      return null;
    }
    List<Kept> batches = new ArrayList<>();
    for (Kept kept : saved.batches()) {
      List<Mark> marks = new ArrayList<>();
      for (Mark mark : kept.marks()) {
        if (!mark.key().startsWith(UNKNOWN_PREFIX)) {
          marks.add(mark);
          continue;
        }
        Key key = key(kept.batch(), mark.index());
        if (key != null) {
          marks.add(new Mark(mark.index(), key.text(), key.isRemoved()));
        }
      }
      batches.add(new Kept(kept.batch(), marks));
    }
    return new Saved(batches, saved.coverage());
  }

  private @Nullable Key key(Batch batch, int index) {
    try {
      Key key = reader.apply(codec.decode(Buffer.buffer(batch.message(index))));
      return key == null || !key.isUnknown()
          ? key
          : Key.of(UNKNOWN_PREFIX + batch.log().author() + " " + batch.log().run() + " "
              + (batch.first() + index));
    } catch (Throwable unreadable) { // it has no key, and is none of the table
      return null;
    }
  }

  /** Calls the application's function, so not under the lock. */
  List<Version> versions(@Nullable Batch batch) {
    List<Version> versions = new ArrayList<>();
    for (int i = 0; batch != null && i < batch.count(); i++) {
      Key key = batch.verdicts().isAccepted(i) ? key(batch, i) : null;
      if (key != null) {
        versions.add(new Version(key.text(), key.isRemoved(), batch, i));
      }
    }
    return versions;
  }
}
