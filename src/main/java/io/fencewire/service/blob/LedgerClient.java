package io.fencewire.service.blob;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BlobMessage;
import io.fencewire.bus.message.BlobMessage.FileCopies;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Role;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.IntStream;

/** Asks gossip what the ledger and the refusing rules say of files. A JVM without a directory may have published through another JVM. */
final class LedgerClient {
  private static final long TIMEOUT_MILLIS = 10_000;

  private final BlobContext node;
  private final NodeBus bus;

  LedgerClient(BlobContext node) {
    this.node = node;
    this.bus = node.bus();
  }

  /** Those of these messages whose content must stay. */
  Future<List<Position>> backlog(List<Position> messages) {
    if (messages.isEmpty() || (node.journal() == null && !bus.isClustered())) {
      return Future.succeededFuture(List.of());
    }
    return askAll(new BlobMessage.AskBacklog(messages), BlobMessage.Backlog.class)
        .map(all -> all.isEmpty()
            ? messages
            : all.stream()
                .flatMap(one -> one.messages().stream())
                .toList()); // without an answer, nothing may go
  }

  /** Whether the readers of a refusing rule have handled a message that is removed. */
  Future<Boolean> isHandled(String topic, MessageId message) {
    return askHere(new BlobMessage.AskHandled(topic, message), BlobMessage.HandledState.class)
        .map(BlobMessage.HandledState::isHandled);
  }

  /** What other nodes have of these own files, in their order. */
  Future<List<FileCopies>> copiesOf(List<MessageId> files) {
    return files.isEmpty()
        ? Future.succeededFuture(List.of())
        : askAll(new BlobMessage.AskFileCopies(files), BlobMessage.FileCopyList.class)
            .map(all -> IntStream.range(0, files.size())
                .mapToObj(index -> all.isEmpty()
                    ? new FileCopies(0, true, 0, "no JVM of the node runs gossip")
                    : all.stream()
                        .map(one -> one.files().get(index))
                        .filter(one -> !one.equals(FileCopies.NONE))
                        .findFirst()
                        .orElse(FileCopies.NONE))
                .toList());
  }

  private <T extends BusRecord> Future<T> askHere(BusRecord question, Class<T> type) {
    return bus.askHere(bus.addresses().role(Role.GOSSIP), question, TIMEOUT_MILLIS, type);
  }

  private <T extends BusRecord> Future<List<T>> askAll(BusRecord question, Class<T> type) {
    if (node.journal() != null || !bus.isClustered()) {
      return askHere(question, type).map(List::of);
    }
    return Future.all(bus.members().stream()
            .map(jvm -> bus.ask(
                    new NodeBus.RemoteListener(jvm, bus.addresses().history(jvm)),
                    question,
                    TIMEOUT_MILLIS,
                    type)
                .map(List::of)
                .recover(problem -> NodeBus.isAbsence(problem)
                    ? Future.succeededFuture(List.of())
                    : Future.failedFuture(problem)))
            .toList())
        .map(all -> all.<List<T>>list().stream().flatMap(List::stream).toList());
  }
}
