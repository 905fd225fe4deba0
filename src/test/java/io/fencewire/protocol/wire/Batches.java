package io.fencewire.protocol.wire;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.util.Collections;
import java.util.List;

/** Batches for tests that don't look into them; nobody has signed them. */
public final class Batches {
  /** A log of nobody. */
  public static final LogId LOG = new LogId(PeerId.of(new byte[PeerId.SIZE]), 1);

  private Batches() {}

  /** So many ranges of one log. */
  public static List<LogRange> ranges(int count) {
    return Collections.nCopies(count, new LogRange(LOG, 1, 2));
  }

  /** One message of so many bytes. */
  public static Batch of(int bytes) {
    return of(1, Bytes.wrap(new byte[bytes]));
  }

  /** The first batch of a log, with one message. */
  public static Batch of(LogId log) {
    return of(log, 1, Bytes.EMPTY);
  }

  /** A batch with this number and one message. */
  public static Batch of(long number, Bytes message) {
    return of(LOG, number, message);
  }

  private static Batch of(LogId log, long number, Bytes message) {
    return Batch.signed(
        Bytes.EMPTY,
        log,
        number,
        number,
        1,
        "t",
        List.of(message),
        digest -> Bytes.wrap(new byte[64]));
  }
}
