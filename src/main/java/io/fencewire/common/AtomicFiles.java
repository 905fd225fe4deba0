package io.fencewire.common;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Replaces files so that a crash leaves the old content or the new one. The methods block. */
public final class AtomicFiles {
  /** The suffix of a file that is not complete yet. */
  public static final String TEMPORARY = ".tmp";

  private static final int BUSY_RETRIES = 40;
  private static final long BUSY_WAIT_NANOS = 50_000_000;

  interface FileChange {
    void run() throws IOException;
  }

  private AtomicFiles() {}

  /**
   * Writes a private temporary file, fsyncs it, renames it and fsyncs the directory. One
   * writer at a time for each file.
   */
  public static void replace(Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + TEMPORARY);
    delete(temporary);
    replaceThrough(temporary, file, content);
  }

  /** The same for concurrent writers; the last one wins. A crash may leave a temporary file. */
  public static void replaceShared(Path file, byte[] content) throws IOException {
    String name = file.getFileName() + "." + UUID.randomUUID() + TEMPORARY;
    replaceThrough(file.resolveSibling(name), file, content);
  }

  private static void replaceThrough(Path temporary, Path file, byte[] content) throws IOException {
    try {
      PrivateFiles.createFile(temporary);
      try (FileChannel channel = FileChannel.open(temporary, WRITE, LinkOption.NOFOLLOW_LINKS)) {
        ByteBuffer rest = ByteBuffer.wrap(content);
        while (rest.hasRemaining()) {
          channel.write(rest);
        }
        channel.force(true);
      }
      rename(temporary, file);
    } catch (IOException problem) {
      try {
        Files.deleteIfExists(temporary);
      } catch (IOException also) {
        problem.addSuppressed(also);
      }
      throw problem;
    }
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null) {
      syncDirectory(directory);
    }
  }

  /** Renames a file over the target: in one step, unless the file system has no such operation. */
  public static void rename(Path source, Path target) throws IOException {
    retryWhileBusy(target, () -> move(source, target));
    if (!PrivateFiles.isPosix(target) && Files.isRegularFile(target)) {
      // Windows can't fsync a directory. A file's fsync also commits its new name.
      try (FileChannel channel = FileChannel.open(target, WRITE)) {
        channel.force(true);
      } catch (FileSystemException notWritable) {
        // it is renamed, and the system commits that within seconds
      }
    }
  }

  /** Deletes a file if it exists. */
  public static void delete(Path file) throws IOException {
    retryWhileBusy(file, () -> Files.deleteIfExists(file));
  }

  /** Windows refuses to change a file while a backup or a virus scanner has it open. */
  static void retryWhileBusy(Path file, FileChange change) throws IOException {
    for (int retries = 0; ; retries++) {
      try {
        change.run();
        return;
      } catch (FileSystemException problem) {
        if (PrivateFiles.isPosix(file)
            || problem instanceof NoSuchFileException
            || Files.isDirectory(file)
            || retries == BUSY_RETRIES) {
          throw problem;
        }
        LockSupport.parkNanos(BUSY_WAIT_NANOS);
      }
    }
  }

  private static void move(Path source, Path target) throws IOException {
    try {
      Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    } catch (AtomicMoveNotSupportedException unionFileSystem) {
      Files.move(source, target, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** Fsyncs a directory, unless the system can't: Windows, and some network file systems. */
  public static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, READ)) {
      channel.force(true);
    } catch (AccessDeniedException | UnsupportedOperationException unsupported) {
      // a directory can't be opened here
    } catch (IOException problem) {
      if (!isUnsupported(problem)) {
        throw problem;
      }
    }
  }

  /** EINVAL, ENOTSUP, ENOSYS or EBADF. Java gives only the text of the error. */
  static boolean isUnsupported(IOException problem) {
    String text = String.valueOf(problem.getMessage()).toLowerCase(Locale.ROOT);
    return Stream.of("invalid argument", "not supported", "not implemented", "bad file")
            .anyMatch(text::contains)
        || equalsErrorOfNullDevice(problem);
  }

  /** The system translates its errors. The null device has no fsync, so it gives that error in the same language. */
  static boolean equalsErrorOfNullDevice(IOException problem) {
    try (FileChannel channel = FileChannel.open(Path.of("/dev/null"), READ)) {
      channel.force(true);
      return false;
    } catch (IOException sample) {
      return Objects.equals(sample.getMessage(), problem.getMessage());
    }
  }
}
