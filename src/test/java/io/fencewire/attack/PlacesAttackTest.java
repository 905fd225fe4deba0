package io.fencewire.attack;

import static io.fencewire.attack.Row.address;
import static io.fencewire.attack.Row.expect;
import static io.fencewire.attack.Row.pause;
import static io.fencewire.attack.Row.size;

import io.fencewire.OwnThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Strangers who want the places of others. Each loopback address counts as a machine of its own.
 */
@Tag("attack")
@ExtendWith(Table.class)
class PlacesAttackTest {
  private static final int HONEST = 20;
  private static final int TRUSTED = 3;
  private static final String TRUSTED_HOME = "127.88.0.";

  private final List<Key> trusted = new ArrayList<>();
  private final List<Stranger> guests = new ArrayList<>();

  @Test
  void aStrangerWithOneAddressKeepsNobodyOut() {
    Row row = Row.of("P1", "one address calls 10 times a second, with a new identity each time");
    besiege(row, 1);
  }

  @Test
  void aStrangerWithAHundredAddressesTakesNoPlaceThatTheNodeHasChosen() {
    Row row = Row.of("P2", "the same from 100 addresses in turn");
    besiege(row, 100);
  }

  private void besiege(Row row, int addresses) {
    StringBuilder all = new StringBuilder("peers.trusted=");
    for (int i = 0; i < TRUSTED; i++) {
      trusted.add(Key.draw());
      all.append(i == 0 ? "" : ",").append(trusted.get(i).text());
      all.append('@').append(TRUSTED_HOME).append(i + 1).append(":1");
    }
    row.with(all.toString()).attack(node -> {
      Stranger dialled = dialled(node);
      long end = System.nanoTime() + Duration.ofSeconds(size(20, 60)).toNanos();
      int tried = 0;
      List<Stranger> honest = new ArrayList<>();
      List<Stranger> known = new ArrayList<>();
      for (int call = 0; tried < HONEST || System.nanoTime() - end < 0; call++) {
        comeIn(node, Key.draw(), address(call % addresses), guests);
        row.tried(1);
        if (call > 50 && call % 5 == 0 && tried < HONEST) {
          comeIn(node, Key.draw(), address(500 + tried++), honest);
        }
        if (call > 50 && call % 20 == 0 && known.size() < TRUSTED) {
          int which = known.size();
          boolean in = comeIn(node, trusted.get(which), TRUSTED_HOME + (which + 1), known);
          expect(in, "a trusted peer was refused");
        }
        pause(100);
      }
      int stayed = 0;
      for (Stranger one : honest) {
        stayed += one.isHeard() ? 1 : 0;
      }
      row.note("%d of %d honest peers got in, %d stayed", honest.size(), HONEST, stayed);
      expect(honest.size() >= HONEST * 0.95, "only %d honest peers got in", honest.size());
      expect(addresses > 1 || stayed >= HONEST * 0.95, "only %d honest peers stayed", stayed);
      expect(known.size() == TRUSTED, "only %d trusted peers have come", known.size());
      for (Stranger one : known) {
        expect(one.isHeard(), "a trusted peer has lost its place");
      }
      expect(dialled.isHeard(), "a peer that the node has dialled has lost its place");
    });
  }

  /** Whether it got a place, at its first try. */
  private static boolean comeIn(Node node, Key key, String from, List<Stranger> all)
      throws IOException {
    try {
      Stranger stranger = Stranger.call(node, key, from);
      if (stranger.shakeHands() == Stranger.ACCEPTED) {
        all.add(stranger);
        return true;
      }
      stranger.close();
      return false;
    } catch (SocketException | SSLException cutOff) {
      return false;
    }
  }

  private static Stranger dialled(Node node) throws IOException {
    InetAddress home = InetAddress.getByName("127.87.0.1");
    try (ServerSocket listener = new ServerSocket(0, 5, home)) {
      String address = "127.87.0.1:" + listener.getLocalPort();
      CompletableFuture<Integer> answer =
          OwnThread.supply(() -> node.dial(address).statusCode());
      Stranger stranger = Stranger.answer(listener, node, Key.draw());
      stranger.welcome(listener.getLocalPort());
      expect(answer.join() == 200, "a dial ended with %d", answer.join());
      return stranger;
    }
  }

  @Test
  void handshakesThatNeverEndKeepNobodyOut() {
    Row row = Row.of("P3", "12, then 60 addresses that never finish a handshake");
    row.attack(node -> {
      int in = 0;
      int honest = 0;
      for (int addresses : new int[] {12, 60}) {
        try (Lurkers lurkers = new Lurkers(node, 10 * addresses, 0, addresses)) {
          for (int i = 0; i < 39; i++) {
            pause(size(100, 700));
            if (comeIn(node, Key.draw(), address(500 + honest++), guests)) {
              guests.get(in++).close();
            }
          }
          row.tried(lurkers.calls());
        }
      }
      row.note("%d of %d honest calls succeeded", in, honest);
      expect(in >= honest * 0.95, "only %d of %d honest calls succeeded", in, honest);
    });
  }

  @Test
  void nobodyTakesTheAddressOfATrustedPeer() throws IOException {
    InetAddress home = InetAddress.getByName(TRUSTED_HOME + 9);
    Key key = Key.draw();
    int port;
    try (ServerSocket free = new ServerSocket(0, 5, home)) {
      port = free.getLocalPort();
    }
    String address = key.text() + "@" + TRUSTED_HOME + "9:" + port;
    Row row = Row.of("P4", "a neighbour claims the port of a trusted peer that is away")
        .with("peers.trusted=" + address);
    row.attack(node -> {
      Stranger liar = Stranger.call(node, Key.draw(), TRUSTED_HOME + 9);
      expect(liar.shakeHands(port) == Stranger.ACCEPTED, "the neighbour was refused");
      pause(2_000);
      long start = System.nanoTime();
      try (ServerSocket listener = new ServerSocket(port, 5, home)) {
        listener.setSoTimeout(60_000);
        Stranger back = Stranger.answer(listener, node, key);
        back.welcome(port);
        expect(back.isHeard(), "the trusted peer was sent away");
        double seconds = (System.nanoTime() - start) / 1e9;
        row.note("the trusted peer was dialled after %.1f s", seconds);
        // The redial backoff may have reached 16 s. A believed claim would cost 30 s.
        expect(seconds <= 18, "the trusted peer was away for %.1f s more", seconds);
      }
      row.tried(1);
    });
  }
}
