package io.fencewire.mqtt;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * What an MQTT bridge remembers of its broker: the filters that have a session there, and the last count of drops. With those, a
 * restarted bridge can tell what the broker has lost in the meantime. No message is in this file.
 */
final class BridgeStateFile implements BridgePart {
  private static final String FORMAT = "fwbridge";
  private static final int VERSION = 1;

  private final Vertx vertx;
  private final Path file;
  private final ProblemReporter problem;
  private final Set<MqttFilter> sessions = new LinkedHashSet<>();
  private long drops;
  private boolean isNew;
  private boolean isDirty;
  private Future<Void> saving = Future.succeededFuture();

  private BridgeStateFile(Vertx vertx, Path file, LongSupplier millis) {
    this.vertx = vertx;
    this.file = file;
    this.problem = new ProblemReporter(millis, file + " is saved");
  }

  /** Reads the file. A damaged one is reported and replaced; one of a later version fails the start. */
  static Future<BridgeStateFile> open(
      Vertx vertx, Path file, LossReporter losses, LongSupplier millis) {
    BridgeStateFile state = new BridgeStateFile(vertx, file, millis);
    return vertx.executeBlocking(() -> Files.readAllBytes(file), false).transform(read -> {
      if (read.cause() instanceof NoSuchFileException) {
        state.isNew = true;
      } else if (read.failed()) {
        throw new IllegalStateException("can't read " + file + ": " + read.cause(), read.cause());
      } else {
        state.parse(Buffer.buffer(read.result()), losses);
      }
      return Future.succeededFuture(state);
    });
  }

  private void parse(Buffer content, LossReporter losses) {
    try {
      if (!(content.toJsonValue() instanceof JsonObject json
          && json.getValue(FORMAT) instanceof Integer version)) {
        throw new DecodeException("it has no version");
      }
      if (version > VERSION) {
        throw new IllegalStateException(
            file + " has version " + version + ", which only a later release can read");
      }
      if (!(json.getValue("sessions") instanceof JsonArray filters
          && json.getValue("drops") instanceof Number count)) {
        throw new DecodeException("it lacks a field");
      }
      filters.forEach(filter -> sessions.add(new MqttFilter(String.valueOf(filter))));
      drops = count.longValue();
    } catch (DecodeException | IllegalArgumentException damaged) {
      isDirty = true;
      losses.add(
          LossReporter.Kind.UNKNOWN,
          1,
          file + " was damaged, so a session that the broker has lost meanwhile goes unnoticed");
    }
  }

  /** The filters that should have a session. */
  List<MqttFilter> sessions() {
    return List.copyOf(sessions);
  }

  /** Returns whether the session is new. */
  boolean addSession(MqttFilter filter) {
    boolean isAdded = sessions.add(filter);
    changed(isAdded);
    return isAdded;
  }

  void removeSession(MqttFilter filter) {
    changed(sessions.remove(filter));
  }

  /**
   * Takes the broker's count of drops, which begins at 0 with each of its starts.
   *
   * @param isOld whether the broker had this count before the bridge subscribed to it
   * @param isFirst whether it is the first count on its connection
   * @return how many drops are new. Those from before the bridge's first start are not
   */
  long updateDrops(long count, boolean isOld, boolean isFirst) {
    // A broker that had no count to show sends one when it changes. It can change to the saved one
    // only after a restart.
    boolean hasRestarted = count < drops || (count == drops && isFirst && !isOld);
    long added = isNew && isOld ? 0 : hasRestarted ? count : count - drops;
    boolean isChanged = count != drops;
    isNew = false;
    drops = count;
    changed(isChanged);
    return added;
  }

  private void changed(boolean isChanged) {
    isDirty |= isChanged;
    if (isChanged) {
      tick();
    }
  }

  @Override
  public void tick() {
    if (isDirty && saving.isComplete()) {
      isDirty = false;
      Buffer content = JsonObject.of(
              FORMAT,
              VERSION,
              "sessions",
              new JsonArray(sessions.stream().map(MqttFilter::text).toList()),
              "drops",
              drops)
          .toBuffer();
      saving = vertx.executeBlocking(() -> write(content), false).transform(written -> {
        if (written.failed()) {
          isDirty = true;
          problem.set("can't save " + file, written.cause());
        } else {
          problem.clear();
        }
        return Future.succeededFuture();
      });
    }
  }

  private Path write(Buffer content) throws IOException {
    Files.createDirectories(file.getParent());
    Path draft = file.resolveSibling(file.getFileName() + ".draft");
    try (FileChannel channel = FileChannel.open(draft, CREATE, WRITE, TRUNCATE_EXISTING)) {
      for (ByteBuffer bytes = ByteBuffer.wrap(content.getBytes()); bytes.hasRemaining(); ) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    return Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public Stream<String> problems() {
    return problem.stream();
  }

  @Override
  public Future<Void> close() {
    return saving.compose(earlier -> {
      tick();
      return saving;
    });
  }
}
