package io.fencewire.server;

import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.protocol.wire.MessageType;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.sim.Actor;
import io.fencewire.sim.Mark;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What one server may hold for one connection, and for how long it may be only half there. */
final class SimBounds {
  // The message that fills the credit may be the longest there is.
  private static final int GOSSIP_MAX = 4 + WireLimits.PRIVATE.max(MessageType.BATCH);

  /** Dial and handshake take seconds of the time in which the server is awake. */
  private static final long HALF_THERE_NANOS = 60_000_000_000L;

  private final Actor actor;
  private final ServerOptions.Queues queues;
  private final ServerOptions.Times times;
  private final Map<ServerConnection, Mark> halfThere = new LinkedHashMap<>();
  private final Set<ServerConnection> over = new HashSet<>();
  private final List<ServerConnection> tied = new ArrayList<>();

  SimBounds(Actor actor, ServerOptions options) {
    this.actor = actor;
    this.queues = options.queues();
    this.times = options.times();
  }

  /** S7, after a turn. */
  void check(PeerServer server) {
    for (ServerConnection connection : server.table().list()) {
      int bytes = connection.queue().bytes();
      int urgentBytes = queues.outboundBytes() / SendQueue.URGENT_SHARE;
      long open = connection.credit().open();
      if (bytes > queues.outboundBytes() + urgentBytes + queues.controlBytes()
          || open > queues.inboundBytes() + GOSSIP_MAX) {
        fail("S7", connection, "holds " + bytes + " bytes and " + open + " bytes for gossip");
      }
      checkAge(connection);
    }
    for (ServerConnection loser : tied) {
      ServerConnection winner = server.table().of(loser.handshake().proven().peer());
      if (winner != null) {
        actor.world().ties().broken(session(winner), session(loser));
      }
    }
    tied.clear();
  }

  /** S2: what is written behind the last word is for nobody. */
  void checkWritten(ServerConnection connection, byte[] frame) {
    if (over.contains(connection)) {
      fail("S2", connection, "was written to after its last word");
    }
    if (((frame[4] & 0xff) | ((frame[5] & 0xff) << 8)) == MessageType.DISCONNECT.id()) {
      over.add(connection);
    }
  }

  /** S1, where an end was this server's own judgement. */
  void checkEnd(ServerConnection connection, @Nullable BusRecord command, long answeredNanos) {
    if (command instanceof ServerCommand.Yield yield) {
      actor.world().ties().broken(yield.stronger().session(), session(connection));
    } else if (connection.ending().reason() == CloseReason.TIE_BREAK) {
      tied.add(connection);
    }
    String objection = FairEnds.objection(connection, answeredNanos, times);
    if (objection != null) {
      fail("S1", connection, objection);
    }
  }

  private void checkAge(ServerConnection connection) {
    if (connection.state().compareTo(ConnectionState.PREPARING) >= 0) {
      halfThere.remove(connection);
      return;
    }
    Mark begun = halfThere.get(connection);
    if (begun == null) {
      halfThere.put(connection, new Mark(actor));
    } else if (begun.awakeNanos() > HALF_THERE_NANOS) {
      fail("S7", connection, "is no further after %.3f s".formatted(begun.awakeNanos() / 1e9));
    }
  }

  private static long session(ServerConnection connection) {
    return connection.handshake().proven().session();
  }

  private void fail(String rule, ServerConnection connection, String what) {
    actor.world().fail(rule, actor + ": " + connection + " " + what);
  }
}
