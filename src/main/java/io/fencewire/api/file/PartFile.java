package io.fencewire.api.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.fencewire.common.AtomicFiles;
import io.fencewire.common.PrivateFiles;
import io.fencewire.common.Sha256;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The hidden file that a fetch writes beside its target. Its name depends only on the target's. The fetch holds a file lock, so a
 * part without one is abandoned, and a process deletes or renames a part only while it has that lock. The methods block.
 */
final class PartFile implements Closeable {
  private static final Pattern NAME = Pattern.compile("\\.fencewire-[0-9a-f]{16}\\.part");

  /** Another process may hold the lock for a moment, to see whether the part is abandoned. */
  private static final int LOCK_ATTEMPTS = 5;

  private static final long LOCK_WAIT_NANOS = 20_000_000;

  /** The parts that this JVM has open. Closing any channel of a file releases all POSIX locks of the process on it. */
  private static final Map<Key, PartFile> OPEN = new ConcurrentHashMap<>();

  private final Path path;
  private final Key key;
  private final boolean isOfFetch;
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  private final List<FileChannel> channels = new ArrayList<>();
  private @Nullable FileLock lock;

  /** A directory may have several paths, so it goes by its inode where the system has one. */
  private record Key(Object directory, String name) {}

  private PartFile(Path path, boolean isOfFetch) throws IOException {
    Path directory = Objects.requireNonNull(path.getParent());
    Object inode = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
    this.path = path;
    this.key =
        new Key(inode == null ? directory.toRealPath() : inode, String.valueOf(path.getFileName()));
    this.isOfFetch = isOfFetch;
  }

  static boolean hasPartName(Path file) {
    return NAME.matcher(String.valueOf(file.getFileName())).matches();
  }

  /** Creates the empty part of a target, with the owner and the permissions of that target if it exists. */
  static PartFile create(Path target) throws IOException {
    byte[] hash = Sha256.of(String.valueOf(target.getFileName()).getBytes(StandardCharsets.UTF_8));
    PartFile part = new PartFile(
        target.resolveSibling(".fencewire-" + HexFormat.of().formatHex(hash, 0, 8) + ".part"),
        true);
    for (PartFile other; (other = OPEN.putIfAbsent(part.key, part)) != null; ) {
      if (other.isOfFetch) {
        throw busy();
      }
      other.closed.join();
    }
    try {
      for (int attempt = 1; !part.tryCreate(target); attempt++) {
        part.closeChannels();
        if (attempt == LOCK_ATTEMPTS) {
          throw busy();
        }
        LockSupport.parkNanos(LOCK_WAIT_NANOS);
      }
      return part;
    } catch (IOException | RuntimeException problem) {
      try (part) {
        throw problem;
      }
    }
  }

  private static IOException busy() {
    return new IOException("another fetch is writing it");
  }

  /** An abandoned part is never reused, because its owner may still have it open. */
  private boolean tryCreate(Path target) throws IOException {
    if (Files.exists(path, NOFOLLOW_LINKS) && !Files.isRegularFile(path, NOFOLLOW_LINKS)) {
      throw new IOException(path + " is in the way, and is no regular file");
    }
    deleteUnlessLocked();
    FileAttribute<?>[] mode = Files.exists(target, NOFOLLOW_LINKS)
        ? PrivateFiles.mode(path, "rw-------")
        : new FileAttribute<?>[0];
    try {
      channels.add(FileChannel.open(path, Set.of(CREATE_NEW, WRITE), mode));
    } catch (FileAlreadyExistsException locked) {
      return false;
    }
    try {
      return tryLock(false) && tryMatch(target);
    } catch (NoSuchFileException deletedByAnotherProcess) {
      return false;
    } catch (IOException problem) {
      AtomicFiles.delete(path);
      throw problem;
    }
  }

  /** Deletes a part unless a fetch of any process is writing it. */
  static void deleteIfAbandoned(Path path) throws IOException {
    try (PartFile part = new PartFile(path, false)) {
      if (OPEN.putIfAbsent(part.key, part) == null) {
        part.deleteUnlessLocked();
      }
    }
  }

  private void deleteUnlessLocked() throws IOException {
    if (!Files.isRegularFile(path, NOFOLLOW_LINKS)) {
      return;
    }
    try {
      boolean isReadOnly = false;
      try {
        channels.add(FileChannel.open(path, READ, WRITE, NOFOLLOW_LINKS));
      } catch (AccessDeniedException ofReadOnlyTarget) {
        isReadOnly = true;
        channels.add(FileChannel.open(path, READ, NOFOLLOW_LINKS));
      }
      if (tryLock(isReadOnly)) {
        AtomicFiles.delete(path);
      }
    } catch (NoSuchFileException meanwhile) {
      // its fetch has ended, or another process has deleted it
    } finally {
      closeChannels();
    }
  }

  /** False if another has the lock, or has deleted or renamed the file since it was opened. */
  private boolean tryLock(boolean isShared) throws IOException {
    try {
      lock = channel().tryLock(0, Long.MAX_VALUE, isShared);
    } catch (OverlappingFileLockException ofThisJvm) {
      lock = null;
    }
    if (lock != null && !isAtPath()) {
      lock = null;
    }
    return lock != null;
  }

  /** Java can't tell the inode of a channel, but it refuses a second lock on the same one. */
  private boolean isAtPath() throws IOException {
    if (!Files.isRegularFile(path, NOFOLLOW_LINKS)) {
      return false;
    }
    FileChannel second = FileChannel.open(path, READ, NOFOLLOW_LINKS);
    channels.add(second);
    try {
      FileLock ofAnotherFile = second.tryLock(0, Long.MAX_VALUE, true);
      if (ofAnotherFile != null) {
        ofAnotherFile.release();
      }
      return false;
    } catch (OverlappingFileLockException sameFile) {
      return true;
    }
  }

  /** Gives it the target's owner and permissions. Java closes a descriptor for that, so it must then lock the file again. */
  private boolean tryMatch(Path target) throws IOException {
    if (!AccessCopier.copy(target, path)) {
      return true;
    }
    Objects.requireNonNull(lock).release();
    return tryLock(false);
  }

  FileChannel channel() {
    return channels.get(0);
  }

  /** Fsyncs it, and makes it the target. The lock is held through the rename, but Windows can't sync a locked file. */
  void replace(Path target) throws IOException {
    // The target may have appeared or changed during the download.
    if (!isAtPath() || !tryMatch(target)) {
      lock = null;
      throw new IOException("another process has removed " + path);
    }
    channel().force(true);
    if (!PrivateFiles.isPosix(target)) {
      for (FileChannel channel : channels) {
        channel.close();
      }
    }
    boolean isUnreadable = AccessCopier.isUnreadable(target);
    AtomicFiles.rename(path, target);
    lock = null;
    if (isUnreadable) {
      AccessCopier.makeUnreadable(target);
    }
  }

  private void closeChannels() throws IOException {
    lock = null;
    while (!channels.isEmpty()) {
      channels.remove(channels.size() - 1).close();
    }
  }

  /** Deletes it, unless it has become the target. */
  @Override
  public void close() throws IOException {
    try {
      if (lock != null) {
        AtomicFiles.delete(path);
      }
    } finally {
      try {
        closeChannels();
      } finally {
        OPEN.remove(key, this);
        closed.complete(true);
      }
    }
  }
}
