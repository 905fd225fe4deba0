package io.fencewire.bus.message;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.Gap;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Messages about named readers between the JVMs of a node, and the replies to a {@link
 * ReaderCommand}.
 */
public sealed interface ReaderMessage extends BusRecord {
  /**
   * When a reader began that skips older messages.
   *
   * @param id the wall time in the JVM in which it began
   * @param age how many milliseconds ago that was; negative if unknown
   * @param limits if not null, only the messages before these positions are skipped for their age, and none of other logs
   */
  record ReaderStart(long id, long age, @Nullable List<Position> limits) {
    /** One that skips all older messages. */
    public ReaderStart(long id, long age) {
      this(id, age, null);
    }
  }

  /**
   * A reader's state in some logs. It has all gaps of the logs whose offsets it has.
   *
   * @param generation grows with each seek. A higher one replaces all but the dead letters and the revocations
   * @param start null if the reader began with the oldest message
   * @param missed the batches of the gaps
   * @param recovered those of them that have arrived late, and have become dead letters
   * @param finished the numbers of messages after the offsets that need no further call. The JVMs of a node exchange them only with the whole state
   * @param revocations what was revoked after the reader had got it
   */
  record ReaderProgress(
      String topic,
      String name,
      long generation,
      @Nullable ReaderStart start,
      List<Position> starts,
      List<Position> offsets,
      List<Gap> skipped,
      List<LogRange> missed,
      List<LogRange> recovered,
      Letter.Changes letters,
      @Nullable Attempts attempts,
      List<LogRange> finished,
      List<RevocationMark> revocations) {

    /** A state without finished messages after its offsets. */
    public ReaderProgress(
        String topic,
        String name,
        long generation,
        @Nullable ReaderStart start,
        List<Position> starts,
        List<Position> offsets,
        List<Gap> skipped,
        List<LogRange> missed,
        List<LogRange> recovered,
        Letter.Changes letters,
        @Nullable Attempts attempts,
        List<RevocationMark> revocations) {
      this(
          topic,
          name,
          generation,
          start,
          starts,
          offsets,
          skipped,
          missed,
          recovered,
          letters,
          attempts,
          List.of(),
          revocations);
    }

    /** A reader that has only a start. */
    public static ReaderProgress startingAt(
        String topic,
        String name,
        long generation,
        @Nullable ReaderStart start,
        List<Position> starts) {
      return new ReaderProgress(
          topic,
          name,
          generation,
          start,
          starts,
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          Letter.Changes.NONE,
          null,
          List.of());
    }

    /** The same in another generation. */
    public ReaderProgress inGeneration(long other) {
      return with(other, start, attempts, finished);
    }

    /** The same with another start. */
    public ReaderProgress withStart(ReaderStart other) {
      return with(generation, other, attempts, finished);
    }

    /** The same with these attempts and finished messages. */
    public ReaderProgress with(@Nullable Attempts otherAttempts, List<LogRange> otherFinished) {
      return with(generation, start, otherAttempts, otherFinished);
    }

    private ReaderProgress with(
        long otherGeneration,
        @Nullable ReaderStart otherStart,
        @Nullable Attempts otherAttempts,
        List<LogRange> otherFinished) {
      return new ReaderProgress(
          topic,
          name,
          otherGeneration,
          otherStart,
          starts,
          offsets,
          skipped,
          missed,
          recovered,
          letters,
          otherAttempts,
          otherFinished,
          revocations);
    }
  }

  /**
   * What has changed in one JVM. Answered with {@link Done}, if it was sent as a request.
   *
   * @param digest of all dead letters there. A receiver with another one has missed a change
   */
  record ReaderChanges(String jvm, ReaderProgress changes, long digest) implements ReaderMessage {}

  /** Asks for one reader, or with an empty name for all. Answered with {@link ReaderList}. */
  record AskReaders(String topic, String name) implements ReaderMessage {}

  /** The whole state of some readers. */
  record ReaderList(List<ReaderProgress> readers) implements ReaderMessage {}

  /** Deletes a reader in one JVM. Answered with {@link Done}. */
  record DeleteReader(String topic, String name) implements ReaderMessage {}

  /** Waits until the other hubs of a consumer group have its changes. Answered with {@link Done} or {@link Refusal}. */
  record AwaitHubs() implements ReaderMessage {}

  /** Asks which hubs have a group's changes up to the first such question since the last reset. Answered at once, with {@link HubConfirmations}. */
  record AskHubConfirmations() implements ReaderMessage {}

  /** The next {@link AskHubConfirmations} is a first one again. Answered with {@link Done}. */
  record ResetHubConfirmations() implements ReaderMessage {}

  /** For each other hub of a group, why it lacks the group's offsets or dead letters. The text is empty if it has them. */
  record HubConfirmations(Map<PeerId, String> missing) implements ReaderMessage {}

  /** Published by a reader in a cluster while it runs, and when it stops. */
  record ReaderClaim(long id, boolean isRunning) implements ReaderMessage {}

  /** An application's command for one reader. It may be answered with {@link Refusal}. */
  record ReaderCall(String topic, String name, ReaderCommand command) implements ReaderMessage {}

  /**
   * A command has failed in another JVM.
   *
   * @param isArgument whether the command was wrong
   */
  record Refusal(boolean isArgument, String reason) implements ReaderMessage {}

  /** A command has succeeded; it says what the count means. */
  record Done(int count) implements ReaderMessage {}

  /** Where a reader continues. */
  record ReaderPosition(
      long generation,
      CursorOptions start,
      List<Position> offsets,
      @Nullable Attempts attempts) implements ReaderMessage {}

  /** The present generation of a reader, whether a dead letter waits for a retry, and a number that changes with each revocation. */
  record Committed(long generation, boolean hasRetries, boolean isNodeDown, long revocationCount)
      implements ReaderMessage {}

  /** The numbers of some messages. */
  record MessageList(List<LogRange> messages) implements ReaderMessage {}

  /**
   * How far a reader is with one message.
   *
   * @param next the first message of its log that the reader has not passed; 0 if it has passed none
   * @param cause of a dead letter
   */
  record MessageProgress(Stage stage, long next, int attempts, String cause)
      implements ReaderMessage {
    /** What the reader's state shows. */
    public enum Stage {
      /** It has not finished the message. */
      WAITING,
      /** It has finished the message, and has no other record of it. */
      PASSED,
      /** It keeps the message as a dead letter. */
      DEAD_LETTER,
      /** An operator has discarded its dead letter since the last seek. */
      DISCARDED,
      /** It has reported a gap, and the message has not come since. */
      GAP,
      /** It began, or a seek has moved it, after the message. */
      BEFORE_START
    }
  }

  /** Some dead letters. */
  record LetterList(List<Letter> letters) implements ReaderMessage {}

  /**
   * The gaps that a reader has passed.
   *
   * @param missing their batches that have not arrived since, and the revoked batches that it must get again
   * @param redelivered the numbers of the messages that were revoked, and that it has found valid again
   */
  record GapList(List<Gap> gaps, List<LogRange> missing, List<LogRange> redelivered)
      implements ReaderMessage {}

  /**
   * A named reader.
   *
   * @param lag how many known messages it has not handled
   */
  record KnownReader(String topic, String name, long lag, long deadLetters, boolean isReading) {
    /** Its topic or pattern, as the application wrote it. */
    public String topicText() {
      return TopicSelector.text(topic);
    }
  }

  /** All named readers that one JVM knows. */
  record KnownReaders(List<KnownReader> readers) implements ReaderMessage {}
}
