package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Issuer;
import org.jspecify.annotations.Nullable;

/** What a role's rights judge of a batch. The issuer is the invitation key in its certificate. */
public record BatchOrigin(PeerId author, @Nullable Issuer issuer, String topic) {
  /** That of a batch. */
  public static BatchOrigin of(Batch batch) {
    return new BatchOrigin(batch.log().author(), batch.issuer(), batch.topic());
  }

  /** Whether such batches are valid without a manifest. */
  public boolean isPermittedBy(Policy policy) {
    return policy.permits(author, issuer, topic);
  }
}
