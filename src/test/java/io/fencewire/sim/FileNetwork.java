package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileTransferException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.bus.FileService;
import io.fencewire.bus.NodeBus;
import io.fencewire.policy.Policy;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One or two hubs, a backend behind NAT, an outsider, and a site whose devices have a gateway or discover each other. */
final class FileNetwork {
  /** The retention time of all nodes. */
  static final Duration KEEP_FOR = Duration.ofMinutes(25);

  final World world;
  final ReplicaNetwork network;
  final List<ReplicaHost> hubs = new ArrayList<>();
  final ReplicaHost backend;
  final ReplicaHost outsider;
  final @Nullable ReplicaHost gateway;
  final List<ReplicaHost> devices = new ArrayList<>();
  final @Nullable FileMembership members;

  /** A published file, with the bytes that it must have. */
  record Sample(String topic, FileReference reference, Bytes content) {}

  /** One call of {@code fetch}. */
  record Fetch(ReplicaHost host, Sample file, MemoryStreams.Sink sink, Future<Void> result) {}

  FileNetwork(World world) {
    this.world = world;
    Choices choices = world.choices();
    network = new ReplicaNetwork(world, 12, Set.of());
    members = choices.oneIn(3) ? null : new FileMembership();
    for (int left = choices.oneIn(3) ? 2 : 1; left > 0; left--) {
      hubs.add(add(false, true, "fleet", List.copyOf(hubs)));
    }
    backend = add(true, true, "backend", hubs.subList(0, 1));
    outsider = add(true, true, "outsider", hubs.subList(0, 1));
    network.net.hideFrom(backend.address);
    List<ReplicaHost> lastHub = List.of(hubs.get(hubs.size() - 1));
    SimLan lan = new SimLan(network.net);
    gateway = choices.oneIn(2) ? add(true, true, "fleet", lastHub) : null;
    SimNet.SharedLink uplink = new SimNet.SharedLink(choices.among(400_000, 1_500_000));
    for (int left = (int) choices.among(3, 4); left > 0; left--) {
      devices.add(add(
          true,
          devices.size() < 2 || choices.oneIn(2),
          "fleet",
          gateway == null ? lastHub : List.of(gateway)));
    }
    for (ReplicaHost host :
        Stream.concat(Stream.ofNullable(gateway), devices.stream()).toList()) {
      network.net.attach(host.address, lan);
      host.isGateway = host.equals(gateway);
      host.lan = gateway == null ? lan : null;
      for (ReplicaHost hub : hubs) {
        network.net.narrow(hub.address, host.address, uplink);
        network.net.cut(hub.address, host.address, gateway != null && !host.isGateway);
      }
    }
    // Each device uses the topic, as one with a reader does.
    devices.forEach(device ->
        device.onStart = app -> app.peers().subscribe(FileMembership.DOWN).handler(message -> {}));
  }

  private ReplicaHost add(
      boolean isEdge, boolean hasFolder, String member, List<ReplicaHost> dialled) {
    JournalOptions none = JournalOptions.NONE;
    JournalOptions options = new JournalOptions(
        hasFolder ? Path.of("simulated") : null,
        4 << 20,
        KEEP_FOR,
        none.givePerSecond(),
        none.tableBytes(),
        true);
    ReplicaHost host = FleetSchedule.add(network, isEdge, options, List.copyOf(dialled));
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.memoryBytes = 1 << 20;
    host.hasFiles = true;
    network.net.shape(host.address, new SimNet.Uplink(10_000_000, isEdge ? MILLI : 10 * MILLI));
    if (members != null) {
      members.join(host, member);
    }
    return host;
  }

  /** Starts the hosts that don't run, and gives them time to connect. */
  void startAll() {
    network.hosts.forEach(ReplicaHost::start);
    require(
        "crash",
        runUntil(() -> network.hosts.stream().allMatch(host -> host.app() != null), 30),
        "no start");
    run(10);
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  /** Returns whether the condition came true in time. */
  boolean runUntil(BooleanSupplier condition, long seconds) {
    long end = world.now() + seconds * SECOND;
    while (world.violation() == null && !condition.getAsBoolean() && world.now() < end) {
      world.runUntil(world.now() + SECOND / 50);
    }
    return condition.getAsBoolean();
  }

  <T> Future<T> call(ReplicaHost host, Function<PeerNetwork, Future<T>> action) {
    return Future.future(
        done -> onApp(host, () -> action.apply(app(host).peers()).onComplete(done)));
  }

  /** Waits for a call that must succeed. */
  <T> T await(String rule, String what, Future<T> result) {
    runUntil(result::isComplete, 180);
    require(rule, result.succeeded(), what + ": " + result);
    return result.result();
  }

  /** The copies of all hubs. */
  PublishOptions copiesAtHubs() {
    return new PublishOptions()
        .setReplicas(hubs.stream().map(SiteNetwork::id).toList())
        .setCopies(hubs.size());
  }

  /** Starts a publish that waits for all hubs. */
  Future<Sample> publish(ReplicaHost author, String topic, int size) {
    byte[] content = MemoryStreams.content(world.choices().pick(1 << 30), size);
    return call(
        author,
        peers -> peers
            .files(topic)
            .publish(
                new MemoryStreams.Source(content),
                new FilePublishOptions().setCopies(copiesAtHubs()))
            .future()
            .map(file -> new Sample(topic, file.reference(), Bytes.wrap(content))));
  }

  /** Starts a fetch. */
  Fetch fetch(ReplicaHost host, Sample file) {
    MemoryStreams.Sink sink = new MemoryStreams.Sink();
    host.note(() -> "fetches " + file.reference);
    return new Fetch(
        host,
        file,
        sink,
        call(
            host,
            peers -> peers
                .files(file.topic)
                .fetch(file.reference, sink, new FileFetchOptions())
                .future()));
  }

  /** FI1: what a fetch has written is the start of the file, and all of it after a success. A failure names its cause. */
  void check(Fetch fetch) {
    byte[] written = fetch.sink.bytes();
    Bytes content = fetch.file.content;
    String what = "the fetch of " + fetch.host;
    require(
        "FI1",
        written.length <= content.size()
            && content.slice(0, written.length).equals(Bytes.wrap(written)),
        what + " has wrong bytes");
    require(
        "FI1",
        fetch.result.succeeded() == fetch.sink.isEnded(),
        what + " has ended its stream wrongly: " + fetch.result);
    require(
        "FI1",
        !fetch.result.succeeded() || written.length == content.size(),
        what + " has succeeded with a part");
    require(
        "FI1",
        !fetch.result.failed() || fetch.result.cause() instanceof FileTransferException,
        what + ": " + fetch.result);
  }

  /** These fetches must succeed. */
  void awaitAll(String rule, List<Fetch> fetches) {
    for (Fetch fetch : fetches) {
      await(rule, "the fetch of " + fetch.host, fetch.result);
      check(fetch);
    }
  }

  /** The bytes that these hosts have served since their start. */
  long served(List<ReplicaHost> hosts) {
    return hosts.stream().mapToLong(host -> usage(host).servedBytes()).sum();
  }

  FileService.Usage usage(ReplicaHost host) {
    Future<FileService.Usage> usage = call(
        host,
        peers -> Objects.requireNonNull(FileService.all(app(host).vertx()).get(host.node.name()))
            .usage());
    return Objects.requireNonNullElse(
        await("crash", "the usage of " + host, usage), new FileService.Usage(0, 0, 0, 0, 0, 0, 0));
  }

  /** The names of a host's files that hold content or describe it. */
  List<String> blobFiles(ReplicaHost host) {
    return onDisk(
        host,
        disk -> disk.names().stream()
            .filter(name -> name.matches(".*\\.(blob|content|partial|hashes|upload)"))
            .toList());
  }

  /** The file with this complete content on a host's disk; null if there is none. */
  @Nullable
  String contentFile(ReplicaHost host, Sample file) {
    return blobFiles(host).stream()
        .filter(name -> name.endsWith(".content")
            && onDisk(host, disk -> Bytes.wrap(disk.readAll(name))).equals(file.content))
        .findFirst()
        .orElse(null);
  }

  /** Flips a bit in the content or in the hashes of a stored file. */
  void corrupt(ReplicaHost host, Sample file, boolean inHashes) {
    String content = contentFile(host, file);
    if (content == null) {
      return;
    }
    String name = inHashes ? content.replace(".content", ".hashes") : content;
    host.note(() -> "a bit flips in " + name);
    onDisk(host, disk -> {
      byte[] bytes = disk.readAll(name);
      bytes[world.choices().pick(bytes.length)] ^= 4;
      long free = disk.freeBytes();
      host.folder.resize(Long.MAX_VALUE); // damage needs no free space
      disk.replace(name, bytes);
      host.folder.resize(Long.MAX_VALUE - disk.freeBytes() + free);
      return name;
    });
  }

  private interface DiskTask<T> {
    T run(StorageDirectory disk) throws IOException;
  }

  private static <T> T onDisk(ReplicaHost host, DiskTask<T> task) {
    try {
      return task.run(host.folder.mount());
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  /** Sends a hub the request for a file's index, as docs/internals/protocol.md describes it. */
  Future<Buffer> readIndex(
      ReplicaHost from, ReplicaHost hub, String topic, FileReference file, Bytes root) {
    ByteWriter out = new ByteWriter(128).u8(2);
    new BlobId(topic, file.author(), file.size(), root).encode(out);
    Buffer request = Buffer.buffer(out.u32(0).u32(0).u32(32).toArray());
    return call(from, peers -> peers.request(id(hub), BlobId.REQUEST_TOPIC, request));
  }

  /** Gives the first hub the next policy, which it passes on. */
  void setBackendRight(boolean mayPublish) {
    Policy next = Objects.requireNonNull(members).next(mayPublish);
    ReplicaHost hub = hubs.get(0);
    onApp(
        hub,
        () -> Objects.requireNonNull(new NodeBus(app(hub).vertx(), hub.node.name()).policy())
            .adopt(next, List.of()));
    run(10);
  }

  void require(String rule, boolean holds, String otherwise) {
    if (!holds) {
      world.fail(rule, otherwise);
    }
  }
}
