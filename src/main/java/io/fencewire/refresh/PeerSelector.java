package io.fencewire.refresh;

import io.fencewire.bus.message.DirectMessage.CloseDeadCircuits;
import io.fencewire.bus.message.DirectMessage.Reached;
import io.fencewire.bus.message.KnownAddress;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.bus.message.RoleAnswer.UplinkAnswer;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.ServerCommand.CloseConnection;
import io.fencewire.bus.message.SyncMessage.GatewayChoice;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.refresh.ConnectedPeers.Peer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the node's peers. About once a second, {@link #tick} inspects all connections and returns
 * the actions to take. The methods below it are in the order in which a tick needs them.
 *
 * <p>The node dials until it has enough outbound peers. Inbound peers do not count. If they did, an
 * attacker could eclipse the node by dialling it.
 */
final class PeerSelector {
  /** How many of the dialled peers are dialled first after a restart: those that lasted longest. */
  static final int ANCHORS = 3;

  /** The limit of edge nodes at bootstrap addresses that stay connected beside a hub. */
  static final int NEIGHBOURS_MAX = 8;

  /** A connection that lasted so long has shown that its address is good. */
  private static final long LASTING_NANOS = 60_000_000_000L;

  /** The longest backoff for a full peer, and for a host name that led to a peer. */
  private static final long AGAIN_NANOS = 60_000_000_000L;

  /** The cooldown after a deliberate close is two rotation intervals, but at most this. */
  private static final long COOLDOWN_NANOS = 600_000_000_000L;

  /** For this long after its start, a node expects that an operator is about to list it. */
  private static final long NEW_NODE_NANOS = 600_000_000_000L;

  /** A device without an uplink dials the next hub after this time, though a dial is in flight. */
  private static final long NEXT_HUB_NANOS = 1_000_000_000L;

  private static final long FILTER_NANOS = 5_000_000_000L;

  /** By then the requests have arrived for which a gateway has dialled this device. */
  private static final long VISIT_NANOS = 5_000_000_000L;

  /** A close before this age reaches the server while that still spares the peer's requests and streams. */
  private static final long PROTECTED_NANOS = CloseConnection.PEERS_USE_NANOS / 10 * 9;

  // Of discovered gateways: the connections, and the dials in flight.
  private static final int LAN_GATEWAYS_MAX = 8;
  private static final int LAN_DIALS_MAX = 3;

  private final RefreshOptions options;
  private final long cooldownNanos;

  private final AddressRules rules;
  private final AddressBook book = new AddressBook();
  private final DialBackoff backoff;
  private final ConnectedPeers peers;
  private final GatewaySelector gateways;
  private final UplinkReporter uplinkReporter;
  private final PendingDials dials = new PendingDials();
  private final AddressExchange exchange;
  private final PeerRotation rotation;
  private final BootstrapTracker bootstrapTracker;
  private final DialCandidatePicker picker;
  private final WebSocketFallback fallback;
  private final NoPeerReporter noPeerReporter = new NoPeerReporter();
  private final LanPeerTable lan;
  private final List<DialTarget> dialsNow = new ArrayList<>();
  private final List<Close> closesNow = new ArrayList<>();
  private final Map<ConnectionToken, DialTarget> ownDials =
      new BoundedMap<>(ConnectedPeers.OWNERS_MAX);
  // Whether a gateway was there when we last dialled these addresses.
  private final Map<DialTarget, Boolean> isGatewayAt = new BoundedMap<>(ConnectedPeers.OWNERS_MAX);
  private final Set<DialTarget> probedHubs = new HashSet<>(); // in flight
  // In flight too. Other beacons may evict, hide or replace their entries in the table meanwhile.
  private final Set<LanPeer> lanDials = new HashSet<>();
  private List<PeerId> ownHubs = List.of();
  private List<PeerId> roleHubs = List.of();
  private List<DialTarget> configured; // by the operator, or by the owner of the network
  private List<DialTarget> discovered = List.of();
  private List<DialTarget> bootstrap; // both
  private int missing;
  private boolean lacksReplacement; // for a peer that is to be rotated away
  private final long startedAt;
  private boolean isPrivate;
  private long hubDialAt;
  private LanPeer.Kind lanKind = LanPeer.Kind.FULL;
  private long dialFailures;
  private long failuresBefore; // when no peer was missing

  /**
   * Starts with an empty book and no peers.
   *
   * @param lan the nodes that beacons have announced; empty without {@code discovery.lan}
   * @param log receives every step of a rotation
   */
  PeerSelector(
      RefreshOptions options,
      LanPeerTable lan,
      RandomGenerator random,
      Consumer<String> log,
      long now) {
    this.lan = lan;
    this.options = options;

    this.cooldownNanos = Math.min(COOLDOWN_NANOS, 2 * options.interval().toNanos());
    this.peers = new ConnectedPeers(options.prefersGateway());
    this.gateways = new GatewaySelector(peers, id -> configuredPeers().contains(id));
    this.uplinkReporter = new UplinkReporter(options, peers, gateways, lan);
    this.rules = new AddressRules(options);
    this.backoff = new DialBackoff(random);
    this.exchange = new AddressExchange(book, rules, peers, random);
    this.rotation = new PeerRotation(options, random, peers, new RotationPort(log), now);
    this.configured = options.bootstrap();
    this.bootstrap = configured;
    this.bootstrapTracker =
        new BootstrapTracker(options.dialled() > 0 ? bootstrap : List.of(), now);
    this.picker = new DialCandidatePicker(
        options,
        random,
        rules,
        book,
        backoff,
        peers,
        dials,
        bootstrapTracker,
        () -> bootstrap,
        now);
    this.fallback =
        new WebSocketFallback(peers, dials, this::configuredBeside, picker::mayFallBack);
    this.missing = options.dialled();
    this.startedAt = now;

    this.hubDialAt = now;
  }

  /** Adds addresses to those of the configuration, instead of what was found before. */
  void discovered(Collection<DialTarget> found) {
    discovered = List.copyOf(found);
    bootstrap = union(configured, discovered);
  }

  /** Replaces the addresses of a private network. They count like those of the configuration. */
  void setNetworkBootstrap(List<DialTarget> addresses, long now) {
    configured = union(options.bootstrap(), options.trustedOnly() ? List.of() : addresses);
    bootstrap = union(configured, discovered);
    bootstrapTracker.setAddresses(options.dialled() > 0 ? configured : List.of(), now);
  }

  /** Sets the hubs of a role that members have reported, and whether one has a known address. */
  void setRoleHubs(List<PeerId> hubs, boolean hasAddress) {
    roleHubs = hubs;
    peers.setKnowsOtherHubs(hasAddress);
  }

  /** See {@link ConnectedPeers#serveFailover}. */
  void serveFailover() {
    peers.serveFailover();
  }

  /** See {@link ConnectedPeers#failsOver}. */
  boolean failsOver() {
    return peers.failsOver();
  }

  private static List<DialTarget> union(List<DialTarget> some, List<DialTarget> more) {
    return Stream.concat(some.stream(), more.stream().filter(AddressRules::isDialable))
        .distinct()
        .toList();
  }

  /** The network has a policy, or a new one. Any refusal may end with the next version. */
  void policyChanged() {
    isPrivate = true;
    noPeerReporter.setPrivate();
    backoff.retryNotAdmitted();
  }

  /** Says what kind of node this is, if it has {@code discovery.lan}, before any connection shows it. */
  void setLanKind(LanPeer.Kind kind) {
    lanKind = kind;
  }

  private boolean isLanEdge() {
    return lanKind != LanPeer.Kind.FULL;
  }

  /**
   * A full node on the LAN, for an edge node that has no uplink. One is dialled at a time, so that
   * false beacons leave room for the configured addresses. {@link LanNeighbourSelector} dials all
   * other neighbours. A gateway keeps to its configured hubs, because its devices rely on those.
   */
  private Optional<LanPeer> lanHub(long now) {
    boolean hasOwnHubs = lanKind == LanPeer.Kind.GATEWAY && hasHubAddresses();
    if (!isLanEdge() || hasOwnHubs || options.dialled() == 0 || peers.dialled() > 0) {
      return Optional.empty();
    }
    List<LanPeer> full =
        lan.peers(now).stream().filter(peer -> peer.kind() == LanPeer.Kind.FULL).toList();
    return !beingDialled(full, LanPeer.Kind.FULL).isEmpty()
        ? Optional.empty()
        : full.stream()
            .filter(peer -> !peers.isConnected(peer.identity()))
            .filter(peer -> rules.mayDial(peer.target()))
            .filter(peer -> backoff.isOverWithoutPeers(peer.target(), now))
            .findFirst();
  }

  /** The nodes of this kind with a dial in flight, also those that are no longer announced. */
  private List<LanPeer> beingDialled(List<LanPeer> announced, LanPeer.Kind kind) {
    return Stream.concat(announced.stream(), lanDials.stream())
        .filter(peer -> peer.kind() == kind && dials.contains(peer.target()))
        .distinct()
        .toList();
  }

  private void dialOnLan(LanPeer peer, long now) {
    lanDials.add(peer);
    dialPreferringTcp(peer.target(), now);
  }

  /** The peers that have authenticated at the configured addresses. */
  List<PeerId> configuredPeers() {
    return configuredAddresses().map(peers::ownerOf).filter(Objects::nonNull).toList();
  }

  private Stream<DialTarget> configuredAddresses() {
    return Stream.concat(configured.stream(), options.trusted().stream().map(TrustedPeer::address));
  }

  /** The trusted addresses if this is one, else the bootstrap addresses. A hub's URL must not stand in for a gateway. */
  private List<DialTarget> configuredBeside(DialTarget address) {
    List<DialTarget> trusted =
        options.trusted().stream().map(TrustedPeer::address).toList();
    return trusted.contains(address) ? trusted : configured;
  }

  /** Whether the node would dial more peers if it knew where. */
  boolean isShort() {
    return missing > 0;
  }

  /** Whether no peer is missing, so that ticks can be less frequent. */
  boolean isSettled() {
    return missing <= 0
        && !options.prefersGateway()
        && !rotation.isRunning()
        && !fallback.isRacing()
        && options.trusted().stream().allMatch(picker::isConnected);
  }

  /** Why the node has no peer, if it is time to say so; null most of the time. */
  NoPeerReporter.@Nullable Explanation explainNoPeer(boolean isAdmitted, long now) {
    return options.dialled() == 0 && !noPeerReporter.searchesLan()
        ? null
        : noPeerReporter.explain(
            peers.size(), !isAdmitted || isLanEdge() || options.prefersGateway(), now);
  }

  /** Sets why LAN discovery has brought no peer, for {@link #explainNoPeer}. */
  void lanSearched(String result) {
    noPeerReporter.lanSearched(result, lan.hasFailedDial());
  }

  boolean isEdge() {
    return peers.isEdge();
  }

  /** What is wrong with the uplink of this edge node, if it is time to say so; null most of the time. */
  @Nullable
  String explainUplink(long now) {
    return uplinkReporter.warning(now);
  }

  /** How the node reaches its network. */
  UplinkAnswer uplink() {
    return uplinkReporter.status();
  }

  /** Loads a saved book, as far as the current rules allow its addresses. */
  void load(Collection<KnownAddress> saved, long now) {
    book.load(saved.stream().filter(entry -> rules.mayDial(entry.address())).toList(), now);
  }

  /**
   * Decides what to do now.
   *
   * @param snapshots what every server of the node holds
   * @param now when they were asked for; what happened since may be missing in them
   */
  Actions tick(List<Snapshot> snapshots, long now) {
    dialsNow.clear();
    closesNow.clear();
    update(snapshots, now);
    lacksReplacement = false;
    if (!options.prefersGateway()) {
      rotation.step(now);
    }
    fallback.due(now).forEach(this::dial);
    picker.missingTrusted(now).forEach(address -> dialPreferringTcp(address, now));
    if (options.prefersGateway()) {
      failOver(now);
    }
    uplinkReporter.update(configuredGateways(), peer -> isHub(peer, now), now);
    boolean needsHubs = !options.prefersGateway() || gateways.needsHubs();
    missing = needsHubs ? options.dialled() - peers.dialled() - dials.unseen(peers) : 0;
    boolean waits = peers.dialled() > 0 && dials.mayWait(now);
    List<DialTarget> candidates = picker.candidates(waits ? 0 : missing, now);
    candidates.forEach(address -> dialPreferringTcp(address, now));
    failuresBefore = missing > 0 ? failuresBefore : dialFailures;
    // The book has too few addresses, or stale ones: peers may know better ones. A node that knows
    // only its peers may have been eclipsed by them when it joined.
    boolean knowsTooFew =
        candidates.size() < missing || dialFailures > failuresBefore || lacksReplacement;
    boolean asks = knowsTooFew && !options.trustedOnly();
    if (needsHubs) {
      picker.lostBootstrap(now).forEach(address -> dialPreferringTcp(address, now));
      lanHub(now).ifPresent(peer -> dialOnLan(peer, now));
    }

    dialsNow.forEach(address -> bootstrapTracker.dialled(address, now));
    closeSurplus(now);
    closeReplaced();
    return new Actions(
        dialsNow,
        picker.probes(missing, now),
        closesNow,
        asks ? exchange.ask(now) : List.of(),
        exchange.answers(now));
  }

  /**
   * What to do now, in any order.
   *
   * @param dials addresses and host names to dial; each must be answered by {@link PeerSelector#dialed}
   * @param probes addresses to dial only to see who is there; each must be answered by {@link
   *     PeerSelector#probed}
   * @param closes connections to close
   * @param asks connections on which to ask for addresses
   * @param answers addresses for peers that have asked
   */
  record Actions(
      List<DialTarget> dials,
      List<ListenAddress> probes,
      List<Close> closes,
      List<ConnectionToken> asks,
      List<Answer> answers) {
    /** Keeps copies. */
    Actions {
      dials = List.copyOf(dials);
      probes = List.copyOf(probes);
      closes = List.copyOf(closes);
      asks = List.copyOf(asks);
      answers = List.copyOf(answers);
    }
  }

  /** A connection to close, and why. */
  record Close(ConnectionToken token, CloseReason reason) {}

  /** Addresses for the peer at the other end of a connection. */
  record Answer(ConnectionToken token, List<ListenAddress> addresses) {}

  // Current connections.

  private void update(List<Snapshot> snapshots, long now) {
    rules.listeningAt(snapshots.stream().map(Snapshot::listening).collect(Collectors.toSet()));
    dials.seen(now);
    lanDials.removeIf(peer -> !dials.contains(peer.target()));
    peers.update(snapshots.stream().flatMap(one -> one.holdings().stream()).toList(), now);
    List<Peer> neighbours = peers.live().stream()
        .filter(peer -> peer.isEdge() && peer.isDialled())
        .filter(peer -> peers.addressesOf(peer.id()).stream().anyMatch(bootstrap::contains))
        .sorted(Comparator.comparingLong(Peer::since))
        .limit(NEIGHBOURS_MAX)
        .toList();
    for (Peer peer : peers.live()) {
      ListenAddress address = peer.address();
      if (peer.isEdge()) {
        leaveEdge(peer, neighbours.contains(peer), now);
      } else if (rules.mayDial(address)) {
        if (peer.isDialled()) {
          book.reached(address, now);
        } else {
          book.learn(address, address.network(), now);
        }
      }
    }
    book.anchor(anchors(now));
  }

  /**
   * An edge node is no peer to dial. One that the book led to is closed, once a full node is
   * connected. One that an operator or an application chose stays.
   */
  private void leaveEdge(Peer peer, boolean isNeighbour, long now) {
    ListenAddress address = peer.address();
    if (!peer.isDialled()) {
      return;
    }
    book.forget(address);
    if (!isNeighbour
        && !(options.prefersGateway() && mayBeGateway(peer, now))
        && ownDials.containsKey(peer.token())
        && !isTrusted(peer)
        && peers.hasFullNode()
        && !peer.busy()) {
      closesNow.add(new Close(peer.token(), CloseReason.ROTATION));
      peers.addressesOf(peer.id()).forEach(known -> backoff.notAdmitted(known, now));
    }
  }

  /** An anchor remains one while it is connected, and until another connection has lasted. */
  private List<ListenAddress> anchors(long now) {
    List<ListenAddress> lasting = peers.live().stream()
        .filter(peer -> peer.isDialled() && !isTrusted(peer) && !peer.isEdge())
        .filter(peer -> now - peer.since() >= LASTING_NANOS && !peer.address().isWebSocket())
        .sorted(Comparator.comparingLong(Peer::since))
        .map(Peer::address)
        .toList();
    List<ListenAddress> before = book.anchors();
    return Stream.of(before.stream().filter(lasting::contains), lasting.stream(), before.stream())
        .flatMap(Function.identity())
        .distinct()
        .limit(ANCHORS)
        .toList();
  }

  // A device that prefers a gateway.

  private void failOver(long now) {
    peers.live().stream()
        .filter(peer -> peer.isDialled() && peer.isGateway() == mayBeGateway(peer, now))
        .forEach(peer -> peers
            .addressesOf(peer.id())
            .forEach(address -> isGatewayAt.put(address, peer.isGateway())));
    List<DialTarget> candidates = gatewayCandidates();
    candidates.stream()
        .filter(address -> picker.mayRedial(address, now))
        .forEach(address -> dialPreferringTcp(address, now));
    lanGateways(now).forEach(peer -> dialOnLan(peer, now));
    closeInboundGateways(candidates, now);
    ownHubs = probedHubs.isEmpty()
        ? findOwnHubs()
        : ownHubs; // a partial list would rule out a good gateway
    gateways.update(
        Math.max(candidates.size(), configuredGateways()) + (isLanEdge() ? 2 : 0), ownHubs, now);
    gateways.dead().forEach(token -> closesNow.add(new Close(token, CloseReason.SILENT)));
    if (gateways.usesGateway()) { // a server refuses this while a request or a stream is open
      peers.fullNodes().stream()
          .filter(peer -> ownDials.containsKey(peer.token()) && !isTrusted(peer))
          .forEach(peer -> closesNow.add(new Close(peer.token(), CloseReason.ROTATION)));
    } else if (gateways.needsHubs()
        && options.dialled() > 0
        && peers.dialled() == 0
        && now - hubDialAt >= 0) {
      picker
          .nextHub(now)
          .forEach(address ->
              dialPreferringTcp(address, now)); // dials to dead gateways and hubs must not delay it
      hubDialAt = now + NEXT_HUB_NANOS;
    }
  }

  /**
   * A gateway serves only the nodes that have dialled it. Its own connection, made for requests, prevents that dial and may
   * never be idle. A server refuses the close while a request or a stream is open.
   */
  private void closeInboundGateways(List<DialTarget> candidates, long now) {
    peers.live().stream()
        .filter(peer -> peer.isInboundGateway() && now - peer.since() >= VISIT_NANOS)
        .filter(peer -> now - peer.since() < PROTECTED_NANOS)
        .filter(peer -> isTrusted(peer)
            || lan.has(peer.id(), now)
            || peers.addressesOf(peer.id()).stream().anyMatch(candidates::contains))
        .forEach(peer -> closesNow.add(new Close(peer.token(), CloseReason.ROTATION)));
  }

  /** An edge node shows that it is a gateway with its first filter. */
  private static boolean mayBeGateway(Peer peer, long now) {
    return peer.isGateway() || (peer.isEdge() && now - peer.since() < FILTER_NANOS);
  }

  /** The connections to ping unless they have had traffic lately. */
  List<ConnectionToken> watchedGateways() {
    return gateways.watched();
  }

  /** The circuits to close, through gateways that have lost their hubs. */
  List<CloseDeadCircuits> deadCircuits() {
    return gateways.deadCircuits();
  }

  /** The addresses of gateways beside the trusted ones. Without those or a LAN, any of {@code peers.bootstrap} may be one. */
  private List<DialTarget> gatewayCandidates() {
    return bootstrap.stream()
        .filter(address -> isGatewayAt.getOrDefault(
            address,
            !isLanEdge() && options.trusted().isEmpty() && options.bootstrap().contains(address)))
        .toList();
  }

  /** The gateways that beacons announce. Few are dialled at a time, so that false beacons leave room for the hubs. */
  private List<LanPeer> lanGateways(long now) {
    List<LanPeer> announced = lan.peers(now).stream()
        .filter(peer -> peer.kind() == LanPeer.Kind.GATEWAY)
        .toList();
    List<LanPeer> inFlight = beingDialled(announced, LanPeer.Kind.GATEWAY);
    long connected =
        announced.stream().filter(peer -> peers.isConnected(peer.target())).count();
    Set<PeerId> chosen =
        inFlight.stream().map(LanPeer::identity).collect(Collectors.toCollection(HashSet::new));
    return announced.stream()
        .filter(peer -> !peers.isConnected(peer.identity()) && picker.mayRedial(peer.target(), now))
        .filter(peer ->
            isGatewayAt.getOrDefault(peer.target(), true) || backoff.isOver(peer.target(), now))
        .filter(peer -> chosen.add(peer.identity()))
        .limit(Math.max(0, Math.min(LAN_DIALS_MAX, LAN_GATEWAYS_MAX - connected) - inFlight.size()))
        .toList();
  }

  /** Whether this is a gateway that would not carry this device's messages to its neighbours. */
  boolean isUnfitGateway(PeerId peer) {
    return gateways.isUnfit(peer);
  }

  private int configuredGateways() {
    return (int)
        Stream.concat(options.trusted().stream().map(TrustedPeer::address), configured.stream())
            .distinct()
            .filter(address -> isGatewayAt.getOrDefault(address, isTrustedAddress(address)))
            .count();
  }

  /** Gossip has judged the gateways. Returns whether that is news. */
  boolean gatewaysJudged(Map<PeerId, String> faults) {
    return gateways.judged(faults);
  }

  /** The gateway that gossip is to use. */
  GatewayChoice gatewayChoice() {
    return gateways.choice();
  }

  /** Hubs to probe through gateways. Each must be answered by {@link #audited}. */
  List<GatewayAuditor.Probe> audits(long now) {
    return gateways.audits(now);
  }

  void audited(GatewayAuditor.Probe probe, Reached result, long now) {
    gateways.audited(probe, result, isPrivate, now);
  }

  /** Addresses to probe, to learn the identities of the hubs. Each must be answered by {@link #probed}. */
  List<DialTarget> hubProbes(long now) {
    List<DialTarget> due = gateways.probesHubs(now)
        ? hubAddresses()
            .filter(address -> !peers.isConnected(address))
            .limit(PendingDials.IN_FLIGHT_MAX)
            .toList()
        : List.of();
    probedHubs.addAll(due);
    return due;
  }

  private Stream<DialTarget> hubAddresses() {
    return configured.stream().filter(address -> !isGatewayAt.getOrDefault(address, false));
  }

  boolean hasHubAddresses() {
    return hubAddresses().findAny().isPresent()
        || (!options.prefersGateway() && !options.trusted().isEmpty());
  }

  /** Whether a full node counts as an uplink. One that has dialled this node, or is on its LAN, may have none itself. */
  private boolean isHub(Peer peer, long now) {
    return (peer.isDialled() && !lan.has(peer.id(), now))
        || configuredPeers().contains(peer.id())
        || roleHubs.contains(peer.id())
        || (!hasHubAddresses() && (peer.isDialled() || !peers.isGateway()));
  }

  private List<PeerId> findOwnHubs() {
    List<PeerId> edges =
        peers.live().stream().filter(Peer::isEdge).map(Peer::id).toList();
    return Stream.concat(hubAddresses().map(peers::ownerOf), roleHubs.stream())
        .filter(Objects::nonNull)
        .filter(id -> !edges.contains(id))
        .distinct()
        .toList();
  }

  // Rotation.

  /** How a rotation sees the node, and acts on it. */
  private final class RotationPort implements PeerRotation.Port {
    private final Consumer<String> log;

    private RotationPort(Consumer<String> log) {
      this.log = log;
    }

    @Override
    public List<Peer> removable() {
      return peers.live().stream()
          .filter(peer ->
              peer.isDialled() && !peer.isEdge() && !isTrusted(peer) && peers.isConnectedOnce(peer))
          .toList();
    }

    @Override
    public Optional<DialTarget> candidate(long now) {
      List<DialTarget> found = new ArrayList<>(picker.fromBook(1, now));
      found.addAll(found.isEmpty() ? picker.fromBootstrap(1, now) : List.of());
      lacksReplacement |= found.isEmpty();
      return dials.hasCapacity() ? found.stream().findFirst() : Optional.empty();
    }

    @Override
    public void dial(DialTarget replacement) {
      PeerSelector.this.dial(replacement);
    }

    @Override
    public void close(Peer victim, long now) {
      if (!peers.isConnectedOnce(victim)) {
        return; // a server is about to close one of its connections: the next snapshot will tell
      }
      rotateAway(victim, now);
    }

    @Override
    public void became(PeerRotation.Phase next, String why) {
      log.accept("rotation " + next + ": " + why);
    }
  }

  /** With {@code trustedOnly}, the server has checked that it is trusted. */
  private boolean isTrusted(Peer peer) {
    return options.trustedOnly()
        || options.trusted().stream()
            .anyMatch(trusted -> peer.id()
                .equals(
                    trusted.identity() == null
                        ? peers.ownerOf(trusted.address())
                        : trusted.identity()));
  }

  private boolean isTrustedAddress(DialTarget address) {
    return options.trusted().stream().anyMatch(peer -> peer.address().equals(address));
  }

  /** A bootstrap peer that is back takes the slot of the newest idle peer from the book. */
  private void closeSurplus(long now) {
    List<Peer> own = peers.live().stream()
        .filter(peer -> peer.isDialled() && ownDials.containsKey(peer.token()))
        .filter(peer -> !peer.isEdge() && !isTrusted(peer) && peers.isConnectedOnce(peer))
        .filter(peer -> !peers.isReplaced(peer))
        .toList();
    if (own.size() <= options.dialled() || rotation.isRunning()) {
      return;
    }
    if (peers.isEdge()) { // after a failover it returns to its own hub
      own.stream()
          .max(Comparator.comparingInt(this::rank).thenComparingLong(Peer::since))
          .ifPresent(peer -> rotateAway(peer, now));
    } else {
      own.stream()
          .filter(peer -> !peer.busy())
          .filter(peer -> peers.addressesOf(peer.id()).stream().noneMatch(configured::contains))
          .max(Comparator.comparingLong(Peer::since))
          .ifPresent(peer -> rotateAway(peer, now));
    }
  }

  /** Once another hub answers, a silent one is closed. Else the relayed connections through it would block for a minute. */
  private void closeReplaced() {
    List<Peer> hubs = peers.fullNodes().stream().filter(Peer::isDialled).toList();
    if (!options.prefersGateway() && hubs.stream().anyMatch(Peer::isResponsive)) {
      hubs.stream()
          .filter(hub -> peers.isReplaced(hub) && ownDials.containsKey(hub.token()))
          .forEach(hub -> closesNow.add(new Close(hub.token(), CloseReason.SILENT)));
    }
  }

  private int rank(Peer peer) {
    return peers.addressesOf(peer.id()).stream()
        .mapToInt(bootstrapTracker::rank)
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  private void rotateAway(Peer victim, long now) {
    closesNow.add(new Close(victim.token(), CloseReason.ROTATION));
    peers
        .addressesOf(victim.id())
        .forEach(address -> backOff(address, RedialPolicy.AFTER_COOLDOWN, now));
  }

  private void dialPreferringTcp(DialTarget wanted, long now) {
    if (dials.hasCapacity()) {
      fallback.choose(wanted, now).ifPresent(address -> {
        dial(address);
        fallback.dialled(address, now);
      });
    }
  }

  private void dial(DialTarget address) {
    if (dials.hasCapacity()) {
      dials.begin(address);
      dialsNow.add(address);
    }
  }

  // What happens between two ticks.

  /** A dial has ended. */
  void dialed(DialTarget address, ConnectAnswer answer, long now) {
    if (answer.peer() != null) {
      peers.met(address, answer.peer());
      fallback.reached(address);
    }
    String network = address instanceof ListenAddress listener ? listener.network() : "name";
    exchange.referred(answer.others(), network, now);
    ConnectionToken token = answer.token();
    if (token != null) {
      dials.succeeded(address, now);
      lan.dialed(address, answer, now);
      ownDials.put(token, address);
      rotation.dialed(address, token, now);
      if (address instanceof ListenAddress listener) {
        book.reached(listener, now);
      }
      // A name may lead to the same peer again. And a server may answer with what another one held:
      // until it hears that this is over, it would answer every dial so.
      backoff.refused(address, AGAIN_NANOS, now);
      return;
    }
    dialFailures++;
    dials.failed(address);
    rotation.dialFailed(address);
    if (answer.refusal() == null) {
      backoff.unanswered(address, now);
      return;
    }
    lan.dialed(address, answer, now);
    if (answer.refusal() == CloseReason.SURPLUS) {
      dials.refused(now);
    }
    bootstrapTracker.ended(address, answer.refusal(), now);
    noPeerReporter.failed(address, answer.refusal(), answer.detail(), isRequired(address));
    uplinkReporter.failed(address, answer.refusal(), answer.detail());
    refused(address, answer.refusal(), now);
  }

  /** Every invitation has an address. On a LAN without hubs that is any peer's, which may be switched off. */
  private boolean isRequired(DialTarget address) {
    return isTrustedAddress(address)
        || options.bootstrap().contains(address)
        || (configured.contains(address) && (!roleHubs.isEmpty() || !noPeerReporter.searchesLan()));
  }

  private void refused(DialTarget address, CloseReason refusal, long now) {
    RedialPolicy policy = RedialPolicy.after(refusal);
    backOff(address, policy, now);
    switch (policy) {
      case BACK_OFF, AFTER_BAN, RARELY -> countFailure(address);
      case NEVER, SOON, AT_ONCE, AFTER_COOLDOWN -> {} // the peer is well
    }
  }

  /** A probe has ended. */
  void probed(DialTarget address, ConnectAnswer answer, long now) {
    probedHubs.remove(address);
    if (answer.peer() != null) {
      peers.met(address, answer.peer());
    }
    if (answer.refusal() == CloseReason.LOOKED || answer.token() != null) {
      if (address instanceof ListenAddress listener) {
        book.reached(listener, now);
      }
    } else if (answer.refusal() != null) {
      refused(address, answer.refusal(), now);
    }
  }

  /** A connection has closed, by either side. All addresses of its peer back off. */
  void ended(ConnectionToken token, CloseReason reason, long now) {
    Peer peer = peers.find(token).orElse(null);
    if (peer == null) {
      return;
    }
    noPeerReporter.ended(reason);
    // We never rotate a trusted peer away: it did that, and has a slot for an inbound peer.
    // A device that has left a hub for its gateway may need it again at any time.
    boolean wanted = reason == CloseReason.ROTATION && (isTrusted(peer) || gateways.usesGateway());
    RedialPolicy policy = wanted
        ? RedialPolicy.AT_ONCE
        : peer.live() ? RedialPolicy.afterLive(reason) : RedialPolicy.after(reason);
    boolean lasted = peer.live() && now - peer.since() >= LASTING_NANOS;
    for (DialTarget address : peers.addressesOf(peer.id())) {
      bootstrapTracker.ended(address, reason, now);
      if (lasted) {
        backoff.reset(address, now);
      }
      backOff(address, policy, now);
    }
  }

  private void backOff(DialTarget address, RedialPolicy policy, long now) {
    switch (policy) {
      case NEVER -> {
        if (address instanceof ListenAddress listener && !address.isWebSocket()) {
          rules.foundOwn(listener);
          book.forget(listener);
        } else {
          backoff.refused(
              address, AGAIN_NANOS, now); // other nodes may get the same name or URL later
        }
      }
      case SOON -> backoff.refused(address, AGAIN_NANOS, now);
      case AT_ONCE -> backoff.broken(address, now);
      case AFTER_COOLDOWN -> backoff.coolDown(address, cooldownNanos, now);
      case RARELY -> {
        if (isPrivate || now - startedAt < NEW_NODE_NANOS) {
          backoff.notAdmittedYet(address, now);
        } else if (peers.ownerOf(address) != null) {
          backoff.notAdmittedByKnownPeer(address, now);
        } else {
          backoff.notAdmitted(address, now);
        }
      }
      case AFTER_BAN -> backoff.banned(address, now);
      case BACK_OFF -> {
        if (isTrustedAddress(address)) {
          backoff.failed(address, DialBackoff.BROKEN_NANOS, now);
        } else {
          backoff.failed(address, now);
        }
      }
    }
  }

  /**
   * An address that fails too often leaves the book. Without any peer, the fault may be our own.
   */
  private void countFailure(DialTarget address) {
    boolean named = bootstrap.contains(address) || isTrustedAddress(address);
    if (address instanceof ListenAddress listener
        && !peers.live().isEmpty()
        && !named
        && book.failed(listener) >= AddressBook.FAILURES_MAX) {
      book.forget(listener);
    }
  }

  /** The exchange of addresses, for messages of peers. */
  AddressExchange exchange() {
    return exchange;
  }

  // State and metrics.

  /** The known addresses, to be saved. */
  AddressBook book() {
    return book;
  }

  int peerCount() {
    return peers.size();
  }

  /** How many dials are in flight. */
  int dialing() {
    return dials.size();
  }

  /** How many addresses are known, in the book and by name. */
  int dialable() {
    return book.size()
        + (int) bootstrap.stream()
            .filter(address -> !rules.isOwn(address) && !book.has(address))
            .count()
        + options.trusted().size();
  }

  /** The counters, by name. */
  Map<String, Long> counters() {
    Map<String, Long> counters = new LinkedHashMap<>();
    counters.put("rotations", rotation.completedCount());
    counters.put("dials", dials.begunCount());
    counters.put("dial_failures", dialFailures);
    counters.putAll(exchange.counters());
    counters.put("book_evicted", book.evictedCount());
    counters.put("backoff_forgotten", backoff.forgottenCount());
    return counters;
  }
}
