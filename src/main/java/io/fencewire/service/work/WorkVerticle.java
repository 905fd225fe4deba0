package io.fencewire.service.work;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.UnresponsivePeers;
import io.fencewire.bus.WorkerSelector;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DirectMessage.Choose;
import io.fencewire.bus.message.DirectMessage.Chosen;
import io.fencewire.bus.message.DirectMessage.Done;
import io.fencewire.bus.message.DirectMessage.Provides;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleMessage.Responsiveness;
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
 * Offers a node's {@link DispatcherRegistry} to applications: directly in this JVM, and over the
 * event bus to JVMs that don't run the node.
 */
public final class WorkVerticle extends VerticleBase {
  private static final int ASSIGNMENTS_MAX = 65_536;

  /** The expiry of assignments. An application that has exited never reports their results. */
  private static final long EXPIRY_MILLIS = 5_000;

  private final String node;
  private final PeerId self;
  private final Map<Long, Assignment> assignments = new BoundedMap<>(ASSIGNMENTS_MAX);
  private final UnresponsivePeers unresponsive = new UnresponsivePeers();
  private long count;

  /** The worker assigned to another JVM's request, and that request's deadline. */
  private record Assignment(WorkerSelector.Choice choice, long until) {}

  @SuppressWarnings("NullAway.Init") // set by start()
  private DispatcherRegistry dispatchers;

  @SuppressWarnings("NullAway.Init")
  private NodeBus bus;

  /** Creates the verticle for the node with this name and identity. */
  public WorkVerticle(String node, PeerId self) {
    this.node = node;
    this.self = self;
  }

  @Override
  public Future<?> start() {
    bus = new NodeBus(vertx, node);
    dispatchers = new DispatcherRegistry(context, bus, self, unresponsive);
    WorkerSelector.all(vertx).put(node, dispatchers);
    vertx.setPeriodic(EXPIRY_MILLIS, due -> expireAssignments());
    return Future.all(
        bus.onEvent(this::onPeerEvent).completion(),
        bus.listen(
                bus.addresses().responsiveness(),
                Responsiveness.class,
                report -> update(report.body()))
            .completion(),
        bus.listen(bus.addresses().work(), Choose.class, this::choose).completion(),
        bus.listen(bus.addresses().work(bus.jvm()), this::received).completion());
  }

  @Override
  public Future<?> stop() {
    WorkerSelector.all(vertx).remove(node);
    dispatchers.close();
    return Future.succeededFuture();
  }

  private void received(Message<BusRecord> message) {
    if (message.body() instanceof Provides found) {
      JobDispatcher dispatcher = dispatchers.known(found.service());
      if (dispatcher != null) {
        dispatcher.found(found.peer(), found.isSure());
      }
    } else if (message.body() instanceof Done done) {
      Assignment request = assignments.remove(done.number());
      if (request != null) {
        request.choice.ending().told(done.failure(), done.way(), done.isHandedBack());
      }
    } else if (message.body() instanceof RoleQuestion) {
      NodeBus.answer(message, metrics());
    }
  }

  private void update(Responsiveness report) {
    unresponsive.update(report, RuntimeEnvironment.of(vertx).nanoTime().getAsLong());
    if (report.isResponsive()) {
      dispatchers
          .list()
          .forEach(dispatcher -> dispatcher.responds(report.connection().peer()));
    }
  }

  /** A worker that stops between two jobs hands none back. */
  private void onPeerEvent(PeerEvent event) {
    if (event instanceof PeerEvent.Disconnected ended) {
      unresponsive.remove(ended.connection());
    }
    if (event instanceof PeerEvent.Disconnected ended
        && ended.reason() == CloseReason.SHUTDOWN
        && ended.origin() == CloseOrigin.PEER) {
      dispatchers
          .list()
          .forEach(dispatcher -> dispatcher.stopped(ended.connection().peer()));
    }
  }

  private void expireAssignments() {
    long over = RuntimeEnvironment.of(vertx).nanoTime().getAsLong() - EXPIRY_MILLIS * 1_000_000;
    assignments.values().removeIf(request -> {
      boolean isExpired = over - request.until > 0;
      if (isExpired) {
        request.choice.ending().told(Failure.NOT_SENT, 0, false);
      }
      return isExpired;
    });
  }

  private RoleStats metrics() {
    long[] sums = new long[5];
    for (JobDispatcher dispatcher : dispatchers.list()) {
      long[] metrics = dispatcher.metrics();
      for (int i = 0; i < sums.length; i++) {
        sums[i] += metrics[i];
      }
    }
    return new RoleStats(
        Map.of("open", sums[0], "waiting", sums[1]),
        Map.of("requests", sums[2], "redelivered", sums[3], "refused", sums[4]));
  }

  private void choose(Message<Choose> message) {
    Choose choose = message.body();
    dispatchers.choose(
        choose.service(),
        choose.without(),
        choose.tries(),
        choose.age(),
        choose.timeoutNanos(),
        choice -> context.runOnContext(turn -> {
          if (choice.peer() != null) {
            assignments.put(
                ++count,
                new Assignment(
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
