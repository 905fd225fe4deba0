package io.fencewire.api.group;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.FileTransferException;
import io.fencewire.api.Message;
import io.fencewire.api.PeerException;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.CallEnd;
import io.fencewire.protocol.wire.GroupMessage.CallResult;
import io.fencewire.protocol.wire.GroupMessage.Chunk;
import io.fencewire.protocol.wire.GroupMessage.Intent;
import io.fencewire.protocol.wire.GroupMessage.Join;
import io.fencewire.protocol.wire.GroupMessage.Joined;
import io.fencewire.protocol.wire.GroupMessage.Poll;
import io.fencewire.protocol.wire.GroupMessage.Rejected;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stranger speaks the protocol of groups to a real hub and a real instance, in an open network. */
class GroupStrangerTest {
  private static final Join JOIN = new Join("billing", "orders", 1, 0);

  private final Vertx vertx = Vertx.vertx();
  private final Node worker = start(new FencewireOptions());
  private final Node stranger = start(new FencewireOptions());

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Node start(FencewireOptions options) {
    return await(Fencewire.start(vertx, options));
  }

  private static Buffer bytes(GroupMessage message) {
    return Buffer.buffer(GroupCodec.encode(message).toArray());
  }

  private static GroupMessage send(Node from, Node to, GroupMessage message) {
    return await(from.network()
        .request(to.identity(), GroupMessage.TOPIC, bytes(message))
        .compose(reply -> GroupExchange.decode(Bytes.wrap(reply.getBytes()))));
  }

  @Test
  void theHubIsToldThatAFailureIsFinal() {
    vertx.exceptionHandler(reported -> {});
    await(worker.network().connect(stranger.address()));
    MessageId id = await(stranger.network().publish("orders", Buffer.buffer("tea")));
    Bytes call = GroupCodec.encodeCall(new GroupCodec.GroupCall(
        1, List.of(new Message<>(id, "orders", Instant.EPOCH, Buffer.buffer("tea"))), Map.of()));
    Buffer joined = bytes(new Joined(1, 60_000, false));
    Promise<CallResult> result = Promise.promise();
    await(stranger
        .network()
        .handle(
            GroupMessage.TOPIC,
            request -> GroupExchange.decode(Bytes.wrap(request.body().getBytes()))
                .map(message -> {
                  if (!(message instanceof Poll poll)) {
                    return joined;
                  }
                  poll.results().forEach(result::tryComplete);
                  boolean isFirst = poll.intent() == Intent.FETCH && poll.received() == 0;
                  return bytes(new Chunk(isFirst ? call : Bytes.EMPTY));
                })));

    await(worker
        .network()
        .topic("orders")
        .consume(
            "billing",
            new ConsumerOptions().setHubs(stranger.identity()),
            order -> Future.failedFuture(
                new FileTransferException(FileTransferException.Reason.NOT_FOUND, "gone"))));
    assertThat(await(result.future()).end()).isEqualTo(CallEnd.FAILED_FINALLY);
  }

  @Test
  void itNeitherConsumesNorAcknowledgesNorForgesAMessage(@TempDir Path folder) {
    Node hub = start(new FencewireOptions()
        .setStorageDirectory(folder.toString())
        .set(
            "groups",
            JsonArray.of(JsonObject.of(
                "name",
                "billing",
                "topic",
                "orders",
                "instances",
                JsonArray.of(worker.identity().toString())))));
    await(worker.network().connect(hub.address()));
    await(stranger.network().connect(hub.address()));
    await(stranger.network().connect(worker.address()));
    MessageId id = await(hub.network().publish("orders", Buffer.buffer("tea")));
    long session = ((Joined) send(worker, hub, JOIN)).session();
    Supplier<Integer> fetch = () -> ((Chunk)
            send(worker, hub, new Poll("billing", session, Intent.FETCH, 1, 0, List.of())))
        .bytes()
        .size();
    Patience.until(() -> fetch.get() > 0, () -> "no call");
    int received = fetch.get();

    // It even knows the session and the call.
    assertThat(send(stranger, hub, JOIN)).isInstanceOf(Rejected.class);
    for (Intent intent : Intent.values()) {
      assertThat(send(
              stranger,
              hub,
              new Poll(
                  "billing",
                  session,
                  intent,
                  1,
                  received,
                  List.of(new CallResult(1, CallEnd.HANDLED, "")))))
          .isInstanceOf(Rejected.class);
    }
    send(worker, hub, new Poll("billing", session, Intent.LEAVE, 0, received, List.of()));

    // It poses as a hub, and pushes a call.
    List<String> seen = new CopyOnWriteArrayList<>();
    Chunk forged = new Chunk(GroupCodec.encodeCall(new GroupCodec.GroupCall(
        1, List.of(new Message<>(id, "orders", Instant.EPOCH, Buffer.buffer("gold"))), Map.of())));
    await(stranger.network().handle(GroupMessage.TOPIC, request -> {
      seen.add("the stranger was asked");
      return Future.succeededFuture(bytes(forged));
    }));
    await(worker
        .network()
        .topic("orders")
        .consume("billing", new ConsumerOptions().setHubs(hub.identity()), order -> {
          seen.add(order.body().toString());
          return Future.succeededFuture();
        }));
    assertThatThrownBy(() -> send(stranger, worker, forged)).isInstanceOf(PeerException.class);

    Patience.until(() -> !seen.isEmpty(), () -> "the order is not delivered");
    assertThat(seen).containsExactly("tea");
  }
}
