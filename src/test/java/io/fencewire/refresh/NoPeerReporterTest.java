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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a node says that has no peer, for each mistake that leads there. */
class NoPeerReporterTest {
  private static final String NO_PEER = "no peer yet. ";

  private final Vertx vertx = Vertx.vertx();
  private final NoPeerReporter isolation = new NoPeerReporter();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void itIsSaidOnceAndInTimeAfterTheFirstChanceToDial() {
    assertThat(isolation.explain(0, 100)).isNull();
    assertThat(isolation.explain(0, 100 + NoPeerReporter.TIMEOUT_NANOS - 1)).isNull();
    assertThat(isolation.explain(0, 100 + NoPeerReporter.TIMEOUT_NANOS))
        .isEqualTo("no peer yet, and no address to dial: set one in peers.bootstrap, or let others"
            + " dial this node");
    assertThat(isolation.explain(0, 2 * NoPeerReporter.TIMEOUT_NANOS)).isNull();
  }

  @Test
  void whoLosesAllPeersIsToldWhyNobodyComesBack() {
    DialTarget peer = DialTarget.parse("peer.example.org:4130");
    isolation.failed(peer, CloseReason.DIAL_FAILED, "long ago");
    for (long lost = 1; lost < 3; lost++) {
      long now = lost * 10 * NoPeerReporter.TIMEOUT_NANOS;
      assertThat(isolation.explain(1, now)).isNull();
      isolation.failed(peer, CloseReason.DIAL_TIMEOUT, "");
      assertThat(isolation.explain(0, now + NoPeerReporter.TIMEOUT_NANOS - 1)).isNull();
      assertThat(isolation.explain(0, now + NoPeerReporter.TIMEOUT_NANOS))
          .isEqualTo(
              "no peer any more. peer.example.org:4130: connect timed out; the peer may be down,"
                  + " or behind a firewall");
      assertThat(isolation.explain(0, now + 2 * NoPeerReporter.TIMEOUT_NANOS)).isNull();
    }
  }

  @Test
  void whoseGuestsHaveLeftIsNotIsolated() {
    assertThat(isolation.explain(1, 1)).isNull();
    assertThat(isolation.explain(0, 2 * NoPeerReporter.TIMEOUT_NANOS)).isNull();
  }

  @Test
  void anotherNetwork() {
    assertThat(why(new FencewireOptions().setNetwork("another")))
        .endsWith(": the other end is on another network, see network.name");
  }

  @Test
  void anotherTransport() {
    assertThat(why(new FencewireOptions().set("listen.transport", "plain")))
        .endsWith(": connected, but the handshake failed; the peer may use another"
            + " listen.transport, or not be a node");
  }

  @Test
  void largePacketsGetLost() {
    assertThat(isolation.explain(0, 0)).isNull();
    isolation.failed(DialTarget.parse("192.0.2.7:4130"), CloseReason.HANDSHAKE_TIMEOUT, "");
    assertThat(isolation.explain(0, NoPeerReporter.TIMEOUT_NANOS))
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
    assertThat(isolation.explain(0, 0)).isNull();
    isolation.failed(DialTarget.parse("peer.example.org:4130"), CloseReason.ALREADY_CONNECTED, "");
    assertThat(isolation.explain(0, NoPeerReporter.TIMEOUT_NANOS))
        .isEqualTo(
            NO_PEER + "peer.example.org:4130: a node with our key is already connected there:"
                + " another JVM of this node, or a node that needs a key of its own");
  }

  @Test
  void nobodyIsAdmitted() {
    assertThat(isolation.explain(0, 0)).isNull();
    isolation.failed(DialTarget.parse("peer.example.org:4130"), CloseReason.NOT_ADMITTED, "");
    assertThat(isolation.explain(0, NoPeerReporter.TIMEOUT_NANOS))
        .isEqualTo(NO_PEER
            + "peer.example.org:4130: only members, or listed or trusted peers, are admitted");
  }

  /** What a node with the defaults says of one with these options. */
  private String why(FencewireOptions other) {
    Node there = await(Fencewire.start(vertx, other));
    return tried(await(Fencewire.start(vertx)), there.address());
  }

  private String tried(Node node, String address) {
    DialException problem = (DialException) failure(node.network().connect(address));
    assertThat(isolation.explain(0, 0)).isNull();
    isolation.failed(DialTarget.parse(address), problem.reason(), problem.getMessage());
    return String.valueOf(isolation.explain(0, NoPeerReporter.TIMEOUT_NANOS));
  }
}
