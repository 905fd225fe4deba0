package io.fencewire.storage.file;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/** The directory of the journal, offset and table files. The methods block. */
public interface StorageDirectory extends FileStore, Closeable {
  /** Locks a directory, and creates it if it is missing. Fails if another node uses it. */
  static StorageDirectory folder(Path path) throws IOException {
    return new FileSystemDirectory(path);
  }

  /** Opens a directory without a lock. Every write fails. */
  static StorageDirectory readOnly(Path path) {
    return new ReadOnlyDirectory(path);
  }

  /** Whether a running node has locked this directory. It changes no file. */
  static boolean isInUse(Path path) throws IOException {
    return FileSystemDirectory.isLocked(path);
  }

  /** Creates a file that is written sequentially. It replaces any file of that name. */
  Output create(String name) throws IOException;

  /** Writes a short file without fsync. A power cut may lose it. */
  void write(String name, byte[] content) throws IOException;

  /** Opens a file for writes of any size in place. A write survives the end of the process. */
  Output update(String name) throws IOException;

  @Override
  default byte[] readAll(String name) throws IOException {
    try (Input file = open(name)) {
      byte[] content = new byte[Math.toIntExact(file.size())];
      ByteBuffer rest = ByteBuffer.wrap(content);
      while (rest.hasRemaining()) {
        if (file.read(rest, rest.position()) < 0) {
          throw new EOFException(name + " was truncated while it was read");
        }
      }
      return content;
    }
  }

  @Override
  default long size(String name) throws IOException {
    try (Input file = open(name)) {
      return file.size();
    }
  }

  /** Opens a file for reading. */
  Input open(String name) throws IOException;

  /** Renames a file atomically, over any file of that name. */
  @Override
  void rename(String name, String other) throws IOException;

  /** Fsyncs the directory, so that file names survive a power cut. */
  void fsyncDirectory() throws IOException;

  /** A file that grows at its end. */
  interface Output extends Closeable {
    /** The block size. The offset and length of each write are multiples of it. */
    int block();

    /** Writes at this offset, over any existing bytes. */
    void write(ByteBuffer bytes, long position) throws IOException;

    /** Truncates the file to this size. */
    void truncate(long size) throws IOException;

    /** Fsyncs the file, so that its content survives a power cut. */
    void fsync() throws IOException;
  }

  /** A file that is read. */
  interface Input extends Closeable {
    /** Reads some bytes at this offset; -1 at the end of the file. */
    int read(ByteBuffer into, long position) throws IOException;

    /** Reads this many bytes, or fewer at the end of the file, into a little-endian buffer. */
    default ByteBuffer readAt(long position, int length) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
      int count = 0;
      while (bytes.hasRemaining() && count >= 0) {
        count = read(bytes, position + bytes.position());
      }
      return bytes.flip();
    }

    long size() throws IOException;
  }
}
