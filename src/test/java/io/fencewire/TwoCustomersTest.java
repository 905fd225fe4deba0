package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PublishOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.bus.LocalCall;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.RoleMessage;
import io.fencewire.bus.message.ServerAnswer;
import io.fencewire.protocol.wire.Frame;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two customers on one hub, on real nodes with TLS and files. */
class TwoCustomersTest {
  @TempDir
  Path folder;

  @Test
  @Tag("slow")
  void noBodyOfOneIsInTheOthersInputOrFiles() throws IOException {
    Map<String, String> others = Map.of("north", "south", "south", "north");
    Map<String, Queue<String>> inputs = new HashMap<>();
    Map<String, Node> nodes = new HashMap<>();
    List<Vertx> machines = new ArrayList<>();
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder, 2)) {
      await(network.owner.setRole(
          new RoleOptions("customer").addPublish("{name}/*").addRead("{name}/*")));
      others.keySet().forEach(name -> publish(network.hub, name + "/orders", name + "-secret-1"));
      for (String name : others.keySet()) {
        Vertx machine = Vertx.vertx();
        machines.add(machine);
        inputs.put(name, tap(machine));
        FencewireOptions options =
            network.replica(name).setInvitation(await(network.owner.invite(name, "customer")));
        nodes.put(name, network.connect(await(Fencewire.start(machine, options)), network.hub));
        nodes.get(name).network().topics(TopicPattern.of("*")).replay().handler(message -> {});
      }
      network.connect(nodes.get("north"), nodes.get("south"));
      nodes.forEach((name, node) -> await(node.network()
          .publish(name + "/orders", Buffer.buffer(name + "-secret-2"), new PublishOptions())));
      nodes.forEach((name, node) -> assertThat(replay(node, name + "/orders"))
          .containsExactlyInAnyOrder(name + "-secret-1", name + "-secret-2"));
    } finally {
      machines.forEach(machine -> await(machine.close()));
    }
    for (String name : others.keySet()) {
      for (String text :
          List.of(String.join("", inputs.get(name)), readFiles(folder.resolve(name)))) {
        assertThat(text)
            .contains(name + "-secret-1")
            .doesNotContain(others.get(name) + "-secret", others.get(name) + "/orders");
      }
    }
  }

  /** Collects the gossip, the requests and the replies that a node's servers have decrypted. */
  private static Queue<String> tap(Vertx machine) {
    Queue<String> input = new ConcurrentLinkedQueue<>();
    machine.eventBus().addOutboundInterceptor(delivery -> {
      noteInput(LocalCall.recordOf(delivery), input);
      if (delivery.body() instanceof LocalCall call) {
        call.result().onSuccess(reply -> noteInput(reply, input));
      }
      delivery.next();
    });
    return input;
  }

  private static void noteInput(Object record, Collection<String> input) {
    if (record instanceof RoleMessage.Arrivals gossip) {
      gossip.all().forEach(one -> input.add(text(Frame.encode(one.message()))));
    } else if (record instanceof DirectMessage.Asked request) {
      input.add(text(request.body().toArray()));
    } else if (record instanceof ServerAnswer.Replied reply) {
      input.add(text(reply.body().toArray()));
    }
  }

  private static String readFiles(Path directory) throws IOException {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.append(text(Files.readAllBytes(file)));
      }
    }
    return all.toString();
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
