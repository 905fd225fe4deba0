package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.DispatchQueue;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.MemberMessage;
import io.fencewire.bus.message.MemberMessage.Invalidated;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.function.Consumer;

/**
 * A node's membership in a private network. Listeners may be added before the node starts.
 *
 * <pre>{@code
 * Membership membership = network.membership();
 * membership.onChange(status -> log(status.name() + " is " + status.state()));
 * }</pre>
 */
public final class Membership {
  /** A listener remembers the revoked messages of this many logs, so that it gets each id once. */
  private static final int LOGS_MAX = 65_536;

  /** A listener gets this many ids in one event-loop task. */
  private static final int IDS_PER_TASK = 1_024;

  private static final long LIST_TIMEOUT_MILLIS = 300_000;
  private static final long POLL_MILLIS = 200;

  private final Vertx vertx;
  private final NodeBus bus;

  Membership(Vertx vertx, NodeBus bus) {
    this.vertx = vertx;
    this.bus = bus;
    PolicyRegistry.follow(vertx, bus.addresses().node());
  }

  /** Whether the node runs in a private network. */
  public boolean isPrivate() {
    return bus.policy() != null;
  }

  /** This node's name, role and state. It is unknown until a member has admitted the node. */
  public MemberStatus status() {
    PolicyState state = bus.policy();
    return state == null ? MemberStatus.UNKNOWN : state.status();
  }

  /**
   * The name, role and state of another node: a peer, a pinned node, or the author of a message that a subscriber, a reader
   * or a group's instance has recently received here. For any other node it is {@link MemberStatus#UNKNOWN}.
   */
  public MemberStatus status(PeerId node) {
    ArgumentCheck.given(node, "node");
    PolicyState state = bus.policy();
    return state == null
        ? MemberStatus.UNKNOWN
        : state.current().member(node, state.namingIssuerOf(node));
  }

  /**
   * Completes with this node's {@link #status} when it has stored its grant, or for any other member when it is first admitted.
   * That status is not active if the node knows that the owner has shut it out since.
   *
   * @return fails with a {@link NotEnrolledException} if an enroller refuses, or if all are full. The node keeps applying, so you may call it again
   */
  public Future<MemberStatus> enrolled() {
    return bus.call(() -> FutureLoops.repeat(() -> {
          if (!status().equals(MemberStatus.UNKNOWN)) {
            return Future.succeededFuture(false);
          }
          return new JsonBus(vertx, bus)
              .askNear(bus.addresses().enrolment(), new JsonObject(), LIST_TIMEOUT_MILLIS)
              .compose(
                  state -> !state.getString("refusal").isEmpty()
                      ? Future.failedFuture(new NotEnrolledException(
                          "this node is not enrolled: " + state.getString("refusal")))
                      : FutureLoops.delay(vertx, POLL_MILLIS).map(true),
                  problem -> Future.failedFuture(
                      NodeBus.isAbsence(problem)
                          ? new NodeNotRunningException("node '"
                              + bus.addresses().node() + "' does not run in a private network")
                          : problem));
        }))
        .map(done -> status());
  }

  /**
   * Checks that the network does not shut this node out. A refused node keeps dialling, and to its readers that looks like an outage.
   * So poll this if your program should stop instead. It succeeds while the node only can't reach its hubs.
   *
   * @return fails with a {@link NotAdmittedException} if the node knows that it is suspended or removed, or if it has no peer and
   *     members have refused it for 15 s
   */
  public Future<Void> checkAdmitted() {
    return bus.call(() -> bus.askHere(
            bus.addresses().policies(bus.jvm()),
            new MemberMessage.AskAdmission(),
            ServerDirectory.ANSWER_MILLIS,
            MemberMessage.Admission.class)
        .compose(
            admission -> admission.refusal().isEmpty()
                ? Future.succeededFuture()
                : Future.failedFuture(new NotAdmittedException(admission.refusal())),
            problem -> Future.failedFuture(
                NodeBus.isAbsence(problem)
                    ? new NodeNotRunningException("node '" + bus.addresses().node()
                        + "' does not run in this JVM, or not in a private network")
                    : problem)));
  }

  /** Adds a listener for this node's {@link #status}, once it is known, and for each change. */
  public Subscription onChange(Consumer<MemberStatus> listener) {
    return UndeployHook.listenUnlessUndeployed(bus, () -> {
      StatusWatcher watcher = new StatusWatcher(ArgumentCheck.given(listener, "listener"));
      Context context = vertx.getOrCreateContext();
      var consumer = bus.listen(bus.addresses().membership(), message -> watcher.check());
      bus.run(context, watcher::check);
      return () -> bus.stop(consumer);
    });
  }

  private final class StatusWatcher {
    private final Consumer<MemberStatus> listener;
    private MemberStatus last = MemberStatus.UNKNOWN;

    private StatusWatcher(Consumer<MemberStatus> listener) {
      this.listener = listener;
    }

    private void check() {
      MemberStatus now = status();
      if (isPrivate() && !now.equals(last)) {
        last = now;
        listener.accept(now);
      }
    }
  }

  /**
   * Adds a listener for messages that this node had accepted, and that a new policy has revoked.
   * It gets those that memory, the disk or an open table held at that moment. They may or may not
   * have been delivered. After a restart, only {@link #repeatInvalidated} repeats them.
   *
   * <p>If this node has an instance of a consumer group, it also gets those that the group's hub had.
   *
   * <p>If such a message becomes valid again, each durable reader and consumer group that had got it gets it again.
   * If it is then revoked again, the listener gets its id again.
   */
  public Subscription onInvalidated(Consumer<MessageId> listener) {
    return UndeployHook.listenUnlessUndeployed(bus, () -> {
      InvalidationQueue queue = new InvalidationQueue(
          vertx.getOrCreateContext(), ArgumentCheck.given(listener, "listener"));
      var consumer = bus.listen(bus.addresses().membership(), message -> {
        if (message.body() instanceof Invalidated invalidated) {
          invalidated.validAgain().forEach(queue.known::remove);
          invalidated.messages().forEach(queue::add);
        }
      });
      return () -> {
        queue.over = true;
        return bus.stop(consumer);
      };
    });
  }

  /**
   * Sends the {@link #onInvalidated} listeners the revoked messages that the node's directories and tables
   * still have, and those of the groups that this node consumes. Call it after each start, so that a crash loses no notice.
   *
   * @return fails if the node does not run, or lacks its policy or a manifest
   */
  public Future<Void> repeatInvalidated() {
    return bus.call(() -> bus.askStores(
            new MemberMessage.AskInvalidated(), LIST_TIMEOUT_MILLIS, Invalidated.class)
        .compose(stores -> {
          if (stores.isEmpty()) {
            throw new NodeNotRunningException("node '" + bus.addresses().node() + "' does not run");
          }
          bus.publish(bus.addresses().membership(), new MemberMessage.AskInvalidated());
          return Future.succeededFuture();
        }));
  }

  private final class InvalidationQueue {
    private final Context context;
    private final Consumer<MessageId> listener;
    private final RangeMap<LogId> known = new RangeMap<>();
    private final DispatchQueue<LogRange> waiting;
    private volatile boolean over;

    private InvalidationQueue(Context context, Consumer<MessageId> listener) {
      this.context = context;
      this.listener = listener;
      this.waiting = new DispatchQueue<>(
          () -> !over,
          this::dispatchFirst,
          handled -> handled == IDS_PER_TASK,
          this::runLater,
          () -> {});
    }

    private void add(LogRange range) {
      for (long from = known.nextAbsent(range.log(), range.from());
          from <= range.to();
          from = known.nextAbsent(range.log(), from)) {
        long to = Math.min(range.to(), known.next(range.log(), from) - 1);
        waiting.add(new LogRange(range.log(), from, to));
        known.add(range.log(), from, to);
      }
      if (known.keys().size() > LOGS_MAX) {
        known.removeKey(known.keys().iterator().next());
      }
      if (!over) {
        waiting.schedule(this::runLater);
      }
    }

    private void runLater(Runnable task) {
      bus.run(context, task);
    }

    private void dispatchFirst(LogRange next) {
      if (next.from() < next.to()) {
        waiting.addFirst(new LogRange(next.log(), next.from() + 1, next.to()));
      }
      VertxInternals.dispatch(context, new MessageId(next.log(), next.from()), listener::accept);
    }
  }
}
