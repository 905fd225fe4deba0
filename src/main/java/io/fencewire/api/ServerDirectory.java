package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.ServerClient.Inspection;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleAnswer.RttsAnswer;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.RoleQuestion.AskRtts;
import io.fencewire.bus.message.RoleQuestion.AskServers;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.Role;
import io.fencewire.peer.Rtt;
import io.fencewire.peer.ServerId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The servers of a node, as the API reaches them. Gossip names them, since it hears of each before
 * the node has started. All of it happens on one context, wherever the callers are.
 */
final class ServerDirectory {
  /** Questions for all servers that may be under way; a further one fails at once. */
  static final int QUESTIONS_MAX = 256;

  /** How long an answer is waited for; a command that comes later is not carried out. */
  static final long ANSWER_MILLIS = 5_000;

  /** A server that has not answered by then may hang, and holds up no other question. */
  static final long SILENT_MILLIS = 500;

  private final Context context;
  private final NodeBus bus;
  private final ServerClient client;
  private int questions;

  // What each server has shown last, and the JVMs of which an answer is overdue.
  private final Map<ServerId, Snapshot> latest = new HashMap<>();
  private final Set<String> silent = new HashSet<>();

  ServerDirectory(Vertx vertx, NodeBus bus, LongSupplier nanoTime) {
    this.context = vertx.getOrCreateContext();
    this.bus = bus;
    this.client = new ServerClient(bus, nanoTime);
  }

  /** Calls on the one context; the answer comes on the caller's, if it has one. */
  <T> Future<T> with(Function<ServerClient, Future<T>> call) {
    Context caller = Vertx.currentContext();
    Promise<T> promise = Promise.promise();
    context.runOnContext(turn -> run(() -> call.apply(client)).onComplete(answer -> {
      if (caller == null) {
        promise.handle(answer);
      } else {
        caller.runOnContext(back -> promise.handle(answer));
      }
    }));
    return promise.future();
  }

  /** A command about one server; its clock is found out first if it is not known yet. */
  <T> Future<T> with(ServerId server, Function<ServerClient, Future<T>> call) {
    return with(known ->
        known.knows(server) ? call.apply(known) : inspect().compose(shown -> call.apply(known)));
  }

  /** What all servers have; to be called on the one context. */
  Future<List<Snapshot>> inspect() {
    return inspectAll(this::inspectOrFail);
  }

  /**
   * The same, where one that is silent has what it had last: it may only be paused, and its
   * connections with it.
   */
  Future<List<Snapshot>> inspectPromptly() {
    return inspectAll(this::inspectPromptly);
  }

  private Future<List<Snapshot>> inspectAll(Function<ServerId, Future<Inspection>> question) {
    if (questions >= QUESTIONS_MAX) {
      return Future.failedFuture(new IllegalStateException(
          "node '" + name() + "' is at its limit of " + QUESTIONS_MAX + " queries in flight; retry later"));
    }
    questions++;
    return all()
        .compose(servers -> {
          latest.keySet().retainAll(servers);
          return Future.all(servers.stream().map(question).toList());
        })
        .map(answers -> answers.<Inspection>list().stream()
            .map(Inspection::snapshot)
            .filter(Objects::nonNull)
            .toList())
        .compose(shown -> shown.isEmpty() ? absent() : Future.succeededFuture(shown))
        .onComplete(done -> questions--);
  }

  /** The servers that the node has; one of them may have died just now. */
  Future<List<ServerId>> all() {
    return ask(Role.GOSSIP, new AskServers(), ServersAnswer.class).map(ServersAnswer::servers);
  }

  private Future<Inspection> inspectPromptly(ServerId server) {
    Snapshot last = latest.get(server);
    return last == null || last.jvm().equals(bus.jvm())
        ? inspectOrFail(server)
        : promptly(last.jvm(), () -> inspectOrFail(server), new Inspection(Outcome.WRITTEN, last));
  }

  /** What a JVM answers, or this if it is silent. */
  private <T> Future<T> promptly(String jvm, Supplier<Future<T>> question, T otherwise) {
    if (silent.contains(jvm)) {
      return Future.succeededFuture(otherwise);
    }
    Promise<T> answer = Promise.promise();
    long timer = context.owner().setTimer(SILENT_MILLIS, fired -> {
      silent.add(jvm);
      answer.tryComplete(otherwise);
    });
    question.get().onComplete(given -> {
      context.owner().cancelTimer(timer);
      silent.remove(jvm);
      if (given.succeeded()) {
        answer.tryComplete(given.result());
      } else {
        answer.tryFail(given.cause());
      }
    });
    return answer.future();
  }

  /** What the heartbeats that these servers know have measured; one that is silent, nothing. */
  Future<Map<ConnectionToken, Rtt>> rtts(List<Snapshot> shown) {
    List<Future<RttsAnswer>> asked = shown.stream()
        .flatMap(one -> one.instances().stream())
        .filter(instance -> instance.role() == Role.HEARTBEAT)
        .distinct()
        .map(instance -> promptly(
            instance.jvm(),
            () -> bus.ask(instance, new AskRtts(), ANSWER_MILLIS, RttsAnswer.class)
                .otherwise(new RttsAnswer(Map.of())),
            new RttsAnswer(Map.of())))
        .toList();
    return Future.all(asked).map(all -> {
      Map<ConnectionToken, Rtt> measured = new HashMap<>();
      all.<RttsAnswer>list().forEach(answer -> measured.putAll(answer.rtts()));
      return measured;
    });
  }

  /** Asks a role; fails with words that say what is missing if nobody plays it. */
  <T extends BusRecord> Future<T> ask(Role role, BusRecord question, Class<T> answer) {
    return answered(role, bus.askNear(bus.addresses().role(role), question, ANSWER_MILLIS, answer));
  }

  /** The answer of a role; a failure says which part of the node is missing or silent. */
  <T> Future<T> answered(Role role, Future<T> answer) {
    return answer.recover(problem -> NodeBus.isAbsence(problem)
        ? absent()
        : Future.failedFuture(new IllegalStateException(
            "the " + role.word() + " of node '" + name() + "' did not answer", problem)));
  }

  /** What one server has: nothing if it is gone; one that is silent may have anything. */
  Future<Inspection> inspect(ServerId server) {
    if (hasLeft(server)) {
      // The cluster may take seconds to forget who listened there.
      return Future.succeededFuture(new Inspection(Outcome.STALE, null));
    }
    return client.inspect(server).onSuccess(shown -> {
      if (shown.snapshot() != null) {
        latest.put(server, shown.snapshot());
      } else if (shown.outcome() == Outcome.STALE && !hasLeft(server)) {
        latest.remove(server);
      }
    });
  }

  private Future<Inspection> inspectOrFail(ServerId server) {
    return inspect(server)
        .compose(shown -> shown.isSilent()
            ? Future.failedFuture(new IllegalStateException("server " + server + " of node '"
                + name() + "' did not answer: " + shown.outcome()))
            : Future.succeededFuture(shown));
  }

  private boolean hasLeft(ServerId server) {
    Snapshot last = latest.get(server);
    return last != null && !bus.members().contains(last.jvm());
  }

  /** The failure of a question to a node that is not there. */
  <T> Future<T> absent() {
    return Future.failedFuture(new IllegalStateException("node '" + name()
        + "' does not run in this " + (bus.isClustered() ? "cluster" : "Vert.x")
        + ": it has not started yet, or is closed"));
  }

  private String name() {
    return bus.addresses().node();
  }

  /** An exception in a call is its failure. */
  private static <T> Future<T> run(Supplier<Future<T>> call) {
    try {
      return call.get();
    } catch (RuntimeException problem) {
      return Future.failedFuture(problem);
    }
  }
}
