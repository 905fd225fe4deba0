package io.fencewire.app.cli;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequest;
import io.fencewire.api.PeerStream;
import io.fencewire.peer.PeerEvent;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Receives one file in three steps: the sender offers it, streams its bytes, and sends their
 * SHA-256. Only then does the file get its name. An interrupted attempt leaves nothing behind, and
 * can be retried.
 */
final class FileReceiver {
  /** A request: {@code name} and {@code bytes} in JSON. Refused if disk space is short. */
  static final String OFFER = "offer";

  /** A stream: the bytes. */
  static final String BYTES = "bytes";

  /** A request: the SHA-256. The reply is the file's final name. */
  static final String CHECKSUM = "sum";

  /** How long the sender has to read the reply and disconnect. */
  private static final long KNOWN_SECONDS = 5;

  private final Vertx vertx;
  private final Path folder;
  private final PrintWriter out;
  private final Promise<String> done = Promise.promise();
  private final Promise<Void> known = Promise.promise();
  private String name = "";
  private long size;
  private Path part;
  private Future<DigestingStream> arriving = Future.failedFuture("nothing was sent");

  /** Saves the file in this directory. */
  FileReceiver(Vertx vertx, Path folder, PrintWriter out) {
    this.vertx = vertx;
    this.folder = folder;
    this.out = out;
    this.part = folder;
  }

  /** Registers the handlers. */
  Future<?> listen(PeerNetwork network) {
    network.onEvent(event -> {
      if (event instanceof PeerEvent.Disconnected && done.future().isComplete()) {
        known.tryComplete();
      }
    });
    return Future.all(
        network.handle(OFFER, this::offered),
        network.onStream(BYTES, this::take),
        network.handle(CHECKSUM, this::compare));
  }

  /** Completes with a summary when the file is saved and the sender has the reply. */
  Future<String> received() {
    return done.future()
        .compose(line -> Future.any(known.future(), vertx.timer(KNOWN_SECONDS, TimeUnit.SECONDS))
            .map(line));
  }

  private Future<Buffer> offered(PeerRequest request) {
    JsonObject offer = request.body().toJsonObject();
    name = SafeFileName.sanitize(offer.getString("name"));
    size = offer.getLong("bytes");
    long arrived = part.equals(folder) ? 0 : part.toFile().length(); // a pipe is offered again
    long freeBytes = folder.toFile().getUsableSpace() + arrived;
    return fits(size, freeBytes)
        ? Future.succeededFuture(Buffer.buffer())
        : Future.failedFuture("the file has " + TerminalFormat.bytes(size)
            + ", and the receiver's free space is " + TerminalFormat.bytes(freeBytes));
  }

  /** A file system that reports no free space most likely does not report it at all. */
  static boolean fits(long size, long freeBytes) {
    return size <= freeBytes || freeBytes <= 0;
  }

  private void take(PeerStream stream) {
    stream.end(); // this side only replies to requests
    Path file = folder.resolve(".fencewire-" + UUID.randomUUID() + ".part");
    file.toFile().deleteOnExit();
    part = file;
    ProgressBar bar = new ProgressBar(out, TerminalInfo.isTerminal(), size, System::nanoTime);
    arriving = vertx
        .fileSystem()
        .open(file.toString(), new OpenOptions().setCreateNew(true))
        .onFailure(problem -> out.println(name + " can't be saved: " + problem.getMessage()))
        .compose(opened -> {
          DigestingStream digesting = new DigestingStream(opened, bar);
          return stream
              .pipeTo(digesting)
              .map(digesting)
              .onFailure(problem -> out.println(name + " was interrupted after "
                  + digesting.summary() + ": " + problem.getMessage() + "; it can be sent again"));
        })
        .onFailure(problem -> {
          stream.reset(0);
          file.toFile().delete();
        });
  }

  private Future<Buffer> compare(PeerRequest request) {
    return arriving.map(digesting -> {
      String summary = digesting.summary();
      try {
        if (digesting.bytes() != size || !digesting.checksum().equals(request.body())) {
          Files.delete(part);
          throw new IllegalStateException("the size or checksum differs from the offer: received "
              + digesting.bytes() + " bytes of " + size + "; has the file changed meanwhile?");
        }
        Path file = SafeFileName.moveToFreeName(part, name);
        done.complete("received " + file + ": " + summary);
        return Buffer.buffer(file.getFileName().toString());
      } catch (IOException problem) {
        throw new UncheckedIOException(problem);
      }
    });
  }
}
