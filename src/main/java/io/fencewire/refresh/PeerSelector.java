package io.fencewire.refresh;

import io.fencewire.bus.message.DirectMessage.Reached;
import io.fencewire.bus.message.KnownAddress;
import io.fencewire.bus.message.RoleAnswer.UplinkAnswer;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

  /** An instance that has no hub tries to join more often than this. */
  private static final long INSTANCE_NANOS = 60_000_000_000L;

  private final RefreshOptions options;
  private final long cooldownNanos;

  private final AddressRules rules;
  private final AddressBook book = new AddressBook();
  private final DialBackoff backoff;
  private final ConnectedPeers peers;
  private final UplinkSelector uplinks;
  private final UplinkDialPlanner planner;
  private final UplinkStatusSender statusSender;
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
  private List<PeerId> otherRoleHubs = List.of();
  private boolean isOpenHub;
  private List<DialTarget> configured; // by the operator, or by the owner of the network
  private List<DialTarget> discovered = List.of();
  private List<DialTarget> bootstrap; // both
  private int missing;
  private boolean lacksReplacement; // for a peer that is to be rotated away
  private final long startedAt;
  private boolean isPrivate;

  private long instanceUntil;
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
    UplinkPort uplinkPort = new UplinkPort();
    this.planner = new UplinkDialPlanner(options, peers, lan, picker, dials, uplinkPort, now);
    this.uplinks = new UplinkSelector(options, peers, planner, uplinkPort);
    this.uplinkReporter = new UplinkReporter(options, peers, uplinks, lan);
    this.statusSender = new UplinkStatusSender(peers);
    this.missing = options.dialled();
    this.startedAt = now;
    this.instanceUntil = now;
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
    planner.setRoleHubs(hubs);
    peers.setKnowsOtherHubs(hasAddress);
  }

  /** Sets the other hubs of this node's own role; none unless it is a hub. */
  void setOtherRoleHubs(List<PeerId> hubs) {
    otherRoleHubs = hubs;
  }

  /** This is a hub of an open network, so its bootstrap addresses are those of the other hubs. */
  void setOpenHub() {
    isOpenHub = true;
  }

  UplinkSelector uplinks() {
    return uplinks;
  }

  UplinkDialPlanner planner() {
    return planner;
  }

  UplinkStatusSender statusSender() {
    return statusSender;
  }

  /** See {@link ConnectedPeers#serveFailover}. Returns whether that is news. */
  boolean serveFailover() {
    boolean isNews = !peers.servesFailover();
    peers.serveFailover();
    return isNews;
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
        && !peers.servesFailover()
        && !statusSender.isPending()
        && !rotation.isRunning()
        && !fallback.isRacing()
        && options.trusted().stream().allMatch(picker::isConnected);
  }

  /** Why the node has no peer, if it is time to say so; null most of the time. */
  NoPeerReporter.@Nullable Explanation explainNoPeer(
      boolean isAdmitted, boolean awaitsGrant, long now) {
    noPeerReporter.setApplicant(awaitsGrant);
    return options.dialled() == 0 && !noPeerReporter.searchesLan()
        ? null
        : noPeerReporter.explain(
            peers.size(), !isAdmitted || planner.isLanEdge() || options.prefersGateway(), now);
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
    uplinks.tick(now);
    uplinkReporter.update(planner.configuredGateways(), peer -> planner.isHub(peer, now), now);
    updateStatus(now);

    boolean needsHubs = uplinks.needsHubs();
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
      planner.dialLanHub(now);
    }

    dialsNow.forEach(address -> bootstrapTracker.dialled(address, now));
    if (!rotation.isRunning()) {
      closeSurplus(now);
    }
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

    peers.update(snapshots.stream().flatMap(one -> one.holdings().stream()).toList(), now);
    planner.update(now);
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
        && !(options.prefersGateway() && UplinkDialPlanner.mayBeGateway(peer, now))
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

  // Uplinks.

  private void updateStatus(long now) {
    List<DialTarget> hubs =
        isOpenHub ? configured.stream().filter(bootstrapTracker::isWanted).toList() : List.of();
    statusSender.update(
        Stream.concat(
                otherRoleHubs.stream(), hubs.stream().map(peers::ownerOf).filter(Objects::nonNull))
            .distinct()
            .toList(),
        hubs.stream().anyMatch(address -> peers.ownerOf(address) == null),
        now);
  }

  /** A probe of a hub through a gateway has ended. */
  void audited(GatewayAuditor.Probe probe, Reached result, long now) {
    uplinks.audited(probe, result, isPrivate, now);
  }

  /** How the choice of uplinks sees the node, and acts on it. */
  private final class UplinkPort implements UplinkSelector.Port, UplinkDialPlanner.Port {
    @Override
    public List<DialTarget> configured() {
      return configured;
    }

    @Override
    public List<DialTarget> bootstrap() {
      return bootstrap;
    }

    @Override
    public void dial(DialTarget address, long now) {
      dialPreferringTcp(address, now);
    }

    @Override
    public boolean isOwnDial(Peer peer) {
      return ownDials.containsKey(peer.token());
    }

    @Override
    public boolean isTrusted(Peer peer) {
      return PeerSelector.this.isTrusted(peer);
    }

    @Override
    public int rank(Peer hub) {
      return peers.addressesOf(hub.id()).stream()
          .mapToInt(bootstrapTracker::rank)
          .min()
          .orElse(Integer.MAX_VALUE);
    }

    @Override
    public void close(Peer peer, CloseReason reason) {
      closesNow.add(new Close(peer.token(), reason));
    }

    @Override
    public void leave(Peer peer, CloseReason reason, long now) {
      closeWithCooldown(peer, reason, now);
      if (reason != CloseReason.ROTATION) { // else it would count as lost, and be dialled again
        peers
            .addressesOf(peer.id())
            .forEach(address -> bootstrapTracker.ended(address, CloseReason.ROTATION, now));
      }
    }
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
      closeWithCooldown(victim, CloseReason.ROTATION, now);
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
    if (peers.isEdge()) {
      uplinks.closeSurplus(now);
      return;
    }
    List<Peer> own = peers.fullNodes().stream()
        .filter(peer -> peer.isDialled() && ownDials.containsKey(peer.token()))
        .filter(peer -> !isTrusted(peer) && peers.isConnectedOnce(peer))
        .toList();
    if (own.size() > options.dialled()) {
      own.stream()
          .filter(peer -> !peer.busy())
          .filter(peer -> peers.addressesOf(peer.id()).stream().noneMatch(configured::contains))
          .max(Comparator.comparingLong(Peer::since))
          .ifPresent(peer -> closeWithCooldown(peer, CloseReason.ROTATION, now));
    }
  }

  private void closeWithCooldown(Peer victim, CloseReason reason, long now) {
    closesNow.add(new Close(victim.token(), reason));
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
    if (answer.waitMillis() > 0) {
      backoff.busy(address, isUrgent(address, now) ? 0 : answer.waitMillis() * 1_000_000, now);
    } else {
      refused(address, answer.refusal(), now);
    }
  }

  /** Hubs and instances are few, and a whole fleet waits for them. So they dial a busy hub again at once. */
  private boolean isUrgent(DialTarget address, long now) {
    return configured.contains(address)
        && (isOpenHub || !otherRoleHubs.isEmpty() || now - instanceUntil < 0);
  }

  /** An instance of a consumer group on this node is looking for its hub. */
  void instanceJoins(long now) {
    instanceUntil = now + INSTANCE_NANOS;
    configured.forEach(address -> backoff.endBusyWait(address, now));
  }

  /** Every invitation has an address. On a LAN without hubs that is any peer's, which may be switched off. */
  private boolean isRequired(DialTarget address) {
    return isTrustedAddress(address)
        || options.bootstrap().contains(address)
        || (configured.contains(address)
            && (planner.knowsRoleHubs() || !noPeerReporter.searchesLan()));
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
    planner.probed(address);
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
    boolean wanted = reason == CloseReason.ROTATION && (isTrusted(peer) || uplinks.usesGateway());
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
