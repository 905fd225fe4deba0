package io.fencewire.service.blob;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.blob.BlobSource.Tier;
import io.fencewire.service.blob.SourceRanker.Link;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SourceRankerTest {
  private static final PeerId HUB = peer(2);
  private static final PeerId CALLER = peer(3);
  private static final BlobId ID = new BlobId("firmware", peer(4), 1_000, Bytes.wrap(new byte[32]));
  private static final Link FROM_CALLER = new Link(CALLER, null, false, false);

  private static PeerId peer(int seed) {
    return PeerId.of(Sha256.of(new byte[] {(byte) seed}));
  }

  private static Map<PeerId, Tier> sourcesOfDevice(Link... links) {
    return new SourceRanker(peer(1), true, false, List.of(links), List.of(), Set.of(), List.of())
        .rank(ID, List.of(), List.of());
  }

  @Test
  void aDeviceWithAHubAsksNoFullNodeThatHasDialledItToFetchForIt() {
    assertThat(sourcesOfDevice(new Link(HUB, null, true, false), FROM_CALLER))
        .containsEntry(HUB, Tier.HUB)
        .containsEntry(CALLER, Tier.REPLICA);
  }

  @Test
  void aDeviceWithoutAnUplinkOfItsOwnDoes() {
    assertThat(sourcesOfDevice(FROM_CALLER)).containsEntry(CALLER, Tier.HUB);
  }
}
