package io.fencewire.server.flight;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.server.flight.FlightEvent.Began;
import io.fencewire.server.flight.FlightEvent.Connected;
import io.fencewire.server.flight.FlightEvent.Order;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What is kept, in which order, and what is forgotten. */
class FlightRecorderTest {
  private static final Began BEGAN =
      new Began(Direction.INBOUND, new ListenAddress("127.0.0.1", 1));

  private final FlightRecorder recorder = new FlightRecorder(3);

  @Test
  void eachLaneForgetsItsOldestAndNoOther() {
    live(new Connected());
    for (int i = 0; i < 10; i++) {
      live(Recorded.send(1, Outcome.WRITTEN));
      recorder.note(i, 5, null, null, BEGAN);
    }
    live(new Connected());

    assertThat(recorder.entries())
        .extracting(FlightEntry::number)
        .containsExactly(1L, 16L, 17L, 18L, 19L, 20L, 21L, 22L);
    assertThat(recorder.size()).isEqualTo(8);
    assertThat(recorder.dropped())
        .isEqualTo(Map.of(
            FlightCategory.APPROACH, 7L, FlightCategory.LIFE, 0L, FlightCategory.TRAFFIC, 7L));
  }

  @Test
  void aCommandThatClosesIsPartOfALifeUnlessItWasRefused() {
    List<FlightEvent> notes = List.of(
        Recorded.command(Order.CLOSE, 1, Lease.NONE, 5, Outcome.WRITTEN),
        Recorded.command(Order.YIELD, 1, Lease.NONE, 5, Outcome.WRITTEN),
        Recorded.command(Order.CLOSE, 1, Lease.NONE, 5, Outcome.STALE));
    notes.forEach(this::live);

    assertThat(recorder.entries())
        .extracting(FlightEntry::category)
        .containsExactly(FlightCategory.LIFE, FlightCategory.LIFE, FlightCategory.TRAFFIC);
  }

  private void live(FlightEvent note) {
    recorder.note(7, 1, Recorded.token(1), Recorded.PEER, note);
  }
}
