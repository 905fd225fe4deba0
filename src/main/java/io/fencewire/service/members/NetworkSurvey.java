package io.fencewire.service.members;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.peer.AddressKind;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.NodeProfile;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.RightLoss;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicFilter;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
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

  private static final long SHORT_DIAL_MILLIS = 500;
  private static final int DIALS_MAX = 256;
  private static final int DIALS_AT_ONCE = 16;

  /** A relay carries eight circuits of a peer. */
  static final int RELAYED_AT_ONCE = 6;

  private final Vertx vertx;
  private final PolicyState state;
  private final MemberClient client;
  private final long deadline;
  private final Map<PeerId, Map<MemberNode, Source>> claims = new LinkedHashMap<>();
  private final Map<PeerId, NodeProfile> profiles = new HashMap<>();
  private final Set<MemberNode> verified = new HashSet<>();
  private final Map<PeerId, MemberNode> nodes = new LinkedHashMap<>();
  private final Map<PeerId, PolicyVersion> answers = new LinkedHashMap<>();
  private final Map<PeerId, ListenAddress> connected = new LinkedHashMap<>();
  private final Map<PeerId, MemberCodec.Neighbour> online = new LinkedHashMap<>();
  private final Set<PeerId> found = new LinkedHashSet<>();
  private final Set<PeerId> asked = new HashSet<>();
  private Predicate<PeerId> isExcluded = node -> false;
  private int dials;
  private boolean hasAllPeers = true;

  /** Who has shown a certificate, the least current first. */
  private enum Source {
    /** An earlier command has learned it. */
    FOLDER,
    /** A member reports it. */
    REPORT,
    /** The node itself, in a handshake. */
    NODE
  }

  /** Starts from the nodes that earlier commands have learned. */
  NetworkSurvey(Vertx vertx, PolicyState state, MemberClient client, OwnerStore known) {
    this.vertx = vertx;
    this.state = state;
    this.client = client;
    this.deadline = now() + SURVEY_NANOS;
    known.nodes().forEach(node -> claim(node, Source.FOLDER));
    known.profiles().forEach(this::addProfile);
    choose();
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
  Issuer issuerOf(PeerId node) {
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

  /** The nodes that are online and may know further nodes, but have not answered. */
  List<PeerId> unanswered() {
    return online.keySet().stream()
        .filter(node -> isActive(node) && !isEdge(node) && !answers.containsKey(node))
        .toList();
  }

  /** A search has found a node with a folder or an open table. */
  void foundReplica(PeerId node) {
    found.add(node);
  }

  /** Whether any report says that a node stores messages. */
  boolean isReplica(PeerId node) {
    return found.contains(node) || claimsOf(node).anyMatch(MemberNode::isReplica);
  }

  /** The verified replicas. A suspended one is among them: it may come back with its messages. */
  List<PeerId> replicas() {
    return Stream.concat(found.stream(), nodes.keySet().stream())
        .distinct()
        .filter(node -> isReplica(node) && !isExcluded.test(node))
        .filter(node -> !nodes.containsKey(node) || isActive(node) || isSuspended(node))
        .toList();
  }

  /** Whether a node is known to forward for nobody. */
  boolean isEdge(PeerId node) {
    NodeProfile profile = profiles.get(node);
    return profile != null && profile.topics() != null && !profile.isHub();
  }

  boolean isOnline(PeerId node) {
    return online.containsKey(node) || connected.containsKey(node) || found.contains(node);
  }

  /** Whether a node is online, or a list of peers was too long to tell. */
  boolean mayBeOnline(PeerId node) {
    return isOnline(node) || !hasAllPeers;
  }

  /** Whether any member says that it has met a node. */
  boolean wasMet(PeerId node) {
    return claims.containsKey(node);
  }

  /** Whether a node has used several invitations. */
  boolean hasRejoined(PeerId node) {
    NodeProfile profile = profiles.get(node);
    return (profile != null && profile.hasRejoined()) || issuersOf(node).count() > 1;
  }

  /** The invitations that a node is said to have used. */
  Stream<Issuer> issuersOf(PeerId node) {
    return claimsOf(node)
        .flatMap(one -> Stream.ofNullable(one.certificate().issuer()))
        .distinct();
  }

  /** The topics on which a node may store what others have published. Without a profile, all that it may read. */
  TopicFilter topicsOf(PeerId node) {
    NodeProfile profile = profiles.get(node);
    if (profile != null && profile.topics() != null) {
      return profile.topics();
    }
    return isActive(node)
        ? state.current().readScope(node, issuerOf(node)).topics()
        : TopicFilter.ALL;
  }

  /** Whether a node may have messages that were published by a lost right. */
  boolean mayCarry(PeerId node, RightLoss loss) {
    return claimsOf(node).anyMatch(one -> loss.affects(node, one.certificate().issuer()))
        || loss.reaches(node, topicsOf(node));
  }

  /** Asks every node that is online. */
  Future<Void> askAll() {
    return askOnline(node -> true)
        .compose(done -> askOffline(node -> isReplica(node) && (!isEdge(node) || !hasAllPeers)));
  }

  /** Learns a node's present invitation. The folder's knowledge may be old. */
  Future<Void> identify(PeerId node) {
    return askOnline(
            other -> isReplica(other) && !isEdge(other), () -> isOnline(node) && !answers.isEmpty())
        .compose(done -> askOnline(other -> !isEdge(other), () -> wasMet(node)))
        .compose(done -> verify(node::equals));
  }

  /** Asks the hubs that others have dialled, and the wanted nodes that are online. */
  Future<Void> askOnline(Predicate<PeerId> isWanted) {
    return askOnline(isWanted, () -> false);
  }

  private Future<Void> askOnline(Predicate<PeerId> isWanted, BooleanSupplier isEnough) {
    Predicate<PeerId> isDue = node -> isWanted.test(node)
        || (isDialable(node) && Objects.requireNonNull(online.get(node)).isDialled());
    return FutureLoops.repeat(() -> isEnough.getAsBoolean()
        ? Future.succeededFuture(false)
        : verify(isDue).compose(done -> client.connections()).compose(all -> {
          all.stream()
              .filter(one -> !one.address().isThrough())
              .forEach(one -> connected.put(one.peer(), one.address()));
          List<PeerId> direct = unasked(Stream.concat(
              connected.keySet().stream(),
              online.keySet().stream().filter(this::isDialable).filter(isDue)));
          List<PeerId> relayed = direct.isEmpty()
              ? unasked(Stream.concat(online.keySet().stream(), found.stream()).filter(isWanted))
              : List.of();
          return FutureLoops.forEach(direct, DIALS_AT_ONCE, this::ask)
              .compose(done -> FutureLoops.forEach(relayed, RELAYED_AT_ONCE, this::ask))
              .map(!direct.isEmpty() || !relayed.isEmpty());
        }));
  }

  private boolean isDialable(PeerId node) {
    MemberCodec.Neighbour known = online.get(node);
    return known != null && known.address().port() != 0;
  }

  /** Tries wanted nodes that are no known node's peer. It stops after one timeout in which none has answered. */
  Future<Void> askOffline(Predicate<PeerId> isWanted) {
    return FutureLoops.repeat(() -> {
      List<PeerId> some = unasked(nodes.keySet().stream().filter(isWanted)).stream()
          .limit(RELAYED_AT_ONCE)
          .toList();
      return FutureLoops.forEach(some, RELAYED_AT_ONCE, this::ask)
          .compose(done -> askOnline(isWanted))
          .map(done -> some.stream().anyMatch(node -> answers.containsKey(node) || !hasAllPeers));
    });
  }

  /** Connects to a node, and returns its status. */
  Future<MemberCodec.NodeStatus> reach(PeerId node, boolean isPatient) {
    Future<?> dialled =
        isPatient ? dial(node) : FutureLoops.awaitAtMost(vertx, dial(node), SHORT_DIAL_MILLIS);
    // Without a connection it looks for a relay.
    return dialled.transform(any -> client.status(node, isPatient ? TIMEOUT : SHORT_TIMEOUT));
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
    Future<?> answered = reach(node, isOnline(node))
        .compose(status -> client
            .nodes(node, TIMEOUT)
            .compose(met -> client.profiles(node, TIMEOUT).map(seen -> {
              answers.put(node, status.version());
              met.forEach(one -> claim(one, Source.REPORT));
              seen.forEach(this::addProfile);
              status.peers().forEach(peer -> addPeer(node, peer));
              hasAllPeers &= status.peers().size() < MemberCodec.PEERS_MAX;
              return status;
            })));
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

  private void claim(MemberNode node, Source source) {
    claims
        .computeIfAbsent(node.identity(), none -> new LinkedHashMap<>(2))
        .merge(node, source, (one, other) -> one.compareTo(other) > 0 ? one : other);
    if (source != Source.REPORT) {
      verified.add(node);
    }
  }

  private Stream<MemberNode> claimsOf(PeerId node) {
    return claims.getOrDefault(node, Map.of()).keySet().stream();
  }

  private void addProfile(NodeProfile profile) {
    profiles.merge(profile.identity(), profile, NodeProfile::plus);
  }

  /** Verifies the certificates of these nodes, and the new ones of known nodes. Other devices cost no signature check. */
  Future<Void> verify(Predicate<PeerId> isNeeded) {
    state.nodes().forEach(met -> claim(met, Source.NODE));
    List<MemberNode> due = claims.keySet().stream()
        .filter(node -> (nodes.containsKey(node) || found.contains(node) || isNeeded.test(node))
            && claimsOf(node).anyMatch(this::isInPolicy))
        .flatMap(this::claimsOf)
        .filter(one ->
            !verified.contains(one) && (one.certificate().issuer() != null || isInPolicy(one)))
        .toList();
    return vertx
        .executeBlocking(() -> due.stream().filter(state::isAuthentic).toList(), false)
        .compose(authentic -> {
          verified.addAll(authentic);
          due.stream()
              .filter(one -> !verified.contains(one))
              .forEach(one -> Objects.requireNonNull(claims.get(one.identity())).remove(one));
          choose();
          return Future.succeededFuture();
        });
  }

  /** Of a node's certificates, the most current counts, and then the later invitation. No report unmakes a replica. */
  private void choose() {
    Map<PeerId, Integer> positions = new HashMap<>();
    Objects.requireNonNull(state.current().policy())
        .content()
        .entries()
        .forEach(entry -> positions.put(entry.key(), positions.size()));
    claims.forEach((node, sources) -> claimsOf(node)
        .filter(verified::contains)
        .max(Comparator.comparing((MemberNode one) -> isOnline(node)
                && state.current().member(node, one.certificate().issuer()).isActive())
            .thenComparing(one -> Objects.requireNonNull(sources.get(one)))
            .thenComparing(
                one -> positions.getOrDefault(Issuer.keyOf(one.certificate().issuer()), -1)))
        .ifPresent(best -> nodes.put(
            node,
            sources.get(best) == Source.NODE
                ? best
                : new MemberNode(
                    node, best.certificate(), claimsOf(node).anyMatch(MemberNode::isReplica)))));
  }
}
