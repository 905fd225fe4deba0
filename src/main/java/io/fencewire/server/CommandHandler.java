package io.fencewire.server;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleMessage.Refused;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.bus.message.ServerAnswer.BlocksTold;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.ServerAnswer.EndsAnswer;
import io.fencewire.bus.message.ServerAnswer.HandshakesAnswer;
import io.fencewire.bus.message.ServerAnswer.Load;
import io.fencewire.bus.message.ServerAnswer.LoadsAnswer;
import io.fencewire.bus.message.ServerAnswer.ProgressAnswer;
import io.fencewire.bus.message.ServerAnswer.RefusalsAnswer;
import io.fencewire.bus.message.ServerAnswer.Replied;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.server.MessageSender.Permit;
import io.vertx.core.eventbus.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** Executes the commands that one server receives over the event bus, and replies to them. */
record CommandHandler(
    PeerServer server,
    ServerBus bus,
    DialHandler dialing,
    SocketProvider network,
    LongSupplier nanoTime) {
  /** Executes one command; all but Drain. */
  void handle(Message<BusRecord> message) {
    long now = nanoTime.getAsLong();
    BusRecord command = message.body();
    switch (command) {
      case ServerCommand.Writes turn -> server.sendAll(now, () -> write(turn, now));
      case ServerCommand.Send send -> {
        Permit permit = new Permit(send.token(), send.lease(), send.deadline());
        byte[] frame = Frame.encode(send.message());
        answer(message, server.send(permit, send.message(), frame, now), now);
      }
      case ServerCommand.SendPing ping -> NodeBus.answer(message, ping(ping, now));
      case ServerCommand.CloseConnection close -> {
        Permit permit = new Permit(close.token(), Lease.NONE, close.deadline());
        answer(message, server.close(permit, close.reason(), now), now);
      }
      case ServerCommand.Yield order ->
        answer(
            message, server.giveWay(order.token(), order.stronger(), order.deadline(), now), now);
      case ServerCommand.Ask ask ->
        server.exchange(
            now,
            exchanges -> exchanges.ask(
                ask,
                now,
                answer ->
                    NodeBus.answer(message, new Replied(answer.failure(), answer.body(), now))));
      case ServerCommand.Open open ->
        server.exchange(now, exchanges -> NodeBus.answer(message, exchanges.open(open, now)));
      case ServerCommand.Say say -> server.exchange(now, exchanges -> exchanges.say(say));
      default -> handleWholeNode(message, command, now);
    }
  }

  private Answer ping(ServerCommand.SendPing ping, long now) {
    Permit permit = new Permit(ping.token(), ping.lease(), ping.deadline());
    long idleNanos = server.idleNanos(permit, now);
    return idleNanos < ping.idleNanos()
        ? new Answer(Outcome.BUSY, now, idleNanos)
        : new Answer(server.ping(permit, ping.nonce(), now), now);
  }

  /** All that gossip writes in one of its turns; each message is encoded once. */
  private void write(ServerCommand.Writes turn, long now) {
    for (ServerCommand.Write write : turn.all()) {
      byte[] frame = Frame.encode(write.message());
      for (ServerCommand.Target target : write.targets()) {
        Permit permit = new Permit(target.token(), target.lease(), turn.deadline());
        Outcome outcome = server.send(permit, write.message(), frame, now);
        ServerConnection connection = server.table().at(target.token());
        if (connection != null && outcome != Outcome.WRITTEN) {
          boolean forGood = outcome == Outcome.UNSUPPORTED || outcome == Outcome.TOO_LARGE;
          bus.refused(
              connection, new Refused(target.token(), frame.length, write.position(), forGood));
        } else if (connection != null && write.position() >= 0) {
          connection.queue().counted(frame.length);
        }
      }
    }
    server.taken(turn.taken(), now);
  }

  private void handleWholeNode(Message<BusRecord> message, BusRecord command, long now) {
    switch (command) {
      case ServerCommand.Connect connect -> {
        if (now - connect.deadline() > 0) {
          NodeBus.answer(message, ConnectAnswer.undone(Outcome.EXPIRED, now));
        } else {
          dialing.connect(
              connect.target(),
              connect.looks(),
              connect.expected(),
              answer -> NodeBus.answer(message, answer));
        }
      }
      case ServerCommand.Inspect _ -> NodeBus.answer(message, bus.snapshot());
      case ServerCommand.InspectPeers some -> NodeBus.answer(message, bus.snapshotOf(some.peers()));
      case ServerCommand.Ban ban -> answer(message, ban(ban, now), now);
      case ServerCommand.TellBlocks tell -> NodeBus.answer(message, blocks(tell, now));
      case ServerCommand.AskLoads _ -> NodeBus.answer(message, loads(now));
      case ServerCommand.AskHandshakes _ -> {
        ConnectionTable table = server.table();
        NodeBus.answer(message, new HandshakesAnswer(table.size() != table.held(), now));
      }
      case ServerCommand.AskProgress ask -> {
        ServerConnection connection = server.table().of(ask.peer());
        NodeBus.answer(
            message,
            new ProgressAnswer(connection == null ? 0 : connection.activity().partialBytes(), now));
      }
      case ServerCommand.AskEnds ask -> {
        ServerConnection connection = server.table().at(ask.token());
        NodeBus.answer(
            message,
            new EndsAnswer(connection == null ? null : connection.socket().ends(), now));
      }
      case ServerCommand.AskRefusals _ ->
        NodeBus.answer(message, new RefusalsAnswer(bus.refusals().list(now), now));
      case ServerCommand.AskFlight _ -> bus.flight().answer(message);
      case ServerCommand.AskStats _ -> NodeBus.answer(message, stats(now));
      default ->
        NodeBus.fail(
            message, 400, "unknown server command " + command.getClass().getSimpleName());
    }
  }

  private Outcome ban(ServerCommand.Ban ban, long now) {
    if (now - ban.deadline() > 0) {
      return Outcome.EXPIRED;
    }
    server.ban(ban.peer(), ban.nanos(), now);
    return Outcome.WRITTEN;
  }

  private BlocksTold blocks(ServerCommand.TellBlocks tell, long now) {
    if (now - tell.deadline() > 0) {
      return BlocksTold.undone(Outcome.EXPIRED, now);
    }
    long before = server.height(now);
    String problem = server.tellBlocks(tell.blocks(), now);
    if (server.height(now) != before) {
      bus.newBlocks();
    }
    return new BlocksTold(Outcome.WRITTEN, problem, now);
  }

  private LoadsAnswer loads(long now) {
    return new LoadsAnswer(
        server.table().listHeld().stream()
            .map(c -> new Load(
                c.token(),
                c.age(now),
                c.received().fed(),
                c.queue().sent(),
                c.queue().bytes()))
            .toList(),
        now);
  }

  private ServerStats stats(long now) {
    ConnectionTable table = server.table();
    long requests =
        table.listHeld().stream().mapToLong(c -> c.protocol().open(now)).sum();
    boolean peers = server.purpose() == ServerOptions.Purpose.PEERS;
    Map<String, Long> gauges = new HashMap<>(bus.census().figures(table.listLive()));
    gauges.putAll(Map.ofEntries(
        Map.entry("blocks_height", server.height(now)),
        Map.entry("connections", (long) table.size()),
        Map.entry("flight_entries", (long) bus.flight().size()),
        Map.entry("held", (long) table.held()),
        Map.entry("exchange_requests", sum(connection -> connection.requests().open())),
        Map.entry("exchange_streams", sum(connection -> connection.streams().open())),
        Map.entry("exchange_stream_bytes", sum(c -> c.streams().waitingBytes())),
        Map.entry("guests", peers ? 0L : table.held()),
        Map.entry("peers_dialled", peers ? table.dialled() : 0L),
        Map.entry("peers_inbound", peers ? table.inbound() : 0L),
        Map.entry("relayed", sum(connection -> connection.remote().isThrough() ? 1 : 0)),
        Map.entry("pending", (long) table.pending()),
        Map.entry("places", peers ? server.places() : 0L),
        Map.entry("queued_bytes", server.queuedBytes()),
        Map.entry("requests_open", requests),
        Map.entry("refusals", (long) bus.refusals().size()),
        Map.entry("sockets", (long) network.sockets()),
        Map.entry("timers", (long) network.timers())));
    Map<String, Long> counters = server.counted();
    long in = server.counters().bytesIn();
    long out = server.counters().bytesOut();
    for (ServerConnection connection : table.list()) {
      in += connection.received().fed();
      out += connection.queue().sent();
    }
    counters.put("bytes_in", in);
    counters.put("bytes_out", out);
    counters.put("refusals_forgotten", bus.refusals().forgottenCount());
    counters.put("bus.refused", bus.bus().refusedCount());
    counters.putAll(bus.flight().counters());
    return new ServerStats(Map.copyOf(gauges), Map.copyOf(counters), now);
  }

  private long sum(ToLongFunction<ServerConnection> figure) {
    return server.table().listHeld().stream().mapToLong(figure).sum();
  }

  private static void answer(Message<BusRecord> message, Outcome outcome, long now) {
    NodeBus.answer(message, new Answer(outcome, now));
  }
}
