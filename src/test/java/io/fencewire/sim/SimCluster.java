package io.fencewire.sim;

import static io.fencewire.sim.SimVertx.proxy;

import io.fencewire.bus.BusCodec;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.bus.message.Undecodable;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The event bus, the members and the locks of one node's JVMs. Some records between JVMs pass through
 * their codec. A dead JVM keeps its consumers and locks until it has left. The cluster never splits, but a JVM may lose its locks.
 */
final class SimCluster {
  private static final boolean TRACES_BUS = Boolean.getBoolean("sim.bus");

  private final World world;
  private final boolean isClustered;
  private final Map<SimJvm, ClusterManager> members = new LinkedHashMap<>();
  private final Map<String, List<Registration>> consumers = new HashMap<>();
  // The first of each queue holds the lock.
  private final Map<String, ArrayDeque<LockRequest>> locks = new LinkedHashMap<>();
  private final Map<String, MessageCodec<Object, Object>> codecs = new HashMap<>();
  private Predicate<Object> isHandled = request -> true;
  private Predicate<Object> isLost = record -> false;
  private long lastArrival;
  private int remoteRecords;

  private record Registration(SimContext context, Handler<Message<Object>> handler) {}

  private record LockRequest(SimContext context, Promise<Lock> granted) {}

  private record Request(SimContext context, Promise<Message<Object>> reply, long timer) {}

  SimCluster(World world, boolean isClustered) {
    this.world = world;
    this.isClustered = isClustered;
  }

  /** Other requests find no handler. */
  void handleOnly(Predicate<Object> requests) {
    isHandled = requests;
  }

  /** These records reach no other JVM. */
  void lose(Predicate<Object> records) {
    isLost = records;
  }

  boolean isClustered() {
    return isClustered;
  }

  /** Adds a member, and returns its event bus. */
  EventBus join(SimJvm jvm) {
    members.put(jvm, proxy(ClusterManager.class, (self, method, args) -> switch (method.getName()) {
      case "getNodeId" -> jvm.toString();
      case "getNodes" -> members.keySet().stream().map(SimJvm::toString).toList();
      case "getNodeInfo" -> null; // unanswered: no registration is lost, so none needs repair
      case "getRegistrations" -> findRegistrations((String) args[0], args[1]);
      default -> throw new UnsupportedOperationException("ClusterManager." + method.getName());
    }));
    return new Port(jvm);
  }

  @SuppressWarnings("unchecked")
  private @Nullable Object findRegistrations(String address, Object result) {
    ((Completable<List<RegistrationInfo>>) result)
        .succeed(consumers.getOrDefault(address, List.of()).stream()
            .map(one -> new RegistrationInfo(one.context.jvm().toString(), 0, false))
            .toList());
    return null;
  }

  ClusterManager managerOf(SimJvm jvm) {
    return Objects.requireNonNull(members.get(jvm));
  }

  void leave(SimJvm jvm) {
    members.remove(jvm);
    consumers.values().forEach(all -> all.removeIf(one -> one.context.jvm() == jvm));
    for (ArrayDeque<LockRequest> queue : locks.values()) {
      queue.removeIf(one -> one.context.jvm() == jvm);
      grant(queue);
    }
  }

  /** Others get the locks, and their holders are not told. So it is after a split. */
  void dropLocks() {
    for (ArrayDeque<LockRequest> queue : locks.values()) {
      queue.poll();
      grant(queue);
    }
  }

  Future<Lock> lock(SimContext context, String name, long timeoutMillis) {
    ArrayDeque<LockRequest> queue = locks.computeIfAbsent(name, none -> new ArrayDeque<>());
    LockRequest request = new LockRequest(context, context.promise());
    queue.add(request);
    grant(queue);
    context.actor().setTimer(timeoutMillis, due -> {
      if (!request.equals(queue.peek()) && queue.remove(request)) {
        request.granted.fail("Timed out waiting to get lock");
      }
    });
    return request.granted.future();
  }

  private static void grant(ArrayDeque<LockRequest> queue) {
    LockRequest first = queue.peek();
    if (first != null) {
      first.context.post(() -> first.granted.tryComplete(() -> {
        queue.remove(first);
        grant(queue);
      }));
    }
  }

  private void carry(SimJvm from, SimContext to, @Nullable Object body, Consumer<Object> arrival) {
    if (from.isDead()) {
      return;
    }
    if (TRACES_BUS) {
      world.note(701, () -> "    " + world.current() + " > " + to.actor() + ": " + body);
    }
    if (from == to.jvm()) {
      to.post(() -> arrival.accept(body));
    } else if (!isLost.test(body)) {
      Object copy =
          body instanceof BusRecord && ++remoteRecords % 8 == 0 ? throughCodec(body) : body;
      lastArrival =
          Math.max(lastArrival + 1, world.now() + world.choices().among(200_000, 3_000_000));
      world.after(lastArrival - world.now(), () -> to.post(() -> arrival.accept(copy)));
    }
  }

  private Object throughCodec(Object record) {
    MessageCodec<Object, Object> codec = Objects.requireNonNull(codecs.get(BusCodec.NAME));
    Buffer wire = Buffer.buffer();
    codec.encodeToWire(wire, record);
    Object copy = codec.decodeFromWire(0, wire);
    if (copy instanceof Undecodable) {
      world.fail("crash", record + " does not pass the bus codec: " + copy);
    }
    return copy;
  }

  private Message<Object> message(
      SimJvm at, String address, Object body, @Nullable Request request) {
    return new SimMessage(address, body, world.now(), reply -> {
      if (request != null) {
        carry(at, request.context, reply, arrived -> complete(request, arrived));
      }
    });
  }

  private void complete(Request request, Object reply) {
    request.context.actor().cancelTimer(request.timer);
    if (reply instanceof ReplyException failure) {
      request.reply.tryFail(failure);
    } else {
      request.reply.tryComplete(message(request.context.jvm(), "", reply, null));
    }
  }

  /** The event bus of one JVM. */
  private final class Port extends UnsimulatedBus {
    private final SimJvm jvm;

    private Port(SimJvm jvm) {
      this.jvm = jvm;
    }

    private List<Registration> targets(String address, DeliveryOptions options) {
      List<Registration> found = new ArrayList<>(2);
      for (Registration one : consumers.getOrDefault(address, List.of())) {
        if (!one.context.isUndeployed() && (!options.isLocalOnly() || one.context.jvm() == jvm)) {
          found.add(one);
        }
      }
      return found;
    }

    private void deliver(Registration to, String address, Object body, @Nullable Request request) {
      carry(jvm, to.context, body, arrived -> {
        if (!to.context.isUndeployed()
            && consumers.getOrDefault(address, List.of()).contains(to)) {
          to.handler.handle(message(to.context.jvm(), address, arrived, request));
        } else if ((arrived instanceof Asked || to.context.isUndeployed())
            && request != null
            && to.context.jvm() == jvm) {
          complete(request, new ReplyException(ReplyFailure.TIMEOUT, "Discarded the request"));
        }
      });
    }

    private Registration any(List<Registration> all) {
      return all.get(all.size() == 1 ? 0 : world.choices().pick(all.size()));
    }

    @Override
    public EventBus send(String address, Object body, DeliveryOptions options) {
      List<Registration> all = targets(address, options);
      if (!all.isEmpty()) {
        deliver(any(all), address, body, null);
      }
      return this;
    }

    @Override
    public EventBus publish(String address, Object body, DeliveryOptions options) {
      targets(address, options).forEach(one -> deliver(one, address, body, null));
      return this;
    }

    @Override
    @SuppressWarnings({"unchecked", "rawtypes"})
    public <T> Future<Message<T>> request(String address, Object body, DeliveryOptions options) {
      SimContext asker = jvm.current();
      Promise<Message<Object>> reply = asker.promise();
      List<Registration> all = targets(address, options);
      if (all.isEmpty() || !isHandled.test(body)) {
        reply.fail(new ReplyException(ReplyFailure.NO_HANDLERS, address));
      } else {
        long timer = asker
            .actor()
            .setTimer(
                Math.min(options.getSendTimeout(), Integer.MAX_VALUE),
                due -> reply.tryFail(
                    new ReplyException(ReplyFailure.TIMEOUT, "timeout at " + address)));
        deliver(any(all), address, body, new Request(asker, reply, timer));
      }
      boolean wasDeployed = !asker.isUndeployed();
      // As in Vert.x, an undeploy ends the reply's consumer and its timer.
      return (Future) reply
          .future()
          .transform(end -> wasDeployed && asker.isUndeployed()
              ? Promise.<Message<Object>>promise().future()
              : reply.future());
    }

    @Override
    public <T> MessageConsumer<T> localConsumer(String address, Handler<Message<T>> handler) {
      return consumer(address, handler); // only called without a cluster
    }

    @Override
    @SuppressWarnings({"unchecked", "rawtypes", "ReferenceEquality"})
    public <T> MessageConsumer<T> consumer(String address, Handler<Message<T>> handler) {
      Registration registration = new Registration(jvm.current(), (Handler) handler);
      List<Registration> all = consumers.computeIfAbsent(address, none -> new ArrayList<>());
      all.add(registration);
      return proxy(MessageConsumer.class, (self, method, args) -> switch (method.getName()) {
        case "completion" -> Future.succeededFuture();
        case "address" -> address;
        case "isRegistered" -> all.contains(registration);
        case "endHandler" -> self;
        case "hashCode" -> address.hashCode();
        case "equals" -> self == args[0];
        case "unregister" -> Future.succeededFuture(all.remove(registration)).mapEmpty();
        default -> throw new UnsupportedOperationException("MessageConsumer." + method.getName());
      });
    }

    @Override
    @SuppressWarnings({"unchecked", "rawtypes"})
    public EventBus registerCodec(MessageCodec codec) {
      codecs.putIfAbsent(codec.name(), codec);
      return this;
    }
  }
}
