package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerTraits;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.TopicFilter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FlowClassifierTest {
  private final GossipWorld world = new GossipWorld(1);
  private final PeerId one = world.node().id;
  private final PeerId other = world.node().id;
  private final FlowClassifier inPrivate = new FlowClassifier(() -> true);
  private final FlowClassifier inOpen = new FlowClassifier(() -> false);

  private GossipLink link(String ip, @Nullable TopicFilter filter) {
    GossipWorld.Node peer = world.node();
    GossipLink link = new GossipLink(
        new PeerConnection(
            new ConnectionToken(new ServerId(1, 1), world.nodes.size()),
            peer.id,
            new ListenAddress(ip, 4130),
            Direction.INBOUND,
            new PeerTraits(NodeType.CLIENT, 1, GossipWorld.CURRENT),
            1),
        peer,
        LinksByLogTest.emptyCache(),
        new GossipCounters());
    link.setFilter(filter);
    return link;
  }

  private static Object flow(FlowClassifier flows, GossipLink link, PeerId author) {
    return flows.path(link, author).get(0);
  }

  @Test
  void aHubAndAGatewayHaveAShareForEachAuthorAndADeviceHasOne() {
    GossipLink hub = link("203.0.113.1", null);
    GossipLink gateway = link("203.0.113.1", TopicFilter.NONE.withSiteMark());
    GossipLink device = link("203.0.113.1", TopicFilter.NONE);

    assertThat(flow(inPrivate, hub, one)).isNotEqualTo(flow(inPrivate, hub, other));
    assertThat(flow(inPrivate, gateway, one)).isNotEqualTo(flow(inPrivate, gateway, other));
    assertThat(flow(inPrivate, device, one)).isEqualTo(flow(inPrivate, device, other));
  }

  @Test
  void membersBehindOneAddressHaveAShareEach() {
    assertThat(flow(inPrivate, link("203.0.113.1", TopicFilter.NONE), one))
        .isNotEqualTo(flow(inPrivate, link("203.0.113.1", TopicFilter.NONE), other));
  }

  @Test
  void newIdentitiesGainAStrangerNothing() {
    assertThat(flow(inOpen, link("203.0.113.1", null), one))
        .isEqualTo(flow(inOpen, link("203.0.113.2", TopicFilter.NONE.withSiteMark()), other))
        .isNotEqualTo(flow(inOpen, link("198.51.100.1", null), one));
  }
}
