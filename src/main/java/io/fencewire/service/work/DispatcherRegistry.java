package io.fencewire.service.work;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.WorkerSelector;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.vertx.core.Context;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The desks of one node in this JVM, for all its applications there. */
final class DispatcherRegistry implements WorkerSelector {
  private static final int SERVICES_MAX = 1_000;

  private final Context context;
  private final NodeBus bus;
  private final PeerId self;
  private final Map<Service, JobDispatcher> all = new BoundedMap<>(SERVICES_MAX, true);

  DispatcherRegistry(Context context, NodeBus bus, PeerId self) {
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
      Consumer<Choice> asker) {
    JobDispatcher desk = of(service);
    desk.choose(without, tries, age, timeoutNanos, choice -> {
      WorkerState worker = choice.worker();
      asker.accept(new Choice(
          worker == null ? null : worker.peer(),
          worker != null && self.equals(worker.peer()),
          choice.isRestarting(),
          choice.slowNanos() / 1_000_000,
          choice.failure(),
          choice.why(),
          (failure, way, isHandedBack) -> desk.ended(choice, failure, way, isHandedBack)));
    });
  }

  /** The first request opens a desk. */
  private synchronized JobDispatcher of(Service service) {
    return all.computeIfAbsent(service, none -> new JobDispatcher(context, bus, none));
  }

  /** The desk of a service that applications have asked for; or null. */
  synchronized @Nullable JobDispatcher known(Service service) {
    return all.get(service);
  }

  synchronized List<JobDispatcher> list() {
    return List.copyOf(all.values());
  }
}
