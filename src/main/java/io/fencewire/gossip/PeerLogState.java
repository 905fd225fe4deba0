package io.fencewire.gossip;

import io.fencewire.peer.Budget;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import org.jspecify.annotations.Nullable;

/** The state of one log at the other end of a link: what it has, has requested and is sent. */
final class PeerLogState {
  private static final long REPORT_NANOS = 1_000_000_000L;

  private final LogId log;
  private @Nullable Mode mode;
  private boolean hasOtherSource; // it has asked us not to send this log
  private boolean stopped; // we have asked it not to send this log

  // It has announced these. A range from 1 to 0 is empty.
  private long hasFrom = 1;
  private long hasTo;

  // It may have these: it has announced them, or has sent a later one.
  private long mayHaveFrom = 1;
  private long mayHaveTo;

  // Except for these.
  private long goneFrom = 1;
  private long goneTo;

  // It has asked for these.
  private long askedFrom = 1;
  private long askedTo;

  // It may lack some of these: they were not sent to it.
  private long unsentFrom = 1;
  private long unsentTo;

  // These are withheld from it.
  private long withheldFrom = 1;
  private long withheldTo;

  private long floor = 1;
  private long skippedPosition = -1;
  private long announcedTo;
  private long sentTo;
  private long acknowledgedTo;
  private @Nullable Long reportedAt;
  private @Nullable Long appointedAt;

  // The log's topic as the other end gave it, if this edge node does not want that.
  private @Nullable String unwanted;

  // The recent send rate.
  private @Nullable Budget sent;

  /** How the batches of one log travel to the other end. */
  enum Mode {
    /** Pushed, as long as the other end does not object. */
    TRIAL,
    /** Pushed: the other end has asked for it. */
    PUSH,
    /** Announced: the other end gets them from another node. */
    ANNOUNCE
  }

  PeerLogState(LogId log) {
    this.log = log;
  }

  /**
   * How batches travel.
   *
   * @param found whether the log existed when the link started. Then it has a source already
   */
  Mode mode(boolean found) {
    if (mode == null) {
      mode = found ? Mode.ANNOUNCE : Mode.TRIAL;
    }
    return mode;
  }

  /** The link carries this log after a pause. The other end may lack these batches. */
  void restart(Mode next, long from, long to) {
    mode = next;
    unsentFrom = from;
    unsentTo = to;
  }

  // What the other end has.

  /** It has these, and announces them from now on. */
  void has(long from, long to) {
    boolean connected = from <= hasTo + 1 && to >= hasFrom - 1;
    hasFrom = connected ? Math.min(hasFrom, from) : from;
    hasTo = connected ? Math.max(hasTo, to) : to;
    mayHaveFrom = mayHaveTo == 0 ? from : Math.min(mayHaveFrom, from);
    mayHaveTo = Math.max(mayHaveTo, to);
    if (from <= goneTo && to >= goneFrom) {
      goneFrom = 1;
      goneTo = 0;
    }
  }

  /** It has sent this batch. So it may well have those before it, too. */
  void brought(long number) {
    long before = Math.max(1, number - RepairScheduler.ASKED_MAX);
    mayHaveFrom = mayHaveTo == 0 ? before : Math.min(mayHaveFrom, number);
    mayHaveTo = Math.max(mayHaveTo, number);
  }

  /** It does not have these, whatever it announced. Two holes merge if we have all between them. */
  void lacks(long from, long to, RepairScheduler.Missing missing) {
    boolean connected = missing.of(log, goneTo + 1, from - 1) == null
        && missing.of(log, to + 1, goneFrom - 1) == null;
    goneFrom = connected ? Math.min(goneFrom, from) : from;
    goneTo = connected ? Math.max(goneTo, to) : to;
    if (has(from)) {
      hasFrom = Math.min(to, hasTo) + 1;
    }
  }

  boolean has(long number) {
    return number >= hasFrom && number <= hasTo;
  }

  /** The last batch that it may have; 0 if there is none. */
  long mayHaveTo() {
    return unwanted == null ? mayHaveTo : 0;
  }

  /** The first batches from this one on that are missing here and that it may have; or null. */
  @Nullable
  LogRange offers(long from, RepairScheduler.Missing missing) {
    if (unwanted != null) {
      return null;
    }
    long first = Math.max(from, mayHaveFrom);
    LogRange before = missing.of(log, first, Math.min(mayHaveTo, goneFrom - 1));
    return before != null ? before : missing.of(log, Math.max(first, goneTo + 1), mayHaveTo);
  }

  /** The topic for which its offers of this log are ignored; null if they are not. */
  @Nullable
  String unwanted() {
    return unwanted;
  }

  void setUnwanted(@Nullable String topic) {
    unwanted = topic;
  }

  // What it wants.

  /** It gets this log from another node. */
  void stop() {
    mode = Mode.ANNOUNCE;
    hasOtherSource = true;
  }

  /** Whether it has said so, and has not asked for the log since. */
  boolean hasOtherSource() {
    return hasOtherSource;
  }

  /** It asks for batches, and perhaps for all that follow. What is not here yet is sent later. */
  void asks(long from, long to, boolean follow) {
    mode = follow ? Mode.PUSH : mode;
    hasOtherSource = false;
    askedFrom = from;
    askedTo = to;
    unsentFrom = Math.max(unsentFrom, from); // it does not wait for older ones from us
  }

  boolean hasAskedFor(long number) {
    return number >= askedFrom && number <= askedTo;
  }

  // What it is asked and sent.

  /** Batches up to this one are sent only on request. */
  void markUnsent(long number) {
    unsentTo = Math.max(unsentTo, number);
  }

  void markSent(long number) {
    sentTo = Math.max(sentTo, number);
    if (number == unsentFrom) {
      unsentFrom++;
    }
  }

  /** Whether this batch may move its window past batches that it has yet to get from us. */
  boolean isFarAhead(CachedBatch entry) {
    long first = has(unsentFrom) ? hasTo + 1 : unsentFrom;
    return first <= unsentTo
        && entry.number() - first >= LogState.LEAD_MAX
        && (entry.log().held(first) != null || first > entry.log().settled());
  }

  /** The first batch that gossip offers it. */
  long floor() {
    return floor;
  }

  void setFloor(long number) {
    floor = number;
  }

  void withhold(long number) {
    withheldFrom = withheldFrom > withheldTo ? number : withheldFrom;
    withheldTo = number;
  }

  void release(long number) {
    withheldFrom = Math.max(withheldFrom, number + 1);
  }

  /** Whether this batch, or an earlier one, is withheld. */
  boolean isWithheld(long number) {
    return withheldFrom <= withheldTo && number >= withheldFrom;
  }

  /**
   * What to announce of these batches; null for nothing.
   *
   * @param isAnswer whether it is announced although the other end has it
   */
  @Nullable
  LogRange toAnnounce(LogRange range, boolean isAnswer) {
    long to = isWithheld(range.to()) ? withheldFrom - 1 : range.to();
    long from = Math.max(range.from(), floor);
    if (to < from || (!isAnswer && (to <= acknowledgedTo || (has(from) && has(to))))) {
      return null;
    }
    announcedTo = Math.max(announcedTo, to);
    return new LogRange(log, from, to);
  }

  /** Its store takes no further batch up to this one. */
  void acknowledged(long number) {
    acknowledgedTo = Math.max(acknowledgedTo, number);
  }

  /** The announcement of this batch is certain to follow. */
  void postponed(long number) {
    sentTo = Math.max(sentTo, number);
  }

  /** The last batch that it knows of, from either end. */
  long lastTold() {
    return Math.max(Math.max(sentTo, announcedTo), Math.max(mayHaveTo, acknowledgedTo));
  }

  /** The last batch that was announced to it. */
  long announcedTo() {
    return announcedTo;
  }

  /** Whether the log's author may be told at once that a batch came from another node. */
  boolean mayReport(long now) {
    boolean isDue = !stopped && (reportedAt == null || now - reportedAt >= REPORT_NANOS);
    reportedAt = isDue ? Long.valueOf(now) : reportedAt;
    return isDue;
  }

  /** Whether it is time to tell it again that it is the carrier of this log of ours. */
  boolean mayAppoint(long now) {
    boolean isDue = appointedAt == null || now - appointedAt >= LogState.CARRIER_NANOS / 2;
    appointedAt = isDue ? Long.valueOf(now) : appointedAt;
    return isDue;
  }

  /** Records a stop request to it; returns whether it is the first. */
  boolean asksToStop() {
    boolean first = !stopped;
    stopped = true;
    return first;
  }

  /** It is to send this log again. */
  void resumed() {
    stopped = false;
  }

  /** Whether it was sent little of this log in the last second; see {@link #sent}. */
  boolean isLight(long now) {
    return sent == null || !sent.isOver(now);
  }

  /** The batch at this cache position may not overtake others. */
  void skip(long position) {
    skippedPosition = position;
  }

  long skippedPosition() {
    return skippedPosition;
  }

  /** Counts sent bytes against {@link #LIGHT_BYTES} a second, or a quarter of a slow link's rate. */
  void sent(int bytes, long bytesPerSecond, long now) {
    if (sent == null) {
      sent = new Budget(LIGHT_BYTES, 1);
    }
    long light = Math.max(1, Math.min(LIGHT_BYTES, bytesPerSecond / 4));
    sent.take((long) bytes * LIGHT_BYTES / light, now);
  }

  /** A log with no more than this in a second is light: a slow peer gets it before the others. */
  static final int LIGHT_BYTES = 64 * 1024;
}
