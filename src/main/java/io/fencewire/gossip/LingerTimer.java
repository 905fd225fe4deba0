package io.fencewire.gossip;

import io.fencewire.bus.ShutdownWaitTracker;
import io.fencewire.common.LogLine;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.copy.CopyTracker;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Delays a stop until a peer has received what was published here, for {@code gossip.linger} at most. */
final class LingerTimer {
  private static final Logger LOG = LoggerFactory.getLogger(GossipVerticle.class);
  private static final long POLL_MILLIS = 5;
  private static final int LOGS_PER_LINE = 50;

  private final Context context;
  private final String node;
  private final GossipOptions options;
  private final GossipEngine gossip;
  private final LongSupplier nanoTime;
  private final Consumer<Runnable> turns;
  private @Nullable Future<Void> waiting;

  /** The refresher, each server and gossip itself wait in turn. They share one deadline. */
  private @Nullable Long deadline;

  /** Whether the last peers got everything, but were of a kind that acknowledges nothing. */
  private boolean wasSentUnconfirmed;

  /** Whether the deadline began with a wait for a dial, and the wait for receipts is yet to come. */
  private boolean hasAwaitedPeer;

  /** {@code turns} runs a task in a later turn of gossip. */
  LingerTimer(
      Context context,
      String node,
      GossipOptions options,
      GossipEngine gossip,
      LongSupplier nanoTime,
      Consumer<Runnable> turns) {
    this.context = context;
    this.node = node;
    this.options = options;
    this.gossip = gossip;
    this.nanoTime = nanoTime;
    this.turns = turns;
  }

  /** Only a server may have stopped. A new message of the application gets a new deadline. */
  void published(String topic) {
    if (waiting == null
        && !hasAwaitedPeer
        && !topic.startsWith(TopicMessage.OF_NODES)
        && gossip.links().hasPeer()) {
      deadline = null;
      wasSentUnconfirmed = false;
    }
  }

  /** For how many more milliseconds a stop should wait for a dial. */
  long awaitPeer() {
    if (gossip.links().hasPeer() || gossip.unheard() == 0) {
      return 0;
    }
    hasAwaitedPeer = true;
    return Math.max(0, deadline() - nanoTime.getAsLong()) / 1_000_000;
  }

  private long deadline() {
    if (deadline == null) {
      deadline = nanoTime.getAsLong() + options.linger().toNanos();
    }
    return deadline;
  }

  /** Completes when there is nothing to wait for, or at the deadline. */
  Future<Void> await() {
    hasAwaitedPeer = false;
    if (waiting != null || !gossip.links().hasPeer()) {
      return Objects.requireNonNullElseGet(waiting, Future::succeededFuture);
    }
    long end = deadline();
    Promise<Void> done = Promise.promise();

    waiting = done.future();
    turns.accept(() -> {
      gossip.replication().copies().setClosing(true);
      poll(end, done);
    });
    return ShutdownWaitTracker.record(context.owner(), options.linger().toMillis(), done.future());
  }

  /** The same for a caller with a short timeout. False after a second means "ask again". */
  Future<Boolean> awaitBriefly() {
    Promise<Boolean> isOver = Promise.promise();
    long timer = context.owner().setTimer(1_000, due -> isOver.tryComplete(false));
    await().onSuccess(done -> {
      context.owner().cancelTimer(timer);
      isOver.tryComplete(true);
    });
    return isOver.future();
  }

  private void poll(long end, Promise<Void> done) {
    gossip.filters().chooseForStop();
    if (gossip.hasUndelivered() && nanoTime.getAsLong() - end < 0) {
      context.owner().setTimer(POLL_MILLIS, due -> turns.accept(() -> poll(end, done)));
      return;
    }
    CopyTracker copies = gossip.replication().copies();
    wasSentUnconfirmed |=
        gossip.links().hasPeer() && !copies.hasAcknowledgingPeer() && gossip.unheard() == 0;
    copies.setClosing(false);
    gossip.links().part();
    waiting = null;
    context.runOnContext(later -> done.complete());
  }

  /** Logs the own messages that no other node is known to have. */
  void logUndelivered(boolean hasFolder, boolean retainsAll) {
    if (!options.signs() || wasSentUnconfirmed) {
      if (gossip.unheard() > 0 && !hasFolder) {
        LOG.warn("{}: closing before the last messages were sent to a peer", node);
      }
      return;
    }
    // A sole hub, or the last peer of a LAN, is itself the place where its messages are stored.
    Level level =
        retainsAll && options.carry() == GossipOptions.Carry.ALL ? Level.INFO : Level.WARN;
    List<String> logs = gossip.replication().copies().unreceived();
    for (int from = 0; from < logs.size(); from += LOGS_PER_LINE) {
      LogLine.at(LOG, level).log(
          "{}: closing, and no other node has acknowledged messages {}. {}",
          node,
          String.join("; ", logs.subList(from, Math.min(logs.size(), from + LOGS_PER_LINE))),
          hasFolder
              ? "Those in storage.directory are replicated after the next start"
              : "They may be lost");
    }
  }
}
