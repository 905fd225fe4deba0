package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.ServerCommand.Bye;
import io.fencewire.bus.message.ServerCommand.Hello;
import io.fencewire.bus.message.SyncMessage.AskStatus;
import io.fencewire.bus.message.SyncMessage.NodeStatus;
import io.fencewire.peer.Role;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Follows the sync status of one store of the node: that of this JVM, or else any. */
final class StatusListener implements Subscription {
  private static final long TIMEOUT_MILLIS = 5_000;

  private final NodeBus bus;
  private final Context context;
  private final Consumer<SyncStatus> listener;
  private final UndeployHook hook;
  private final MessageConsumer<NodeStatus> changes;
  private final MessageConsumer<BusRecord> instances;
  private @Nullable String jvm;
  private @Nullable SyncStatus last;
  private volatile boolean over;

  StatusListener(NodeBus bus, Context context, Consumer<SyncStatus> listener) {
    this.bus = bus;
    this.context = context;
    this.listener = listener;
    this.hook = new UndeployHook(context, () -> {
      over = true;
      return Future.succeededFuture();
    });
    this.changes =
        bus.listen(bus.addresses().syncStatus(), NodeStatus.class, message -> take(message.body()));
    this.instances = bus.listen(bus.addresses().servers(), message -> heard(message.body()));
  }

  /** Asks for the status once. */
  static Future<NodeStatus> ask(NodeBus bus) {
    return bus.askNear(
            bus.addresses().role(Role.GOSSIP), new AskStatus(), TIMEOUT_MILLIS, NodeStatus.class)
        .recover(problem -> Future.failedFuture(
            NodeBus.isAbsence(problem)
                ? new NodeNotRunningException("node '" + bus.addresses().node() + "' does not run")
                : new IllegalStateException(
                    "node '" + bus.addresses().node() + "' does not answer", problem)));
  }

  Subscription start() {
    hook.add();
    Future.all(changes.completion(), instances.completion())
        .onComplete(registered -> bus.run(context, () -> {
          if (registered.succeeded()) {
            findStore();
          } else if (!over) {
            VertxInternals.reportException(context, registered.cause());
          }
        }));
    return this;
  }

  /** After a failure, the next hello of a gossip instance retries. */
  private void findStore() {
    ask(bus).onSuccess(answer -> {
      if (!answer.jvm().equals(jvm)) { // else a change has overtaken the answer
        take(answer);
      }
    });
  }

  private void heard(BusRecord record) {
    if (record instanceof Hello hello && hello.instance().role() == Role.GOSSIP) {
      if (prefers(hello.instance().jvm())) {
        findStore();
      }
    } else if (record instanceof Bye bye
        && bye.instance().role() == Role.GOSSIP
        && bye.instance().jvm().equals(jvm)) {
      jvm = null;
      report(SyncStatus.ALONE);
    }
  }

  private boolean prefers(String other) {
    return !other.equals(jvm)
        && (jvm == null || other.equals(bus.jvm()) || !bus.members().contains(jvm));
  }

  private void take(NodeStatus change) {
    if (change.jvm().equals(jvm) || prefers(change.jvm())) {
      jvm = change.jvm();
      report(change.status());
    }
  }

  private void report(SyncStatus status) {
    if (!over && !status.equals(last)) {
      last = status;
      VertxInternals.dispatch(context, status, listener::accept);
    }
  }

  @Override
  public Future<Void> cancel() {
    over = true;
    hook.remove();
    return bus.stop(changes, instances);
  }
}
