package io.fencewire.service.blob;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.journal.RetentionRule;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the file service knows of its node.
 *
 * @param kind as it is configured; read rights may make it an edge node
 * @param network the id that its batches are signed for
 */
public record BlobSettings(
    String node,
    PeerId self,
    NodeKind kind,
    boolean isGateway,
    Bytes network,
    JournalOptions storage) {
  private static final long RESERVE_MAX = 256L << 20;

  /** The free bytes of the volume that files must leave, so that messages can still be stored. */
  long reserveBytes() {
    return Math.min(RESERVE_MAX, storage.keepBytes() / 4);
  }

  /** The retention time of a topic; {@code Long.MAX_VALUE} for no limit. */
  long keepMillis(String topic) {
    return storage.keepMillis(
        Objects.requireNonNullElse(storage.rules().retentionClass(topic), RetentionClass.WANTED));
  }

  /** The refusing rule of a topic; null if it has none. */
  @Nullable
  Backpressure backpressure(String topic) {
    RetentionClass retention = storage.rules().retentionClass(topic);
    RetentionRule rule = retention == null ? null : retention.rule();
    return rule == null ? null : rule.backpressure();
  }

  /** Whether an author that has not named this node can make it download a file. A device may be on a metered link, so it needs a rule. */
  boolean takesUnnamedCopies(String topic) {
    Backpressure refusing = backpressure(topic);
    return kind != NodeKind.EDGE
        || isGateway
        || (storage.rules().retentionClass(topic) != null
            && (refusing == null || !refusing.readers().isEmpty()));
  }

  /** Whether a gateway keeps this content of a device until a hub has it. */
  boolean keepsHeld(BlobId file) {
    Backpressure rule = backpressure(file.topic());
    return rule != null && !rule.isWorkQueue();
  }
}
