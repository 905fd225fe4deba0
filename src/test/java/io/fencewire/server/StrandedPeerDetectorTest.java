package io.fencewire.server;

import static io.fencewire.server.StrandedPeerDetector.MEMORY_NANOS;
import static io.fencewire.server.StrandedPeerDetector.RETRY_NANOS;
import static io.fencewire.server.StrandedPeerDetector.WARNING_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class StrandedPeerDetectorTest {
  private final StrandedPeerDetector peers = new StrandedPeerDetector();

  private static PeerId peer(int number) {
    return PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(number).array());
  }

  @Test
  void aReferredPeerIsStrandedOnlyIfItComesBack() {
    assertThat(peers.refused(peer(1), true, 0)).isZero();
    assertThat(peers.refused(peer(2), true, 0)).isZero();
    assertThat(peers.refused(peer(1), true, RETRY_NANOS - 1)).isZero();
    assertThat(peers.refused(peer(1), true, RETRY_NANOS)).isOne();
    assertThat(peers.refused(peer(2), true, MEMORY_NANOS + 1)).isZero();
  }

  @Test
  void oneWarningAMinuteCountsEachPeerOnce() {
    assertThat(peers.refused(peer(0), false, 0)).isOne();
    for (int i = 0; i < 100; i++) {
      assertThat(peers.refused(peer(i % 10), false, i)).isZero();
    }
    assertThat(peers.refused(peer(0), false, WARNING_NANOS)).isEqualTo(10);
  }
}
