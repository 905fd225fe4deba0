package io.fencewire.service.members;

import io.fencewire.common.AtomicFiles;
import io.fencewire.common.PrivateFiles;
import io.fencewire.storage.file.FileStore;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The files of a member or an owner. The methods block. */
public interface MembershipFolder extends FileStore {
  /** Null if there is no such file. */
  byte @Nullable [] read(String name) throws IOException;

  @Override
  default byte[] readAll(String name) throws IOException {
    byte[] content = read(name);
    if (content == null) {
      throw new NoSuchFileException(name);
    }
    return content;
  }

  @Override
  default boolean has(String name) {
    try {
      return read(name) != null;
    } catch (IOException unknown) {
      return true;
    }
  }

  /** A directory, which the first write creates. */
  static MembershipFolder at(Path path) {
    return new OnDisk(path);
  }

  /** For a node without a key file. */
  static MembershipFolder inMemory() {
    return new InMemory();
  }

  /** The JVMs of a node may share it. */
  record OnDisk(Path path) implements MembershipFolder {
    @Override
    public List<String> names() throws IOException {
      return Files.notExists(path) ? List.of() : StorageDirectory.readOnly(path).names();
    }

    @Override
    public boolean has(String name) {
      return !Files.notExists(path.resolve(name));
    }

    @Override
    public void rename(String name, String other) throws IOException {
      AtomicFiles.rename(path.resolve(name), path.resolve(other));
    }

    @Override
    public byte @Nullable [] read(String name) throws IOException {
      try {
        return Files.readAllBytes(path.resolve(name));
      } catch (NoSuchFileException missing) {
        return null;
      }
    }

    @Override
    public void replace(String name, byte[] content) throws IOException {
      if (!Files.isDirectory(path)) {
        PrivateFiles.createDirectories(path);
        AtomicFiles.syncDirectory(Objects.requireNonNull(path.toAbsolutePath().getParent()));
      }
      AtomicFiles.replaceShared(path.resolve(name), content);
    }

    @Override
    public void delete(String name) throws IOException {
      Files.deleteIfExists(path.resolve(name));
    }

    @Override
    public String toString() {
      return path.toString();
    }
  }

  /** Lasts as long as the object. */
  final class InMemory implements MembershipFolder {
    private final Map<String, byte[]> files = new ConcurrentHashMap<>();

    @Override
    public List<String> names() {
      return files.keySet().stream().sorted().toList();
    }

    @Override
    public byte @Nullable [] read(String name) {
      return files.get(name);
    }

    @Override
    public void replace(String name, byte[] content) {
      files.put(name, content);
    }

    @Override
    public void delete(String name) {
      files.remove(name);
    }

    @Override
    public String toString() {
      return "memory";
    }
  }
}
