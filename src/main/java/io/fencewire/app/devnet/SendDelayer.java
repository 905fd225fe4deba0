package io.fencewire.app.devnet;

import io.fencewire.bus.message.Announcement;
import io.fencewire.bus.message.ServerAnswer;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerEvent;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Delays a share of all sends at the sender, as if a task were paused between its decision and its
 * action. Later sends overtake them on purpose.
 *
 * <p>Each reply is recorded, and a WRITTEN is checked against the events: the connection must be
 * LIVE at that moment. An outbound interceptor sees commands, replies and events in the event-loop
 * task that sends them.
 */
final class SendDelayer {
  /** The limit of delayed or unanswered sends; beyond it none is delayed. */
  static final int HELD_MAX = 8_192;

  /** The reply timeout of a released send. */
  private static final long ANSWER_NANOS = 10_000_000_000L;

  private static final long FINISH_MILLIS = 2_000;

  private final Vertx vertx;
  private final double share;
  private final long holdMaxMillis;
  private final RandomGenerator random;
  private final Handler<DeliveryContext<Object>> interceptor = this::intercept;

  // Nodes live on several event loops, and all of them come through here.
  private final Map<String, Held> held = new LinkedHashMap<>();
  private final Set<ConnectionToken> live = new HashSet<>();
  private final Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);
  private long total;
  private long writes;
  private long wronglyWritten;
  private boolean finished;

  /** Delays this share of sends by 0 to {@code holdMaxMillis}. */
  SendDelayer(Vertx vertx, double share, long holdMaxMillis, RandomGenerator random) {
    this.vertx = vertx;
    this.share = share;
    this.holdMaxMillis = holdMaxMillis;
    this.random = random;
  }

  /** Begins; before the first node starts, so that no announcement is missed. */
  void begin() {
    vertx.eventBus().addOutboundInterceptor(interceptor);
  }

  private void intercept(DeliveryContext<Object> delivery) {
    Object body = delivery.body();
    if (body instanceof Announcement announcement) {
      note(announcement.event());
    } else if (body instanceof ServerAnswer answer) {
      answered(delivery.message().address(), answer);
    } else if (body instanceof ServerCommand command && holdsBack(command, delivery)) {
      return;
    }
    delivery.next();
  }

  private synchronized void note(PeerEvent event) {
    if (event instanceof PeerEvent.Connected connected) {
      live.add(connected.connection().token());
    } else if (event instanceof PeerEvent.Disconnected over) {
      live.remove(over.connection().token());
    }
  }

  private boolean holdsBack(ServerCommand command, DeliveryContext<Object> delivery) {
    if (command instanceof ServerCommand.Writes) {
      return holdsBackWrites(delivery);
    }
    ConnectionToken target = target(command);
    String replyAddress = delivery.message().replyAddress();
    if (target == null || replyAddress == null) {
      return false;
    }
    long millis = pickDelay(replyAddress, new Held(target, delivery, vertx.getOrCreateContext()));
    if (millis < 0) {
      return false;
    }
    vertx.setTimer(Math.max(1, millis), fired -> release(replyAddress));
    return true;
  }

  /** Gossip writes have no reply, so their effect shows only in the deliveries. */
  private synchronized boolean holdsBackWrites(DeliveryContext<Object> delivery) {
    if (finished || random.nextDouble() >= share) {
      return false;
    }
    writes++;
    vertx.setTimer(1 + random.nextLong(holdMaxMillis + 1), fired -> delivery.next());
    return true;
  }

  /** Picks the delay of this send; -1 for none. */
  private synchronized long pickDelay(String replyAddress, Held send) {
    if (finished || random.nextDouble() >= share) {
      return -1;
    }
    giveUpOld();
    if (held.size() >= HELD_MAX) {
      return -1;
    }
    total++;
    held.put(replyAddress, send);
    return random.nextLong(holdMaxMillis + 1);
  }

  /** The oldest come first; each was let go after {@code holdMaxMillis} at the latest. */
  private void giveUpOld() {
    long timeout = holdMaxMillis * 1_000_000 + ANSWER_NANOS;
    long now = System.nanoTime();
    held.values().removeIf(send -> {
      boolean old = now - send.since > timeout;
      if (old) {
        outcomes.merge(Outcome.UNKNOWN, 1L, Long::sum);
      }
      return old;
    });
  }

  private void release(String replyAddress) {
    Held send;
    synchronized (this) {
      send = held.get(replyAddress);
      if (send == null || send.gone) {
        return;
      }
      send.gone = true;
    }
    send.delivery.next();
  }

  private synchronized void answered(String address, ServerAnswer answer) {
    Held send = held.remove(address);
    if (send == null) {
      return;
    }
    Outcome outcome = answer instanceof ServerAnswer.Answer one ? one.outcome() : Outcome.UNKNOWN;
    outcomes.merge(outcome, 1L, Long::sum);
    if (outcome == Outcome.WRITTEN && !live.contains(send.target)) {
      wronglyWritten++;
    }
  }

  /** The connection that a command writes to, or null if it writes nothing. */
  private static @Nullable ConnectionToken target(ServerCommand command) {
    if (command instanceof ServerCommand.Send send) {
      return send.token();
    }
    return command instanceof ServerCommand.SendPing ping ? ping.token() : null;
  }

  /** Stops delaying, releases all sends, and waits for the replies with a timeout. */
  Future<Void> finish() {
    synchronized (this) {
      finished = true;
      held.forEach((address, send) -> send.context.runOnContext(turn -> release(address)));
    }
    return ConditionPoller.isTrue(vertx, FINISH_MILLIS, this::isAnswered).map(all -> {
      vertx.eventBus().removeOutboundInterceptor(interceptor);
      return null;
    });
  }

  private synchronized boolean isAnswered() {
    return held.isEmpty();
  }

  /** The outcomes of the delayed sends. */
  synchronized DevnetReport.Late counts() {
    // CLOSING also means that the generation has ended: its close was announced.
    long stale =
        outcomes.getOrDefault(Outcome.STALE, 0L) + outcomes.getOrDefault(Outcome.CLOSING, 0L);
    long expired = outcomes.getOrDefault(Outcome.EXPIRED, 0L);
    long written = outcomes.getOrDefault(Outcome.WRITTEN, 0L);
    return new DevnetReport.Late(
        total, writes, stale, expired, written, total - stale - expired - written, wronglyWritten);
  }

  /** One send that was held back and is not answered yet. */
  private static final class Held {
    private final ConnectionToken target;
    private final DeliveryContext<Object> delivery;
    private final Context context;
    private final long since = System.nanoTime();
    private boolean gone;

    private Held(ConnectionToken target, DeliveryContext<Object> delivery, Context context) {
      this.target = target;
      this.delivery = delivery;
      this.context = context;
    }
  }
}
