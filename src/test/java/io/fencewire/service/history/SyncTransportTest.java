package io.fencewire.service.history;

import static io.fencewire.Ear.await;
import static io.fencewire.service.history.SyncSamples.LOG;
import static io.fencewire.service.history.SyncSamples.TOPIC;
import static io.fencewire.service.history.SyncSamples.batch;
import static io.fencewire.service.history.SyncSamples.batches;
import static io.fencewire.service.history.SyncSamples.page;
import static io.fencewire.service.history.SyncSamples.peer;
import static io.fencewire.service.history.SyncSamples.pull;
import static io.fencewire.service.history.SyncSamples.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Ear;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStream;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleQuestion.AskServers;
import io.fencewire.bus.message.RoleQuestion.AskStats;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.FindReplicas;
import io.fencewire.bus.message.SyncMessage.MergeSnapshot;
import io.fencewire.bus.message.SyncMessage.NoticeReceipt;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SearchResult;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.ServeRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.server.ServerOptions;
import io.fencewire.service.history.legacy.LegacyClient;
import io.fencewire.service.history.legacy.LegacySamples;
import io.fencewire.service.history.legacy.LegacyServer;
import io.fencewire.service.history.store.LocalStoreClient;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sync requests between real servers, with a script in place of each store. */
class SyncTransportTest {
  private static final CatalogRequest LIST = new CatalogRequest(0, 0, 0);
  private static final LogRange ALL = new LogRange(LOG, 1, 40);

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

    /** Speaks the legacy protocol alone. */
    TestNode asReleased(List<Batch> table) {
      LegacyServer legacy = new LegacyServer(
          vertx, new LocalStoreClient(bus), () -> 0, topic -> Future.succeededFuture(table));
      legacy.offerLogs(TOPIC);
      legacy.offerTable(TOPIC, true);
      return takingStreams(legacy::accept);
    }

    TestNode takingStreams(Handler<PeerStream> handler) {
      await(network.onStream(TopicMessage.OF_KEEPERS, handler));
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

  private SyncMessage send(PeerId to, long store, SyncRequest request, String... tables) {
    return ask(new SendRequest(
        new ReplicaAddress(to, ""), store, request, List.of(TOPIC), List.of(tables)));
  }

  private static FailureKind kind(SyncMessage reply) {
    return ((SyncFailure) reply).kind();
  }

  private static SyncReply fortyBatches(SyncMessage question) {
    if (question instanceof ServeRequest serve && serve.request() instanceof PullRequest request) {
      return reply(List.of(batch(LOG, request.ranges().get(0).from(), 20_000, 0)));
    }
    return page(1, ALL);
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
  void aNodeWithoutHandlersIsEmptyOnlyIfItNeverHadAStore() {
    PeerId to = new TestNode(2, any -> page(1)).connect();
    assertThat(((CatalogPage) send(to, 0, LIST, TOPIC)).entries()).isEmpty();
    assertThat(kind(send(to, 77, LIST))).isEqualTo(FailureKind.TEMPORARY);
  }

  @Test
  @Tag("slow")
  void aReleasedNodeIsListedAndPulledAndItsTableIsMerged() {
    List<Batch> table = batches(3_000, 100).stream().map(AgedBatch::batch).toList();
    PeerId to =
        new TestNode(2, SyncTransportTest::fortyBatches).asReleased(table).connect();
    CatalogPage listed = (CatalogPage) send(to, 0, LIST, TOPIC);
    assertThat(listed.kind()).isEqualTo(StoreKind.RELEASED);
    assertThat(listed.entries()).isEqualTo(page(1, ALL).entries());
    assertThat(heard.stream()
            .flatMap(one ->
                one instanceof MergeSnapshot part ? part.batches().stream() : Stream.empty()))
        .isEqualTo(table);
    for (int i = 0; i <= LegacySamples.STREAMS_PER_PEER; i++) { // each stream frees its slot
      assertThat(send(to, listed.store(), pull(1, 40, SyncMessage.PULL_BYTES)))
          .isEqualTo(reply(batches(40, 20_000)));
    }
  }

  @Test
  @Tag("slow")
  void aReadErrorIsReportedInBothProtocols() {
    SyncFailure broken = new SyncFailure(FailureKind.READ_ERROR, "/secret/path");
    SyncFailure told = new SyncFailure(FailureKind.READ_ERROR, "the peer could not read its disk");
    assertThat(send(new TestNode(2, any -> broken).withHistory().connect(), 0, LIST))
        .isEqualTo(told);
    assertThat(send(new TestNode(3, any -> broken).asReleased(List.of()).connect(), 0, LIST))
        .isEqualTo(told);
  }

  @Test
  @Tag("slow")
  void aBusyNodeIsRetriedAndAStreamThatEndsEarlyProvesNothing() {
    AtomicInteger streams = new AtomicInteger();
    PeerId to = new TestNode(2, any -> page(1))
        .takingStreams(stream -> {
          var unused =
              streams.incrementAndGet() == 1 ? stream.reset(LegacySamples.BUSY) : stream.end();
        })
        .connect();
    assertThat(kind(send(to, 0, pull(1, 2, 1_000)))).isEqualTo(FailureKind.TEMPORARY);
    assertThat(streams).hasValue(2);
  }

  /** These nodes have no reach verticle, so a search of the network would fail. */
  @Test
  @Tag("slow")
  void twoNodesNeedNoSearchOfTheNetwork() {
    new TestNode(2, any -> page(1)).withHistory().connect();
    assertThat(ask(new FindReplicas(List.of(TOPIC))))
        .isEqualTo(new SearchResult(List.of(), true, false));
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
        asker.bus,
        asker.network,
        new PeerRightsClient(asker.bus, asker.network),
        new LegacyClient(vertx, asker.network, new LocalStoreClient(asker.bus), now::get),
        new ReplyWatchdog(vertx, asker.bus, () -> 0),
        now::get,
        () -> {});
    SendRequest request =
        new SendRequest(new ReplicaAddress(slow.connect(), ""), 0, LIST, List.of(), List.of());

    Promise<SyncReply> reply = Promise.promise();
    vertx.runOnContext(turn -> client.send(request).onComplete(reply));

    assertThat(Ear.failure(reply.future())).hasMessageContaining("120 s");
    assertThat(now.get() / 50_000).as("requests, of 128").isLessThan(20);
  }
}
