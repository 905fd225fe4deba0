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
 * Receives one file in three steps: the sender offers it, streams its bytes, and at last says their
 * SHA-256. Only then does the file get its name. A try that breaks off leaves nothing, and another
 * one may follow.
 */
final class FileReceiver {
  /** A request: {@code name} and {@code bytes} in JSON. It is refused if there is no room. */
  static final String OFFER = "offer";

  /** A stream: the bytes. */
  static final String BYTES = "bytes";

  /** A request: their SHA-256. The answer is the name that the file has got. */
  static final String SUM = "sum";

  /** How long the sender has to take the answer and hang up. */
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

  /** Puts the file into this folder. */
  FileReceiver(Vertx vertx, Path folder, PrintWriter out) {
    this.vertx = vertx;
    this.folder = folder;
    this.out = out;
    this.part = folder;
  }

  /** Waits for it from now on. */
  Future<?> listen(PeerNetwork network) {
    network.onEvent(event -> {
      if (event instanceof PeerEvent.Disconnected && done.future().isComplete()) {
        known.tryComplete();
      }
    });
    return Future.all(
        network.handle(OFFER, this::offered),
        network.onStream(BYTES, this::take),
        network.handle(SUM, this::compare));
  }

  /** A line for people, when it is there and the sender knows it. */
  Future<String> received() {
    return done.future()
        .compose(line -> Future.any(known.future(), vertx.timer(KNOWN_SECONDS, TimeUnit.SECONDS))
            .map(line));
  }

  private Future<Buffer> offered(PeerRequest request) {
    JsonObject offer = request.body().toJsonObject();
    name = SafeFileName.plain(offer.getString("name"));
    size = offer.getLong("bytes");
    long arrived = part.equals(folder) ? 0 : part.toFile().length(); // a pipe is offered again
    long room = folder.toFile().getUsableSpace() + arrived;
    return fits(size, room)
        ? Future.succeededFuture(Buffer.buffer())
        : Future.failedFuture("the file has " + TerminalFormat.bytes(size)
            + ", and the receiver's free space is " + TerminalFormat.bytes(room));
  }

  /** A folder with room for nothing is most likely one that doesn't say how much there is. */
  static boolean fits(long size, long room) {
    return size <= room || room <= 0;
  }

  private void take(PeerStream stream) {
    stream.end(); // the answers to requests are all we have to say
    Path file = folder.resolve(".fencewire-" + UUID.randomUUID() + ".part");
    file.toFile().deleteOnExit();
    part = file;
    ProgressBar bar = new ProgressBar(out, TerminalInfo.isThere(), size, System::nanoTime);
    arriving = vertx
        .fileSystem()
        .open(file.toString(), new OpenOptions().setCreateNew(true))
        .onFailure(problem -> out.println(name + " can't be saved: " + problem.getMessage()))
        .compose(opened -> {
          DigestingStream measured = new DigestingStream(opened, bar);
          return stream
              .pipeTo(measured)
              .map(measured)
              .onFailure(problem -> out.println(name + " was interrupted after " + measured.told()
                  + ": " + problem.getMessage() + "; it can be sent again"));
        })
        .onFailure(problem -> {
          stream.reset(0);
          file.toFile().delete();
        });
  }

  private Future<Buffer> compare(PeerRequest request) {
    return arriving.map(measured -> {
      String told = measured.told();
      try {
        if (measured.bytes() != size || !measured.sum().equals(request.body())) {
          Files.delete(part);
          throw new IllegalStateException("the size or checksum differs from the offer: received "
              + measured.bytes() + " bytes of " + size + "; has the file changed meanwhile?");
        }
        Path file = SafeFileName.give(part, name);
        done.complete("received " + file + ": " + told);
        return Buffer.buffer(file.getFileName().toString());
      } catch (IOException problem) {
        throw new UncheckedIOException(problem);
      }
    });
  }
}
