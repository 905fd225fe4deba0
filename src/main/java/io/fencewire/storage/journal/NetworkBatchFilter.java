package io.fencewire.storage.journal;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides whether a stored batch belongs to the node's network. Thread-safe. */
public final class NetworkBatchFilter {
  private static final int LOGS_MAX = 16_384;

  private final Bytes id;
  private final Predicate<Batch> verifier;
  private final Map<LogId, Boolean> verified = new BoundedMap<>(LOGS_MAX, true);

  /** For the network with this id. The verifier checks that a batch was signed for it. */
  public NetworkBatchFilter(Bytes id, Predicate<Batch> verifier) {
    this.id = id;
    this.verifier = verifier;
  }

  /** Accepts the batches of every network. */
  public static NetworkBatchFilter any() {
    return new NetworkBatchFilter(Bytes.EMPTY, batch -> true);
  }

  /** The id that new files carry; empty for none. */
  public Bytes id() {
    return id;
  }

  /**
   * Whether a batch may be delivered.
   *
   * @param fileId the network that its file names; if null, one signature of each log decides
   */
  public synchronized boolean accepts(Batch batch, @Nullable Bytes fileId) {
    return fileId == null
        ? verified.computeIfAbsent(batch.log(), log -> verifier.test(batch))
        : id.size() == 0 || id.equals(fileId);
  }

  /** Whether its signature proves a batch intact. In a network without signatures, none does. */
  public boolean isSigned(Batch batch) {
    return !batch.signature().equals(Bytes.wrap(new byte[batch.signature().size()]))
        && verifier.test(batch);
  }
}
