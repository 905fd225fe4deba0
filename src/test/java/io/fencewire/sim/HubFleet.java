package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerEvent;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Hubs, a backend behind NAT that reads orders, and devices that publish them and keep a table. */
final class HubFleet {
  private static final String ORDERS = "busy";
  private static final String PRICES = "quiet";

  final World world;
  final ReplicaNetwork network;
  final List<ReplicaHost> hubs = new ArrayList<>();
  final List<ReplicaHost> devices = new ArrayList<>();
  final ReplicaHost backend;
  private final SimNet.SharedLink up = new SimNet.SharedLink(1 << 30);
  private final SimNet.SharedLink down = new SimNet.SharedLink(1 << 30);
  private final SimNet.SharedLink core = new SimNet.SharedLink(1 << 30);
  private final List<Future<MessageId>> published = new ArrayList<>();
  private final Set<MessageId> read = new HashSet<>();
  private int relayed;

  /** Hubs and backend keep messages for 20 s. Each device dials all hubs, or one of them. */
  HubFleet(World world, int hubCount, int deviceCount, boolean dialsAll) {
    this.world = world;
    network = new ReplicaNetwork(world, hubCount + 1 + deviceCount, Set.of());
    network.net.hideFrom(hubCount);
    network.inboundMax += deviceCount;
    network.isPrivate = world.choices().oneIn(2);
    JournalOptions folder = network.journalOptions(true);
    while (hubs.size() < hubCount) {
      ReplicaHost hub = add(false, FleetSchedule.expiring(folder), hubs);
      hub.onStart = app -> app.peers().subscribe(ORDERS).handler(retained -> {});
      hubs.add(hub);
    }
    backend = add(false, FleetSchedule.expiring(folder), hubs);
    backend.onStart = this::startBackend;
    network.hosts.forEach(
        from -> network.hosts.forEach(to -> network.net.narrow(from.address, to.address, core)));
    network.hosts.forEach(ReplicaHost::start);
    run(10);
    for (int i = 0; i < deviceCount; i++) {
      ReplicaHost device = add(true, folder, dialsAll ? hubs : List.of(hubs.get(i % hubCount)));
      device.onStart = app -> startDevice(device, app);
      network.net.share(device.address, up, down);
      devices.add(device);
    }
  }

  private ReplicaHost add(boolean isEdge, JournalOptions journal, List<ReplicaHost> dialled) {
    ReplicaHost host = FleetSchedule.add(network, isEdge, journal, List.copyOf(dialled));
    host.memoryBytes = 1 << 20;
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of(PRICES));
    return host;
  }

  private void startBackend(ReplicaApp app) {
    app.peers().publish(PRICES, body(backend, PRICES)).onFailure(this::failed);
    app.peers()
        .handle("stock", request -> Future.succeededFuture(request.body()))
        .onFailure(this::failed);
    app.peers()
        .read(
            ORDERS,
            "billing",
            new ReaderOptions().setGapHandler(gap -> world.fail("U3", "got " + gap)),
            message -> {
              read.add(message.id());
              return Future.succeededFuture();
            })
        .onFailure(this::failed);
  }

  private void startDevice(ReplicaHost device, ReplicaApp app) {
    app.peers().onEvent(event -> {
      if (event instanceof PeerEvent.Connected now && now.connection().address().isThrough()) {
        relayed++;
      }
    });
    app.peers()
        .handle("ping." + device, request -> Future.succeededFuture(request.body()))
        .onFailure(this::failed);
  }

  private void failed(Throwable problem) {
    world.fail("crash", problem.toString());
  }

  private Buffer body(ReplicaHost author, String topic) {
    Buffer body;
    do {
      body = network.ledger.newBody(author.node.identity().peerId(), topic);
    } while (body.length() > 100 || MessageLedger.isRemoval(body));
    return body;
  }

  /** The bytes on a device's link during an action, on average. */
  long bytesOf(Runnable action) {
    long before = up.bytes() + down.bytes();
    action.run();
    return (up.bytes() + down.bytes() - before) / devices.size();
  }

  /** The bytes between hubs and backend so far. */
  long coreBytes() {
    return core.bytes();
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  void join() {
    devices.forEach(device -> world.after(world.choices().pick(50) * SECOND / 10, device::start));
    run(20);
  }

  /** Each device publishes once in each of so many periods of 10 s. */
  void publish(int periods, int copies) {
    for (int left = periods; left > 0 && world.violation() == null; left--) {
      publishOnce(copies);
      run(10);
    }
  }

  private void publishOnce(int copies) {
    PublishOptions options =
        new PublishOptions().setCopies(copies).setTimeout(Duration.ofSeconds(60));
    devices.forEach(device -> onApp(
        device,
        () -> published.add(app(device).peers().publish(ORDERS, body(device, ORDERS), options))));
  }

  /** The hub stands still for 5 s, while each device publishes eight times. */
  void overload(ReplicaHost hub) {
    hub.freeze(5 * SECOND);
    for (int i = 0; i < 8; i++) {
      publishOnce(1);
      world.runUntil(world.now() + SECOND / 4);
    }
    run(8);
  }

  void checkNoRelay() {
    if (relayed > 0) {
      world.fail("U1", "devices have had " + relayed + " relayed connections");
    }
  }

  void checkOrders() {
    published.stream()
        .filter(one -> !one.succeeded() || !read.contains(one.result()))
        .findFirst()
        .ifPresent(one -> world.fail("U3", "an order has no copy, or was not read: " + one));
  }

  /** Each of these nodes looks a service up, and sends it a request. */
  void call(List<ReplicaHost> callers, String service) {
    List<Future<Buffer>> replies = new ArrayList<>();
    callers.forEach(caller ->
        onApp(caller, () -> replies.add(app(caller).peers().request(service, Buffer.buffer("?")))));
    checkReplies(replies);
  }

  void call(ReplicaHost caller, ReplicaHost target) {
    List<Future<Buffer>> replies = new ArrayList<>();
    onApp(
        caller,
        () -> replies.add(app(caller)
            .peers()
            .request(target.node.identity().peerId(), "ping." + target, Buffer.buffer("?"))));
    checkReplies(replies);
  }

  private void checkReplies(List<Future<Buffer>> replies) {
    run(10);
    replies.stream()
        .filter(reply -> !reply.succeeded())
        .findFirst()
        .ifPresent(reply -> world.fail("U4", "a request has no reply: " + reply));
  }

  /** The hubs have evicted the orders, so only their authors have them. */
  void checkReplay(ReplicaHost reader) {
    Set<MessageId> replayed = new HashSet<>();
    onApp(
        reader,
        () -> app(reader)
            .peers()
            .replay(ORDERS)
            .gapHandler(gap -> world.fail("U5", "got " + gap))
            .handler(message -> replayed.add(message.id())));
    for (int left = 30 + devices.size(); left > 0 && replayed.size() < published.size(); left--) {
      run(1);
    }
    if (replayed.size() < published.size()) {
      world.fail("U5", reader + " has replayed " + replayed.size() + " of " + published.size());
    }
  }
}
