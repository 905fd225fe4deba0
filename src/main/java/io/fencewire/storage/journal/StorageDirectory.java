package io.fencewire.storage.journal;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;

/** The folder of the journal, offset and table files. The methods block. */
public interface StorageDirectory extends Closeable {
  /** Locks a folder, and creates it if it is missing. Fails if another node uses it. */
  static StorageDirectory folder(Path path) throws IOException {
    return new FileSystemDirectory(path);
  }

  /** The names of all files. */
  List<String> names() throws IOException;

  /** A new file, which is written from its begin to its end. What had its name is gone. */
  Output create(String name) throws IOException;

  /** Writes a short file at once. A power cut may take it. */
  void write(String name, byte[] content) throws IOException;

  /** Replaces a file atomically and durably. */
  void replace(String name, byte[] content) throws IOException;

  /** Opens a file for writes of any size in place. A write survives the end of the process. */
  Output update(String name) throws IOException;

  /** Reads a whole file. */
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

  /** The free bytes of the volume; {@code Long.MAX_VALUE} if unknown. */
  default long freeBytes() {
    return Long.MAX_VALUE;
  }

  /** Opens a file for reading. */
  Input open(String name) throws IOException;

  /** Renames a file atomically, over any file of that name. */
  void rename(String name, String other) throws IOException;

  /** Deletes a file, if it is there. */
  void delete(String name) throws IOException;

  /** False only if the file is known to be missing. */
  boolean has(String name);

  /** From now on a power cut changes nothing about the names of files. */
  void forceNames() throws IOException;

  /** A file that grows at its end. */
  interface Output extends Closeable {
    /** What is written begins at a multiple of this, and is as long as one. */
    int block();

    /** Writes at this place, over what is there. */
    void write(ByteBuffer bytes, long position) throws IOException;

    /** Cuts off what is behind so many bytes. */
    void truncate(long size) throws IOException;

    /** From now on a power cut changes nothing about what was written. */
    void force() throws IOException;
  }

  /** A file that is read. */
  interface Input extends Closeable {
    /** Reads some bytes from a place on; -1 if there are none. */
    int read(ByteBuffer into, long position) throws IOException;

    /** Reads so many bytes, or fewer at the end of the file, into a little-endian buffer. */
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
