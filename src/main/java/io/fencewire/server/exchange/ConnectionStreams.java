package io.fencewire.server.exchange;

import io.fencewire.peer.Failure;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StreamCredit;
import io.fencewire.protocol.wire.StreamData;
import io.fencewire.protocol.wire.StreamOpen;
import io.fencewire.protocol.wire.StreamReset;
import io.fencewire.protocol.wire.StreamWindow;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Multiplexes the streams of one connection. The applications at both ends control the flow with
 * credit. Control messages are sent immediately and data round-robin, so that no stream blocks
 * another. It buffers no more than the windows allow.
 */
public final class ConnectionStreams {
  /** Streams that a peer may have opened at a time. */
  public static final int OPENED_MAX = 8;

  /**
   * Streams of ours that the peer has neither taken nor refused. The peer takes few at a time. More
   * of them, opened while it stands still, would break its bound for answers.
   */
  static final int OPENING_MAX = 64;

  /**
   * Credits and refusals that may wait. Only a peer that does not read gets this far: its budget
   * lets 4,000 messages pass at once, as after a pause of ours.
   */
  static final int WORDS_MAX = 8 * 1024;

  /** A credit allows so many bytes more, if it is not the last. */
  private static final int CREDIT_MIN = 4 * 1024;

  private final boolean dialled;
  private final int passingMax;
  private final Map<Long, Stream> streams = new LinkedHashMap<>();
  private final ArrayDeque<WireMessage> words = new ArrayDeque<>();

  // Those with something to send; each has its turn, one piece at a time.
  private final ArrayDeque<Stream> ready = new ArrayDeque<>();
  private long last;
  private long lastOfPeer;
  private long waitingBytes;

  /**
   * Streams of a connection that we have dialled, or not: that decides which end has which numbers.
   *
   * @param passingMax the limit of the peer's streams on internal topics, such as circuits
   */
  public ConnectionStreams(boolean dialled, int passingMax) {
    this.passingMax = passingMax;
    this.dialled = dialled;
    this.last = dialled ? -1 : 0;
  }

  /** One direction: bytes that have passed, and how far they may go. */
  private static final class Half {
    private long bytes;
    private long room;
    private boolean ended;
    private boolean taken;
    private long granted;

    /** Whether a credit allows enough to be worth a message. */
    private boolean isMore(StreamCredit credit) {
      long allowed = credit.taken() + Math.min(credit.room(), StreamWindow.SIZE_MAX);
      boolean more = allowed - granted >= CREDIT_MIN || (ended && !taken && credit.taken() > bytes);
      granted = more ? Math.max(granted, allowed) : granted;
      return more;
    }

    /**
     * The end that gets the bytes says how many it has taken; the end of the stream counts as one.
     */
    private void credit(StreamCredit credit) {
      room = Math.max(room, credit.taken() + credit.room());
      taken |= ended && credit.taken() > bytes;
    }

    /** More bytes pass; answers what is wrong with them, or nothing. */
    private String pass(StreamData data) {
      boolean late = ended;
      bytes += data.body().size();
      ended |= data.last();
      return late
          ? "received stream data after the end of the stream"
          : bytes > room
              ? String.format(
                  Locale.ROOT,
                  "received %d bytes of a stream; the window allows at most %d",
                  bytes,
                  room)
              : "";
    }
  }

  private static final class Stream {
    private final boolean ours;
    private final String topic;
    private final boolean passes;
    private final ArrayDeque<StreamData> waiting = new ArrayDeque<>();
    private final Half toPeer = new Half();
    private final Half fromPeer = new Half();
    private long left; // the end of the stream counts as one
    private @Nullable Long end;

    private Stream(boolean ours, String topic, @Nullable Long end) {
      this.ours = ours;
      this.topic = topic;
      this.passes = topic.startsWith(TopicMessage.OF_NODES);
      this.end = end;
    }

    /** Refuses what the peer can't say yet. Otherwise it could put a whole file into our memory. */
    private void check(WireMessage message) throws WireException {
      if (end == null) {
        throw new WireException(message.type()
            + " was received before the stream was accepted; only a reset is allowed");
      }
      if (message instanceof StreamCredit credit && credit.taken() > left) {
        throw new WireException(String.format(
            Locale.ROOT,
            "the peer acknowledged %d bytes of a stream; only %d were sent",
            credit.taken(),
            left));
      }
    }

    /** The peer gives room with its first word. */
    private boolean isOpening() {
      return ours && toPeer.room == 0;
    }

    private boolean isOver() {
      return toPeer.taken && fromPeer.taken && waiting.isEmpty();
    }
  }

  // What our applications say.

  /** Whether the peer can be asked to take another one. */
  public boolean mayOpen() {
    return streams.values().stream().filter(Stream::isOpening).count() < OPENING_MAX;
  }

  /**
   * Opens a stream.
   *
   * @param end the number of the application's end
   * @return the number of the stream
   */
  public long open(String topic, long end) {
    last += 2;
    streams.put(last, new Stream(true, topic, end));
    words.add(new StreamOpen(last, topic));
    return last;
  }

  /** An application takes a stream that the peer has opened; false if it is over already. */
  public boolean accept(long id, long end, long room) {
    Stream stream = streams.get(id);
    if (stream != null) {
      stream.end = end;
      write(new StreamCredit(id, 0, room)); // now an application can take its bytes
      if (!stream.waiting.isEmpty()) {
        ready.add(stream);
      }
    }
    return stream != null;
  }

  /** No application takes a stream that the peer has opened. */
  public void refuse(long id, Failure failure) {
    if (streams.remove(id) != null) {
      words.add(new StreamReset(id, failure, 0));
    }
  }

  /** An end of ours says something. What it says of a stream that is over is dropped. */
  public void write(WireMessage message) {
    if (message instanceof StreamData data) {
      Stream stream = streams.get(data.id());
      if (stream != null) {
        String problem = stream.toPeer.pass(data);
        assert problem.isEmpty() : problem;
        // Not before it is taken: the peer could answer before we know that.
        if (stream.waiting.isEmpty() && stream.end != null) {
          ready.add(stream);
        }
        stream.waiting.add(data);
        waitingBytes += data.body().size();
      }
    } else if (message instanceof StreamCredit credit) {
      Stream stream = streams.get(credit.id());
      if (stream != null) {
        stream.fromPeer.credit(credit);
        words.add(credit);
        forget(credit.id(), stream);
      }
    } else if (message instanceof StreamReset reset && remove(reset.id()) != null) {
      words.add(reset);
    }
  }

  // What the peer says.

  /**
   * The peer opens a stream; answers whether there is room for it.
   *
   * @throws WireException if it can't have this number
   */
  public boolean opened(StreamOpen open) throws WireException {
    boolean isTheirs = (open.id() % 2 == 0) == dialled;
    if (!isTheirs || open.id() <= lastOfPeer) {
      throw new WireException(
          "stream " + open.id() + " was opened out of order; expected the peer's next stream id");
    }
    lastOfPeer = open.id();
    Stream next = new Stream(false, open.topic(), null);
    long opened = streams.values().stream()
        .filter(stream -> !stream.ours && stream.passes == next.passes)
        .count();
    if (opened < (next.passes ? passingMax : OPENED_MAX)) {
      streams.put(open.id(), next);
      return true;
    }
    refused(open.id());
    return false;
  }

  private void refused(long id) throws WireException {
    if (words.size() >= WORDS_MAX) {
      throw new WireException(
          WORDS_MAX + " streams were refused," + " and the peer has not read the refusals");
    }
    words.add(new StreamReset(id, Failure.BUSY, 0));
  }

  /**
   * Whether a message is one that the credit of an open stream covers. Others cost the peer
   * nothing.
   */
  public boolean isCovered(WireMessage message) {
    if (message instanceof StreamData data) {
      return streams.containsKey(data.id()) && (data.last() || data.body().size() > 0);
    }
    if (message instanceof StreamCredit credit) {
      Stream stream = streams.get(credit.id());
      return stream != null && stream.toPeer.isMore(credit);
    }
    if (message instanceof StreamReset reset) {
      Stream stream = streams.get(reset.id());
      return stream != null && stream.end != null; // else it was opened to keep applications busy
    }
    return false;
  }

  /**
   * The peer says something; answers the end of ours that it is for, or null if that is gone.
   *
   * @throws WireException if it sends more than there is room for, or says what can't be
   */
  public @Nullable Long received(WireMessage message) throws WireException {
    if (message instanceof StreamData data) {
      Stream stream = streams.get(data.id());
      if (stream != null) {
        stream.check(data);
        String problem = stream.fromPeer.pass(data);
        if (!problem.isEmpty()) {
          throw new WireException(problem);
        }
        return stream.end;
      }
    } else if (message instanceof StreamCredit credit) {
      Stream stream = streams.get(credit.id());
      if (stream != null) {
        stream.check(credit);
        stream.toPeer.credit(credit);
        forget(credit.id(), stream);
        return stream.end;
      }
    } else if (message instanceof StreamReset reset) {
      Stream stream = remove(reset.id());
      return stream == null ? null : stream.end;
    }
    return null;
  }

  // What leaves.

  /** Whether stream data waits for the peer. */
  public boolean hasData() {
    return !ready.isEmpty();
  }

  /** Takes the opens, credits and resets. They overtake data. */
  public List<WireMessage> takeControl() {
    List<WireMessage> taken = List.copyOf(words);
    words.clear();
    return taken;
  }

  /** Takes up to so many bytes of the stream whose turn it is; null if none has data. */
  public @Nullable StreamData takeData(int max) {
    Stream stream = ready.poll();
    if (stream == null) {
      return null;
    }
    StreamData next = stream.waiting.remove();
    Bytes body = next.body();
    if (body.size() > max + max / 2) {
      stream.waiting.addFirst(new StreamData(next.id(), next.last(), body.slice(max, body.size())));
      next = new StreamData(next.id(), false, body.slice(0, max));
    }
    stream.left += next.body().size() + (next.last() ? 1 : 0);
    waitingBytes -= next.body().size();
    if (!stream.waiting.isEmpty()) {
      ready.add(stream);
    }
    return next;
  }

  // The end.

  /** Whether one is open that our applications have opened. */
  public boolean isOpenByUs() {
    return !streams.isEmpty() && streams.values().stream().anyMatch(stream -> stream.ours);
  }

  /** Whether the peer has opened one. */
  public boolean isOpenByPeer() {
    return streams.values().stream().anyMatch(stream -> !stream.ours);
  }

  /** How many are open. */
  public int open() {
    return streams.size();
  }

  /** Bytes that wait for the peer. */
  public long waitingBytes() {
    return waitingBytes;
  }

  /**
   * Resets the streams that are denied now, and returns the reason for each of our ends.
   *
   * @param denials why a stream of ours or of the peer is denied on a topic, or null
   */
  public Map<Long, String> revoke(BiFunction<Boolean, String, @Nullable String> denials) {
    Map<Long, String> ends = new LinkedHashMap<>();
    new LinkedHashMap<>(streams).forEach((id, stream) -> {
      String denial = denials.apply(stream.ours, stream.topic);
      if (denial != null) {
        write(new StreamReset(id, Failure.REFUSED, 0));
        if (stream.end != null) {
          ends.put(stream.end, denial);
        }
      }
    });
    return ends;
  }

  /** The connection ends, and with it all streams; answers their ends of ours. */
  public List<Long> end() {
    List<Long> ends = new ArrayList<>();
    for (Stream stream : streams.values()) {
      if (stream.end != null) {
        ends.add(stream.end);
      }
    }
    streams.clear();
    words.clear();
    ready.clear();
    waitingBytes = 0;
    return ends;
  }

  private void forget(long id, Stream stream) {
    if (stream.isOver()) {
      streams.remove(id);
    }
  }

  private @Nullable Stream remove(long id) {
    Stream stream = streams.remove(id);
    if (stream != null) {
      stream.waiting.forEach(data -> waitingBytes -= data.body().size());
      ready.remove(stream);
    }
    return stream;
  }
}
