package io.fencewire.api.table;

import io.fencewire.api.Codec;
import io.fencewire.api.Message;
import io.fencewire.api.client.LogText;
import io.fencewire.bus.TableService.Coverage;
import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Mark;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.bus.message.TableRevision;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.storage.table.LackingBatchTracker.SourceKey;
import io.fencewire.storage.table.LastValueMap;
import io.fencewire.storage.table.LastValueMap.Version;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies an application's codec, key function and conflict rule to a table's messages. */
final class TableDecoder<T> {
  private static final Logger LOG = LoggerFactory.getLogger(TableDecoder.class);

  /**
   * This many saved values are sampled, to check that the key function still gives the same keys.
   */
  private static final int SAMPLES = 20;

  /** Changes each field of a date and a time. */
  private static final Duration PROBE_SHIFT = Duration.parse("P500DT13H31M31.001S");

  private static final PeerId PROBE_AUTHOR = PeerId.of(new byte[PeerId.SIZE]);

  private final String topic;
  private final Codec<T> codec;
  private final Function<Message<T>, @Nullable TableKey> reader;
  private final Consumer<Batch> onMessage;
  private String lastFailure = "";
  private long keyFailures;
  private long nextWarning = 1;
  // The last message for which the function has returned null.
  private @Nullable Version leftOut;

  /** {@code onMessage} gets the batch of each message that the application is about to see. */
  TableDecoder(
      String topic,
      Codec<T> codec,
      Function<Message<T>, @Nullable TableKey> reader,
      Consumer<Batch> onMessage) {
    this.onMessage = onMessage;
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
    return message(version.batch(), version.index(), value(version));
  }

  private Message<T> message(Batch batch, int index, T value) {
    onMessage.accept(batch);
    return new Message<>(
        new MessageId(batch.log(), batch.first() + index),
        topic,
        Instant.ofEpochMilli(batch.time()),
        value);
  }

  /** Why the codec has failed last. */
  String lastFailure() {
    return LogText.printable(lastFailure);
  }

  /**
   * The saved table for this codec and key function; null if they give other keys, so that it must be rebuilt.
   * They are asked for the keys that were unknown, and for all if a sample is undecodable now.
   */
  @Nullable
  Saved restore(@Nullable Saved saved, long wallMillis) {
    if (saved == null) {
      return null;
    }
    List<Kept> batches = saved.batches().stream()
        .filter(kept -> !kept.marks().stream().allMatch(TableDecoder::isUnknown))
        .toList();
    boolean isOtherCodec = false;
    int step = Math.max(1, batches.size() / SAMPLES);
    for (int i = 0; i < batches.size(); i += step) {
      Kept kept = batches.get(i);
      for (Mark mark : kept.marks()) {
        Mark now = isUnknown(mark) ? mark : mark(kept.batch(), mark.index());
        if (!mark.equals(now)) {
          if (now == null || !now.key().equals(LastValueMap.UNDECODABLE)) {
            return null;
          }
          isOtherCodec = true;
        }
      }
    }
    Coverage coverage = saved.coverage();
    return withKeys(
        saved.batches(),
        isOtherCodec && coverage != null ? coverage.inherited(wallMillis) : coverage,
        isOtherCodec);
  }

  /** The values of this node's configured table, under this function's keys. */
  Saved adopt(Saved saved, Coverage coverage, String keyField) {
    List<Version> samples = saved.batches().stream()
        .limit(SAMPLES)
        .flatMap(kept -> versions(kept.batch()).stream())
        .filter(Version::hasKey)
        .toList();
    boolean isCoarser =
        coarserField(SourceKey.of(TableRevision.keyTagOf(keyField), coverage.horizon()), samples)
            != null;
    return withKeys(
        saved.batches(), isCoarser ? coverage.with(List.of(), coverage.covered()) : coverage, true);
  }

  private Saved withKeys(List<Kept> saved, @Nullable Coverage coverage, boolean isForAll) {
    List<Kept> batches = new ArrayList<>();
    List<String> late = new ArrayList<>(); // a dropped tombstone may beat these
    for (Kept kept : saved) {
      List<Mark> marks = new ArrayList<>();
      for (Mark mark : kept.marks()) {
        Mark now = isForAll || isUnknown(mark) ? mark(kept.batch(), mark.index()) : mark;
        if (now != null) {
          marks.add(now);
          if (mark.key().equals(LastValueMap.UNDECODABLE)
              && coverage != null
              && kept.batch().time() <= coverage.horizon()) {
            late.add(now.key());
          }
        }
      }
      batches.add(new Kept(kept.batch(), marks));
    }
    return new Saved(batches, coverage == null ? null : coverage.with(late, List.of()));
  }

  private static boolean isUnknown(Mark mark) {
    return mark.key().startsWith(LastValueMap.UNKNOWN_PREFIX);
  }

  private @Nullable Mark mark(Batch batch, int index) {
    Version version = version(batch, index);
    return version == null ? null : new Mark(index, version.key(), version.isRemoved());
  }

  /** Null if the message has no key. One of {@link TableKey#UNKNOWN} gets its id, so nothing replaces it. */
  @Nullable
  Version version(Batch batch, int index) {
    T value;
    try {
      value = codec.decode(Buffer.buffer(batch.message(index)));
    } catch (Throwable problem) {
      lastFailure = problem.toString();
      return new Version(LastValueMap.UNDECODABLE, false, batch, index);
    }
    TableKey key;
    try {
      key = reader.apply(message(batch, index, value));
    } catch (Throwable noKey) { // it is no part of the table
      keyFailed(noKey);
      return null;
    }
    if (key == null) {
      leftOut = new Version("", false, batch, index);
    }
    if (key == null || key.text().equals(LastValueMap.UNDECODABLE)) {
      return null;
    }
    String text = key.isUnknown()
        ? LastValueMap.UNKNOWN_PREFIX + batch.log().author() + " " + batch.log().run() + " "
            + (batch.first() + index)
        : key.text();
    return new Version(text, key.isRemoved(), batch, index);
  }

  /** Warns at the first such message, the tenth, the hundredth and so on. */
  private void keyFailed(Throwable problem) {
    if (++keyFailures == nextWarning) {
      nextWarning *= 10;
      LOG.warn(
          "A table of '{}' leaves a message out, because its key function or key field gives no key ({} so far): {}",
          LogText.printable(topic),
          keyFailures,
          LogText.printable(problem.toString()));
    }
  }

  /** The field with this tag, if the samples show that it is a coarser key than the function; else null. */
  @Nullable
  String coarserField(SourceKey source, List<Version> samples) {
    return new KeyFieldProbe(
            this::keyOfCopy, sample -> usesPosition(sample, source.mergesAuthors()), leftOut)
        .coarserField(source.tag(), samples);
  }

  /** Whether a key depends on the time or the id. A table keeps a version for each author, until it drops tombstones. */
  private boolean usesPosition(Version sample, boolean withAuthor) {
    LogId log = sample.batch().log();
    try {
      TableKey key = reader.apply(new Message<>(
          new MessageId(
              new LogId(withAuthor ? PROBE_AUTHOR : log.author(), log.run() + 1),
              sample.number() + 1),
          topic,
          Instant.ofEpochMilli(sample.batch().time()).plus(PROBE_SHIFT),
          value(sample)));
      return key == null || !key.text().equals(sample.key());
    } catch (Throwable noKey) {
      return true;
    }
  }

  private @Nullable TableKey keyOfCopy(Version original, Buffer body) {
    try {
      return reader.apply(message(original.batch(), original.index(), codec.decode(body)));
    } catch (Throwable invalid) {
      return null;
    }
  }

  /** Calls the application's function, so not under the lock. */
  List<Version> versions(@Nullable Batch batch) {
    List<Version> versions = new ArrayList<>();
    for (int i = 0; batch != null && i < batch.count(); i++) {
      Version version = batch.verdicts().isAccepted(i) ? version(batch, i) : null;
      if (version != null) {
        versions.add(version);
      }
    }
    return versions;
  }
}
