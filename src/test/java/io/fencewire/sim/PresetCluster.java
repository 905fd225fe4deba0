package io.fencewire.sim;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStream;
import io.fencewire.api.PublishedFile;
import io.fencewire.assembly.NodeCredentials;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BridgeMessage;
import io.fencewire.bus.message.FileMessage;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.Role;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.storage.journal.SimFolder;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A part of the schedule {@code presets}: a hub in two JVMs, an application in a third, and three devices behind NAT, of
 * which one has a gateway. They open streams and publish while the bus loses frames, or a JVM dies or hangs. It checks PR22 to PR25.
 */
final class PresetCluster {
  private static final long SECOND = 1_000_000_000L;
  private static final long MILLI = 1_000_000L;
  private static final int MESSAGES = 8;
  private static final String PHOTOS = "photos";

  /** A device behind a gateway also dials the hub itself, at either address. */
  private static final int EITHER = 2;

  /** What happens while the streams run. The JVM that fails is the hub's second. */
  enum Fault {
    NONE,
    BUS_LOSS,
    DEATH,
    FREEZE
  }

  private final World world;
  private final Choices choices;
  private final SimNet net;
  private final SimCluster cluster;
  private final List<Transfer> transfers = new ArrayList<>();
  private final List<Party> hub = new ArrayList<>();
  private final List<Party> devices = new ArrayList<>();
  private boolean allowsDirect;
  private boolean secondHasDirectory = true;

  PresetCluster(World world) {
    this.world = world;
    this.choices = world.choices();
    this.net = new SimNet(world, new Weather(world), 6, 64 * 1024);
    this.cluster = new SimCluster(world, true);
  }

  /** An application, and the JVM of the hub that it runs in or is connected to; -1 for neither. */
  private static final class Party {
    private final String node;
    private final SigningIdentity identity;
    private final NodeProcess process;
    private final int hubJvm;
    private final SimContext context;
    private @Nullable PeerNetwork network;

    private Party(String node, SigningIdentity identity, NodeProcess process, int hubJvm) {
      this.node = node;
      this.identity = identity;
      this.process = process;
      this.hubJvm = hubJvm;
      this.context = process.jvm.newContext("app");
    }

    private PeerNetwork network() {
      if (network == null) {
        network = PeerNetwork.of(process.jvm.vertx(), node);
      }
      return network;
    }

    @Override
    public String toString() {
      return process.jvm.toString();
    }
  }

  void run(Fault fault) {
    start();
    IntStream.range(0, 6).forEach(this::addTransfer);
    pass(1);
    transfers.forEach(one -> one.from.context.post(one::open));
    pass(20); // all are open, and wait for their readers
    transfers.forEach(Transfer::checkOpen);
    transfers.forEach(one -> world.after(choices.pick(400) * MILLI, one::resume));
    world.after(choices.pick(400) * MILLI, () -> inject(fault));
    Party caller = hub.get(2);
    byte[] photo = MemoryStreams.content(-1, 900_000);
    world.runUntil(world.now() + choices.pick(400) * MILLI);
    Future<PublishedFile> published = call(
        caller,
        () -> caller
            .network()
            .files(PHOTOS)
            .publish(new MemoryStreams.Source(photo), new FilePublishOptions())
            .future());
    pass(70); // a device needs three pings to notice that its hub is gone
    transfers.forEach(one -> one.checkEnd(fault));
    checkFile(fault, published, photo);
    checkOrder();
  }

  private static <T> Future<T> call(Party party, Supplier<Future<T>> action) {
    return Future.future(result -> party.context.post(() -> action.get().onComplete(result)));
  }

  /** The file comes from a JVM without a store. Only a dead or hanging JVM may keep it from a device. */
  private void checkFile(Fault fault, Future<PublishedFile> published, byte[] content) {
    boolean mayFail = fault == Fault.DEATH || fault == Fault.FREEZE;
    if (!published.succeeded()) {
      if (!published.isComplete() || !mayFail) {
        world.fail("PR25", "the publish of a file ends with " + published);
      }
      return;
    }
    Party device = devices.get(0);
    MemoryStreams.Sink sink = new MemoryStreams.Sink();
    FileFetchOptions options = new FileFetchOptions().setTimeout(Duration.ofSeconds(10));
    Future<Void> fetched = call(
        device,
        () -> device
            .network()
            .files(PHOTOS)
            .fetch(published.result().reference(), sink, options)
            .future());
    pass(15);
    boolean isRight = fetched.succeeded()
        ? Arrays.equals(sink.bytes(), content)
        : fetched.failed() && fault == Fault.DEATH;
    if (!isRight) {
      world.fail(
          "PR25",
          device + " has " + sink.bytes().length + " bytes of a published file: " + fetched);
    }
  }

  /** Opens a stream between the devices at different JVMs, which may punch holes. Returns the first one's connections to the second. */
  List<PeerConnection> punch() {
    allowsDirect = true;
    net.routers().put(2, new SimRouters.Site(2, true));
    net.routers().put(3, new SimRouters.Site(3, true));
    start();
    Transfer transfer = new Transfer(0, devices.get(0), devices.get(1));
    transfer.to.context.post(transfer::listen);
    pass(1);
    transfer.from.context.post(transfer::open);
    pass(15);
    transfer.checkOpen();
    List<PeerConnection> connections = new ArrayList<>();
    transfer.from.context.post(() -> transfer
        .from
        .network()
        .peers()
        .onSuccess(all -> all.forEach(peer -> connections.add(peer.connection())))
        .onFailure(problem -> world.fail("crash", "can't list the peers: " + problem)));
    pass(1);
    connections.removeIf(one -> !one.peer().equals(transfer.to.identity.peerId()));
    return connections;
  }

  /** Runs the hub's second JVM without a directory. Returns how many of 16 topics have their writer there. */
  long countTopicsWrittenWithoutDirectory() {
    secondHasDirectory = false;
    start();
    Party caller = hub.get(2);
    List<Future<RoleAnswer.Here>> writers = IntStream.range(0, 16)
        .mapToObj(topic -> call(caller, () -> {
          NodeBus bus = new NodeBus(caller.process.jvm.vertx(), "hub");
          return bus.askNear(
              bus.addresses().role(Role.GOSSIP),
              new RoleQuestion.AskWriter("orders/" + topic, List.of()),
              1_000,
              RoleAnswer.Here.class);
        }))
        .toList();
    pass(2);
    String first = new NodeBus(hub.get(0).process.jvm.vertx(), "hub").jvm();
    return writers.stream()
        .filter(writer -> !writer.result().instance().jvm().equals(first))
        .count();
  }

  /** Kills the hub's second JVM while a caller without gossip publishes on 16 topics. Returns the failures. */
  List<Throwable> publishWhileAWriterDies() {
    start();
    Party caller = hub.get(2);
    List<Throwable> failures = new ArrayList<>();
    for (int number = 0; number < 16; number++) {
      String topic = "orders/" + number;
      call(caller, () -> publishRepeatedly(caller, topic, MESSAGES)).onFailure(failures::add);
    }
    world.after(choices.pick(40) * MILLI, () -> inject(Fault.DEATH));
    pass(60);
    return failures;
  }

  private static Future<Void> publishRepeatedly(Party caller, String topic, int times) {
    return times == 0
        ? Future.succeededFuture()
        : caller
            .network()
            .publish(topic, Buffer.buffer("order"))
            .compose(id -> publishRepeatedly(caller, topic, times - 1));
  }

  private void pass(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  private void start() {
    IntStream.range(0, 6).forEach(address -> net.shape(address, ReplicaNetwork.NORMAL_LINK));
    net.hideFrom(2);
    SigningIdentity key = new ToyIdentity(0);
    for (int address = 0; address < 2; address++) {
      HostConfiguration keys = keys("hub", "hub").set("storage.retainAll", true);
      if (address == 1 && !secondHasDirectory) {
        keys = keys("hub", "device").set("storage.directory", "");
      }
      hub.add(start(
          keys, new Party("hub", key, process(cluster, "hub" + address, address, null), address)));
    }
    hub.add(new Party("hub", key, process(cluster, "caller", 0, null), -1));
    pass(3);
    SimLan site = new SimLan(net);
    devices.add(startEdge("device", 2, 0, 0, null));
    devices.add(startEdge("device", 3, 1, 1, null));
    int gatewayAt = choices.pick(2);
    startEdge("gateway", 4, gatewayAt, gatewayAt, site);
    pass(3);
    devices.add(startEdge("device", 5, 4, EITHER, site));
    pass(10);
  }

  private Party startEdge(
      String preset, int address, int uplink, int hubJvm, @Nullable SimLan lan) {
    String name = preset + address;
    if (lan != null) {
      net.attach(address, lan);
    }
    HostConfiguration keys = keys(name, preset)
        .set("discovery.direct", allowsDirect)
        .setHosts(uplink < 2 ? "peers.bootstrap" : "peers.trusted", IntStream.of(uplink));
    NodeProcess process = process(new SimCluster(world, false), name, address, lan);
    return start(keys, new Party(name, new ToyIdentity(address), process, hubJvm));
  }

  private static HostConfiguration keys(String node, String preset) {
    return new HostConfiguration(node)
        .set("preset", preset)
        .set("network.name", HostConfiguration.NETWORK)
        .set("listen.host", "0.0.0.0")
        .set("storage.directory", "simulated");
  }

  private NodeProcess process(SimCluster bus, String name, int address, @Nullable SimLan lan) {
    SimJvm jvm = new SimJvm(world, bus, name, () -> ReplicaHost.EPOCH_MILLIS + world.now() / MILLI);
    SimFolder folder = new SimFolder(world::now, batch -> {}, batch -> {});
    return new NodeProcess(jvm, new SimEnvironment.Machine(net, address, folder, lan));
  }

  private Party start(HostConfiguration keys, Party party) {
    party
        .process
        .start(keys.options(), () -> new NodeCredentials(party.identity, 0, null, null))
        .onFailure(
            problem -> world.fail("crash", party + " does not start: " + Actor.describe(problem)));
    pass(1);
    return party;
  }

  private void inject(Fault fault) {
    world.note(756, () -> "the fault is " + fault);
    NodeProcess second = hub.get(1).process;
    switch (fault) {
      case NONE -> {}
      case BUS_LOSS -> {
        long until = world.now() + 3 * SECOND;
        cluster.lose(record -> (record instanceof BridgeMessage || record instanceof FileMessage)
            && world.now() < until
            && choices.oneIn(12));
      }
      case DEATH -> {
        second.kill(choices.oneIn(2));
        world.after(choices.among(1, 5) * SECOND, () -> cluster.leave(second.jvm));
      }
      case FREEZE -> second.jvm.actors().forEach(actor -> actor.pause(9 * SECOND));
    }
  }

  private void addTransfer(int number) {
    Party device = devices.get(choices.pick(devices.size()));
    List<Party> others = new ArrayList<>(hub);
    others.addAll(devices);
    others.remove(device);
    Party other = others.get(choices.pick(others.size()));
    Transfer transfer = choices.oneIn(2)
        ? new Transfer(number, device, other)
        : new Transfer(number, other, device);
    transfers.add(transfer);
    transfer.to.context.post(transfer::listen);
  }

  /** One stream, and what its two applications have seen. */
  private final class Transfer {
    private final String topic;
    private final Party from;
    private final Party to;
    private final byte[] content;
    private @Nullable PeerStream reader;
    private int received;
    private String atWriter = "";
    private String atReader = "";

    private Transfer(int number, Party from, Party to) {
      this.topic = "transfer/" + number;
      this.from = from;
      this.to = to;
      this.content = MemoryStreams.content(number, (int) choices.among(100, 300_000, 700_000));
    }

    private void listen() {
      to.network()
          .onStream(topic, stream -> {
            reader = stream.pause();
            stream.handler(this::read);
            stream.exceptionHandler(
                problem -> atReader = atReader.isEmpty() ? problem.toString() : atReader);
            stream.endHandler(end -> atReader = "complete");
            var _ = stream.end(); // a failure also reaches the exception handler
          })
          .onFailure(problem -> world.fail("crash", this + " has no handler: " + problem));
    }

    private void read(Buffer bytes) {
      int end = Math.min(content.length, received + bytes.length());
      if (!Arrays.equals(bytes.getBytes(), Arrays.copyOfRange(content, received, end))) {
        world.fail("PR22", this + " has other bytes than were written at " + received);
      }
      received = end;
    }

    private void open() {
      from.network()
          .openStream(to.identity.peerId(), topic)
          .compose(stream -> Future.all(stream.write(Buffer.buffer(content)), stream.end()))
          .onComplete(
              end -> atWriter = end.succeeded() ? "complete" : end.cause().toString());
    }

    private void resume() {
      to.context.post(() -> Objects.requireNonNull(reader).resume());
    }

    private void checkOpen() {
      if (reader == null || !atWriter.isEmpty() || !atReader.isEmpty()) {
        world.fail("PR23", this + " does not stay open: " + atWriter + atReader);
      }
    }

    private void checkEnd(Fault fault) {
      world.note(756, () -> this + " ends: " + atWriter + "; " + atReader);
      boolean isComplete = atWriter.equals("complete") && atReader.equals("complete");
      if (received < content.length
          && (atWriter.equals("complete") || atReader.equals("complete"))) {
        world.fail(
            "PR22", this + " succeeds with " + received + " of " + content.length + " bytes");
      }
      if ((atWriter.isEmpty() && !from.process.jvm.isDead())
          || (atReader.isEmpty() && !to.process.jvm.isDead())) {
        world.fail("PR23", this + " hangs: writer '" + atWriter + "', reader '" + atReader + "'");
      }
      boolean isHit = switch (fault) {
        case NONE -> false;
        case BUS_LOSS -> from.hubJvm != to.hubJvm;
        case DEATH, FREEZE -> from.hubJvm == 1 || to.hubJvm == 1;
      };
      boolean mayBeHit = fault != Fault.NONE && (from.hubJvm == EITHER || to.hubJvm == EITHER);
      if (!isHit && !mayBeHit && !isComplete) {
        world.fail(
            "PR23", this + " fails without a fault on its way: " + atWriter + "; " + atReader);
      }
    }

    @Override
    public String toString() {
      return "the stream " + topic + " from " + from + " to " + to;
    }
  }

  /** The JVMs stay the same from now on. Only one log keeps an order. */
  private void checkOrder() {
    Party outside = hub.get(2);
    checkOrder(outside, "typed", () -> outside.network().publish("typed", Buffer.buffer("order")));
    Party inside = hub.get(0);
    JsonObject command = JsonObject.of("do", "publish", "topic", "json", "text", "order");
    checkOrder(
        inside,
        "in JSON",
        () -> inside
            .process
            .jvm
            .vertx()
            .eventBus()
            .<JsonObject>request("fencewire.hub.json", command.copy(), new DeliveryOptions())
            .map(reply ->
                MessageId.parse(reply.body().getString("id", reply.body().encode()))));
  }

  private void checkOrder(Party caller, String how, Supplier<Future<MessageId>> publish) {
    List<MessageId> ids = new ArrayList<>();
    caller.context.post(() -> {
      Future<?> all = Future.succeededFuture();
      for (int i = 0; i < MESSAGES; i++) {
        all = all.compose(before -> publish.get().map(ids::add));
      }
      all.onFailure(
          problem -> world.fail("PR24", caller + " can't publish " + how + ": " + problem));
    });
    pass(3);
    if (ids.size() < MESSAGES
        || Set.copyOf(ids.stream().map(MessageId::log).toList()).size() > 1) {
      world.fail(
          "PR24",
          caller + " has published " + how + " as "
              + ids.stream().map(MessageLedger::name).toList());
    }
  }
}
