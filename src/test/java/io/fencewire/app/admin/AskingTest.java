package io.fencewire.app.admin;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests to peers by HTTP. */
class AskingTest {
  @AutoClose
  private final AdminPort port = new AdminPort();

  private final PeerNetwork beta = PeerNetwork.of(port.nodes.vertx, "beta");

  private JsonObject question(String topic) {
    return new JsonObject()
        .put("peer", port.nodes.betaId().toString())
        .put("topic", topic)
        .put("text", "e4");
  }

  private Http.Answer ask(JsonObject question) {
    return port.http.post("/api/v1/request", question);
  }

  @Test
  void theAnswerOfThePeerIsTheAnswer() {
    port.connect();
    await(beta.handle("chess", asked -> Future.succeededFuture(Buffer.buffer("e5"))));

    Http.Answer answer = ask(question("chess"));

    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.json()).isEqualTo(new JsonObject().put("body", "ZTU=").put("text", "e5"));
  }

  @Test
  @Tag("slow")
  void theStatusSaysWhatBecameOfARequest() {
    port.connect();
    await(beta.handle("mute", asked -> Promise.<Buffer>promise().future()));

    assertThat(ask(question("chess")).json())
        .contains(Map.entry("status", 502), Map.entry("failure", "no_handler"))
        .contains(Map.entry("mayHaveBeenProcessed", false));
    assertThat(ask(question("mute").put("seconds", 1)).json())
        .contains(Map.entry("status", 504), Map.entry("failure", "timeout"));
    assertThat(ask(question("chess").put("text", "x".repeat(128 * 1024 + 1))).status())
        .isEqualTo(413);
    assertThat(ask(question("chess").put("peer", "beta")).json())
        .contains(Map.entry("key", "peer"));
  }

  /** Peers may take an hour, and an operator can't wait for that. */
  @Test
  void peersThatDoNotAnswerKeepNoOtherRequestOut() throws Exception {
    port.connect();
    Promise<Buffer> late = Promise.promise();
    await(beta.handle("mute", asked -> late.future()));
    URI there = URI.create("http://127.0.0.1:" + port.http.port() + "/api/v1/request");
    HttpRequest request = HttpRequest.newBuilder(there)
        .header("Content-Type", "application/json")
        .POST(BodyPublishers.ofString(question("mute").put("seconds", 60).encode()))
        .build();
    HttpClient client = HttpClient.newHttpClient();
    List<CompletableFuture<Integer>> asked = new ArrayList<>();
    for (int i = 0; i < RestRoutes.ASKING_MAX; i++) {
      asked.add(
          client.sendAsync(request, BodyHandlers.ofString()).thenApply(HttpResponse::statusCode));
    }
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (inFlight() <= RestRoutes.ASKING_MAX) { // this question is one, too
      assertThat(System.nanoTime() - end).isNegative();
    }

    assertThat(ask(question("mute")).json().getString("detail")).contains("waiting for peers");
    assertThat(port.http.get("/api/v1/peers").status()).isEqualTo(200);
    late.complete(Buffer.buffer("e5"));
    for (CompletableFuture<Integer> status : asked) {
      assertThat(status.get(20, TimeUnit.SECONDS)).isEqualTo(200);
    }
    assertThat(ask(question("mute")).status()).isEqualTo(200);
  }

  private int inFlight() {
    return port.http
        .get("/api/v1/figures")
        .json()
        .getJsonObject("admin")
        .getJsonObject("gauges")
        .getInteger("requests");
  }
}
