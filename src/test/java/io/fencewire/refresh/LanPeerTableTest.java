package io.fencewire.refresh;

import static io.fencewire.refresh.Stage.SECOND;
import static io.fencewire.refresh.Stage.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.LanPeer;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table of the LAN, beside beacons that are stale, repeated or false. */
class LanPeerTableTest {
  private static final ConnectAnswer REFUSED =
      ConnectAnswer.refused(null, CloseReason.DIAL_FAILED, "connection refused", 0);

  private final LanPeerTable table = new LanPeerTable();
  private final LanPeer honest = peer(1, "10.0.0.1", 4130);

  private static LanPeer peer(int number, String ip, int port) {
    return new LanPeer(id(number), new ListenAddress(ip, port), LanPeer.Kind.EDGE);
  }

  private static String ip(int number) {
    return "10.1." + number / 256 % 256 + "." + number % 256;
  }

  private void verify(LanPeer peer) {
    table.dialed(
        peer.target(), ConnectAnswer.refused(peer.identity(), CloseReason.SURPLUS, "", 0), 0);
  }

  @Test
  void anEntryIsNewsOnceAndExpiresWithoutBeacons() {
    assertThat(table.heard(honest, 0)).isTrue();
    assertThat(table.heard(honest, SECOND)).isFalse();

    assertThat(table.peers(LanPeerTable.AGE_NANOS)).containsExactly(honest);
    assertThat(table.peers(LanPeerTable.AGE_NANOS + SECOND)).isEmpty();
  }

  @Test
  void aNodeThatIsGoneIsHiddenUntilItsNextBeacon() {
    table.heard(honest, 0);
    for (int i = 0; i < LanPeerTable.FAILURES_MAX; i++) {
      assertThat(table.peers(0)).containsExactly(honest);
      table.dialed(honest.target(), REFUSED, 0);
    }
    assertThat(table.peers(0)).isEmpty();

    assertThat(table.heard(honest, SECOND)).isTrue();
    assertThat(table.peers(SECOND)).containsExactly(honest);
  }

  @Test
  void aNodeThatIsTooBusyForItsHandshakesStays() {
    table.heard(honest, 0);
    for (int i = 0; i < LanPeerTable.FAILURES_MAX; i++) {
      table.dialed(
          honest.target(), ConnectAnswer.refused(null, CloseReason.HANDSHAKE_TIMEOUT, "", 0), 0);
    }

    assertThat(table.peers(0)).containsExactly(honest);
  }

  @Test
  void aFalseBeaconWithANodesIdentityComesAfterItsVerifiedAddress() {
    table.heard(honest, 0);
    verify(honest);
    IntStream.range(1, 9).forEach(port -> table.heard(peer(1, "10.0.0.66", port), SECOND * port));

    assertThat(table.addressesOf(id(1), 9 * SECOND))
        .containsExactly(honest.target(), new ListenAddress("10.0.0.66", 8));
  }

  @Test
  void aGatewayIsNotDialledForARequest() {
    table.heard(new LanPeer(id(1), honest.target(), LanPeer.Kind.GATEWAY), 0);

    assertThat(table.addressesOf(id(1), 0)).isEmpty();
  }

  @Test
  void oneHostsFloodDisplacesOnlyItsOwnEntries() {
    table.heard(honest, 0);
    IntStream.range(1, 2_000).forEach(port -> table.heard(peer(port, "10.0.0.66", port), 0));
    LanPeer later = peer(2, "10.0.0.2", 4130);
    table.heard(later, 0);

    assertThat(table.peers(0)).hasSize(LanPeerTable.SIZE_MAX).contains(honest, later);
  }

  @Test
  void aFloodFromManyHostsLeavesTheVerifiedEntries() {
    table.heard(honest, 0);
    verify(honest);
    IntStream.range(2, 2_000).forEach(number -> table.heard(peer(number, ip(number), 4130), 0));

    assertThat(table.peers(0)).hasSize(LanPeerTable.SIZE_MAX).startsWith(honest);
  }

  @ParameterizedTest
  @CsvSource({"1, 8, 30", "60000, 64, 240"})
  void whoeverDialsAllThatItIsShownFailsAtALimitedRate(int hosts, int burst, int perMinute) {
    table.heard(honest, 0);
    verify(honest);
    int failed = 0;
    for (int step = 0; step < 1_200; step++) {
      long now = step * SECOND / 20;
      table.heard(peer(2 + step, ip(step % hosts), 1 + step), now);
      List<LanPeer> shown = table.peers(now);
      assertThat(shown).startsWith(honest);
      if (shown.size() > 1) {
        table.dialed(shown.get(1).target(), REFUSED, now);
        failed++;
      }
    }

    assertThat(failed).isCloseTo(burst + perMinute, Offset.offset(2));
  }

  @Test
  void aNodeWithoutPeersSaysWhatItHasHeard() {
    NoPeerReporter reporter = new NoPeerReporter();
    reporter.lanSearched(table.explain(0), table.hasFailedDial());
    assertThat(reporter.explain(0, false, 0)).isNull();
    assertThat(Objects.requireNonNull(reporter.explain(0, false, NoPeerReporter.TIMEOUT_NANOS))
            .text())
        .startsWith("no peer yet. No beacon was heard on the LAN");

    table.heardOtherNetwork();
    assertThat(table.explain(0)).contains("only those of another one");

    table.heard(honest, 0);
    table.dialed(honest.target(), REFUSED, 0);
    assertThat(table.explain(0)).endsWith("10.0.0.1:4130: connect failed: connection refused");
  }
}
