package io.fencewire.server.exchange;

import io.fencewire.bus.message.ServerCommand.Ask;
import io.fencewire.peer.Failure;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.DrainNotice;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.protocol.wire.Reply;
import io.fencewire.protocol.wire.Request;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests in flight on one connection, in both directions. Each completes once: with a reply,
 * or with a failure that says whether the peer may have seen it.
 */
public final class ConnectionRequests {
  /**
   * Requests that we may have open with a peer, those included that wait until the peer has room.
   */
  public static final int ASKED_MAX = 1_024;

  /** Requests of a peer that our applications may work on at a time. */
  public static final int HANDLED_MAX = 64;

  /** How many bytes those may have together. */
  public static final int HANDLED_BYTES = 1024 * 1024;

  // What our applications ask: it waits in line, and leaves when the peer has room for it.
  private final ArrayDeque<Waiting> line = new ArrayDeque<>();
  private final Map<Long, Asked> asked = new LinkedHashMap<>();
  private int askedBytes;

  private final Map<Long, Request> handled = new HashMap<>();
  private final ArrayDeque<Reply> replies = new ArrayDeque<>();
  private int handledBytes;
  private long last;

  private final ConnectionDrain drain = new ConnectionDrain();
  private boolean isPeerDraining;

  /**
   * How a request has ended.
   *
   * @param failure null if it was answered
   * @param body the answer, or a sentence on what went wrong
   */
  public record Answer(@Nullable Failure failure, Bytes body) {
    /** There is no answer. */
    public static Answer failed(Failure failure, String why) {
      return new Answer(failure, Bytes.wrap(why.getBytes(StandardCharsets.UTF_8)));
    }
  }

  private record Waiting(Ask ask, Consumer<Answer> asker) {
    private int size() {
      return ask.body().size();
    }

    private boolean isOfApplication() {
      return !TopicMessage.isInternal(ask.topic());
    }

    private boolean isLate(long now) {
      return now - ask.deadline() >= 0;
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // it is known by its identity
  private record Asked(byte[] frame, Waiting what, long sentAt) {}

  // What we ask.

  /**
   * A request gets in line; answers whether there is room for it.
   *
   * @param asker is told of its end, once
   */
  public boolean ask(Ask ask, Consumer<Answer> asker) {
    if (isPeerDraining && !TopicMessage.isInternal(ask.topic())) {
      asker.accept(handedBack());
      return true;
    }
    return asked.size() + line.size() < ASKED_MAX && line.add(new Waiting(ask, asker));
  }

  /**
   * Takes the next request whose body has at most so many bytes. Returns its frame, or null if there
   * is none or the peer has no room.
   */
  public byte @Nullable [] next(int bytesMax, long now) {
    if (asked.size() >= HANDLED_MAX) {
      return null;
    }
    Iterator<Waiting> all = line.iterator();
    Waiting next = null;
    while (next == null && all.hasNext()) {
      Waiting one = all.next();
      next = one.size() <= bytesMax ? one : null;
    }
    if (next == null || askedBytes + next.size() > HANDLED_BYTES) {
      return null;
    }
    all.remove();
    last = (last + 1) & 0xffffffffL;
    Ask ask = next.ask;
    long timeout = Math.max(1, (ask.deadline() - now) / 1_000_000);
    byte[] frame = Frame.encode(new Request(last, ask.call(), timeout, ask.topic(), ask.body()));
    asked.put(last, new Asked(frame, next, now));
    askedBytes += next.size();
    return frame;
  }

  /** The last request could not be written after all, and is the next one again. */
  public void unsent() {
    Asked one = over(last);
    if (one != null) {
      line.addFirst(one.what);
    }
  }

  private @Nullable Asked over(long id) {
    Asked one = asked.remove(id);
    askedBytes -= one == null ? 0 : one.what.size();
    return one;
  }

  /** Whether the peer owes a reply. A witness holds presence queries on purpose. */
  public boolean awaitsReply() {
    return asked.values().stream()
        .anyMatch(one -> !one.what.ask.topic().equals(PresenceQuery.TOPIC));
  }

  /** Whether the peer has been asked this, and has not answered. */
  public boolean isAsked(long id) {
    return asked.containsKey(id);
  }

  /**
   * The peer has answered, perhaps to a request that is already over.
   *
   * @return whether an application has got its answer
   */
  public boolean answered(Reply reply) {
    Asked one = over(reply.id());
    if (one != null) {
      one.what.asker.accept(new Answer(reply.failure(), reply.body()));
    }
    return one != null && reply.failure() == null && one.what.isOfApplication();
  }

  /**
   * The peer begins no request of an application after this one. Those end now, as not processed.
   *
   * @return whether this is news
   */
  public boolean peerDrains(long lastId) {
    if (isPeerDraining) {
      return false;
    }
    isPeerDraining = true;
    List<Waiting> notBegun = new ArrayList<>();
    Map<Long, Asked> open = new LinkedHashMap<>(asked);
    open.forEach((id, one) -> {
      if (one.what.isOfApplication() && DrainNotice.isAfter(id, lastId)) {
        over(id);
        notBegun.add(one.what);
      }
    });
    line.stream().filter(Waiting::isOfApplication).forEach(notBegun::add);
    line.removeIf(Waiting::isOfApplication);
    notBegun.forEach(one -> one.asker.accept(handedBack()));
    return true;
  }

  private static Answer handedBack() {
    return Answer.failed(Failure.BUSY, DrainNotice.HANDED_BACK);
  }

  /**
   * Ends the requests that are denied now, and have not begun to leave.
   *
   * @param denials why a topic is denied, or null
   */
  public void revoke(Function<String, @Nullable String> denials, Predicate<byte[]> withdrawn) {
    Predicate<Waiting> isDenied = one -> denials.apply(one.ask.topic()) != null;
    List<Waiting> denied = new ArrayList<>(line.stream().filter(isDenied).toList());
    line.removeIf(isDenied);
    new LinkedHashMap<>(asked).forEach((id, one) -> {
      if (isDenied.test(one.what) && withdrawn.test(one.frame)) {
        over(id);
        denied.add(one.what);
      }
    });
    denied.forEach(one -> one.asker.accept(Answer.failed(
        Failure.NO_HANDLER, Objects.requireNonNullElse(denials.apply(one.ask.topic()), ""))));
  }

  /** When the next one has waited long enough. */
  public OptionalLong deadline() {
    return Stream.concat(asked.values().stream().map(Asked::what), line.stream())
        .mapToLong(one -> one.ask.deadline())
        .reduce((one, other) -> one - other < 0 ? one : other);
  }

  /**
   * Ends those that have waited long enough.
   *
   * @param withdraw takes a frame back if it has not left yet, so that it uses no bandwidth
   */
  public void wake(long now, Consumer<byte[]> withdraw) {
    List<Asked> unanswered =
        asked.values().stream().filter(one -> one.what.isLate(now)).toList();
    List<Waiting> unsent = line.stream().filter(one -> one.isLate(now)).toList();
    asked.values().removeIf(one -> one.what.isLate(now));
    line.removeIf(one -> one.isLate(now));
    for (Asked one : unanswered) {
      withdraw.accept(one.frame);
      askedBytes -= one.what.size();
      one.what.asker.accept(
          Answer.failed(Failure.TIMEOUT, "the request timed out waiting for the peer's reply"));
    }
    for (Waiting one : unsent) {
      one.asker.accept(Answer.failed(
          Failure.BUSY, "the request timed out in the queue behind other requests to this peer"));
    }
  }

  // What the peer asks.

  /** The peer asks something; answers whether there is room for it. */
  public boolean begin(Request request) {
    int size = request.body().size();
    if (handled.size() >= HANDLED_MAX
        || handledBytes + size > HANDLED_BYTES
        || handled.containsKey(request.id())) {
      return false;
    }
    handled.put(request.id(), request);
    handledBytes += size;
    return true;
  }

  /** What the peer asks by this number; null when that is over. */
  public @Nullable Request handled(long id) {
    return handled.get(id);
  }

  /**
   * An application has answered; the answer keeps the place of its request until it is written.
   *
   * @param isUrgent whether it overtakes the answers that wait
   */
  public void reply(Reply reply, boolean isUrgent) {
    if (isUrgent) {
      replies.addFirst(reply);
    } else {
      replies.add(reply);
    }
    Request request = handled.get(reply.id());
    if (request != null && reply.failure() == null) {
      drain.answered(request);
    }
  }

  /** The answer to be written next, or null. */
  public @Nullable Reply nextReply() {
    return replies.peek();
  }

  /** The next answer is written. */
  public void replied() {
    Request request = handled.remove(replies.remove().id());
    handledBytes -= request == null ? 0 : request.body().size();
  }

  // The end.

  /** How this node drains towards the peer. */
  public ConnectionDrain drain() {
    return drain;
  }

  /** Whether one is open that our applications have asked. */
  public boolean isOpenByUs() {
    return asked.values().stream().anyMatch(one -> one.what.isOfApplication())
        || line.stream().anyMatch(Waiting::isOfApplication);
  }

  /** Whether an application at either end waits for an answer. */
  public boolean isOpenByApplication() {
    return isOpenByUs()
        || handled.values().stream().anyMatch(one -> !TopicMessage.isInternal(one.topic()));
  }

  /** Whether this is such a request, or the answer to one. */
  public boolean isInternal(WireMessage message) {
    Asked open = message instanceof Reply reply ? asked.get(reply.id()) : null;
    return message instanceof Request request
        ? TopicMessage.isInternal(request.topic())
        : open != null && !open.what.isOfApplication();
  }

  /** How many are open. */
  public int open() {
    return line.size() + asked.size() + handled.size();
  }

  /**
   * The peer has closed the connection as idle, so it has seen no request that was sent after this
   * time. Those are sent again on a new connection.
   */
  public void endUnseen(long since) {
    List<Asked> unseen = new ArrayList<>();
    asked.values().removeIf(one -> one.sentAt - since >= 0 && unseen.add(one));
    unseen.forEach(one -> one.what.asker.accept(
        Answer.failed(Failure.NOT_CONNECTED, "the peer has closed the idle connection")));
  }

  /**
   * The connection ends, and with it all that is open.
   *
   * @param withdrawn takes a frame back that has not left yet, and says whether that was so
   */
  public void end(String why, Predicate<byte[]> withdrawn) {
    List<Asked> all = List.copyOf(asked.values());
    List<Waiting> unsent = List.copyOf(line);
    asked.clear();
    askedBytes = 0;
    line.clear();
    handled.clear();
    replies.clear();
    handledBytes = 0;
    for (Asked one : all) {
      Failure failure = withdrawn.test(one.frame) ? Failure.NOT_SENT : Failure.PEER_GONE;
      one.what.asker.accept(Answer.failed(failure, "the connection has ended: " + why));
    }
    for (Waiting one : unsent) {
      one.asker.accept(Answer.failed(Failure.NOT_SENT, "the connection has ended: " + why));
    }
  }
}
