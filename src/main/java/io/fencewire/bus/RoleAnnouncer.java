package io.fencewire.bus;

import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleQuestion.AskInstance;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.function.LongSupplier;

/**
 * One instance of a role, as the servers of the node know it: it listens at an address of its own,
 * where each server's words arrive in order, and at its role's, where anyone may ask; and it says
 * again and again that it is there. A server that misses that for long enough entrusts its
 * connections to another.
 */
public final class RoleAnnouncer {
  private final Vertx vertx;
  private final NodeBus bus;
  private final RoleInstance instance;
  private final LongSupplier nanoTime;
  private final Handler<Message<BusRecord>> hear;

  @SuppressWarnings("NullAway.Init") // set by begin()
  private MessageConsumer<BusRecord> own;

  @SuppressWarnings("NullAway.Init")
  private MessageConsumer<BusRecord> shared;

  private long timer;
  private boolean ended = true;

  /**
   * An instance that is not there yet.
   *
   * @param hear is given everything that is said to the instance or to its role
   */
  public RoleAnnouncer(Vertx vertx, NodeBus bus, Start start, Handler<Message<BusRecord>> hear) {
    this.vertx = vertx;
    this.bus = bus;
    this.instance = new RoleInstance(start.role, start.id, bus.jvm());
    this.nanoTime = start.nanoTime;
    this.hear = hear;
  }

  /**
   * One start of a role.
   *
   * @param id drawn at random for each start
   * @param nanoTime the monotonic clock
   */
  public record Start(Role role, long id, LongSupplier nanoTime) {}

  /** Which instance this is. */
  public RoleInstance instance() {
    return instance;
  }

  /** Listens, and then says so; it may begin again after it has ended. */
  public Future<?> begin() {
    ended = false;
    own = bus.listen(bus.addresses().instance(instance), this::heard);
    shared = bus.listen(bus.addresses().role(instance.role()), this::heard);
    return Future.join(own.completion(), shared.completion()).onSuccess(registered -> beat());
  }

  /** Takes its leave, if it is there, and listens no more. */
  public Future<?> end() {
    if (ended) {
      return Future.succeededFuture();
    }
    ended = true;
    vertx.cancelTimer(timer);
    bus.publish(bus.addresses().servers(), new ServerCommand.Bye(instance));
    return bus.whenAllIsHeard()
        .transform(heard -> Future.join(own.unregister(), shared.unregister()));
  }

  private void beat() {
    if (!ended) {
      bus.publish(bus.addresses().servers(), new ServerCommand.Hello(instance));
      timer = vertx.setTimer(instance.beatNanos() / 1_000_000, fired -> beat());
    }
  }

  private void heard(Message<BusRecord> message) {
    if (ended) {
      message.reply(new ReplyException(ReplyFailure.NO_HANDLERS, instance + " has left"));
    } else if (message.body() instanceof AskInstance) {
      NodeBus.answer(message, new RoleAnswer.Here(instance, nanoTime.getAsLong()));
    } else {
      hear.handle(message);
    }
  }
}
