package io.fencewire.server.exchange;

import io.fencewire.bus.message.ServerCommand.Ask;
import io.fencewire.peer.Failure;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.CloseNotice;
import io.fencewire.protocol.wire.DrainNotice;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.OpenRequestLimiter;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.protocol.wire.Reply;
import io.fencewire.protocol.wire.Request;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests in flight on one connection, in both directions. Each completes once: with a reply,
 * or with a failure that says whether the peer may have seen it.
 */
public final class ConnectionRequests {
  /** Requests of a peer on one topic that our applications may work on at a time. */
  public static final int HANDLED_MAX = RequestSlots.SLOTS;

  /** How long a request keeps its slot after its timeout, if the peer's reply does not come. */
  static final long LATE_REPLY_NANOS = 10_000_000_000L;

  // What our applications ask: it waits in line, and leaves when the peer has room for it.
  private final OpenRequestLimiter limiter = new OpenRequestLimiter();
  private final RoundRobinQueue<Waiting> line = new RoundRobinQueue<>();
  private final Map<Long, Asked> asked = new LinkedHashMap<>();
  private final Map<Long, TimedOut> timedOut = new HashMap<>();
  private final RequestSlots askedSlots = new RequestSlots();

  private final Map<Long, Request> handled = new HashMap<>();
  private final RoundRobinQueue<Reply> urgentReplies = new RoundRobinQueue<>();
  private final RoundRobinQueue<Reply> longReplies = new RoundRobinQueue<>();
  private final RequestSlots handledSlots = new RequestSlots();
  private long last;

  private final ConnectionDrain drain = new ConnectionDrain();
  private boolean isPeerDraining;

  /** The peer's requests whose replies found no room. It stops growing when a notice can't list them. */
  private final Set<Long> droppedReplies = new HashSet<>();

  /** Our requests that the peer has begun, if it has listed them before its close. */
  private @Nullable Set<Long> begunByPeer;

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

  /** {@code sleptNanos} is how long the machine had slept when it was asked. */
  private record Waiting(Ask ask, long sleptNanos, Consumer<Answer> asker) {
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
  private record Asked(byte[] frame, Waiting what) {}

  /** A request that has ended here, and still has a slot at the peer. */
  private record TimedOut(String topic, int size, long until) {}

  // What we ask.

  /**
   * A request gets in line; answers whether there is room for it.
   *
   * @param asker is told of its end, once
   */
  public boolean ask(Ask ask, Consumer<Answer> asker) {
    return ask(ask, 0, asker);
  }

  /** The same on a machine that has slept so long until now. */
  public boolean ask(Ask ask, long sleptNanos, Consumer<Answer> asker) {
    if (isPeerDraining && !TopicMessage.isInternal(ask.topic())) {
      asker.accept(handedBack());
      return true;
    }
    if (!limiter.tryAcquire(ask.peer(), ask.topic())) {
      return false;
    }
    line.add(ask.topic(), new Waiting(ask, sleptNanos, answer -> {
      limiter.release(ask.peer(), ask.topic());
      asker.accept(answer);
    }));
    return true;
  }

  /**
   * Writes the requests for which the peer has room.
   *
   * @param smallBytes a request up to this size passes longer ones that must wait
   * @param write false if the send queue has no room for a frame
   */
  public void writeRequests(int smallBytes, long now, Predicate<byte[]> write) {
    Predicate<Waiting> hasSlot = one -> askedSlots.maySend(one.ask.topic(), one.size());
    Predicate<Waiting> isSent = one -> send(one, now, write);
    line.drain(hasSlot, isSent);
    line.overtake(
        topic -> askedSlots.maySend(topic, 0),
        one -> one.size() <= smallBytes,
        hasSlot.and(isSent));
  }

  private boolean send(Waiting next, long now, Predicate<byte[]> write) {
    long id = (last + 1) & 0xffffffffL;
    Ask ask = next.ask;
    long timeout = Math.max(1, (ask.deadline() - now) / 1_000_000);
    byte[] frame = Frame.encode(new Request(id, ask.call(), timeout, ask.topic(), ask.body()));
    if (!write.test(frame)) {
      return false;
    }
    last = id;
    asked.put(id, new Asked(frame, next));
    askedSlots.acquire(ask.topic(), next.size());
    return true;
  }

  /** Frees the slot of a request. Returns the request, if its caller still waits. */
  private @Nullable Asked over(long id) {
    Asked one = asked.remove(id);
    TimedOut late = timedOut.remove(id);
    if (one != null) {
      askedSlots.release(one.what.ask.topic(), one.what.size());
    } else if (late != null) {
      askedSlots.release(late.topic, late.size);
    }
    return one;
  }

  /** Whether the peer owes a reply. A witness holds presence queries on purpose. */
  public boolean awaitsReply() {
    return asked.values().stream()
        .anyMatch(one -> !one.what.ask.topic().equals(PresenceQuery.TOPIC));
  }

  /** How long the caller of a request that has left still waits; 0 if it is over. The machine's sleep counts. */
  public long remainingNanos(long call, long now, long sleptNanos) {
    return asked.values().stream()
        .map(Asked::what)
        .filter(one -> one.ask.call() == call && !TopicMessage.isInternal(one.ask.topic()))
        .mapToLong(one -> one.ask.deadline() - now - (sleptNanos - one.sleptNanos))
        .min()
        .orElse(0);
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
    notBegun.addAll(line.remove(Waiting::isOfApplication));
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
    List<Waiting> denied = line.remove(isDenied);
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
    LongStream open = Stream.concat(asked.values().stream().map(Asked::what), line.stream())
        .mapToLong(one -> one.ask.deadline());
    return LongStream.concat(open, timedOut.values().stream().mapToLong(TimedOut::until))
        .reduce((one, other) -> one - other < 0 ? one : other);
  }

  /**
   * Ends those that have waited long enough. One that has left keeps its slot until the peer replies, which it
   * does soon after the timeout. A request in its place would be refused.
   *
   * @param withdrawn takes a frame back that has not left yet, and says whether that was so
   */
  public void wake(long now, Predicate<byte[]> withdrawn) {
    new HashMap<>(timedOut).forEach((id, one) -> {
      if (now - one.until >= 0) {
        over(id);
      }
    });
    List<Asked> unanswered = new ArrayList<>();
    new LinkedHashMap<>(asked).forEach((id, one) -> {
      if (one.what.isLate(now)) {
        unanswered.add(one);
        if (withdrawn.test(one.frame)) {
          over(id);
        } else {
          asked.remove(id);
          timedOut.put(
              id, new TimedOut(one.what.ask.topic(), one.what.size(), now + LATE_REPLY_NANOS));
        }
      }
    });
    List<Waiting> unsent = line.remove(one -> one.isLate(now));
    for (Asked one : unanswered) {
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
    if (!handledSlots.mayAccept(request.topic(), size) || handled.containsKey(request.id())) {
      return false;
    }
    handled.put(request.id(), request);
    handledSlots.acquire(request.topic(), size);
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
    Request request = handled.get(reply.id());
    if (request != null) {
      (isUrgent ? urgentReplies : longReplies).add(request.topic(), reply);
      if (reply.failure() == null) {
        drain.answered(request);
      }
    }
  }

  /**
   * Writes the answers that wait, and frees their slots.
   *
   * @param write false if the send queue has no room for an answer
   */
  public void writeReplies(Predicate<Reply> write) {
    Predicate<Reply> isSent = reply -> {
      boolean isWritten = write.test(reply);
      Request request = isWritten ? handled.remove(reply.id()) : null;
      if (request != null) {
        handledSlots.release(request.topic(), request.body().size());
      }
      return isWritten;
    };
    urgentReplies.drain(any -> true, isSent);
    longReplies.drain(any -> true, isSent);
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

  /** The reply to this request was not sent, and never will be. */
  public void replyDropped(long id) {
    if (droppedReplies.size() <= CloseNotice.IDS_MAX) {
      droppedReplies.add(id);
    }
  }

  /** The notice to write before a close; null if it can't list all requests that get no reply. */
  public @Nullable Reply closeNotice() {
    Set<Long> begun = new TreeSet<>(handled.keySet());
    begun.addAll(droppedReplies);
    return begun.size() > CloseNotice.IDS_MAX ? null : CloseNotice.of(begun);
  }

  /** The peer is about to close the connection. Of the requests without a reply, it has begun only these. */
  public void peerCloses(Set<Long> begun) {
    begunByPeer = begun;
  }

  /**
   * The peer has closed the connection as unused. The requests that its notice does not list are sent again on
   * a new connection. Without a notice, all stay in doubt.
   */
  public void endUnseen() {
    List<Asked> unseen = new ArrayList<>();
    new LinkedHashMap<>(asked).forEach((id, one) -> {
      if (begunByPeer != null && !begunByPeer.contains(id)) {
        unseen.add(one);
        asked.remove(id);
      }
    });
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
    List<Waiting> unsent = line.remove(any -> true);
    asked.clear();
    timedOut.clear();
    handled.clear();
    urgentReplies.remove(any -> true);
    longReplies.remove(any -> true);
    for (Asked one : all) {
      Failure failure = withdrawn.test(one.frame) ? Failure.NOT_SENT : Failure.PEER_GONE;
      one.what.asker.accept(Answer.failed(failure, "the connection has ended: " + why));
    }
    for (Waiting one : unsent) {
      one.asker.accept(Answer.failed(Failure.NOT_SENT, "the connection has ended: " + why));
    }
  }
}
