package io.fencewire.service.members;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.peer.AddressKind;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The owner's look at a network: it asks members for their peers and for the nodes that they have
 * met, and then asks those. It runs on the owner's context.
 */
final class NetworkSurvey {
  /** For a node that is no known node's peer, and so is probably off. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(4);

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Nodes that were not asked by then count as silent. */
  private static final long SURVEY_NANOS = 300_000_000_000L;

  /** For all that one node is asked. */
  private static final long ASK_MILLIS = 25_000;

  private static final int DIALS_MAX = 256;
  private static final int DIALS_AT_ONCE = 16;

  /** A relay carries eight circuits of a peer. */
  static final int RELAYED_AT_ONCE = 6;

  private final Vertx vertx;
  private final PolicyState state;
  private final MemberClient client;
  private final long deadline;
  private final Set<MemberNode> verified = new HashSet<>();
  private final Map<PeerId, MemberNode> nodes = new LinkedHashMap<>();
  private final Map<PeerId, PolicyVersion> answers = new LinkedHashMap<>();
  private final Map<PeerId, ListenAddress> connected = new LinkedHashMap<>();
  private final Map<PeerId, MemberCodec.Neighbour> online = new LinkedHashMap<>();
  private final Set<PeerId> found = new LinkedHashSet<>();
  private final Set<PeerId> asked = new HashSet<>();
  private Predicate<PeerId> isExcluded = node -> false;
  private final Set<PeerId> outdated = new HashSet<>();
  private int dials;

  /** Starts from the nodes that earlier commands have learned. */
  NetworkSurvey(Vertx vertx, PolicyState state, MemberClient client, List<MemberNode> known) {
    this.vertx = vertx;
    this.state = state;
    this.client = client;
    this.deadline = now() + SURVEY_NANOS;
    known.forEach(this::add);
  }

  private long now() {
    return RuntimeEnvironment.of(vertx).nanoTime().getAsLong();
  }

  /** The nodes whose certificates are verified. */
  Collection<MemberNode> nodes() {
    return nodes.values();
  }

  /** The policy version of each node that has answered. */
  Map<PeerId, PolicyVersion> answers() {
    return answers;
  }

  @Nullable
  PeerId issuerOf(PeerId node) {
    MemberNode known = nodes.get(node);
    return known == null ? state.issuerOf(node) : known.certificate().issuer();
  }

  /** Whether a node is a member that may connect. */
  boolean isActive(PeerId node) {
    MemberStatus member = state.current().member(node, issuerOf(node));
    return member.isActive() && !member.equals(Policy.OWNER);
  }

  private boolean isSuspended(PeerId node) {
    return !isExcluded.test(node)
        && state.current().member(node, issuerOf(node)).state() == MemberState.SUSPENDED;
  }

  /** These nodes are about to lose their rights, so their reports don't count. */
  void exclude(Predicate<PeerId> nodes) {
    isExcluded = nodes;
  }

  /** Whether a member that is not excluded is connected. */
  Future<Boolean> hasOtherMember() {
    return client
        .connections()
        .map(all -> all.stream()
            .map(PeerConnection::peer)
            .anyMatch(node -> isActive(node) && !isExcluded.test(node)));
  }

  /** The nodes that are some node's peer, and have not answered. */
  List<PeerId> unanswered() {
    return online.keySet().stream()
        .filter(node -> isActive(node) && !answers.containsKey(node))
        .toList();
  }

  /** A search has found a node with a folder or an open table. */
  void foundReplica(PeerId node) {
    found.add(node);
  }

  /** The known replicas. A suspended one is among them: it may come back with its messages. */
  Set<PeerId> replicas() {
    Set<PeerId> all = new LinkedHashSet<>(found);
    all.removeIf(node -> nodes.containsKey(node) && !isActive(node));
    nodes.values().stream()
        .filter(
            node -> node.isReplica() && (isActive(node.identity()) || isSuspended(node.identity())))
        .forEach(node -> all.add(node.identity()));
    return all;
  }

  /** Asks all that can be dialled, and all replicas; with {@code isComplete} also the other nodes. */
  Future<Void> run(boolean isComplete) {
    return FutureLoops.repeat(() -> client.connections().compose(all -> {
      for (MemberNode met : state.nodes()) { // what a node says itself replaces all reports
        verified.add(met);
        nodes.put(met.identity(), met);
      }
      all.stream()
          .filter(one -> !one.address().isThrough())
          .forEach(one -> connected.put(one.peer(), one.address()));
      Set<PeerId> wanted = replicas();
      if (isComplete) {
        wanted.addAll(online.keySet());
      }
      List<PeerId> direct = unasked(Stream.concat(
          connected.keySet().stream(),
          online.values().stream()
              .filter(one ->
                  one.address().port() != 0 && (one.isDialled() || wanted.contains(one.identity())))
              .map(MemberCodec.Neighbour::identity)));
      List<PeerId> relayed = direct.isEmpty() ? unasked(wanted.stream()) : List.of();
      return FutureLoops.forEach(direct, DIALS_AT_ONCE, this::ask)
          .compose(done -> FutureLoops.forEach(relayed, RELAYED_AT_ONCE, this::ask))
          .map(!direct.isEmpty() || !relayed.isEmpty());
    }));
  }

  private List<PeerId> unasked(Stream<PeerId> some) {
    return some.distinct()
        .filter(node -> !asked.contains(node)
            && !isExcluded.test(node)
            && (isActive(node) || (found.contains(node) && !nodes.containsKey(node))))
        .toList();
  }

  /** Never fails: a node without an answer is silent. */
  private Future<?> ask(PeerId node) {
    asked.add(node);
    if (now() - deadline > 0) {
      return Future.succeededFuture();
    }
    Duration timeout =
        connected.containsKey(node) || online.containsKey(node) || found.contains(node)
            ? TIMEOUT
            : SHORT_TIMEOUT;
    Future<?> answered = dial(node)
        .transform(
            dialled -> client.status(node, timeout)) // without a connection it looks for a relay
        .compose(status -> client.connections().map(all -> {
          all.stream().filter(one -> !knowsFormat2(one)).forEach(one -> outdated.add(one.peer()));
          return status;
        }))
        .compose(status -> client
            .nodes(node, TIMEOUT)
            .compose(this::verify)
            .onSuccess(authentic -> {
              answers.put(node, status.version());
              authentic.forEach(this::add);
              status.peers().forEach(peer -> addPeer(node, peer));
            }));
    return FutureLoops.awaitAtMost(vertx, answered, ASK_MILLIS).compose(end -> release(node));
  }

  private Future<?> dial(PeerId node) {
    MemberCodec.Neighbour known = online.get(node);
    return connected.containsKey(node)
            || known == null
            || known.address().port() == 0
            || dials++ >= DIALS_MAX
        ? Future.succeededFuture()
        : client
            .network()
            .connect(known.address().toString())
            .onSuccess(connection -> connected.put(connection.peer(), connection.address()));
  }

  /** Frees the relay's circuit, if there is one. Never fails: an idle circuit ends by itself. */
  Future<Void> release(PeerId node) {
    return client
        .connections()
        .compose(all -> Future.join(all.stream()
            .filter(one -> one.peer().equals(node) && one.address().isThrough())
            .map(one -> client.network().disconnect(one.token()))
            .toList()))
        .<Void>mapEmpty()
        .otherwiseEmpty();
  }

  /** An address is dialled only if its reporter could have meant it for us. */
  private void addPeer(PeerId reporter, MemberCodec.Neighbour peer) {
    ListenAddress from = connected.get(reporter);
    boolean isReachable = AddressKind.of(peer.address()) == AddressKind.PUBLIC
        || (from != null && AddressKind.reaches(from, peer.address()));
    MemberCodec.Neighbour usable = isReachable
        ? peer
        : new MemberCodec.Neighbour(
            peer.identity(), new ListenAddress(peer.address().ip(), 0), false);
    online.merge(
        peer.identity(),
        usable,
        (old, next) -> old.isDialled() || next.address().port() == 0 ? old : next);
  }

  /** Anyone can report a node without a certificate. */
  private boolean isInPolicy(MemberNode node) {
    MemberStatus member =
        state.current().member(node.identity(), node.certificate().issuer());
    return !member.equals(MemberStatus.UNKNOWN) && !member.equals(Policy.OWNER);
  }

  private Future<List<MemberNode>> verify(List<MemberNode> reported) {
    List<MemberNode> unknown = reported.stream()
        .filter(node -> !verified.contains(node) && isInPolicy(node))
        .toList();
    return vertx.executeBlocking(
        () -> unknown.stream().filter(state::isAuthentic).toList(), false);
  }

  /** Of two certificates of a node, one that admits it counts. No report unmakes a replica. */
  private void add(MemberNode node) {
    verified.add(node);
    MemberNode known = nodes.get(node.identity());
    MemberCertificate certificate =
        known != null && (isActive(node.identity()) || node.certificate().issuer() == null)
            ? known.certificate()
            : node.certificate();
    nodes.put(
        node.identity(),
        new MemberNode(
            node.identity(),
            certificate,
            node.isReplica() || (known != null && known.isReplica())));
  }

  static boolean knowsFormat2(PeerConnection connection) {
    return connection.traits().extensions() >= Policy.FORMAT_2_EXTENSIONS;
  }

  /** Whether a node has answered, and can't read policy format 2. */
  boolean isOutdated(PeerId node) {
    return outdated.contains(node);
  }
}
