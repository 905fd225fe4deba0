package io.fencewire.api.group;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.MemberMessage;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Passes the revoked messages that a hub has named to the listeners of an instance's node. Use it from the instance's context. */
final class GroupRevocationReceiver {
  private final NodeBus bus;
  private final Consumer<List<LogRange>> delegate;
  private RangeMap<LogId> published = new RangeMap<>();
  private @Nullable RangeMap<LogId> pending;
  private @Nullable MessageConsumer<?> repeats;

  /** The delegate gets only what is new. */
  GroupRevocationReceiver(NodeBus bus, Consumer<List<LogRange>> delegate) {
    this.bus = bus;
    this.delegate = delegate;
  }

  /** Takes the hub's whole list. */
  void received(List<LogRange> revoked) {
    RangeMap<LogId> next = RangeMap.of(revoked);
    pending = next;
    withdraw(published.without(next, LogRange::new));
  }

  /** A call has arrived after the last list. The hub delivers only valid messages, and its next list may come later. */
  void delivered(Stream<MessageId> ids) {
    if (pending != null || !published.isEmpty()) {
      List<LogRange> valid = ids.filter(id -> id.number() <= LogRange.NUMBER_MAX)
          .map(id -> new LogRange(id.log(), id.number(), id.number()))
          .toList();
      if (pending != null) {
        valid.forEach(pending::remove);
      }
      withdraw(valid.stream().filter(published::has).toList());
    }
  }

  private void withdraw(List<LogRange> validAgain) {
    if (!validAgain.isEmpty()) {
      validAgain.forEach(published::remove);
      bus.publish(
          bus.addresses().membership(), new MemberMessage.Invalidated(List.of(), validAgain));
    }
  }

  /** Publishes the list once no running call has one of its messages. Else an order could be cancelled, and then booked. */
  void tick(Stream<MessageId> running) {
    RangeMap<LogId> next = pending;
    if (next == null || running.anyMatch(id -> next.has(id.log(), id.number()))) {
      return;
    }
    pending = null;
    delegate.accept(next.without(published, LogRange::new));
    published = next;
    if (repeats == null) {
      repeats = bus.listen(bus.addresses().membership(), message -> {
        if (message.body() instanceof MemberMessage.AskInvalidated) {
          publish();
        }
      });
    }
    publish();
  }

  private void publish() {
    bus.publish(
        bus.addresses().membership(), new MemberMessage.Invalidated(published.list(LogRange::new)));
  }

  void close() {
    if (repeats != null) {
      bus.stop(repeats).onFailure(bus.reporter());
    }
  }
}
