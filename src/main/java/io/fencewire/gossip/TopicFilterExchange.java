package io.fencewire.gossip;

import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.SyncMessage.UplinkChoice;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleInstance;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges topic filters with the links: sends ours if this is an edge node, and announces to an
 * edge peer the logs that it has begun to want. Both are paced, because both grow with the topics.
 */
final class TopicFilterExchange {
  private static final long PAUSE_NANOS = 10_000_000L;
  private static final long NANOS_PER_TOPIC = 200_000L;
  private static final long NANOS_PER_LOG = 10_000L;

  /**
   * Gossip still offers batches of this age on a topic that was added. The filter may have been
   * delayed by an outage as long as the default {@code server.idleTimeout}, and by a resend.
   */
  static final long LATE_NANOS = 90_000_000_000L;

  /** A device offers its next gateway again what it sent in this time before its uplink failed, because that may be lost. A failover takes less. */
  private static final long SWITCH_NANOS = 30_000_000_000L;

  private final PeerId self;
  private final WantedTopics wanted;
  private final Collection<GossipLink> links;
  private final LogRegistry logs;

  /** The links that have sent a filter. */
  private final Set<GossipLink> filtered = new HashSet<>();

  private final Map<GossipLink, FilterChange> unannounced = new LinkedHashMap<>();
  private final Consumer<Map<PeerId, List<PeerId>>> onGateways;
  private final Consumer<String> onDeniedDevice;
  private final Consumer<GossipLink> onUseChanged;
  private TopicFilter toDevices = TopicFilter.ofGateway(Stream.empty());
  private Map<PeerId, List<PeerId>> hubsByGateway = Map.of();
  private Predicate<PeerId> mayBeHub = any -> true;
  /** Null unless this node prefers a gateway. */
  private @Nullable UplinkChoice choice;

  /** Whether this is a gateway that a device with failover has dialled. It then uses one hub at a time. */
  private boolean servesFailover;

  /** Of a device with failover: the links that lead to a hub, and when they last had no backlog. */
  private List<GossipLink> uplinks = List.of();

  private @Nullable Long caughtUpAt;

  /** A link that has left the reserve can't wait for the next announcement, which decides what is pushed on it. */
  private boolean hasUseChanged;

  private long sendAt;
  private long announceAt;

  /** The filters that a link has replaced since its last announcement. */
  private static final class FilterChange {
    private static final int EARLIER_MAX = 4;

    private final List<TopicFilter> earlier = new ArrayList<>();

    /** The first of them that the peer itself has sent. */
    private @Nullable TopicFilter firstSent;

    private void add(TopicFilter replaced, boolean wasSent) {
      firstSent = firstSent == null && wasSent ? replaced : firstSent;
      earlier.add(replaced);
      if (earlier.size() > EARLIER_MAX) { // then all its logs are announced
        earlier.clear();
        earlier.add(TopicFilter.NONE);
      }
    }
  }

  TopicFilterExchange(
      PeerId self,
      WantedTopics wanted,
      Collection<GossipLink> links,
      LogRegistry logs,
      Consumer<Map<PeerId, List<PeerId>>> onGateways,
      Consumer<String> onDeniedDevice,
      Consumer<GossipLink> onUseChanged,
      boolean prefersGateway,
      long now) {
    this.choice = prefersGateway ? UplinkChoice.NONE : null;
    this.onUseChanged = onUseChanged;
    this.onDeniedDevice = onDeniedDevice;
    this.onGateways = onGateways;
    this.self = self;
    this.wanted = wanted;
    this.links = links;
    this.logs = logs;

    this.sendAt = now;
    this.announceAt = now;
  }

  boolean isEdge() {
    return wanted.isEdge();
  }

  /**
   * Sends the filter of a new link. A device that has just lost its gateway adds its topics with a second one. The hub then
   * offers only their recent batches, and not the history that the device has read before.
   */
  void sendFirst(GossipLink link, long now) {
    if (caughtUpAt != null
        && now - caughtUpAt < SWITCH_NANOS
        && link.forwardsAll()
        && !link.isPlain()
        && !link.isInbound()) {
      link.hand(TopicFilter.STANDBY);
    }
    send(link);
  }

  /** Sends our filter, if this is an edge node. */
  void send(GossipLink link) {
    if (wanted.sendsFilter() && !link.isPlain()) {
      link.hand(filterFor(link));
    }
  }

  private TopicFilter filterFor(GossipLink link) {
    return wanted.sendsFilter() ? link.scope().disclose(wantedFrom(link)) : TopicFilter.ALL;
  }

  private TopicFilter wantedFrom(GossipLink link) {
    if (link.isUnused()) {
      return wanted.isGateway() ? TopicFilter.STANDBY.withSiteMark() : TopicFilter.STANDBY;
    }
    if (wanted.isDownlink(link)) {
      return wanted.isDevice(link) ? toDevices : wanted.ofNode().withGatewayMark();
    }
    if (wanted.isGateway() && !link.isOurs()) {
      return wanted.ofNode().withSiteMark();
    }
    return link.isOurs() ? wanted.own() : wanted.ofNode();
  }

  /** A link has begun, ended or changed. It may be a gateway's hub, or a device's gateway. */
  void linkChanged(GossipLink changed) {
    if ((!wanted.isEdge() && hubsByGateway.isEmpty()) || changed.isInbound() || changed.isOurs()) {
      return;
    }
    updateUplinks();
  }

  boolean prefersGateway() {
    return choice != null;
  }

  boolean servesFailover() {
    return servesFailover;
  }

  /** The refresher has chosen this device's gateway. */
  void choose(UplinkChoice next) {
    if (choice != null && !next.equals(choice)) {
      choice = next;
      updateUplinks();
    }
  }

  /** A node that stops has no refresher any more. If that has not chosen yet, its last messages take any gateway. */
  void chooseForStop() {
    if (choice != null && dialled().stream().noneMatch(TopicFilterExchange::isUsedUplink)) {
      gateways()
          .min(Comparator.comparing(link -> !link.isResponsive()
              || Objects.requireNonNull(link.filter()).hubs().isEmpty()))
          .ifPresent(link -> choose(UplinkChoice.NONE.withGateway(link.peer(), false)));
    }
  }

  private static boolean isUsedUplink(GossipLink link) {
    return link.forwardsAll() || (link.isToGateway() && !link.isUnused());
  }

  private static boolean leadsToHub(GossipLink link) {
    TopicFilter theirs = link.filter();
    return isUsedUplink(link)
        && link.isResponsive()
        && (theirs == null || !theirs.hubs().isEmpty());
  }

  /** A gateway names only these peers as its hubs, because its devices empty their outboxes for the copy of such a hub. */
  void restrictHubs(Predicate<PeerId> permitted) {
    mayBeHub = permitted;
    if (wanted.isGateway()) {
      updateUplinks();
    }
  }

  /** The hubs of this edge node have other ranks. */
  void hubsRanked() {
    if (servesFailover) {
      updateUplinks();
    }
  }

  /** The links to the gateways that this node has dialled. */
  Stream<GossipLink> gateways() {
    return dialled().stream().filter(GossipLink::isToGateway);
  }

  private List<GossipLink> dialled() {
    return links.stream().filter(link -> !link.isInbound() && !link.isOurs()).toList();
  }

  /** Whether a link is in reserve. An edge node that has not sent its filter may be a second gateway. */
  boolean isUnused(GossipLink link) {
    if (link.isInbound() || link.isOurs()) {
      return false;
    }
    if (choice == null) {
      return servesFailover && link.sender().rank() == BatchSender.Rank.STANDBY && !link.isPlain();
    }
    if (link.filter() == null) {
      return choice.replacesHubs() && !link.isPlain();
    }
    return link.awaitsFilter()
        || (link.isToGateway() && !Objects.equals(link.peer(), choice.gateway()));
  }

  private void updateUse(GossipLink link) {
    if (link.isUnused() != isUnused(link)) {
      link.setUnused(isUnused(link));
      unannounced.computeIfAbsent(link, none -> new FilterChange()).add(TopicFilter.NONE, false);
      hasUseChanged = true;
      send(link);
      onUseChanged.accept(link);
    }
  }

  private void updateUplinks() {
    List<GossipLink> dialled = dialled();
    dialled.forEach(this::updateUse);
    uplinks = choice == null
        ? List.of()
        : dialled.stream().filter(TopicFilterExchange::leadsToHub).toList();
    List<GossipLink> hubs = dialled.stream()
        .filter(link -> link.forwardsAll() || (link.isUnused() && link.filter() == null))
        .filter(link -> mayBeHub.test(Objects.requireNonNull(link.peer())))
        .toList();
    TopicFilter next =
        servesFailover && !hubs.isEmpty() && hubs.stream().noneMatch(GossipLink::isResponsive)
            ? TopicFilter.ofGatewayWithSilentHubs()
            : TopicFilter.ofGateway(
                hubs.stream().filter(GossipLink::isResponsive).map(GossipLink::peer));
    if (!next.equals(toDevices)) {
      toDevices = next;
      links.stream().filter(wanted::isDevice).forEach(this::send);
    }
    Map<PeerId, List<PeerId>> gateways = new LinkedHashMap<>();
    // While a device has yet to choose, its cursors wait as if the gateways had no hub.
    boolean hasChosen = dialled.stream().anyMatch(TopicFilterExchange::isUsedUplink);
    for (GossipLink link : dialled) {
      if (link.isToGateway()
          && wanted.isEdge()
          && !wanted.isGateway()
          && !(hasChosen && link.isUnused())) {
        gateways.put(
            Objects.requireNonNull(link.peer()),
            link.isResponsive() && !link.isUnused()
                ? Objects.requireNonNull(link.filter()).hubs()
                : List.of());
      }
    }
    if (!gateways.equals(hubsByGateway)) {
      hubsByGateway = gateways;
      onGateways.accept(gateways);
    }
  }

  /** Repairs a lost filter, in either direction, from a server's snapshot. */
  void reconcile(GossipLink link, Holding holding) {
    TopicFilter theirs = holding.peerTopics();
    if (theirs != null) {
      received(link, theirs);
    }
    TopicFilter sent = Objects.requireNonNullElse(holding.ownTopics(), TopicFilter.ALL);
    if (link.isLive() && !link.isPlain() && !sent.equals(filterFor(link))) {
      link.hand(filterFor(link));
    }
  }

  /** The other end of a link wants these topics. */
  void received(GossipLink link, TopicFilter filter) {
    RoleInstance instance = link.instance();
    TopicFilter before = Objects.requireNonNullElse(link.filter(), TopicFilter.ALL);
    boolean isFirst = filtered.add(link);
    link.setAwaitsFilter(false);
    if (instance != null) {
      wanted.setSibling(instance, filter);
    } else if (!filter.equals(link.requested())) {
      link.setFilter(filter);
      unannounced.computeIfAbsent(link, none -> new FilterChange()).add(before, !isFirst);
      if (wanted.isDevice(link)) {
        updateDevice(link);
        if (filter.isStandby() != before.isStandby()) {
          onUseChanged.accept(link);
          servesFailover = true;
          updateUplinks();
        }
      } else if (!wanted.isEdge() && filter.isOfGateway()) {
        onGateways.accept(Map.of()); // it forwards nothing for this node, whose status may change
      }
      linkChanged(link);
    } else if (link.isUnused()) {
      linkChanged(link); // a neighbour without topics
    }
  }

  /** On a gateway, takes over the topics of a device. */
  void updateDevice(GossipLink link) {
    if (wanted.isDownlink(link)) {
      TopicFilter topics = Objects.requireNonNullElse(link.filter(), TopicFilter.NONE);
      wanted.setDevice(link, topics);
      String denied = ReadScope.firstDenied(List.of(wanted.scope()), topics);
      if (denied != null) {
        onDeniedDevice.accept("this gateway may not read '" + denied + "', unlike its device "
            + Objects.requireNonNull(link.peer()).brief()
            + ". Add that to the read list of the gateway's role");
      }
    }
  }

  /** The read rights of either end have changed. The peer has this scope now. */
  void rightsChanged(GossipLink link, ReadScope scope) {
    TopicFilter before = Objects.requireNonNullElse(link.filter(), TopicFilter.ALL);
    link.setScope(scope);
    updateDevice(link);
    if (link.isLive()) {
      unannounced.computeIfAbsent(link, none -> new FilterChange()).add(before, true);
      send(link);
      linkChanged(link);
    }
  }

  void left(GossipLink link, long now) {
    wanted.left(link, now);
    linkChanged(link);
    unannounced.remove(link);
    filtered.remove(link);
    RoleInstance instance = link.instance();
    if (instance != null) {
      wanted.setSibling(instance, null);
    }
  }

  void turn(long now) {
    if (wanted.hasChanged() && now - sendAt >= 0) {
      wanted.markSent();
      links.stream().filter(link -> !wanted.isDevice(link)).forEach(this::send);
      sendAt = now + PAUSE_NANOS + NANOS_PER_TOPIC * wanted.ofNode().topics().size();
    }
    if (!unannounced.isEmpty() && (hasUseChanged || now - announceAt >= 0)) {
      hasUseChanged = false;
      announceAt = now + PAUSE_NANOS + NANOS_PER_LOG * logs.size() * unannounced.size() / 8;
      unannounced.forEach((link, change) -> announceNew(link, change, now));
      unannounced.clear();
    }
    if (unannounced.isEmpty()
        && !uplinks.isEmpty()
        && uplinks.stream().noneMatch(link -> link.sender().hasBacklog())) {
      caughtUpAt = now;
    }
  }

  /**
   * The history of a topic that is added later is left to replication. Gossip would send all of it,
   * and ahead of the live messages.
   */
  private void announceNew(GossipLink link, FilterChange change, long now) {
    List<LogState> added = logs.heldFor(link)
        .filter(log -> !change.earlier.stream().allMatch(one -> one.matches(log.topic())))
        .toList();
    TopicFilter before = Objects.requireNonNullElse(change.firstSent, TopicFilter.ALL);
    added.stream()
        .filter(log -> !before.matches(log.topic()))
        .forEach(log ->
            link.sender().hideHistory(log, entry -> now - entry.acceptedAt() > LATE_NANOS));
    if (caughtUpAt != null
        && link.isToGateway()) { // it has none of them, and would ask for the oldest first
      long since = caughtUpAt - SWITCH_NANOS;
      added.forEach(log -> link.sender().hideHistory(log, entry -> entry.wasSharedBefore(since)));
    }
    if (link.isToGateway()) {
      added.stream()
          .filter(log -> log.id().author().equals(self))
          .forEach(log -> link.sender().switchToGateway(log, now));
    }
    link.announce(added.stream(), now);
  }

  /** When {@link #turn} has something to do; null if it has not. */
  @Nullable
  Long deadline() {
    if (wanted.hasChanged() && (unannounced.isEmpty() || sendAt - announceAt < 0)) {
      return sendAt;
    }
    return unannounced.isEmpty() ? null : Long.valueOf(announceAt);
  }
}
