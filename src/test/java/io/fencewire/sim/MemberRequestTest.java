package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.DirectRequestOptions;
import io.fencewire.api.FencewireFailure;
import io.fencewire.api.PeerException;
import io.fencewire.bus.BusAddresses;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.CompositeFuture;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests by member name, and deadlines, between nodes with presets. */
class MemberRequestTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @AutoClose
  private final PresetScenario net = new PresetScenario(true);

  private Future<Buffer> request(PresetHost device) {
    return net.call(net.office, application -> application.requestDoor(device, TIMEOUT));
  }

  @Test
  @Tag("slow")
  void aHundredSimultaneousRequestsSucceedAcrossHubsAndGateways() {
    SimLan lan = new SimLan(net.fleet.net);
    PresetHost gateway = net.add(PresetHost.Kind.GATEWAY, lan);
    List<PresetHost> devices = Stream.of(lan, lan, lan, null, null)
        .map(site -> net.add(PresetHost.Kind.DEVICE, site))
        .toList();
    net.cut(net.office, net.hubs.get(1), true);
    Stream.of(gateway, devices.get(3)).forEach(host -> net.cut(host, net.hubs.get(0), true));
    net.start();
    net.run(300);
    Future<CompositeFuture> all = net.call(
        net.office,
        application -> Future.join(IntStream.range(0, 100)
            .mapToObj(i -> application.requestDoor(devices.get(i % devices.size()), TIMEOUT))
            .toList()));
    assertThat(all.cause()).isNull();
  }

  @Test
  @Tag("slow")
  void aThousandSimultaneousLookupsWaitForEachOther() {
    List<PresetHost> devices =
        Stream.generate(() -> net.add(PresetHost.Kind.DEVICE, null)).limit(5).toList();
    net.start();
    Future<CompositeFuture> all = net.call(
        net.office,
        application -> Future.join(IntStream.range(0, 1_000)
            .mapToObj(i ->
                application.requestDoor(devices.get(i % devices.size()), Duration.ofSeconds(20)))
            .toList()));
    assertThat(all.cause()).isNull();
  }

  @Test
  void aRefusalAtAHandlersLimitNamesTheMemberTheTopicAndTheLimit() {
    net.office.handlesRequests = false;
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    net.call(
        net.office,
        application -> application.peers.handle(
            PresetOwner.OFFICE_TOPIC, 2, request -> Promise.<Buffer>promise().future()));

    Future<CompositeFuture> all = net.call(
        device,
        application -> Future.all(IntStream.range(0, 3)
            .mapToObj(i -> application.peers.requestMember(
                "office", PresetOwner.OFFICE_TOPIC, Buffer.buffer()))
            .toList()));

    assertThat(all.cause())
        .hasMessageContainingAll(
            "BUSY", "member 'office'", "'stock'", "limit of 2 concurrent requests", "retry later");
  }

  @Test
  void aRequestToADeadDeviceFailsAtOnceAndSaysWhy() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    assertThat(request(device).cause()).isNull();
    device.stop(() -> {});
    net.run(5);
    long before = net.world.now();
    Throwable failure = request(device).cause();
    assertThat(net.world.now() - before).isLessThanOrEqualTo(500 * MILLI);
    assertThat(failure)
        .isInstanceOf(PeerException.class)
        .hasMessageContaining("no hub has a route")
        .hasMessageContaining("stopped in order");
    assertThat(FencewireFailure.of(failure).isRetrySafe()).isTrue();
    assertThat(net.call(
                net.office,
                application -> application.peers.requestMember(
                    "nobody", PresetOwner.DEVICE_TOPIC, Buffer.buffer()))
            .cause())
        .hasMessageContaining("no member of that name");
  }

  @Test
  void requestsFollowAReplacementWithinAMinuteAndTwoLiveNodesAreAmbiguous() {
    PresetHost old = net.add(PresetHost.Kind.DEVICE, null);
    PresetHost twin = net.layout.addHidden(PresetHost.Kind.DEVICE, old.member, null);
    net.layout.configureAll(List.of(twin));
    Objects.requireNonNull(net.fleet.owner).giveInvitation(twin);
    net.fleet.hosts.stream().filter(host -> !host.equals(twin)).forEach(PresetHost::start);
    net.run(30);
    assertThat(request(old).cause()).isNull();
    old.kill(true);
    twin.start();
    net.expectWithin(60, "the replacement answers", () -> request(twin).succeeded());
    old.start();
    net.run(60);
    assertThat(request(twin).cause()).hasMessageContaining("ambiguous");
  }

  @Test
  void aHubNamesNoNodeThatMayNotHandleTheTopic() {
    net.start();
    assertThat(net.call(
                net.office,
                application -> application.peers.requestMember(
                    "instance", PresetOwner.DEVICE_TOPIC, Buffer.buffer()))
            .cause())
        .hasMessageContaining("may not handle on 'doors'");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void withStalledLinksQueuedHandlersAndWrongClocksNoHandlerStartsAfterItsDeadline(
      boolean hasDeadline) {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.office.handlesRequests = false;
    net.start();
    device.skewClock(-20 * 365 * 86_400_000L);
    net.office.skewClock(30 * 365 * 86_400_000L);
    List<Long> left = new ArrayList<>();
    net.call(
        net.office,
        application -> application.peers.handle(PresetOwner.OFFICE_TOPIC, 4, request -> {
          left.add(request.body().getLong(0) - net.world.now());
          return application.vertx().timer(left.size() % 7 == 0 ? 600 : 20).map(Buffer.buffer());
        }));
    DirectRequestOptions options =
        new DirectRequestOptions().setTimeout(Duration.ofMillis(500)).setDeadline(hasDeadline);
    for (int sent = 0; left.size() < 1_000 && sent < 20_000; sent++) {
      device.onApplication(application -> application
          .peers
          .requestMember(
              "office",
              PresetOwner.OFFICE_TOPIC,
              Buffer.buffer().appendLong(net.world.now() + 500 * MILLI),
              options)
          .otherwiseEmpty());
      if (sent % 100 == 50) {
        (sent % 200 == 50 ? net.office : net.hubs.get(sent / 200 % 2)).freeze(2 * SECOND);
      }
      net.world.runUntil(net.world.now() + (sent % 10 == 0 ? 400 : 5) * MILLI);
    }
    assertThat(left).hasSizeGreaterThanOrEqualTo(1_000);
    assertThat(left.stream().anyMatch(nanos -> nanos <= 0))
        .as("a handler has started late")
        .isEqualTo(!hasDeadline);
  }

  @Test
  void aHubNamesNoNodeForAnInternalTopic() {
    PresetHost device = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    JsonObject query =
        JsonObject.of("do", "locate", "member", "office", "topic", TopicMessage.OF_NODES + "reach");
    JsonObject reply = net.call(
            device,
            application -> application
                .vertx()
                .eventBus()
                .<JsonObject>request(new BusAddresses(device.toString()).devices(), query))
        .result()
        .body();
    assertThat(reply.getString("error")).contains("internal topic");
  }
}
