package io.fencewire.attack;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * What travels: a message's number and its body, right or wrong.
 *
 * @param id which message
 * @param body what follows
 */
@SuppressWarnings("ArrayRecordComponent") // nobody compares them
record Frame(int id, byte[] body) {
  static final int CHALLENGE_REQUEST = 2;
  static final int CHALLENGE_RESPONSE = 3;
  static final int DISCONNECT = 4;
  static final int PEER_REQUEST = 5;
  static final int PEER_RESPONSE = 6;
  static final int PING = 7;
  static final int PONG = 8;
  static final int TRANSACTION = 12;
  static final int VERDICT = 256;
  static final int NONCE_PING = 257;
  static final int NONCE_PONG = 258;
  static final int BATCH = 259;
  static final int STOP = 262;
  static final int REQUEST = 264;
  static final int REPLY = 265;
  static final int POLICY = 272;
  static final int ENROLMENT = 274;

  private static final int LARGEST = 1 << 18;

  /** A message whose body is written by this. */
  static Frame of(int id, Consumer<ByteBuffer> writer) {
    ByteBuffer body = ByteBuffer.allocate(LARGEST).order(ByteOrder.LITTLE_ENDIAN);
    writer.accept(body);
    return new Frame(id, Arrays.copyOf(body.array(), body.position()));
  }

  static Frame ping() {
    return new Frame(PING, new byte[] {17, 0, 0, 0, 0, 0});
  }

  static Frame pong() {
    return new Frame(PONG, new byte[] {1});
  }

  static Frame noncePing(long nonce) {
    return ofNumber(NONCE_PING, nonce);
  }

  static Frame noncePong(long nonce) {
    return ofNumber(NONCE_PONG, nonce);
  }

  /**
   * Messages that follow each other, signed by their author.
   *
   * @param number that of the batch, and of its first message
   */
  static Frame batch(Key author, long run, long number, String topic, byte[] message) {
    Frame text = of(
        BATCH,
        body -> body.put(author.id())
            .putLong(run)
            .putLong(number)
            .putLong(number)
            .putLong(System.currentTimeMillis())
            .put((byte) topic.length())
            .put(topic.getBytes(US_ASCII))
            .putShort((short) 1)
            .putInt(message.length)
            .put(message));
    byte[] signed =
        Stranger.sha256("fencewire batch 1\n".getBytes(US_ASCII), Stranger.NETWORK, text.body);
    return of(BATCH, body -> body.putInt(0).put(author.sign(signed)).put(text.body));
  }

  /** Addresses that are told, each as it travels. */
  static Frame peerResponse(byte[]... addresses) {
    return of(PEER_RESPONSE, body -> {
      body.put((byte) addresses.length);
      for (byte[] address : addresses) {
        body.put(address);
      }
    });
  }

  /** An IPv4 address and a port, as they travel. */
  static byte[] address(int a, int b, int c, int d, int port) {
    return new byte[] {0, (byte) d, (byte) c, (byte) b, (byte) a, (byte) port, (byte) (port >> 8)};
  }

  /** The body, to be read. */
  ByteBuffer read() {
    return ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** The first byte of the body, which says the reason or the verdict. */
  int first() {
    return body[0] & 0xff;
  }

  /** All that is sent for it. */
  byte[] bytes() {
    return announced(body.length + 2);
  }

  /** The same with a length that may be a lie. */
  byte[] announced(int length) {
    return ByteBuffer.allocate(6 + body.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(length)
        .putShort((short) id)
        .put(body)
        .array();
  }

  private static Frame ofNumber(int id, long number) {
    return of(id, body -> body.putLong(number));
  }
}
