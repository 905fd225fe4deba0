package io.fencewire.gossip;

import io.fencewire.basics.BoundedMap;
import io.fencewire.message.Delivery;
import io.fencewire.message.Delivery.Part;
import io.fencewire.message.Delivery.Position;
import io.fencewire.message.GossipCommand.Subscribe;
import io.fencewire.message.HistoryMessage.Others;
import io.fencewire.message.HistoryMessage.Recall;
import io.fencewire.message.HistoryMessage.Recalled;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.wire.Batch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One subscriber of a topic. It gets each log in its author's order, reads at its own pace, and is
 * told of what it has missed.
 */
final class Subscription {
  /** Bytes that it may have been given and not taken. */
  static final long CREDIT = 1024 * 1024;

  /** For so long a replay is not over because the node has no peer yet. */
  private static final long PEERS_NANOS = 12_000_000_000L;

  /** Logs in which its place is remembered: more than there are at a time. */
  private static final int PLACES_MAX = 2 * Logs.IDLE_MAX;

  private final Subscribe asked;
  private final GossipPort port;
  private final long since;
  private final Joining joining;
  private final Map<LogId, Place> places = new BoundedMap<>(PLACES_MAX, true);
  private final List<Part> parts = new ArrayList<>();
  private long given;
  private long taken;
  private long sequence;
  private boolean waiting;

  // Whether it reads what memory does not have, and waits for an answer about that.
  private boolean recalls;
  private boolean isAsking;
  private @Nullable Long recalledAt;
  private Others others = Others.ASKED;
  private boolean hasAll;
  private boolean hasMet; // a peer, since it asked
  private boolean isLate; // it asks others that were not there at first

  /**
   * It begins with what was published since it asked first, and in logs that it has read before, where
   * it says it is.
   *
   * @param journal what there is
   * @param present the logs of its topic
   */
  Subscription(
      Subscribe asked, Journal journal, Iterable<Log> present, GossipPort port, Joining joining) {
    this.asked = asked;
    this.port = port;
    this.since = asked.since();
    this.joining = joining;
    this.recalls = asked.all();
    for (Position position : asked.positions()) {
      places.put(position.log(), new Place(position.batch(), position.message()));
    }
    if (!asked.all()) {
      Map<LogId, Long> first = new HashMap<>();
      present.forEach(log -> first.put(log.id(), log.settled() + 1));
      Entry since = journal.from(journal.since(asked.since()));
      while (since != null) {
        long number = since.number();
        first.computeIfPresent(since.log().id(), (log, next) -> Math.min(next, number));
        since = journal.from(since.position() + 1);
      }
      for (Log log : present) {
        long next = Objects.requireNonNull(first.get(log.id()));
        Place place = new Place(next, 0);
        place.skipped = next > log.settled() ? log.nextMessage() : 0;
        places.putIfAbsent(log.id(), place);
      }
    }
  }

  /** Where it is in one log: the next batch, and the next message if that is known. */
  private static final class Place {
    private long batch;
    private long message;

    // Up to this batch it was looked for what memory has no more.
    private long sought;
    private long seeks;

    // Before it begins: the number behind the last message that was too old for it, if known.
    private long skipped;

    private Place(long batch, long message) {
      this.batch = batch;
      this.message = message;
    }
  }

  String topic() {
    return asked.topic();
  }

  /** Whether it has read in this log before. */
  boolean hasBegun(Log log) {
    return places.containsKey(log.id());
  }

  /** Whether what the author has said before this log is too old for this subscriber. */
  boolean isFresh(Log log) {
    return !asked.all() && log.begunAt() - since <= 0;
  }

  /** Whether it has read all of this log that is settled. */
  boolean isAtEnd(Log log) {
    Place place = places.get(log.id());
    long next = place == null ? 1 : place.batch;
    return next > log.settledFrom(next);
  }

  /** The first batch of a log that it may need. A replay ends only when the node has all. */
  long neededFrom(LogId log) {
    Place place = places.get(log);
    return place == null || asked.all() ? 1 : place.batch;
  }

  /** Some log has to wait for what its author said before it; or none any more. */
  void waits(boolean some) {
    waiting = some;
  }

  boolean isWaiting() {
    return waiting;
  }

  Subscribe asked() {
    return asked;
  }

  /** It has taken so many bytes, in all. */
  void taken(long bytes) {
    taken = Math.max(taken, bytes);
  }

  boolean hasCredit() {
    return given - taken < CREDIT;
  }

  // What memory does not have.

  /** Whether it has to be asked for old messages now; memory waits until there are no more. */
  boolean isToAsk() {
    return recalls && !isAsking && hasCredit();
  }

  boolean recalls() {
    return recalls;
  }

  /** What to ask for. */
  Recall ask(Iterable<Log> present) {
    isAsking = true;
    List<Position> positions = new ArrayList<>();
    places.forEach((log, place) -> positions.add(new Position(log, place.batch, place.message)));
    for (Log log : present) {
      Place place = places.get(log.id());
      if (place != null) {
        place.seeks = log.dropped();
      }
    }
    boolean isFirst = asked.all() && (recalledAt == null || isLate);
    return new Recall(
        asked.id(),
        asked.attempt(),
        asked.topic(),
        positions,
        isFirst,
        isFirst ? asked.newest() : 0,
        isFirst ? asked.after() : null,
        isLate);
  }

  /** There is a new peer. */
  void met() {
    hasMet = true;
    askLate();
  }

  /**
   * If there was nobody to ask, and now there is: asks. Only what is to come in the order of its
   * arrival can come so late.
   */
  private void askLate() {
    if (hasMet && others != Others.ASKED && asked.newest() == 0) {
      others = Others.ASKED;
      isLate = true;
      recalls = true;
    }
  }

  /** Whether the node may soon have somebody to ask. */
  boolean expectsOthers(long now) {
    return others == Others.EXPECTED
        && asked.newest() == 0
        && recalledAt != null
        && now - recalledAt < PEERS_NANOS;
  }

  /** Some old messages are here. */
  void recalled(Recalled some, long now) {
    isAsking = false;
    if (some.error() != null) {
      parts.add(new Part(null, null, some.error()));
    }
    for (Position begin : some.skipped()) {
      places.putIfAbsent(begin.log(), new Place(begin.batch(), begin.message()));
    }
    for (Batch batch : some.batches()) {
      Place place = places.computeIfAbsent(batch.log(), none -> new Place(1, 0));
      if (batch.number() >= place.batch && batch.first() + batch.count() > place.message) {
        tellGap(batch.log(), batch.first(), place, recalledAt != null);
        place.batch = batch.number() + 1;
        place.message = batch.first() + batch.count();
        parts.add(new Part(batch, null));
        given += batch.size();
      }
    }
    if (some.isLast()) {
      recalls = false;
      recalledAt = now;
      others = some.others();
      isLate = false;
      places.values().forEach(place -> place.sought = place.seeks);
      askLate();
      hasMet = false;
    }
  }

  /**
   * Whether it has yet to be told that it has all there was; then since when it reads memory again.
   */
  @Nullable
  Long lacksAll() {
    return asked.all() && !hasAll && !recalls ? recalledAt : null;
  }

  void hasAll() {
    hasAll = true;
    parts.add(new Part(null, null));
  }

  /** Reads on in a log, as far as that is settled and there is credit. */
  void read(Log log) {
    Place place = places.computeIfAbsent(log.id(), none -> new Place(1, 0));
    long settled = log.settledFrom(place.batch);
    while (place.batch <= settled && hasCredit()) {
      Entry entry = log.heldFrom(place.batch);
      long next = entry == null ? settled + 1 : Math.min(entry.number(), settled + 1);
      boolean late = log.wasDropped(place.batch);
      if (late
          && next > place.batch
          && place.batch > place.sought
          && place.message != 0
          && port.keeps()) {
        recalls = true;
        return;
      }
      for (Log.Refused bad : log.refused(place.batch, next)) {
        if (place.message != 0) { // bad ones are stepped over in silence
          tellGap(log.id(), bad.first(), place, late);
          place.message = Math.max(place.message, bad.behind());
        } else if (bad.first() == place.skipped) {
          place.skipped = bad.behind();
        }
      }
      place.batch = next;
      if (entry != null && next == entry.number()) {
        give(log, entry, place, late);
      } else if (late && place.message != 0 && !log.wasDropped(next)) { // nothing need follow
        tellGap(log.id(), log.behindDropped(), place, true);
        place.message = Math.max(place.message, log.behindDropped());
      }
    }
  }

  private void give(Log log, Entry entry, Place place, boolean late) {
    Batch batch = entry.batch();
    tellGap(log.id(), batch.first(), place, late);
    place.batch = batch.number() + 1;
    if (batch.first() + batch.count() <= place.message) {
      return; // another instance has said that it is lost
    }
    boolean begins = place.message == 0 && !asked.all();
    if (begins && joining.isOld(entry, since)) {
      place.skipped = batch.first() + batch.count();
      return;
    }
    if (begins && place.skipped != 0) {
      place.message = place.skipped;
      tellGap(log.id(), batch.first(), place, late);
    }
    if (entry.use().isForSubscribers()) {
      parts.add(new Part(batch, null));
      given += batch.size();
    }
    place.message = batch.first() + batch.count();
  }

  /** What comes next begins with this message: those before it will not come. */
  private void tellGap(LogId log, long first, Place place, boolean late) {
    if (place.message != 0 && first > place.message) {
      Gap.Reason why = late ? Gap.Reason.TOO_LATE : Gap.Reason.LOST;
      parts.add(new Part(null, new Gap(log, place.message, first - 1, why)));
    }
  }

  /** The turn is over: gives it what was read. */
  void flush() {
    if (!parts.isEmpty()) {
      port.deliver(
          asked.jvm(), new Delivery(asked.id(), asked.attempt(), ++sequence, List.copyOf(parts)));
      parts.clear();
    }
  }
}
