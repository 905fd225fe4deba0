package io.fencewire.api;

import io.fencewire.api.group.GroupExchange;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.HubDrainMessage;
import io.fencewire.bus.message.HubDrainMessage.DrainState;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.HubConfirmations;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/** Asks the stores and the groups of a hub about its drain, and lets a {@link HubDrainJudge} decide. */
record HubDrainClient(Vertx vertx, NodeBus bus, ServerDirectory servers) {
  private static final long ANSWER_MILLIS = 10_000;
  private static final long POLL_MILLIS = 250;

  /** The groups forget an earlier drain first, so that none of its confirmations counts for this one. */
  Future<HubDrainStatus> start() {
    return groupNames()
        .compose(names -> Future.all(names.stream().map(this::forgetDrain).toList()))
        .recover(
            problem -> failure("the drain has not begun, because the hub's groups did not answer: "
                + problem.getMessage()))
        .compose(forgotten -> command(new HubDrainMessage.StartDrain(), "the drain may have begun"))
        .compose(this::withGroups);
  }

  Future<Void> cancel() {
    return command(new HubDrainMessage.CancelDrain(), "the hub may still be draining")
        .mapEmpty();
  }

  Future<HubDrainStatus> status() {
    return askStores(new HubDrainMessage.AskDrain()).compose(this::withGroups);
  }

  Future<HubDrainStatus> drain(long timeoutMillis) {
    LongSupplier nanoTime = RuntimeEnvironment.of(vertx).nanoTime();
    long endNanos = nanoTime.getAsLong() + timeoutMillis * 1_000_000;
    return start().compose(first -> {
      Promise<HubDrainStatus> done = Promise.promise();
      new DrainWait(
              this, first, timeoutMillis, () -> (endNanos - nanoTime.getAsLong()) / 1_000_000, done)
          .check(first);
      return done.future();
    });
  }

  /** Polls until the drain that began with {@code first} has an outcome. */
  private record DrainWait(
      HubDrainClient client,
      HubDrainStatus first,
      long timeoutMillis,
      LongSupplier leftMillis,
      Promise<HubDrainStatus> done) {
    private void check(HubDrainStatus status) {
      if (!status.isDraining()) {
        fail("the drain has ended early: it was cancelled, or the hub has restarted");
      } else if (status.stores() < first.stores()
          || (status.isDrained() && status.groups() < first.groups())) {
        fail("the drain is incomplete: a JVM or a group of the hub has stopped meanwhile");
      } else if (status.isDrained()) {
        done.complete(status);
      } else {
        retry(status.describe());
      }
    }

    private void retry(String missing) {
      long left = leftMillis.getAsLong();
      if (left <= 0) {
        fail("the hub is not drained after " + timeoutMillis
            + " ms, and stays draining until that is cancelled: " + missing);
        return;
      }
      FutureLoops.delay(client.vertx, Math.min(POLL_MILLIS, left))
          .onFailure(done::fail)
          .onSuccess(later -> poll(missing));
    }

    /** A question that gets no answer must not outlast the caller's timeout. */
    private void poll(String missing) {
      Future<HubDrainStatus> status = client.status();
      FutureLoops.awaitAtMost(client.vertx, status, Math.max(POLL_MILLIS, leftMillis.getAsLong()))
          .onComplete(waited -> {
            if (status.succeeded()) {
              check(status.result());
            } else if (status.cause() instanceof NodeNotRunningException) {
              done.fail(status.cause());
            } else {
              retry(status.failed() ? String.valueOf(status.cause().getMessage()) : missing);
            }
          });
    }

    private void fail(String why) {
      done.fail(new IllegalStateException(why));
    }
  }

  /** A command that each JVM must confirm. */
  private Future<HubDrainJudge> command(HubDrainMessage command, String doubt) {
    return askEachJvm(command)
        .compose(judge -> judge.failures().isEmpty()
            ? requireStore(judge)
            : failure(doubt + ", so repeat the command: " + String.join("; ", judge.failures())));
  }

  private Future<HubDrainJudge> askStores(HubDrainMessage question) {
    return askEachJvm(question).compose(this::requireStore);
  }

  private Future<HubDrainJudge> requireStore(HubDrainJudge judge) {
    if (judge.isAbsent()) {
      return servers.absent();
    }
    String obstacle = judge.obstacle();
    return obstacle == null
        ? Future.succeededFuture(judge)
        : failure("node '" + bus.addresses().node() + "' can't be drained: " + obstacle);
  }

  /** A JVM of the cluster without a listener does not run this node. */
  private Future<HubDrainJudge> askEachJvm(HubDrainMessage request) {
    List<Future<DrainState>> answers = bus.members().stream()
        .map(jvm -> bus.ask(
            new NodeBus.RemoteListener(jvm, bus.addresses().history(jvm)),
            request,
            ANSWER_MILLIS,
            DrainState.class))
        .toList();
    return Future.join(answers)
        .transform(all -> Future.succeededFuture(new HubDrainJudge(
            answers.stream().filter(Future::succeeded).map(Future::result).toList(),
            answers.stream()
                .map(Future::cause)
                .filter(Objects::nonNull)
                .filter(problem -> !NodeBus.isAbsence(problem))
                .map(problem -> String.valueOf(problem.getMessage()))
                .toList())));
  }

  /** A group begins its confirmation at the first question, so it is asked only while the stores are draining. */
  private Future<HubDrainStatus> withGroups(HubDrainJudge judge) {
    if (!judge.isDraining()) {
      return Future.succeededFuture(judge.status(Map.of(), List.of()));
    }
    return groupNames()
        .compose(
            names -> askGroups(judge, judge.groupsToAsk(names)),
            problem -> Future.succeededFuture(judge.status(
                Map.of(), List.of("the hub's groups are unknown: " + problem.getMessage()))));
  }

  private Future<HubDrainStatus> askGroups(HubDrainJudge judge, List<String> names) {
    Map<String, Future<HubConfirmations>> answers = new LinkedHashMap<>();
    names.forEach(name -> answers.put(
        name, askGroup(name, new ReaderMessage.AskHubConfirmations(), HubConfirmations.class)));
    return Future.join(List.copyOf(answers.values())).transform(all -> {
      Map<String, HubConfirmations> groups = new LinkedHashMap<>();
      List<String> unknown = new ArrayList<>();
      answers.forEach((name, answer) -> {
        if (answer.succeeded()) {
          groups.put(name, answer.result());
        } else if (NodeBus.isAbsence(answer.cause())) {
          unknown.add("group '" + name + "' has neither hubs nor hubRole, or does not run yet");
        } else {
          unknown.add(
              "the state of group '" + name + "' is unknown: " + answer.cause().getMessage());
        }
      });
      return Future.succeededFuture(judge.status(groups, unknown));
    });
  }

  /** A group that does not replicate now has nothing to forget. */
  private Future<ReaderMessage.Done> forgetDrain(String group) {
    return askGroup(group, new ReaderMessage.ResetHubConfirmations(), ReaderMessage.Done.class)
        .recover(problem ->
            NodeBus.isAbsence(problem) ? Future.succeededFuture() : Future.failedFuture(problem));
  }

  private <T extends ReaderMessage> Future<T> askGroup(
      String name, ReaderMessage request, Class<T> answer) {
    return bus.askNear(bus.addresses().groupReplicator(name), request, ANSWER_MILLIS, answer);
  }

  private Future<List<String>> groupNames() {
    return GroupExchange.list(bus)
        .map(
            all -> all.stream().map(one -> ((JsonObject) one).getString("name")).toList());
  }

  private static <T> Future<T> failure(String why) {
    return Future.failedFuture(new IllegalStateException(why));
  }
}
