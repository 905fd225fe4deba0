package io.fencewire.sim;

import io.fencewire.bus.RuntimeEnvironment;
import io.netty.channel.EventLoopGroup;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.shareddata.SharedData;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/**
 * As much of Vert.x as the shells of the roles use, for one actor: timers on virtual time, turns of
 * its event loop, the simulated bus, blocking work on the simulated disk. Whatever else is used
 * throws, so that a new use is noticed.
 */
final class SimVertx {
  private static final long MILLI = 1_000_000L;
  private static final long SECOND = 1_000 * MILLI;

  static final EventLoopGroup LOOPS =
      proxy(EventLoopGroup.class, (proxy, method, args) -> switch (method.getName()) {
        case "isShuttingDown" -> false;
        case "iterator" -> Collections.emptyIterator(); // what is said is heard in order
        default -> throw new UnsupportedOperationException("EventLoopGroup." + method.getName());
      });

  private final Actor actor;
  private final SimDisk disk;
  private final Vertx vertx;
  private final Context context;

  SimVertx(Actor actor, SimBus bus, SimDisk disk) {
    this.actor = actor;
    this.disk = disk;
    RuntimeEnvironment environment = new RuntimeEnvironment(
        actor::nanoTime, actor::wallMillis, new SplittableRandom(actor.number()), () -> 0);
    AtomicLong streamBudget = new AtomicLong(SimJvm.STREAM_BYTES);
    SimBus.Port port = bus.portOf(actor);
    SharedData sharedData = // nothing is shared: each actor has its own Vert.x
        proxy(SharedData.class, (proxy, method, args) -> new SimJvm.OrderedLocalMap());
    this.vertx = proxy(Simulated.class, (proxy, method, args) -> switch (method.getName()) {
      case "environment" -> environment;
      case "streamBudget" -> streamBudget;
      case "heapBytes" -> SimJvm.HEAP_BYTES;
      case "eventBus" -> port;
      case "isClustered" -> false;
      case "sharedData" -> sharedData;
      case "nettyEventLoopGroup" -> LOOPS;
      case "setTimer" -> actor.setTimer((Long) args[0], handler(args[1]));
      case "cancelTimer" -> actor.cancelTimer((Long) args[0]);
      case "getOrCreateContext" -> context();
      case "executeBlocking", "executeOnDisk" -> work((Callable<?>) args[0]);
      case "createSharedWorkerExecutor" -> workers();
      default -> throw new UnsupportedOperationException("Vertx." + method.getName());
    });
    this.context = proxy(ContextInternal.class, (proxy, method, args) -> switch (method.getName()) {
      case "runOnContext" -> {
        Handler<Void> action = handler(args[0]);
        actor.runSoon(() -> action.handle(null));
        yield null;
      }
      case "owner" -> vertx;
      case "isDeployment", "isWorkerContext" -> false;
      case "deploymentID", "tracer" -> null;
      case "unwrap", "duplicate" -> proxy;
      case "inThread" -> true;
      case "promise" -> Promise.promise();
      case "reportException" -> throw (Throwable) args[0]; // and ends the schedule
      case "dispatch" -> {
        handler(args[args.length - 1])
            .handle(args.length > 1 ? args[0] : null); // what it throws ends the schedule
        yield null;
      }
      default -> throw new UnsupportedOperationException("Context." + method.getName());
    });
  }

  /** A Vert.x with simulated clocks and randomness. */
  interface Simulated extends VertxInternal, RuntimeEnvironment.Provider {}

  Context context() {
    return context;
  }

  /** Work off the event loop: done on the disk, and told in a later turn. */
  private Future<?> work(Callable<?> work) {
    Promise<Object> promise = Promise.promise();
    disk.perform(actor, work, promise);
    return promise.future();
  }

  /** What handshakes and the authors of messages have to prove; names are not looked up here. */
  private WorkerExecutor workers() {
    return proxy(WorkerExecutor.class, (proxy, method, args) -> switch (method.getName()) {
      case "executeBlocking" -> prove((Callable<?>) args[0]);
      case "close" -> Future.succeededFuture();
      default -> throw new UnsupportedOperationException("WorkerExecutor." + method.getName());
    });
  }

  /**
   * Now and then the threads are so busy that a handshake, or its connection, is over meanwhile.
   */
  private Future<?> prove(Callable<?> proof) throws Exception {
    Choices choices = actor.world().choices();
    long takes = actor.world().hasBusyThreads() && choices.oneIn(32)
        ? choices.among(SECOND, 3 * SECOND, 10 * SECOND)
        : choices.among(MILLI / 10, MILLI, 40 * MILLI);
    Promise<Object> promise = Promise.promise();
    Object result = proof.call();
    actor.world().at(actor.world().now() + takes, actor, () -> promise.complete(result));
    return promise.future();
  }

  @SuppressWarnings("unchecked")
  static <T> Handler<T> handler(Object argument) {
    return (Handler<T>) argument;
  }

  static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
