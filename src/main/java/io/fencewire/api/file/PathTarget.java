package io.fencewire.api.file;

import io.fencewire.api.FileTransferException;
import io.fencewire.bus.DiskExecutor;
import io.fencewire.common.AtomicFiles;
import io.vertx.core.Future;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Writes a {@link PartFile} beside the target, and renames it when it is whole and fsynced. */
public final class PathTarget implements FileTarget {
  /** Unwritten pages in the system's cache would delay the fsync of messages. */
  private static final long FSYNC_BYTES = 16L << 20;

  private static final PartSweeper SWEEPER = new PartSweeper();

  private final DiskExecutor diskThreads;
  private final Path target;
  // The target without symbolic links, once it is open.
  private volatile Path resolved;
  private @Nullable PartFile part;
  private long unsyncedBytes;

  public PathTarget(DiskExecutor diskThreads, Path target) {
    this.diskThreads = diskThreads;
    this.target = target.toAbsolutePath();
    this.resolved = this.target;
  }

  /** The system's errors name only the path. */
  static Throwable explained(String action, Throwable problem) {
    if (!(problem instanceof IOException)) {
      return problem;
    }
    String cause = problem instanceof NoSuchFileException
        ? "no such file or directory"
        : problem instanceof AccessDeniedException
            ? "permission denied"
            : String.valueOf(problem.getMessage());
    return new FileTransferException(
        FileTransferException.Reason.DISK, "can't " + action + ": " + cause);
  }

  private interface Step {
    void run() throws IOException;
  }

  private Future<Void> run(Step step) {
    return diskThreads
        .executeBlocking(() -> {
          step.run();
          return step;
        })
        .compose(
            done -> Future.succeededFuture(),
            problem -> Future.failedFuture(explained("write " + target, problem)));
  }

  @Override
  public Future<Void> open() {
    return run(() -> {
      resolved = resolve();
      SWEEPER.sweep(directory());
      part = PartFile.create(resolved);
      requireSamePlace();
    });
  }

  private Path resolve() throws IOException {
    Path file = LinkResolver.resolve(target);
    // The system also resolves links that name no path, such as /dev/stdout to a pipe.
    if (Files.exists(target) && !Files.isRegularFile(target)) {
      throw new IOException(
          Files.isDirectory(target)
              ? "it is a directory; name the file"
              : "it is no regular file; fetch to a stream");
    }
    if (PartFile.hasPartName(file)) {
      throw new IOException("its name is reserved for the hidden parts of fetches");
    }
    return file;
  }

  /** Somebody may have put a link in place of the target, or of one of its directories. */
  private void requireSamePlace() throws IOException {
    if (!resolve().equals(resolved)) {
      throw new IOException("a symbolic link in its path has changed during the fetch");
    }
  }

  private Path directory() {
    return Objects.requireNonNull(resolved.getParent());
  }

  @Override
  public Optional<LongSupplier> freeBytes() {
    return Optional.of(this::readFreeBytes);
  }

  /** A volume that does not report its space counts as empty, so that nothing is evicted for it. */
  private long readFreeBytes() {
    if (!resolved.getFileSystem().equals(FileSystems.getDefault())) {
      return Long.MAX_VALUE;
    }
    File volume = directory().toFile();
    long free = volume.getUsableSpace();
    return free == 0 && volume.getTotalSpace() == 0 ? Long.MAX_VALUE : free;
  }

  @Override
  public Future<Void> write(byte[] bytes) {
    return run(() -> {
      FileChannel out = Objects.requireNonNull(part).channel();
      for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
        unsyncedBytes += out.write(rest);
      }
      if (unsyncedBytes >= FSYNC_BYTES) {
        unsyncedBytes = 0;
        out.force(false);
      }
    });
  }

  @Override
  public Future<Void> commit() {
    return run(() -> {
      requireSamePlace();
      Objects.requireNonNull(part).replace(resolved);
      release();
      AtomicFiles.syncDirectory(directory());
    });
  }

  @Override
  public Future<Void> discard() {
    return run(this::release);
  }

  private void release() throws IOException {
    PartFile open = part;
    part = null;
    if (open != null) {
      open.close();
    }
  }
}
