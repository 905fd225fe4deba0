package io.fencewire.api.subscription;

import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.ReadGuard;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.CursorEvent.SummaryDue;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Deduplicated;
import io.fencewire.bus.message.GossipCommand.MessagesExpired;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.GossipCommand.Took;
import io.fencewire.bus.message.GossipCommand.Unsubscribe;
import io.fencewire.bus.message.RoleAnswer.Here;
import io.fencewire.bus.message.RoleAnswer.Taken;
import io.fencewire.bus.message.RoleQuestion.AskInstance;
import io.fencewire.bus.message.ServerCommand.Bye;
import io.fencewire.bus.message.ServerCommand.Hello;
import io.fencewire.bus.message.TableSummary;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerClock;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A subscription at one gossip instance at a time, with credit-based flow control. If the instance
 * stops or a delivery is lost, it resubscribes from the stream's offsets.
 */
public final class SubscriptionClient {
  /** The status of a cursor until the node reports one. */
  public static final SyncStatus ATTACHING = new SyncStatus(SyncStatus.State.SYNCING, 0, 0);

  private static final long ANSWER_MILLIS = 2_000;

  /** A running instance confirms an unsubscribe immediately. */
  private static final long UNSUBSCRIBE_MILLIS = 500;

  /**
   * Consumption is reported at least this often. Gossip replies if it has lost the subscription.
   */
  private static final long REPORT_NANOS = 4_000_000_000L;

  /** Consumption is reported earlier after this many bytes. */
  private static final int REPORT_BYTES = 256 * 1024;

  private final NodeBus bus;
  private final Context context;
  private final long id;
  private final LongFunction<Subscribe> request;
  private final Consumer<List<Delivery.Part>> handler;
  private final LongSupplier nanoTime;
  private final MessageConsumer<Delivery> deliveries;
  private final MessageConsumer<BusRecord> instances;
  private volatile @Nullable RoleInstance source;
  private Runnable detachListener = () -> {};
  private Supplier<@Nullable String> guard = () -> null;
  private Consumer<PermissionDeniedException> denialListener = problem -> {};
  private @Nullable PermissionDeniedException denial;
  private long announcedAt;
  private long reportedAt;
  private long attempt;
  private long sequence;
  private long consumed;
  private long reported;
  private long reportBytes = REPORT_BYTES;
  private @Nullable Deduplicated repeats; // not reported yet
  private int expired; // not reported yet
  // The clock of an instance in another JVM.
  private volatile @Nullable ServerClock remoteClock;
  private long clockReadAt;
  private boolean begun;
  private boolean keepsRepeats;
  private boolean asking;
  private boolean isToAttach;
  private volatile boolean over;

  /**
   * Receives nothing before {@link #begin}.
   *
   * @param request builds the command for the attempt of this number, from the current offsets
   */
  public SubscriptionClient(
      NodeBus bus,
      Context context,
      long id,
      LongFunction<Subscribe> request,
      Consumer<List<Delivery.Part>> handler,
      LongSupplier nanoTime) {
    this.bus = bus;
    this.context = context;
    this.id = id;
    this.request = request;
    this.handler = handler;
    this.nanoTime = nanoTime;
    this.deliveries =
        bus.listen(bus.addresses().subscriber(id), Delivery.class, message -> take(message.body()));
    this.instances =
        bus.listen(bus.addresses().servers(), message -> onAnnouncement(message.body()));
  }

  /** The status of a cursor whose node has stopped. */
  public static SyncStatus detached(SyncStatus last) {
    return new SyncStatus(SyncStatus.State.ALONE, 0, last.missingBatches());
  }

  /** Is called when the instance stops; to be set before {@link #begin}. */
  public void onDetach(Runnable listener) {
    detachListener = listener;
  }

  /** Detaches while the node may not read, and tells the listener each time; to be set before {@link #begin}. */
  public void setGuard(ReadGuard rights, Consumer<PermissionDeniedException> listener) {
    guard = rights::denial;
    denialListener = listener;
  }

  /** Why it is detached; null if the node may read. */
  @Nullable
  PermissionDeniedException denial() {
    return denial;
  }

  private boolean detachIfDenied() {
    String why = begun && !over ? guard.get() : null;
    if (why == null) {
      denial = null;
      return false;
    }
    isToAttach = true;
    unsubscribe(source);
    source = null;
    if (denial == null) {
      PermissionDeniedException problem = ApiAccess.get().permissionDenied(why);
      denial = problem;
      detachListener.run();
      denialListener.accept(problem);
    }
    return true;
  }

  /** Subscribes once its consumers are registered. The owner must have stored it by then. */
  public void begin() {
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

  /** Tracks gossip instances. A subscription without one attaches to the next. */
  private void onAnnouncement(BusRecord record) {
    long now = nanoTime.getAsLong();
    if (record instanceof Hello hello
        && hello.instance().role() == Role.GOSSIP
        && !detachIfDenied()) {
      if (hello.instance().equals(source)) {
        announcedAt = now;
        readClock(hello.instance(), now);
        if (now - reportedAt > REPORT_NANOS) {
          report(); // also checks that it still has the subscription
        }
      } else if (source == null || now - announcedAt > source.silenceNanos()) {
        attach();
      }
    } else if (record instanceof Bye bye && bye.instance().equals(source)) {
      source = null;
      attach();
      detachListener.run();
    }
  }

  /** Subscribes at an instance, preferably in this JVM, from the current offsets. */
  private void attach() {
    if (!begun || over || asking || detachIfDenied()) {
      return;
    }
    isToAttach = false;
    asking = true;
    attempt++;
    remoteClock = null;
    sequence = 0;
    consumed = 0;
    reported = 0;
    reportedAt = nanoTime.getAsLong();
    clockReadAt = reportedAt;
    RoleInstance before = source;
    subscribe(request.apply(attempt))
        .onComplete(answer -> context.runOnContext(turn -> {
          asking = false;
          source = answer.succeeded() ? answer.result().instance() : null;
          if (answer.succeeded() && answer.result().hasPolicy()) {
            PolicyRegistry.follow(context.owner(), bus.addresses().node());
          }
          announcedAt = nanoTime.getAsLong();
          reportRepeats();
          reportExpired();
          if (!Objects.equals(before, source)) {
            unsubscribe(before); // it may still be running
          }
          if (over) {
            unsubscribe(source); // cancelled meanwhile
          } else if (isToAttach) {
            attach();
          } else {
            grantCredit(); // deliveries may have overtaken the reply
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
      ServerClock clock = new ServerClock();
      clock.read(remote.reading(), nanoTime.getAsLong());
      remoteClock = clock;
      Subscribe shifted = command.forClock(remote.reading(), nanoTime.getAsLong());
      return bus.ask(remote.instance(), shifted, ANSWER_MILLIS, Here.class);
    });
  }

  /** The clocks of two machines drift apart. Without a reply, the last reading stays. */
  private void readClock(RoleInstance instance, long now) {
    ServerClock clock = remoteClock;
    if (clock != null && !over && now - clockReadAt > REPORT_NANOS) {
      clockReadAt = now;
      bus.ask(instance, new AskInstance(), ANSWER_MILLIS, Here.class)
          .onSuccess(
              remote -> bus.run(context, () -> clock.read(remote.reading(), nanoTime.getAsLong())));
    }
  }

  /** When a delivered batch was published, by {@link RuntimeEnvironment#elapsedNanos} of this JVM. */
  public long publishedAt(Delivery.Part part) {
    Long time = part.publishedAt();
    ServerClock clock = remoteClock;
    if (time != null && clock == null) {
      return time + Objects.requireNonNullElse(part.sleptNanos(), 0L);
    }
    RuntimeEnvironment clocks = RuntimeEnvironment.of(context.owner());
    return time == null || clock == null // the part has no time
        ? clocks.elapsedNanos() - Objects.requireNonNull(part.batch()).age() * 1_000_000
        : time - clock.at(0) + clocks.sleptNanos().getAsLong();
  }

  private void unsubscribe(@Nullable RoleInstance instance) {
    if (instance != null) {
      bus.tell(instance, new Unsubscribe(id));
    }
  }

  private void take(Delivery delivery) {
    if (delivery.attempt() != attempt || isToAttach || detachIfDenied()) {
      return;
    }
    if (delivery.sequence() != sequence + 1) {
      attach(); // a delivery was lost
      return;
    }
    sequence++;
    keepsRepeats = delivery.keepsRepeats();
    handler.accept(delivery.parts());
    reportRepeats();
  }

  private void reportRepeats() {
    if (repeats != null && source != null) {
      bus.tell(source, repeats);
      repeats = null;
    }
  }

  /** Whether the node has turned deduplication off. */
  boolean keepsRepeats() {
    return keepsRepeats;
  }

  /** Counts a message that was dropped for its body. The node logs that. */
  void countRepeat(String topic) {
    repeats = new Deduplicated(topic, repeats == null ? 1 : repeats.count() + 1);
  }

  /** Counts a message that was past its time to live. */
  void countExpired() {
    if (expired++ == 0) {
      context.runOnContext(turn -> reportExpired());
    }
  }

  private void reportExpired() {
    if (expired > 0 && source != null) {
      bus.tell(source, new MessagesExpired(expired));
      expired = 0;
    }
  }

  /** Counts bytes that the application has consumed or discarded. */
  public void took(long bytes) {
    consumed += bytes;
  }

  /** Reports consumption in smaller steps, for a subscription with a small credit. */
  void reportAfter(long bytes) {
    reportBytes = bytes;
  }

  /** Reports consumption to the instance, which may then send more. */
  public void grantCredit() {
    if (consumed - reported >= reportBytes) {
      report();
    }
  }

  private void report() {
    if (source != null) {
      reportedAt = nanoTime.getAsLong();
      reported = consumed;
      bus.tell(source, new Took(id, attempt, consumed));
    }
  }

  /** Answers the cursor of a table, unless that was replaced. */
  public void answer(SummaryDue due, TableSummary summary) {
    if (source != null && due.attempt() == attempt) {
      bus.tell(source, new Took(id, attempt, consumed, summary));
    }
  }

  /** Resubscribes, because the offsets have changed. */
  public void resubscribe() {
    isToAttach = true;
    attach();
  }

  /** Whether the rest of the current delivery must be dropped. */
  boolean isDiscarding() {
    return isToAttach;
  }

  /** Stops resubscribing. */
  public void end() {
    over = true;
  }

  /** Its verticle is undeployed; Vert.x unregisters the consumers. */
  public void abandon() {
    end();
    unsubscribe(source);
  }

  /** Unsubscribes. Deliveries in flight need the consumer, so it is unregistered last. */
  public Future<Void> stop() {
    RoleInstance last = source;
    Future<Taken> known = last == null
        ? Future.succeededFuture()
        : bus.ask(last, new Unsubscribe(id), UNSUBSCRIBE_MILLIS, Taken.class);
    return known.transform(end -> bus.stop(deliveries, instances));
  }
}
