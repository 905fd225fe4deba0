package io.fencewire.bench.nats;

import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.Topic;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A hub and edge nodes. Only the rows of groups load it, so releases run the others. */
@SuppressWarnings("NullAway.Init") // startHub sets the fields of A, and connect those of B.
final class FencewireGroup implements GroupPort {
  private record InstanceNode(Context context, Node node) {}

  private final FencewireContender contender;
  private final List<InstanceNode> instances = new ArrayList<>();
  private PeerNetwork hub;
  private PeerId hubId;

  FencewireGroup(FencewireContender contender) {
    this.contender = contender;
  }

  @Override
  public String startInstances() {
    contender.startVertx();
    for (int i = 0; i < INSTANCES; i++) {
      Context own = contender.newContext();
      instances.add(new InstanceNode(
          own, contender.start(own, null, new FencewireOptions().set("gossip.edge", true))));
    }
    return instances.stream()
        .map(one -> one.node().identity().toString())
        .collect(Collectors.joining(","));
  }

  @Override
  public String startHub(String folder, String identities) {
    JsonArray listed = new JsonArray(List.of(identities.split(",", -1)));
    JsonObject group = JsonObject.of("name", NAME, "topic", CallLoad.TOPIC, "instances", listed);
    Node node = contender.start(
        contender.startVertx(), folder, new FencewireOptions().set("groups", JsonArray.of(group)));
    hub = node.network();
    return node.address();
  }

  @Override
  public void store(String key, byte[] body, Runnable done) {
    hub.topic(CallLoad.TOPIC)
        .withHeaders()
        .publish(Envelope.of(Buffer.buffer(body)).setKey(key))
        .onComplete(id -> done.run(), FailureLatch::fail);
  }

  @Override
  public void connect(String address) {
    for (InstanceNode one : instances) {
      hubId = one.node().network().connect(address).await().peer();
    }
  }

  @Override
  public AutoCloseable join(int instance, int batchSize, BatchHandler handler) {
    InstanceNode one = instances.get(instance);
    Topic<Buffer> topic = one.node().network().topic(CallLoad.TOPIC);
    ConsumerOptions how = new ConsumerOptions()
        .setHubs(hubId)
        .setMaxBatchSize(batchSize)
        .setExceptionHandler(FailureLatch::fail);
    var member = FencewireContender.call(
        one.context(),
        () -> topic.consumeBatch(NAME, how, batch -> FencewireContender.handle(batch, handler)));
    return () -> member.cancel().await();
  }

  @Override
  public long lag() {
    return hub.groups().await().get(0).lag();
  }

  @Override
  public boolean keepsKeyOrder() {
    return true;
  }
}
