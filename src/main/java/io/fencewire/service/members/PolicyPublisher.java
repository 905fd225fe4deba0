package io.fencewire.service.members;

import io.fencewire.api.DialException;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Connects the owner's node to the network, and hands policies to it. It runs on one context. */
public final class PolicyPublisher {
  private static final long POLL_MILLIS = 25;
  private static final long RETRY_MILLIS = 700;
  private static final int DIALS_MAX = 4;
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(10);

  /** Once one member has stored a policy, the other connected ones get this long. */
  private static final long OTHERS_MILLIS = 1_000;

  private static final long SPREAD_NANOS = 2_000_000_000L;
  private static final long CONFIRM_NANOS = 20_000_000_000L;

  /** The allowance for each byte of the policy: 2 kB/s. */
  private static final long NANOS_PER_BYTE = 500_000;

  /** The allowance for each digest of a new manifest: 8 kB/s. */
  private static final long NANOS_PER_DIGEST = 4_000_000;

  private static final Set<CloseReason> TEMPORARY = EnumSet.of(
      CloseReason.SURPLUS,
      CloseReason.PENDING_FULL,
      CloseReason.TOO_MANY_ATTEMPTS,
      CloseReason.SOCKET_CLOSED,
      CloseReason.SOCKET_FAILED,
      CloseReason.HANDSHAKE_TIMEOUT);

  private final Vertx vertx;
  private final PolicyState state;
  private final MemberClient client;
  private List<DialTarget> addresses;
  private Future<?> dialled = Future.succeededFuture();

  /** For the owner's running node of this name. */
  public PolicyPublisher(Vertx vertx, String node, List<DialTarget> addresses) {
    this.vertx = vertx;
    this.state = Objects.requireNonNull(PolicyRegistry.ofNode(vertx, node));
    this.client = new MemberClient(PeerNetwork.of(vertx, node));
    this.addresses = addresses;
  }

  /** What the owner's node knows. */
  public PolicyState state() {
    return state;
  }

  /** Has {@link #connect} dial these too. */
  void addAddresses(List<DialTarget> more) {
    addresses = Stream.concat(addresses.stream(), more.stream()).distinct().toList();
  }

  MemberClient client() {
    return client;
  }

  /** Dials all addresses. It completes with the first connection, or fails with every cause. */
  public Future<Void> connect() {
    List<Future<PeerConnection>> dials =
        addresses.stream().map(address -> dial(address, 1)).toList();
    dialled = Future.join(dials);
    return Future.any(dials)
        .<Void>mapEmpty()
        .recover(problem -> Future.failedFuture(new IllegalStateException("no member of network "
            + state.network() + " is reachable: "
            + IntStream.range(0, dials.size())
                .mapToObj(i -> cause(addresses.get(i), dials.get(i).cause()))
                .collect(Collectors.joining("; "))
            + ". Name the address of a member that is online")));
  }

  private static String cause(DialTarget address, Throwable problem) {
    return (problem instanceof DialException ? "" : address + ": ")
        + problem.getMessage()
        + (problem instanceof DialException failed && failed.reason() == CloseReason.NOT_ADMITTED
            ? " (a recovery may have replaced this owner key, or this directory is an old copy)"
            : "");
  }

  /** Completes when the other dials of {@link #connect} have ended too, however. */
  Future<Void> awaitDials() {
    return dialled.transform(any -> Future.succeededFuture());
  }

  private Future<PeerConnection> dial(DialTarget address, int attempt) {
    return client
        .network()
        .connect(address.toString())
        .recover(problem -> attempt < DIALS_MAX
                && (!(problem instanceof DialException failed)
                    || TEMPORARY.contains(failed.reason()))
            ? FutureLoops.delay(vertx, RETRY_MILLIS * attempt)
                .compose(due -> dial(address, attempt + 1))
            : Future.failedFuture(problem));
  }

  /** Completes when a member has stored the node's policy and all its manifests. */
  public Future<Void> confirm() {
    PolicyVersion version = state.current().version();
    Set<PeerId> asked = new HashSet<>();
    // The first peer may ignore the policy, while another dial has yet to succeed.
    return confirm(version, asked)
        .recover(problem -> awaitDials()
            .compose(done -> client.connections())
            .compose(all -> all.stream().allMatch(one -> asked.contains(one.peer()))
                ? Future.failedFuture(problem)
                : confirm(version, asked)));
  }

  private long storeDeadline() {
    long digests = state.current().manifests().keySet().stream()
        .mapToLong(Manifest.Name::count)
        .sum();
    return now()
        + CONFIRM_NANOS
        + digests * NANOS_PER_DIGEST
        + Objects.requireNonNull(state.current().policy()).bytes().size() * NANOS_PER_BYTE;
  }

  private Future<Void> confirm(PolicyVersion version, Set<PeerId> asked) {
    long deadline = storeDeadline();
    return client
        .connections()
        .compose(all -> all.isEmpty()
            ? connect().compose(done -> client.connections())
            : Future.succeededFuture(all))
        .compose(all -> {
          List<Future<Void>> each = all.stream()
              .filter(one -> asked.add(one.peer()))
              .map(one -> awaitStored(one.peer(), version, deadline))
              .toList();
          Future<?> first =
              each.isEmpty() ? Future.failedFuture("the connections have ended") : Future.any(each);
          return first.compose(
              one -> FutureLoops.awaitAtMost(vertx, Future.join(each), OTHERS_MILLIS));
        })
        .recover(problem -> Future.failedFuture(new UnfinishedChangeException(
            "policy " + version + " is signed, but no member has confirmed it: "
                + problem.getMessage() + ". The next command delivers it",
            problem,
            false)));
  }

  /** Completes when a node has stored the policy. It fails soon if the node does not take it at all. */
  Future<Void> awaitCurrent(PeerId peer) {
    PolicyVersion version = state.current().version();
    long due = now() + SPREAD_NANOS;
    return FutureLoops.repeat(() -> client
            .status(peer, STATUS_TIMEOUT)
            .compose(status -> !version.isAfter(status.version())
                ? Future.succeededFuture(false)
                : now() - due > 0
                    ? Future.failedFuture("it still has policy " + status.version())
                    : FutureLoops.delay(vertx, 4 * POLL_MILLIS).map(true)))
        .compose(taken -> awaitStored(peer, version, storeDeadline()));
  }

  private Future<Void> awaitStored(PeerId peer, PolicyVersion version, long deadline) {
    return FutureLoops.repeat(() -> client
        .status(peer, STATUS_TIMEOUT)
        .compose(
            status -> {
              if (status.version().isAfter(version)) {
                return Future.failedFuture(
                    "peer " + peer.brief() + " has the newer policy " + status.version());
              }
              if (status.version().equals(version) && status.isStored()) {
                return Future.succeededFuture(false);
              }
              return now() - deadline > 0
                  ? Future.failedFuture(
                      "peer " + peer.brief() + " has not stored it in time; see its log")
                  : FutureLoops.delay(vertx, POLL_MILLIS).map(true);
            },
            problem -> isTimeout(problem) && now() - deadline < 0
                ? Future.succeededFuture(true)
                : Future.failedFuture(problem)));
  }

  private static boolean isTimeout(Throwable problem) {
    return problem instanceof PeerException failed && failed.failure() == Failure.TIMEOUT;
  }

  private long now() {
    return RuntimeEnvironment.of(vertx).nanoTime().getAsLong();
  }
}
