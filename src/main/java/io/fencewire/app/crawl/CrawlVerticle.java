package io.fencewire.app.crawl;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RoleAnnouncer;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.TimerSet;
import io.fencewire.bus.message.Announcement;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.RoleAnswer.RttsAnswer;
import io.fencewire.bus.message.RoleMessage;
import io.fencewire.bus.message.RoleQuestion.AskRtts;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Lease;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.Role;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.AddressRequest;
import io.fencewire.protocol.wire.AddressResponse;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link CrawlScheduler} on the event bus, in the refresher's role of a node with one server.
 * The server dials and closes, the heartbeat pings, and address responses come here.
 */
public final class CrawlVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(CrawlVerticle.class);
  private static final long TICK_NANOS = 25_000_000L;
  private static final long PROGRESS_NANOS = 1_000_000_000L;
  private static final long ANSWER_MILLIS = 1_000;

  /** What timers are for. */
  private enum Timer {
    TICK,
    PROGRESS
  }

  private final String node;
  private final CrawlOptions options;
  private final CrawlListener listener;
  private final LongSupplier nanoTime = System::nanoTime;
  private final Promise<CrawlProgress> over = Promise.promise();
  private boolean looking;

  // Made in start(), which runs before anything else can.
  @SuppressWarnings("NullAway.Init")
  private NodeBus bus;

  @SuppressWarnings("NullAway.Init")
  private ServerClient client;

  @SuppressWarnings("NullAway.Init")
  private TimerSet<Timer> timers;

  @SuppressWarnings("NullAway.Init")
  private RoleAnnouncer presence;

  @SuppressWarnings("NullAway.Init")
  private MessageConsumer<Announcement> events;

  // Both are there from the server's first word on.
  private @Nullable ServerId server;
  private @Nullable CrawlScheduler crawl;

  /** A crawl by the server of the node with this name, which begins as soon as that is heard of. */
  public CrawlVerticle(String node, CrawlOptions options, CrawlListener listener) {
    this.node = node;
    this.options = options;
    this.listener = listener;
  }

  /** How far it had come when there was nothing left to do. */
  public Future<CrawlProgress> over() {
    return over.future();
  }

  /** Ends it before its time; any thread may call this. */
  public void end() {
    context.runOnContext(turn -> {
      if (crawl != null) {
        crawl.end(nanoTime.getAsLong());
      }
    });
  }

  @Override
  public Future<?> start() {
    bus = new NodeBus(vertx, node);
    client = new ServerClient(bus, nanoTime);
    timers = new TimerSet<>(vertx, nanoTime);
    events = bus.onEvent(this::announced);
    var start = new RoleAnnouncer.Start(Role.REFRESH, new SplittableRandom().nextLong(), nanoTime);
    presence = new RoleAnnouncer(vertx, bus, start, this::hear);
    return events.completion().compose(registered -> presence.begin());
  }

  @Override
  public Future<?> stop() {
    timers.disarmAll();
    return Future.join(events.unregister(), presence.end());
  }

  private void hear(Message<BusRecord> message) {
    if (!(message.body() instanceof RoleMessage said)) {
      return;
    }
    client.heard(said);
    if (said instanceof RoleMessage.Snapshot snapshot && crawl == null) {
      begin(snapshot);
    } else if (crawl != null && said instanceof RoleMessage.Ended ended) {
      crawl.ended(ended.token(), ended.reason());
    } else if (crawl != null
        && said instanceof RoleMessage.Received received
        && received.message() instanceof AddressResponse response) {
      crawl.told(received.token(), response.addresses(), nanoTime.getAsLong());
    }
  }

  private void begin(RoleMessage.Snapshot snapshot) {
    CrawlScheduler begun =
        new CrawlScheduler(options, new Effects(snapshot.serverId()), nanoTime.getAsLong());
    server = snapshot.serverId();
    crawl = begun;
    tick(begun);
    tellProgress(begun);
  }

  private void announced(PeerEvent event) {
    if (crawl != null && event instanceof PeerEvent.Connected connected) {
      crawl.connected(connected.connection(), nanoTime.getAsLong());
    }
  }

  private void tick(CrawlScheduler begun) {
    begun.tick(nanoTime.getAsLong());
    if (begun.isOver()) {
      timers.disarmAll();
      over.tryComplete(begun.progress());
      return;
    }
    timers.arm(Timer.TICK, nanoTime.getAsLong() + TICK_NANOS, () -> tick(begun));
    if (begun.isAsking() && !looking && server != null) {
      looking = true;
      Future.join(lookAtRtts(begun), lookAtHeights(begun, server))
          .onComplete(seen -> looking = false);
    }
  }

  private Future<?> lookAtRtts(CrawlScheduler begun) {
    String heartbeat = bus.addresses().role(Role.HEARTBEAT);
    return bus.ask(heartbeat, new AskRtts(), ANSWER_MILLIS, RttsAnswer.class).onSuccess(answer -> {
      long now = nanoTime.getAsLong();
      answer.rtts().forEach((token, rtt) -> begun.measured(token, rtt.lastNanos(), now));
    });
  }

  private Future<?> lookAtHeights(CrawlScheduler begun, ServerId asked) {
    if (!options.blocks()) {
      return Future.succeededFuture();
    }
    return client.inspect(asked).onSuccess(answer -> {
      RoleMessage.Snapshot shown = answer.snapshot();
      if (shown != null) {
        long now = nanoTime.getAsLong();
        shown.holdings().forEach(held -> announce(begun, held, now));
      }
    });
  }

  private static void announce(CrawlScheduler begun, Holding held, long now) {
    Long height = held.height();
    if (height != null) {
      begun.announced(held.connection().token(), height, held.landmarks(), now);
    }
  }

  private void tellProgress(CrawlScheduler begun) {
    listener.progress(begun.progress());
    timers.arm(Timer.PROGRESS, nanoTime.getAsLong() + PROGRESS_NANOS, () -> tellProgress(begun));
  }

  /** What the crawl does, done over the bus. */
  private final class Effects implements CrawlPort {
    private final ServerId server;

    private Effects(ServerId server) {
      this.server = server;
    }

    @Override
    public void dial(DialTarget target) {
      client
          .connect(server, target)
          .onSuccess(answer -> context.runOnContext(later -> {
            if (crawl != null) {
              DialResult end = new DialResult(answer.token(), answer.refusal(), answer.detail());
              crawl.dialled(target, end, nanoTime.getAsLong());
            }
          }));
    }

    @Override
    public void ask(ConnectionToken token) {
      client
          .send(token, Lease.NONE, new AddressRequest())
          .onSuccess(answer -> LOG.debug("asked {}: {}", token, answer.outcome()));
    }

    @Override
    public void leave(ConnectionToken token) {
      client.close(token, CloseReason.REQUESTED);
    }

    @Override
    public void found(CrawlResult finding) {
      listener.found(finding);
    }

    @Override
    public void became(DialTarget target, CrawlVisit.State state, String why) {
      LOG.debug("{}: {}: {}", target, state, why);
    }
  }
}
