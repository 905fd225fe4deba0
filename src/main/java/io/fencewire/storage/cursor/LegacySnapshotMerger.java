package io.fencewire.storage.cursor;

import io.fencewire.bus.message.CursorEvent.FromSnapshot;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.MergeSnapshot;
import io.fencewire.bus.message.SyncMessage.NoticeReceipt;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.storage.replica.FetchedBatchValidator;
import io.fencewire.storage.replica.GossipView;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.TableCoverage;
import io.fencewire.storage.replica.TopicCursor;
import io.fencewire.storage.replica.TopicIndex;
import java.util.List;
import java.util.function.Consumer;

/** Merges the table of a node of the second release. It has no name, and covers only its own batches. */
public final class LegacySnapshotMerger {
  private final ReplicaContext node;

  public LegacySnapshotMerger(ReplicaContext node) {
    this.node = node;
  }

  public void merge(MergeSnapshot snapshot, Consumer<SyncMessage> reply) {
    TopicIndex topic = node.store().findTopic(snapshot.topic());
    List<TableCoverage> tables = topic == null ? List.of() : topic.tables();
    if (!tables.stream().allMatch(TopicCursor::hasCredit)) {
      node.clock().task(() -> merge(snapshot, reply)).after(100);
      return;
    }
    List<AgedBatch> batches = snapshot.batches().stream()
        .filter(batch -> batch.topic().equals(snapshot.topic()) && !tables.isEmpty())
        .map(batch -> new AgedBatch(batch, 0))
        .toList();
    new FetchedBatchValidator(
            node.clock(),
            node.gossip(),
            snapshot.from(),
            batches,
            (one, validity) -> {
              Batch batch = one.batch();
              if (validity == GossipView.Validity.ACCEPTED) {
                LogIndex log = node.store().log(batch.topic(), batch.log(), batch.time());
                log.topic().tables().forEach(table -> table.merge(log, batch, FromSnapshot.WHOLE));
                node.store().touch(log);
              }
              return validity == GossipView.Validity.ACCEPTED
                  || validity == GossipView.Validity.REFUSED;
            },
            isWhole -> reply.accept(
                isWhole
                    ? new NoticeReceipt()
                    : new SyncFailure(
                        FailureKind.TEMPORARY, "a wrong signature, or the validator timed out")))
        .start();
  }
}
