package io.fencewire.api.table;

import io.fencewire.api.client.DispatchQueue;
import io.fencewire.api.client.LogText;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listeners of a table. Each runs on the context that added it, and ends with its verticle. */
final class ChangeListeners<C> {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeListeners.class);

  private final NodeBus bus;
  private final String topic;
  private final Function<C, String> key;
  private final Context tableContext;
  private final List<Listener> all = new CopyOnWriteArrayList<>();

  ChangeListeners(NodeBus bus, Context tableContext, String topic, Function<C, String> key) {
    this.topic = topic;
    this.key = key;
    this.bus = bus;
    this.tableContext = tableContext;
  }

  /** Adds a listener, which first gets the present values. */
  void add(Consumer<C> consumer, Supplier<List<C>> present) {
    if (UndeployHook.reportIfLate()) {
      return;
    }
    Context context = Vertx.currentContext() == null
        ? bus.loops().avoidNodes(tableContext)
        : bus.loops().callerContext();
    Listener listener = new Listener(context, consumer);
    listener.hook.add();
    bus.run(tableContext, () -> {
      all.add(listener);
      listener.send(present.get());
    });
  }

  /** Sends changes to all. To be called on the table's context. */
  void send(Supplier<List<C>> changes) {
    if (!all.isEmpty()) {
      List<C> some = changes.get();
      all.forEach(listener -> listener.send(some));
    }
  }

  private final class Listener {
    private final Context context;
    private final UndeployHook hook;
    private final DispatchQueue<C> pending;
    private final ChangeBacklog<C> backlog = new ChangeBacklog<>(key);
    private boolean hasWarned;
    private volatile boolean over;

    private Listener(Context context, Consumer<C> consumer) {
      this.context = context;
      this.pending = new DispatchQueue<>(() -> !over, change -> handle(change, consumer));
      this.hook = new UndeployHook(context, () -> {
        over = true;
        all.remove(this);
        return Future.succeededFuture();
      });
    }

    private void send(List<C> changes) {
      if (over) {
        all.remove(this);
      } else if (!backlog.admit(changes)) {
        warnOnce();
      } else if (VertxInternals.inThread(context)) {
        dispatch(changes);
      } else {
        bus.run(context, () -> dispatch(changes));
      }
    }

    private void warnOnce() {
      if (!hasWarned) {
        hasWarned = true;
        LOG.warn(
            "a listener of the table of '{}' is {} changes behind; until it catches up, it gets only each key's last change",
            LogText.printable(topic),
            ChangeBacklog.QUEUED_MAX);
      }
    }

    private void handle(C change, Consumer<C> consumer) {
      pending.addAll(backlog.handled());
      VertxInternals.dispatch(context, change, consumer::accept);
    }

    private void dispatch(List<C> changes) {
      pending.addAll(changes);
      pending.drain();
    }
  }
}
