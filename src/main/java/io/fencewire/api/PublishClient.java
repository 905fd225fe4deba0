package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.HistoryMessage.AskKept;
import io.fencewire.bus.message.RoleAnswer.Here;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.bus.message.RoleAnswer.Taken;
import io.fencewire.bus.message.RoleQuestion.AskInstance;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CopyResult;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Role;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireLimits;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One application's way of messages to gossip. What is published on a topic while others are being
 * written goes there together, and shares a signature: every node has to check each. May be called
 * from any thread.
 */
final class PublishClient {
  /** Bytes that may be under way; a further message fails at once. */
  static final long IN_FLIGHT_MAX = 32L * 1024 * 1024;

  /** What is published waits for no others longer than this. */
  private static final long GATHERED_MILLIS = 20;

  private static final int OVERHEAD = 64;

  private static final long PATIENCE_NANOS = ServerDirectory.ANSWER_MILLIS * 1_000_000;

  /** What gossip writes in the last moment it answers a moment later. */
  private static final long GRACE_MILLIS = 500;

  private final Context context;
  private final NodeBus bus;
  private final ServerDirectory servers;
  private final CopyClient copies;
  private final LongSupplier nanoTime;
  private final Set<Future<Published>> writing = ConcurrentHashMap.newKeySet();
  private final AtomicLong inFlight = new AtomicLong();

  // By topic, as long as something of it is being written: what is to follow.
  private final Map<String, List<Letter>> waiting = new HashMap<>();

  PublishClient(Vertx vertx, NodeBus bus, ServerDirectory servers, LongSupplier nanoTime) {
    this.context = vertx.getOrCreateContext();
    this.bus = bus;
    this.servers = servers;
    this.copies = new CopyClient(bus, servers);
    this.nanoTime = nanoTime;
  }

  /** One message, the copies that it needs, and who waits for its name. */
  private record Letter(Bytes body, @Nullable AwaitCopies wanted, Promise<MessageId> name) {}

  /** Hands a message over; answers with its name. One that comes too late is not published. */
  Future<MessageId> publish(String topic, Buffer body, @Nullable AwaitCopies wanted) {
    long size = (long) body.length() + OVERHEAD;
    if (inFlight.addAndGet(size) > IN_FLIGHT_MAX) {
      inFlight.addAndGet(-size);
      return Future.failedFuture(
          new IllegalStateException(
              "can't publish on '" + topic + "': the limit of " + IN_FLIGHT_MAX + " bytes in flight is reached; retry when earlier publishes have completed"));
    }
    Promise<MessageId> name = Promise.promise();
    Letter letter = new Letter(Bytes.wrap(body.getBytes()), wanted, name);
    context.runOnContext(now -> add(topic, letter));
    name.future().onComplete(done -> inFlight.addAndGet(-size));
    return name.future();
  }

  /** Waits for the copies of all that was published, also if its future is still open. */
  Future<Void> flush(AwaitCopies command) {
    return Future.<Void>future(written -> context.runOnContext(turn -> {
          waiting.forEach((topic, letters) -> {
            if (!letters.isEmpty()) {
              post(topic, letters);
            }
          });
          // A publish that fails tells its own caller.
          Future.join(List.copyOf(writing)).onComplete(all -> written.complete());
        }))
        .compose(written -> copies.flush(command));
  }

  private void add(String topic, Letter letter) {
    boolean first = !waiting.containsKey(topic);
    List<Letter> letters = waiting.computeIfAbsent(topic, none -> new ArrayList<>());
    boolean alone =
        letter.body.size() > WireLimits.PRIVATE_BODY_MAX; // else what goes with it is refused too
    if (alone && !letters.isEmpty()) {
      post(topic, letters);
    }
    letters.add(letter);
    if (alone) {
      post(topic, letters);
    }
    if (first) {
      context.runOnContext(over -> next(topic, letters));
    }
  }

  /** Posts what waits. What comes while that is being written goes next, all together. */
  private void next(String topic, List<Letter> letters) {
    if (letters.isEmpty()) {
      waiting.remove(topic);
    } else {
      post(topic, letters)
          .timeout(GATHERED_MILLIS, TimeUnit.MILLISECONDS)
          .onComplete(written -> context.runOnContext(turn -> next(topic, letters)));
    }
  }

  private Future<Published> post(String topic, List<Letter> waiting) {
    List<Letter> letters = List.copyOf(waiting);
    waiting.clear();
    List<Bytes> bodies = letters.stream().map(Letter::body).toList();
    Future<Published> written = tellGossip(topic, bodies);
    writing.add(written);
    written
        .onComplete(end -> writing.remove(written))
        .onSuccess(published -> complete(letters, published))
        .onFailure(problem -> letters.forEach(letter -> letter.name.fail(problem)));
    return written; // what is to follow need not wait for the disk
  }

  /** The local fsync and the copies are waited for side by side. */
  private void complete(List<Letter> letters, Published published) {
    Map<AwaitCopies, LogRange> spans = new LinkedHashMap<>();
    for (int i = 0; i < letters.size(); i++) {
      AwaitCopies wanted = letters.get(i).wanted;
      long number = published.numbers().get(i);
      if (wanted != null && number != 0) {
        spans.merge(
            wanted,
            new LogRange(published.log(), number, number),
            (first, last) -> new LogRange(first.log(), first.from(), last.to()));
      }
    }
    Map<AwaitCopies, Future<CopyResult>> results = new HashMap<>();
    spans.forEach((wanted, span) -> results.put(wanted, copies.await(published, span, wanted)));
    kept(published).onComplete(stored -> {
      for (int i = 0; i < letters.size(); i++) {
        MessageId id = new MessageId(published.log(), published.numbers().get(i));
        Promise<MessageId> name = letters.get(i).name;
        AwaitCopies wanted = letters.get(i).wanted;
        if (id.number() == 0) {
          name.fail(new IllegalArgumentException(published.problem()));
        } else if (stored.failed()) {
          name.fail(new NotStoredException(id, stored.cause()));
        } else if (wanted == null) {
          name.complete(id);
        } else {
          Objects.requireNonNull(results.get(wanted))
              .compose(result -> CopyClient.resultFor(id, wanted, result))
              .onComplete(name);
        }
      }
    });
  }

  /** Where the node has a journal on disk, a message is there before the application hears of it. */
  private Future<Taken> kept(Published published) {
    long first =
        published.numbers().stream().filter(number -> number != 0).findFirst().orElse(0L);
    if (published.keeper() == null || first == 0) {
      return Future.succeededFuture();
    }
    AskKept question = new AskKept(new MessageId(published.log(), first));
    return bus.ask(published.keeper(), question, ServerDirectory.ANSWER_MILLIS, Taken.class)
        .recover(problem -> Future.failedFuture(
            problem instanceof ReplyException reply && reply.failureType() == ReplyFailure.TIMEOUT
                ? new IOException("fsync timed out after 5 s", problem)
                : new IOException(problem.getMessage(), problem)));
  }

  /** Gossip in this JVM takes the messages; where there is none, one in another JVM does. */
  private Future<Published> tellGossip(String topic, List<Bytes> bodies) {
    long asked = nanoTime.getAsLong();
    String gossip = bus.addresses().role(Role.GOSSIP);
    Publish command = new Publish(topic, bodies, asked + PATIENCE_NANOS);
    Future<Published> answer = bus.askHere(
            gossip, command, ServerDirectory.ANSWER_MILLIS + GRACE_MILLIS, Published.class)
        .recover(problem -> bus.isClustered() && NodeBus.isAbsence(problem)
            ? tellGossipElsewhere(gossip, topic, bodies, asked)
            : Future.failedFuture(problem));
    return servers
        .answered(Role.GOSSIP, answer)
        .recover(problem -> Future.failedFuture(
            problem.getCause() instanceof ReplyException reply
                    && reply.failureType() == ReplyFailure.TIMEOUT
                ? new IllegalStateException(
                    "publish on '" + topic + "' timed out after 5 s: the peers can't keep up, the topic's" + " validator does not answer, or a JVM of the node hangs",
                    problem)
                : problem));
  }

  /** The deadline is in the clock of the other JVM, so that is asked for first. */
  private Future<Published> tellGossipElsewhere(
      String gossip, String topic, List<Bytes> bodies, long asked) {
    return bus.ask(gossip, new AskInstance(), ServerDirectory.ANSWER_MILLIS, Here.class)
        .compose(here -> {
          long left = PATIENCE_NANOS - (nanoTime.getAsLong() - asked);
          return bus.ask(
              here.instance(),
              new Publish(topic, bodies, here.reading() + left),
              Math.max(0, left / 1_000_000) + GRACE_MILLIS,
              Published.class);
        });
  }
}
