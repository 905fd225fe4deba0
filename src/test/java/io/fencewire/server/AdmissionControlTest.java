package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.ServerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who gets as far as a handshake. */
class AdmissionControlTest {
  private static final ListenAddress HOME = new ListenAddress("127.0.0.1", 4130);
  private static final ListenAddress FAR = new ListenAddress("192.0.2.1", 50_000);

  private final AdmissionControl admission = new AdmissionControl(
      ServerOptions.at(HOME),
      new ConnectionTable(new ServerId(0, 1)),
      new SiblingConnections(1, new LocalPauseDetector(0), new ServerCounters()),
      0);

  @Test
  void theEleventhAttemptWithinTenSecondsIsRefusedAndALaterOneIsNot() {
    for (int i = 0; i < 10; i++) {
      assertThat(admission.atAccept(FAR, i)).isNull();
    }
    assertThat(admission.atAccept(FAR, 10)).isEqualTo(CloseReason.TOO_MANY_ATTEMPTS);
    assertThat(admission.atAccept(new ListenAddress("192.0.2.2", 1), 10)).isNull();

    assertThat(admission.atAccept(FAR, Duration.ofSeconds(10).toNanos())).isNull();
  }

  /** A team behind one router, or many processes on one machine, that are slow to begin. */
  @Test
  void manyMayCallFromOneAddressAtOnceAsSoonAsOneIsProven() {
    ToyNetwork network = new ToyNetwork();
    ToyServer called = new ToyServer(network, 1);
    List<ServerConnection> calls = new ArrayList<>();
    for (int number = 2; number <= 31; number++) {
      ToyServer caller = new ToyServer(network, number);
      caller.ip = FAR.ip();
      calls.add(caller.dial(called));
      called.busy = true; // none but the first is proven yet
    }
    assertThat(called.refused).isEmpty();
    assertThat(called.server().table().pending()).isEqualTo(29);

    calls.subList(1, 4).forEach(call -> call.socket().close());
    network.settle();
    ToyServer late = new ToyServer(network, 32);
    late.ip = FAR.ip();
    late.dial(called);
    assertThat(called.refused).as("three have failed, and one was proven").hasSize(1);
  }

  @Test
  void anAttemptIsGivenBackOnceItsPeerIsProvenUpToTenTimesAsMany() {
    for (int i = 0; i < 100; i++) {
      assertThat(admission.atAccept(FAR, i)).as("peer %d", i).isNull();
      admission.proven(FAR, i, i);
    }
    assertThat(admission.atAccept(FAR, 100)).isEqualTo(CloseReason.TOO_MANY_ATTEMPTS);
  }

  @Test
  void anIpv4AddressInIpv6ClothesIsTheSameAddress() {
    for (int i = 0; i < 10; i++) {
      admission.atAccept(FAR, 0);
    }
    assertThat(admission.atAccept(new ListenAddress("::ffff:192.0.2.1", 7), 0))
        .isEqualTo(CloseReason.TOO_MANY_ATTEMPTS);
  }

  /** Several nodes of one machine, and strangers behind a proxy on it, all come from there. */
  @Test
  void loopbackMayTryAsOftenAsItLikes() {
    for (int i = 0; i < 100; i++) {
      assertThat(admission.atAccept(HOME, 0)).isNull();
    }
  }

  @Test
  void theAddressesRememberedAreBounded() {
    for (int i = 0; i < 10; i++) {
      admission.atAccept(FAR, 0);
    }
    for (int i = 0; i < AdmissionControl.REMEMBERED_MAX; i++) {
      admission.atAccept(new ListenAddress("10.0." + i / 250 + "." + i % 250, 1), 0);
    }
    assertThat(admission.atAccept(FAR, 0)).as("forgotten, as the oldest").isNull();
  }
}
