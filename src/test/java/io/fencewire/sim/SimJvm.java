package io.fencewire.sim;

import static io.fencewire.sim.SimVertx.handler;
import static io.fencewire.sim.SimVertx.proxy;

import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.common.SleepClock;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Timer;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.internal.ContextBuilder;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.SharedData;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a process: a Vert.x with several event loops, shared data and a cluster. What is not
 * simulated throws, so that a new use is noticed.
 */
final class SimJvm {
  static final long HEAP_BYTES = 1L << 30;

  long heapBytes = HEAP_BYTES;
  /** What the windows of its streams may grow by, as with a heap of 1 GiB. */
  static final long STREAM_BYTES = 64 << 20;

  private final World world;
  private final SimCluster cluster;
  private final String name;
  private long clockOffset;
  private final RuntimeEnvironment environment;
  private final AtomicLong streamBudget = new AtomicLong(STREAM_BYTES);
  private final EventBus bus;
  private final Vertx vertx = proxy(SimVertx.Simulated.class, this::invoke);
  private final SharedData sharedData = proxy(SharedData.class, this::invokeShared);
  private final Map<Actor, SimContext> contexts = new LinkedHashMap<>();
  private final Map<Long, Runnable> timerCancellers = new HashMap<>();
  private final Map<Object, Object> localMaps = new HashMap<>();
  private final List<Runnable> waitingForDisk = new ArrayList<>();
  private long timerIds;
  private boolean isDiskHung;
  private boolean isDead;
  boolean hasBootClock = true;

  SimJvm(World world, SimCluster cluster, String name, LongSupplier wallMillis) {
    this.world = world;
    this.cluster = cluster;
    this.name = name;
    this.clockOffset = world.choices().among(0, -7_000_000_000L, 86_400_000_000_000L);
    LongSupplier nanoTime = () -> world.now() + clockOffset;
    SleepClock sleeps = new SleepClock(
        nanoTime, wallMillis, () -> hasBootClock ? world.now() / 1_000_000 : SleepClock.UNKNOWN);
    this.environment =
        new RuntimeEnvironment(nanoTime, wallMillis, world.generator(), sleeps::sleptNanos);
    this.bus = cluster.join(this);
  }

  Vertx vertx() {
    return vertx;
  }

  RuntimeEnvironment environment() {
    return environment;
  }

  boolean isDead() {
    return isDead;
  }

  SimContext newContext(String role) {
    SimContext context = new SimContext(this, new Actor(world, name + "." + role, clockOffset));
    contexts.put(context.actor(), context);
    if (isDead) {
      context.actor().die();
    }
    return context;
  }

  /** The event loop whose turn it is. */
  SimContext current() {
    return Objects.requireNonNull(contexts.get(world.current()), "called outside of its JVM");
  }

  Set<Actor> actors() {
    return contexts.keySet();
  }

  void sleep(long nanos) {
    clockOffset -= nanos;
    actors().forEach(actor -> actor.sleep(nanos));
  }

  /** While the disk hangs, no task that uses it begins. Everything else goes on. */
  void hangDisk(boolean hangs) {
    isDiskHung = hangs;
    List<Runnable> waiting = List.copyOf(waitingForDisk);
    waitingForDisk.clear();
    waiting.forEach(this::whenDiskWorks);
  }

  boolean isDiskHung() {
    return isDiskHung;
  }

  /** Runs a step now, or when the disk works again. That need not be in a turn of this JVM. */
  void whenDiskWorks(Runnable step) {
    if (isDiskHung) {
      waitingForDisk.add(step);
    } else {
      step.run();
    }
  }

  void kill() {
    isDead = true;
    actors().forEach(Actor::die);
  }

  long setTimer(SimContext context, long millis, boolean repeats, Handler<Long> handler) {
    if (millis < 1) {
      throw new IllegalArgumentException("Vert.x refuses a timer of " + millis + " ms");
    }
    arm(++timerIds, context, Math.min(millis, Integer.MAX_VALUE), repeats, handler);
    return timerIds;
  }

  private void arm(
      long id, SimContext context, long millis, boolean repeats, Handler<Long> handler) {
    long timer = context.actor().setTimer(millis, due -> {
      timerCancellers.remove(id);
      if (!context.isUndeployed()) {
        if (repeats) {
          arm(id, context, millis, true, handler);
        }
        handler.handle(id);
      }
    });
    timerCancellers.put(id, () -> context.actor().cancelTimer(timer));
  }

  private boolean cancelTimer(long id) {
    Actor.checkTimerId(id);
    Runnable canceller = timerCancellers.remove(id);
    if (canceller != null) {
      canceller.run();
    }
    return canceller != null;
  }

  private Timer timer(long delay, TimeUnit unit) {
    Promise<Void> fired = current().promise();
    long id =
        setTimer(current(), Math.max(1, unit.toMillis(delay)), false, due -> fired.complete());
    return proxy(
        Timer.class,
        (self, method, args) -> method.getName().equals("cancel")
            ? (Object) (cancelTimer(id) && fired.tryFail("cancelled"))
            : method.invoke(fired.future(), args));
  }

  private @Nullable Object invoke(Object self, Method method, Object[] args) {
    return switch (method.getName()) {
      case "environment" -> environment;
      case "streamBudget" -> streamBudget;
      case "heapBytes" -> heapBytes;
      case "eventBus" -> bus;
      case "isClustered" -> cluster.isClustered();
      case "clusterManager" -> cluster.managerOf(this);
      case "sharedData" -> sharedData;
      case "nettyEventLoopGroup" -> SimVertx.LOOPS;
      case "getOrCreateContext" -> current().context();
      case "deployVerticle" -> current().deployChild((Deployable) args[0]);
      case "addCloseHook", "removeCloseHook" -> null; // it is undeployed or killed, never closed
      case "createEventLoopContext" -> newContext("loop").context();
      case "contextBuilder" ->
        proxy(
            ContextBuilder.class,
            (builder, step, ignored) ->
                step.getName().equals("build") ? newContext("loop").detached() : builder);
      case "setTimer" -> setTimer(current(), (Long) args[0], false, handler(args[1]));
      case "setPeriodic" -> setTimer(current(), (Long) args[0], true, handler(args[1]));
      case "cancelTimer" -> cancelTimer((Long) args[0]);
      case "timer" ->
        timer((Long) args[0], args.length == 1 ? TimeUnit.MILLISECONDS : (TimeUnit) args[1]);
      case "executeBlocking" ->
        current().executeBlocking((Callable<?>) args[0], args.length == 1 || (Boolean) args[1]);
      case "executeOnDisk" -> current().onDisk((Callable<?>) args[0], (Boolean) args[1]);
      case "createSharedWorkerExecutor" -> proxy(WorkerExecutor.class, this::invoke);
      case "close" -> Future.succeededFuture(); // of a worker executor
      default -> throw new UnsupportedOperationException("Vertx." + method.getName());
    };
  }

  private Object invokeShared(Object self, Method method, Object[] args) {
    return switch (method.getName()) {
      case "getLocalMap" -> localMaps.computeIfAbsent(args[0], none -> new OrderedLocalMap());
      case "getLockWithTimeout" -> cluster.lock(current(), (String) args[0], (Long) args[1]);
      case "withLocalLock" ->
        cluster
            .lock(current(), name + args[0], 10_000)
            .compose(lock ->
                ((Future<?>) ((Supplier<?>) args[1]).get()).andThen(done -> lock.release()));
      default -> throw new UnsupportedOperationException("SharedData." + method.getName());
    };
  }

  @Override
  public String toString() {
    return name;
  }

  /** Iterates in insertion order, over a copy: identity hashes must not decide a schedule. */
  static final class OrderedLocalMap extends LinkedHashMap<Object, Object>
      implements LocalMap<Object, Object> {
    private static final long serialVersionUID = 1;

    @Override
    public Set<Object> keySet() {
      return new LinkedHashSet<>(super.keySet());
    }

    @Override
    public boolean removeIfPresent(Object key, Object value) {
      return remove(key, value);
    }

    @Override
    public boolean replaceIfPresent(Object key, Object before, Object after) {
      return replace(key, before, after);
    }

    @Override
    public void close() {
      clear();
    }
  }
}
