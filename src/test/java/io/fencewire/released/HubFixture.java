package io.fencewire.released;

import static io.fencewire.PrivateNetworkFixture.await;

import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.time.Duration;

/** Gives the commands for groups, backlogs and presence something to show. */
public final class HubFixture {
  private HubFixture() {}

  /**
   * Restarts the hub as a witness, with a refusing rule for "scans" and two groups. The group
   * "shipping" gets an instance, and a dead letter with headers.
   */
  public static void restart(PrivateNetworkFixture network) {
    await(network.hub.close());
    network.hub = network.start(network
        .hubOptions()
        .set("presence.witness", true)
        .set("groups", new JsonArray("""
            [{"name": "shipping", "topic": "parcels", "maxAttempts": 1, "backoff": "1s",
              "maxBackoff": "5m", "timeout": "1m", "fromNow": false},
             {"name": "doors", "pattern": "doors.*", "instances": ["%s"]}]
            """.formatted(network.hub.identity())))
        .set("gossip.retention", new JsonArray("""
            [{"topic": "scans", "keep": "1MiB", "whenFull": "refuse", "keepPerAuthor": "1MiB",
              "readers": [{"name": "archive", "node": "first"}]}]
            """)));
    PeerNetwork hub = network.hub.network();
    await(hub.topic("parcels")
        .withHeaders()
        .publish(Envelope.of(Buffer.buffer("tea"))
            .setKey("till/7")
            .addHeader("tenant", "north")
            .setTimeToLive(Duration.ofDays(1))));
    await(hub.topic("parcels")
        .consume(
            "shipping",
            new ConsumerOptions().setHubs(network.hub.identity()),
            parcel -> Future.failedFuture("no label")));
    network.until(
        () -> await(hub.reader("parcels", "shipping").deadLetters()).size(), 1, "dead letters");
  }
}
