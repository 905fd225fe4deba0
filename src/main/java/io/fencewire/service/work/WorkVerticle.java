package io.fencewire.service.work;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.WorkerSelector;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DirectMessage.Choose;
import io.fencewire.bus.message.DirectMessage.Chosen;
import io.fencewire.bus.message.DirectMessage.Done;
import io.fencewire.bus.message.DirectMessage.Provides;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.Message;
import java.util.Map;

/**
 * Opens the {@link DispatcherRegistry} of a node for applications in this JVM, and answers on the bus for those
 * in JVMs in which the node does not run.
 */
public final class WorkVerticle extends VerticleBase {
  private static final int GIVEN_MAX = 65_536;

  /** An application that has gone never says what became of its requests. */
  private static final long GONE_MILLIS = 5_000;

  private final String node;
  private final PeerId self;
  private final Map<Long, Given> given = new BoundedMap<>(GIVEN_MAX);
  private long count;

  /** A node for a request of another JVM, and until when that waits for an answer. */
  private record Given(WorkerSelector.Choice choice, long until) {}

  @SuppressWarnings("NullAway.Init") // set by start()
  private DispatcherRegistry desks;

  @SuppressWarnings("NullAway.Init")
  private NodeBus bus;

  /** For the node with this name and identity. */
  public WorkVerticle(String node, PeerId self) {
    this.node = node;
    this.self = self;
  }

  @Override
  public Future<?> start() {
    bus = new NodeBus(vertx, node);
    desks = new DispatcherRegistry(context, bus, self);
    WorkerSelector.all(vertx).put(node, desks);
    vertx.setPeriodic(GONE_MILLIS, due -> forgetGone());
    return Future.all(
        bus.onEvent(this::noteStop).completion(),
        bus.listen(bus.addresses().work(), Choose.class, this::choose).completion(),
        bus.listen(bus.addresses().work(bus.jvm()), this::heard).completion());
  }

  @Override
  public Future<?> stop() {
    WorkerSelector.all(vertx).remove(node);
    return Future.succeededFuture();
  }

  private void heard(Message<BusRecord> message) {
    if (message.body() instanceof Provides found) {
      JobDispatcher desk = desks.known(found.service());
      if (desk != null) {
        desk.found(found.peer(), found.isSure());
      }
    } else if (message.body() instanceof Done done) {
      Given request = given.remove(done.number());
      if (request != null) {
        request.choice.ending().told(done.failure(), done.way(), done.isHandedBack());
      }
    } else if (message.body() instanceof RoleQuestion) {
      NodeBus.answer(message, figures());
    }
  }

  /** A worker that stops between two jobs hands none back. */
  private void noteStop(PeerEvent event) {
    if (event instanceof PeerEvent.Disconnected ended
        && ended.reason() == CloseReason.SHUTDOWN
        && ended.origin() == CloseOrigin.PEER) {
      desks.list().forEach(desk -> desk.stopped(ended.connection().peer()));
    }
  }

  private void forgetGone() {
    long over = RuntimeEnvironment.of(vertx).nanoTime().getAsLong() - GONE_MILLIS * 1_000_000;
    given.values().removeIf(request -> {
      boolean isGone = over - request.until > 0;
      if (isGone) {
        request.choice.ending().told(Failure.NOT_SENT, 0, false);
      }
      return isGone;
    });
  }

  private RoleStats figures() {
    long[] sums = new long[5];
    for (JobDispatcher desk : desks.list()) {
      long[] figures = desk.figures();
      for (int i = 0; i < sums.length; i++) {
        sums[i] += figures[i];
      }
    }
    return new RoleStats(
        Map.of("open", sums[0], "waiting", sums[1]),
        Map.of("requests", sums[2], "redelivered", sums[3], "refused", sums[4]));
  }

  private void choose(Message<Choose> message) {
    Choose choose = message.body();
    desks.choose(
        choose.service(),
        choose.without(),
        choose.tries(),
        choose.age(),
        choose.timeoutNanos(),
        choice -> context.runOnContext(turn -> {
          if (choice.peer() != null) {
            given.put(
                ++count,
                new Given(
                    choice,
                    RuntimeEnvironment.of(vertx).nanoTime().getAsLong() + choose.timeoutNanos()));
          }
          NodeBus.answer(
              message,
              new Chosen(
                  bus.jvm(),
                  count,
                  choice.peer(),
                  choice.isHere(),
                  choice.slowMillis(),
                  choice.failure(),
                  choice.why(),
                  choice.isRestarting()));
        }));
  }
}
