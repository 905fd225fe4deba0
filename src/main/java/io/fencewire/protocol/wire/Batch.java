package io.fencewire.protocol.wire;

import io.fencewire.common.Sha256;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Messages that one author has published together on one topic. The author signs the batch once,
 * and peers forward it byte for byte.
 *
 * <p>Layout: signature (64 bytes), author, run, batch number, number of the first message, time,
 * topic, message count, and each message with its length. In a private network, the author's
 * certificate may follow. In front of all that is the batch's age,
 * which each peer updates when it forwards the batch. So a node with a wrong clock can still tell
 * old from new.
 */
public final class Batch implements WireMessage {
  /** How many messages one may have. */
  public static final int MESSAGES_MAX = 256;

  /** How long one with several messages is, at most; a single message may be longer. */
  public static final int SIZE_MAX = 64 * 1024;

  /** What a node may publish in a second, in kibibytes; see {@link #cost}. */
  public static final int AUTHOR_KIB_PER_SECOND = 32 * 1024;

  /** The bytes of a certificate: an invitation key, and its signature over the author's key. An enroller's also has an {@link Issuer#naming}. */
  public static final int CERTIFICATE_SIZE = PeerId.SIZE + 64;

  /** The highest age, in milliseconds. */
  public static final long AGE_MAX = 0xffffffffL;

  private static final int SIGNATURE = 64;
  private static final int TOPIC = SIGNATURE + PeerId.SIZE + 4 * Long.BYTES;
  private static final int HEADER = TOPIC + 1 + Short.BYTES;

  /** What stands before the messages, at most. */
  static final int HEADER_MAX = Integer.BYTES + HEADER + TopicMessage.TOPIC_MAX;

  private static final byte[] DOMAIN = "fencewire batch 1\n".getBytes(StandardCharsets.US_ASCII);

  private final byte[] bytes;
  private final LogId log;
  private final long number;
  private final long first;
  private final long time;
  private final String topic;
  private final int begin;
  private final int[] ends;
  private final long age;
  private final VerdictMask verdicts;
  private final @Nullable Issuer issuer;

  private Batch(byte[] bytes, long age) throws WireException {
    ByteReader in = new ByteReader(bytes, 0, bytes.length);
    in.part(SIGNATURE, "signature");
    this.bytes = bytes;
    this.age = age;
    this.verdicts = VerdictMask.NONE;
    this.log = in.log();
    this.number = in.u64("number of the batch");
    this.first = in.u64("number of its first message");
    this.time = in.u64("time");
    this.topic = TopicMessage.decode(in);
    int count = in.room(in.u16("number of messages"), Integer.BYTES, "messages");
    if (!isNumber(number) || !isNumber(first) || count < 1 || count > MESSAGES_MAX) {
      throw new WireException(String.format(
              Locale.ROOT,
              "batch %d has %d messages from number %d on; expected 1 to %d, all numbers",
              number,
              count,
              first,
              MESSAGES_MAX)
          + " from 1 to " + LogRange.NUMBER_MAX);
    }
    this.begin = bytes.length - in.remaining();
    this.ends = new int[count];
    for (int i = 0; i < count; i++) {
      in.part(in.u32("length of a message"), "message");
      ends[i] = bytes.length - in.remaining();
    }
    this.issuer = in.remaining() >= CERTIFICATE_SIZE ? issuerOf(in) : null;
    in.end();
  }

  /** Reads a certificate, which ends the input. */
  public static Issuer issuerOf(ByteReader certificate) throws WireException {
    PeerId key =
        PeerId.of(certificate.part(CERTIFICATE_SIZE, "certificate").array(PeerId.SIZE, "issuer"));
    return certificate.remaining() == 0 ? Issuer.of(key) : Issuer.readNaming(key, certificate);
  }

  private Batch(Batch other, byte[] bytes, long age, VerdictMask verdicts) {
    this.verdicts = verdicts;
    this.bytes = bytes;
    this.log = other.log;
    this.number = other.number;
    this.first = other.first;
    this.time = other.time;
    this.topic = other.topic;
    this.begin = other.begin;
    this.ends = other.ends;
    this.issuer = other.issuer;
    this.age = age;
  }

  private static boolean isNumber(long number) {
    return number >= 1 && number <= LogRange.NUMBER_MAX;
  }

  /** Makes signatures. */
  @FunctionalInterface
  public interface Signer {
    /** The signature over a message. */
    Bytes sign(byte[] message);
  }

  /**
   * Writes and signs one.
   *
   * @param network what its nodes have in common; a batch of one network is worth nothing in
   *     another
   * @param first the number of its first message
   * @param time on the author's wall clock, in milliseconds since 1970
   */
  public static Batch signed(
      Bytes network,
      LogId log,
      long number,
      long first,
      long time,
      String topic,
      List<Bytes> messages,
      Signer signer) {
    return signed(network, log, number, first, time, topic, messages, Bytes.EMPTY, signer);
  }

  /** The same with the author's certificate, unless that is empty. The signature covers it. */
  public static Batch signed(
      Bytes network,
      LogId log,
      long number,
      long first,
      long time,
      String topic,
      List<Bytes> messages,
      Bytes certificate,
      Signer signer) {
    return unsigned(log, number, first, time, topic, messages, certificate)
        .signedBy(network, signer);
  }

  /** A copy with its author's signature. */
  public Batch signedBy(Bytes network, Signer signer) {
    Batch copy = new Batch(this, bytes.clone(), age, verdicts);
    signer.sign(digest(network)).copyTo(copy.bytes, 0);
    return copy;
  }

  /** One with zeros in place of the signature. */
  public static Batch unsigned(
      LogId log,
      long number,
      long first,
      long time,
      String topic,
      List<Bytes> messages,
      Bytes certificate) {
    byte[] utf8 = topic.getBytes(StandardCharsets.UTF_8);
    int size =
        messages.stream().mapToInt(message -> Integer.BYTES + message.size()).sum();
    ByteWriter out = new ByteWriter(HEADER + utf8.length + size + certificate.size());
    out.bytes(new byte[SIGNATURE]);
    out.log(log);
    out.u64(number).u64(first).u64(time).u8(utf8.length).bytes(utf8).u16(messages.size());
    messages.forEach(message -> out.u32(message.size()).bytes(message));
    try {
      return new Batch(out.bytes(certificate).toArray(), 0);
    } catch (WireException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Reads what {@link #encode} has written. */
  public static Batch decode(ByteReader in) throws WireException {
    long age = in.u32("age");
    return new Batch(in.array(in.remaining(), "batch"), age);
  }

  /** The same, but refuses a batch that is too large for gossip. */
  public static Batch decodeWithinLimit(ByteReader in) throws WireException {
    if (Short.BYTES + in.remaining() > WireLimits.PRIVATE.max(MessageType.BATCH)) {
      throw new WireException("a batch of " + in.remaining() + " bytes is too large");
    }
    return decode(in);
  }

  /** Whether the batch that is encoded here is on this topic, in UTF-8. */
  public static boolean isOn(byte[] topic, byte[] bytes, int from, int length) {
    int at = from + Integer.BYTES + TOPIC;
    return length > Integer.BYTES + TOPIC + topic.length
        && (bytes[at] & 0xff) == topic.length
        && Arrays.equals(topic, 0, topic.length, bytes, at + 1, at + 1 + topic.length);
  }

  /** For how many milliseconds others have held it, as the last of them says. */
  public long age() {
    return age;
  }

  /** The same with another age. */
  public Batch aged(long millis) {
    return millis == age ? this : new Batch(this, bytes, Math.min(millis, AGE_MAX), verdicts);
  }

  /** Which messages no application of this node may get. It is not encoded, and such a batch is not forwarded. */
  public VerdictMask verdicts() {
    return verdicts;
  }

  /** The same with this node's verdicts. */
  public Batch withVerdicts(VerdictMask mask) {
    return mask.equals(verdicts) ? this : new Batch(this, bytes, age, mask);
  }

  /** The log it belongs to. */
  public LogId log() {
    return log;
  }

  /** Its place in the log, from 1 on. */
  public long number() {
    return number;
  }

  /** The number of its first message; the others follow. */
  public long first() {
    return first;
  }

  /** How many messages it has. */
  public int count() {
    return ends.length;
  }

  /** When it was written, on its author's clock, in milliseconds since 1970. */
  public long time() {
    return time;
  }

  /** What it is about. */
  public String topic() {
    return topic;
  }

  /** How many bytes it takes. */
  public int size() {
    return Integer.BYTES + bytes.length;
  }

  /** What it takes of a budget: its length in kibibytes, and at least one for every 32 messages. */
  public long cost() {
    return Math.max((count() + 31) / 32, size() / 1024);
  }

  /** How many bytes its messages have, without what stands around them. */
  public int bodyBytes() {
    return ends[ends.length - 1] - begin - ends.length * Integer.BYTES;
  }

  /** What its certificate says; null if it has none. */
  public @Nullable Issuer issuer() {
    return issuer;
  }

  /** Its author's certificate; empty if it has none. */
  public Bytes certificate() {
    return Bytes.wrap(Arrays.copyOfRange(bytes, ends[ends.length - 1], bytes.length));
  }

  /** A copy of one of its messages. */
  public byte[] message(int index) {
    return message(index, Arrays::copyOfRange);
  }

  /** A copy of one message, of the caller's type. */
  public <T> T message(int index, RangeCopier<T> copier) {
    int start = index == 0 ? begin : ends[index - 1];
    return copier.copy(bytes, start + Integer.BYTES, ends[index]);
  }

  /** Copies a part of an array, which it must neither change nor keep. */
  @FunctionalInterface
  public interface RangeCopier<T> {
    /** The end is exclusive. */
    T copy(byte[] source, int from, int to);
  }

  /** Copies of all its messages. */
  public List<Bytes> messages() {
    List<Bytes> messages = new ArrayList<>(ends.length);
    for (int i = 0; i < ends.length; i++) {
      messages.add(Bytes.wrap(message(i)));
    }
    return messages;
  }

  /** What its author has signed. */
  public byte[] digest(Bytes network) {
    return digest(network, bytes);
  }

  /** The author's signature. */
  public Bytes signature() {
    return Bytes.wrap(Arrays.copyOf(bytes, SIGNATURE));
  }

  /** Writes what {@link #encode} would, without a copy in between. */
  public void encode(ByteBuffer out) {
    out.putInt((int) age).put(bytes);
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(age).bytes(bytes);
  }

  /** Whether its author wrote the same; the age does not matter. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Batch batch && Arrays.equals(bytes, batch.bytes);
  }

  @Override
  public int hashCode() {
    return log.hashCode() * 31 + Long.hashCode(number);
  }

  /** The log and the number. */
  @Override
  public String toString() {
    return "batch " + log + "/" + number + " on " + topic;
  }

  private static byte[] digest(Bytes network, byte[] bytes) {
    MessageDigest digest = Sha256.begin();
    digest.update(DOMAIN);
    digest.update(network.toArray());
    digest.update(bytes, SIGNATURE, bytes.length - SIGNATURE);
    return digest.digest();
  }
}
