package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.storage.replica.ReplicaTopology.Kind;
import io.fencewire.storage.replica.ReplicaTopology.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The answers for each kind of node, and for each relation to a replica. */
class ReplicaTopologyTest {
  private static final PeerId GATEWAY = Fakes.peer(100);
  private static final PeerId GATEWAY_HUB = Fakes.peer(101);

  private final TaskScheduler clock = new TaskScheduler(0);
  private final FakeLinks links = new FakeLinks();
  private final List<ReplicaState> replicas = new ArrayList<>();
  private boolean hasFolder;
  private final ReplicaTopology topology =
      new ReplicaTopology(clock, links, replicas, () -> hasFolder);

  @ParameterizedTest
  @CsvSource(textBlock = """
      # relation, upstream, copy hub, first for copies, names holders, relied on, answered for, fetched by the gateway
      OWN_JVM,       false, false, true,  false, true,  false, false
      FULL_PEER,     true,  true,  true,  true,  true,  false, false
      PLAIN_PEER,    true,  false, true,  false, true,  false, false
      EDGE_PEER,     false, false, false, false, true,  true,  false
      GATEWAY,       true,  false, true,  false, true,  true,  false
      GATEWAY_HUB,   true,  false, true,  true,  true,  false, true
      FAR_EDGE,      false, false, true,  false, false, true,  false
      FAR_REPLICA,   false, false, true,  true,  false, false, false
      """)
  void aDeviceTreatsEachReplicaByItsRelation(
      Relation relation,
      boolean isUpstream,
      boolean isCopyHub,
      boolean isFirstForCopies,
      boolean namesHolders,
      boolean isReliedOn,
      boolean isAnsweredFor,
      boolean isFetchedByGateway) {
    become(Kind.DEVICE);
    ReplicaState replica = relation == Relation.GATEWAY ? replicas.get(0) : add(relation);

    assertThat(topology.relation(replica)).isEqualTo(relation);
    assertThat(topology.upstream().anyMatch(replica::equals)).isEqualTo(isUpstream);
    assertThat(topology.copyHubs().contains(replica)).isEqualTo(isCopyHub);
    assertThat(topology.isFirstForCopies(replica)).isEqualTo(isFirstForCopies);
    assertThat(topology.mayNameHolders(replica)).isEqualTo(namesHolders);
    assertThat(topology.reliesOn(replica)).isEqualTo(isReliedOn);
    assertThat(topology.answersFor(replica)).isEqualTo(isAnsweredFor);
    assertThat(topology.isFetchedByGateway(replica)).isEqualTo(isFetchedByGateway);
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      # kind, keeps history, offers batches, holds notices, repairs sites, has a copy hub, warns of rights
      FULL_NODE, true,  false, false, false, false, true
      HUB,       true,  false, true,  true,  false, true
      EDGE_NODE, false, true,  true,  false, true,  false
      DEVICE,    false, true,  true,  false, true,  true
      """)
  void eachKindOfNodeHasItsDuties(
      Kind kind,
      boolean keepsHistory,
      boolean offers,
      boolean holdsNotices,
      boolean repairsSites,
      boolean hasCopyHub,
      boolean warnsOfRights) {
    become(kind);
    add(Relation.FULL_PEER);

    assertThat(topology.kind()).isEqualTo(kind);
    assertThat(topology.keepsHistory()).isEqualTo(keepsHistory);
    assertThat(topology.offersBatches()).isEqualTo(offers);
    assertThat(topology.mayHoldNotices()).isEqualTo(holdsNotices);
    assertThat(topology.repairsSites()).isEqualTo(repairsSites);
    assertThat(!topology.copyHubs().isEmpty()).isEqualTo(hasCopyHub);
    assertThat(topology.expectsUplinkRights()).isEqualTo(warnsOfRights);
  }

  @Test
  void aDeviceHasAnUplinkOnlyWhileItsGatewayHasAHub() {
    become(Kind.DEVICE);
    assertThat(topology.hasUplink()).isTrue();
    assertThat(topology.uplinkLostAt()).isEqualTo(TaskScheduler.NEVER);

    clock.setNanos(7_000_000);
    topology.gatewaysChanged(Map.of(GATEWAY, List.of()));
    assertThat(topology.hasUplink()).isFalse();
    assertThat(topology.uplinkLostAt()).isEqualTo(7);

    assertThat(topology.gatewaysChanged(Map.of(GATEWAY, List.of(GATEWAY_HUB))))
        .containsExactly(GATEWAY_HUB);
  }

  @Test
  void aHubAsksADeviceDirectlyUntilThatIsItsPeer() {
    become(Kind.HUB);
    PeerId device = Fakes.peer(7);

    topology.listedByEdge(device, false);
    assertThat(topology.isAskedDirectly(device)).isTrue();
    assertThat(topology.findsHubs(device)).isFalse();

    topology.listedByEdge(device, true);
    assertThat(topology.isAskedDirectly(device)).isFalse();
  }

  @Test
  void aHubRecognisesAGatewayThatHasDialledIt() {
    become(Kind.HUB);
    ReplicaState peer = add(Relation.EDGE_PEER);
    assertThat(topology.forwardsForSite(peer)).isFalse();
    assertThat(topology.mayForward(peer)).isFalse();

    links.filters.put(peer.peer(), TopicFilter.NONE.withSiteMark());
    assertThat(topology.forwardsForSite(peer)).isTrue();
    assertThat(topology.mayForward(peer)).isTrue();
    assertThat(topology.hasUplink()).as("it is that gateway's hub").isTrue();
  }

  @Test
  void aGatewayAndAPeerInReserveMayQueueForAnUplink() {
    become(Kind.HUB);
    ReplicaState peer = add(Relation.EDGE_PEER);
    assertThat(topology.mayQueueForUplink(peer)).isFalse();

    for (TopicFilter filter : List.of(TopicFilter.NONE.withSiteMark(), TopicFilter.STANDBY)) {
      links.filters.put(peer.peer(), filter);
      assertThat(topology.mayQueueForUplink(peer)).isTrue();
    }
  }

  @Test
  void theHubOfAGatewayMayQueueForItsUplink() {
    become(Kind.EDGE_NODE);
    ReplicaState hub = add(Relation.FULL_PEER, Fakes.peer(3));
    ReplicaState inbound = add(Relation.FULL_PEER, Fakes.peer(4));
    assertThat(topology.mayQueueForUplink(hub)).isFalse();

    links.isGateway = true;
    links.downlinks.add(inbound.peer());
    assertThat(topology.mayQueueForUplink(hub)).isTrue();
    assertThat(topology.mayQueueForUplink(inbound)).isFalse();
  }

  private void become(Kind kind) {
    hasFolder = kind != Kind.FULL_NODE;
    links.own = kind == Kind.EDGE_NODE || kind == Kind.DEVICE ? TopicFilter.NONE : null;
    if (kind == Kind.DEVICE) {
      add(Relation.GATEWAY);
      topology.gatewaysChanged(Map.of(GATEWAY, List.of(GATEWAY_HUB)));
    }
  }

  private ReplicaState add(Relation relation) {
    PeerId peer = relation == Relation.GATEWAY
        ? GATEWAY
        : relation == Relation.GATEWAY_HUB ? GATEWAY_HUB : Fakes.peer(2);
    return add(relation, peer);
  }

  private ReplicaState add(Relation relation, PeerId peer) {
    ReplicaState replica = new ReplicaState(
        new ReplicaAddress(peer, relation == Relation.OWN_JVM ? "other JVM" : ""),
        new ReplicaReputation(),
        clock);
    replica.pageArrived(new CatalogPage(7, 1, 0, 0, StoreKind.FOLDER, List.of())
        .withMirrored(relation == Relation.FAR_EDGE));
    if (!Set.of(Relation.GATEWAY_HUB, Relation.FAR_EDGE, Relation.FAR_REPLICA).contains(relation)) {
      replica.connected(true);
    }
    if (relation == Relation.GATEWAY || relation == Relation.EDGE_PEER) {
      links.filters.put(peer, TopicFilter.NONE);
    } else if (relation == Relation.PLAIN_PEER) {
      links.plainPeers.add(peer);
    }
    replicas.add(replica);
    return replica;
  }
}
