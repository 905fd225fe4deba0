package io.fencewire.api.file;

import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Where the bytes of a fetched file go. Each call must wait for the one before. */
public interface FileTarget {
  Future<Void> open();

  /** Reads the free bytes of the open target's volume, and blocks for that. Empty for a stream. */
  default Optional<LongSupplier> freeBytes() {
    return Optional.empty();
  }

  Future<Void> write(byte[] bytes);

  /** All bytes are written. */
  Future<Void> commit();

  /** The fetch has failed. */
  Future<Void> discard();

  /** Fails a wait that might never end. */
  default void interrupt(Throwable cause) {}
}
