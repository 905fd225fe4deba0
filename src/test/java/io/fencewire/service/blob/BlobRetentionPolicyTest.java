package io.fencewire.service.blob;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.blob.BlobRetentionPolicy.Claim;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Who may evict what. */
class BlobRetentionPolicyTest {
  private static final long NOW = 1_000_000;

  private static BlobEntry copy(long timeMillis, long size) {
    BlobEntry entry = new BlobEntry(
        new BlobId("logs", PeerId.of(new byte[PeerId.SIZE]), size, Bytes.wrap(new byte[32])));
    entry.timeMillis = timeMillis;
    entry.content = BlobEntry.Content.COMPLETE;
    entry.isWanted = true;
    return entry;
  }

  @Test
  void anUploadAtAGatewayGoesLastAndNeverForADownload() {
    BlobEntry held = copy(1, 10);
    held.isHeld = true;
    BlobEntry newer = copy(2, 10);

    assertThat(victims(List.of(held, newer), 10)).containsExactly(newer);
    assertThat(BlobRetentionPolicy.mayEvict(held, newer, Claim.DEVICE, NOW)).isFalse();
    assertThat(BlobRetentionPolicy.mayEvict(newer, held, Claim.DEVICE, NOW)).isTrue();
  }

  @Test
  void aStrangerEvictsNoCopyOfATopicThatTheNodeUses() {
    BlobEntry foreign = copy(2, 10);
    foreign.isForeign = true;

    assertThat(BlobRetentionPolicy.mayEvict(copy(1, 10), foreign, Claim.COPY, NOW))
        .isFalse();
    assertThat(BlobRetentionPolicy.mayEvict(copy(1, 10), foreign, Claim.CACHE, NOW))
        .isFalse();
  }

  @Test
  void oldHistoryEvictsNothingNewerUnlessItsTimeIsWrong() {
    assertThat(BlobRetentionPolicy.mayEvict(copy(2, 10), copy(1, 10), Claim.BACKGROUND, NOW))
        .isFalse();
    assertThat(BlobRetentionPolicy.mayEvict(copy(NOW + 1, 10), copy(1, 10), Claim.BACKGROUND, NOW))
        .isTrue();
  }

  @Test
  void aHundredthOfManySmallFilesGoesAtOnceButNoLargeOne() {
    List<BlobEntry> all = new ArrayList<>(
        IntStream.range(0, 1_000).mapToObj(time -> copy(2L * time, 10)).toList());
    assertThat(victims(all, 1)).isEqualTo(all.subList(0, 10));

    all.add(copy(3, 1_000));
    assertThat(victims(all, 1)).isEqualTo(all.subList(0, 2));
    assertThat(victims(all, 11_001)).isNull();
  }

  @Test
  void whatWasStoredWhileTheClockWasAheadGoesFirst() {
    BlobEntry ahead = copy(NOW + 86_400_000, 10);
    BlobEntry old = copy(1, 10);
    BlobEntry justNow = copy(NOW + 2_000, 10);

    assertThat(BlobRetentionPolicy.inEvictionOrder(List.of(justNow, old, ahead), NOW))
        .containsExactly(ahead, old, justNow);
  }

  private static List<BlobEntry> victims(List<BlobEntry> all, long bytes) {
    return BlobRetentionPolicy.victims(
        all,
        bytes,
        new SharePolicy(new StoreUsage(), all, 0, all.get(0).id.topic(), bytes),
        entry -> true,
        NOW);
  }
}
