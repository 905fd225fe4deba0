package io.fencewire.service.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.bus.message.SyncMessage.UnmirroredTopics;
import io.fencewire.peer.Service;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The name of an edge node's service. */
class EdgeOfferTest {
  @Test
  void itHasTheStartOfEachTopicsHash() {
    EdgeOffer offer =
        EdgeOffer.of(new UnmirroredTopics(List.of("123456789"), List.of())).withRevision(26);

    assertThat(offer.service().topic()).isEqualTo(FindProviders.EDGE + "15e2::0000001a");
    assertThat(EdgeOffer.parse(offer.service())).isEqualTo(offer);
    assertThat(EdgeOffer.matches(offer.own(), Set.of("15e2"))).isTrue();
    assertThat(EdgeOffer.matches(offer.others(), Set.of("15e2"))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 21, 1_000})
  void anyNumberOfTopicsFitsTheNameAndIsFound(int count) {
    List<String> topics = IntStream.range(0, count).mapToObj(i -> "t" + i).toList();
    EdgeOffer offer = EdgeOffer.of(new UnmirroredTopics(topics, topics)).withRevision(-1);

    assertThat(offer.service().topic()).hasSizeLessThan(256);
    assertThat(topics).allMatch(one -> EdgeOffer.matches(offer.own(), Set.of(EdgeOffer.hash(one))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "a:b", "a:b:c:d"})
  void aMalformedNameIsNoOffer(String rest) {
    assertThat(EdgeOffer.parse(new Service(FindProviders.EDGE + rest, false))).isNull();
  }
}
