package io.fencewire.bus.message;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Failure;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The replies of a server; each carries a reading of its monotonic clock, in nanoseconds. */
public sealed interface ServerAnswer extends BusRecord {
  /** The server's clock when it answered. */
  long reading();

  /**
   * How a command about one connection ended.
   *
   * @param idleNanos of a skipped ping: the time since there was traffic in both directions
   */
  record Answer(Outcome outcome, long reading, long idleNanos) implements ServerAnswer {
    /** The answer to any command but a skipped ping. */
    public Answer(Outcome outcome, long reading) {
      this(outcome, reading, 0);
    }
  }

  /**
   * How a dial ended: the LIVE connection, or why there is none.
   *
   * @param outcome WRITTEN if the server has carried the command out, whatever came of it; else why
   *     it has not
   * @param peer the proven identity that was met there; null if there was none
   * @param refusal null if there is a connection, or if nothing was carried out
   * @param detail a sentence for people; empty when connected
   * @param others where to try next: what a full node has named, and what else a name leads to
   * @param waitMillis how long a busy peer has asked to wait before the next dial; else 0
   */
  record ConnectAnswer(
      Outcome outcome,
      @Nullable PeerConnection connection,
      @Nullable PeerId peer,
      @Nullable CloseReason refusal,
      String detail,
      List<ListenAddress> others,
      long waitMillis,
      long reading)
      implements ServerAnswer {
    /** There is a LIVE connection. */
    public static ConnectAnswer live(PeerConnection connection, long reading) {
      return new ConnectAnswer(
          Outcome.WRITTEN, connection, connection.peer(), null, "", List.of(), 0, reading);
    }

    /** The token of the connection, if there is one. */
    public @Nullable ConnectionToken token() {
      return connection == null ? null : connection.token();
    }

    /** The dial failed, or was refused. */
    public static ConnectAnswer refused(
        @Nullable PeerId peer, CloseReason refusal, String detail, long reading) {
      return new ConnectAnswer(Outcome.WRITTEN, null, peer, refusal, detail, List.of(), 0, reading);
    }

    /** Nothing was dialled. */
    public static ConnectAnswer undone(Outcome outcome, long reading) {
      return new ConnectAnswer(
          outcome, null, null, null, "the command was not executed", List.of(), 0, reading);
    }

    /** The same, with these addresses to try next. */
    public ConnectAnswer naming(List<ListenAddress> addresses) {
      return new ConnectAnswer(
          outcome, connection, peer, refusal, detail, addresses, waitMillis, reading);
    }

    /** The same with the wait that a busy peer has asked for. */
    public ConnectAnswer waiting(long millis) {
      return new ConnectAnswer(outcome, connection, peer, refusal, detail, others, millis, reading);
    }
  }

  /**
   * The result of a request to advertise blocks.
   *
   * @param outcome WRITTEN if the server has carried the command out, also if it refuses the blocks
   * @param problem empty if Pings say so from now on, else what is wrong and what would be right
   */
  record BlocksTold(Outcome outcome, String problem, long reading) implements ServerAnswer {
    /** The command was not carried out. */
    public static BlocksTold undone(Outcome outcome, long reading) {
      return new BlocksTold(outcome, "", reading);
    }
  }

  /**
   * How a request to a peer has ended.
   *
   * @param failure null if it was answered
   * @param body the answer, or a sentence on what went wrong
   */
  record Replied(@Nullable Failure failure, Bytes body, long reading) implements ServerAnswer {}

  /**
   * Whether a stream was opened; the peer may still refuse it.
   *
   * @param failure null if it was; then there are a token and the stream's number
   */
  record Opened(
      @Nullable Failure failure, @Nullable ConnectionToken token, long stream, long reading)
      implements ServerAnswer {}

  /**
   * What a server counts.
   *
   * @param gauges what is there now, by name: {@code connections}, {@code sockets}, {@code
   *     timers}, {@code queued_bytes}, …
   * @param counters what has happened since the start, by name: {@code sends.stale}, {@code
   *     closes.rotation}, …
   */
  record ServerStats(Map<String, Long> gauges, Map<String, Long> counters, long reading)
      implements ServerAnswer {}

  /** Whether a connection is neither PREPARING nor LIVE, so that it may be in its handshake. */
  record HandshakesAnswer(boolean hasHandshakes, long reading) implements ServerAnswer {}

  /** How many bytes of a peer have arrived in reads that ended inside a frame; 0 without a connection. */
  record ProgressAnswer(long bytes, long reading) implements ServerAnswer {}

  /** The ends of a connection's socket; null if the token is stale, or something is between this node and the peer. */
  record EndsAnswer(@Nullable SocketEnds ends, long reading) implements ServerAnswer {}

  /** What every connection that is PREPARING or LIVE carries. */
  record LoadsAnswer(List<Load> loads, long reading) implements ServerAnswer {}

  /**
   * What one connection has carried.
   *
   * @param ageNanos for how long it has had its token
   * @param bytesIn what its peer has sent, frames and all
   * @param bytesOut what was handed to the kernel for its peer
   * @param queuedBytes what waits for its peer
   */
  record Load(
      ConnectionToken token, long ageNanos, long bytesIn, long bytesOut, long queuedBytes) {}

  /** The refused commands that are remembered, the one of the longest ago first. */
  record RefusalsAnswer(List<Refusal> refusals, long reading) implements ServerAnswer {}

  /**
   * A command about a connection that was refused.
   *
   * @param token the generation it was meant for
   * @param command {@code close}, or the type of the message that was to be sent
   * @param outcome what it was answered
   * @param times how often the same was refused
   * @param ageNanos how long ago the last time was
   */
  record Refusal(
      ConnectionToken token, String command, Outcome outcome, long times, long ageNanos) {}

  /** A flight record, line by line. */
  record FlightAnswer(List<String> lines, long reading) implements ServerAnswer {}
}
