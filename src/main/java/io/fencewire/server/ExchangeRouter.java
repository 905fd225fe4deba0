package io.fencewire.server;

import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.DirectMessage.Accepted;
import io.fencewire.bus.message.ServerAnswer.Opened;
import io.fencewire.bus.message.ServerCommand.Ask;
import io.fencewire.bus.message.ServerCommand.Open;
import io.fencewire.bus.message.ServerCommand.Say;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Failure;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.CloseNotice;
import io.fencewire.protocol.wire.DrainNotice;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.Reply;
import io.fencewire.protocol.wire.Request;
import io.fencewire.protocol.wire.RequestDeadlineFormat;
import io.fencewire.protocol.wire.StreamOpen;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.server.exchange.ConnectionDrain;
import io.fencewire.server.exchange.ConnectionRequests.Answer;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes requests and streams between our applications and single peers. The caller names the peer,
 * and the connection that is LIVE at that moment carries the exchange. When it closes, everything
 * in flight on it ends in the same event-loop task.
 */
final class ExchangeRouter {
  private final ConnectionTable table;
  private final MessageSender sender;
  private final MemberGate members;
  private final ServerPort port;
  private final ServerCounters counters;
  private boolean stopping;
  private boolean isWorker;

  ExchangeRouter(
      ConnectionTable table,
      MessageSender sender,
      MemberGate members,
      ServerPort port,
      ServerCounters counters) {
    this.table = table;
    this.sender = sender;
    this.members = members;
    this.port = port;
    this.counters = counters;
  }

  /**
   * The server is about to stop: exchanges in flight may complete, and no new ones start. It is
   * called until nothing is {@link #isUnderWay}, because a connection may be new, or its queue may
   * have been too full for the notice.
   *
   * @param isWorker whether peers that have sent no request yet are notified too
   */
  void finish(boolean isWorker, long now) {
    stopping = true;
    this.isWorker = isWorker;
    for (ServerConnection connection : table.listLive()) {
      ConnectionDrain drain = connection.requests().drain();
      drain.check(connection.requests().isOpenByApplication(), now);
      if (!drain.isNotified()
          && (isWorker || drain.isCaller())
          && connection.facts().traits().hasExtensions()
          && connection.requests().handled(DrainNotice.ID) == null // after the ids have wrapped
          && isWritten(connection, drain.notice())) {
        drain.notified(now);
      }
    }
  }

  /**
   * Whether a request awaits its reply, stream bytes are unsent, or a caller may have a request on
   * the wire. An open stream alone does not count: it may last for ever.
   */
  boolean isUnderWay() {
    return table.listHeld().stream()
        .anyMatch(one -> one.requests().isOpenByApplication()
            || one.streams().waitingBytes() > 0
            || (stopping && !one.requests().drain().mayClose())
            || (isWorker && one.is(ConnectionState.PREPARING))); // the peer may be LIVE already
  }

  // What our applications want.

  /** Sends a request to a peer; {@code asker} is called once with the result. */
  void ask(Ask ask, long now, Consumer<Answer> asker) {
    ServerConnection connection = table.of(ask.peer());
    if (ask.topic().equals(DirectMessage.ISSUER_TOPIC)
        && connection != null
        && connection.is(ConnectionState.LIVE)) {
      asker.accept(new Answer(null, Issuer.toBytes(connection.membership().issuer())));
      return;
    }
    if (ask.topic().equals(DirectMessage.EXTENSIONS_TOPIC)
        && connection != null
        && connection.is(ConnectionState.LIVE)) {
      asker.accept(new Answer(
          null, Bytes.wrap(new byte[] {(byte) connection.facts().traits().extensions()})));
      return;
    }
    Failure refusal = now - ask.deadline() >= 0 ? Failure.TIMEOUT : refusal(connection);
    if (refusal != null || connection == null) {
      asker.accept(Answer.failed(refusal == null ? Failure.NOT_CONNECTED : refusal, ""));
      return;
    }
    String denial = members.denial(connection, true, ask.topic());
    if (denial != null) {
      asker.accept(Answer.failed(Failure.NO_HANDLER, denial));
      return;
    }
    boolean hasDeadline = RequestDeadlineFormat.timeoutMillis(ask.body()) > 0;
    connection.exchanged(now, TopicMessage.isInternal(ask.topic()));
    if (connection.requests().ask(ask, hasDeadline ? port.sleptNanos() : 0, asker)) {
      writeRequests(connection, now);
      connection.deadlines().setNoLater(TimeoutKind.REQUEST, ask.deadline());
    } else {
      asker.accept(Answer.failed(Failure.BUSY, "too many requests to this peer are in flight"));
    }
  }

  /** Writes the requests that fit the limits here and at the peer. Small ones pass the others. */
  private void writeRequests(ServerConnection connection, long now) {
    connection.requests().writeRequests(SendQueue.SMALL_BYTES, now, frame -> {
      boolean isWritten = sender.data(connection, frame) == Outcome.WRITTEN;
      if (isWritten) {
        counters.count(ServerCounters.Event.EXCHANGE_REQUESTS_SENT);
        connection.replies().asked(now);
      }
      return isWritten;
    });
  }

  /** Opens a stream to a peer. */
  Opened open(Open open, long now) {
    ServerConnection connection = table.of(open.peer());
    Failure refusal = now - open.deadline() >= 0 ? Failure.TIMEOUT : refusal(connection);
    if (refusal != null || connection == null) {
      return new Opened(refusal, null, 0, now);
    }
    if (members.denial(connection, true, open.topic()) != null) {
      return new Opened(Failure.NO_HANDLER, null, 0, now);
    }
    if (!connection.streams().mayOpen()) {
      return new Opened(Failure.BUSY, null, 0, now);
    }
    connection.exchanged(now, false);
    long stream = connection.streams().open(open.topic(), open.end());
    sender.touch(connection);
    counters.count(ServerCounters.Event.EXCHANGE_STREAMS_OPENED);
    connection.replies().asked(now);
    return new Opened(null, connection.token(), stream, now);
  }

  /** Sends messages from an application's end of a stream to the peer. */
  void say(Say say) {
    ServerConnection connection = table.at(say.token());
    if (connection != null && connection.is(ConnectionState.LIVE)) {
      say.messages().forEach(connection.streams()::write);
      sender.touch(connection);
    }
  }

  private @Nullable Failure refusal(@Nullable ServerConnection connection) {
    if (connection == null || !connection.is(ConnectionState.LIVE)) {
      return Failure.NOT_CONNECTED;
    }
    if (!connection.facts().traits().hasExtensions()) {
      return Failure.UNSUPPORTED;
    }
    return stopping ? Failure.BUSY : null;
  }

  // What a peer wants.

  /**
   * Handles an incoming request or stream message. Credit covers most; the others are rate-limited.
   *
   * @param size its size on the wire, in bytes
   */
  void received(ServerConnection connection, WireMessage message, int size, long now)
      throws WireException {
    connection.exchanged(now, connection.requests().isInternal(message));
    switch (message) {
      case Request request -> {
        connection.requests().drain().received(request, now);
        String denial = members.denial(connection, false, request.topic());
        if (denial != null) {
          connection.rate().take(size, now);
          // REFUSED would mean that it may have been processed.
          reject(
              connection,
              new Reply(
                  request.id(),
                  Failure.NO_HANDLER,
                  Bytes.wrap(denial.getBytes(StandardCharsets.UTF_8))));
        } else if (request.topic().equals(RequestDeadlineFormat.TOPIC)
            && connection.requests().begin(request)) {
          long remaining =
              connection.requests().remainingNanos(request.call(), now, port.sleptNanos());
          if (remaining <= 0) {
            connection.rate().take(size, now);
          }
          connection
              .requests()
              .reply(new Reply(request.id(), null, RequestDeadlineFormat.reply(remaining)), true);
          writeReplies(connection);
        } else if (!stopping && connection.requests().begin(request)) {
          counters.count(ServerCounters.Event.EXCHANGE_REQUESTS_RECEIVED);
          port.requested(connection, request);
        } else {
          connection.rate().take(size, now); // it costs the peer nothing to ask again
          refuse(connection, request);
        }
      }
      case Reply reply -> {
        if (!connection.requests().isAsked(reply.id())) {
          connection.rate().take(size, now);
        }
        if (!isNotice(connection, reply) && connection.requests().answered(reply)) {
          connection.activity().served(now);
        }
        writeRequests(connection, now);
      }
      case StreamOpen open -> {
        boolean there = connection.streams().opened(open);
        if (!there) {
          connection.rate().take(size, now);
        } else if (members.denial(connection, false, open.topic()) != null) {
          connection.rate().take(size, now);
          connection.streams().refuse(open.id(), Failure.NO_HANDLER);
        } else if (stopping) {
          connection.streams().refuse(open.id(), Failure.BUSY);
        } else {
          port.offered(connection, open);
        }
        sender.touch(connection); // it may have been refused
      }
      default -> {
        if (!connection.streams().isCovered(message)) {
          connection.rate().take(size, now);
        }
        Long end = connection.streams().received(message);
        if (end != null) {
          port.say(end, message);
        }
      }
    }
  }

  /** Handles a close notice, a drain notice or the acknowledgement of one; false for other replies. */
  private boolean isNotice(ServerConnection connection, Reply reply) {
    Set<Long> begun = CloseNotice.parse(reply);
    if (begun != null) {
      connection.requests().peerCloses(begun);
      return true;
    }
    OptionalLong lastId = DrainNotice.parse(reply);
    if (lastId.isPresent()) {
      if (connection.requests().peerDrains(lastId.getAsLong())) {
        // Without it the worker closes a little later.
        sender.behindRequests(connection, Frame.encode(DrainNotice.ACK));
      }
      return true;
    }
    if (reply.equals(DrainNotice.ACK)) {
      connection.requests().drain().acknowledged();
      return true;
    }
    return false;
  }

  private void refuse(ServerConnection connection, Request request) {
    Reply refusal = stopping && !TopicMessage.isInternal(request.topic())
        ? connection.requests().drain().handBack(request)
        : new Reply(request.id(), Failure.BUSY, Bytes.EMPTY);
    reject(connection, refusal);
  }

  private void reject(ServerConnection connection, Reply refusal) {
    if (!isWritten(connection, refusal)) {
      counters.count(ServerCounters.Event.EXCHANGE_REPLIES_DROPPED); // the peer does not read
    }
  }

  /** An application has replied to a peer's request. */
  void handled(ConnectionToken token, Reply reply) {
    ServerConnection connection = table.at(token);
    if (connection != null && connection.is(ConnectionState.LIVE)) {
      connection.requests().reply(reply, reply.body().size() <= SendQueue.SMALL_BYTES);
      writeReplies(connection);
    }
  }

  /** A write has completed, so queued replies and requests may fit now. */
  void written(ServerConnection connection, long now) {
    writeReplies(connection);
    writeRequests(connection, now);
  }

  /** Writes the replies that fit; the others wait for earlier writes. */
  private void writeReplies(ServerConnection connection) {
    connection.requests().writeReplies(reply -> {
      if (isWritten(connection, reply)) {
        return true;
      }
      boolean isDropped = connection.queue().bytes() == 0; // no later write would make room
      if (isDropped) {
        connection.requests().replyDropped(reply.id());
      }
      return isDropped;
    });
  }

  private boolean isWritten(ServerConnection connection, Reply reply) {
    return sender.reply(connection, reply) == Outcome.WRITTEN;
  }

  /** No application has accepted a stream that a peer has opened. */
  void refused(ServerConnection connection, long stream, Failure failure) {
    connection.streams().refuse(stream, failure);
    sender.touch(connection);
  }

  /** An application accepts a stream that a peer has opened. */
  void accepted(ServerConnection connection, long stream, Accepted taken) {
    if (!connection.streams().accept(stream, taken.end(), taken.room())) {
      port.ended(taken.end(), "the stream was closed before it was accepted");
    }
    sender.touch(connection);
  }

  // Time, and the end.

  /** Fails the requests that have timed out. */
  void wake(ServerConnection connection, long now) {
    connection.requests().wake(now, connection.queue()::withdraw);
    writeRequests(connection, now);
    arm(connection);
  }

  private static void arm(ServerConnection connection) {
    connection
        .requests()
        .deadline()
        .ifPresent(at -> connection.deadlines().set(TimeoutKind.REQUEST, at));
  }

  /** Ends the unsent requests and the open streams that a new policy denies. */
  void revoke(ServerConnection connection) {
    connection
        .requests()
        .revoke(topic -> members.denial(connection, true, topic), connection.queue()::withdraw);
    connection
        .streams()
        .revoke((isOurs, topic) -> members.denial(connection, isOurs, topic))
        .forEach(port::ended);
    sender.touch(connection);
  }

  /** The connection ends. */
  void end(ServerConnection connection, ServerPort.Ending ending, long now) {
    String why = ending.reason().name();
    if (ending.reason() == CloseReason.ROTATION && ending.origin() == CloseOrigin.PEER) {
      connection.requests().endUnseen();
    }
    connection.requests().end(why, connection.queue()::withdraw);
    connection.streams().end().forEach(end -> port.ended(end, why));
  }
}
