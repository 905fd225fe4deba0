package io.fencewire.protocol.wire;

import io.fencewire.common.Sha256;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Topic rules, and the two topics with their own message types, which peers without extensions
 * know.
 */
public final class TopicMessage {
  /** The topic whose items travel as {@link UnconfirmedTransaction}. */
  public static final String TRANSACTIONS = "transactions";

  /** The topic whose items travel as {@link UnconfirmedSolution}. */
  public static final String SOLUTIONS = "solutions";

  /** What the topics begin with on which nodes speak to each other, and not their applications. */
  public static final String OF_NODES = "\u0000fencewire.";

  /** Those of them that go to any node, as what applications say. All others are for peers alone. */
  public static final String OF_KEEPERS = OF_NODES + "kept.";

  /** The longest topic, in bytes of UTF-8. */
  public static final int TOPIC_MAX = 255;

  private TopicMessage() {}

  /** Whether nodes make such requests by themselves. They retry them, so nothing waits for one. */
  public static boolean isInternal(String topic) {
    return topic.startsWith(OF_NODES);
  }

  /** A topic as an error names it. An internal one begins with a NUL, which makes a log a binary file. */
  public static String printable(String topic) {
    return isInternal(topic) ? topic.substring(1) : topic;
  }

  /** Whether messages of this topic are known by what is in them. */
  public static boolean isItem(String topic) {
    return topic.equals(TRANSACTIONS) || topic.equals(SOLUTIONS);
  }

  /**
   * The message for this item; the ids of transactions and solutions are those of their bodies.
   *
   * @throws IllegalArgumentException if the topic or the body can't travel; says what would
   */
  public static WireMessage of(String topic, Bytes body) {
    check(topic);
    if (body.size() > WireLimits.PRIVATE_BODY_MAX) {
      throw new IllegalArgumentException("an item must have at most " + WireLimits.PRIVATE_BODY_MAX
          + " bytes, not " + body.size());
    }
    return switch (topic) {
      case TRANSACTIONS -> new UnconfirmedTransaction(transactionId(body), body);
      case SOLUTIONS -> new UnconfirmedSolution(solutionId(body), body);
      default ->
        throw new IllegalArgumentException("only '" + TRANSACTIONS + "' and '" + SOLUTIONS
            + "' have messages of their own, not '" + topic + "'");
    };
  }

  /**
   * Checks a topic.
   *
   * @throws IllegalArgumentException if it can't travel; says what would
   */
  public static void check(String topic) {
    if (topic == null) {
      throw new IllegalArgumentException("topic must not be null");
    }
    if (isAscii(topic) && !topic.isEmpty() && topic.length() <= TOPIC_MAX) {
      return; // each request and batch is checked several times
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(topic)) {
      throw new IllegalArgumentException(
          "a topic must be well-formed Unicode; this one contains half of a surrogate pair");
    }
    int length = topic.getBytes(StandardCharsets.UTF_8).length;
    if (length < 1 || length > TOPIC_MAX) {
      throw new IllegalArgumentException(
          "a topic must have 1 to " + TOPIC_MAX + " bytes of UTF-8, not " + length);
    }
  }

  private static boolean isAscii(String text) {
    for (int at = 0; at < text.length(); at++) {
      if (text.charAt(at) > 0x7f) {
        return false;
      }
    }
    return true;
  }

  /** Its length in one byte, and its UTF-8. */
  public static void encode(String topic, ByteWriter out) {
    byte[] utf8 = topic.getBytes(StandardCharsets.UTF_8);
    out.u8(utf8.length).bytes(utf8);
  }

  /** Reads one. */
  public static String decode(ByteReader in) throws WireException {
    byte[] utf8 = in.array(in.u8("length of the topic"), "topic");
    String topic = new String(utf8, StandardCharsets.UTF_8);
    // a malformed byte was replaced while reading, and comes back as another
    if (utf8.length == 0 || !Arrays.equals(topic.getBytes(StandardCharsets.UTF_8), utf8)) {
      throw new WireException("a topic must be 1 to 255 bytes of well-formed UTF-8");
    }
    return topic;
  }

  /** The true id of a transaction: the SHA-256 of its body. */
  public static Bytes transactionId(Bytes body) {
    return Bytes.wrap(Sha256.of(body.toArray()));
  }

  /** The true id of a solution: the first 8 bytes of the SHA-256 of its body, little-endian. */
  public static long solutionId(Bytes body) {
    return ByteBuffer.wrap(Sha256.of(body.toArray()))
        .order(ByteOrder.LITTLE_ENDIAN)
        .getLong();
  }
}
