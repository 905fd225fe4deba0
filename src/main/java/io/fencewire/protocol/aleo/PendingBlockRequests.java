package io.fencewire.protocol.aleo;

import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.AleoBlockRequest;
import io.fencewire.protocol.wire.AleoBlockResponse;
import io.fencewire.protocol.wire.AleoNoBlocksResponse;
import io.fencewire.protocol.wire.AleoPuzzleRequest;
import io.fencewire.protocol.wire.AleoPuzzleResponse;
import io.fencewire.protocol.wire.WireMessage;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One peer's pending block and puzzle requests, which only an application can answer. The peer
 * would drop us for a response that is unsolicited, duplicate or late.
 */
public final class PendingBlockRequests {
  /** Requests for blocks that one peer may have open; a further one loses. */
  static final int OPEN_MAX = 16;

  /** How long a request is open; shorter than the 30 s for which a snarkOS node waits at least. */
  public static final long TIMEOUT_NANOS = 20_000_000_000L;

  private static final AleoPuzzleRequest PUZZLE = new AleoPuzzleRequest();

  private final Map<WireMessage, Long> open = new LinkedHashMap<>();
  private final MessageRateLimiter blockRequests = MessageRateLimiter.ofBlockRequests();
  private final MessageRateLimiter puzzleRequests = MessageRateLimiter.ofPuzzleRequests();

  /**
   * A request came in: whether it is to be answered, which is open from now on. It is not if
   * snarkOS would refuse it, for its heights or because there are too many, or if it is open
   * already.
   */
  boolean take(WireMessage request, long now) {
    MessageRateLimiter rate = request instanceof AleoPuzzleRequest ? puzzleRequests : blockRequests;
    boolean asksFine = !(request instanceof AleoBlockRequest blocks)
        || (blocks.start() > 0 && blocks.end() - blocks.start() <= AleoBlockRequest.BLOCKS_MAX);
    if (!asksFine || rate.isSpent(now)) {
      return false;
    }
    rate.take(now);
    boolean full = request instanceof AleoBlockRequest && openBlocks() >= OPEN_MAX;
    return !full && open.putIfAbsent(request, now + TIMEOUT_NANOS) == null;
  }

  /** Why this is no answer now; null if it is one, or none that a request stands behind. */
  @Nullable
  Outcome refusal(WireMessage answer, long now) {
    WireMessage request = requestOf(answer);
    if (request == null) {
      return null;
    }
    Long until = open.get(request);
    if (until == null) {
      return Outcome.UNSUPPORTED;
    }
    return now - until >= 0 ? Outcome.EXPIRED : null;
  }

  /** A message was written: if it was an answer, there is no other to the same request. */
  void written(WireMessage message) {
    WireMessage request = requestOf(message);
    if (request != null) {
      open.remove(request);
    }
  }

  /** No application can answer this request. */
  void drop(WireMessage request) {
    open.remove(request);
  }

  /** Closes what was open for too long; answers how many requests that were. */
  int expire(long now) {
    int expired = 0;
    Iterator<Long> each = open.values().iterator();
    while (each.hasNext() && now - each.next() >= 0) {
      each.remove();
      expired++;
    }
    return expired;
  }

  /** How many requests are open. */
  int openCount() {
    return open.size();
  }

  private int openBlocks() {
    return open.size() - (open.containsKey(PUZZLE) ? 1 : 0);
  }

  /** Whether it is one that a request must stand behind. */
  static boolean isAnswer(WireMessage message) {
    return requestOf(message) != null;
  }

  private static @Nullable WireMessage requestOf(WireMessage answer) {
    if (answer instanceof AleoBlockResponse blocks) {
      return new AleoBlockRequest(blocks.start(), blocks.end());
    }
    if (answer instanceof AleoNoBlocksResponse none) {
      return new AleoBlockRequest(none.start(), none.end());
    }
    return answer instanceof AleoPuzzleResponse ? PUZZLE : null;
  }
}
