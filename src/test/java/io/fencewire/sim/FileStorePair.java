package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileStatus;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishedFile;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** A hub and its device, for direct tests of their stores of files. */
final class FileStorePair implements AutoCloseable {
  /** With these options, files leave 1 MiB of the volume to the messages. */
  static final JournalOptions STORAGE =
      JournalOptions.NONE.in(Path.of("simulated")).keeping(4 << 20);

  final ReplicaHost hub;
  final ReplicaHost device;

  private final Silence silence = new Silence();
  private final World world = new World(new SeededChoices(1), Trace.silent());

  FileStorePair() {
    ReplicaNetwork network = new ReplicaNetwork(world, 2, Set.of());
    hub =
        FleetSchedule.add(network, false, STORAGE.with(StorageRules.NONE.retainingAll(List.of())));
    device = FleetSchedule.add(network, true, STORAGE);
    for (ReplicaHost host : network.hosts) {
      host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
      host.memoryBytes = 1 << 20;
      host.hasFiles = true;
    }
  }

  void start() {
    hub.start();
    run(1);
    device.start();
    run(10);
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  /** Starts an action of a node's application. */
  <T> Future<T> begin(ReplicaHost host, Function<PeerNetwork, Future<T>> action) {
    return Future.future(
        done -> onApp(host, () -> action.apply(app(host).peers()).onComplete(done)));
  }

  /** Runs such an action to its end. */
  <T> Future<T> call(ReplicaHost host, Function<PeerNetwork, Future<T>> action) {
    Future<T> result = begin(host, action);
    for (int step = 0; step < 6_000 && !result.isComplete(); step++) {
      world.runUntil(world.now() + SECOND / 100);
    }
    assertThat(result.isComplete()).as("a call of %s has ended", host).isTrue();
    return result;
  }

  /** Runs an action that must succeed. */
  <T> T get(ReplicaHost host, Function<PeerNetwork, Future<T>> action) {
    Future<T> result = call(host, action);
    assertThat(result.cause()).isNull();
    return result.result();
  }

  /** The action that publishes a file, whose content depends on its name. */
  static Function<PeerNetwork, Future<PublishedFile>> publishing(
      String topic, String name, int size) {
    return peers -> peers
        .files(topic)
        .publish(
            new MemoryStreams.Source(MemoryStreams.content(name.hashCode(), size)),
            new FilePublishOptions().setName(name))
        .future();
  }

  FileReference publish(ReplicaHost author, String topic, String name, int size) {
    return get(author, publishing(topic, name, size)).reference();
  }

  /** Has the device fetch a new file of the hub, which it then has as cached content. */
  FileReference cache(String topic, String name, int size) {
    FileReference file = publish(hub, topic, name, size);
    get(
        device,
        peers -> peers
            .files(topic)
            .fetch(file, new MemoryStreams.Sink(), new FileFetchOptions())
            .future());
    run(1);
    return file;
  }

  /** The names of the files whose whole content a node has. */
  List<String> stored(ReplicaHost host) {
    return get(host, PeerNetwork::files).stream()
        .filter(file -> file.state() == FileStatus.State.STORED)
        .map(file -> file.reference().name())
        .toList();
  }

  @Override
  public void close() {
    silence.close();
    assertThat(world.violation()).isNull();
  }
}
