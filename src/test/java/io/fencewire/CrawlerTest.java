package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.RawAleoPeer.Said;
import io.fencewire.app.cli.CrawlerNode;
import io.fencewire.app.crawl.CrawlListener;
import io.fencewire.app.crawl.CrawlOptions;
import io.fencewire.app.crawl.CrawlProgress;
import io.fencewire.app.crawl.CrawlResult;
import io.fencewire.app.crawl.CrawlResult.Nobody;
import io.fencewire.app.crawl.CrawlResult.Node;
import io.fencewire.app.crawl.CrawlTarget;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.protocol.identity.aleo.AleoNetwork;
import io.fencewire.protocol.wire.AddressRequest;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.Disconnect;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.WireMessage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A crawl among snarkOS nodes, as far as their description goes, over real sockets. */
class CrawlerTest implements CrawlListener {
  private static final AleoNetwork TESTNET = AleoNetwork.TESTNET;

  private final Vertx vertx = Vertx.vertx();
  private final List<RawAleoHost> hosts = new ArrayList<>();
  private final Map<Integer, List<WireMessage>> heard = new ConcurrentHashMap<>();
  private final Map<Integer, List<ListenAddress>> told = new ConcurrentHashMap<>();
  private final Map<DialTarget, CrawlResult> found = new HashMap<>();

  @AfterEach
  void stop() throws IOException {
    await(vertx.close());
    for (RawAleoHost host : hosts) {
      host.close();
    }
  }

  @Test
  void nodesOfEveryKindAreFoundWithWhatTheySayOfThemselves() throws IOException {
    ListenAddress client = host(17, NodeType.CLIENT);
    ListenAddress validator = host(33, NodeType.VALIDATOR);
    ListenAddress prover = host(32, NodeType.PROVER);
    hosts.get(0).announce(7);
    hosts.get(1).announce(99);
    ListenAddress nobody = deaf();
    told.put(0, List.of(client, validator, prover, nobody, new ListenAddress("10.0.0.1", 0)));
    told.put(1, List.of(client));

    CrawlProgress end = await(crawl(client));

    assertThat(end).isEqualTo(new CrawlProgress(3, 1, 0, 0));
    node(client, NodeType.CLIENT, 7L, 5);
    node(validator, NodeType.VALIDATOR, 99L, 1);
    node(prover, NodeType.PROVER, null, 0);
    assertThat(((Node) Objects.requireNonNull(found.get(validator))).traits().version())
        .isEqualTo(33);
    assertThat(found.get(nobody)).isInstanceOf(Nobody.class);
    assertThat(((Nobody) Objects.requireNonNull(found.get(nobody))).reason())
        .isEqualTo(CloseReason.DIAL_FAILED);
    assertThat(Objects.requireNonNull(found.get(prover)).lead())
        .isEqualTo(new CrawlTarget(prover, client));
  }

  /** A Ping without locators, question upon question, an end without a word: all would be rude. */
  @Test
  void everyNodeIsVisitedOncePingedAsAClientPingsAndToldGoodbye() throws IOException {
    ListenAddress first = host(17, NodeType.CLIENT);
    ListenAddress second = host(33, NodeType.CLIENT);
    hosts.forEach(host -> host.announce(3));
    told.put(0, List.of(second));
    told.put(1, List.of(first, second));

    await(crawl(first));
    await(vertx.close());

    for (int i = 0; i < 2; i++) {
      assertThat(hosts.get(i).recordings()).as("connections").hasSize(1);
      List<WireMessage> said = heard.get(i);
      assertThat(said).filteredOn(AddressRequest.class::isInstance).hasSizeBetween(1, 2);
      assertThat(said).filteredOn(Ping.class::isInstance).isNotEmpty().allSatisfy(ping -> {
        AleoBlockLocators locators = Objects.requireNonNull(((Ping) ping).locators());
        assertThat(locators.height()).isZero();
        assertThat(locators.recents().get(0).hash()).isEqualTo(TESTNET.firstBlock());
      });
      assertThat(said).last().isInstanceOf(Disconnect.class);
    }
  }

  /** As a snarkOS node loses what arrives together with the last message of its handshake. */
  @Test
  void aNodeThatLosesTheFirstQuestionIsAskedAgain() throws IOException {
    ListenAddress forgetful = host(33, NodeType.PROVER);
    hosts.get(0).loseTheFirstQuestion();
    told.put(0, List.of(forgetful));
    await(crawl(forgetful));
    assertThat(heard.get(0)).filteredOn(AddressRequest.class::isInstance).hasSize(2);
    assertThat(((Node) Objects.requireNonNull(found.get(forgetful))).told()).isEqualTo(1);
  }

  @Test
  void aCrawlThatIsEndedWaitsForNoHandshake() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CrawlerNode crawler = crawler(new ListenAddress("127.0.0.1", silent.getLocalPort()));
      Future<CrawlProgress> over = crawler.run(vertx);
      silent.setSoTimeout(20_000);
      try (Socket dialled = silent.accept()) {
        crawler.end();
        assertThat(await(over)).isEqualTo(new CrawlProgress(0, 0, 0, 1));
        assertThat(dialled.getInputStream().read()).as("the handshake begun").isNotNegative();
      }
    }
  }

  private void node(ListenAddress address, NodeType type, Long height, int peers) {
    Node node = (Node) Objects.requireNonNull(found.get(address), address.toString());
    assertThat(node.traits().nodeType()).isEqualTo(type);
    assertThat(node.height()).isEqualTo(height);
    assertThat(node.told()).isEqualTo(peers);
    assertThat(node.rttNanos()).isPositive();
    assertThat(node.connectNanos()).isPositive();
    assertThat(node.end()).isNull();
  }

  private Future<CrawlProgress> crawl(ListenAddress start) {
    return crawler(start).run(vertx);
  }

  private CrawlerNode crawler(ListenAddress start) {
    JsonObject network = new JsonObject().put("protocol", "aleo-testnet");
    return new CrawlerNode(
        NodeOptions.fromJson(CrawlerNode.configuration(network, null)),
        RawAleoPeer.account(),
        new CrawlOptions(List.of(start), 100, Duration.ofSeconds(15), 8, true),
        this,
        null);
  }

  @Override
  public void found(CrawlResult finding) {
    found.put(finding.lead().address(), finding);
  }

  @Override
  public void progress(CrawlProgress progress) {
    assertThat(progress.underWay()).isBetween(0, 8);
  }

  private ListenAddress host(long version, NodeType type) throws IOException {
    int number = hosts.size();
    List<WireMessage> messages = new CopyOnWriteArrayList<>();
    heard.put(number, messages);
    hosts.add(new RawAleoHost(
        Said.usual(TESTNET).with(version, type),
        () -> told.getOrDefault(number, List.of()),
        messages::add));
    return hosts.get(number).address();
  }

  /** An address where nobody listens. */
  private static ListenAddress deaf() {
    return new ListenAddress("127.0.0.1", PortAllocator.reserve());
  }
}
