package io.fencewire.bus.message;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands and messages between applications and the instances of gossip. */
public sealed interface GossipCommand extends BusRecord {
  /**
   * Publish these, in their order. Gossip alone decides, and answers with {@link RoleAnswer.Published}.
   *
   * @param deadline when the wait for peers ends, in the monotonic clock of the JVM that gossip is in
   * @param replicas those whose copies the caller will wait for, if it lists them
   * @param role their role, if it names one; else empty
   * @param isSequence whether no message may be published after one that is refused
   */
  record Publish(
      String topic,
      List<Bytes> messages,
      long deadline,
      List<PeerId> replicas,
      String role,
      boolean isSequence)
      implements GossipCommand {
    /** This long after the deadline nothing more is written: the caller soon takes gossip for hung. */
    public static final long LATE_NANOS_MAX = 15_000_000_000L;

    /** The same with its first messages only. */
    public Publish first(int count) {
      return new Publish(topic, messages.subList(0, count), deadline, replicas, role, isSequence);
    }

    /** The same with a deadline in another JVM's clock. */
    public Publish withDeadline(long other) {
      return new Publish(topic, messages, other, replicas, role, isSequence);
    }
  }

  /**
   * Subscribes to a topic; {@link Delivery}s go to the subscriber's address. Answered with {@link
   * RoleAnswer.Here}.
   *
   * @param id the subscriber's random id
   * @param attempt grows with each resubscription
   * @param jvm the subscriber's JVM
   * @param topic the name of a {@link TopicSelector}
   * @param all whether it replays existing messages, or gets only new ones
   * @param age how long ago it began, in nanoseconds
   * @param positions its offsets, from this instance or another
   * @param newest replays only this many of the last messages; 0 for all
   * @param after replays only the messages after this one; null for all
   * @param since when it began, by the receiver's nanosecond clock; null for a table and for late batches.
   *     An age leaves out this command's transit time, and loses the messages that overtake it
   * @param credit how many bytes it may be sent ahead; null for the default
   */
  record Subscribe(
      long id,
      long attempt,
      String jvm,
      String topic,
      boolean all,
      long age,
      List<Position> positions,
      long newest,
      @Nullable MessageId after,
      @Nullable CursorOptions cursor,
      @Nullable Long since,
      @Nullable Long credit)
      implements GossipCommand {
    /** What a subscriber wants. */
    public enum Kind {
      /** Only new messages. */
      LIVE,
      /** Stored messages, and then new ones. */
      REPLAY,
      /** Each batch that a table lacks. */
      TABLE,
      /** The batches of a reader's gaps, if they turn up. */
      LATE
    }

    /** A subscription of {@link Kind#LIVE}. */
    public static Subscribe live(
        long id,
        long attempt,
        String jvm,
        String topic,
        List<Position> positions,
        long since,
        @Nullable Long credit) {
      return new Subscribe(
          id, attempt, jvm, topic, false, 0, positions, 0, null, null, since, credit);
    }

    /** A subscription of {@link Kind#REPLAY}. */
    public static Subscribe replay(
        long id,
        long attempt,
        String jvm,
        String topic,
        List<Position> positions,
        long newest,
        @Nullable MessageId after,
        CursorOptions start,
        long since,
        @Nullable Long credit) {
      return new Subscribe(
          id, attempt, jvm, topic, true, 0, positions, newest, after, start, since, credit);
    }

    /** A subscription of {@link Kind#TABLE}. */
    public static Subscribe table(
        long id, long attempt, String jvm, String topic, CursorOptions.TableState state) {
      CursorOptions cursor = new CursorOptions(-1, List.of(), state);
      return new Subscribe(
          id, attempt, jvm, topic, true, 0, List.of(), 0, null, cursor, null, null);
    }

    /** A subscription of {@link Kind#LATE}, for at least one range. */
    public static Subscribe late(
        long id, long attempt, String jvm, String topic, List<LogRange> batches) {
      CursorOptions cursor = new CursorOptions(-1, List.of(), null, batches);
      return new Subscribe(
          id, attempt, jvm, topic, true, 0, List.of(), 0, null, cursor, null, null);
    }

    /** Derived from the components, so it is not encoded. */
    public Kind kind() {
      if (!all) {
        return Kind.LIVE;
      }
      if (cursor != null && cursor.table() != null) {
        return Kind.TABLE;
      }
      return cursor == null || cursor.late().isEmpty() ? Kind.REPLAY : Kind.LATE;
    }

    /** Whether a replay may continue after one of its messages. The topics of a pattern have no common order. */
    public boolean isResumable() {
      return !TopicSelector.isPattern(topic);
    }

    /** Whether its topics come into use. Else one look at {@code *} would let every topic crowd out the node's own. */
    public boolean reservesQuota() {
      return !TopicSelector.isPattern(topic) || (cursor != null && cursor.startTime() != null);
    }

    /** When it began, by the clock that reads {@code now}. */
    public long begunAt(long now) {
      return since != null ? since : now - age;
    }

    /** The same command for another JVM, whose clock had this reading when ours read {@code now}. */
    public Subscribe forClock(long reading, long now) {
      long elapsed = now - begunAt(now);
      return new Subscribe(
          id,
          attempt,
          jvm,
          topic,
          all,
          elapsed,
          positions,
          newest,
          after,
          cursor,
          reading - elapsed,
          credit);
    }
  }

  /** The total bytes of batches that a subscriber has consumed. Also sent every few seconds. */
  record Took(long id, long attempt, long bytes, @Nullable TableSummary summary)
      implements GossipCommand {
    /** Without a table's answer to {@link CursorEvent.SummaryDue}. */
    public Took(long id, long attempt, long bytes) {
      this(id, attempt, bytes, null);
    }
  }

  /** Cancels a subscription. */
  record Unsubscribe(long id) implements GossipCommand {}

  /**
   * A validator's reply to a {@link ApplicationQuestion.Judge}: a result for each message, or one for all.
   *
   * @param failed the indexes at which the validator has failed; their judgements mean nothing
   */
  record Judged(List<Judgement> judgements, List<Long> failed) implements GossipCommand {
    /** One judgement for all messages. */
    public Judged(Judgement judgement) {
      this(List.of(judgement), List.of());
    }
  }

  /**
   * Frames of the peer protocol from one gossip instance to another.
   *
   * @param taken the total bytes of batches that the sender has consumed from the receiver
   */
  record Frames(RoleInstance from, List<WireMessage> frames, long taken) implements GossipCommand {}

  /** A subscriber has dropped so many messages, because their bodies were those of earlier ones. */
  record Deduplicated(String topic, int count) implements GossipCommand {}

  /** A subscriber has skipped so many messages, because they were past their time to live. */
  record MessagesExpired(int count) implements GossipCommand {}
}
