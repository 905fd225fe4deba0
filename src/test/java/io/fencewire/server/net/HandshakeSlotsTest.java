package io.fencewire.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.ListenAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which sockets of a crowd are refused at their accept. */
class HandshakeSlotsTest {
  private long millis;
  private final HandshakeSlots slots = new HandshakeSlots(() -> millis * 1_000_000);
  private final FakeServer server = new FakeServer();

  private static final class FakeServer implements HandshakeSlots.Server {
    private int told;

    @Override
    public int capacity() {
      return 3;
    }

    @Override
    public void hasRefusals() {
      told++;
    }
  }

  private HandshakeSlots.@Nullable Slot dial(String ip) {
    return slots.tryTake(new ListenAddress(ip, 50_000));
  }

  /** Takes a slot for each address. The last one waits for the threads. */
  private List<HandshakeSlots.Slot> crowd(String... ips) {
    slots.add(server);
    List<HandshakeSlots.Slot> taken = new ArrayList<>();
    for (String ip : ips) {
      taken.add(Objects.requireNonNull(dial(ip)));
    }
    taken.get(ips.length - 1).setQueued(true);
    return taken;
  }

  @Test
  void aSocketWithTheSameClaimAsTheOthersWaitsForAFreeSlot() {
    List<HandshakeSlots.Slot> taken = crowd("11.1.0.1", "11.2.0.1", "11.3.0.1");

    assertThat(dial("11.4.0.1")).isNull();
    taken.get(0).release();
    taken.get(0).release();
    assertThat(dial("11.4.0.1")).isNotNull();
    assertThat(dial("11.5.0.1")).as("a second release frees nothing").isNull();
  }

  @Test
  void anAddressThatKeepsComingBackAtOnceGoesFirst() {
    assertThat(crowd("11.1.0.1", "11.2.0.1", "11.3.0.1"))
        .noneMatch(HandshakeSlots.Slot::isPreferred);
    for (int i = 0; i < 2; i++, millis += 300) {
      assertThat(dial("11.4.0.1")).isNull();
      assertThat(dial("11.5.0.1")).isNull();
    }

    assertThat(Objects.requireNonNull(dial("11.4.0.1")).isPreferred()).isTrue();
    assertThat(dial("11.5.0.1")).as("only one at a time").isNull();
    millis += 200;
    assertThat(dial("11.5.0.1")).isNotNull();
  }

  @Test
  void neitherAReleasedDeviceNorAFleetBehindOneAddressGoesFirst() {
    crowd("11.1.0.1", "11.2.0.1", "11.3.0.1");

    for (int i = 0; i < 50; i++, millis += 250) {
      assertThat(dial("11.1.0.1")).isNull();
      assertThat(dial("12." + i % 3 + ".0.1")).as("one dial in 750 ms").isNull();
    }
  }

  @Test
  void stalledHandshakesKeepNoSocketOut() {
    crowd("11.1.0.1", "11.2.0.1", "11.3.0.1").get(2).setQueued(false);

    assertThat(dial("11.4.0.1")).isNotNull();
  }

  @Test
  void oneSubnetKeepsNoOtherOut() {
    crowd("11.1.0.1", "11.1.0.2", "11.1.0.3");

    assertThat(dial("11.1.0.4")).isNull();
    assertThat(dial("11.2.0.1")).isNotNull();
  }

  @Test
  void oneAddressKeepsNoOtherOfItsSubnetOut() {
    crowd("11.1.0.1", "11.1.0.1", "11.1.0.1");

    assertThat(dial("11.1.0.1")).isNull();
    assertThat(dial("11.1.0.2")).isNotNull();
  }

  @Test
  void everyRefusalIsReportedOnceAlsoIfAServerStops() {
    crowd("11.1.0.1", "11.2.0.1", "11.3.0.1");
    FakeServer other = new FakeServer();
    dial("11.4.0.1");
    dial("11.5.0.1");
    slots.add(other);
    slots.remove(server);

    assertThat(List.of(server.told, other.told)).containsExactly(1, 1);
    assertThat(slots.takeRefusals())
        .isEqualTo(new HandshakeSlots.Refusals(2, new ListenAddress("11.5.0.1", 50_000)));
    assertThat(slots.takeRefusals()).isNull();
  }
}
