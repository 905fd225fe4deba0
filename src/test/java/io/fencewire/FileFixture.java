package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileStatus;
import io.fencewire.api.FileTopic;
import io.fencewire.api.FileTransfer;
import io.fencewire.api.FileTransferException;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishedFile;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Real nodes of an open network on loopback, for the tests of files. */
final class FileFixture implements AutoCloseable {
  static final String TOPIC = "videos";

  final Vertx vertx = Vertx.vertx();
  private final Path folder;

  FileFixture(Path folder) {
    this.folder = folder;
  }

  /** A node without a directory. It dials nobody by itself. */
  FencewireOptions options(String name) {
    return new FencewireOptions()
        .setName(name)
        .setListen("127.0.0.1", 0)
        .setKeyFile(folder.resolve(name + ".key").toString())
        .set("peers.outbound", 0)
        .set("gossip.linger", "100ms");
  }

  FencewireOptions stored(String name) {
    return options(name).setStorageDirectory(folder.resolve(name).toString());
  }

  Node start(FencewireOptions options, Node... peers) {
    Node node = await(Fencewire.start(vertx, options));
    for (Node peer : peers) {
      await(node.network().connect(peer.address()));
      Patience.until(
          () -> PrivateNetworkFixture.peers(peer).contains(node.identity()), () -> "not connected");
    }
    return node;
  }

  static FileTopic files(Node node) {
    return node.network().files(TOPIC);
  }

  /** Publishes {@code MemoryStreams.content(name.hashCode(), size)}. */
  static FileTransfer<PublishedFile> publishing(
      Node node, String name, int size, FilePublishOptions options) {
    return files(node)
        .publish(
            new MemoryStreams.Source(MemoryStreams.content(name.hashCode(), size)),
            options.setName(name).setSize(size));
  }

  static FileReference publish(Node node, String name, int size) {
    return await(publishing(node, name, size, new FilePublishOptions()).future())
        .reference();
  }

  static FilePublishOptions copyAt(Node replica, Duration timeout) {
    return new FilePublishOptions()
        .setCopies(new PublishOptions().setReplicas(replica.identity()).setTimeout(timeout));
  }

  /** Fetches a file of {@link #publish}, and compares its bytes. */
  static void assertFetches(Node node, FileReference file) {
    MemoryStreams.Sink sink = new MemoryStreams.Sink();
    await(files(node).fetch(file, sink, new FileFetchOptions()).future());
    assertThat(Arrays.mismatch(
            sink.bytes(), MemoryStreams.content(file.name().hashCode(), (int) file.size())))
        .isEqualTo(-1);
  }

  static FileTransferException failure(FileTransfer<?> transfer) {
    Throwable problem = catchThrowable(() -> await(transfer.future()));
    assertThat(problem).isInstanceOf(FileTransferException.class);
    return (FileTransferException) problem;
  }

  /** The names of the files that a node has whole, the newest first. */
  static List<String> storedNames(Node node) {
    return await(node.network().files()).stream()
        .filter(file -> file.state() == FileStatus.State.STORED)
        .map(file -> file.reference().name())
        .toList();
  }

  /** The files in a node's directory with this suffix. */
  List<Path> onDisk(String node, String suffix) {
    try (Stream<Path> all = Files.list(folder.resolve(node))) {
      return all.filter(file -> file.toString().endsWith(suffix)).toList();
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  @Override
  public void close() {
    await(vertx.close());
  }
}
