package io.fencewire.service.members;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.policy.PolicySamples.CHECK;
import static io.fencewire.policy.PolicySamples.FIRST;
import static io.fencewire.policy.PolicySamples.MEMBER;
import static io.fencewire.policy.PolicySamples.NETWORK;
import static io.fencewire.policy.PolicySamples.OWNER;
import static io.fencewire.policy.PolicySamples.id;
import static io.fencewire.policy.PolicySamples.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.RoleOptions;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerTraits;
import io.fencewire.peer.RoleRights;
import io.fencewire.peer.ServerId;
import io.fencewire.peer.WebSocketUrl;
import io.fencewire.policy.HubDirectory;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.KnownHub;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which hubs a member knows, and what it tells and believes of them. */
class HubExchangeTest {
  private static final HubRole ROLE = new HubRole("core");
  private static final SigningIdentity INVITATION = key(10);
  private static final Policy POLICY = PolicyEditor.after(FIRST)
      .upgrade(List.of())
      .setReads("sensor", List.of("temp.*"))
      .setRole(new RoleRights(ROLE.name(), List.of(), List.of(), List.of()))
      .add(INVITATION.peerId(), true, "hubs", ROLE.name())
      .sign(OWNER);

  private static final MemberNode ONE = hub(11);
  private static final MemberNode TWO = hub(12);
  private static final ListenAddress ADDRESS = ListenAddress.parse("11.0.0.2:4130");

  private static MemberNode hub(int seed) {
    return new MemberNode(
        key(seed).peerId(), MemberCertificate.issue(NETWORK, INVITATION, key(seed)), true);
  }

  private static PolicyState state(MemberNode self) {
    PolicyState state = new PolicyState(NETWORK, self, PolicyVersion.NONE, CHECK);
    state.adopt(POLICY, List.of());
    return state;
  }

  private static PeerConnection connection(MemberNode peer, Direction direction, int extensions) {
    return new PeerConnection(
        new ConnectionToken(new ServerId(1, 1), extensions),
        peer.identity(),
        ListenAddress.parse("11.0.0.1:4130"),
        direction,
        new PeerTraits(NodeType.CLIENT, 17, extensions),
        extensions);
  }

  private static HubExchange connect(PolicyState state, MemberNode peer, Direction direction) {
    HubExchange exchange = new HubExchange(state, null);
    state.met(peer);
    exchange.connected(connection(peer, direction, HandshakeSettings.EXTENSION_VERSION));
    return exchange;
  }

  private static HubReport report(MemberNode hub, ListenAddress address) {
    return new HubReport(List.of(), List.of(new KnownHub(hub, address, true)));
  }

  @Test
  void noFleetDisplacesAHubAndOnlyTheOwnerRemovesIt() {
    PolicyState state = state(ONE);
    state.met(TWO);
    List<PeerId> both = Stream.of(ONE.identity(), TWO.identity()).sorted().toList();
    assertThat(ROLE.hubs(state)).isEqualTo(both);

    IntStream.rangeClosed(0, PolicyState.NODES_MAX)
        .forEach(n -> state.met(new MemberNode(id(n), MEMBER.certificate(), true)));
    assertThat(state.nodes()).doesNotContain(TWO);
    assertThat(ROLE.hubs(state)).isEqualTo(both);

    PolicyEditor draft = PolicyEditor.after(POLICY);
    state.adopt(
        draft
            .setState(draft.select(TWO.identity().toString(), state::issuerOf), MemberState.REMOVED)
            .sign(OWNER),
        List.of());
    assertThat(ROLE.hubs(state)).containsExactly(ONE.identity());
  }

  @Test
  void aHubThatRunsDisplacesOneOfManyThatAreGone() {
    PolicyState state = state(MEMBER);
    state.followHubs(ROLE.name());
    IntStream.range(0, HubDirectory.HUBS_MAX)
        .forEach(n -> state
            .hubs()
            .add(new KnownHub(new MemberNode(id(n), ONE.certificate(), true), null, false)));

    state.hubs().add(new KnownHub(ONE, null, false));
    state.hubs().add(new KnownHub(TWO, ADDRESS, true));

    assertThat(ROLE.hubs(state))
        .hasSize(HubDirectory.HUBS_MAX)
        .contains(TWO.identity())
        .doesNotContain(ONE.identity(), id(0));
  }

  @Test
  void aHubReportsTheRoleThatAPeerNamesButNoDevice() {
    PolicyState state = state(ONE);
    HubExchange exchange = connect(state, MEMBER, Direction.INBOUND);
    state.met(TWO);
    state.met(new MemberNode(id(1), MEMBER.certificate(), true));
    assertThat(exchange.next(MEMBER.identity())).isNull();

    exchange.received(
        MEMBER.identity(), new HubReport(List.of("sensor", "member", ROLE.name()), List.of()));

    assertThat(Objects.requireNonNull(exchange.next(MEMBER.identity())).hubs())
        .extracting(KnownHub::node)
        .containsExactlyInAnyOrder(ONE, TWO);
    exchange.connected(connection(MEMBER, Direction.INBOUND, 0));
    assertThat(exchange.next(MEMBER.identity())).as("a plain peer").isNull();
  }

  @Test
  void aNewHubsUrlReachesTheDevicesOfAnother() throws WireException {
    ListenAddress url = ListenAddress.webSocket(WebSocketUrl.parse("wss://hub.example.org/two"));
    PolicyState newHub = state(TWO);
    PolicyState oldHub = state(ONE);
    PolicyState device = state(MEMBER);
    Stream.of(newHub, oldHub, device).forEach(state -> state.followHubs(ROLE.name()));
    newHub.met(ONE);
    HubExchange atNew = new HubExchange(newHub, url.url());
    atNew.connected(connection(ONE, Direction.OUTBOUND, HandshakeSettings.EXTENSION_VERSION));
    HubExchange atOld = connect(oldHub, TWO, Direction.INBOUND);
    atOld.connected(connection(MEMBER, Direction.INBOUND, HandshakeSettings.EXTENSION_VERSION));

    atOld.received(TWO.identity(), sent(atNew, ONE));
    atOld.noteAddresses();
    connect(device, ONE, Direction.OUTBOUND).received(ONE.identity(), sent(atOld, MEMBER));

    assertThat(device.hubs().addresses()).containsExactly(url);
    assertThat(oldHub.hubs().addresses()).containsExactly(url);
  }

  @Test
  void onlyAHubMayNameAUrl() {
    PolicyState state = state(ONE);
    state.followHubs(ROLE.name());

    connect(state, MEMBER, Direction.OUTBOUND)
        .received(
            MEMBER.identity(),
            report(TWO, ListenAddress.webSocket(WebSocketUrl.parse("ws://intranet/admin"))));

    assertThat(state.hubs().find(TWO.identity())).isNotNull();
    assertThat(state.hubs().addresses()).isEmpty();
  }

  private static HubReport sent(HubExchange from, MemberNode to) throws WireException {
    byte[] bytes = Objects.requireNonNull(from.next(to.identity())).encode(POLICY.version());
    return HubReport.decode(ByteReader.of(Bytes.wrap(bytes)), POLICY.version());
  }

  @Test
  void onlyAnUplinkNamesAnAddressAndOnlyOneThatItReaches() {
    PolicyState state = state(ONE);
    state.followHubs(ROLE.name());

    connect(state, MEMBER, Direction.INBOUND).received(MEMBER.identity(), report(TWO, ADDRESS));
    HubExchange uplink = connect(state, MEMBER, Direction.OUTBOUND);
    uplink.received(MEMBER.identity(), report(TWO, ListenAddress.parse("192.168.0.2:4130")));
    assertThat(ROLE.hubs(state)).contains(TWO.identity());
    assertThat(state.hubs().addresses()).isEmpty();

    uplink.received(MEMBER.identity(), report(TWO, ADDRESS));
    assertThat(state.hubs().addresses()).containsExactly(ADDRESS);
  }

  @Test
  @Tag("slow")
  void aReportWithAnotherNodesCertificateIsRefused(@TempDir Path folder) {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder, 2)) {
      await(net.owner.setRole(new RoleOptions("hub").addRead("*")));
      Node real = net.join(net.replica("real"), "hub");
      Node member = net.join(net.options("member"), "member");
      MemberNode claim =
          new MemberNode(member.identity(), net.policy(real).self().certificate(), true);
      Buffer request = Buffer.buffer(
          report(claim, ADDRESS).encode(net.policy(member).current().version()));

      assertThatThrownBy(
              () -> await(member.network().request(net.hub.identity(), MemberCodec.TOPIC, request)))
          .hasMessageContaining("forged");
      assertThat(net.policy(net.hub).hubs().all())
          .extracting(hub -> hub.node().identity())
          .containsExactly(real.identity());
    }
  }

  @Test
  void aDeviceTakesAUrlFromItsGatewayOnceTheHubHasConfirmedIt() {
    WebSocketUrl url = WebSocketUrl.parse("wss://hub.example.org/two");
    PolicyState state = state(ONE);
    state.followHubs(ROLE.name());
    HubExchange exchange = connect(state, MEMBER, Direction.OUTBOUND);

    exchange.received(
        MEMBER.identity(),
        report(TWO, ListenAddress.webSocket(WebSocketUrl.parse("ws://intranet/admin"))));
    assertThat(state.hubs().addresses()).isEmpty();
    assertThat(exchange.hubsToAsk()).containsExactly(TWO.identity());

    exchange.answered(TWO.identity(), url);
    assertThat(state.hubs().addresses()).containsExactly(ListenAddress.webSocket(url));

    exchange.received(MEMBER.identity(), report(TWO, ListenAddress.webSocket(url)));
    assertThat(exchange.hubsToAsk()).isEmpty();
  }
}
