package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.GossipCommand.Took;
import io.fencewire.bus.message.GossipCommand.Unsubscribe;
import io.fencewire.bus.message.RoleAnswer.Here;
import io.fencewire.bus.message.RoleAnswer.Taken;
import io.fencewire.bus.message.RoleQuestion.AskInstance;
import io.fencewire.bus.message.ServerCommand.Bye;
import io.fencewire.bus.message.ServerCommand.Hello;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Where a stream gets its messages: from one gossip instance at a time, which is told how much was
 * taken. When that one goes, or a delivery is lost, the next attempt begins where the stream is.
 */
final class SubscriptionClient {
  /** The part that says that a cursor has caught up. */
  static final Delivery.Part CAUGHT_UP = new Delivery.Part(null, null);

  /** The status of a cursor until the node reports one. */
  static final SyncStatus ATTACHING = new SyncStatus(SyncStatus.State.SYNCING, 0, 0);

  private static final long ANSWER_MILLIS = 2_000;

  /** An instance that is there answers at once. */
  private static final long GOODBYE_MILLIS = 500;

  /** Gossip is told at least this often how much was taken, and says if it knows us no more. */
  private static final long KNOWN_NANOS = 4_000_000_000L;

  /** It is told earlier when this much more was taken. */
  private static final int TOLD_BYTES = 256 * 1024;

  private final NodeBus bus;
  private final Context context;
  private final long id;
  private final LongFunction<Subscribe> wish;
  private final Consumer<List<Delivery.Part>> taker;
  private final LongSupplier nanoTime;
  private final MessageConsumer<Delivery> deliveries;
  private final MessageConsumer<BusRecord> instances;
  private volatile @Nullable RoleInstance source;
  private Runnable detachListener = () -> {};
  private long heardAt;
  private long toldAt;
  private long attempt;
  private long sequence;
  private long taken;
  private long told;
  private boolean begun;
  private boolean asking;
  private boolean isToAttach;
  private volatile boolean over;

  /**
   * Hears nothing before {@link #begin}.
   *
   * @param wish what the stream has not got yet, for the attempt of this number
   */
  SubscriptionClient(
      NodeBus bus,
      Context context,
      long id,
      LongFunction<Subscribe> wish,
      Consumer<List<Delivery.Part>> taker,
      LongSupplier nanoTime) {
    this.bus = bus;
    this.context = context;
    this.id = id;
    this.wish = wish;
    this.taker = taker;
    this.nanoTime = nanoTime;
    this.deliveries =
        bus.listen(bus.addresses().subscriber(id), Delivery.class, message -> take(message.body()));
    this.instances = bus.listen(bus.addresses().servers(), message -> heard(message.body()));
  }

  /** The status of a cursor whose node has stopped. */
  static SyncStatus detached(SyncStatus last) {
    return new SyncStatus(SyncStatus.State.ALONE, 0, last.missingBatches());
  }

  /** Is called when the instance stops; to be set before {@link #begin}. */
  void onDetach(Runnable listener) {
    detachListener = listener;
  }

  /** Begins as soon as it can be heard. Whoever made it must know it by then. */
  void begin() {
    bus.run(context, () -> begun = true); // an instance that says hello may be the first to hear us
    Future.all(deliveries.completion(), instances.completion())
        .onFailure(problem -> bus.run(context, () -> registrationFailed(problem)))
        .onSuccess(listening -> context.runOnContext(turn -> attach()));
  }

  /** A cancel fails a registration that is still in flight. That is no error. */
  private void registrationFailed(Throwable problem) {
    if (!over) {
      VertxInternals.reportException(context, problem);
    }
  }

  /** A gossip instance is there, or has gone: a stream without one takes the next. */
  private void heard(BusRecord record) {
    long now = nanoTime.getAsLong();
    if (record instanceof Hello hello && hello.instance().role() == Role.GOSSIP) {
      if (hello.instance().equals(source)) {
        heardAt = now;
        if (now - toldAt > KNOWN_NANOS) {
          tell(); // and hear whether we are still known there
        }
      } else if (source == null || now - heardAt > source.silenceNanos()) {
        attach();
      }
    } else if (record instanceof Bye bye && bye.instance().equals(source)) {
      source = null;
      attach();
      detachListener.run();
    }
  }

  /** Asks an instance, one in this JVM if there is one, for all that we have not got yet. */
  private void attach() {
    if (!begun || over || asking) {
      return;
    }
    isToAttach = false;
    asking = true;
    attempt++;
    sequence = 0;
    taken = 0;
    told = 0;
    toldAt = nanoTime.getAsLong();
    RoleInstance before = source;
    subscribe(wish.apply(attempt))
        .onComplete(answer -> context.runOnContext(turn -> {
          asking = false;
          source = answer.succeeded() ? answer.result().instance() : null;
          heardAt = nanoTime.getAsLong();
          if (!Objects.equals(before, source)) {
            leave(before); // it may be there all the same
          }
          if (over) {
            leave(source); // we have gone meanwhile
          } else if (isToAttach) {
            attach();
          }
        }));
  }

  private Future<Here> subscribe(Subscribe command) {
    String gossip = bus.addresses().role(Role.GOSSIP);
    return bus.askHere(gossip, command, ANSWER_MILLIS, Here.class)
        .recover(problem -> bus.isClustered() && NodeBus.isAbsence(problem)
            ? subscribeRemotely(gossip, command)
            : Future.failedFuture(problem));
  }

  /**
   * Another JVM has its own clock, so that is read first. The reply's transit time makes the
   * subscription begin slightly early, never late.
   */
  private Future<Here> subscribeRemotely(String gossip, Subscribe command) {
    return bus.ask(gossip, new AskInstance(), ANSWER_MILLIS, Here.class).compose(remote -> {
      Subscribe shifted = command.forClock(remote.reading(), nanoTime.getAsLong());
      return bus.ask(remote.instance(), shifted, ANSWER_MILLIS, Here.class);
    });
  }

  private void leave(@Nullable RoleInstance instance) {
    if (instance != null) {
      bus.tell(instance, new Unsubscribe(id));
    }
  }

  private void take(Delivery delivery) {
    if (delivery.attempt() != attempt || isToAttach) {
      return;
    }
    if (delivery.sequence() != sequence + 1) {
      attach(); // one was lost on its way
      return;
    }
    sequence++;
    taker.accept(delivery.parts());
  }

  /** The application has so many bytes more, or will never want them. */
  void took(long bytes) {
    taken += bytes;
  }

  /** Makes room for more at the instance. */
  void tellWhatWasTaken() {
    if (taken - told >= TOLD_BYTES) {
      tell();
    }
  }

  private void tell() {
    if (source != null) {
      toldAt = nanoTime.getAsLong();
      told = taken;
      bus.tell(source, new Took(id, attempt, taken));
    }
  }

  /** The stream wants something else than it has said. */
  void beginAgain() {
    isToAttach = true;
    attach();
  }

  /** Whether the rest of the current delivery must be dropped. */
  boolean isDiscarding() {
    return isToAttach;
  }

  /** The stream wants no more. */
  void end() {
    over = true;
  }

  /** Its verticle is undeployed; Vert.x unregisters the consumers. */
  void abandon() {
    end();
    leave(source);
  }

  /** Done when nothing more can come: what is under way still has to find us. */
  Future<Void> stop() {
    RoleInstance last = source;
    Future<Taken> known = last == null
        ? Future.succeededFuture()
        : bus.ask(last, new Unsubscribe(id), GOODBYE_MILLIS, Taken.class);
    return known.transform(end -> bus.stop(deliveries, instances));
  }
}
