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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestSlotsTest {
  private static int fill(RequestSlots slots, String topic, int size) {
    int count = 0;
    for (; slots.maySend(topic, size); count++) {
      slots.acquire(topic, size);
    }
    return count;
  }

  @ParameterizedTest
  @CsvSource({"5, 56", "6, 64"})
  void aLoneTopicGetsMostSlotsBesideAnInternalRequest(int version, int expected) {
    RequestSlots slots = new RequestSlots(version);
    slots.acquire(GroupMessage.TOPIC, 100);

    assertThat(fill(slots, "slow", 100)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"5, 4, 100", "5, 1, 131072", "6, 25, 100", "6, 14, 131072"})
  void slowTopicsLeaveRoomForAnotherAndNoneTakesTheInternalSlots(
      int version, int topics, int size) {
    RequestSlots slots = new RequestSlots(version);
    IntStream.range(0, topics).forEach(n -> fill(slots, "slow" + n, size));
    assertThat(slots.maySend("quick", size)).isTrue();

    IntStream.range(0, 200).forEach(n -> fill(slots, "slow" + n, size));
    assertThat(slots.maySend(GroupMessage.TOPIC, WireLimits.PRIVATE_BODY_MAX)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void theResponderAcceptsInAnyOrderWhatTheCallerSends(int version) {
    for (int seed = 0; seed < 50; seed++) {
      Random random = new Random(seed);
      RequestSlots caller = new RequestSlots(version);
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
      RequestSlots responder = new RequestSlots(version);
      for (Map.Entry<String, Integer> one : sent) {
        assertThat(responder.mayAccept(one.getKey(), one.getValue()))
            .as("seed %d", seed)
            .isTrue();
        responder.acquire(one.getKey(), one.getValue());
      }
      if (version == 5) {
        assertThat(sent).hasSizeLessThanOrEqualTo(64);
        assertThat(sent.stream().mapToInt(Map.Entry::getValue).sum()).isLessThanOrEqualTo(1 << 20);
      }
    }
  }
}
