package io.fencewire.api.file;

import io.fencewire.bus.DiskExecutor;
import io.vertx.core.Future;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Reads a file, and fails if that changes meanwhile. Otherwise a mixture of two versions would be signed. */
public final class PathSource implements FileSource {
  private final DiskExecutor diskThreads;
  private final Path path;
  private @Nullable InputStream in;
  private @Nullable BasicFileAttributes before;
  private long position;

  public PathSource(DiskExecutor diskThreads, Path path) {
    this.diskThreads = diskThreads;
    this.path = path;
  }

  @Override
  public String name() {
    return Objects.toString(path.getFileName(), "");
  }

  private <T> Future<T> run(Callable<T> task) {
    return diskThreads
        .executeBlocking(task)
        .recover(problem -> Future.failedFuture(PathTarget.explained("read " + path, problem)));
  }

  @Override
  public Future<Long> open() {
    return run(() -> {
      before = Files.readAttributes(path, BasicFileAttributes.class);
      if (!before.isRegularFile()) {
        throw new IOException(
            before.isDirectory()
                ? "it is a directory; publish an archive of it"
                : "it is no regular file; publish a stream");
      }
      in = Files.newInputStream(path);
      return before.size();
    });
  }

  @Override
  public Future<byte[]> next() {
    return run(() -> {
      BasicFileAttributes first = Objects.requireNonNull(before);
      byte[] bytes = new byte[(int) Math.min(BLOCK_BYTES, first.size() - position)];
      boolean isShort =
          Objects.requireNonNull(in).readNBytes(bytes, 0, bytes.length) < bytes.length;
      position += bytes.length;
      if (isShort || (bytes.length == 0 && (in.read() >= 0 || hasChanged(first)))) {
        throw new IOException("it has changed while it was read; nothing is published");
      }
      return bytes;
    });
  }

  /** A file that was deleted or replaced by a rename is still whole in the open stream. */
  private boolean hasChanged(BasicFileAttributes first) throws IOException {
    try {
      BasicFileAttributes now = Files.readAttributes(path, BasicFileAttributes.class);
      return Objects.equals(now.fileKey(), first.fileKey())
          && !now.lastModifiedTime().equals(first.lastModifiedTime());
    } catch (NoSuchFileException deleted) {
      return false;
    }
  }

  @Override
  public Future<Void> close() {
    return run(() -> {
          if (in != null) {
            in.close();
          }
          return path;
        })
        .mapEmpty();
  }
}
