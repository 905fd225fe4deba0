package io.fencewire.assembly;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.options.NodeOptions;
import io.fencewire.protocol.identity.StartCounter;
import io.fencewire.refresh.AddressBookFile;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.journal.SegmentScrubber;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the damaged and the unwritable files of a running node in its health. It retries their writes, and has old segments verified. */
final class FileMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(FileMonitor.class);
  private static final long TICK_MILLIS = 2_000;

  private final Vertx vertx;
  private final DiskExecutor diskThreads;
  private final List<DirectoryGuard> directories;
  private final @Nullable StartCounter starts;

  // Damaged start numbers and address books, which may be outside those directories.
  private final List<Path> copies = new CopyOnWriteArrayList<>();
  private final List<Runnable> healthChecks;
  private final long timer;
  private Future<?> scrubbing = Future.succeededFuture();
  private Future<?> retrying = Future.succeededFuture();
  private boolean isClosed;

  /** Begins when all parts of the node have read their files. Blocks. */
  FileMonitor(
      Vertx vertx,
      NodeOptions node,
      List<DirectoryGuard> directories,
      @Nullable StartCounter starts,
      @Nullable SegmentScrubber scrubber) {
    this.vertx = vertx;
    this.diskThreads = new DiskExecutor(vertx);
    this.directories = directories;
    this.starts = starts;
    Stream.concat(
            Stream.ofNullable(starts)
                .flatMap(one -> one.files().stream())
                .map(StartCounter::damagedCopy),
            Stream.ofNullable(node.refresh().book())
                .flatMap(book -> AddressBookFile.damagedCopies(book).stream()))
        .filter(Files::exists)
        .forEach(copies::add);
    HealthRegistry health = new HealthRegistry(vertx, node.node());
    this.healthChecks = List.of(
        health.add(HealthRegistry.Subject.DAMAGE, () -> Future.succeededFuture(damage())),
        health.add(HealthRegistry.Subject.WRITE, () -> Future.succeededFuture(failedWrites())));
    this.timer = vertx.setPeriodic(TICK_MILLIS, due -> {
      retryIfNeeded();
      if (scrubber != null && !scrubber.isDone() && scrubbing.isComplete()) {
        scrubbing = run(scrubber::step, "verify stored messages");
      }
    });
  }

  private Future<?> run(Runnable task, String action) {
    return diskThreads
        .executeBlocking(Executors.callable(task), false)
        .onFailure(problem -> LOG.warn("Failed to {}", action, problem));
  }

  private String damage() {
    return HealthRegistry.summary(Stream.concat(
            directories.stream().flatMap(directory -> directory.damagedFiles().stream()),
            copies.stream()
                .map(
                    copy -> "a damaged file was replaced. Delete " + copy + " to acknowledge this"))
        .toList());
  }

  private String failedWrites() {
    List<String> files = new ArrayList<>();
    directories.forEach(directory -> files.addAll(directory.failingFiles()));
    if (starts != null && starts.isFailing()) {
      files.add(starts.files().get(0).toString());
    }
    return HealthRegistry.summary(
        files.stream().map(file -> file + " can't be written").toList());
  }

  private void retryIfNeeded() {
    boolean isNeeded = !copies.isEmpty()
        || (starts != null && starts.isFailing())
        || directories.stream().anyMatch(DirectoryGuard::needsRetry);
    if (isNeeded && retrying.isComplete()) {
      retrying = run(this::retry, "retry the writes of files");
    }
  }

  private synchronized void retry() {
    if (!isClosed) {
      directories.forEach(DirectoryGuard::retry);
      copies.removeIf(Files::notExists);
      if (starts != null) {
        starts.retry();
      }
    }
  }

  /** Retries the failed writes a last time. Blocks. */
  synchronized void close() {
    vertx.cancelTimer(timer);
    healthChecks.forEach(Runnable::run);
    retry();
    isClosed = true;
  }
}
