package io.fencewire.bench.files;

import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileTopic;
import io.fencewire.api.FileTransfer;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The application on one node. It follows a topic of files, and publishes or fetches one at a time. */
final class FileNode {
  final LatencyProbe probe;
  final MessageTransfer messages;

  private final PeerNetwork network;
  private final FileTopic files;
  private final Map<String, Promise<FileReference>> references = new ConcurrentHashMap<>();
  private volatile long progressBytes;

  FileNode(Vertx vertx, PeerNetwork network) {
    this.network = network;
    files = network.files("files");
    probe = new LatencyProbe(vertx, network);
    messages = new MessageTransfer(vertx, network);
  }

  Future<?> listen() {
    files
        .references()
        .replay()
        .handler(message -> arrival(message.body().name()).tryComplete(message.body()));
    return probe.listen();
  }

  /** The identities of the directly connected nodes. A replay also reaches a hub through a gateway. */
  Future<List<String>> peers() {
    return network
        .paths()
        .map(all -> all.stream()
            .filter(one -> one.kind() != PathKind.RELAYED)
            .map(one -> one.connection().peer().toString())
            .toList());
  }

  /** Completes when the file with this name is announced. */
  Future<FileReference> reference(String name) {
    return arrival(name).future();
  }

  /** Returns the seconds of a publish. With a replica, they include its copy. */
  Future<Double> publish(Path file, String replica) {
    FilePublishOptions options = new FilePublishOptions();
    if (replica != null) {
      options.setCopies(new PublishOptions().setReplicas(PeerId.parse(replica)));
    }
    return time(() -> files.publish(file, options));
  }

  /** Returns the seconds until the target is there. */
  Future<Double> fetch(String name, Path target) {
    return reference(name).compose(file -> time(() -> files.fetch(file, target)));
  }

  /** How far the last transfer is. */
  long progressBytes() {
    return progressBytes;
  }

  private Future<Double> time(Supplier<FileTransfer<?>> transfer) {
    progressBytes = 0;
    long startNanos = System.nanoTime();
    return transfer
        .get()
        .progressHandler(progress -> progressBytes = progress.bytes())
        .future()
        .map(done -> (System.nanoTime() - startNanos) / 1e9);
  }

  private Promise<FileReference> arrival(String name) {
    return references.computeIfAbsent(name, first -> Promise.promise());
  }
}
