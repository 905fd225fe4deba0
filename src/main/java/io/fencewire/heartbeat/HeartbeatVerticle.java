package io.fencewire.heartbeat;

import io.fencewire.bus.LoneComponentException;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RoleAnnouncer;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.TimerSet;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleAnswer.Prepared;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleAnswer.RttsAnswer;
import io.fencewire.bus.message.RoleMessage;
import io.fencewire.bus.message.RoleMessage.Ended;
import io.fencewire.bus.message.RoleMessage.NewBlocks;
import io.fencewire.bus.message.RoleMessage.Prepare;
import io.fencewire.bus.message.RoleMessage.Promoted;
import io.fencewire.bus.message.RoleMessage.Received;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.RoleQuestion.AskRtts;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Histogram;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.Role;
import io.fencewire.peer.Rtt;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.Message;
import java.security.SecureRandom;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The heartbeat role: connects {@link HeartbeatRegistry} to the event bus and to timers. */
public final class HeartbeatVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatVerticle.class);

  private final String node;
  private final LongSupplier nanoTime;
  private final RandomGenerator random;
  private final HeartbeatRegistry heartbeats;
  private final Histogram roundTrips = new Histogram("rtt");

  // set by start(), before the first message can come
  @SuppressWarnings("NullAway.Init")
  private NodeBus bus;

  @SuppressWarnings("NullAway.Init")
  private TimerSet<ConnectionToken> timers;

  @SuppressWarnings("NullAway.Init")
  private ServerClient client;

  @SuppressWarnings("NullAway.Init")
  private RoleAnnouncer announcer;

  /** Vert.x calls this for a deployment by class name. It fails, and says what to launch. */
  @SuppressWarnings("NullAway.Init")
  public HeartbeatVerticle() {
    throw new LoneComponentException(Role.HEARTBEAT);
  }

  /** The heartbeat of the node with this name. */
  public HeartbeatVerticle(String node, HeartbeatOptions options) {
    // a peer sees our nonces: none of them must tell it the next
    this(node, options, new SecureRandom(), System::nanoTime);
  }

  /** The same with this clock. Peers see nonces from the generator, so it must be unpredictable. */
  public HeartbeatVerticle(
      String node, HeartbeatOptions options, RandomGenerator random, LongSupplier nanoTime) {
    this.node = node;
    this.nanoTime = nanoTime;
    this.random = random;
    this.heartbeats = new HeartbeatRegistry(options, random, new Effects());
  }

  @Override
  public Future<?> start() {
    bus = new NodeBus(vertx, node);
    timers = new TimerSet<>(vertx, nanoTime);
    client = new ServerClient(bus, nanoTime);
    var start = new RoleAnnouncer.Start(Role.HEARTBEAT, random.nextLong(), nanoTime);
    announcer = new RoleAnnouncer(vertx, bus, start, this::receive);
    return announcer.begin();
  }

  @Override
  public Future<?> stop() {
    timers.disarmAll();
    return announcer.end();
  }

  private void receive(Message<BusRecord> message) {
    BusRecord record = message.body();
    switch (record) {
      case RoleMessage said -> {
        if (client.heard(said) || !(said instanceof Snapshot)) {
          hear(message, said, nanoTime.getAsLong());
        }
      }
      case RoleQuestion.AskStats _ -> NodeBus.answer(message, stats());
      case AskRtts _ -> NodeBus.answer(message, new RttsAnswer(heartbeats.rtts()));
      default ->
        LOG.warn(
            "the heartbeat ignored an unexpected bus record: {}",
            record.getClass().getSimpleName());
    }
  }

  private void hear(Message<BusRecord> message, RoleMessage said, long now) {
    if (said instanceof Prepare prepare) {
      ConnectionToken token = prepare.connection().token();
      if (heartbeats.prepare(prepare.connection(), prepare.lease(), now)) {
        NodeBus.answer(message, new Prepared(token, prepare.lease()));
      }
    } else if (said instanceof Promoted promoted) {
      heartbeats.promoted(promoted.token(), now);
    } else if (said instanceof Ended ended) {
      heartbeats.ended(ended.token(), now);
    } else if (said instanceof Received received) {
      heartbeats.received(received.token(), received.message(), received.reading(), now);
    } else if (said instanceof NewBlocks news) {
      heartbeats.news(news.serverId(), now);
    } else if (said instanceof Snapshot snapshot) {
      heartbeats.snapshot(snapshot.serverId(), snapshot.holdings(), now);
    }
  }

  private RoleStats stats() {
    Map<String, Long> counters = heartbeats.counters();
    roundTrips.into(counters);
    counters.put("unknown", client.unknownCount());
    counters.put("bus_refused", bus.refusedCount());
    counters.put("commands_refused", client.refusedCount());
    Map<String, Long> gauges = Map.of(
        "timers", (long) timers.size(),
        "generations", (long) heartbeats.size(),
        "outstanding", heartbeats.outstanding());
    return new RoleStats(gauges, Map.copyOf(counters));
  }

  /** The I/O adapter of heartbeats. */
  private final class Effects implements HeartbeatPort {
    @Override
    public void arm(ConnectionToken token, long atNanos) {
      timers.arm(token, atNanos, () -> heartbeats.due(token, nanoTime.getAsLong()));
    }

    @Override
    public void disarm(ConnectionToken token) {
      timers.disarm(token);
    }

    @Override
    public void ping(PingCommand command) {
      client
          .ping(command.token(), command.lease(), command.nonce(), command.idleNanos())
          .onSuccess(answer -> {
            // a refusal made on this side is known at once, and the port promises a later turn
            context.runOnContext(later -> {
              long now = nanoTime.getAsLong();
              if (answer.outcome() == Outcome.BUSY) {
                heartbeats.skipped(command, answer.idleNanos(), now);
              } else {
                heartbeats.answered(command, answer.outcome(), answer.reading(), now);
              }
            });
          });
    }

    @Override
    public void measured(ConnectionToken token, Rtt rtt) {
      roundTrips.add(rtt.lastNanos());
      LOG.debug("{}: round trip {}", token, rtt);
    }

    @Override
    public void became(ConnectionToken token, ConnectionPinger.State state, long now, String why) {
      LOG.trace("{}: {} ({})", token, state, why);
    }
  }
}
