package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.app.crawl.CrawlProgress;
import io.fencewire.app.crawl.CrawlResult;
import io.fencewire.app.crawl.CrawlTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerTraits;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.SampleChain;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an operator of an Aleo network is told of its nodes. */
class CrawlReportTest {
  private static final Bytes FIRST = Bytes.parse("ab".repeat(32));
  private static final Bytes OTHER = Bytes.parse("cd".repeat(32));

  private final StringWriter out = new StringWriter();
  private final PrintWriter err = new PrintWriter(new StringWriter());

  @Test
  void itSaysWhoHasNotUpgradedAndWhoIsOnAnotherChainAndHowManyThereAreOfEachKind() {
    CrawlReport report = new CrawlReport(new PrintWriter(out), err, false, false, 33L);
    report.found(node(1, NodeType.CLIENT, 33, OTHER));
    report.found(node(2, NodeType.CLIENT, 33, FIRST));
    report.found(node(3, NodeType.VALIDATOR, 32, FIRST));
    report.end(new CrawlProgress(3, 0, 0, 0));
    List<String> lines = out.toString().lines().toList();
    assertThat(lines.get(1)).endsWith("on another chain: its block 0 is ab1" + name(OTHER));
    assertThat(lines.get(2)).endsWith("7");
    assertThat(lines.get(3)).endsWith("not upgraded");
    assertThat(lines.subList(5, 8))
        .containsExactly(
            "types: client 2, validator 1",
            "message versions: 32 1, 33 2",
            "1 not upgraded to 33, 1 on another chain");
  }

  @Test
  void scriptsGetTheBlocksByWhichChainsAreToldApart() {
    CrawlReport report = new CrawlReport(new PrintWriter(out), err, true, false, 33L);
    report.found(node(1, NodeType.CLIENT, 33, OTHER));
    assertThat(new JsonObject(out.toString()).getJsonArray("blocks"))
        .isEqualTo(new JsonArray()
            .add(new JsonObject().put("height", 0).put("hash", "ab1" + name(OTHER))));
  }

  private static String name(Bytes hash) {
    return io.fencewire.protocol.identity.aleo.AleoNetwork.blockName(hash).substring(3);
  }

  private static CrawlResult node(int number, NodeType type, long version, Bytes first) {
    return new CrawlResult.Node(
        new CrawlTarget(new ListenAddress("127.0.0.1", 4130 + number), null),
        PeerId.of(new byte[PeerId.SIZE]),
        new PeerTraits(type, version, 0),
        42L,
        SampleChain.upTo(42, first).landmarks(),
        1_000_000L,
        2_000_000L,
        7,
        null);
  }
}
