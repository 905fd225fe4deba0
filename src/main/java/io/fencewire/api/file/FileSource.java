package io.fencewire.api.file;

import io.vertx.core.Future;

/** Where the bytes of a published file come from. Each call must wait for the one before. */
public interface FileSource {
  /** The most bytes of one read from a path, and about those from a stream. */
  int BLOCK_BYTES = 480 * 1024;

  /** The name that the reference gets by default. */
  String name();

  /** Returns the size; 0 if it is unknown. */
  Future<Long> open();

  /** The next bytes; none at the end. */
  Future<byte[]> next();

  /** Fails a wait that might never end. */
  default void interrupt(Throwable cause) {}

  Future<Void> close();
}
