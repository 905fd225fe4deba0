package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.wire.AddressResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A server whose places are all taken, and who gets in all the same. */
class PlacesTest {
  private static final int PLACES = 3;

  private final ToyNetwork network = new ToyNetwork();
  private final ToyServer friend = peer(99, "12.1.0.1");
  private final ToyServer full = new ToyServer(network, 100, 100, options());
  private int number;

  @Test
  void whileThereIsRoomOneAddressMayTakeEveryPlace() {
    assertThat(fill("12.1.0.1")).allMatch(ServerConnection::isHeld);
  }

  @Test
  void aNewcomerFromElsewhereGetsThePlaceOfTheYoungestWhoIsToldWhy() {
    List<ServerConnection> strangers = fill("12.1.0.1");

    assertThat(newcomer("13.1.0.1").dial(full).isHeld()).isTrue();

    ServerConnection evicted = strangers.get(PLACES - 1);
    assertThat(evicted.ending().reason()).isEqualTo(CloseReason.EVICTED);
    assertThat(evicted.ending().origin()).isEqualTo(CloseOrigin.PEER);
    assertThat(strangers.subList(0, PLACES - 1)).allMatch(ServerConnection::isHeld);
    assertThat(full.live()).hasSize(PLACES);

    ToyServer stranger = ((ToyNetwork.ToySocket) evicted.socket()).server();
    assertThat(stranger.received)
        .singleElement()
        .isInstanceOfSatisfying(
            AddressResponse.class, others -> assertThat(others.addresses()).hasSize(PLACES - 1));
  }

  @Test
  void whereAllNetworksHaveAsManyOnlyWhoHasDialledFewerThanThreePeersGetsAPlace() {
    for (int i = 0; i < PLACES; i++) {
      newcomer("12." + i + ".0.1").dial(full);
    }
    ToyServer content = newcomer("13.1.0.1");
    for (int i = 0; i < AdmissionControl.ENOUGH_PEERS; i++) {
      content.dial(newcomer("13.2.0.1"));
    }

    assertThat(content.dial(full).ending().reason()).isEqualTo(CloseReason.SURPLUS);
    assertThat(newcomer("14.1.0.1").dial(full).isHeld()).isTrue();
  }

  @Test
  void whoeverOnlyLooksSeesWhoIsThereAndTakesNobodysPlace() {
    List<ServerConnection> strangers = fill("12.1.0.1");
    ToyServer passing = newcomer("13.1.0.1");

    ServerConnection look = passing.server().dial(full.address(), passing.now());
    look.looks(true);
    network.settle();

    assertThat(look.handshake().proven().peer()).isEqualTo(full.identity().peerId());
    assertThat(look.ending().reason()).isEqualTo(CloseReason.LOOKED);
    assertThat(strangers).allMatch(ServerConnection::isHeld);
    assertThat(full.strangers).last().matches(end -> end.reason() == CloseReason.LOOKED);
  }

  @Test
  void aTrustedPeerIsNeverEvicted() {
    ServerConnection trusted = friend.dial(full);
    fill("12.1.0.1");

    for (int i = 0; i < 2 * PLACES; i++) {
      newcomer("13." + i + ".0.1").dial(full);
    }

    assertThat(trusted.isHeld()).isTrue();
  }

  @Test
  void aPeerThatWeHaveDialledIsNeverEvicted() {
    ToyServer chosen = newcomer("12.1.0.1");
    ServerConnection dialled = full.dial(chosen);
    fill("12.1.0.1");

    for (int i = 0; i < 2 * PLACES; i++) {
      newcomer("13." + i + ".0.1").dial(full);
    }

    assertThat(dialled.isHeld()).isTrue();
  }

  @Test
  void theOldestUnfinishedHandshakeMakesRoomForAFurtherOne() {
    List<ToyNetwork.ToySocket> silent = new ArrayList<>();
    for (int i = 0; i <= PLACES; i++) {
      ToyServer stranger = newcomer("12.1.0.1");
      stranger.busy = true; // it never proves anything
      silent.add(stranger.socketOf(stranger.dial(full)).other());
      network.advance(Duration.ofMillis(100));
    }

    assertThat(silent.get(0).connection().ending().reason()).isEqualTo(CloseReason.PENDING_FULL);
    assertThat(full.server().table().pending()).isEqualTo(PLACES);
    assertThat(newcomer("13.1.0.1").dial(full).isHeld()).isTrue();
  }

  private List<ServerConnection> fill(String ip) {
    List<ServerConnection> inside = new ArrayList<>();
    while (full.server().table().inbound() < PLACES) {
      inside.add(newcomer(ip).dial(full));
    }
    return inside;
  }

  private ToyServer newcomer(String ip) {
    return peer(++number, ip);
  }

  private ToyServer peer(int key, String ip) {
    ToyServer peer = new ToyServer(network, key);
    peer.ip = ip;
    return peer;
  }

  private ServerOptions options() {
    return ServerOptions.at(new ListenAddress("127.0.0.1", 4100))
        .withInbound(PLACES)
        .withAdmission(new ServerOptions.AdmissionLimits(PLACES, 100, Duration.ofSeconds(10)))
        .withAccess(
            new AccessRules(
                false, false, Map.of(friend.address(), friend.identity().peerId())),
            null);
  }
}
