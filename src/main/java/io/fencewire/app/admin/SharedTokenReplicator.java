package io.fencewire.app.admin;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.TokenMessage.ExchangeTokens;
import io.fencewire.bus.message.TokenMessage.PortTokens;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the shared tokens of a node's admin ports equal, over the event bus. A port sends each change to the others, and
 * polls them for what it has missed. Use it from one context.
 */
final class SharedTokenReplicator {
  /** The field of a reply that lists the ports which may lack a change. */
  static final String UNREACHED = "unreached";

  private static final Logger LOG = LoggerFactory.getLogger(SharedTokenReplicator.class);
  private static final long ANSWER_MILLIS = 5_000;
  private static final long SAVE_MILLIS = 4_000;
  private static final int POLL_SECONDS = 3;
  private static final long POLL_MILLIS_MAX = 80_000;
  private static final String ALL = "";
  private static final String ABSENT = "it is down, or cut off from this JVM";

  private final Vertx vertx;
  private final NodeBus bus;
  private final SharedTokenStore store;
  private String port = "";
  private boolean isCurrent;
  private int seconds;
  private Future<?> poll = Future.succeededFuture();

  // How long a poll waits. It grows after a timeout, because a large set may need longer on a slow
  // link.
  private long pollMillis = ANSWER_MILLIS;

  SharedTokenReplicator(Vertx vertx, String node, SharedTokenStore store) {
    this.vertx = vertx;
    this.bus = new NodeBus(vertx, node);
    this.store = store;
  }

  /** Reads the file, and merges it with the other ports. A failure of either is retried, so only that of the bus fails this. */
  Future<?> start(ListenAddress listening, Instant now) {
    port = nameOf(listening);
    return store
        .open(port, bus.jvm(), now)
        .transform(read -> bus.isClustered()
            ? bus.listen(bus.addresses().tokens(bus.jvm()), ExchangeTokens.class, this::answer)
                .completion()
            : Future.<Void>succeededFuture())
        .compose(registered -> send(ALL, now));
  }

  /** A name that tells an operator which JVM is meant, and usually outlasts a restart. */
  private String nameOf(ListenAddress listening) {
    if (!bus.isClustered()) {
      return listening.toString();
    }
    String host = VertxInternals.clusterManager(vertx).getNodeInfo().host();
    return listening.ip().equals(host) ? listening.toString() : listening + " on " + host;
  }

  /** Whether each other port in the cluster has answered since the start. Until then, the file may lack revocations. */
  boolean isCurrent() {
    return isCurrent;
  }

  /** Follows the file, retries a failed save, and polls the other ports. */
  void everySecond(Instant now) {
    if (store.isIdle()) {
      store.sync(now).onFailure(cause -> LOG.debug("the shared tokens are not saved", cause));
    }
    if ((++seconds % POLL_SECONDS == 0 || !isCurrent) && poll.isComplete()) {
      store.merge(store.set().withPortsOf(bus.members(), now), now);
      poll = exchange(new ExchangeTokens(store.digest(), "", ALL), now)
          .onFailure(cause -> LOG.warn("can't poll the shared tokens", cause));
    }
  }

  /** Saves a new token, and sends it to the other ports. The result lists those that may lack it. */
  Future<JsonArray> add(ScopedToken token, Instant now) {
    return store
        .add(token, now)
        .compose(saved -> send(token.name(), now))
        .compose(unreached ->
            save(now).map(toJson(unreached))); // for the names of the ports that have it now
  }

  /**
   * Revokes the tokens of this name at all ports. It may be repeated.
   *
   * @return whether there is or was such a token. Fails unless every port has answered, and saved what it knows
   */
  Future<Boolean> revoke(String name, Instant now) {
    return revokeKnown(name, now)
        // Another port may have had a token that this one has missed.
        .compose(unreached ->
            store.set().hasToken(name) ? revokeKnown(name, now) : Future.succeededFuture(unreached))
        .compose(unreached -> unreached.isEmpty()
            ? Future.succeededFuture(store.set().hasRevocation(name))
            : Future.failedFuture(incomplete(name, unreached)));
  }

  private Future<Map<String, String>> revokeKnown(String name, Instant now) {
    store.merge(store.set().revoke(name), now);
    Future<String> saved = save(now);
    return send(name, now)
        .compose(unreached -> saved.map(problem -> {
          if (!problem.isEmpty()) {
            unreached.put(port, problem);
          }
          return unreached;
        }));
  }

  private HttpProblem incomplete(String name, Map<String, String> unreached) {
    String ports = unreached.entrySet().stream()
        .map(one -> one.getKey() + " (" + one.getValue() + ")")
        .collect(Collectors.joining(", "));
    // An unknown name is not repeated, because it may be the secret.
    HttpProblem problem = store.set().hasRevocation(name)
        ? HttpProblem.of(
                504,
                "token '" + name
                    + "' is revoked, but not yet for good at the JVMs with these admin ports: "
                    + ports
                    + ". Each learns of it when it reaches one of the others; repeat the command to check")
            .with("name", name)
        : HttpProblem.of(
            504,
            "no token has this name here, but the JVMs with these admin ports may have one: "
                + ports);
    return problem.with(UNREACHED, toJson(unreached));
  }

  private static JsonArray toJson(Map<String, String> unreached) {
    JsonArray json = new JsonArray();
    unreached.forEach((name, problem) -> json.add(JsonObject.of("port", name, "problem", problem)));
    return json;
  }

  /** The result says why the set is not saved; it is empty if it is. */
  private Future<String> save(Instant now) {
    return FutureLoops.withTimeout(vertx.getOrCreateContext(), store.sync(now), SAVE_MILLIS)
        .map("")
        .otherwise(cause -> "it has the change only in memory: " + cause.getMessage());
  }

  /** A change sends only its own token, so its cost does not depend on the others. */
  private Future<Map<String, String>> send(String name, Instant now) {
    return exchange(new ExchangeTokens(store.digest(), encode(name), name), now);
  }

  private String encode(String name) {
    return (name.equals(ALL) ? store.set() : store.set().named(name)).toJson().encode();
  }

  /** Asks the other ports, and merges their replies. The result has each port with a problem. */
  private Future<Map<String, String>> exchange(ExchangeTokens question, Instant now) {
    boolean isPoll = question.tokens().isEmpty();
    long millis = isPoll ? pollMillis : ANSWER_MILLIS;
    Map<String, String> problems = new HashMap<>();
    boolean wasListed = isListed();
    List<String> silent = new ArrayList<>();
    List<Future<?>> asks = new ArrayList<>();
    for (String jvm : bus.members()) {
      if (!jvm.equals(bus.jvm())) {
        asks.add(bus.ask(
                new NodeBus.RemoteListener(jvm, bus.addresses().tokens(jvm)),
                question,
                millis,
                PortTokens.class)
            .compose(reply -> {
              merge(reply.tokens(), now);
              problems.put(jvm, reply.problem());
              return Future.<Void>succeededFuture();
            })
            .recover(cause -> {
              if (!NodeBus.isAbsence(cause)) { // else that JVM has no admin port now
                silent.add(jvm);
                problems.put(
                    jvm,
                    NodeBus.isTimeout(cause)
                        ? "it did not answer within " + millis / 1_000 + " s"
                        : String.valueOf(cause.getMessage()));
              }
              return Future.succeededFuture();
            }));
      }
    }
    return Future.all(asks).compose(all -> {
      isCurrent |= silent.isEmpty() && question.name().equals(ALL);
      if (isPoll) {
        pollMillis = silent.isEmpty() ? ANSWER_MILLIS : Math.min(2 * millis, POLL_MILLIS_MAX);
      }
      // With its first token, this port must become known, or a revocation that misses it would not
      // say so.
      return !wasListed && isListed()
          ? send(question.name(), now)
          : Future.succeededFuture(byPort(problems));
    });
  }

  private boolean isListed() {
    return store.set().ports().containsKey(port);
  }

  /** Names the JVMs with a problem by their ports, and adds the ports whose JVMs have not answered. */
  private Map<String, String> byPort(Map<String, String> problems) {
    Map<String, String> jvms = store.set().jvmsOfPorts();
    Map<String, String> named = new TreeMap<>();
    jvms.forEach((name, jvm) -> named.put(name, problems.getOrDefault(jvm, ABSENT)));
    problems.forEach((jvm, problem) -> {
      if (!jvms.containsValue(jvm)) {
        named.put("that of JVM " + jvm, problem);
      }
    });
    named.remove(port);
    named.values().removeIf(String::isEmpty);
    return named;
  }

  private void answer(Message<ExchangeTokens> message) {
    ExchangeTokens question = message.body();
    Instant now = Instant.now();
    Future.succeededFuture(question.tokens())
        .compose(tokens -> {
          merge(tokens, now);
          return tokens.isEmpty() ? Future.succeededFuture("") : save(now);
        })
        .onSuccess(problem -> NodeBus.answer(
            message,
            new PortTokens(
                store.digest().equals(question.digest()) ? "" : encode(question.name()), problem)))
        .onFailure(
            cause -> NodeBus.fail(message, 0, "it can't read the tokens: " + cause.getMessage()));
  }

  private void merge(String tokens, Instant now) {
    if (!tokens.isEmpty()) {
      store.merge(
          SharedTokenSet.fromJson(new JsonObject(tokens)).withPortsOf(bus.members(), now), now);
    }
  }
}
