package io.fencewire.bench.fleet;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.peer.PeerEvent;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs real devices with their preset, or the owner and an instance of the group. It uses only the public API. The thin
 * devices in {@code src/bench/fleet/thin} take the same commands.
 */
public final class DeviceAgent {
  private static final Buffer BODY = Buffer.buffer(new byte[100]);

  private final Vertx vertx = Vertx.vertx(
      new VertxOptions().setEventLoopPoolSize(4).setBlockedThreadCheckInterval(3_600_000));
  private final EventCounter events = new EventCounter();
  private final List<Device> devices = new CopyOnWriteArrayList<>();
  private final Set<String> handled = ConcurrentHashMap.newKeySet();
  private final AtomicLong handledAt = new AtomicLong();
  private final AtomicLong pauseNanos = new AtomicLong();
  private String invitation = "";
  private long loadTimer = -1;
  private volatile boolean isSaturating;

  private record Device(Context context, PeerNetwork network) {}

  private DeviceAgent() {}

  /** Takes its commands from standard input. */
  public static void main(String[] args) {
    DeviceAgent agent = new DeviceAgent();
    agent.vertx.exceptionHandler(problem -> agent.events.fail("reported", problem));
    new CommandServer(agent::answer).serve();
  }

  private Object answer(String[] words) {
    return switch (words[0]) {
      case "create" ->
        NetworkOwner.createWithHubRole(vertx, "owner", "fleet", 2, words[1].split(","))
            .await();
      case "invite" -> invite(words[1]);
      case "counts" -> events.counts();
      case "millis" -> events.takeMillis();
      case "pause" -> {
        long now = System.nanoTime();
        yield Math.max(pauseNanos.getAndSet(0), now - handledAt.getAndSet(now)) / 1_000_000;
      }
      default -> {
        execute(words);
        yield true;
      }
    };
  }

  private void execute(String[] words) {
    switch (words[0]) {
      case "network" -> invitation = words[1];
      case "device" -> startDevice(words[1], words[2]);
      case "consume" -> consume();
      case "rate" -> setRate(Long.parseLong(words[1]));
      case "saturate" -> {
        stopLoad();
        isSaturating = true;
        devices.forEach(this::saturate);
      }
      case "flush" -> devices.forEach(device -> order(device, "flushed"));
      default -> throw new IllegalArgumentException("there is no command " + words[0]);
    }
  }

  private String invite(String role) {
    NetworkOwner owner = NetworkOwner.open(vertx, "owner").await();
    if (role.equals("device")) {
      owner
          .setRole(new RoleOptions(role).addPublish("orders").addRead("prices", "cmd.*"))
          .await();
    }
    return owner.invite(role + "s", role).await();
  }

  /** The devices of a fleet are at different sites, so they don't discover each other. */
  private Future<PeerNetwork> start(String name, String host) {
    FencewireOptions options = new FencewireOptions()
        .setPreset(Preset.DEVICE)
        .setDataDirectory(name)
        .setInvitation(invitation)
        .set("listen.host", host)
        .set("discovery.lan", false);
    return Fencewire.start(vertx, options).map(Node::network);
  }

  /** Each device is a verticle of its own. */
  private void startDevice(String number, String host) {
    vertx
        .deployVerticle(context -> start("device" + number, host).compose(network -> {
          Device device = new Device(context, network);
          devices.add(device);
          network.onEvent(events::countEvent);
          order(device, "started");
          return Future.all(
              network.read("prices", "device", price -> events.count("prices")),
              network.read("cmd." + number, "device", command -> events.count("commands")));
        }))
        .onFailure(problem -> events.fail("started", problem));
  }

  private void consume() {
    PeerNetwork network = start("backend", "127.0.0.2").await();
    network.onEvent(event -> {
      if (event instanceof PeerEvent.Connected up && !up.connection().address().isThrough()) {
        events.count("instance_connects");
      }
    });
    ConsumerOptions options = new ConsumerOptions().setHubRole("hub").setConcurrency(64);
    network
        .topic("orders")
        .consume("billing", options, order -> {
          if (!handled.add(order.id().toString())) {
            return events.count("repeated");
          }
          long now = System.nanoTime();
          pauseNanos.accumulateAndGet(now - handledAt.getAndSet(now), Math::max);
          return events.count("handled");
        })
        .await();
  }

  private void stopLoad() {
    vertx.cancelTimer(loadTimer);
    isSaturating = false;
  }

  /** The devices take turns, whether or not their earlier messages are acknowledged. */
  private void setRate(long perSecond) {
    stopLoad();
    long begun = System.nanoTime();
    AtomicLong offered = new AtomicLong();
    loadTimer = vertx.setPeriodic(1, id -> {
      while (offered.get() < (System.nanoTime() - begun) / 1_000 * perSecond / 1_000_000) {
        Device next = devices.get((int) (offered.getAndIncrement() % devices.size()));
        next.context.runOnContext(turn -> order(next, "copied"));
      }
    });
  }

  private void saturate(Device device) {
    if (isSaturating) {
      device.context.runOnContext(
          turn -> order(device, "copied").onComplete(counted -> saturate(device)));
    }
  }

  /** Waits for the copies that the preset asks for. */
  private Future<?> order(Device device, String counter) {
    PublishOptions options = new PublishOptions().setTimeout(Duration.ofMinutes(5));
    return events.track(counter, () -> device.network.publish("orders", BODY, options));
  }
}
