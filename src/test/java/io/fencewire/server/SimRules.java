package io.fencewire.server;

import io.fencewire.bus.ServerClient;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.MessageType;
import io.fencewire.server.flight.FlightInvariant;
import io.fencewire.sim.Actor;
import io.fencewire.sim.Mark;
import io.fencewire.sim.SimEnd;
import io.fencewire.sim.SimMessage;
import io.fencewire.sim.SimNet;
import io.fencewire.sim.World;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What must hold in one server after whatever happens: S1, S2, S4 to S8. */
final class SimRules implements Actor.Observer {
  /** Among honest nodes these can't happen. */
  private static final Set<CloseReason> IMPOSSIBLE = EnumSet.of(
      CloseReason.PROTOCOL_VIOLATION,
      CloseReason.INVALID_CHALLENGE_RESPONSE,
      CloseReason.OUTDATED_VERSION,
      CloseReason.OTHER_NETWORK,
      CloseReason.CHANNEL_MISMATCH,
      CloseReason.TLS_FAILED,
      CloseReason.TLS_ON_PLAIN,
      CloseReason.PLAIN_ON_TLS);

  /** Why a connection ends for the sake of another with the same peer. */
  private static final Set<CloseReason> DUPLICATE = EnumSet.of(
      CloseReason.TIE_BREAK,
      CloseReason.SUPERSEDED,
      CloseReason.ALREADY_CONNECTED,
      CloseReason.ALREADY_CONNECTING);

  /** What a server may believe of one pause before it notices: two ticks and a bit. */
  private static final long UNNOTICED_NANOS = 3 * LocalPauseDetector.TICK_NANOS;

  /** A write that the kernel took over long ago is no stall, however long we did not look. */
  private static final Duration NEVER = Duration.ofDays(365);

  /** What came longer ago than that should have been read before anybody is blamed. */
  private static final long READ_NANOS = 250_000_000L;

  private final Actor actor;
  private final World world;
  private final ServerOptions options;
  private final SimBounds bounds;
  private final Wishes wishes = new Wishes();
  private final Map<Long, ConnectionToken> pings = new HashMap<>();
  private final Map<ConnectionToken, Long> pingedAt = new HashMap<>();
  private final Map<ServerConnection, ByteArrayOutputStream> fragments = new HashMap<>();
  private final Set<ConnectionToken> promoted = new HashSet<>();
  private final Set<ConnectionToken> ended = new HashSet<>();
  private @Nullable BusRecord command;
  private PeerServerVerticle verticle;
  private SimNetwork network;
  private SimNet net;
  private boolean draining;
  private boolean hasBegun;
  private boolean changed;

  SimRules(Actor actor, ServerOptions options) {
    this.actor = actor;
    this.world = actor.world();
    this.options = options;
    this.bounds = new SimBounds(actor, options);
  }

  long pingedAt(ConnectionToken token) {
    return pingedAt.getOrDefault(token, -1L);
  }

  void watch(PeerServerVerticle watched, SimNetwork itsNetwork, SimNet wholeNet) {
    verticle = watched;
    network = itsNetwork;
    net = wholeNet;
  }

  void draining() {
    draining = true;
  }

  /** A command is about to be carried out, or refused. */
  @Override
  public void hears(SimMessage message) {
    if (message.body() instanceof BusRecord record) {
      command = record;
      note(record);
    }
  }

  @Override
  public void hasHeard(SimMessage message) {
    command = null;
    if (message.body() instanceof ServerCommand.SendPing ping
        && message.answer() instanceof Answer answer
        && answer.outcome() == Outcome.BUSY) {
      pingedAt.put(ping.token(), world.now()); // other traffic has proven the link
    }
    long age = world.now() - message.sentAt();
    if (age > ServerClient.DEADLINE_NANOS
        && message.body() instanceof BusRecord record
        && isExecuted(message.answer(), record)) {
      world.fail("S6", actor + " executed " + record + " " + age / 1_000_000 + " ms old");
    }
  }

  /** A frame goes out on a connection. */
  void written(ServerConnection connection, byte[] frame) {
    bounds.checkWritten(connection, frame);
    pingsOn(connection).wrote(frame, world.now());
    MessageType type = MessageType.ofId((frame[4] & 0xff) | ((frame[5] & 0xff) << 8));
    if (type == null) {
      world.fail("S2", actor + " wrote a frame of no type on " + connection);
      return;
    }
    switch (type) {
      case NONCE_PING -> pinged(connection, pings.get(AnsweredPings.nonce(frame)));
      case FRAGMENT -> writtenFragment(connection, frame);
      case PING,
          PONG,
          NONCE_PONG,
          DISCONNECT,
          VERDICT,
          CHALLENGE_REQUEST,
          CHALLENGE_RESPONSE,
          REPLY,
          STREAM_RESET -> {}
      default -> {
        if (!wishes.has(connection, frame)) {
          world.fail(
              "S2",
              actor + " wrote " + type + " on " + connection
                  + ", and no command with its token asked for that");
        }
      }
    }
  }

  /** A frame in fragments is checked when it is whole. */
  private void writtenFragment(ServerConnection connection, byte[] frame) {
    ByteArrayOutputStream parts =
        fragments.computeIfAbsent(connection, none -> new ByteArrayOutputStream());
    parts.write(frame, 6, frame.length - 6);
    byte[] joined = parts.toByteArray();
    if (joined.length
        >= 4 + ByteBuffer.wrap(joined).order(ByteOrder.LITTLE_ENDIAN).getInt()) {
      fragments.remove(connection);
      written(connection, joined);
    }
  }

  void promoted(ServerConnection connection) {
    ConnectionToken token = connection.token();
    if (!connection.is(ConnectionState.LIVE) || !promoted.add(token) || ended.contains(token)) {
      world.fail(
          "S4", actor + " announced " + connection + " as connected, being " + connection.state());
    }
  }

  void ended(ServerConnection connection, boolean announced) {
    ConnectionToken token = connection.token();
    if (!ended.add(token)) {
      world.fail("S5", actor + " ended " + connection + " twice");
    }
    if (announced != promoted.contains(token)) {
      world.fail(
          "S4",
          actor + " announced the end of " + connection + " as of one that was "
              + (announced ? "" : "not ") + "connected");
    }
  }

  void became(ServerConnection connection, ConnectionState from, String why) {
    hasBegun = true;
    changed = true;
    ConnectionState state = connection.state();
    world.note(
        100 + 8 * from.ordinal() + state.ordinal(),
        () -> "%s: %s: %s -> %s: %s".formatted(actor, connection, from, state, why));
    if (state.compareTo(ConnectionState.CLOSING) >= 0 && from != ConnectionState.CLOSING) {
      checkClose(connection, connection.ending());
    }
  }

  @Override
  public void turnIsOver() {
    if (hasBegun) {
      settled(verticle.server(), network.timers());
    }
  }

  private void settled(PeerServer server, int timers) {
    bounds.check(server);
    if (!changed) {
      return;
    }
    changed = false;
    ConnectionTable table = server.table();
    for (ServerConnection connection : table.list()) {
      if (connection.is(ConnectionState.CLOSED)) {
        world.fail("S5", actor + " keeps " + connection + ", which is CLOSED");
      }
    }
    if (timers > table.size() || net.openEnds(actor) > table.size()) {
      world.fail(
          "S5",
          "%s has %d connections, %d timers and %d sockets"
              .formatted(actor, table.size(), timers, net.openEnds(actor)));
    }
    if (table.inbound() > options.inboundMax()
        || table.pending() > options.admission().pendingMax()
        || server.queuedBytes() > options.queues().totalBytes() + 64L * table.size()) {
      world.fail(
          "S7",
          "%s holds %d peers, %d of them inbound, %d pending, %d bytes queued"
              .formatted(
                  actor, table.held(), table.inbound(), table.pending(), server.queuedBytes()));
    }
  }

  /** The server has stopped in good order: nothing is left of it. */
  void checkGone() {
    PeerServer server = verticle.server();
    int timers = network.timers();
    int connections = server.table().size();
    int sockets = net.openEnds(actor);
    if (connections + timers + sockets + actor.armedTimers() > 0 || server.queuedBytes() != 0) {
      world.fail(
          "S5",
          "%s stopped with %d connections, %d of %d timers, %d sockets, %d bytes"
              .formatted(
                  actor, connections, timers, actor.armedTimers(), sockets, server.queuedBytes()));
    }
    checkRecord();
  }

  private void checkRecord() {
    FlightInvariant.check(verticle.flight().record("the end"))
        .forEach(breach -> world.fail("S8", actor + ": " + breach));
  }

  private void checkClose(ServerConnection connection, ServerPort.Ending ending) {
    CloseReason reason = ending.reason();
    if (ending.origin() == CloseOrigin.COMMAND && !isMeant(connection)) {
      world.fail("S1", actor + " closed " + connection + ", and was told " + command);
    } else if (ending.origin() != CloseOrigin.COMMAND
        && isSend(command)
        && !hasReadOn(connection, ending)) {
      world.fail("S1", actor + " closed " + connection + " because of " + command);
    } else if (IMPOSSIBLE.contains(reason)) {
      world.fail("S1", actor + " closed " + connection + ": " + ending);
    } else if (ending.origin() == CloseOrigin.SERVER) {
      checkBlame(connection);
    }
  }

  /** Gossip has taken something in, so reading goes on, and finds what the peer has said since. */
  private boolean hasReadOn(ServerConnection connection, ServerPort.Ending ending) {
    return ending.origin() == CloseOrigin.PEER
        && command instanceof ServerCommand.Writes writes
        && connection.hasToken()
        && writes.taken().containsKey(connection.token());
  }

  private boolean isMeant(ServerConnection connection) {
    if (command instanceof ServerCommand.CloseConnection close) {
      return connection.hasToken() && close.token().equals(connection.token());
    }
    if (command instanceof ServerCommand.Ban ban) {
      return connection.hasToken() && ban.peer().equals(connection.facts().peer());
    }
    return draining;
  }

  /** A peer is blamed only for time in which we could have noticed what it did. */
  private void checkBlame(ServerConnection connection) {
    SimEnd end = ((SimSocket) connection.socket()).end();
    ServerOptions.Times times = options.times();
    bounds.checkEnd(connection, command, pingsOn(connection).ageNanos(world.now()));
    if (DUPLICATE.contains(connection.ending().reason())) {
      net.duplicate(end);
    }
    switch (connection.ending().reason()) {
      case SILENT -> checkBlame(connection, end.heard(), times.silence());
      case STALLED -> {
        if (!connection.window().hasRoom()) {
          if (pingsOn(connection).ageNanos(world.now()) < times.stallNanos()) {
            world.fail("S1", actor + " closed " + connection + " as STALLED, and its peer read");
          }
        } else if (end.isWriting() || end.progress().ageNanos() > READ_NANOS) {
          Duration stall = Duration.ofNanos(times.stallNanos());
          checkBlame(connection, end.progress(), end.isWriting() ? stall : NEVER);
        }
      }
      case SUPERSEDED -> {
        if (end.hasUnread() && end.heard().ageNanos() > READ_NANOS) {
          world.fail("S1", actor + " superseded " + connection + ", and did not read its answer");
        }
      }
      default -> {}
    }
  }

  private void checkBlame(ServerConnection connection, Mark since, Duration limit) {
    if (since.awakeNanos() < limit.toNanos() - UNNOTICED_NANOS * since.pauses()) {
      world.fail(
          "S1",
          "%s closed %s as %s, and it was so for %.3f s"
              .formatted(
                  actor, connection, connection.ending().reason(), since.awakeNanos() / 1e9));
    }
  }

  private void pinged(ServerConnection connection, @Nullable ConnectionToken meant) {
    if (meant == null) {
      return; // a probe of the server's own
    }
    if (!connection.hasToken() || !meant.equals(connection.token())) {
      world.fail("S2", actor + " wrote a ping for " + meant + " on " + connection);
    }
    pingedAt.put(meant, world.now());
  }

  private void note(BusRecord record) {
    wishes.note(record);
    if (record instanceof ServerCommand.SendPing ping) {
      pings.put(ping.nonce(), ping.token());
    }
  }

  private static boolean isSend(@Nullable BusRecord record) {
    return record instanceof ServerCommand.Send
        || record instanceof ServerCommand.Writes
        || record instanceof ServerCommand.SendPing;
  }

  private static boolean isExecuted(@Nullable Object answer, BusRecord command) {
    if (answer instanceof Answer one) {
      return one.outcome() == Outcome.WRITTEN;
    }
    if (command instanceof ServerCommand.Connect) {
      return !(answer instanceof ConnectAnswer dial) || dial.outcome() != Outcome.EXPIRED;
    }
    return false;
  }

  private static AnsweredPings pingsOn(ServerConnection connection) {
    return ((SimSocket) connection.socket()).pings();
  }
}
