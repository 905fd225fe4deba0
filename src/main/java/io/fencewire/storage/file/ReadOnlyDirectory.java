package io.fencewire.storage.file;

import static java.nio.file.StandardOpenOption.READ;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A directory on the file system that is only read, so it needs no lock. */
record ReadOnlyDirectory(Path path) implements StorageDirectory {
  @Override
  public List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Override
  public boolean has(String name) {
    return !Files.notExists(path.resolve(name));
  }

  @Override
  public Input open(String name) throws IOException {
    FileChannel channel = FileChannel.open(path.resolve(name), READ);
    return new Input() {
      @Override
      public int read(ByteBuffer into, long position) throws IOException {
        try {
          return channel.read(into, position);
        } catch (IOException problem) { // the system's error names no file
          throw new IOException(
              "can't read " + name + ": "
                  + Objects.requireNonNullElse(problem.getMessage(), problem),
              problem);
        }
      }

      @Override
      public long size() throws IOException {
        return channel.size();
      }

      @Override
      public void close() throws IOException {
        channel.close();
      }
    };
  }

  @Override
  public Output create(String name) throws IOException {
    throw refusal();
  }

  @Override
  public Output update(String name) throws IOException {
    throw refusal();
  }

  @Override
  public void write(String name, byte[] content) throws IOException {
    throw refusal();
  }

  @Override
  public void replace(String name, byte[] content) throws IOException {
    throw refusal();
  }

  @Override
  public void rename(String name, String other) throws IOException {
    throw refusal();
  }

  @Override
  public void delete(String name) throws IOException {
    throw refusal();
  }

  @Override
  public void fsyncDirectory() throws IOException {
    throw refusal();
  }

  private IOException refusal() {
    return new IOException(path + " is open for reading only");
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return path.toString();
  }
}
