package io.fencewire.sim;

import static io.fencewire.sim.CustomerNetwork.NEWS;
import static io.fencewire.sim.CustomerNetwork.ORDERS;
import static io.fencewire.sim.CustomerNetwork.PRICES;
import static io.fencewire.sim.CustomerNetwork.SALES;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Key;
import io.fencewire.api.TopicPattern;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AckMode;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.OffsetQuery;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.bus.message.SyncMessage.TableName;
import io.fencewire.peer.Outcome;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.HaveBatchesMessage;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.protocol.wire.WantBatchesMessage;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A restricted member that knows every name and log id tries each kind of request. RR1 checks all that it is sent. */
class HostileReaderTest {
  private static final List<String> NAMES = List.of(
      ORDERS,
      PRICES,
      SALES,
      NEWS,
      "*",
      "south/*",
      TopicSelector.MARK + "*",
      TopicSelector.MARK + SALES,
      TopicMessage.OF_NODES + "cards",
      PullRequest.HELD_BACK.topic());
  private static final List<String> TABLES =
      List.of("", "\0end", PullRequest.HELD_BACK.name(), PullRequest.CLOSED_TABLES.name());

  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final List<LogRange> logs = new ArrayList<>(List.of(PullRequest.HELD_BACK_START));

  enum Route {
    DIRECT,
    RELAYED,
    SECOND_JVM
  }

  @AfterEach
  void logAgain() {
    silence.close();
  }

  @ParameterizedTest
  @EnumSource
  void itGetsOnlyWhatItMayRead(Route route) {
    ReplicaHost hub =
        net.add("hub", route == Route.SECOND_JVM ? Kind.TWO_JVMS : Kind.DEFAULT, "*", "*");
    ReplicaHost office = net.add("office", Kind.DEFAULT, "*", "*", hub);
    ReplicaHost till = net.add("till", Kind.DEFAULT, ORDERS, PRICES, hub);
    ReplicaHost target = route == Route.RELAYED ? office : hub;
    net.replicas.net.cut(till.address, office.address, true);
    net.start();
    net.get(
        target,
        peers ->
            peers.topics(TopicPattern.of("*")).read("all", message -> Future.succeededFuture()));
    for (String topic : CustomerNetwork.TOPICS) {
      net.get(
          target,
          peers -> Future.succeededFuture(peers.topic(topic).latest(body -> Key.of("key"))));
      logs.add(new LogRange(net.publish(office, topic).log(), 1, 9));
    }
    logs.add(new LogRange(net.publish(till, ORDERS).log(), 1, 9));
    net.run(10);
    CatalogPage first =
        (CatalogPage) net.ask(till, target, 0, new CatalogRequest(0, 0, 0, TopicFilter.NONE));
    long store = route == Route.SECOND_JVM ? first.siblings().get(0) : 0;
    int relayedBefore = net.relayedFrames;

    Set<String> served = new HashSet<>();
    for (SyncRequest request : requests(net.state(till).readScope())) {
      SyncReply reply = net.ask(till, target, store, request);
      assertThat(net.world.violation()).as("%s", request).isNull();
      if (reply instanceof PullReply pulled) {
        pulled.batches().forEach(one -> served.add(one.batch().topic()));
      }
      net.world.runUntil(net.world.now() + 100 * SimNet.MILLI); // within the rate limit
    }
    for (WireMessage message : List.of(
        TopicFilter.ALL,
        TopicFilter.ofGateway(Stream.empty()),
        new HaveBatchesMessage(logs),
        new WantBatchesMessage(logs, true),
        new WantBatchesMessage(logs, false))) {
      assertThat(net.send(till, hub, message)).isEqualTo(Outcome.WRITTEN);
      CustomerNetwork.TOPICS.forEach(topic -> net.publish(office, topic));
      net.run(5);
    }

    assertThat(net.world.violation()).isNull();
    assertThat(served)
        .as("its prices and its own orders")
        .containsExactlyInAnyOrder(PRICES, ORDERS);
    assertThat(net.relayedFrames - relayedBefore > 500).isEqualTo(route == Route.RELAYED);
  }

  private List<SyncRequest> requests(ReadScope scope) {
    List<SyncRequest> all = new ArrayList<>();
    List<TopicFilter> filters =
        new ArrayList<>(Arrays.asList(null, TopicFilter.ALL, scope.toWildcard()));
    for (String name : NAMES) {
      filters.add(new TopicFilter(List.of(name), List.of()));
      filters.add(new TopicFilter(List.of(), List.of(name)));
      for (LogRange log : logs) {
        TABLES.forEach(table -> all.add(pull(log, new TableName(name, table))));
        all.add(new AckRequest(
            AckMode.NOW, List.of(new AckQuery(name, log.log(), 1, List.of(log))), false, null));
        all.add(
            new OffsetRequest(name, "all", List.of(new OffsetQuery(name, log.log(), List.of()))));
        all.add(new HolderRequest(name, null, false, List.of(log)));
      }
    }
    logs.forEach(log -> all.add(pull(log, null)));
    for (TopicFilter filter : filters) {
      all.add(new CatalogRequest(0, 0, 0, filter));
      all.add(new CatalogRequest(0, 0, CatalogRequest.DIGESTS, filter));
    }
    return all;
  }

  private static PullRequest pull(LogRange range, TableName table) {
    return new PullRequest(List.of(range), SyncMessage.PULL_BYTES, Long.MAX_VALUE, table);
  }
}
