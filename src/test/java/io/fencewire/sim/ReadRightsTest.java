package io.fencewire.sim;

import static io.fencewire.sim.CustomerNetwork.NEWS;
import static io.fencewire.sim.CustomerNetwork.ORDERS;
import static io.fencewire.sim.CustomerNetwork.PRICES;
import static io.fencewire.sim.CustomerNetwork.SALES;
import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.TopicPattern;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AckMode;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.HolderReply;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.bus.message.SyncMessage.OffsetQuery;
import io.fencewire.bus.message.SyncMessage.OffsetReply;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ReadTable;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.ServeRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.bus.message.SyncMessage.TableName;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.SyncStatus;
import io.fencewire.protocol.wire.BatchesGoneMessage;
import io.fencewire.protocol.wire.HaveBatchesMessage;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.protocol.wire.WantBatchesMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.history.RawSyncClient;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each check of the read rights, on simulated nodes. RR1 holds in every test. */
class ReadRightsTest {
  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final ReplicaHost hub = net.add("hub", Kind.DEFAULT, "*", "*");
  private final ReplicaHost till = net.add("till", Kind.DEFAULT, ORDERS, PRICES, hub);

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private LogRange publish(ReplicaHost author, String topic) {
    LogRange range = new LogRange(net.publish(author, topic).log(), 1, 1);
    net.run(1);
    return range;
  }

  private void setReads(ReplicaHost host, String... patterns) {
    net.setReads(host, patterns);
    net.announce(hub);
    net.run(1);
  }

  private static PullRequest pull(LogRange range, TableName table) {
    return new PullRequest(List.of(range), SyncMessage.PULL_BYTES, Long.MAX_VALUE, table);
  }

  private SyncReply ask(SyncRequest request) {
    return net.ask(till, hub, 0, request);
  }

  private static void assertDenied(SyncReply reply) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            SyncFailure.class, failure -> assertThat(failure.kind()).isEqualTo(FailureKind.DENIED));
  }

  private List<Object> replay(ReplicaHost host, String pattern) {
    List<Object> events = new ArrayList<>();
    net.get(
        host,
        peers -> Future.succeededFuture((pattern.contains("*")
                ? peers.topics(TopicPattern.of(pattern)).replay()
                : peers.replay(pattern))
            .exceptionHandler(problem -> events.add(problem.getMessage()))
            .gapHandler(events::add)
            .caughtUpHandler(now -> events.add("caught up"))
            .handler(message -> events.add(message.id()))));
    return events;
  }

  private Latest<Buffer> table(ReplicaHost host, String topic) {
    return net.get(
        host,
        peers -> Future.succeededFuture(peers
            .topic(topic, Codec.<Buffer>of(body -> body, body -> body))
            .latest(body -> Key.of("key"))));
  }

  private SyncStatus.State status(ReplicaHost host) {
    return net.get(host, PeerNetwork::syncStatus).state();
  }

  private void publishMany(String topic) {
    net.get(
        hub,
        peers -> Future.all(IntStream.range(0, 500)
            .mapToObj(i -> peers.publish(topic, net.newBody(hub, topic)))
            .toList()));
  }

  @Test
  void gossipTreatsAForbiddenLogAsUnknown() throws WireException {
    net.start();
    LogRange secret = publish(hub, SALES);
    net.run(5);
    net.send(till, hub, TopicFilter.ALL);
    net.send(till, hub, new HaveBatchesMessage(List.of(secret)));
    net.run(5);
    assertThat(net.takeInput(till, HaveBatchesMessage.class))
        .flatMap(HaveBatchesMessage::ranges)
        .doesNotContain(secret);
    net.send(till, hub, new WantBatchesMessage(List.of(secret), true));
    publish(hub, SALES);
    assertThat(net.takeInput(till, BatchesGoneMessage.class))
        .flatMap(BatchesGoneMessage::ranges)
        .contains(secret);
  }

  @Test
  void theServerWritesNoForbiddenBatch() {
    net.start();
    publish(hub, SALES);
    publish(hub, PRICES);
    assertThat(net.send(hub, till, hub.stored(SALES).get(0).batch()))
        .isEqualTo(Outcome.UNSUPPORTED);
    assertThat(net.send(hub, till, hub.stored(PRICES).get(0).batch())).isEqualTo(Outcome.WRITTEN);
  }

  @Test
  void aCatalogHasOnlyReadableTopicsAndOwnLogs() {
    net.start();
    table(hub, ORDERS);
    publish(hub, SALES);
    publish(hub, ORDERS);
    LogRange own = publish(till, ORDERS);
    LogRange prices = publish(hub, PRICES);
    assertDenied(ask(new CatalogRequest(0, 0, 0)));
    assertDenied(ask(new CatalogRequest(0, 0, 0, TopicFilter.ALL)));
    CatalogPage page = (CatalogPage)
        ask(new CatalogRequest(0, 0, 0, net.state(till).readScope().toWildcard()));
    assertThat(page.entries()).map(CatalogEntry::log).containsExactly(own.log(), prices.log());
  }

  @Test
  void aForbiddenPullFails() {
    net.start();
    LogRange secret = publish(hub, ORDERS);
    LogRange own = publish(till, ORDERS);
    assertDenied(ask(pull(secret, null)));
    assertDenied(ask(pull(new LogRange(secret.log(), 2, 2), null)));
    assertDenied(ask(pull(secret, new TableName(PRICES, "\0end"))));
    assertDenied(ask(pull(own, new TableName(ORDERS, ""))));
    assertDenied(ask(new HolderRequest(ORDERS, null, false, List.of())));
    assertThat(((PullReply) ask(pull(own, null))).batches()).hasSize(1);
  }

  @Test
  void aSecondJvmKnowsTheRightsOfTheConnection() {
    ReplicaHost cluster = net.add("cluster", Kind.TWO_JVMS, "*", "*", hub);
    ReplicaHost south = net.add("south", Kind.EDGE, SALES, SALES, cluster);
    net.start();
    LogRange secret = publish(hub, PRICES);
    LogRange sales = publish(hub, SALES);
    net.run(10);
    long other = ((CatalogPage)
            net.ask(south, cluster, 0, new CatalogRequest(0, 0, 0, TopicFilter.NONE)))
        .siblings()
        .get(0);
    assertDenied(net.ask(south, cluster, other, pull(secret, null)));
    assertThat(net.ask(south, cluster, other, pull(sales, null))).isInstanceOf(PullReply.class);
  }

  @Test
  void repliesShowNoUseOfOtherTopics() {
    ReplicaHost south = net.add("south", Kind.EDGE, SALES, SALES, hub);
    net.start();
    net.get(
        hub,
        peers ->
            peers.topics(TopicPattern.of("*")).read("all", message -> Future.succeededFuture()));
    LogRange secret = publish(south, SALES);
    LogId own = publish(till, ORDERS).log();
    net.run(8);
    AckReply acks = (AckReply) ask(new AckRequest(
        AckMode.NOW,
        List.of(
            new AckQuery(SALES, new LogId(id(till), 1), 1, List.of()),
            new AckQuery(ORDERS, own, 1, List.of())),
        false,
        null));
    assertThat(acks.logs()).map(LogAck::keepsTopic).containsExactly(false, true);
    OffsetReply offsets = (OffsetReply) ask(new OffsetRequest(
        "*",
        "all",
        List.of(
            new OffsetQuery(PRICES, secret.log(), List.of()),
            new OffsetQuery(SALES, secret.log(), List.of()),
            new OffsetQuery(ORDERS, own, List.of()))));
    assertThat(offsets.logs()).map(one -> one.offset().message()).containsExactly(1L, 1L, 2L);
    HolderRequest holders =
        new HolderRequest(TopicSelector.MARK + "*", null, false, List.of(secret));
    assertThat(((HolderReply) ask(holders)).holders()).isEmpty();
    setReads(till, SALES);
    assertThat(((HolderReply) ask(holders)).holders()).containsKey(id(south));
  }

  @Test
  void ourRequestsNameNoForbiddenTopic() {
    ReplicaHost office = net.add("office", Kind.EDGE, SALES, "*", till);
    net.start();
    List<Object> sales = replay(office, SALES);
    List<Object> orders = replay(office, ORDERS);
    MessageId order = net.publish(till, ORDERS);
    net.run(8);
    assertThat(orders).contains(order);
    assertThat(sales).isEmpty();
    assertThat(net.call(
                office,
                peers -> peers.publish(
                    SALES, net.newBody(office, SALES), new PublishOptions().setReplicas(id(till))))
            .cause())
        .hasMessageContaining("may not read '" + SALES);
    for (SyncRequest request : List.of(
        new OffsetRequest(SALES, "all", List.of()),
        new HolderRequest(SALES, null, false, List.of()))) {
      SyncReply reply = net.get(office, peers -> {
        NodeBus bus = new NodeBus(app(office).vertx(), "office");
        return bus.askHere(
            bus.addresses().history(bus.jvm()),
            new SendRequest(new ReplicaAddress(id(till), ""), 0, request),
            5_000,
            SyncReply.class);
      });
      assertThat(reply).isInstanceOf(SyncFailure.class);
    }
  }

  @Test
  void aLostRightDropsBufferedFragments() {
    net.start();
    LogRange all = new LogRange(publish(hub, PRICES).log(), 1, 1_000);
    publishMany(PRICES);
    net.run(5);
    long reply = net.get(till, peers -> new RawSyncClient(peers, id(hub)).begin(pull(all, null)));
    assertThat(net.call(till, peers -> new RawSyncClient(peers, id(hub)).fetch(reply, 1))
            .result())
        .isTrue();
    setReads(till, NEWS);
    assertThat(net.call(till, peers -> new RawSyncClient(peers, id(hub)).fetch(reply, 2))
            .result())
        .isFalse();
  }

  @Test
  void aLostRightDropsQueuedBatchesWithoutAGap() {
    net.replicas.net.shape(till.address, new SimNet.Uplink(8_000, SimNet.MILLI));
    net.start();
    List<Object> events = replay(till, "*");
    net.run(5);
    publishMany(PRICES);
    net.run(8);
    setReads(till, NEWS);
    net.run(150);
    assertThat(events).hasSizeLessThan(500);
    assertThat(status(till)).isEqualTo(SyncStatus.State.IN_SYNC);
    setReads(till, PRICES);
    net.await(() -> events.size() > 500);
    assertThat(events).doesNotHaveDuplicates().noneMatch(Gap.class::isInstance).hasSize(501);
  }

  @Test
  void aHoleInALostTopicIsNoGap() {
    net.start();
    setReads(till, NEWS);
    MessageId first = net.publish(hub, PRICES);
    net.run(100); // gossip no longer offers it
    hub.node
        .cluster()
        .handleOnly(record ->
            !(record instanceof ServeRequest serve && serve.request() instanceof PullRequest));
    List<Object> events = replay(till, "*");
    net.run(5);
    setReads(till, PRICES);
    MessageId second = net.publish(hub, PRICES);
    net.run(1);
    setReads(till, NEWS);
    net.run(150);
    hub.node.cluster().handleOnly(record -> true);
    assertThat(events).containsExactly("caught up");
    setReads(till, PRICES);
    net.run(10);
    assertThat(events).containsExactly("caught up", first, second);
  }

  @Test
  void aHubWithAnOlderPolicyIsNeverTakenForEmpty() {
    net.start();
    publish(hub, NEWS);
    net.state(hub).freeze();
    net.setReads(till, NEWS);
    net.announce(till);
    net.run(1);
    List<Object> events = replay(till, NEWS);
    Latest<Buffer> table = table(till, NEWS);
    net.run(300);
    assertThat(events).isEmpty();
    assertThat(table.isComplete()).isFalse();
    assertThat(status(till)).isEqualTo(SyncStatus.State.SYNCING);
  }

  @Test
  void aGatewayWithoutItsDevicesRightsIsVisible() {
    ReplicaHost gateway = net.add("gateway", Kind.GATEWAY, NEWS, NEWS, hub);
    ReplicaHost device = net.add("device", Kind.DEFAULT, ORDERS, PRICES, gateway);
    net.replicas.net.cut(device.address, hub.address, true);
    net.start();
    replay(hub, ORDERS);
    net.get(
        till, peers -> peers.handle("stock", request -> Future.succeededFuture(request.body())));
    List<Object> events = replay(device, PRICES);
    Latest<Buffer> table = table(device, PRICES);
    net.run(60);
    assertThat(events).singleElement().asString().contains("gateway", "may not read '" + PRICES);
    assertThat(table.isComplete()).isFalse();
    assertThat(status(device)).isEqualTo(SyncStatus.State.SYNCING);
    MessageId order = net.get(
        device, peers -> peers.publish(ORDERS, net.newBody(device, ORDERS), new PublishOptions()));
    assertThat(hub.storedIds(ORDERS)).contains(order);
    MessageId price = net.publish(hub, PRICES);
    setReads(gateway, "north/*");
    net.run(10);
    assertThat(events).endsWith(price, "caught up");
    assertThat(table.isComplete()).isTrue();
    assertThat(status(device)).isEqualTo(SyncStatus.State.IN_SYNC);
    net.get(device, peers -> peers.request("stock", Buffer.buffer("?")));
  }

  @Test
  void aRightThatIsLostDuringAPullFailsIt() {
    net.start();
    LogRange prices = publish(hub, PRICES);
    table(hub, PRICES);
    net.run(5);
    PullRequest request = pull(prices, new TableName(PRICES, ""));
    assertThat(((PullReply) ask(request)).batches()).hasSize(1);
    net.setReads(till, NEWS);
    hub.node.cluster().handleOnly(record -> {
      if (record instanceof ReadTable) {
        net.adopt(hub);
      }
      return true;
    });
    assertThat(ask(request)).isInstanceOf(SyncFailure.class);
  }

  @Test
  void aLogThatArrivesWhileAPullIsQueuedIsDenied() {
    hub.configure(new JournalOptions(
        hub.journal.folder(), hub.journal.keepBytes(), null, 400, hub.journal.tableBytes(), true));
    ReplicaHost south = net.add("south", Kind.EDGE, SALES, SALES, hub);
    net.start();
    Buffer body = net.newBody(hub, PRICES);
    body.appendString(
        " ".repeat(1_300 - body.length())); // its size sets how long the next pull waits
    LogRange prices =
        new LogRange(net.get(hub, peers -> peers.publish(PRICES, body)).log(), 1, 1);
    net.run(1);
    net.replicas.net.cut(south.address, hub.address, true);
    LogRange secret = publish(south, SALES);
    ask(pull(prices, null)); // it uses up the rate limit
    net.world.after(SECOND / 2, () -> net.replicas.net.cut(south.address, hub.address, false));
    assertDenied(ask(pull(secret, null)));
  }
}
