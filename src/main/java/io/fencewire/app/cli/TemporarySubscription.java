package io.fencewire.app.cli;

import io.fencewire.api.Envelope;
import io.fencewire.api.From;
import io.fencewire.api.JsonCommands;
import io.fencewire.api.MessageStream;
import io.fencewire.api.PeerNetwork;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.options.QuantityFormatter;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.SyncStatus;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The subscription of a command's own node. It prints on the command's thread, so a slow pipe blocks no event loop. */
final class TemporarySubscription {
  /** The stream pauses while so many events wait to be printed. */
  private static final int WAITING_MAX = 256;

  /** Slower than a peer's limit of connection attempts. */
  private static final long REDIAL_MILLIS = 1_500;

  private final BlockingQueue<Step> steps = new LinkedBlockingQueue<>();
  private final AtomicBoolean isPaused = new AtomicBoolean();
  private final TemporaryNode node;
  private final JoinMixin join;
  private final AdminPortMixin admin;
  private final boolean isOnce;

  /** Work for the command's thread. */
  private interface Step {
    /** Returns whether the command continues. */
    boolean run() throws IOException;
  }

  TemporarySubscription(TemporaryNode node, JoinMixin join, AdminPortMixin admin, boolean isOnce) {
    this.node = node;
    this.join = join;
    this.admin = admin;
    this.isOnce = isOnce;
  }

  /** Gives the printer the events that an admin port would send, until it returns false. */
  void run(String selector, @Nullable From from, BiPredicate<String, JsonObject> printer)
      throws IOException {
    node.await(network -> Future.succeededFuture(network.onEvent(event -> {
      if (event instanceof PeerEvent.Disconnected lost
          && !lost.connection().address().isThrough()) {
        steps.add(() -> reconnect(lost));
      }
    })));
    join.connect(node);
    MessageStream<Envelope<Buffer>> stream = node.await(network -> {
      MessageStream<Envelope<Buffer>> opened =
          JsonCommands.streamWithHeaders(network, selector, from);
      listen(opened, printer);
      return network.syncStatus().map(opened); // gossip answers after it has the subscription
    });
    report("subscribed to " + InvisibleCharacters.quoted(TopicSelector.text(selector)));
    try {
      while (steps.take().run()) {
        if (steps.isEmpty() && isPaused.getAndSet(false)) {
          stream.resume();
        }
      }
    } catch (InterruptedException stopped) {
      throw new IOException("interrupted", stopped);
    }
  }

  private void listen(
      MessageStream<Envelope<Buffer>> stream, BiPredicate<String, JsonObject> printer) {
    BiConsumer<String, JsonObject> print = (kind, json) -> {
      if (steps.size() >= WAITING_MAX) {
        stream.pause();
        isPaused.set(true);
      }
      steps.add(() -> printer.test(kind, json));
    };
    stream.exceptionHandler(problem -> fail(String.valueOf(problem.getMessage())));
    stream.topicGapHandler((topic, gap) -> print.accept("gap", JsonCommands.gap(topic, gap)));
    stream.expiredHandler(message -> print.accept("expired", JsonCommands.expired(message)));
    stream.caughtUpHandler(all -> {
      if (isOnce && stream.status().state() == SyncStatus.State.ALONE) {
        fail("the replay may be incomplete: no node with history has answered");
      } else {
        print.accept("complete", new JsonObject());
      }
    });
    stream.handler(message -> print.accept("message", JsonCommands.messageWithHeaders(message)));
  }

  private void fail(String cause) {
    steps.add(() -> {
      throw new IOException(cause);
    });
  }

  private boolean reconnect(PeerEvent.Disconnected lost) throws IOException {
    String loss =
        "lost peer " + lost.connection().address() + ": " + lost.reason().meaning();
    if (lost.reason() == CloseReason.NOT_ADMITTED) {
      throw new IOException(loss);
    }
    if (join.isOnLan() && !node.await(PeerNetwork::peers).isEmpty()) {
      return true; // neighbours come and go
    }
    report(loss);
    long start = System.nanoTime();
    while (true) {
      node.await(network -> node.vertx().timer(REDIAL_MILLIS));
      try {
        join.connect(node);
        report("connected again");
        return true;
      } catch (IOException problem) {
        if (System.nanoTime() - start >= admin.timeout().toNanos()) {
          throw new IOException(
              "no peer for " + QuantityFormatter.text(admin.timeout()) + " (--timeout): "
                  + problem.getMessage(),
              problem);
        }
      }
    }
  }

  private void report(String line) {
    admin.line().getErr().println(line);
    admin.line().getErr().flush();
  }
}
