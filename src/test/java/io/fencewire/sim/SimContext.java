package io.fencewire.sim;

import static io.fencewire.sim.SimVertx.handler;
import static io.fencewire.sim.SimVertx.proxy;

import io.fencewire.api.FileTransferException;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.options.ConfigurationException;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.impl.future.PromiseImpl;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One event loop of a {@link SimJvm}. Its tasks run in order, and interleave with other loops. */
final class SimContext {
  /** The message of an injected failure. Any other that is reported ends the schedule. */
  static final String INJECTED = "an injected failure";

  private final SimJvm jvm;
  private final Actor actor;
  private final World world;
  private final ContextInternal context = proxy(ContextInternal.class, this::invoke);
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final Set<Closeable> closeHooks = new LinkedHashSet<>();
  private final CloseFuture closeFuture = new CloseFuture();
  private final List<Deployable> children = new ArrayList<>();
  private final ConcurrentMap<Object, Object> data = new ConcurrentHashMap<>();
  private long orderedWorkEndsAt;
  private boolean isScheduled;
  private boolean isUndeployed;
  private boolean isDetached;

  SimContext(SimJvm jvm, Actor actor) {
    this.jvm = jvm;
    this.actor = actor;
    this.world = actor.world();
  }

  SimJvm jvm() {
    return jvm;
  }

  Actor actor() {
    return actor;
  }

  Context context() {
    return context;
  }

  /** As a context that other contexts dispatch to. */
  Context detached() {
    isDetached = true;
    return context;
  }

  boolean isUndeployed() {
    return isUndeployed;
  }

  <T> Promise<T> promise() {
    return new PromiseImpl<>(context);
  }

  /** Runs a task in a later turn. */
  void post(Runnable task) {
    tasks.add(task);
    if (!isScheduled) {
      isScheduled = true;
      world.at(world.now() + world.choices().among(10_000, 40_000, 300_000), actor, this::drain);
    }
  }

  private void drain() {
    isScheduled = false;
    for (int left = tasks.size(); left > 0 && !actor.isDead(); left--) {
      tasks.remove().run();
    }
  }

  /** Runs blocking work later, in one step. Its result takes some more time. */
  <T> Future<T> executeBlocking(Callable<T> work, boolean isOrdered) {
    Promise<T> promise = promise();
    begin(work, isOrdered, promise);
    return promise.future();
  }

  /** The same for file I/O, which waits while the disk hangs. */
  <T> Future<T> onDisk(Callable<T> work, boolean isOrdered) {
    Promise<T> promise = promise();
    jvm.whenDiskWorks(() -> begin(work, isOrdered, promise));
    return promise.future();
  }

  private <T> void begin(Callable<T> work, boolean isOrdered, Promise<T> promise) {
    long beginsAt = Math.max(world.now(), isOrdered ? orderedWorkEndsAt : 0) + workNanos();
    long endsAt = beginsAt + workNanos();
    if (isOrdered) {
      orderedWorkEndsAt = endsAt;
    }
    world.at(beginsAt, actor, () -> {
      Future<T> result = attempt(work);
      world.at(Math.max(endsAt, world.now() + 1), actor, () -> promise.handle(result));
    });
  }

  private long workNanos() {
    return world.choices().among(50_000, 500_000, 8_000_000);
  }

  /** An unchecked exception is a bug, and ends the schedule; except the refusal of a stopped node, or of a start. */
  private <T> Future<T> attempt(Callable<T> work) {
    try {
      return Future.succeededFuture(work.call());
    } catch (RuntimeException bug) {
      if (!String.valueOf(bug.getMessage()).matches("(the node|node '.*') has stopped")
          && !(bug instanceof ConfigurationException)) {
        throw bug;
      }
      return Future.failedFuture(bug);
    } catch (Exception problem) {
      world.note(700, () -> actor + ": " + problem);
      return Future.failedFuture(problem);
    }
  }

  /** Deploys a verticle as a child of this one. It shares the event loop. */
  Future<String> deployChild(Deployable child) {
    children.add(child);
    return attempt(() -> child.deploy(context)).compose(started -> started.map("child"));
  }

  /** Undeploys the children, and runs the close hooks. Then timers and consumers end. */
  Future<?> undeploy() {
    return Future.join(children.stream()
            .map(child -> attempt(() -> child.undeploy(context)).compose(Future::mapEmpty))
            .toList())
        .compose(stopped -> close());
  }

  private Future<?> close() {
    closeFuture.close();
    List<Future<Void>> closed = List.copyOf(closeHooks).stream()
        .map(hook -> Future.<Void>future(hook::close))
        .toList();
    return Future.join(closed).onComplete(done -> isUndeployed = true);
  }

  @SuppressWarnings("ReferenceEquality") // only the same instance counts
  private @Nullable Object invoke(Object self, Method method, Object[] args) throws Throwable {
    return switch (method.getName()) {
      case "isRunningOnContext", "inThread" -> world.current() == actor;
      case "beginDispatch", "endDispatch", "tracer" -> null;
      case "unwrap", "duplicate" -> self;
      case "equals" -> self == args[0];
      case "owner" -> jvm.vertx();
      case "promise" -> promise();
      case "isDeployment", "isEventLoopContext" -> true;
      case "deploymentID" -> actor.toString();
      case "closeFuture" -> closeFuture;
      case "isWorkerContext" -> false;
      case "contextData" -> data;
      case "exceptionHandler" ->
        (Handler<Throwable>) problem -> {}; // so failures come to reportException
      case "runOnContext" -> {
        post(() -> handler(args[0]).handle(null));
        yield null;
      }
      case "execute" -> {
        post((Runnable) args[0]);
        yield null;
      }
      case "reportException" -> {
        String message = String.valueOf(((Throwable) args[0]).getMessage());
        boolean isFailedAttempt = message.matches(
                "reader .* has not handled .*|(the reader|instance \\w+) has crashed .*")
            || message.matches(
                "(" + INJECTED + "|the handler has not finished .*) \\(instance \\w+\\)");
        // A configured group has no exception handler, so it logs that its hub has lost a right.
        boolean isDeniedGroup =
            args[0] instanceof PermissionDeniedException && actor.toString().endsWith("GroupHub");
        // An application is told of content that is gone, and of offsets that a full disk has not
        // saved.
        boolean isForApplication = actor.toString().endsWith(".app")
            && (args[0] instanceof FileTransferException transfer
                ? transfer.reason() == FileTransferException.Reason.NOT_FOUND
                : message.equals("No space left on device"));
        if (!INJECTED.equals(message) && !isFailedAttempt && !isDeniedGroup && !isForApplication) {
          world.fail("crash", actor + ": " + Actor.describe((Throwable) args[0]));
        }
        yield null;
      }
      case "setTimer" -> jvm.setTimer(this, (Long) args[0], false, handler(args[1]));
      case "setPeriodic" -> jvm.setTimer(this, (Long) args[0], true, handler(args[1]));
      case "executeBlocking" ->
        executeBlocking((Callable<?>) args[0], args.length == 1 || (Boolean) args[1]);
      case "addCloseHook" -> closeHooks.add((Closeable) args[0]);
      case "removeCloseHook" -> closeHooks.remove((Closeable) args[0]);
      case "nettyEventLoop" -> timeoutScheduler();
      case "dispatch" -> {
        if (isDetached && world.current() != actor) { // a turn can't change its actor
          post(() -> handler(args[1]).handle(args[0]));
          yield null;
        }
        yield InvocationHandler.invokeDefault(self, method, args);
      }
      case "get", "put", "succeededFuture", "failedFuture" ->
        InvocationHandler.invokeDefault(self, method, args);
      default -> throw new UnsupportedOperationException("Context." + method.getName());
    };
  }

  /** {@link Future#timeout} schedules a task, and may cancel it. */
  private EventLoop timeoutScheduler() {
    return proxy(EventLoop.class, (loop, schedule, args) -> {
      long timer = actor.setTimer(
          ((TimeUnit) args[2]).toMillis((Long) args[1]), due -> ((Runnable) args[0]).run());
      return proxy(ScheduledFuture.class, (task, cancel, ignored) -> actor.cancelTimer(timer));
    });
  }
}
