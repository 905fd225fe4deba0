package io.fencewire.protocol.wire;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Splits a byte stream into messages. The first six bytes of a frame, its length and id, decide
 * whether it is accepted. Memory is allocated only for bytes that have arrived, never for an
 * announced length. The first error is final: further input is dropped, and {@link #next()} repeats
 * the error.
 */
public final class FrameDecoder {
  /** The first four bytes of snarkOS's newer handshake, AE 1E 00 FF, read as a length. */
  private static final long NOISE_MAGIC = 0xff00_1eaeL;

  /** The first two bytes of a TLS ClientHello, 16 03, read as the low half of a length. */
  private static final int TLS_HANDSHAKE = 0x0316;

  private static final byte[] NOTHING = new byte[0];
  private static final int CAPACITY_MIN = 512;

  /** An empty buffer up to this size is kept for the next bytes; a larger one is given back. */
  private static final int CAPACITY_KEPT = 16 * 1024;

  private final FrameLimits limits;
  private byte[] buffer = NOTHING;

  /** Whether the buffer is what was fed last: it is read, and never written to. */
  private boolean isTheirs;

  private int start;
  private int end;

  /** Where in the stream the byte at {@code start} is. */
  private long position;

  private @Nullable WireException failure;

  /** A decoder that holds each frame to its limit. */
  public FrameDecoder(FrameLimits limits) {
    this.limits = limits;
  }

  /** Takes bytes from the socket over; nobody must change them afterwards. */
  public void feed(byte[] bytes) {
    if (failure == null && buffered() == 0) { // mostly whole frames come: they need no copy
      release(bytes);
      end = bytes.length;
      isTheirs = true;
    } else if (failure == null) {
      makeRoom(bytes.length);
      System.arraycopy(bytes, 0, buffer, end, bytes.length);
      end += bytes.length;
    }
  }

  /**
   * The next whole message, or null if more bytes are needed.
   *
   * @throws WireException if the stream holds something else; then it is of no further use
   */
  public @Nullable WireMessage next() throws WireException {
    if (failure != null) {
      throw failure;
    }
    try {
      return decode();
    } catch (WireException e) {
      failure = e;
      release(NOTHING);
      throw e;
    }
  }

  /** Takes these bytes away if the stream begins with them, and says whether it does. */
  public boolean skip(byte[] beginning) {
    boolean begins = position == 0
        && buffered() >= beginning.length
        && Arrays.equals(buffer, start, start + beginning.length, beginning, 0, beginning.length);
    if (begins) {
      advance(start + beginning.length);
    }
    return begins;
  }

  /**
   * The next block, whatever is in it: a length of four bytes, and so many bytes; or null if more
   * are needed.
   *
   * @param max how long it may be
   * @throws WireException if it is longer; then the stream is of no further use
   */
  public byte @Nullable [] nextBlock(int max) throws WireException {
    if (buffered() < Integer.BYTES) {
      return null;
    }
    long length = little(start, Integer.BYTES);
    if (length > max) {
      failure = refused("a block of " + length + " bytes was found", "at most " + max);
      release(NOTHING);
      throw failure;
    }
    int to = start + Integer.BYTES + (int) length;
    if (to > end) {
      return null;
    }
    byte[] block = Arrays.copyOfRange(buffer, start + Integer.BYTES, to);
    advance(to);
    return block;
  }

  /** Bytes that are waiting to be decoded. */
  public int buffered() {
    return end - start;
  }

  /** Bytes of memory that are held for them. */
  int capacity() {
    return buffer.length;
  }

  private @Nullable WireMessage decode() throws WireException {
    if (buffered() < Integer.BYTES) {
      return null;
    }
    long length = little(start, Integer.BYTES);
    if (length < Short.BYTES) {
      throw refused("a length of " + length + " was found", "at least 2, for the message id");
    }
    if (buffered() < Frame.HEADER) {
      return null;
    }
    MessageType type = checkedType(length);
    int frame = Integer.BYTES + (int) length;
    return buffered() < frame ? null : decode(type, start + frame);
  }

  private WireMessage decode(MessageType type, int to) throws WireException {
    try {
      ByteReader body = new ByteReader(buffer, start + Frame.HEADER, to);
      WireMessage message = Frame.decode(type, body, limits.hasLongerForms());
      if (message instanceof Batch batch) {
        checkBatch(batch.issuer(), to - start - Integer.BYTES);
      }
      advance(to);
      return message;
    } catch (WireException e) {
      throw new WireException(String.format(
          Locale.ROOT, "%s at byte %d of the stream: %s", type, position, e.getMessage()));
    }
  }

  /** Nodes of 0.6.0 refuse a longer batch, and would close the node that has forwarded it. */
  private void checkBatch(@Nullable Issuer issuer, int length) throws WireException {
    int max = limits.max(MessageType.BATCH)
        - (issuer != null && issuer.isNamed() ? 0 : Issuer.NAMING_BYTES_MAX)
        - (issuer == null ? Batch.CERTIFICATE_SIZE : 0);
    if (length > max) {
      throw new WireException("its length is " + length + "; expected at most " + max
          + (issuer == null ? " without a certificate" : ""));
    }
  }

  private MessageType checkedType(long length) throws WireException {
    int id = (int) little(start + Integer.BYTES, Short.BYTES);
    MessageType type = MessageType.ofId(id);
    if (type != null && length <= limits.max(type)) {
      return type;
    }
    checkForeign();
    if (type == null) {
      throw refused("the message id " + id + " was found", MessageType.IDS);
    }
    int max = limits.max(type);
    throw max == 0
        ? refused(type + " was found, which this network does not have", "another message")
        : refused(type + " with a length of " + length + " was found", "at most " + max);
  }

  /** Names two protocols that like to knock at this door: their beginnings are no frame of ours. */
  private void checkForeign() throws WireException {
    long first = position == 0 ? little(start, Integer.BYTES) : 0;
    if (first == NOISE_MAGIC) {
      throw refused("a Noise handshake (AE 1E 00 FF) was found", "a ChallengeRequest");
    }
    if ((first & 0xffff) == TLS_HANDSHAKE) {
      throw WireException.ofTls(
          sentence("a TLS ClientHello (16 03) was found", "a ChallengeRequest over plain TCP"));
    }
  }

  private WireException refused(String found, String right) {
    return new WireException(sentence(found, right));
  }

  private String sentence(String found, String right) {
    return String.format(
        Locale.ROOT, "%s at byte %d of the stream; expected %s", found, position, right);
  }

  private long little(int index, int count) {
    long value = 0;
    for (int i = 0; i < count; i++) {
      value |= (buffer[index + i] & 0xffL) << (8 * i);
    }
    return value;
  }

  private void advance(int to) {
    position += to - start;
    start = to;
    if (start == end) {
      release(isTheirs || buffer.length > CAPACITY_KEPT ? NOTHING : buffer);
    }
  }

  private void release(byte[] kept) {
    buffer = kept;
    isTheirs = false;
    start = 0;
    end = 0;
  }

  /**
   * Makes room behind the unread bytes, which costs a move of them. The buffer gets twice as long
   * each time, so that bytes that come one by one cost no more than bytes that come together; but
   * not longer than the frame that is under way.
   */
  private void makeRoom(int more) {
    if (more <= buffer.length - end) {
      return;
    }
    int unread = buffered();
    int needed = Math.addExact(unread, more);
    long frame = unread < Integer.BYTES ? 0 : Integer.BYTES + little(start, Integer.BYTES);
    long enough = unread < frame ? frame : Long.MAX_VALUE;
    int twice = (int) Math.min(Math.multiplyExact(needed, 2), enough);
    int capacity = Math.max(CAPACITY_MIN, Math.max(needed, twice));
    boolean fits = !isTheirs
        && capacity <= buffer.length
        && buffer.length <= Math.max(CAPACITY_KEPT, Math.multiplyFull(capacity, 4));
    byte[] target = fits ? buffer : new byte[capacity];
    System.arraycopy(buffer, start, target, 0, unread);
    release(target);
    end = unread;
  }
}
