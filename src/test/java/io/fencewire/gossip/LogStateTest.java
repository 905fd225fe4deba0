package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.journal.RetentionClass;
import java.lang.reflect.Field;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The size of a log's cached batches. */
class LogStateTest {
  @Test
  void theHeldSizeGrowsBeyondTwoGibibytes() throws ReflectiveOperationException {
    Batch batch = Batch.signed(
        Bytes.EMPTY,
        new LogId(PeerId.of(new byte[PeerId.SIZE]), 1),
        1,
        1,
        0,
        "orders",
        List.of(Bytes.EMPTY),
        digest -> Bytes.wrap(new byte[64]));
    LogState log = new LogState(batch, null, 0);
    Field heldBytes = LogState.class.getDeclaredField("heldBytes"); // real batches need that heap
    heldBytes.setAccessible(true);
    heldBytes.setInt(log, Integer.MAX_VALUE);

    log.accept(
        new CachedBatch(
            log, batch, 0, 0, List.of(), CachedBatch.Use.ALL, List.of(), RetentionClass.WANTED),
        0);

    assertThat(log.heldSize(0, 0).bytes()).isEqualTo((long) Integer.MAX_VALUE + batch.size());
  }
}
