package io.fencewire.api;

import io.fencewire.api.client.PermissionCheck;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Failure;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.MemberPatterns;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.Right;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.RequestDeadlineFormat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/** Sends requests by member name. A hub names the node, and the certificate that the node shows in its handshake must confirm that. */
final class MemberRequestClient {
  /** A replaced node that is still connected gets requests for at most this long. */
  private static final long CACHE_NANOS = 30_000_000_000L;

  /** After one node of a name has answered, the others of that name have this long. */
  private static final long TWIN_MILLIS = 1_000;

  /** A JVM that runs no part of the node waits this long for its copy of the policy. */
  private static final long POLICY_MILLIS = 10_000;

  private static final int CACHED_MAX = 16_384;

  private final DeviceListClient devices;
  private final NodeBus bus;
  private final RequestClient requests;
  private final LongSupplier nanoTime;
  private final Map<String, Resolved> cache =
      Collections.synchronizedMap(new BoundedMap<>(CACHED_MAX, true));

  private record Resolved(PeerId node, long until) {}

  /** One request. */
  private record Call(
      String member, String topic, Bytes body, long id, Duration timeout, long until) {}

  MemberRequestClient(DeviceListClient devices, RequestClient requests) {
    this.devices = devices;
    this.bus = requests.bus();
    this.requests = requests;
    this.nanoTime = requests.nanoTime();
  }

  Future<Buffer> ask(String typed, String topic, Buffer body, Duration timeout) {
    RequestClient.check(topic, timeout);
    String member = MemberPatterns.parse(typed);
    if (member.endsWith("*")) {
      throw new IllegalArgumentException(
          "a request goes to one member, not to the pattern '" + member + "'");
    }
    Call call = new Call(
        member,
        topic,
        Bytes.wrap(body.getBytes()),
        RuntimeEnvironment.of(requests.vertx()).random().nextLong(),
        timeout,
        nanoTime.getAsLong() + timeout.toNanos());
    PeerException tooLarge = RequestClient.tooLarge(body);
    if (tooLarge != null) {
      return Future.failedFuture(tooLarge);
    }
    return PolicyRegistry.awaitCopy(
            requests.vertx(), bus.addresses().node(), Math.min(POLICY_MILLIS, timeout.toMillis()))
        .compose(waited -> ask(call));
  }

  private Future<Buffer> ask(Call call) {
    if (bus.policy() == null) {
      return Future.failedFuture(
          new IllegalStateException("node '" + bus.addresses().node()
              + "' does not run in a private network"
              + (bus.isClustered() ? ", or none of its JVMs has sent its policy" : "")
              + ". Only members have names; in an open network, send the request to an identity"));
    }
    PermissionCheck.require(bus, Right.REQUEST, call.topic);
    long now = nanoTime.getAsLong();
    Resolved known = cache.get(call.member);
    if (known == null || now - known.until >= 0) {
      return resolveAndSend(call);
    }
    // Without a connection the hubs are asked again: the node may be gone, or replaced.
    return send(call, known.node, now).recover(problem -> {
      cache.remove(call.member, known);
      return isNotConnected(problem) ? resolveAndSend(call) : Future.failedFuture(problem);
    });
  }

  private static boolean isNotConnected(Throwable problem) {
    return problem instanceof PeerException failed && failed.failure() == Failure.NOT_CONNECTED;
  }

  private Future<Buffer> send(Call call, PeerId node, long reachUntil) {
    return requests.ask(node, call.topic, call.body, call.id, call.timeout, call.until, reachUntil);
  }

  private Future<Buffer> resolveAndSend(Call call) {
    long millis = Math.max(1, (call.until - nanoTime.getAsLong()) / 2_000_000);
    return devices
        .ask(
            JsonObject.of(
                "do", "locate", "member", call.member, "topic", call.topic, "millis", millis),
            millis)
        .compose(
            answer -> choose(call, answer),
            problem -> problem instanceof PermissionDeniedException denied
                ? Future.failedFuture(
                    new PeerException(Failure.NO_HANDLER, String.valueOf(denied.getMessage())))
                : problem instanceof NodeNotRunningException
                    ? Future.failedFuture(problem)
                    : withoutHub(
                        call,
                        call.until,
                        "no hub has said where it is: " + problem.getMessage() + unmet(call)))
        .compose(node -> {
          cache.put(call.member, new Resolved(node, nanoTime.getAsLong() + CACHE_NANOS));
          return send(call, node, call.until);
        });
  }

  private String unmet(Call call) {
    return policy().nodesOf(call.member).isEmpty()
        ? ". This node has met no node of member '" + call.member
            + "'; to find it without a hub, pin the member"
        : "";
  }

  private Future<PeerId> choose(Call call, JsonObject answer) {
    List<PeerId> nodes = answer.getJsonArray("nodes").stream()
        .map(node -> PeerId.parse((String) node))
        .toList();
    if (nodes.isEmpty()) {
      return withoutHub(
          call,
          answer.getBoolean("isSure") ? nanoTime.getAsLong() : call.until,
          answer.getString("why"));
    }
    return connect(call, nodes, call.until, "");
  }

  /** Tries the nodes of that name which the policy lists or this node has met. */
  private Future<PeerId> withoutHub(Call call, long reachUntil, String why) {
    List<PeerId> known = policy().nodesOf(call.member);
    return connect(
        call, known.subList(Math.max(0, known.size() - 8), known.size()), reachUntil, why);
  }

  /** Connects to the only one of these nodes that runs. */
  private Future<PeerId> connect(Call call, List<PeerId> nodes, long reachUntil, String why) {
    List<Future<PeerId>> tries = nodes.stream()
        .map(node -> verify(call, node, reachUntil)
            .compose(
                verified -> nodes.size() > 1 ? probe(call, node) : Future.succeededFuture(node)))
        .toList();
    return Future.any(tries)
        .transform(first -> FutureLoops.awaitAtMost(
            requests.vertx(),
            Future.join(tries),
            Math.max(1, Math.min(TWIN_MILLIS, (call.until - nanoTime.getAsLong()) / 4_000_000))))
        .compose(waited -> {
          List<PeerId> running =
              tries.stream().filter(Future::succeeded).map(Future::result).toList();
          if (running.isEmpty()) {
            return Future.failedFuture(new PeerException(
                Failure.NOT_CONNECTED,
                "can't reach member '" + call.member + "': "
                    + (why.isEmpty() ? tries.get(0).cause().getMessage() : why)));
          }
          return running.size() == 1
              ? Future.succeededFuture(running.get(0))
              : ambiguous(call, running);
        });
  }

  /** A replaced node's connection may look alive for a minute. So its server is asked something, and a refusal is an answer too. */
  private Future<PeerId> probe(Call call, PeerId node) {
    return requests
        .ask(
            node,
            RequestDeadlineFormat.TOPIC,
            Bytes.EMPTY,
            call.id,
            call.timeout,
            call.until,
            nanoTime.getAsLong())
        .transform(end -> end.succeeded()
                || (end.cause() instanceof PeerException refusal
                    && refusal.failure() == Failure.NO_HANDLER)
            ? Future.succeededFuture(node)
            : Future.failedFuture(end.cause()));
  }

  private static Future<PeerId> ambiguous(Call call, List<PeerId> nodes) {
    return Future.failedFuture(new PeerException(
        Failure.NOT_CONNECTED,
        "member '" + call.member
            + "' is ambiguous, because several of its nodes answer; stop all but one, or send the request to one of "
            + nodes));
  }

  /** Connects, and checks that the node's own certificate gives it that name. */
  private Future<PeerId> verify(Call call, PeerId node, long reachUntil) {
    return requests.peers().issuerOf(node, call.topic, call.until, reachUntil).compose(issuer -> {
      MemberStatus member = policy().current().member(node, issuer.orElse(null));
      return member.name().equals(call.member) && member.isActive()
          ? Future.succeededFuture(node)
          : Future.failedFuture("node " + node.brief() + " has no certificate of that member");
    });
  }

  private PolicyState policy() {
    return Objects.requireNonNull(bus.policy(), "the node has stopped");
  }
}
