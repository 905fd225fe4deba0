package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backend uses one hub, and the stations use the other. Only the hubs can be dialled. */
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class RequestAcrossHubsTest {
  private static final int NEAR_HUB = 0;
  private static final int FAR_HUB = 1;
  private static final int BACKEND = 2;
  private static final int FIRST_STATION = 3;
  private static final int STATIONS_MAX = 100;
  private static final String TOPIC = "open";

  private ConfiguredNetwork fleet;
  private int addresses;
  private final List<Future<?>> replies = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHundredSimultaneousRequestsReachTheOtherHub(boolean reachesBothHubs) {
    start(STATIONS_MAX, true);
    fleet.net.cut(BACKEND, FAR_HUB, !reachesBothHubs);

    stations().forEach(station -> request(BACKEND, station));

    assertAllAnswered();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void requestsOfAnOpenNetworkTakeTurnsForTheCircuits(boolean reachesBothHubs) {
    start(20, false);
    fleet.net.cut(BACKEND, FAR_HUB, !reachesBothHubs);

    stations().forEach(station -> request(BACKEND, station));

    assertAllAnswered();
  }

  @Test
  void stationsCallABackendWhoseHubTheyCanNotDial() {
    start(20, true);

    stations().forEach(station -> request(station, BACKEND));

    assertAllAnswered();
  }

  @Test
  void aCallerThatReachesBothHubsNeedsNoLinkBetweenThem() {
    start(20, true);
    fleet.net.cut(NEAR_HUB, FAR_HUB, true);
    fleet.run(10 * SECOND);
    fleet.net.cut(BACKEND, FAR_HUB, false);

    stations().forEach(station -> request(BACKEND, station));

    assertAllAnswered();
  }

  @Test
  void aRequestToAnAbsentNodeFailsEarlyAndDialsNoFurtherHub() {
    start(1, true);
    fleet.net.cut(BACKEND, FAR_HUB, false);

    request(BACKEND, FIRST_STATION + 1);
    fleet.run(SECOND);
    Future<List<PeerStatus>> peers = fleet.on(BACKEND, PeerNetwork::peers);
    fleet.run(4 * SECOND);

    assertThat(replies.get(0).cause()).hasMessageContaining("no route was found");
    assertThat(peers.result()).hasSize(1);
  }

  private IntStream stations() {
    return IntStream.range(FIRST_STATION, addresses);
  }

  private void start(int stations, boolean isPrivate) {
    fleet = new ConfiguredNetwork(BACKEND, 1 + stations, isPrivate);
    addresses = FIRST_STATION + stations;
    fleet.net.cut(BACKEND, FAR_HUB, true);
    stations().forEach(station -> fleet.net.cut(station, NEAR_HUB, true));
    for (int address = 0; address < addresses; address++) {
      fleet.start(address);
      fleet.run(address < BACKEND ? SECOND : 10 * MILLI);
    }
    fleet.run(15 * SECOND);
    for (int device = BACKEND; device < addresses; device++) {
      fleet.await(fleet.on(
          device, peers -> peers.handle(TOPIC, call -> Future.succeededFuture(call.body()))));
    }
  }

  private void request(int from, int to) {
    replies.add(fleet.on(
        from,
        peers -> peers.request(
            ConfiguredNetwork.id(to), TOPIC, Buffer.buffer("?"), Duration.ofSeconds(10))));
  }

  private void assertAllAnswered() {
    fleet.run(11 * SECOND);
    assertThat(fleet.world.violation()).isNull();
    assertThat(replies.stream().filter(reply -> !reply.succeeded()).map(Future::cause))
        .isEmpty();
  }
}
