package io.fencewire.bus.message;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What applications and the instances of gossip say to each other. */
public sealed interface GossipCommand extends BusRecord {
  /**
   * Publish these, in their order; answered with {@link RoleAnswer.Published}, or after the
   * deadline not carried out and not answered.
   *
   * @param deadline in the monotonic clock of the JVM that gossip is in
   */
  record Publish(String topic, List<Bytes> messages, long deadline) implements GossipCommand {}

  /**
   * Somebody wants the messages of a topic, as {@link Delivery}s at his address; answered with
   * {@link RoleAnswer.Here}.
   *
   * @param id his number, drawn at random
   * @param attempt a higher one each time he subscribes anew
   * @param jvm where he is
   * @param all whether he wants what there is, or what comes from now on
   * @param age how long ago it began, in nanoseconds; for JVMs of a release
   * @param positions how far he has read already, at this instance or another
   * @param newest of what there is he wants the last so many messages; 0 for all
   * @param after of what there is he wants what came after this one; null for all
   * @param since when it began, by the receiver's nanosecond clock; null from a JVM of a release. An
   *     age leaves out this command's transit time, and loses the messages that overtake it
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
      @Nullable Long since)
      implements GossipCommand {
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
          reading - elapsed);
    }
  }

  /** A subscriber has taken so many bytes of batches, in all. Said every few seconds, too. */
  record Took(long id, long attempt, long bytes) implements GossipCommand {}

  /** A subscriber wants no more. */
  record Unsubscribe(long id) implements GossipCommand {}

  /**
   * A validator's answer to a {@link ApplicationQuestion.Judge}: the worst of what it says of each
   * message.
   */
  record Judged(Judgement judgement) implements GossipCommand {}

  /**
   * What one gossip instance says to another, in the words of the peer protocol.
   *
   * @param taken how many bytes of batches it has taken from the other, in all
   */
  record Frames(RoleInstance from, List<WireMessage> frames, long taken) implements GossipCommand {}
}
