package io.fencewire.bench.nats;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The application's work on a batch. A contender acknowledges the batch when the future completes. */
interface BatchHandler {
  CompletableFuture<?> handle(List<byte[]> bodies);
}
