package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A stranger that wants all places of a server, for half an hour: it dials once a second, and never
 * leaves. Honest peers come once a minute, each from a network of its own, and leave after a
 * quarter of an hour.
 */
class SiegeTest {
  private static final int MINUTES = Integer.getInteger("siege.minutes", 30);
  private static final int STAY_SECONDS = 900;

  private final Random random = new Random(1);
  private final ToyNetwork network = new ToyNetwork();
  private final List<ToyServer> strangers = new ArrayList<>();
  private final List<Guest> guests = new ArrayList<>();
  private final ToyServer friend = peer("11.1.0.1", AccessRules.ANYONE);
  private final ToyServer server = peer(
      "11.2.0.1",
      new AccessRules(false, false, Map.of(friend.address(), friend.identity().peerId())));
  private int numbers;
  private int cameIn;
  private int stayed;

  /** An honest peer, and the second in which it came. */
  private record Guest(ToyServer peer, ServerConnection connection, int since) {}

  @ParameterizedTest
  @CsvSource({"1, 1", "12, 3", "100, 25", "100, 100"})
  @Tag("slow")
  void whoOwnsManyAddressesKeepsHardlyAnybodyOut(int addresses, int networks) {
    for (int i = 0; i < Math.max(60, addresses); i++) {
      int address = i % addresses;
      strangers.add(stranger("20.%d.0.%d".formatted(address % networks, 1 + address / networks)));
    }
    ServerConnection trusted = friend.dial(server);
    ServerConnection chosen = server.dial(stranger("20.0.0.1"));

    for (int second = 0; second < 60 * MINUTES; second++) {
      network.advance(Duration.ofMillis(500));
      ToyServer stranger = strangers.get(second % strangers.size());
      if (stranger.live().isEmpty()) {
        stranger.dial(server);
      }
      network.advance(Duration.ofMillis(500));
      if (second % 60 == 0) {
        come(second);
      }
      look(second);
    }

    System.out.printf(
        "%d addresses in %d networks: of %d honest peers %d got in, and %d stayed for a minute%n",
        addresses, networks, MINUTES, cameIn, stayed);
    assertThat(cameIn).isGreaterThanOrEqualTo(MINUTES * 95 / 100);
    assertThat(stayed).isGreaterThanOrEqualTo(MINUTES * 90 / 100);
    assertThat(trusted.isHeld()).isTrue();
    assertThat(chosen.isHeld()).isTrue();
  }

  private void come(int second) {
    ToyServer peer = stranger("60.%d.0.1".formatted(guests.size()));
    ServerConnection connection = peer.dial(server);
    cameIn += connection.isHeld() ? 1 : 0;
    guests.add(new Guest(peer, connection, second));
  }

  private void look(int second) {
    for (Guest guest : guests) {
      int stay = second - guest.since;
      if (guest.connection.isHeld() && stay == 59) {
        stayed++;
      }
      if (guest.connection.isHeld() && stay == STAY_SECONDS) {
        MessageSender.Permit permit = guest.peer.permit(guest.connection);
        guest.peer.server().close(permit, CloseReason.REQUESTED, guest.peer.now());
      }
    }
  }

  private ToyServer stranger(String ip) {
    return peer(ip, AccessRules.ANYONE);
  }

  /** No peer says anything here, and none is closed for that. */
  private ToyServer peer(String ip, AccessRules access) {
    int number = ++numbers;
    ServerOptions usual = ServerOptions.at(new ListenAddress("127.0.0.1", 4000 + number));
    ToyServer peer = new ToyServer(
        network,
        number,
        CheapIdentity.draw(random),
        usual.withAccess(access, null).withTime(ServerOptions.Time.SILENCE, Duration.ofDays(1)));
    peer.ip = ip;
    return peer;
  }
}
