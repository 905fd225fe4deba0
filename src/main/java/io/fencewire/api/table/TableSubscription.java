package io.fencewire.api.table;

import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.client.DispatchQueue;
import io.fencewire.api.client.ReadGuard;
import io.fencewire.api.subscription.SubscriptionClient;
import io.fencewire.bus.EventLoopBudget;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.CursorEvent.SummaryDue;
import io.fencewire.bus.message.CursorOptions.TableState;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.TableSummary;
import io.vertx.core.Context;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One table cursor. It delivers parts one at a time, even if the handler blocks on a virtual
 * thread.
 */
final class TableSubscription {
  private final SubscriptionClient feed;
  private final Context context;
  private final Consumer<Delivery.Part> handler;
  private final DispatchQueue<Delivery.Part> waiting;
  private volatile boolean over;

  /** Subscribes. To be called on the context. */
  TableSubscription(
      NodeBus bus,
      Context context,
      String topic,
      Supplier<TableState> state,
      Consumer<Delivery.Part> handler,
      Runnable onDetach,
      Consumer<PermissionDeniedException> onDenial) {
    RuntimeEnvironment environment = RuntimeEnvironment.of(context.owner());
    long id = environment.random().nextLong();
    this.context = context;
    this.handler = handler;
    this.feed = new SubscriptionClient(
        bus,
        context,
        id,
        attempt -> Subscribe.table(id, attempt, bus.jvm(), topic, state.get()),
        this::take,
        environment.nanoTime());
    this.waiting = new DispatchQueue<>(
        () -> !over,
        this::dispatch,
        handled -> EventLoopBudget.isSpent(context),
        rest -> EventLoopBudget.run(context, rest),
        feed::grantCredit);
    feed.onDetach(onDetach);
    feed.setGuard(new ReadGuard(bus, topic), onDenial);
    feed.begin();
  }

  private void take(List<Delivery.Part> parts) {
    waiting.addAll(parts);
    if (!waiting.isScheduled()) {
      waiting.drain();
    }
  }

  private void dispatch(Delivery.Part part) {
    feed.took(part.batch() == null ? 0 : part.batch().size());
    handler.accept(part);
  }

  void answer(SummaryDue due, TableSummary summary) {
    feed.answer(due, summary);
  }

  /** Subscribes again, with the present state. */
  void refresh() {
    waiting.clear();
    feed.resubscribe();
  }

  /** Unsubscribes. May be called on any thread. */
  void stop() {
    over = true;
    feed.end();
    feed.stop().onFailure(VertxInternals.exceptionReporter(context));
  }

  /** Its verticle is undeployed. */
  void abandon() {
    over = true;
    feed.abandon();
  }
}
