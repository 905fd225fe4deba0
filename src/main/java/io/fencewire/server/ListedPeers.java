package io.fencewire.server;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.common.TextFileDecoder;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The allowlist file: one identity per line, as 64 hexadecimal digits. Empty lines and {@code #}
 * comments are skipped. It is reloaded when it changes, never on the event loop. If it is invalid,
 * the previous list stays in force.
 */
public final class ListedPeers {
  private static final Logger LOG = LoggerFactory.getLogger(ListedPeers.class);
  private static final long CHECK_MILLIS = 2_000;
  private static final long SIZE_MAX = 16L << 20;
  private static final Pattern IDENTITY = Pattern.compile("[0-9a-fA-F]{64}");

  private final Vertx vertx;
  private final DiskExecutor diskThreads;
  private final Path file;
  private final Consumer<Set<PeerId>> taker;
  private String seen = "";
  private long timer = -1;
  private boolean stopped;

  /** Gives each new list to {@code taker}, on the context that calls. */
  ListedPeers(Vertx vertx, Path file, Consumer<Set<PeerId>> taker) {
    this.vertx = vertx;
    this.diskThreads = new DiskExecutor(vertx);
    this.file = file;
    this.taker = taker;
  }

  /** What was read, and from which state of the file. */
  private record Reading(
      String stamp, @Nullable Set<PeerId> list, @Nullable IOException problem) {}

  /**
   * Reads the list, and watches the file from then on; fails, with words about what is wrong, if
   * there is no good one.
   */
  Future<?> begin() {
    return diskThreads
        .executeBlocking(() -> look(""))
        .compose(this::take)
        .onSuccess(read -> watch());
  }

  /** Watches no more. */
  void end() {
    stopped = true;
    vertx.cancelTimer(timer);
  }

  /**
   * The identities in a file; the message of the exception says what is wrong, and in which line.
   */
  public static Set<PeerId> read(Path file) throws IOException {
    List<String> lines = lines(file);
    Set<PeerId> list = new HashSet<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).split("#", 2)[0].strip();
      if (!line.isEmpty() && !IDENTITY.matcher(line).matches()) {
        throw wrong(
            file,
            "line " + (i + 1) + " must be an identity (64 hexadecimal digits) or a # comment"
                + InvisibleCharacters.hint(line));
      }
      if (!line.isEmpty()) {
        list.add(PeerId.parse(line));
      }
    }
    return list;
  }

  private static List<String> lines(Path file) throws IOException {
    try {
      if (Files.size(file) <= SIZE_MAX) {
        return TextFileDecoder.loosely(Files.readAllBytes(file)).lines().toList();
      }
    } catch (NoSuchFileException missing) {
      throw wrong(file, "there is no such file");
    } catch (IOException e) {
      throw wrong(file, e.toString()); // the message alone may be no more than the path
    } catch (IllegalArgumentException noText) {
      throw wrong(file, String.valueOf(noText.getMessage()));
    }
    throw wrong(file, "it has more than " + SIZE_MAX + " bytes");
  }

  private static IOException wrong(Path file, String what) {
    return new IOException("peers.allowlist = " + file + " is wrong: " + what);
  }

  private void watch() {
    if (!stopped) {
      timer = vertx.setTimer(
          CHECK_MILLIS,
          fired -> diskThreads
              .executeBlocking(() -> look(seen))
              .compose(this::take)
              .onFailure(problem -> LOG.warn("{}; keeping the previous list", problem.getMessage()))
              .onComplete(looked -> watch()));
    }
  }

  /** Reads the file unless it is as it was at the last look; on a worker thread. */
  private Reading look(String known) {
    String stamp = stamp();
    if (stamp.equals(known)) {
      return new Reading(stamp, null, null);
    }
    try {
      return new Reading(stamp, read(file), null);
    } catch (IOException e) {
      return new Reading(stamp, null, e);
    }
  }

  private String stamp() {
    try {
      BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
      return now.lastModifiedTime() + " " + now.size() + " " + now.fileKey();
    } catch (IOException e) {
      return "none";
    }
  }

  private Future<Void> take(Reading reading) {
    seen = reading.stamp;
    if (reading.problem != null) {
      return Future.failedFuture(reading.problem);
    }
    if (reading.list != null && !stopped) {
      LOG.info("{} lists {} peers", file, reading.list.size());
      taker.accept(reading.list);
    }
    return Future.succeededFuture();
  }
}
