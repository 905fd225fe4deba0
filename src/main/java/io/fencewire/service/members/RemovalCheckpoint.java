package io.fencewire.service.members;

import io.fencewire.api.OwnerOptions;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Saves what the first attempt at a removal finds, so that a repetition keeps nothing that a thief has published since. */
final class RemovalCheckpoint {
  private final Vertx vertx;
  private final OwnerStore store;
  private final List<PeerId> keys;
  private final OwnerOptions options;
  private final boolean isFirst;
  private final boolean wasSuspended;

  /** The attempt is stored together with the suspension of these entries. */
  RemovalCheckpoint(Vertx vertx, OwnerStore store, List<PeerId> entries, OwnerOptions options) {
    this.vertx = vertx;
    this.store = store;
    this.options = options;
    keys = entries.stream()
        .filter(key -> store.policy().stateOf(key) != MemberState.REMOVED)
        .toList();
    wasSuspended =
        keys.stream().anyMatch(key -> store.policy().stateOf(key) == MemberState.SUSPENDED);
    isFirst = store.history().beginRemoval(keys);
  }

  /** In the first attempt, reads the hubs and saves the result. */
  Future<Void> save(Supplier<Future<Boolean>> readHubs, Supplier<List<Bytes>> collected) {
    return (isFirst ? readHubs.get() : Future.succeededFuture(false)).compose(isRead -> {
      if (!isRead) {
        return Future.succeededFuture();
      }
      store.history().setCollected(keys, collected.get());
      return vertx
          .executeBlocking(() -> {
            store.saveHistory();
            return keys;
          })
          .mapEmpty();
    });
  }

  /** The digests to keep, given those that the replicas have now. */
  List<Bytes> choose(List<Bytes> present, Consumer<String> problems) {
    List<Bytes> saved = isFirst ? null : store.history().collected(keys).orElse(null);
    if (saved != null) {
      long later =
          present.stream().filter(Predicate.not(new HashSet<>(saved)::contains)).count();
      if (later > 0) {
        problems.accept(later + " batches were not at the hubs when the interrupted removal began");
      }
      return saved;
    }
    if (!isFirst && !present.isEmpty() && !options.isForce()) {
      throw new IllegalStateException(
          "an interrupted removal has not saved which of its " + present.size()
              + " batches are older. To keep all, force it. To choose among them, purge them, and list the held-back messages");
    }
    if (wasSuspended) {
      options
          .getWarningHandler()
          .handle(
              "the member was suspended, so its messages that have reached a replica since then stay valid. To choose among them, purge them, and list the held-back messages");
    }
    return present;
  }
}
