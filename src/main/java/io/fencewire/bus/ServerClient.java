package io.fencewire.bus;

import io.fencewire.bus.message.RoleMessage;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.ServerAnswer;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.bus.message.ServerAnswer.BlocksTold;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.ServerAnswer.Opened;
import io.fencewire.bus.message.ServerAnswer.Replied;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Failure;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerClock;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.OpenRequestLimiter;
import io.fencewire.protocol.wire.WireMessage;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A role's client of the servers: stamps deadlines in each server's own clock, bounds the commands
 * in flight, and turns a bus timeout into {@link Outcome#UNKNOWN}. Belongs to one verticle.
 */
public final class ServerClient {
  /** How long a command stays executable, by default. */
  public static final long DEADLINE_NANOS = 5_000_000_000L;

  /** How many commands to one server may be unanswered. Requests to its peers have their own limits. */
  public static final int IN_FLIGHT_MAX = 1024;

  /** How many servers are known at a time; the oldest is evicted first. */
  public static final int SERVERS_MAX = 64;

  private static final long ANSWER_MILLIS = 6_000;
  private static final long CONNECT_MILLIS = 12_000;

  private final NodeBus bus;
  private final LongSupplier nanoTime;
  private final Map<ServerId, ServerState> states = new BoundedMap<>(SERVERS_MAX);
  private long unknown;
  private long refused;

  /** A client that reads the local monotonic clock from {@code nanoTime}. */
  public ServerClient(NodeBus bus, LongSupplier nanoTime) {
    this.bus = bus;
    this.nanoTime = nanoTime;
  }

  /**
   * Records the clock reading of a server's event.
   *
   * @return false if a later event of the server has overtaken it: then its view of the whole
   *     server is stale
   */
  public boolean heard(RoleMessage message) {
    ServerState state = stateOf(message.serverId());
    if (message instanceof Snapshot snapshot) {
      state.runsIn(snapshot.jvm());
    }
    return state.heard(message.reading());
  }

  /** Whether this server was heard of, so that deadlines in its clock can be given. */
  public boolean knows(ServerId server) {
    ServerState state = states.get(server);
    return state != null && state.clock.isKnown();
  }

  /** The servers that were heard of; some of them may be gone. */
  public List<ServerId> servers() {
    return states.keySet().stream().filter(this::knows).toList();
  }

  /** Writes a message to one connection. */
  public Future<Answer> send(ConnectionToken token, Lease lease, WireMessage message) {
    return command(
        token.serverId(), deadline -> new ServerCommand.Send(token, lease, deadline, message));
  }

  /** Pings one connection. */
  public Future<Answer> ping(ConnectionToken token, Lease lease, long nonce) {
    return ping(token, lease, nonce, 0);
  }

  /** The same, unless there was traffic in both directions within {@code idleNanos}. */
  public Future<Answer> ping(ConnectionToken token, Lease lease, long nonce, long idleNanos) {
    return command(
        token.serverId(),
        deadline -> new ServerCommand.SendPing(token, lease, deadline, nonce, idleNanos));
  }

  /**
   * Sends a request to a peer, over the server's current connection to it.
   *
   * @param nanos the timeout. If it has passed, the request ends at once, without waiting for the server's refusal
   */
  public Future<Replied> ask(
      ServerId server, PeerId peer, String topic, long call, Bytes body, long nanos) {
    if (nanos <= 0) {
      return Future.succeededFuture(new Replied(Failure.TIMEOUT, Bytes.EMPTY, 0));
    }
    Kind<Replied> kind = new Kind<>(
        Replied.class,
        nanos / 1_000_000 + ANSWER_MILLIS,
        (outcome, reading) -> new Replied(failure(outcome), Bytes.EMPTY, reading));
    ServerState state = states.get(server);
    if (state == null) {
      return Future.succeededFuture(kind.substitute.of(Outcome.STALE, 0));
    }
    if (!state.requests.tryAcquire(peer, topic)) {
      refused++;
      return Future.succeededFuture(kind.substitute.of(Outcome.FULL, 0));
    }
    return command(
            server,
            deadline ->
                new ServerCommand.Ask(peer, topic, call, body, deadline - DEADLINE_NANOS + nanos),
            kind)
        .andThen(end -> state.requests.release(peer, topic));
  }

  /** Opens a stream to a peer, for the end with this number. */
  public Future<Opened> open(ServerId server, PeerId peer, String topic, long end) {
    Kind<Opened> kind = new Kind<>(
        Opened.class,
        ANSWER_MILLIS,
        (outcome, reading) -> new Opened(failure(outcome), null, 0, reading));
    return command(server, deadline -> new ServerCommand.Open(peer, topic, end, deadline), kind);
  }

  /** The failure of a request that got no reply from the server. */
  private static Failure failure(Outcome outcome) {
    return switch (outcome) {
      case STALE -> Failure.NOT_CONNECTED;
      case FULL -> Failure.BUSY;
      default -> Failure.TIMEOUT;
    };
  }

  /** Closes one generation. */
  public Future<Answer> close(ConnectionToken token, CloseReason reason) {
    return command(
        token.serverId(), deadline -> new ServerCommand.CloseConnection(token, deadline, reason));
  }

  /** Has a server ban an identity for a while, and close its connections. */
  public Future<Answer> ban(ServerId server, PeerId peer, long nanos) {
    return command(server, deadline -> new ServerCommand.Ban(peer, nanos, deadline));
  }

  /** Has a server advertise these blocks in its Pings; null for only the first block. */
  public Future<BlocksTold> tellBlocks(ServerId server, @Nullable AleoBlockLocators blocks) {
    Kind<BlocksTold> kind = new Kind<>(BlocksTold.class, ANSWER_MILLIS, BlocksTold::undone);
    return command(server, deadline -> new ServerCommand.TellBlocks(blocks, deadline), kind);
  }

  /**
   * Sends one turn's writes of gossip to a server, with the bytes consumed. There is no reply. An
   * unknown server has no connection of ours.
   */
  public void write(
      ServerId server, List<ServerCommand.Write> writes, Map<ConnectionToken, Long> taken) {
    ServerState state = states.get(server);
    if (state != null && state.clock.isKnown()) {
      long deadline = state.clock.at(nanoTime.getAsLong()) + DEADLINE_NANOS;
      bus.tell(state.listener, new ServerCommand.Writes(writes, taken, deadline));
    }
  }

  /** Dials an address or a host name from a server. */
  public Future<ConnectAnswer> connect(ServerId server, DialTarget target) {
    return dial(server, target, false, null);
  }

  /** The same, but only this peer is accepted there. */
  public Future<ConnectAnswer> connect(
      ServerId server, DialTarget target, @Nullable PeerId expected) {
    return dial(server, target, false, expected);
  }

  /** Probes an address: the server dials, and closes as soon as the peer has authenticated. */
  public Future<ConnectAnswer> look(ServerId server, DialTarget address) {
    return dial(server, address, true, null);
  }

  private Future<ConnectAnswer> dial(
      ServerId server, DialTarget target, boolean looks, @Nullable PeerId expected) {
    Kind<ConnectAnswer> kind =
        new Kind<>(ConnectAnswer.class, CONNECT_MILLIS, ConnectAnswer::undone);
    return command(
        server, deadline -> new ServerCommand.Connect(target, deadline, looks, expected), kind);
  }

  /** Requests a server's snapshot; the server need not be known. */
  public Future<Inspection> inspect(ServerId server) {
    return stateOf(server).inspect(new ServerCommand.Inspect());
  }

  /** The same with only the connections to these peers. */
  public Future<Inspection> inspect(ServerId server, List<PeerId> peers) {
    return stateOf(server).inspect(new ServerCommand.InspectPeers(peers));
  }

  /**
   * The result of a snapshot request.
   *
   * @param outcome WRITTEN with a snapshot, STALE if the server is gone, else why there is none
   */
  public record Inspection(Outcome outcome, @Nullable Snapshot snapshot) {
    /** Whether the server did not reply, but may still hold connections. */
    public boolean isSilent() {
      return outcome != Outcome.WRITTEN && outcome != Outcome.STALE;
    }
  }

  /** Commands with an unknown outcome. */
  public long unknownCount() {
    return unknown;
  }

  /** Commands refused here because too many were in flight. */
  public long refusedCount() {
    return refused;
  }

  private Future<Answer> command(ServerId server, LongFunction<ServerCommand> command) {
    return command(server, command, new Kind<>(Answer.class, ANSWER_MILLIS, Answer::new));
  }

  /** A server that was never heard of has no connection of ours: all about it is stale. */
  private <T extends ServerAnswer> Future<T> command(
      ServerId server, LongFunction<ServerCommand> command, Kind<T> kind) {
    ServerState state = states.get(server);
    if (state == null || !state.clock.isKnown()) {
      return Future.succeededFuture(kind.substitute.of(Outcome.STALE, nanoTime.getAsLong()));
    }
    return state.command(command, kind);
  }

  private ServerState stateOf(ServerId server) {
    ServerState known = states.get(server);
    if (known != null) {
      return known;
    }
    ServerState state = new ServerState(server);
    states.put(server, state);
    return state;
  }

  /** Makes a local reply when the server gave none. */
  private interface Substitute<T> {
    T of(Outcome outcome, long reading);
  }

  /** The reply type and the timeout of a command. */
  private record Kind<T>(Class<T> type, long millis, Substitute<T> substitute) {}

  /** The state for one server. */
  private final class ServerState {
    private final ServerId server;
    private NodeBus.RemoteListener listener;
    private final ServerClock clock = new ServerClock();
    private int inFlight;
    // Each may last an hour, and holds up no command.
    private final OpenRequestLimiter requests = new OpenRequestLimiter();
    private boolean hasSpoken;
    private long latest;

    private ServerState(ServerId server) {
      this.server = server;
      this.listener = new NodeBus.RemoteListener(bus.jvm(), bus.addresses().server(server));
    }

    private void runsIn(String jvm) {
      if (!listener.jvm().equals(jvm)) {
        listener = new NodeBus.RemoteListener(jvm, listener.address());
      }
    }

    private boolean heard(long reading) {
      boolean inOrder = !hasSpoken || reading - latest >= 0;
      hasSpoken = true;
      latest = inOrder ? reading : latest;
      clock.read(reading, nanoTime.getAsLong());
      return inOrder;
    }

    private <T extends ServerAnswer> Future<T> command(
        LongFunction<ServerCommand> command, Kind<T> kind) {
      long now = nanoTime.getAsLong();
      boolean isRequest = kind.type == Replied.class;
      if (!tryAcquire(isRequest)) {
        return Future.succeededFuture(kind.substitute.of(Outcome.FULL, clock.at(now)));
      }
      return bus.ask(
              listener, command.apply(clock.at(now) + DEADLINE_NANOS), kind.millis, kind.type)
          .transform(answer -> {
            long then = nanoTime.getAsLong();
            boolean gone = answer.failed() && wasGone(answer.cause());
            release(isRequest, answer.succeeded() || gone);
            if (answer.succeeded()) {
              clock.read(answer.result().reading(), then);
              return Future.succeededFuture(answer.result());
            }
            Outcome outcome = gone ? Outcome.STALE : Outcome.UNKNOWN;
            return Future.succeededFuture(kind.substitute.of(outcome, clock.at(then)));
          });
    }

    /**
     * Whether the server was gone before the command; a remote one may have run it and then died.
     */
    private boolean wasGone(Throwable problem) {
      return NodeBus.isAbsence(problem) && listener.jvm().equals(bus.jvm());
    }

    private Future<Inspection> inspect(ServerCommand query) {
      if (!tryAcquire(false)) {
        return Future.succeededFuture(new Inspection(Outcome.FULL, null));
      }
      return bus.ask(listener, query, ANSWER_MILLIS, Snapshot.class).transform(answer -> {
        boolean gone = answer.failed() && NodeBus.isAbsence(answer.cause());
        release(false, answer.succeeded() || gone);
        if (answer.succeeded()) {
          clock.read(answer.result().reading(), nanoTime.getAsLong());
          runsIn(answer.result().jvm());
          return Future.succeededFuture(new Inspection(Outcome.WRITTEN, answer.result()));
        }
        if (gone) {
          states.remove(server, this);
        }
        Outcome outcome = gone ? Outcome.STALE : Outcome.UNKNOWN;
        return Future.succeededFuture(new Inspection(outcome, null));
      });
    }

    private boolean tryAcquire(boolean isRequest) {
      if (!isRequest && inFlight >= IN_FLIGHT_MAX) {
        refused++;
        return false;
      }
      count(isRequest, 1);
      return true;
    }

    private void release(boolean isRequest, boolean isOutcomeKnown) {
      count(isRequest, -1);
      if (!isOutcomeKnown) {
        unknown++;
      }
    }

    private void count(boolean isRequest, int change) {
      inFlight += isRequest ? 0 : change;
    }
  }
}
