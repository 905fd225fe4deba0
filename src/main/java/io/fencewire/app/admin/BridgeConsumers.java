package io.fencewire.app.admin;

import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.protocol.wire.DrainNotice;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of one node that WebSocket clients consume. Each has one bus consumer, which gives a
 * message to the right client. A client that starts a handler or a reader holds a claim on it at the
 * gateway; the claim is released when the client leaves. Use it from one context.
 */
final class BridgeConsumers {
  private final NodeBus bus;
  private final JsonBus json;
  private final Map<String, Endpoint> endpoints = new HashMap<>();

  private static final class Endpoint {
    private final Set<BridgeSession> registered = new LinkedHashSet<>();
    private final Set<BridgeSession> draining = new HashSet<>();

    /** The job slots of each claim, oldest first. */
    private final Map<BridgeSession, Integer> claims = new LinkedHashMap<>();

    private @Nullable MessageConsumer<Object> consumer;

    /** For a reader: its latest client. An earlier one may be dead without our knowing. */
    private @Nullable BridgeSession owner;

    private List<BridgeSession> active() {
      return registered.stream().filter(session -> !draining.contains(session)).toList();
    }
  }

  BridgeConsumers(Vertx vertx, String node) {
    this.bus = new NodeBus(vertx, node);
    this.json = new JsonBus(vertx, bus);
  }

  NodeBus bus() {
    return bus;
  }

  JsonBus json() {
    return json;
  }

  void register(String address, BridgeSession session) {
    Endpoint endpoint = endpoints.computeIfAbsent(address, none -> new Endpoint());
    endpoint.registered.add(session);
    if (endpoint.consumer == null) {
      endpoint.consumer = bus.listenInJson(address, message -> dispatch(endpoint, message));
    }
  }

  /** Returns whether the client has a claim. It keeps that until it disconnects. */
  boolean unregister(String address, BridgeSession session) {
    Endpoint endpoint = endpoints.get(address);
    if (endpoint == null) {
      return false;
    }
    endpoint.registered.remove(session);
    tidy(address, endpoint);
    return endpoint.claims.containsKey(session);
  }

  /** The gateway has started a handler for this client; or a reader, if {@code slots} is null. */
  void claim(String address, BridgeSession session, @Nullable Integer slots) {
    Endpoint endpoint = endpoints.computeIfAbsent(address, none -> new Endpoint());
    endpoint.claims.put(session, slots == null ? Integer.MAX_VALUE : slots);
    endpoint.draining.removeIf(other -> other == session || !endpoint.registered.contains(session));
    endpoint.owner = slots == null ? session : null;
    tidy(address, endpoint);
  }

  /** Whether this client has registered at an address, or has a claim on it. */
  boolean isUsedBy(String address, BridgeSession session) {
    Endpoint endpoint = endpoints.get(address);
    return endpoint != null
        && (endpoint.registered.contains(session) || endpoint.claims.containsKey(session));
  }

  /** Whether this client uses an address that another active client has a claim on. */
  boolean isShared(String address, BridgeSession session) {
    Endpoint endpoint = endpoints.get(address);
    return endpoint != null
        && isUsedBy(address, session)
        && endpoint.active().stream()
            .anyMatch(other -> other != session && endpoint.claims.containsKey(other));
  }

  /**
   * Gives this client no more messages, until its next claim. Its slots count until {@code answered}
   * completes: its running jobs must not take those of the others.
   */
  Future<?> leave(String address, BridgeSession session, Future<Void> answered) {
    Endpoint endpoint = Objects.requireNonNull(endpoints.get(address));
    endpoint.draining.add(session);
    return answered.compose(done -> {
      boolean hasClaim =
          !endpoint.active().contains(session) && endpoint.claims.remove(session) != null;
      return hasClaim ? release(address, session).mapEmpty() : Future.succeededFuture();
    });
  }

  /** The gateway ends a handler for all. A later worker's claim must not bring the others back. */
  void drainAll(String address) {
    Endpoint endpoint = endpoints.get(address);
    if (endpoint != null) {
      endpoint.draining.addAll(endpoint.registered);
      endpoint.claims.clear();
      tidy(address, endpoint);
    }
  }

  /** Whether this is the address of a group's instance. Only the client that started it consumes it. */
  boolean isInstance(String address) {
    return address.startsWith(bus.addresses().jsonInstancePrefix());
  }

  /** The gateway has ended the instance at this address. */
  void remove(String address) {
    Endpoint endpoint = endpoints.get(address);
    if (endpoint != null) {
      endpoint.registered.clear();
      endpoint.claims.clear();
      tidy(address, endpoint);
    }
  }

  /** Moves each reader from its silent clients to a waiting one, if there is any. */
  void moveSilentReaders() {
    endpoints.forEach((address, endpoint) -> {
      if (endpoint.owner != null) {
        List<BridgeSession> silent =
            endpoint.registered.stream().filter(one -> one.socket().isSilent()).toList();
        List<BridgeSession> others =
            endpoint.active().stream().filter(one -> !silent.contains(one)).toList();
        if (!silent.isEmpty() && !others.isEmpty()) {
          endpoint.owner = others.contains(endpoint.owner) ? endpoint.owner : others.get(0);
          silent.forEach(session -> session.handBack(address));
        }
      }
    });
  }

  private void dispatch(Endpoint endpoint, Message<Object> message) {
    Predicate<BridgeSession> mayReceive = session -> session.mayReceive(bus.addresses(), message);
    if (!message.isSend()) {
      List.copyOf(endpoint.registered).stream()
          .filter(mayReceive)
          .forEach(session -> session.deliver(message));
      return;
    }
    BridgeSession chosen = choose(endpoint, message.address(), mayReceive);
    if (chosen == null) {
      NodeBus.fail(
          message,
          NodeBus.BUSY,
          endpoint.active().isEmpty()
              ? DrainNotice.HANDED_BACK
              : "the clients are at their limit of messages without a reply");
    } else {
      endpoint.registered.remove(chosen); // to the end, so that equals take turns
      endpoint.registered.add(chosen);
      chosen.deliver(message);
    }
  }

  /** A reader's owner, or else the client that uses the smallest part of its slots. */
  private static @Nullable BridgeSession choose(
      Endpoint endpoint, String address, Predicate<BridgeSession> mayReceive) {
    BridgeSession owner = endpoint.owner;
    List<BridgeSession> active = endpoint.active().stream().filter(mayReceive).toList();
    int usual = endpoint.claims.values().stream().max(Integer::compare).orElse(Integer.MAX_VALUE);
    ToDoubleFunction<BridgeSession> load = session ->
        (double) session.unanswered(address) / endpoint.claims.getOrDefault(session, usual);
    return (owner != null && active.contains(owner) ? List.of(owner) : active)
        .stream()
            .filter(session -> load.applyAsDouble(session) < 1 && session.hasRoomForJobs())
            .min(Comparator.comparingDouble(load))
            .orElse(null);
  }

  /**
   * Releases the claims of disconnected clients. One stays while it serves other clients that have
   * only registered: a script may send the command for them.
   */
  private void tidy(String address, Endpoint endpoint) {
    MessageConsumer<Object> consumer = endpoint.consumer;
    endpoint.draining.retainAll(endpoint.registered);
    if (consumer != null && endpoint.registered.isEmpty()) {
      endpoint.consumer = null;
      bus.stop(consumer).onFailure(bus.reporter());
    }
    List<BridgeSession> gone = new ArrayList<>(endpoint.claims.keySet());
    gone.removeIf(session -> !session.isEnded());
    if (!gone.isEmpty()
        && gone.size() == endpoint.claims.size()
        && !endpoint.active().isEmpty()) {
      gone.remove(gone.size() - 1);
    }
    for (BridgeSession session : gone) {
      endpoint.claims.remove(session);
      release(address, session);
    }
    if (endpoint.registered.isEmpty() && endpoint.claims.isEmpty()) {
      endpoints.remove(address);
    }
  }

  /** Tells the gateway that this client has left an address. A stopped gateway holds nothing. */
  Future<?> release(String address, BridgeSession session) {
    return json.command(JsonObject.of("do", "release", "address", address), session.id())
        .compose(reply -> reply.containsKey("error")
            ? Future.failedFuture(reply.getString("error"))
            : Future.succeededFuture())
        .onFailure(problem -> {
          if (!NodeBus.isAbsence(problem)) {
            bus.reporter().handle(problem);
          }
        });
  }

  /** The number of addresses that are consumed or claimed. */
  int size() {
    return endpoints.size();
  }
}
