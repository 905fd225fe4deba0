package io.fencewire.gossip;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets;
import io.fencewire.bus.RevocationRecorder;
import io.fencewire.bus.RevocationRecorder.RevokedRange;
import io.fencewire.bus.message.MemberMessage.Invalidated;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Tells the applications, in order, which messages are revoked and which are valid again. Each notice waits for the
 * {@link RevocationRecorder}. Use it from gossip's context.
 */
final class RevocationNotifier {
  /** The readers are loaded after gossip has started. */
  private static final long RETRY_MILLIS = 100;

  private final Context context;
  private final NodeBus bus;
  private final ArrayDeque<Notice> waiting = new ArrayDeque<>();
  private boolean isClosed;

  private record Notice(List<RevokedRange> revoked, Runnable report) {}

  RevocationNotifier(Context context, NodeBus bus) {
    this.context = context;
    this.bus = bus;
  }

  /** The start has found these on disk. Only the hub of a group reports them unasked. */
  void found(List<VoidRange> revoked) {
    if (!revoked.isEmpty()) {
      add(revoked, () -> {});
    }
  }

  void changed(List<VoidRange> revoked, List<LogRange> validAgain) {
    Invalidated notice =
        new Invalidated(revoked.stream().map(VoidRange::messages).toList(), validAgain);
    add(revoked, () -> bus.publish(bus.addresses().membership(), notice));
  }

  /** Whether the readers have recorded all revoked messages. */
  boolean isIdle() {
    return waiting.isEmpty();
  }

  private void add(List<VoidRange> revoked, Runnable report) {
    waiting.add(new Notice(
        revoked.stream()
            .map(one -> new RevokedRange(one.topic(), one.batches(), one.messages()))
            .toList(),
        report));
    if (waiting.size() == 1) {
      sendFirst();
    }
  }

  private void sendFirst() {
    if (isClosed || waiting.isEmpty()) {
      return;
    }
    if (ReaderOffsets.all(context.owner()).get(bus.addresses().node())
        instanceof RevocationRecorder readers) {
      Notice first = waiting.element();
      readers
          .recordRevoked(first.revoked, first.report)
          .onFailure(bus.reporter())
          .onComplete(end -> bus.run(context, () -> {
            waiting.remove();
            sendFirst();
          }));
    } else {
      context.owner().setTimer(RETRY_MILLIS, due -> sendFirst());
    }
  }

  /** The next start finds the rest on disk. */
  void close() {
    isClosed = true;
  }
}
