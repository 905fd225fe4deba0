package io.fencewire.storage.file;

import java.io.IOException;
import java.util.List;

/** A directory whose files are read and replaced whole. The methods block. */
public interface FileStore {
  /** The names of all files. */
  List<String> names() throws IOException;

  /** False only if the file is known to be missing. */
  boolean has(String name);

  /** Reads a whole file. */
  byte[] readAll(String name) throws IOException;

  /** Replaces a file atomically and durably. */
  void replace(String name, byte[] content) throws IOException;

  /** Deletes a file, if it is there. */
  void delete(String name) throws IOException;

  /** Renames a file, over any file of that name. A crash may leave both. */
  default void rename(String name, String other) throws IOException {
    replace(other, readAll(name));
    delete(name);
  }

  /** The size of a file. */
  default long size(String name) throws IOException {
    return readAll(name).length;
  }

  /** The free bytes of the volume; {@code Long.MAX_VALUE} if unknown. */
  default long freeBytes() {
    return Long.MAX_VALUE;
  }
}
