package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileStatus;
import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.NodeBus;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** An {@link OutboxFleet} whose direct device publishes files, for direct tests of the hubs' stores. */
final class FileFleet implements AutoCloseable {
  static final int SIZE = 20_000;

  private final OutboxFleet fleet = new OutboxFleet();

  final HubRoleNetwork net = fleet.net;
  final ReplicaHost author = net.directDevice;

  FileFleet() {
    net.permitDevicesToRead();
    net.hubRules = OutboxFleet.NO_GROUP;
    net.replicas.hosts.forEach(host -> host.hasFiles = true);
    configureHubs(storage -> storage);
  }

  /** A store that three files and a half would fill. */
  static JournalOptions withRoomForThree(JournalOptions storage) {
    return storage.withFileBytes(7 * SIZE / 2);
  }

  /** Changes the storage options of the hubs that start from now on. */
  void configureHubs(UnaryOperator<JournalOptions> change) {
    net.beforeHubStart = hub -> {
      hub.hasFiles = true;
      hub.configure(change.apply(hub.journal));
    };
  }

  void startAuthor() {
    author.start();
    net.run(15);
  }

  /** Runs an action that must succeed. */
  <T> T get(ReplicaHost host, Function<PeerNetwork, Future<T>> action) {
    Future<T> result = net.call(host, action);
    assertThat(result.isComplete()).as("a call of %s has ended", host).isTrue();
    assertThat(result.cause()).isNull();
    return result.result();
  }

  /** The author publishes a file every two seconds. */
  List<FileReference> publish(String... names) {
    List<FileReference> files = new ArrayList<>();
    for (String name : names) {
      files.add(get(author, FileStorePair.publishing(ORDERS, name, SIZE)).reference());
      net.run(2);
    }
    return files;
  }

  /** The action that fetches a file, and returns its content. */
  static Function<PeerNetwork, Future<byte[]>> fetching(FileReference file) {
    MemoryStreams.Sink sink = new MemoryStreams.Sink();
    return peers -> peers
        .files(ORDERS)
        .fetch(file, sink, new FileFetchOptions())
        .future()
        .map(done -> sink.bytes());
  }

  /** The content that was published with this name. */
  static byte[] content(String name) {
    return MemoryStreams.content(name.hashCode(), SIZE);
  }

  /** The names of the files whose whole content a node has. */
  List<String> stored(ReplicaHost host) {
    return get(host, PeerNetwork::files).stream()
        .filter(file -> file.state() == FileStatus.State.STORED)
        .map(file -> file.reference().name())
        .toList();
  }

  /** Why a node is degraded, by subject. */
  Map<String, String> health(ReplicaHost host) {
    return get(
        host, peers -> DegradationProbe.causes(new NodeBus(app(host).vertx(), host.node.name())));
  }

  void drain(ReplicaHost hub) {
    assertThat(get(hub, peers -> peers.drainHub(Duration.ofSeconds(60))).isDrained())
        .isTrue();
  }

  /** Starts a new hub, and then drains and removes an old one. */
  ReplicaHost replace(ReplicaHost old, int address) {
    ReplicaHost hub = net.startHub(address);
    net.run(10);
    drain(old);
    old.crash(false);
    net.remove(old);
    net.run(15);
    return hub;
  }

  @Override
  public void close() {
    fleet.close();
  }
}
