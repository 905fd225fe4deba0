package io.fencewire.bus;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.internal.deployment.DeploymentContext;
import io.vertx.core.internal.logging.Logger;
import io.vertx.core.internal.logging.LoggerFactory;
import io.vertx.core.spi.VertxThreadFactory;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.context.storage.ContextLocal;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.spi.transport.Transport;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Our calls of {@code io.vertx.core.internal}, except for sockets. That API may change in any
 * Vert.x release, so use only what every 5.x has.
 */
public final class VertxInternals {
  /** The bus's consumers by address; null on the module path, or if a Vert.x release has moved them. */
  private static final @Nullable Field CONSUMERS =
      findField("io.vertx.core.eventbus.impl.EventBusImpl", "handlerMap");

  /** Makes the threads of event loops; null in the same cases. */
  private static final @Nullable Field LOOP_THREADS =
      findField("io.vertx.core.impl.VertxImpl", "eventLoopThreadFactory");

  private static final Object DETACHED_KEY = new Object();

  private VertxInternals() {}

  /** A promise whose listeners run on this context. */
  public static <T> Promise<T> promise(Context context) {
    return ((ContextInternal) context).promise();
  }

  /** Whether the calling thread is the context's thread. */
  public static boolean inThread(Context context) {
    return ((ContextInternal) context).inThread();
  }

  /** Calls a handler now, with this as the current context, and reports what it throws. */
  public static <T> void dispatch(Context context, @Nullable T event, Handler<T> handler) {
    ((ContextInternal) context).dispatch(event, handler);
  }

  /** Passes a failure to the context's exception handler, or logs it if there is none. */
  public static void reportException(Context context, Throwable problem) {
    ((ContextInternal) context).reportException(problem);
  }

  /** {@link #reportException} as a handler. */
  public static Handler<Throwable> exceptionReporter(Context context) {
    return problem -> reportException(context, problem);
  }

  /** Sets a timer on this context, whichever context the caller is on. */
  static long setTimer(Context context, long millis, Handler<Long> handler) {
    return ((ContextInternal) context).setTimer(millis, handler);
  }

  /** Whether the context belongs to a verticle. */
  public static boolean isDeployment(Context context) {
    return ((ContextInternal) context).isDeployment();
  }

  /** The ids of the verticles that no other verticle has deployed. */
  static List<String> rootDeployments(Vertx vertx) {
    return ((VertxInternal) vertx)
        .deploymentManager().deployments().stream()
            .filter(one -> !one.isChild())
            .map(DeploymentContext::id)
            .toList();
  }

  /** Whether the context's verticle has stopped. Its callbacks may still run, but no new hook will. */
  public static boolean isUndeployed(Context context) {
    return context.deploymentID() != null
        && ((ContextInternal) context).closeFuture().isClosed();
  }

  /** The map behind {@link Context#get}, for atomic updates. */
  public static ConcurrentMap<Object, Object> contextData(Context context) {
    return ((ContextInternal) context).contextData();
  }

  /** Runs a hook when the context's verticle is undeployed. Vert.x holds the hook weakly. */
  @SuppressWarnings("deprecation") // its replacement is missing in Vert.x 5.0, which we support
  public static void addCloseHook(Context context, Closeable hook) {
    ((ContextInternal) context).addCloseHook(hook);
  }

  /** Runs a hook when Vert.x is closed. Vert.x holds the hook weakly. */
  static void addCloseHook(Vertx vertx, Closeable hook) {
    ((VertxInternal) vertx).addCloseHook(hook);
  }

  /** Runs the hooks of the context's verticle, once. They end its timers and consumers. */
  public static Future<Void> runCloseHooks(Context context) {
    return ((ContextInternal) context).closeFuture().close();
  }

  /** Removes a hook from a context. */
  public static void removeCloseHook(Context context, Closeable hook) {
    ((ContextInternal) context).removeCloseHook(hook);
  }

  static void removeCloseHook(Vertx vertx, Closeable hook) {
    ((VertxInternal) vertx).removeCloseHook(hook);
  }

  /** A context that belongs to no verticle, and so outlives the caller's. */
  public static Context createEventLoopContext(Vertx vertx) {
    return ((VertxInternal) vertx).createEventLoopContext();
  }

  /** The same, on the event loop of this context. Repeated calls return one instance. */
  public static Context detached(Context context) {
    return (Context) contextData(context)
        .computeIfAbsent(DETACHED_KEY, none -> detached(context.owner(), eventLoop(context)));
  }

  static Context detached(Vertx vertx, EventLoop loop) {
    Context context =
        ((VertxInternal) vertx).contextBuilder().withEventLoop(loop).build();
    contextData(context).put(DETACHED_KEY, context);
    return context;
  }

  static boolean isDetached(Context context) {
    return unwrap(context).equals(contextData(context).get(DETACHED_KEY));
  }

  /** A duplicate of the context without any local data. */
  public static Context duplicate(Context context) {
    return ((ContextInternal) context).unwrap().duplicate();
  }

  /** Gives a duplicate the local data of another context. Vert.x 5.0.0 lacks {@code duplicate(true)}. */
  public static Context copyLocals(Context from, Context to) {
    ((VertxInternal) from.owner()).contextLocals().forEach(local -> copyLocal(local, from, to));
    return to;
  }

  private static <T> void copyLocal(ContextLocal<T> local, Context from, Context to) {
    local.put(to, local.get(from));
  }

  /** The tracer of the context's Vert.x, or null. */
  @SuppressWarnings("unchecked") // its spans are only passed back to it
  public static @Nullable VertxTracer<Object, Object> tracer(Context context) {
    return ((ContextInternal) context).tracer();
  }

  /** The original of a duplicated context. */
  static Context unwrap(Context context) {
    return ((ContextInternal) context).unwrap();
  }

  /** Runs a call on this thread, with this as the current context. */
  public static <T> T callAs(Context context, Supplier<T> call) {
    if (context.equals(Vertx.currentContext())) {
      return call.get();
    }
    ContextInternal previous = ((ContextInternal) context).beginDispatch();
    try {
      return call.get();
    } finally {
      ((ContextInternal) context).endDispatch(previous);
    }
  }

  static EventLoop eventLoop(Context context) {
    return ((ContextInternal) context).nettyEventLoop();
  }

  /** A context of the same verticle, on this event loop. */
  static Context onLoop(Context context, EventLoop loop) {
    return ((ContextInternal) context).toBuilder().withEventLoop(loop).build();
  }

  /** An event loop outside the pool of this Vert.x. It ends with the pool. */
  static EventLoop newEventLoop(Vertx vertx, String name) {
    AtomicReference<EventLoop> loop = new AtomicReference<>();
    ThreadFactory threads =
        task -> newLoopThread(vertx, Objects.requireNonNull(loop.get()), task, name);
    EventLoopGroup group = ((VertxInternal) vertx)
        .transport()
        .eventLoopGroup(Transport.IO_EVENT_LOOP_GROUP, 1, threads, 50);
    loop.set(group.next());
    var _ = eventLoops(vertx).terminationFuture().addListener(ended -> {
      var _ = group.shutdownGracefully(0, 10, TimeUnit.SECONDS);
    });
    return group.next();
  }

  /** Only a thread from Vert.x's own factory has its options and its blocked-thread check. */
  private static Thread newLoopThread(Vertx vertx, EventLoop loop, Runnable task, String name) {
    if (read(LOOP_THREADS, vertx) instanceof ThreadFactory factory) {
      Thread thread = factory.newThread(task);
      thread.setName(name);
      return thread;
    }
    // Without a current context, Vert.x would take it for a plain thread, and call back on the
    // pool.
    return VertxThreadFactory.INSTANCE.newVertxThread(
        () -> dispatch(detached(vertx, loop), task, Runnable::run),
        name,
        false,
        0,
        TimeUnit.SECONDS);
  }

  static List<EventLoop> loopList(Vertx vertx) {
    List<EventLoop> loops = new ArrayList<>();
    for (EventExecutor loop : eventLoops(vertx)) {
      loops.add((EventLoop) loop);
    }
    return loops;
  }

  /**
   * False if an address certainly has no consumer in this JVM. Vert.x has no call for that, and a failed
   * request costs a reply consumer, a timer and an exception.
   */
  static boolean mayHaveConsumer(Vertx vertx, String address) {
    return !(read(CONSUMERS, vertx.eventBus()) instanceof Map<?, ?> consumers)
        || consumers.containsKey(address);
  }

  /** False if an address certainly has no more consumers than these, in any JVM. */
  public static boolean mayHaveMoreConsumers(Vertx vertx, String address, int known) {
    if (vertx.isClustered()
        || !(read(CONSUMERS, vertx.eventBus()) instanceof Map<?, ?> consumers)) {
      return true;
    }
    Object all = consumers.get(address);
    return all instanceof Iterable<?> each
        ? StreamSupport.stream(each.spliterator(), false).count() > known
        : all != null;
  }

  private static @Nullable Object read(@Nullable Field field, Object owner) {
    try {
      return field != null && field.getDeclaringClass().isInstance(owner) ? field.get(owner) : null;
    } catch (IllegalAccessException unknown) {
      return null;
    }
  }

  private static @Nullable Field findField(String type, String name) {
    try {
      Field field = Class.forName(type).getDeclaredField(name);
      return field.trySetAccessible() ? field : null;
    } catch (ReflectiveOperationException otherVersion) {
      return null;
    }
  }

  /** Whether its event loops take no more tasks. */
  public static boolean isClosed(Vertx vertx) {
    return eventLoops(vertx).isShuttingDown();
  }

  private static EventLoopGroup eventLoops(Vertx vertx) {
    return ((VertxInternal) vertx).nettyEventLoopGroup();
  }

  /** The cluster manager of a clustered Vert.x. */
  public static ClusterManager clusterManager(Vertx vertx) {
    return ((VertxInternal) vertx).clusterManager();
  }

  /** Wraps bytes without copying them. */
  public static Buffer buffer(ByteBuf bytes) {
    return BufferInternal.buffer(bytes);
  }

  /** Takes an array over without copying it. The buffer can grow like any other. */
  public static Buffer adopt(byte[] bytes) {
    return buffer(
        new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, bytes, Integer.MAX_VALUE) {});
  }

  /** The bytes of a buffer that nobody will change. Its own array, if that holds nothing else. */
  public static byte[] takeBytes(Buffer buffer) {
    ByteBuf bytes = ((BufferInternal) buffer).getByteBuf();
    return bytes.hasArray() && bytes.array().length == buffer.length()
        ? bytes.array()
        : buffer.getBytes();
  }

  /** A logger of the type that the Vert.x launcher takes. */
  public static Logger logger(Class<?> owner) {
    return LoggerFactory.getLogger(owner);
  }

  /** Describes a failure. One that was given as a text is that text, without Vert.x's wrapper class. */
  public static String describe(Throwable problem) {
    return problem
            .getClass()
            .getName()
            .matches("io\\.vertx\\..*\\.NoStackTrace(Throwable|Exception)")
        ? String.valueOf(problem.getMessage())
        : problem.toString();
  }
}
