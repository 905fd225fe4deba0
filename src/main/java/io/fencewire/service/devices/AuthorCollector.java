package io.fencewire.service.devices;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Issuer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Collects each author's latest batch for the device list. It is on the path of every message, so it does no more. Thread-safe. */
public final class AuthorCollector {
  private final LongSupplier nanoTime;
  private Map<PeerId, Sighting> latest = new LinkedHashMap<>();

  /** A batch, and when it was published on the monotonic clock. */
  record Sighting(@Nullable Issuer issuer, String topic, long publishedMillis) {}

  public AuthorCollector(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** The store has a new batch, whose signature is verified. A late upload counts for the time of its publish. */
  public void added(Batch batch, long ageMillis) {
    // A batch with the highest age may be much older.
    if (batch.age() < Batch.AGE_MAX) {
      add(batch, ageMillis);
    }
  }

  synchronized void add(Batch batch, long ageMillis) {
    latest.merge(
        batch.log().author(),
        new Sighting(batch.issuer(), batch.topic(), nanoTime.getAsLong() / 1_000_000 - ageMillis),
        (known, next) -> next.publishedMillis >= known.publishedMillis ? next : known);
  }

  /** Those since the last call. */
  synchronized Map<PeerId, Sighting> take() {
    Map<PeerId, Sighting> taken = latest;
    latest = new LinkedHashMap<>();
    return taken;
  }
}
