package io.fencewire.server.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestSlotsTest {
  private static int fill(RequestSlots slots, String topic, int size) {
    int count = 0;
    for (; slots.maySend(topic, size); count++) {
      slots.acquire(topic, size);
    }
    return count;
  }

  @Test
  void aLoneTopicGetsMostSlotsBesideAnInternalRequest() {
    RequestSlots slots = new RequestSlots();
    slots.acquire(GroupMessage.TOPIC, 100);

    assertThat(fill(slots, "slow", 100)).isEqualTo(64);
  }

  @ParameterizedTest
  @CsvSource({"25, 100", "14, 131072"})
  void slowTopicsLeaveRoomForAnotherAndNoneTakesTheInternalSlots(int topics, int size) {
    RequestSlots slots = new RequestSlots();
    IntStream.range(0, topics).forEach(n -> fill(slots, "slow" + n, size));
    assertThat(slots.maySend("quick", size)).isTrue();

    IntStream.range(0, 200).forEach(n -> fill(slots, "slow" + n, size));
    assertThat(slots.maySend(GroupMessage.TOPIC, WireLimits.PRIVATE_BODY_MAX)).isTrue();
  }

  @Test
  void theResponderAcceptsInAnyOrderWhatTheCallerSends() {
    for (int seed = 0; seed < 50; seed++) {
      Random random = new Random(seed);
      RequestSlots caller = new RequestSlots();
      List<Map.Entry<String, Integer>> sent = new ArrayList<>();
      for (int n = 0; n < 1_000; n++) {
        String topic =
            (random.nextBoolean() ? "" : TopicMessage.OF_NODES) + random.nextInt(1 + seed);
        int size = random.nextInt(WireLimits.PRIVATE_BODY_MAX >> (seed % 8));
        if (caller.maySend(topic, size)) {
          caller.acquire(topic, size);
          sent.add(Map.entry(topic, size));
        }
      }
      Collections.shuffle(sent, random);
      RequestSlots responder = new RequestSlots();
      for (Map.Entry<String, Integer> one : sent) {
        assertThat(responder.mayAccept(one.getKey(), one.getValue()))
            .as("seed %d", seed)
            .isTrue();
        responder.acquire(one.getKey(), one.getValue());
      }
    }
  }
}
