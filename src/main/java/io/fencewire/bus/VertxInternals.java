package io.fencewire.bus;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.internal.logging.Logger;
import io.vertx.core.internal.logging.LoggerFactory;
import io.vertx.core.spi.cluster.ClusterManager;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Our calls of {@code io.vertx.core.internal}, except for sockets. That API may change in any
 * Vert.x release, so use only what every 5.x has.
 */
public final class VertxInternals {
  /** The bus's consumers by address; null on the module path, or if a Vert.x release has moved them. */
  private static final @Nullable Field CONSUMERS = findConsumers();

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
        .computeIfAbsent(
            DETACHED_KEY,
            none -> ((VertxInternal) context.owner())
                .contextBuilder()
                .withEventLoop(((ContextInternal) context).nettyEventLoop())
                .build());
  }

  static @Nullable EventLoop eventLoop(Context context) {
    return ((ContextInternal) context).nettyEventLoop();
  }

  /** The number of event loops. */
  public static int loopCount(Vertx vertx) {
    return loopList(vertx).size();
  }

  /** The index of a context's event loop; -1 if it is none of its Vert.x. */
  public static int loopIndex(Context context) {
    return loopList(context.owner()).indexOf(((ContextInternal) context).nettyEventLoop());
  }

  /** A context of the same verticle, on the event loop with this index. The index wraps around. */
  public static Context onLoop(Context context, int index) {
    List<EventLoop> loops = loopList(context.owner());
    return ((ContextInternal) context)
        .toBuilder().withEventLoop(loops.get(index % loops.size())).build();
  }

  private static List<EventLoop> loopList(Vertx vertx) {
    List<EventLoop> loops = new ArrayList<>();
    eventLoops(vertx).forEach(loop -> loops.add((EventLoop) loop));
    return loops;
  }

  /**
   * False if an address certainly has no consumer in this JVM. Vert.x has no call for that, and a failed
   * request costs a reply consumer, a timer and an exception.
   */
  static boolean mayHaveConsumer(Vertx vertx, String address) {
    EventBus bus = vertx.eventBus();
    try {
      return CONSUMERS == null
          || !CONSUMERS.getDeclaringClass().isInstance(bus)
          || !(CONSUMERS.get(bus) instanceof Map<?, ?> consumers)
          || consumers.containsKey(address);
    } catch (IllegalAccessException unknown) {
      return true;
    }
  }

  private static @Nullable Field findConsumers() {
    try {
      Field field =
          Class.forName("io.vertx.core.eventbus.impl.EventBusImpl").getDeclaredField("handlerMap");
      return field.trySetAccessible() ? field : null;
    } catch (ReflectiveOperationException otherVersion) {
      return null;
    }
  }

  /** Whether its event loops take no more tasks. */
  public static boolean isClosed(Vertx vertx) {
    return eventLoops(vertx).isShuttingDown();
  }

  static EventLoopGroup eventLoops(Vertx vertx) {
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
