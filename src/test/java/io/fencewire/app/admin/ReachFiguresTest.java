package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.HiddenNodes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What is counted of connections that run through other nodes. */
class ReachFiguresTest {
  private static void until(Http http, String line) {
    Pattern wanted = Pattern.compile("(?m)^" + line);
    Patience.until(
        () -> wanted.matcher(http.get("/metrics").text()).find(),
        () -> line + " is not in " + http.get("/metrics").text());
  }

  @Test
  void theRelayCountsWhatItPassesOnAndTheEndsTheirConnections() {
    try (HiddenNodes nodes = new HiddenNodes()) {
      Http http = new Http(nodes.vertx, nodes.openAdmin().port());
      await(nodes.ask());

      until(http, "fencewire_reach_streams\\{node=\"hub\"} 1\\.0");
      until(http, "fencewire_reach_streams_passed_total\\{node=\"hub\"} 1\\.0");
      until(http, "fencewire_reach_bytes_passed_total\\{node=\"hub\"} [1-9]");
      for (String end : new String[] {"alice", "bob"}) {
        until(http, "fencewire_server_relayed\\{node=\"" + end + "\",.*} 1\\.0");
        until(http, "fencewire_server_guests\\{node=\"" + end + "\",.*} 1\\.0");
      }
      assertThat(Pattern.compile("server_peers_dialled\\{node=\"alice\",.*} ([0-9]+)")
              .matcher(http.get("/metrics").text())
              .results()
              .mapToInt(line -> Integer.parseInt(line.group(1)))
              .sum())
          .as("peers that the node has chosen: the hub alone")
          .isEqualTo(1);
      JsonObject reach = http.get("/api/v1/figures?node=hub").json().getJsonObject("reach");
      assertThat(reach.getJsonObject("gauges").getLong("streams")).isEqualTo(1);
    }
  }

  @Test
  void whatIsNotPassedOnIsCountedToo() {
    JsonObject none = new JsonObject().put("relay", new JsonObject().put("rateLimit", 0));
    try (HiddenNodes nodes = new HiddenNodes(none, new JsonObject())) {
      Http http = new Http(nodes.vertx, nodes.openAdmin().port());
      await(nodes
          .alice
          .network()
          .openStream(nodes.hub.identity(), TopicMessage.OF_NODES + "pass")
          .transform(refused -> Future.succeededFuture())); // now, or a moment after it is open

      until(http, "fencewire_reach_streams_refused_total\\{node=\"hub\"} 1\\.0");
    }
  }
}
