package io.fencewire.service.blob;

import io.fencewire.common.AtomicFiles;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;

/** Holds the content of a node without {@code storage.directory}, until it stops. The methods block. */
public final class TemporaryDirectory implements BlobVerticle.Scratch {
  private static final String PREFIX = "fencewire-files-";

  /** A directory is locked within this time after it was created. */
  private static final long LOCKED_MILLIS = 60_000;

  private final Path path;
  private final StorageDirectory disk;

  private TemporaryDirectory(Path path) throws IOException {
    this.path = path;
    this.disk = StorageDirectory.folder(path);
  }

  /** Creates one in the system's temporary directory, and deletes those that crashed nodes of this user have left there. */
  public static TemporaryDirectory create() throws IOException {
    Path own = Files.createTempDirectory(PREFIX);
    TemporaryDirectory created = new TemporaryDirectory(own);
    try (DirectoryStream<Path> others = Files.newDirectoryStream(
        Objects.requireNonNull(own.toAbsolutePath().getParent()), PREFIX + "*")) {
      for (Path other : others) {
        deleteIfAbandoned(other, own);
      }
    } catch (IOException | DirectoryIteratorException unlisted) {
      // A directory that can't be listed is cleaned by the system.
    }
    return created;
  }

  private static void deleteIfAbandoned(Path other, Path own) {
    try {
      if (Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
          && Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))
          && Files.getLastModifiedTime(other).toMillis()
              < Files.getLastModifiedTime(own).toMillis() - LOCKED_MILLIS
          && !StorageDirectory.isInUse(other)) {
        delete(other);
      }
    } catch (IOException raced) {
      // Another node is deleting it, or the next one will.
    }
  }

  private static void delete(Path directory) throws IOException {
    for (String name : StorageDirectory.readOnly(directory).names()) {
      AtomicFiles.delete(directory.resolve(name));
    }
    AtomicFiles.delete(directory);
  }

  @Override
  public StorageDirectory disk() {
    return disk;
  }

  @Override
  public void close() throws IOException {
    disk.close();
    delete(path);
  }
}
