package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.HiddenNodes;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes that are connected through a third one, as people and programs are shown them. */
class RelayedPeersTest {
  @AutoClose
  private final HiddenNodes nodes = new HiddenNodes();

  private final String admin = nodes.openAdmin().toString();
  private final String hub = nodes.hub.identity().toString();
  private final String bob = nodes.bob.identity().toString();

  private String done(String... args) {
    String[] all =
        Stream.concat(Stream.of(args), Stream.of("--admin", admin)).toArray(String[]::new);
    CommandRun run = CommandRun.of(Map.of(), all);
    assertThat(run.code()).as(run.toString()).isZero();
    return run.out();
  }

  /** The line of a table that begins so, after the token or the time. */
  private static String line(String table, String part) {
    return table.lines().filter(line -> line.contains(part)).findFirst().orElseThrow();
  }

  @Test
  void theListSaysThroughWhichNodeAConnectionRuns() {
    await(nodes.ask());

    String table = done("peer", "list");
    assertThat(line(table, bob.substring(0, 8)))
        .containsPattern(" through " + hub.substring(0, 8) + " +outbound +live +[0-9]+s ")
        .endsWith("relayed (discovery.direct is off on this node)")
        .doesNotContain("0.0.0.0");
    assertThat(line(table, "  " + hub.substring(0, 8))).contains(nodes.hub.address());
    assertThat(done("peer", "list", "--full")).contains("through " + hub);
    assertThat(done("peer", "explain", bob))
        .contains("live, through the node " + hub)
        .containsPattern("connected +[0-9]+@[0-9a-f]+ +through " + hub.substring(0, 8));
  }

  @Test
  void programsGetTheIdentityOfThatNodeAndNoAddress() throws InterruptedException {
    BlockingQueue<JsonObject> events = new LinkedBlockingQueue<>();
    await(nodes
        .vertx
        .eventBus()
        .<JsonObject>consumer("fencewire.alice.json.events", event -> events.add(event.body()))
        .completion());
    await(nodes.ask());

    JsonObject peers = new JsonObject(done("peer", "list", "--json"));
    assertThat(peers.getJsonArray("peers"))
        .map(JsonObject.class::cast)
        .extracting(peer -> peer.getString("peer") + " " + peer.getString("address") + " "
            + peer.getString("through"))
        .containsExactlyInAnyOrder(
            hub + " " + nodes.hub.address() + " null", bob + " 0.0.0.0:0 " + hub);
    JsonObject connected = events.poll(20, TimeUnit.SECONDS);
    while (connected.getString("peer").equals(hub)) { // it is told a little late
      connected = events.poll(20, TimeUnit.SECONDS);
    }
    assertThat(connected.getString("peer")).isEqualTo(bob);
    assertThat(connected.getString("through")).isEqualTo(hub);
  }

  @Test
  void aFlightRecordTellsItToo(@TempDir Path folder) {
    await(nodes.ask());
    String file = folder.resolve("record").toString();
    done("flight", "save", "--node", "bob", file);

    CommandRun told = CommandRun.of(Map.of(), "flight", "show", file);
    assertThat(told.code()).as(told.toString()).isZero();
    assertThat(told.out()).contains("accepted through " + hub);
  }
}
