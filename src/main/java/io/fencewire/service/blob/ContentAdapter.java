package io.fencewire.service.blob;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.journal.ContentIndex.ContentDemand;
import java.util.function.Predicate;

/** What the file service does for replication. It moves each call to the service's context. */
final class ContentAdapter implements ContentIndex.ContentPort {
  private final BlobContext node;
  private final BlobStore store;
  private final ReferenceTracker references;
  private final BlobKeeper keeper;

  ContentAdapter(
      BlobContext node, BlobStore store, ReferenceTracker references, BlobKeeper keeper) {
    this.node = node;
    this.store = store;
    this.references = references;
    this.keeper = keeper;
  }

  @Override
  public RangeSet ownFiles(Batch batch) {
    return references.ownFiles(batch);
  }

  @Override
  public boolean knowsAllOwnFiles() {
    return node.journal() != null || !node.bus().isClustered();
  }

  @Override
  public boolean takesUnnamedCopies(String topic) {
    return node.settings().takesUnnamedCopies(topic);
  }

  @Override
  public void fetch(ContentDemand demand) {
    node.bus().run(node.context(), () -> {
      if (!store.isClosed()) {
        keeper.fetch(demand);
      }
    });
  }

  @Override
  public void addHolder(PeerId holder, LogId log, RangeSet messages) {
    update(log, messages, entry -> entry.addHolder(holder));
  }

  @Override
  public void noteEvicted(LogId log, RangeSet messages) {
    update(log, messages, entry -> {
      boolean isNews = !entry.isEvictedElsewhere;
      entry.isEvictedElsewhere = true;
      return isNews;
    });
  }

  @Override
  public void giveUp(LogId log, RangeSet messages) {
    update(log, messages, entry -> {
      boolean isAwaited = node.awaitsSibling(entry);
      if (isAwaited) {
        entry.giveUp();
      }
      return isAwaited;
    });
  }

  /** Applies a change to the entries of these messages, and saves those for which it returns true. */
  private void update(LogId log, RangeSet messages, Predicate<BlobEntry> change) {
    node.bus()
        .run(
            node.context(),
            () -> messages.all().forEach((from, to) -> {
              for (long number = from; number <= to && !store.isClosed(); number++) {
                BlobEntry entry = store.find(new MessageId(log, number));
                if (entry != null && change.test(entry)) {
                  store.saveInBackground(entry);
                }
              }
            }));
  }
}
