package io.fencewire.refresh;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.DialException;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node says that has no peer, for each mistake that leads there. */
class NoPeerReporterTest {
  private static final String NO_PEER = "no peer yet. ";

  private static final DialTarget OTHER = DialTarget.parse("peer.example.org:4130");

  private final Vertx vertx = Vertx.vertx();
  private final NoPeerReporter isolation = new NoPeerReporter();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void anApplicantThatHasReachedAHubBlamesNeitherItsLanNorItsAdmission() {
    isolation.setApplicant(true);
    isolation.lanSearched(NoPeerReporter.describeLan(0, false, ""), false);
    assertThat(explain(0, 0)).isNull();
    assertThat(explain(0, NoPeerReporter.TIMEOUT_NANOS))
        .as("its first dial may still wait for the enroller")
        .isNull();

    isolation.failed(OTHER, CloseReason.NOT_ADMITTED, "", true);

    assertThat(explain(0, 3 * NoPeerReporter.TIMEOUT_NANOS))
        .contains("this node is not enrolled", "has reached " + OTHER, "'enrolment'")
        .doesNotContain("LAN", "only members");
  }

  @Test
  void anApplicantThatReachesNoHubSaysWhy() {
    isolation.setApplicant(true);
    assertThat(explain(0, 0)).isNull();
    isolation.failed(OTHER, CloseReason.DIAL_FAILED, "connection refused", true);

    assertThat(explain(0, 3 * NoPeerReporter.TIMEOUT_NANOS)).endsWith("connection refused");
  }

  @Test
  void itIsSaidOnceAndInTimeAfterTheFirstChanceToDial() {
    assertThat(explain(0, 100)).isNull();
    assertThat(explain(0, 100 + NoPeerReporter.TIMEOUT_NANOS - 1)).isNull();
    assertThat(explain(0, 100 + NoPeerReporter.TIMEOUT_NANOS))
        .isEqualTo("no peer yet, and no address to dial: set one in peers.bootstrap, or let others"
            + " dial this node");
    assertThat(explain(0, 2 * NoPeerReporter.TIMEOUT_NANOS)).isNull();
  }

  @Test
  void whoLosesAllPeersIsToldWhyNobodyComesBack() {
    DialTarget peer = DialTarget.parse("peer.example.org:4130");
    isolation.failed(peer, CloseReason.DIAL_FAILED, "long ago", true);
    for (long lost = 1; lost < 3; lost++) {
      long now = lost * 10 * NoPeerReporter.TIMEOUT_NANOS;
      assertThat(explain(1, now)).isNull();
      isolation.failed(peer, CloseReason.DIAL_TIMEOUT, "", true);
      assertThat(explain(0, now + NoPeerReporter.TIMEOUT_NANOS - 1)).isNull();
      assertThat(explain(0, now + NoPeerReporter.TIMEOUT_NANOS))
          .isEqualTo(
              "no peer any more. peer.example.org:4130: connect timed out; the peer may be down,"
                  + " or behind a firewall");
      assertThat(explain(0, now + 2 * NoPeerReporter.TIMEOUT_NANOS)).isNull();
    }
  }

  @Test
  void whoseGuestsHaveLeftIsNotIsolated() {
    assertThat(explain(1, 1)).isNull();
    assertThat(explain(0, 2 * NoPeerReporter.TIMEOUT_NANOS)).isNull();
  }

  @Test
  void anotherNetwork() {
    assertThat(why(new FencewireOptions().setNetwork("another")))
        .endsWith(": the other end is on another network, see network.name");
  }

  @Test
  void anotherTransport() {
    assertThat(why(new FencewireOptions().set("listen.transport", "plain")))
        .endsWith(
            ": connected, but the handshake failed; the peer may be restarting, overloaded or not a node, or use another listen.transport");
  }

  @Test
  void largePacketsGetLost() {
    assertThat(explain(0, 0)).isNull();
    isolation.failed(DialTarget.parse("192.0.2.7:4130"), CloseReason.HANDSHAKE_TIMEOUT, "", true);
    assertThat(explain(0, NoPeerReporter.TIMEOUT_NANOS))
        .startsWith(NO_PEER + "192.0.2.7:4130: connected, but the handshake timed out")
        .endsWith("the path drops large packets: try a smaller MTU");
  }

  @Test
  void nobodyThere() {
    assertThat(tried(await(Fencewire.start(vertx)), "127.0.0.1:1"))
        .startsWith(NO_PEER + "127.0.0.1:1: connect failed: ")
        .contains("Connection refused");
  }

  @Test
  void itsOwnAddress() {
    Node node = await(Fencewire.start(vertx));
    assertThat(tried(node, node.address()))
        .isEqualTo(NO_PEER + node.address() + ": it is this node, which waits to be dialled; or"
            + " another node has the same key");
  }

  @Test
  void anotherNodeWithItsKeyIsThereAlready() {
    assertThat(explain(0, 0)).isNull();
    isolation.failed(
        DialTarget.parse("peer.example.org:4130"), CloseReason.ALREADY_CONNECTED, "", true);
    assertThat(explain(0, NoPeerReporter.TIMEOUT_NANOS))
        .isEqualTo(
            NO_PEER + "peer.example.org:4130: a node with our key is already connected there:"
                + " another JVM of this node, or a node that needs a key of its own");
  }

  @Test
  void nobodyIsAdmitted() {
    assertThat(explain(0, 0)).isNull();
    isolation.failed(DialTarget.parse("peer.example.org:4130"), CloseReason.NOT_ADMITTED, "", true);
    assertThat(explain(0, NoPeerReporter.TIMEOUT_NANOS))
        .isEqualTo(NO_PEER
            + "peer.example.org:4130: only members, or listed or trusted peers, are admitted");
  }

  @Test
  void aHubWhoseInvitationNamesItselfDoesNotWarn() {
    isolation.failed(OTHER, CloseReason.SELF_CONNECTION, "", true);
    assertThat(secondsOfWarnings(false)).isEmpty();
  }

  @Test
  void aDeviceWithTheKeyOfItsHubWarns() {
    isolation.failed(OTHER, CloseReason.SELF_CONNECTION, "", true);
    assertThat(secondsOfWarnings(true)).hasSize(1);
  }

  @Test
  void theFirstPeerOfALanDoesNotWarn() {
    isolation.lanSearched("No beacon", false);
    isolation.failed(OTHER, CloseReason.DIAL_TIMEOUT, "", false);
    assertThat(secondsOfWarnings(false)).isEmpty();
  }

  @Test
  void aPeerThatCannotDialItsNeighboursWarns() {
    isolation.lanSearched("Beacons were heard", true);
    assertThat(secondsOfWarnings(false)).containsExactly(10L);
  }

  @ParameterizedTest
  @CsvSource({"SHUTDOWN, 0", "SILENT, 1"})
  void theLastPeerOfALanWarnsUnlessTheOthersHaveStoppedCleanly(CloseReason end, int warnings) {
    assertThat(explain(1, 0)).isNull();
    isolation.ended(end);
    isolation.lanSearched("Beacons were heard", true);
    isolation.failed(OTHER, CloseReason.DIAL_FAILED, "", false);
    assertThat(secondsOfWarnings(false)).hasSize(warnings);
  }

  @ParameterizedTest
  @CsvSource({"0, 10", "1, 60"})
  void aHubGetsTimeToRestartOnlyIfItWasReachedBefore(int peers, long seconds) {
    assertThat(explain(peers, 0)).isNull();
    isolation.failed(OTHER, CloseReason.DIAL_FAILED, "", true);
    assertThat(secondsOfWarnings(false)).containsExactly(seconds);
  }

  @Test
  void aMemberNeverBlamesTheTransport() {
    isolation.setPrivate();
    assertThat(explain(0, 0)).isNull();
    isolation.failed(OTHER, CloseReason.SOCKET_CLOSED, "", true);
    assertThat(explain(0, NoPeerReporter.TIMEOUT_NANOS)).doesNotContain("listen.transport");
  }

  private List<Long> secondsOfWarnings(boolean needsPeer) {
    List<Long> seconds = new ArrayList<>();
    for (long second = 0; second < 3_600; second++) {
      NoPeerReporter.Explanation line = isolation.explain(0, needsPeer, second * 1_000_000_000L);
      if (line != null && line.isWarning()) {
        seconds.add(second);
      }
    }
    return seconds;
  }

  private @Nullable String explain(int peers, long now) {
    NoPeerReporter.Explanation line = isolation.explain(peers, false, now);
    return line == null ? null : line.text();
  }

  /** What a node with the defaults says of one with these options. */
  private String why(FencewireOptions other) {
    Node there = await(Fencewire.start(vertx, other));
    return tried(await(Fencewire.start(vertx)), there.address());
  }

  private String tried(Node node, String address) {
    DialException problem = (DialException) failure(node.network().connect(address));
    assertThat(explain(0, 0)).isNull();
    isolation.failed(DialTarget.parse(address), problem.reason(), problem.getMessage(), true);
    return String.valueOf(explain(0, NoPeerReporter.TIMEOUT_NANOS));
  }
}
