package io.fencewire.service.history;

import static io.fencewire.Ear.await;
import static io.fencewire.service.history.SyncSamples.batches;
import static io.fencewire.service.history.SyncSamples.page;
import static io.fencewire.service.history.SyncSamples.peer;
import static io.fencewire.service.history.SyncSamples.pull;
import static io.fencewire.service.history.SyncSamples.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Ear;
import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleQuestion.AskServers;
import io.fencewire.bus.message.RoleQuestion.AskStats;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.FindReplicas;
import io.fencewire.bus.message.SyncMessage.NoticeReceipt;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SearchResult;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.ServeRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.server.ServerOptions;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sync requests between real servers, with a script in place of each store. */
class SyncTransportTest {
  private static final CatalogRequest LIST = new CatalogRequest(0, 0, 0);

  private final Vertx vertx = Vertx.vertx();
  private final List<SyncMessage> heard = new CopyOnWriteArrayList<>();
  private final TestNode asker = new TestNode(1, any -> new NoticeReceipt()).withHistory();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private final class TestNode {
    private final String name;
    private final PeerId id;
    private final NodeBus bus;
    private final PeerNetwork network;
    private final PeerServerVerticle server;

    TestNode(int key, Function<SyncMessage, SyncReply> store) {
      Ed25519Identity identity = Ed25519Identity.fromSeed(peer(key).toBytes());
      name = "node" + key;
      id = identity.peerId();
      bus = new NodeBus(vertx, name);
      network = PeerNetwork.of(vertx, name);
      server = new PeerServerVerticle(
          name,
          ServerOptions.at(new ListenAddress("127.0.0.1", 0)).withTransport(Transport.TLS),
          identity);
      await(vertx.deployVerticle(server));
      bus.listen(bus.addresses().role(Role.GOSSIP), message -> {
        if (message.body() instanceof SyncMessage question) {
          heard.add(question);
          NodeBus.answer(message, store.apply(question));
        } else if (message.body() instanceof AskServers) {
          NodeBus.answer(message, new ServersAnswer(List.of(server.serverId())));
        }
      });
    }

    TestNode withHistory() {
      await(vertx.deployVerticle(
          new HistoryVerticle(name, id, NodeKind.FULL, true, JournalOptions.NONE, null)));
      return this;
    }

    PeerId connect() {
      await(asker.network.connect(server.listening().toString()));
      return id;
    }
  }

  private SyncMessage ask(SyncMessage command) {
    return await(
        asker.bus.askHere(asker.bus.addresses().history(""), command, 20_000, SyncMessage.class));
  }

  private SyncMessage send(PeerId to, long store, SyncRequest request) {
    return ask(new SendRequest(new ReplicaAddress(to, ""), store, request));
  }

  private static FailureKind kind(SyncMessage reply) {
    return ((SyncFailure) reply).kind();
  }

  @Test
  @Tag("slow")
  void theGaugesOfCursorsAreLeftOutIfGossipDoesNotAnswer() {
    RoleStats stats = await(asker.bus.askHere(
        asker.bus.addresses().history(""), new AskStats(), 20_000, RoleStats.class));
    assertThat(stats.gauges()).containsKey("tables").doesNotContainKeys("readers", "waiting");
  }

  @Test
  @Tag("slow")
  void aLongReplyArrivesInFragments() {
    PullReply large = reply(batches(11, 100_000));
    PeerId to = new TestNode(2, any -> large).withHistory().connect();
    PullRequest request = pull(1, 11, SyncMessage.PULL_BYTES);
    assertThat(send(to, 0, request)).isEqualTo(large);
    assertThat(heard).containsExactly(new ServeRequest(new ReplicaAddress(asker.id, ""), request));
  }

  @Test
  @Tag("slow")
  void repliesShrinkWhileTheFragmentBufferFills() {
    PullReply large = reply(batches(70, 100_000));
    TestNode replica = new TestNode(2, any -> large).withHistory();
    PullRequest request = pull(1, 70, SyncMessage.PULL_BYTES);
    Buffer call =
        Buffer.buffer(SyncCodec.encodeCall(new SyncCodec.StoreCall(0, request)).unwrap());
    for (int key = 3; key < 7; key++) { // none of them fetches its fragments
      PeerNetwork client = new TestNode(key, any -> new NoticeReceipt()).network;
      await(client.connect(replica.server.listening().toString()));
      await(client.request(replica.id, SyncServer.TOPIC, call, Duration.ofSeconds(20)));
    }

    assertThat(heard)
        .map(one -> ((PullRequest) ((ServeRequest) one).request()).bytesMax() < request.bytesMax())
        .containsExactly(false, false, false, true);
  }

  @Test
  @Tag("slow")
  void anUnknownNodeIsUnreachable() {
    assertThat(kind(send(peer(9), 0, LIST))).isEqualTo(FailureKind.UNREACHABLE);
  }

  @Test
  @Tag("slow")
  void aMalformedReplyIsATemporaryFailure() {
    assertThat(kind(send(new TestNode(2, any -> page(0)).withHistory().connect(), 0, LIST)))
        .isEqualTo(FailureKind.TEMPORARY);
  }

  @Test
  @Tag("slow")
  void aNodeWithoutHandlersIsNeverTakenForEmpty() {
    PeerId to = new TestNode(2, any -> page(1)).connect();
    assertThat(kind(send(to, 0, LIST))).isEqualTo(FailureKind.TEMPORARY);
    assertThat(kind(send(to, 77, LIST))).isEqualTo(FailureKind.TEMPORARY);
  }

  @Test
  @Tag("slow")
  void aReadErrorIsReportedWithoutItsPath() {
    SyncFailure broken = new SyncFailure(FailureKind.READ_ERROR, "/secret/path");
    SyncFailure told = new SyncFailure(FailureKind.READ_ERROR, "the peer could not read its disk");
    assertThat(send(new TestNode(2, any -> broken).withHistory().connect(), 0, LIST))
        .isEqualTo(told);
  }

  /** These nodes have no reach verticle, so a search of the network would fail. */
  @Test
  @Tag("slow")
  void twoNodesNeedNoSearchOfTheNetwork() {
    new TestNode(2, any -> page(1)).withHistory().connect();
    assertThat(ask(new FindReplicas(true))).isEqualTo(new SearchResult(List.of(), true, false));
  }

  @Test
  @Tag("slow")
  void aPeerThatTricklesFragmentsIsGivenUp() {
    AtomicLong now = new AtomicLong();
    ReplyFragmentBuffer buffer = new ReplyFragmentBuffer();
    TestNode slow = new TestNode(2, any -> new NoticeReceipt());
    await(slow.network.handle(
        SyncServer.TOPIC,
        request -> FutureLoops.decode(() -> {
          now.addAndGet(50_000);
          var fragment = SyncCodec.decodeCall(Bytes.wrap(request.body().getBytes()))
                  instanceof SyncCodec.FragmentCall call
              ? buffer.take(asker.id, 1, call.index(), 0)
              : buffer.add(
                  asker.id, 1, Bytes.wrap(new byte[ReplyFragmentBuffer.REPLY_MAX]), () -> true, 0);
          return Buffer.buffer(SyncCodec.encodeFragment(fragment).unwrap());
        })));
    SyncClient client = new SyncClient(
        asker.network,
        new PeerRightsClient(asker.bus, asker.network),
        new ReplyWatchdog(vertx, asker.bus, () -> 0),
        now::get);
    SendRequest request = new SendRequest(new ReplicaAddress(slow.connect(), ""), 0, LIST);

    Promise<SyncReply> reply = Promise.promise();
    vertx.runOnContext(turn -> client.send(request).onComplete(reply));

    assertThat(Ear.failure(reply.future())).hasMessageContaining("120 s");
    assertThat(now.get() / 50_000).as("requests, of 128").isLessThan(20);
  }
}
