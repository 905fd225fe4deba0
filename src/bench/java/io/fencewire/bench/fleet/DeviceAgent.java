package io.fencewire.bench.fleet;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.EnrollerOptions;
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
import java.util.function.Supplier;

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

  private record Device(Context context, PeerNetwork network, String topic) {}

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
        NetworkOwner.createWithHubRole(
                vertx,
                "owner",
                "fleet",
                words.length > 2 ? Integer.parseInt(words[2]) : 2,
                words[1].split(","))
            .await();
      case "invite" -> invite(words[1]);
      case "role" ->
        owner()
            .setRole(new RoleOptions(words[1]).addPublish(words[2]).addRead(words[3].split(",")))
            .map(true)
            .await();
      case "enroller" ->
        owner()
            .addEnroller(new EnrollerOptions(words[1], words[2], words[3])
                .setDepth(Integer.parseInt(words[4])))
            .await();
      case "members" ->
        owner().inviteAll(List.of(words[2].split(",")), words[1]).await();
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
      case "applicant" -> startApplicant(words[1], words[2], words[3], words[4]);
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

  private NetworkOwner owner() {
    return NetworkOwner.open(vertx, "owner").await();
  }

  private String invite(String role) {
    NetworkOwner owner = owner();
    if (role.equals("device")) {
      owner
          .setRole(new RoleOptions(role).addPublish("orders").addRead("prices", "cmd.*"))
          .await();
    }
    return owner.invite(role + "s", role).await();
  }

  /** The devices of a fleet are at different sites, so they don't discover each other. */
  private FencewireOptions options(String name, String host) {
    return new FencewireOptions()
        .setPreset(Preset.DEVICE)
        .setDataDirectory(name)
        .setInvitation(invitation)
        .set("listen.host", host)
        .set("discovery.lan", false);
  }

  private Future<PeerNetwork> start(FencewireOptions options) {
    return Fencewire.start(vertx, options).map(Node::network);
  }

  private void startDevice(String number, String host) {
    deploy(number, "orders", () -> start(options("device" + number, host)));
  }

  private void startApplicant(String number, String host, String code, String topic) {
    deploy(
        number,
        topic,
        () -> start(options("device" + number, host).setEnrolCode(code))
            .compose(network -> network.membership().enrolled().map(network)));
  }

  /** Each device is a verticle of its own. */
  private void deploy(String number, String topic, Supplier<Future<PeerNetwork>> start) {
    vertx
        .deployVerticle(context -> start.get().compose(network -> {
          Device device = new Device(context, network, topic);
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
    PeerNetwork network = start(options("backend", "127.0.0.2")).await();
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
    return events.track(counter, () -> device.network.publish(device.topic, BODY, options));
  }
}
