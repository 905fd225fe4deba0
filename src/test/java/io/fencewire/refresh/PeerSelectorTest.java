package io.fencewire.refresh;

import static io.fencewire.refresh.Stage.SECOND;
import static io.fencewire.refresh.Stage.address;
import static io.fencewire.refresh.Stage.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.KnownAddress;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Direction;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.TrustedPeer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerSelectorTest {
  private static final ListenAddress BOOTSTRAP = address(100);
  private static final ListenAddress TRUSTED = address(200);

  private Stage stage = new Stage(Stage.options(3), 1);

  // Company that we choose.

  @Test
  void itDialsAsManyPeersAsAreMissing() {
    stage.live(1);
    stage.know(1, 2, 3, 4, 5);
    assertThat(stage.tick().dials()).hasSize(2).doesNotContain(address(1)).doesNotHaveDuplicates();
  }

  @Test
  void whoeverDialsUsDoesNotCount() {
    for (int stranger = 10; stranger < 40; stranger++) {
      stage.inbound(stranger);
    }
    stage.know(1, 2, 3, 4, 5);
    assertThat(stage.tick().dials())
        .hasSize(3)
        .isSubsetOf(address(1), address(2), address(3), address(4), address(5));
  }

  @Test
  void dialsUnderWayAndConnectionsInPreparationCount() {
    stage.hold(1, ConnectionState.PREPARING, false);
    stage.know(2, 3, 4, 5);
    assertThat(stage.tick().dials()).hasSize(2);
    assertThat(stage.tickAfter(1).dials()).isEmpty();
  }

  @Test
  void aDialThatSucceededCountsUntilASnapshotCanShowIt() {
    stage.live(1);
    stage.live(2);
    stage.know(3, 4);
    DialTarget dialed = stage.tick().dials().get(0);
    int number = dialed.port() - 5000;
    stage.met(dialed, number, Stage.connection(99, number).token());
    stage.now--;
    assertThat(stage.tick().dials()).as("the snapshot was asked for before").isEmpty();
    assertThat(stage.tickAfter(1).dials()).as("it is gone again").hasSize(1);
  }

  @Test
  void onlySoManyDialsAreUnderWayAtATime() {
    stage = new Stage(Stage.options(30), 1);
    for (int i = 1; i <= 40; i++) {
      stage.know(i);
    }
    assertThat(stage.tick().dials()).hasSize(PendingDials.IN_FLIGHT_MAX);
    assertThat(stage.tickAfter(1).dials()).isEmpty();
    assertThat(stage.refresh.dialing()).isEqualTo(PendingDials.IN_FLIGHT_MAX);
  }

  // Joining.

  @Test
  void whoeverAFullNodeNamesIsDialledAtOnce() {
    stage = new Stage(Stage.options(3, List.of(BOOTSTRAP), List.of()), 1);
    assertThat(stage.tick().dials()).containsExactly(BOOTSTRAP);
    stage.refused(BOOTSTRAP, CloseReason.SURPLUS, address(1), address(2), address(3));
    assertThat(stage.tick().dials()).contains(address(1), address(2)).hasSize(3);
  }

  @Test
  void whereANetworkThatAllPreferIsFullAnybodyIsDialled() {
    stage = new Stage(Stage.options(2), 1);
    stage.at(1, new ListenAddress("11.0.0.1", 1), Direction.OUTBOUND);
    for (int i = 2; i < 9; i++) {
      for (String network : List.of("11.0.0.", "12.0.0.")) {
        ListenAddress address = new ListenAddress(network + i, 1);
        stage.refresh.book().learn(address, address.network(), stage.now);
      }
    }
    List<String> dialled = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      DialTarget full = stage.tickAfter(1).dials().get(0);
      dialled.add(full.toString());
      stage.refused(full, CloseReason.SURPLUS);
    }
    assertThat(dialled.get(0)).as("nobody is known there").startsWith("12.");
    assertThat(dialled).anyMatch(address -> address.startsWith("11."));
  }

  @Test
  void bootstrapPeersAreSparedWhileTheBookHasSomebody() {
    stage = new Stage(Stage.options(3, List.of(BOOTSTRAP), List.of()), 1);
    stage.live(1);
    stage.live(2);
    stage.know(3);
    assertThat(stage.tick().dials()).containsExactly(address(3));
    stage.refused(address(3), CloseReason.DIAL_FAILED);
    assertThat(stage.tick().dials()).containsExactly(BOOTSTRAP);
  }

  @Test
  void withoutAnyPeerABootstrapPeerIsDialledInAnyCase() {
    stage = new Stage(Stage.options(2, List.of(BOOTSTRAP), List.of()), 1);
    stage.know(2, 3, 4, 5);
    assertThat(stage.tick().dials()).hasSize(2).contains(BOOTSTRAP);
  }

  @Test
  void inboundPeersDoNotSlowTheRetriesOfAFailedBootstrapPeer() {
    stage = new Stage(Stage.options(2, List.of(BOOTSTRAP), List.of()), 1);
    List.of(2, 3, 4).forEach(number -> stage.inbound(number, ListenAddress.NOWHERE));
    int pause = 0;
    for (int second = 0; second < 120; second++) {
      boolean isDialled = stage.tickAfter(1).dials().contains(BOOTSTRAP);
      pause = isDialled ? 0 : pause + 1;
      assertThat(pause).as("seconds without a dial, at %d s", second).isLessThan(3);
      if (isDialled) {
        stage.refused(BOOTSTRAP, CloseReason.HANDSHAKE_TIMEOUT);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedBootstrapPeerKeepsItsCooldownOnlyBesideAnOutboundPeer(boolean hasOutbound) {
    stage = new Stage(Stage.options(2, List.of(BOOTSTRAP), List.of()), 1);
    List.of(2, 3, 4).forEach(number -> stage.inbound(number, ListenAddress.NOWHERE));
    if (hasOutbound) {
      stage.live(5);
    }
    assertThat(stage.tick().dials()).containsExactly(BOOTSTRAP);
    stage.refused(BOOTSTRAP, CloseReason.HANDSHAKE_TIMEOUT);
    assertThat(stage.tickAfter(3).dials()).containsExactly(BOOTSTRAP);
    ConnectionToken token = stage.dialed(BOOTSTRAP);
    stage.tick();
    stage.gone(token);
    stage.refresh.ended(token, CloseReason.ROTATION, stage.now);

    assertThat(stage.tickAfter(3).dials().contains(BOOTSTRAP)).isEqualTo(!hasOutbound);
  }

  @Test
  void aBootstrapNameIsAskedAgainWhilePeersAreMissing() {
    HostAddress name = new HostAddress("seeds.example.org", 5001);
    stage = new Stage(Stage.options(3, List.of(name), List.of()), 1);
    assertThat(stage.tick().dials()).containsExactly(name);
    stage.dialed(name);
    int dials = 0;
    for (int second = 0; second < 600; second++) {
      if (stage.tickAfter(1).dials().contains(name)) {
        dials++;
        stage.met(name, 1, stage.held.get(0).connection().token());
      }
    }
    assertThat(dials).as("in ten minutes").isBetween(10, 60);
    stage.live(2);
    stage.live(3);
    assertThat(stage.tickAfter(1).dials()).as("nobody is missing").isEmpty();
  }

  // Connected means an identity that was proven.

  @Test
  void aPeerThatNamesTheAddressOfATrustedOneDoesNotKeepThatFromBeingDialled() {
    stage = new Stage(Stage.options(1, List.of(), List.of(TRUSTED)), 1);
    stage.live(1);
    stage.inbound(66, TRUSTED);
    assertThat(stage.tick().dials()).containsExactly(TRUSTED);
  }

  @Test
  void aTrustedPeerWithAnIdentityIsConnectedWhereverItIs() {
    TrustedPeer peer = new TrustedPeer(TRUSTED, id(7));
    stage = new Stage(
        new RefreshOptions(1, Duration.ofSeconds(100), List.of(), List.of(peer), null, false), 1);
    stage.live(1);
    ConnectionToken token = stage.inbound(7, address(9));
    assertThat(stage.tick().dials()).isEmpty();
    stage.gone(token);
    stage.inbound(66, TRUSTED);
    assertThat(stage.tick().dials()).containsExactly(TRUSTED);
  }

  @Test
  void aSecondAddressOfAPeerIsNotDialledAgainWhileItIsConnected() {
    ConnectionToken token = stage.live(1);
    stage.know(2);
    assertThat(stage.tick().dials()).containsExactly(address(2));
    stage.met(address(2), 1, token);
    for (int i = 0; i < 100; i++) {
      assertThat(stage.tickAfter(100).dials()).doesNotContain(address(2));
    }
    stage.gone(token);
    assertThat(stage.tick().dials()).contains(address(2));
  }

  @Test
  void whatAnInboundPeerSaysOfItsAddressIsTriedOnceNobodyElseIsLeft() {
    ConnectionToken token = stage.inbound(1);
    assertThat(stage.tick().dials()).isEmpty();
    assertThat(stage.tickAfter(29).dials()).isEmpty();
    assertThat(stage.tickAfter(2).dials()).containsExactly(address(1));
    stage.met(address(1), 1, token);
    assertThat(stage.tickAfter(100).dials()).as("it was true").isEmpty();
  }

  // Anchors, and looks.

  @Test
  void theThreePeersThatHaveLastedLongestAreDialledFirstAfterARestart() {
    stage = new Stage(Stage.options(8), 1);
    for (int first = 1; first <= 3; first++) {
      stage.live(first);
    }
    stage.tick();
    for (int later = 4; later <= 8; later++) {
      stage.live(later);
    }
    for (int i = 10; i < 60; i++) {
      stage.know(i);
    }
    stage.tickAfter(100);
    stage.tickAfter(100);
    List<KnownAddress> saved = stage.refresh.book().saved(stage.now);

    for (int seed = 0; seed < 20; seed++) {
      Stage next = new Stage(Stage.options(3), seed);
      next.refresh.load(saved, next.now);
      assertThat(next.tick().dials()).containsExactlyInAnyOrder(address(1), address(2), address(3));
    }
  }

  @Test
  void aNodeThatStopsSoonAfterItsStartKeepsTheAnchorsOfBefore() {
    stage.refresh.load(List.of(new KnownAddress(address(1), "g", 5, 0, 5L, true)), stage.now);
    stage.live(2);
    stage.tick();
    assertThat(stage.refresh.book().anchors()).containsExactly(address(1));
    stage.tickAfter(60);
    assertThat(stage.refresh.book().anchors()).containsExactly(address(2), address(1));
  }

  @Test
  void aNodeThatMissesNobodyLooksNowAndThenWhoIsAtAnAddressOfItsBook() {
    stage = new Stage(Stage.options(1, Duration.ofDays(300)), 1);
    stage.know(5);
    stage.live(1);
    assertThat(stage.tickAfter(119).probes()).isEmpty();
    PeerSelector.Actions plan = stage.tickAfter(1);
    assertThat(plan.probes()).containsExactly(address(5));
    assertThat(plan.dials()).isEmpty();

    stage.refresh.probed(
        address(5), ConnectAnswer.refused(id(5), CloseReason.LOOKED, "", 0), stage.now);
    assertThat(stage.refresh.book().isFresh(address(5), stage.now)).isTrue();
    assertThat(stage.tickAfter(120).probes()).as("it was seen within the hour").isEmpty();
    assertThat(stage.tickAfter(3600).probes()).containsExactly(address(5));
  }

  @Test
  void anEdgeNodeProbesNoAddress() {
    stage = new Stage(Stage.options(1, Duration.ofDays(300)), 1);
    stage.know(5);
    stage.asEdge(1, false);
    assertThat(stage.tickAfter(120).probes()).isEmpty();
  }

  @Test
  void anEdgeNodeAmongEdgeNodesAsksThemForAddressesAndWarns() {
    ConnectionToken edge = stage.asEdge(1, true);
    assertThat(stage.tick().asks()).containsExactly(edge);
    assertThat(stage.refresh.explainUplink(stage.now)).isNull();
    stage.tickAfter(11);
    assertThat(stage.refresh.explainUplink(stage.now)).startsWith("this node has no uplink");
    assertThat(stage.refresh.explainUplink(stage.now)).as("at once again").isNull();

    ConnectionToken full = stage.asEdge(2, false);
    assertThat(stage.tickAfter(700).asks()).containsExactly(full);
    assertThat(stage.refresh.explainUplink(stage.now)).isNull();
  }

  @Test
  void anAddressWhereALookFindsNobodyIsNoneToTell() {
    stage.live(1);
    stage.tick();
    stage.know(5);
    stage.refresh.probed(
        address(5), ConnectAnswer.refused(null, CloseReason.DIAL_FAILED, "", 0), stage.now);
    assertThat(stage.refresh.book().isFresh(address(5), stage.now)).isFalse();
    assertThat(stage.tick().dials()).as("it is left alone for a while").isEmpty();
  }

  @Test
  void whereSomebodyIsMissingNobodyIsOnlyLookedAt() {
    stage = new Stage(Stage.options(2, Duration.ofMinutes(30)), 1);
    stage.live(1);
    stage.know(5);
    assertThat(stage.tickAfter(200).probes()).isEmpty();
  }

  @Test
  void ofEachNetworkOneIsDialledAsLongAsThereAreOthers() {
    for (int host = 1; host <= 30; host++) {
      stage.refresh.book().learn(new ListenAddress("60.1.0." + host, 5000), "g" + host, stage.now);
    }
    ListenAddress elsewhere = new ListenAddress("50.1.0.1", 5000);
    stage.refresh.book().learn(elsewhere, "g", stage.now);
    assertThat(stage.tick().dials()).hasSize(3).contains(elsewhere);
  }

  @Test
  void aNetworkInWhichDialsFailIsNotPreferred() {
    Set<DialTarget> dialled = new HashSet<>();
    ListenAddress hidden = new ListenAddress("50.1.0.1", 5000);
    ListenAddress untried = new ListenAddress("60.1.0.1", 5000);
    for (int seed = 0; seed < 20; seed++) {
      stage = new Stage(Stage.options(1), seed);
      stage.refresh.book().learn(hidden, "a", stage.now);
      stage.refresh.book().learn(untried, "b", stage.now);
      stage.refresh.book().failed(hidden);
      dialled.addAll(stage.tick().dials());
    }
    assertThat(dialled).containsExactly(untried);
  }

  // Trusted peers.

  @Test
  void aTrustedPeerIsDialledAgainHoweverManyPeersThereAre() {
    stage = new Stage(Stage.options(1, List.of(), List.of(TRUSTED)), 1);
    stage.live(1);
    assertThat(stage.tick().dials()).containsExactly(TRUSTED);
    ConnectionToken token = stage.dialed(TRUSTED);
    assertThat(stage.tickAfter(1).dials()).isEmpty();
    stage.gone(token);
    stage.refresh.ended(token, CloseReason.SOCKET_CLOSED, stage.now);
    assertThat(stage.tickAfter(1).dials()).containsExactly(TRUSTED);
  }

  @Test
  void aConnectionThatBreaksWithoutAWordIsMadeAgainWithinHalfAMinuteHoweverOften() {
    for (boolean trusted : new boolean[] {true, false}) {
      stage = new Stage(Stage.options(2, List.of(), trusted ? List.of(TRUSTED) : List.of()), 1);
      stage.live(1);
      stage.refresh.book().learn(TRUSTED, "g", stage.now);
      assertThat(stage.tick().dials()).contains(TRUSTED);
      for (int i = 0; i < 100; i++) {
        ConnectionToken token = stage.live(200);
        stage.met(TRUSTED, 200, token);
        stage.tickAfter(1);
        stage.tickAfter(i % 25);
        stage.gone(token);
        stage.refresh.ended(
            token, i % 2 == 0 ? CloseReason.SOCKET_FAILED : CloseReason.SOCKET_CLOSED, stage.now);
        int seconds = 0;
        while (!stage.tickAfter(1).dials().contains(TRUSTED)) {
          assertThat(++seconds).as("time %s, trusted %s", i, trusted).isLessThan(30);
        }
      }
    }
  }

  @Test
  void aTrustedPeerIsNeverRotatedAway() {
    stage = new Stage(Stage.options(2, List.of(), List.of(address(2))), 1);
    ConnectionToken trusted = stage.live(2);
    stage.live(1);
    stage.know(4, 5, 6);
    stage.live(200, 40);
    assertThat(stage.refresh.counters().get("rotations")).isGreaterThan(10);
    assertThat(stage.held).extracting(held -> held.connection().token()).contains(trusted);
  }

  // Rotation.

  @Test
  void aRotationDialsBeforeItClosesAndRestsTheVictim() {
    List<ConnectionToken> tokens = List.of(stage.live(1), stage.live(2), stage.live(3));
    stage.know(4);
    stage.tick();
    PeerSelector.Actions plan = stage.tickAfter(121);
    assertThat(plan.dials()).containsExactly(address(4));
    assertThat(plan.closes()).isEmpty();
    stage.dialed(address(4));
    plan = stage.tickAfter(1);
    assertThat(plan.closes()).hasSize(1);
    ConnectionToken victim = plan.closes().get(0).token();
    assertThat(plan.closes().get(0).reason()).isEqualTo(CloseReason.ROTATION);
    assertThat(tokens).contains(victim);
    ListenAddress rested = address(tokens.indexOf(victim) + 1);
    stage.gone(victim);
    stage.held.remove(0);
    assertThat(stage.tickAfter(150).dials()).isNotEqualTo(List.of(rested));
    assertThat(stage.tickAfter(60).dials()).doesNotContain(address(4));
  }

  /** They may be strangers that have surrounded it when it came. */
  @Test
  void aNodeThatKnowsNobodyButItsPeersAsksThemForOthers() {
    stage.live(1);
    stage.live(2);
    stage.live(3);
    assertThat(stage.tick().asks()).isEmpty();
    assertThat(stage.tickAfter(121).asks()).isNotEmpty();
  }

  @Test
  void peersThatDialledUsAreNeverRotatedAway() {
    for (int i = 1; i <= 20; i++) {
      stage.inbound(i);
    }
    stage.live(50);
    stage.live(51);
    stage.live(52);
    for (int i = 60; i < 90; i++) {
      stage.know(i);
    }
    stage.live(200, 40);
    assertThat(stage.refresh.counters().get("rotations")).isGreaterThan(20);
    assertThat(stage.held.stream().filter(held -> held.connection().address().port() <= 5020))
        .hasSize(20);
  }

  // Addresses.

  @Test
  void itAsksOnlyWhenThereIsNobodyToDialAndNotTheSamePeerTooOften() {
    stage = new Stage(Stage.options(4, Duration.ofHours(1)), 1);
    for (int i = 1; i <= 3; i++) {
      stage.live(i);
    }
    stage.know(7);
    assertThat(stage.tick().asks()).as("there is somebody to dial").isEmpty();
    stage.refused(address(7), CloseReason.DIAL_FAILED);
    List<ConnectionToken> asked = new ArrayList<>(stage.tick().asks());
    assertThat(asked).hasSize(3).doesNotHaveDuplicates();
    stage.refresh.book().forget(address(7));
    assertThat(stage.tickAfter(4).asks()).isEmpty();
    assertThat(stage.tickAfter(1).asks()).hasSize(3);
    assertThat(stage.tickAfter(9).asks()).isEmpty();
    assertThat(stage.tickAfter(1).asks()).hasSize(3);
    stage.live(4);
    assertThat(stage.tickAfter(100).asks()).as("nobody is missing").isEmpty();
  }

  @Test
  void itAsksForBetterAddressesAsSoonAsOneOfItsOwnHasFailed() {
    ConnectionToken peer = stage.live(1);
    for (int old = 10; old < 60; old++) {
      stage.know(old);
    }
    List<DialTarget> dials = stage.tick().dials();
    stage.refused(dials.get(0), CloseReason.DIAL_TIMEOUT);
    PeerSelector.Actions plan = stage.tick();
    assertThat(plan.dials()).as("there are more to try").isNotEmpty();
    assertThat(plan.asks()).containsExactly(peer);
  }

  @Test
  void whereTheNetworkIsSmallItAsksEverLessOften() {
    stage.live(1);
    int asks = 0;
    for (int second = 0; second < 3_600; second++) {
      asks += stage.tickAfter(1).asks().size();
    }
    assertThat(asks).as("in an hour").isBetween(10, 20);
  }

  @Test
  void itAsksNoMoreThanThreeAtATime() {
    stage = new Stage(Stage.options(9), 1);
    for (int i = 1; i <= 5; i++) {
      stage.live(i);
    }
    assertThat(stage.tick().asks()).hasSize(AddressExchange.ASKED_MAX);
    assertThat(stage.tickAfter(1).asks()).hasSize(2);
  }

  @Test
  void theBookPassesOnWhereWeHaveMetSomebodyAndNotWhatAPeerSaysOfItself() {
    stage.live(1);
    stage.inbound(2);
    stage.tick();
    assertThat(stage.refresh.book().isFresh(address(1), stage.now)).isTrue();
    assertThat(stage.refresh.book().isFresh(address(2), stage.now)).isFalse();
    assertThat(stage.refresh.book().size()).isEqualTo(2);
  }

  @Test
  void aBookThatWasKeptIsTakenInAsFarAsTheRulesAllow() {
    stage.refresh.load(
        List.of(
            new KnownAddress(address(1), "g", 5, 0, null, false),
            new KnownAddress(ListenAddress.parse("0.0.0.0:5"), "g", 5, 0, null, false)),
        stage.now);
    assertThat(stage.refresh.book().size()).isEqualTo(1);
    assertThat(stage.tick().dials()).containsExactly(address(1));
  }

  @Test
  void nothingAStrangerDoesKeepsUsFromAPeerThatWorks() {
    ConnectionToken honest = stage.live(1);
    stage.tick();
    for (int i = 0; i < 50; i++) {
      ConnectionToken liar = stage.inbound(66, address(1));
      stage.tickAfter(1);
      stage.gone(liar);
      stage.refresh.ended(liar, CloseReason.PROTOCOL_VIOLATION, stage.now);
    }
    stage.gone(honest);
    stage.now += SECOND;
    assertThat(stage.tick().dials()).containsExactly(address(1));
  }
}
