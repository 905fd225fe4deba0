package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.WorkerSelector;
import io.fencewire.bus.WorkerSelector.Choice;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.bus.message.DirectMessage.Choose;
import io.fencewire.bus.message.DirectMessage.Chosen;
import io.fencewire.bus.message.DirectMessage.Done;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.DrainNotice;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks any node that handles a topic. What one has surely not processed goes to the next by itself;
 * what it may have processed, only if the caller says that repeating does no harm.
 */
record AnycastClient(
    Vertx vertx,
    NodeBus bus,
    RequestClient requests,
    StreamClient streams,
    RttCache ways,
    LongSupplier nanoTime) {
  /** After so many connections that ended, the request may be what ends them. */
  private static final int GONE_MAX = 3;

  /** When no second node was free for a slow request, it is tried again after so long. */
  private static final long SLOW_MILLIS = 500;

  /** How long an answer from another JVM of the node may be under way. */
  private static final long BUS_MILLIS = 1_000;

  /** A request waits only so long for a way to a worker that restarts. The search goes on. */
  private static final long RESTART_REACH_NANOS = 300_000_000L;

  Future<Buffer> ask(String topic, Buffer body, Asking how) {
    RequestClient.check(topic, how.patience());
    PeerException tooLarge = RequestClient.tooLarge(body);
    return tooLarge != null
        ? Future.failedFuture(tooLarge)
        : new Delivery(topic, Bytes.wrap(body.getBytes()), how).begin();
  }

  /** Never fails: a choice without a peer has the reason. */
  private Future<Choice> choose(
      Service service, List<PeerId> without, int tries, long age, long millis) {
    WorkerSelector here = WorkerSelector.all(vertx).get(bus.addresses().node());
    if (here == null) {
      return chooseElsewhere(new Choose(service, without, tries, age, millis * 1_000_000), millis);
    }
    Promise<Choice> chosen = VertxInternals.promise(vertx.getOrCreateContext());
    here.choose(service, without, tries, age, millis * 1_000_000, chosen::complete);
    return chosen.future();
  }

  /** The node does not run in this JVM. */
  private Future<Choice> chooseElsewhere(Choose choose, long millis) {
    return bus.ask(bus.addresses().work(), choose, millis + BUS_MILLIS, Chosen.class)
        .map(chosen -> {
          var desk = new NodeBus.RemoteListener(chosen.jvm(), bus.addresses().work(chosen.jvm()));
          return new Choice(
              chosen.peer(),
              chosen.isHere(),
              chosen.isRestarting(),
              chosen.slowMillis(),
              chosen.failure(),
              chosen.why(),
              (failure, way, isHandedBack) -> bus.tell(
                  desk, new Done(choose.service(), chosen.number(), failure, way, isHandedBack)));
        })
        .otherwise(problem -> new Choice(
            null,
            false,
            false,
            0,
            Failure.NOT_CONNECTED,
            NodeBus.isAbsence(problem)
                ? "handler discovery does not run on this node"
                : "this node did not answer on the event bus: " + problem.getMessage(),
            (failure, way, isHandedBack) -> {}));
  }

  private static PeerException none(Service service, Choice given) {
    Failure failure = given.failure() == null ? Failure.NO_HANDLER : given.failure();
    return new PeerException(failure, "'" + service.topic() + "': " + given.why());
  }

  private static Failure failure(Throwable problem) {
    return problem instanceof PeerException failed ? failed.failure() : Failure.REFUSED;
  }

  private static boolean isHandedBack(@Nullable Throwable problem) {
    return problem instanceof PeerException failed
        && !failed.mayHaveBeenProcessed()
        && String.valueOf(failed.getMessage()).endsWith(DrainNotice.HANDED_BACK);
  }

  /** One request, whoever gets it. */
  private final class Delivery {
    private final Service service;
    private final Bytes body;
    private final Asking how;
    private final long call = RuntimeEnvironment.of(vertx).random().nextLong();
    private final long since = nanoTime.getAsLong();
    private final long until;
    private final Promise<Buffer> end = Promise.promise();
    private final List<PeerId> open = new ArrayList<>();
    private int tries;
    private int gone;
    private @Nullable PeerException worst;

    private Delivery(String topic, Bytes body, Asking how) {
      this.service = new Service(topic, false);
      this.body = body;
      this.how = how;
      this.until = since + how.patience().toNanos();
    }

    private long millisLeft() {
      return (until - nanoTime.getAsLong()) / 1_000_000;
    }

    private Future<Buffer> begin() {
      next();
      return end.future();
    }

    /** Gives it to a node, or to one more if some have it already. */
    private void next() {
      long millis = millisLeft();
      if (millis < 1) { // also when a place in line has taken all its time
        if (open.isEmpty()) { // else the node that has it reports the timeout
          choose(service, List.of(), tries, nanoTime.getAsLong() - since, 0)
              .onSuccess(why -> fail(none(service, why)));
        }
        return;
      }
      Future<Choice> choice =
          choose(service, List.copyOf(open), tries, nanoTime.getAsLong() - since, millis);
      boolean waits = !choice.isComplete(); // in line
      long timer = waits ? vertx.setTimer(millis, late -> next()) : -1;
      choice.onSuccess(chosen -> {
        vertx.cancelTimer(timer);
        if (waits && chosen.failure() == Failure.BUSY && how.isPatient()) {
          next(); // it keeps its place
        } else {
          chosen(chosen);
        }
      });
    }

    private void chosen(Choice chosen) {
      PeerId peer = chosen.peer();
      if (peer != null && end.future().isComplete()) {
        chosen.ending().told(Failure.NOT_SENT, 0, false);
      } else if (peer != null) {
        give(chosen, peer);
      } else if (open.isEmpty()) {
        fail(none(service, chosen));
      } else {
        vertx.setTimer(SLOW_MILLIS, later -> company());
      }
    }

    /** The node that has it takes long. */
    private void company() {
      if (!open.isEmpty() && !end.future().isComplete()) {
        next();
      }
    }

    private void give(Choice chosen, PeerId peer) {
      tries++;
      open.add(peer);
      long timer = how.isRepeatable()
          ? vertx.setTimer(Math.max(1, chosen.slowMillis()), slow -> company())
          : -1;
      long soon = nanoTime.getAsLong() + RESTART_REACH_NANOS;
      long reachUntil = chosen.isRestarting() && soon - until < 0 ? soon : until;
      Future<Buffer> answer = chosen.isHere()
          ? requests.askHere(new Asked(peer, service.topic(), call, body), millisLeft(), how.patience()) : requests.ask(peer, service.topic(), body, call, how.patience(), until, reachUntil);
      answer.onComplete(result -> {
        vertx.cancelTimer(timer);
        open.remove(peer);
        chosen
            .ending()
            .told(
                result.succeeded() ? null : failure(result.cause()),
                ways.to(peer),
                isHandedBack(result.cause()));
        if (result.succeeded()) {
          end.tryComplete(result.result());
        } else {
          judge(result.cause());
        }
      });
      how.tried().accept(peer); // last, for it may throw
    }

    private void judge(Throwable problem) {
      Failure failure = failure(problem);
      gone += failure == Failure.PEER_GONE ? 1 : 0;
      boolean mayRepeat = switch (failure) {
        case NO_HANDLER, NOT_CONNECTED, NOT_SENT, BUSY, UNSUPPORTED -> true;
        case PEER_GONE -> how.isRepeatable() && gone < GONE_MAX;
        case REFUSED, TOO_LARGE, TIMEOUT -> false;
      };
      if (!mayRepeat) {
        fail(problem);
        return;
      }
      if (worst == null && failure.mayHaveBeenProcessed()) {
        worst = (PeerException) problem;
      }
      if (open.isEmpty() && !end.future().isComplete()) {
        next();
      }
    }

    /** A node that may have processed the request is worth more than a later one that has not. */
    private void fail(Throwable problem) {
      end.tryFail(worst != null && !failure(problem).mayHaveBeenProcessed() ? worst : problem);
    }
  }

  /** Opens a stream to any node that takes them; to another one as long as none has taken it. */
  Future<PeerStream> open(String topic) {
    TopicMessage.check(topic);
    return open(new Service(topic, true), 0, nanoTime.getAsLong() + 5_000_000_000L);
  }

  private Future<PeerStream> open(Service service, int tries, long until) {
    long millis = Math.max(1, (until - nanoTime.getAsLong()) / 1_000_000);
    return choose(service, List.of(), tries, 0, millis).compose(chosen -> {
      PeerId peer = chosen.peer();
      return peer == null
          ? Future.failedFuture(none(service, chosen))
          : streams
              .open(Objects.requireNonNull(peer), service.topic())
              .onComplete(opened -> chosen
                  .ending()
                  .told(opened.succeeded() ? null : failure(opened.cause()), ways.to(peer), false))
              .recover(problem -> until - nanoTime.getAsLong() > 0
                  ? open(service, tries + 1, until)
                  : Future.failedFuture(problem));
    });
  }
}
