package io.fencewire.bus.message;

import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.protocol.wire.Issuer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A dead letter of a named reader, as the node stores it.
 *
 * @param revision grows with each change. Of two copies, the higher one counts
 * @param time the author's time of the message, in milliseconds
 * @param publishedMillis when it was published, by its age; null without a time to live. In a store that is on the
 *     monotonic clock, in a file on the wall clock, and on the bus relative to now
 * @param topic empty unless the reader has a pattern
 * @param proof null in an open network, and if an earlier release has stored it
 */
public record Letter(
    Key key,
    long revision,
    MessageId id,
    long time,
    Bytes body,
    Status status,
    @Nullable Long publishedMillis,
    String topic,
    @Nullable Proof proof) {
  /** How many dead letters one reader may have. */
  public static final int COUNT_MAX = 10_000;

  /** How large their bodies may be together. */
  public static final int BYTES_MAX = 16 * 1024 * 1024;

  /** The longest cause, in characters. */
  public static final int CAUSE_MAX = 500;

  /**
   * Names a dead letter in all JVMs. It is never used again, so a removal is final.
   *
   * @param origin random for each reader and each start of a node
   * @param serial counts from 1, so that the keys of removed letters form few ranges
   */
  public record Key(long origin, long serial) {}

  /**
   * What a policy needs to judge the message's batch.
   *
   * @param digest empty if the batch was evicted before its digest was stored
   * @param issuer the invitation key in its certificate
   */
  public record Proof(Bytes digest, @Nullable Issuer issuer) {}

  /** Consecutive keys. */
  public record KeyRange(long origin, long from, long to) {}

  /** Why it is a dead letter. The order is that of the codes in the file. */
  public enum Reason {
    /** The handler has used up its attempts, or its failure is final. */
    FAILED,
    /** The codec can't read it. */
    UNDECODABLE,
    /** It has arrived after its gap, or is valid again after a revocation. */
    LATE
  }

  /** What has happened to a message, and whether it waits for a retry. */
  public record Status(Reason reason, String cause, int attempts, boolean isRetrying) {
    /** Shortens the cause. */
    public Status {
      if (cause.length() > CAUSE_MAX) {
        cause = cause.substring(0, CAUSE_MAX - 1) + "…";
      }
    }
  }

  /** New or changed letters, and the keys of removed ones. */
  public record Changes(List<Letter> letters, List<KeyRange> removed) {
    /** No change. */
    public static final Changes NONE = new Changes(List.of(), List.of());

    /** The same for a clock that is so far ahead. */
    public Changes shifted(long millis) {
      return new Changes(letters.stream().map(one -> one.shifted(millis)).toList(), removed);
    }

    /** Whether nothing has changed. */
    public boolean isEmpty() {
      return letters.isEmpty() && removed.isEmpty();
    }
  }

  /** The next revision. */
  public Letter with(Status next) {
    return new Letter(key, revision + 1, id, time, body, next, publishedMillis, topic, proof);
  }

  /** The same with this publish time. */
  public Letter publishedAt(long millis) {
    return new Letter(key, revision, id, time, body, status, millis, topic, proof);
  }

  /** The same with this proof. */
  public Letter provenBy(Proof other) {
    return new Letter(key, revision, id, time, body, status, publishedMillis, topic, other);
  }

  /** The same for a clock that is so far ahead. */
  public Letter shifted(long millis) {
    return publishedMillis == null ? this : publishedAt(publishedMillis + millis);
  }

  /** Which messages wait during its retry, at a reader that orders by key or only by author. */
  public AuthorKey authorKey(boolean isKeyed) {
    String ofMessage = isKeyed ? EnvelopeFormat.read(body.unwrap()).get(EnvelopeFormat.KEY) : null;
    return new AuthorKey(
        new AuthorTopic(id.log().author(), topic), ofMessage == null ? "" : ofMessage);
  }
}
