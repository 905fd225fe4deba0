package io.fencewire.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which JVMs of a node have the same broker. */
class BridgeLeaseTest {

  private static String describe(String broker, String machine) {
    return BridgeLease.describe(BrokerAddress.parse(broker), List.of("127.0.0.1", machine));
  }

  @ParameterizedTest
  @CsvSource({
    "broker.example.org, 10.0.0.1, broker.example.org:1883, 10.0.0.2, true",
    "10.0.0.1, 10.0.0.1, 10.0.0.1, 10.0.0.2, true",
    "10.0.0.1, 10.0.0.1, 10.0.0.2, 10.0.0.2, false",
    "127.0.0.1, 10.0.0.1, localhost, 10.0.0.1, true",
    "127.0.0.1:1883, 10.0.0.1, 127.0.0.1:1884, 10.0.0.1, false",
    "127.0.0.1, 10.0.0.1, 127.0.0.1, 10.0.0.2, false",
    "LocalHost, 10.0.0.1, LocalHost, 10.0.0.2, false",
    "[::1], 10.0.0.1, [::1], 10.0.0.2, false"
  })
  void loopbackIsAnotherBrokerOnEachMachine(
      String broker, String machine, String otherBroker, String otherMachine, boolean isShared) {
    assertThat(describe(broker, machine).equals(describe(otherBroker, otherMachine)))
        .isEqualTo(isShared);
  }
}
