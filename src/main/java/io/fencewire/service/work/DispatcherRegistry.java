package io.fencewire.service.work;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.UnresponsivePeers;
import io.fencewire.bus.WorkerSelector;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.vertx.core.Context;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@link JobDispatcher}s of one node in this JVM, one per service, shared by all applications.
 */
final class DispatcherRegistry implements WorkerSelector {
  private static final int SERVICES_MAX = 1_000;

  private final Context context;
  private final NodeBus bus;
  private final PeerId self;
  private final UnresponsivePeers unresponsive;
  private final Map<Service, JobDispatcher> all = new BoundedMap<>(SERVICES_MAX, true);
  private volatile boolean isClosed;

  DispatcherRegistry(Context context, NodeBus bus, PeerId self, UnresponsivePeers unresponsive) {
    this.unresponsive = unresponsive;
    this.context = context;
    this.bus = bus;
    this.self = self;
  }

  @Override
  public void choose(
      Service service,
      Collection<PeerId> without,
      int tries,
      long age,
      long timeoutNanos,
      Caller caller) {
    JobDispatcher dispatcher = of(service);
    if (isClosed) {
      dispatcher.close(); // it may be new
    }
    dispatcher.choose(without, tries, age, timeoutNanos, caller::isCancelled, choice -> {
      WorkerState worker = choice.worker();
      caller.accept(new Choice(
          worker == null ? null : worker.peer(),
          worker != null && self.equals(worker.peer()),
          choice.isRestarting(),
          choice.slowNanos() / 1_000_000,
          choice.failure(),
          choice.why(),
          (failure, transitNanos, isHandedBack) ->
              dispatcher.ended(choice, failure, transitNanos, isHandedBack)));
    });
  }

  /** Fails the queued requests of all services, and all later ones. */
  void close() {
    isClosed = true;
    list().forEach(JobDispatcher::close);
  }

  /** The first request for a service creates its dispatcher. */
  private synchronized JobDispatcher of(Service service) {
    return all.computeIfAbsent(
        service, none -> new JobDispatcher(context, bus, none, unresponsive));
  }

  /** The dispatcher of a service; null if no application has used it. */
  synchronized @Nullable JobDispatcher known(Service service) {
    return all.get(service);
  }

  synchronized List<JobDispatcher> list() {
    return List.copyOf(all.values());
  }
}
