package io.fencewire.storage.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.fencewire.common.AtomicFiles;
import io.fencewire.common.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A {@link StorageDirectory} on the file system. One node of one JVM locks it, and only the owner
 * can read its files.
 */
final class FileSystemDirectory implements StorageDirectory {
  private static final String LOCK = "lock";

  /**
   * Prefix of a system property for each locked directory. Closing a second channel to the lock
   * file would release the POSIX lock of the whole process, so none may be opened, by any class
   * loader.
   */
  private static final String IN_USE = "fencewire.folder-in-use.";

  /** A larger block size is a transfer size, as on NFS. Each fsync would rewrite that much. */
  private static final int DIRECT_BLOCK_MAX = 4_096;

  private final Path path;
  private final ReadOnlyDirectory reader;
  private final String property;
  private FileChannel lock;
  private boolean isClosed;

  /** Locks the directory, and creates it if it is missing. Fails if another node has the lock. */
  FileSystemDirectory(Path path) throws IOException {
    this.path = path;
    this.reader = new ReadOnlyDirectory(path);
    createFolder();
    this.property = IN_USE + path.toRealPath();
    if (System.getProperties().putIfAbsent(property, "true") != null) {
      throw inUse();
    }
    try {
      this.lock = take();
    } catch (IOException | RuntimeException problem) {
      System.clearProperty(property);
      throw problem;
    }
  }

  /** An existing directory keeps its mode: it may be shared, or belong to another user. */
  private void createFolder() throws IOException {
    if (!Files.isDirectory(path)) {
      Path parent = Objects.requireNonNullElse(path.toAbsolutePath().getParent(), path);
      if (!Files.isDirectory(parent)) {
        Files.createDirectories(parent);
      }
      PrivateFiles.createDirectories(path);
      AtomicFiles.syncDirectory(parent);
    }
  }

  private FileChannel take() throws IOException {
    FileChannel channel = channel(LOCK, CREATE, WRITE);
    @Nullable FileLock mine = null;
    try {
      mine = channel.tryLock();
    } catch (OverlappingFileLockException here) {
      // a node of this JVM has it under another path
    } finally {
      if (mine == null) {
        channel.close();
      }
    }
    if (mine == null) {
      throw inUse();
    }
    return channel;
  }

  static boolean isLocked(Path path) throws IOException {
    if (System.getProperty(IN_USE + path.toRealPath()) != null) {
      return true;
    }
    if (!Files.isRegularFile(path.resolve(LOCK))) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(path.resolve(LOCK), READ)) {
      return channel.tryLock(0, Long.MAX_VALUE, true) == null;
    } catch (OverlappingFileLockException here) {
      return true;
    }
  }

  private static IOException inUse() {
    return new IOException("it is locked by another node; each node needs its own directory");
  }

  private FileChannel channel(String name, OpenOption... options) throws IOException {
    if (!PrivateFiles.isPosix(path) && !name.equals(LOCK) && !has(name)) {
      PrivateFiles.createFile(path.resolve(name));
    }
    return FileChannel.open(
        path.resolve(name), Set.of(options), PrivateFiles.mode(path, "rw-------"));
  }

  private synchronized void recreateIfDeleted() throws IOException {
    if (isClosed) {
      throw new IOException("the node is closed");
    }
    if (!has(LOCK) || !lock.isOpen()) {
      lock.close();
      createFolder();
      lock = take();
    }
  }

  @Override
  public List<String> names() throws IOException {
    return reader.names();
  }

  @Override
  public Output create(String name) throws IOException {
    recreateIfDeleted();
    delete(name);
    try {
      long block = Files.getFileStore(path).getBlockSize();
      boolean isWindows = File.separatorChar == '\\'; // its JDK leaks a handle for each direct file
      if (block > 0 && block <= DIRECT_BLOCK_MAX && !isWindows) {
        return new Written(channel(name, CREATE, WRITE, directOption()), (int) block);
      }
    } catch (UnsupportedOperationException
        | IOException
        | ReflectiveOperationException noDirectIo) {
      // any other cause fails the next line too
    }
    return new Written(channel(name, CREATE, WRITE), 1);
  }

  /**
   * Looks the option up by its name, because a runtime may lack the module jdk.unsupported, and javac warns of any direct
   * use.
   */
  private static OpenOption directOption() throws ReflectiveOperationException {
    return (OpenOption)
        Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
  }

  @Override
  public void write(String name, byte[] content) throws IOException {
    try (Output out =
        new Written(channel(name, CREATE, WRITE, StandardOpenOption.TRUNCATE_EXISTING), 1)) {
      out.write(ByteBuffer.wrap(content), 0);
    }
  }

  @Override
  public void replace(String name, byte[] content) throws IOException {
    recreateIfDeleted();
    AtomicFiles.replace(path.resolve(name), content);
  }

  @Override
  public Output update(String name) throws IOException {
    return new InPlaceOutput(path.resolve(name));
  }

  @Override
  public long freeBytes() {
    try {
      return Files.getFileStore(path).getUsableSpace();
    } catch (IOException | UnsupportedOperationException unknown) {
      return Long.MAX_VALUE;
    }
  }

  /**
   * A file that uses direct I/O where possible. Its data is seldom read soon, and filling the page
   * cache would be the largest cost of a write.
   */
  private record Written(FileChannel channel, int block) implements Output {
    @Override
    public void write(ByteBuffer bytes, long position) throws IOException {
      long at = position;
      while (bytes.hasRemaining()) {
        at += channel.write(bytes, at);
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      channel.truncate(size);
    }

    @Override
    public void fsync() throws IOException {
      channel.force(false);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }

  @Override
  public Input open(String name) throws IOException {
    return reader.open(name);
  }

  @Override
  public void rename(String name, String other) throws IOException {
    AtomicFiles.rename(path.resolve(name), path.resolve(other));
  }

  @Override
  public void delete(String name) throws IOException {
    AtomicFiles.delete(path.resolve(name));
  }

  @Override
  public boolean has(String name) {
    return reader.has(name);
  }

  @Override
  public void fsyncDirectory() throws IOException {
    AtomicFiles.syncDirectory(path);
  }

  @Override
  public synchronized void close() throws IOException {
    if (!isClosed) {
      isClosed = true;
      try {
        lock.close();
      } finally {
        System.clearProperty(property);
      }
    }
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
