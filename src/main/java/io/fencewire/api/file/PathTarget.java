package io.fencewire.api.file;

import io.fencewire.api.FileTransferException;
import io.fencewire.bus.DiskExecutor;
import io.fencewire.common.AtomicFiles;
import io.fencewire.common.PrivateFiles;
import io.fencewire.common.Sha256;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes a hidden file beside the target, and renames it when it is whole and fsynced. Its name depends only on the target, so
 * the next fetch overwrites what a crash has left.
 */
public final class PathTarget implements FileTarget {
  /** Unwritten pages in the system's cache would delay the fsync of messages. */
  private static final long FSYNC_BYTES = 16L << 20;

  /** The hidden files that this JVM writes. Closing a second channel would release the POSIX lock of the first. */
  private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

  private final DiskExecutor diskThreads;
  private final Path target;
  private @Nullable Path temporary;
  private @Nullable FileChannel channel;
  private boolean isLocked;
  private long unsyncedBytes;

  public PathTarget(DiskExecutor diskThreads, Path target) {
    this.diskThreads = diskThreads;
    this.target = target.toAbsolutePath();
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
      if (Files.isDirectory(target) || (Files.exists(target) && !Files.isRegularFile(target))) {
        throw new IOException(
            Files.isDirectory(target)
                ? "it is a directory; name the file"
                : "it is no regular file; fetch to a stream");
      }
      byte[] hash =
          Sha256.of(String.valueOf(target.getFileName()).getBytes(StandardCharsets.UTF_8));
      Path hidden = Objects.requireNonNull(target.getParent())
          .toRealPath()
          .resolve(".fencewire-" + HexFormat.of().formatHex(hash, 0, 8) + ".part");
      if (IN_USE.add(hidden)) {
        temporary = hidden;
        channel = FileChannel.open(
            hidden, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        isLocked = channel.tryLock() != null;
      }
      if (!isLocked || channel == null) {
        throw new IOException("another fetch is writing it");
      }
      channel.truncate(0);
      copyPermissions(Set.of(
          PosixFilePermission.OWNER_WRITE)); // else a crash would leave a file that can't be opened
    });
  }

  /** A secret or a program that is replaced stays one. */
  private void copyPermissions(Set<PosixFilePermission> more) throws IOException {
    if (PrivateFiles.isPosix(target) && Files.exists(target)) {
      Set<PosixFilePermission> permissions = new HashSet<>(Files.getPosixFilePermissions(target));
      permissions.addAll(more);
      Files.setPosixFilePermissions(Objects.requireNonNull(temporary), permissions);
    }
  }

  @Override
  public Future<Void> write(byte[] bytes) {
    return run(() -> {
      FileChannel out = Objects.requireNonNull(channel);
      for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
        unsyncedBytes += out.write(rest);
      }
      if (unsyncedBytes >= FSYNC_BYTES) {
        unsyncedBytes = 0;
        out.force(false);
      }
    });
  }

  /** The lock is held through the rename, so that no other process truncates the file in between. Windows can't sync a locked file. */
  @Override
  public Future<Void> commit() {
    return run(() -> {
      FileChannel out = Objects.requireNonNull(channel);
      out.force(true);
      copyPermissions(Set.of());
      if (!PrivateFiles.isPosix(target)) {
        out.close();
      }
      AtomicFiles.rename(Objects.requireNonNull(temporary), target);
      isLocked = false;
      release();
      AtomicFiles.syncDirectory(Objects.requireNonNull(target.getParent()));
    });
  }

  @Override
  public Future<Void> discard() {
    return run(this::release);
  }

  private void release() throws IOException {
    try (FileChannel closed = channel) {
      if (isLocked && closed != null) {
        AtomicFiles.delete(Objects.requireNonNull(temporary));
      }
    } finally {
      Optional.ofNullable(temporary).ifPresent(IN_USE::remove);
      temporary = null;
      isLocked = false;
    }
  }
}
