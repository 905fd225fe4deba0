package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerEvent;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes in one Vert.x, used through the API alone. */
class NodeVerticleTest {
  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final PeerNetwork alpha = PeerNetwork.of(vertx, "alpha");
  private final PeerNetwork beta = PeerNetwork.of(vertx, "beta");
  private String alphaDeployment;

  @BeforeEach
  void start() {
    Ear events = Ear.at(new NodeBus(vertx, "alpha"), "fencewire.alpha.events");
    Ear betaEvents = Ear.at(new NodeBus(vertx, "beta"), "fencewire.beta.events");
    NodeVerticle first = new NodeVerticle();
    alphaDeployment = await(vertx.deployVerticle(first, conf("alpha", "")));
    await(
        vertx.deployVerticle(new NodeVerticle(), conf("beta", first.listening().toString())));
    events.next(PeerEvent.Connected.class);
    betaEvents.next(PeerEvent.Connected.class);
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void aMessageReachesTheSubscribersOfOtherNodesAndOfItsOwn() {
    Heard here = new Heard(alpha, "prices");
    Heard there = new Heard(beta, "prices");

    MessageId id = await(alpha.publish("prices", Buffer.buffer("42")));

    Message<Buffer> message = there.next();
    assertThat(message.body()).isEqualTo(Buffer.buffer("42"));
    assertThat(message.id()).isEqualTo(id);
    assertThat(message.number()).isEqualTo(1);
    assertThat(here.next()).isEqualTo(message);
  }

  @Test
  void whatAValidatorRejectsIsNotDelivered() {
    Heard there = new Heard(beta, "prices");
    await(beta.validate(
        "prices", message -> Future.succeededFuture(judge(message.body().toString()))));

    await(alpha.publish("prices", Buffer.buffer("bad")));
    await(alpha.publish("prices", Buffer.buffer("good")));

    assertThat(there.text()).isEqualTo("good");
    assertThat(there.isEmpty()).isTrue();
  }

  @Test
  void aMessageThatIsTooLongIsRefusedWithWordsThatSayWhatWouldBeRight() {
    Future<MessageId> published = alpha.publish("prices", Buffer.buffer(new byte[131_073]));

    await(published.otherwiseEmpty());
    assertThat(published.cause())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("131073")
        .hasMessageContaining("131072");
  }

  @Test
  void aNodeThatIsUndeployedSaysGoodbyeToItsPeers() {
    Ear events = Ear.at(new NodeBus(vertx, "beta"), "fencewire.beta.events");
    await(vertx.undeploy(alphaDeployment));

    assertThat(events.next(PeerEvent.Disconnected.class).reason().name()).isEqualTo("SHUTDOWN");
  }

  @Test
  void aNodeWithAWrongOptionDoesNotStart() {
    Future<String> wrong = vertx.deployVerticle(
        new NodeVerticle(), new DeploymentOptions().setConfig(new JsonObject().put("pears", 3)));

    await(wrong.otherwiseEmpty());
    assertThat(wrong.cause()).hasMessageContaining("pears = 3 is wrong");
  }

  @Test
  void aNodeInsideOfAnotherProgramHasNoAdminPort() {
    JsonObject asked = new JsonObject().put("admin", new JsonObject().put("enabled", true));
    Future<String> wrong =
        vertx.deployVerticle(new NodeVerticle(), new DeploymentOptions().setConfig(asked));

    await(wrong.otherwiseEmpty());
    assertThat(wrong.cause())
        .hasMessageContaining("admin.enabled = true is wrong: only fencewire.jar, the program");
  }

  private static Judgement judge(String text) {
    return text.equals("bad") ? Judgement.REJECT : Judgement.ACCEPT;
  }

  private DeploymentOptions conf(String node, String bootstrap) {
    JsonArray addresses = bootstrap.isEmpty() ? new JsonArray() : new JsonArray().add(bootstrap);
    return new DeploymentOptions()
        .setConfig(new JsonObject()
            .put("node", node)
            .put("key", folder.resolve(node + ".key").toString())
            .put("listen", new JsonObject().put("port", 0))
            .put("peers", new JsonObject().put("addressBook", "").put("bootstrap", addresses)));
  }
}
