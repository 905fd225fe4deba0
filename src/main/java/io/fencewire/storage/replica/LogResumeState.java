package io.fencewire.storage.replica;

import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What a resume by message id must know of one log, because its batches were not all delivered in arrival order. */
public final class LogResumeState {
  private final LogIndex log;

  /** Batches that later arrivals have overtaken in some stream. */
  private final ResumeMarks overtaken = new ResumeMarks();

  /** Fetched batches, which may be evicted before earlier arrivals. */
  private final ResumeMarks fetched = new ResumeMarks();

  // The highest batch that a stream has delivered, and the same when a lower one last arrived.
  private long delivered;
  private long backfilledBefore;

  /** Spans the delivered batches that were lost here, and came again with a later order key. */
  private @Nullable LogRange refetched;

  /** The lowest batch that an open stream has yet to deliver. Valid from {@link #beginSave} on. */
  private long pending;

  private @Nullable Saved saved;

  private record Saved(
      long pending,
      long backfilledBefore,
      long markChanges,
      @Nullable LogRange refetched) {}

  LogResumeState(LogIndex log) {
    this.log = log;
  }

  /** See {@link LogIndex#arriving}. */
  boolean arriving(Batch batch, LongSupplier floor) {
    long number = batch.number();
    backfilledBefore = number < delivered ? delivered : backfilledBefore;
    boolean isAgain = number <= delivered
        && log.received().has(batch.first())
        && !log.stored().has(number)
        && number > floor.getAsLong();
    if (isAgain) {
      LogRange before = Objects.requireNonNullElse(refetched, LogRange.of(batch));
      refetched =
          new LogRange(log.id(), Math.min(before.from(), number), Math.max(before.to(), number));
    }
    return isAgain;
  }

  void markFetched(long batch, long order) {
    fetched.add(order - 1, batch);
  }

  /** A stream delivers a batch with this key, after others with keys up to {@code highestOrder}. */
  void markDelivered(long batch, long order, long highestOrder) {
    delivered = Math.max(delivered, batch);
    if (order < highestOrder) {
      markOvertaken(highestOrder, batch);
    }
  }

  /** A stream has delivered a batch with this order key, and has yet to deliver this one. */
  public void markOvertaken(long order, long batch) {
    pending = Math.min(pending, batch);
    if (order > 0 && batch <= log.highest()) {
      overtaken.add(order, batch);
    }
  }

  public long backfilledBefore() {
    return backfilledBefore;
  }

  public boolean wasRefetched(long batch) {
    return refetched != null && refetched.from() <= batch && batch <= refetched.to();
  }

  /** The first batch that a stream may have lacked when it delivered one with this order key. */
  public long firstInDoubt(long floor, long order) {
    long first = overtaken.firstNeeded(order);
    if (fetched.firstNeeded(order) <= floor) {
      first = Math.min(first, fetched.firstNeeded(order));
    }
    return order <= log.topic().restoredOrder ? Math.min(first, log.nextLacking(floor + 1)) : first;
  }

  /** The open streams are about to report their offsets to {@link #markOvertaken}. */
  void beginSave() {
    pending = log.highest() + 1; // a later save may repeat this entry, when the log has grown
  }

  /** Whether a save would write something else than the last one. */
  boolean hasChanged() {
    return !saved().equals(saved);
  }

  private Saved saved() {
    return new Saved(
        Math.min(pending, log.highest() + 1),
        backfilledBefore,
        overtaken.changes() + fetched.changes(),
        refetched);
  }

  /** At a clean stop no stream has anything pending. */
  void write(ByteWriter out, boolean isFinal) {
    saved = saved();
    out.u64(Math.min(isFinal ? RangeSet.NONE : pending, log.highest() + 1)).u64(backfilledBefore);
    overtaken.write(out);
    fetched.write(out);
    out.u8(refetched == null ? 0 : 1);
    if (refetched != null) {
      out.u64(refetched.from()).u64(refetched.to());
    }
  }

  /** Takes what {@link #write} has saved. */
  void read(ByteReader in) throws WireException {
    long firstPending = in.u64("batch");
    backfilledBefore = in.u64("batch");
    overtaken.read(in);
    fetched.read(in);
    refetched =
        in.flag("refetched") ? new LogRange(log.id(), in.u64("batch"), in.u64("batch")) : null;
    markOvertaken(log.topic().restoredOrder, firstPending);
  }
}
