package io.fencewire.bench.files;

import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;

/** A file as plain messages of 120 KiB, as an application without {@code FileTopic} sends it. Both ends hold it in memory. */
final class MessageTransfer {
  private static final String TOPIC = "parts";
  private static final int PART_BYTES = 120 * 1024;

  private final Vertx vertx;
  private final PeerNetwork network;

  MessageTransfer(Vertx vertx, PeerNetwork network) {
    this.vertx = vertx;
    this.network = network;
  }

  /** Publishes the parts as fast as the node accepts them. */
  Future<Void> send(Path file) {
    return vertx.fileSystem().readFile(file.toString()).compose(content -> {
      Future<?> sent = Future.succeededFuture();
      for (int offset = 0; offset < content.length(); offset += PART_BYTES) {
        Buffer part = content.getBuffer(offset, Math.min(content.length(), offset + PART_BYTES));
        sent = sent.compose(previous -> network.publish(TOPIC, part));
      }
      return sent.mapEmpty();
    });
  }

  /** Completes when so many bytes have arrived and are written. */
  Future<Void> receive(Path target, long bytes) {
    Buffer content = Buffer.buffer(Math.toIntExact(bytes));
    Promise<Void> whole = Promise.promise();
    network
        .replay(TOPIC)
        .gapHandler(gap -> whole.tryFail("parts are missing: " + gap))
        .handler(part -> {
          if (content.appendBuffer(part.body()).length() >= bytes) {
            whole.tryComplete();
          }
        });
    return whole.future().compose(all -> vertx.fileSystem().writeFile(target.toString(), content));
  }
}
