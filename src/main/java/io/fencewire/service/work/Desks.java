package io.fencewire.service.work;

import io.fencewire.bus.Chooser;
import io.fencewire.bus.NodeBus;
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
final class Desks implements Chooser {
  private static final int SERVICES_MAX = 1_000;

  private final Context context;
  private final NodeBus bus;
  private final PeerId self;
  private final Map<Service, Desk> all = new BoundedMap<>(SERVICES_MAX, true);

  Desks(Context context, NodeBus bus, PeerId self) {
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
    Desk desk = of(service);
    desk.choose(without, tries, age, timeoutNanos, choice -> {
      Worker worker = choice.worker();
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
  private synchronized Desk of(Service service) {
    return all.computeIfAbsent(service, none -> new Desk(context, bus, none));
  }

  /** The desk of a service that applications have asked for; or null. */
  synchronized @Nullable Desk known(Service service) {
    return all.get(service);
  }

  synchronized List<Desk> list() {
    return List.copyOf(all.values());
  }
}
