package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The search for nodes that provide a service, on a clock of the test. */
class ProviderSearchTest {
  private final List<String> events = new ArrayList<>();
  private boolean wasSure;
  private long now = Long.MAX_VALUE - 1_000_000; // the clock of the JVM may overflow

  private static PeerId peer(int number) {
    byte[] bytes = new byte[PeerId.SIZE];
    bytes[0] = (byte) number;
    return PeerId.of(bytes);
  }

  private final ProviderSearch.Port port = new ProviderSearch.Port() {
    @Override
    public void ask(PeerId neighbour) {
      events.add("ask " + neighbour.toBytes()[0]);
    }

    @Override
    public void askNetwork(PeerId neighbour) {
      events.add("publish " + neighbour.toBytes()[0]);
    }

    @Override
    public void end(boolean isSure) {
      wasSure = isSure;
      events.add("end");
    }
  };

  private ProviderSearch search(int neighbours, boolean isThorough) {
    List<PeerId> all =
        IntStream.range(0, neighbours).mapToObj(ProviderSearchTest::peer).toList();
    return new ProviderSearch(all, all.stream().limit(2).toList(), isThorough, port, now);
  }

  private void later(ProviderSearch search) {
    now = search.deadline().orElseThrow();
    search.wake(now);
  }

  @Test
  void theNetworkIsNotAskedIfANeighbourProvidesIt() {
    ProviderSearch search = search(3, false);
    search.answered(peer(1), true, now);

    assertThat(events).containsExactly("ask 0", "ask 1", "ask 2", "end");
    assertThat(search.deadline()).isEmpty();
  }

  @Test
  void theNetworkIsAskedAsSoonAsAllNeighboursHaveSaidNo() {
    ProviderSearch search = search(2, false);
    search.answered(peer(0), false, now);
    search.answered(peer(1), false, now);
    assertThat(events).containsExactly("ask 0", "ask 1", "publish 0");
    later(search);

    assertThat(events).endsWith("publish 0", "end");
    assertThat(wasSure).as("the neighbour never confirmed").isFalse();
  }

  @Test
  void whereMoreAreWantedTheNetworkIsAskedAllTheSame() {
    ProviderSearch search = search(1, true);
    search.answered(peer(0), true, now);

    assertThat(events).containsExactly("ask 0", "publish 0");
  }

  @Test
  void eightNeighboursAreAskedAtATime() {
    ProviderSearch search = search(9, false);
    assertThat(events).hasSize(ProviderSearch.CONCURRENCY);
    later(search);

    assertThat(events).hasSize(9);
  }

  @Test
  void anotherNeighbourAsksTheNetworkIfTheFirstRefuses() {
    ProviderSearch search = search(2, false);
    later(search);
    search.refused(now);
    assertThat(events).endsWith("publish 0", "publish 1");
    search.refused(now);

    assertThat(events).endsWith("publish 1", "end");
    assertThat(wasSure).isFalse();
  }

  @Test
  void aNodeWithoutNeighboursFindsNobody() {
    search(0, false);

    assertThat(events).containsExactly("end");
  }

  @Test
  void onASlowLinkTheAnswersOfTheNetworkGetMoreTime() {
    ProviderSearch search = search(1, false);
    later(search);
    long roundTrip = 1_000_000_000L;
    now += roundTrip;
    search.published(now);
    assertThat(search.deadline()).hasValue(now + ProviderSearch.NETWORK_NANOS + 2 * roundTrip);
    later(search);

    assertThat(wasSure).isTrue();
  }

  @Test
  void aNeighbourThatTimesOutHasNotSaidNo() {
    new ProviderSearch(List.of(peer(0)), List.of(), false, port, now).failed(peer(0), now);

    assertThat(events).endsWith("end");
    assertThat(wasSure).isFalse();
  }
}
