package io.fencewire.service.blob;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which files a full store evicts for a new one, and how many entries a consumer group gets. */
class SharePolicyTest {
  private static final long NOW = 1_000_000;
  private static final PeerId AUTHOR = peer(1);

  private final StoreUsage usage = new StoreUsage();
  private final List<BlobEntry> stored = new ArrayList<>();

  private static PeerId peer(int seed) {
    return PeerId.of(Sha256.of(new byte[] {(byte) seed}));
  }

  private BlobId nextId(String topic, PeerId author, long size) {
    return new BlobId(
        topic, author, size, Bytes.wrap(Sha256.of(new byte[] {(byte) stored.size()})));
  }

  /** Each file is newer than those before it. */
  private BlobEntry add(BlobId id, boolean isWanted) {
    BlobEntry entry = new BlobEntry(id);
    entry.name = id.topic() + (usage.of(id.topic()).entries() + 1);
    entry.timeMillis = stored.size();
    entry.content = BlobEntry.Content.COMPLETE;
    entry.isWanted = isWanted;
    usage.update(entry, true);
    stored.add(entry);
    return entry;
  }

  /** Adds kept files of 100 bytes. */
  private List<BlobEntry> keep(String topic, PeerId author, int count) {
    return Stream.generate(() -> add(nextId(topic, author, 100), true))
        .limit(count)
        .toList();
  }

  private List<BlobEntry> keep(String topic, int count) {
    return keep(topic, AUTHOR, count);
  }

  /** The names of what goes for a new file if the store is full now; null if the file is refused. */
  private @Nullable List<String> victimsFor(String topic, long size) {
    List<BlobEntry> victims = BlobRetentionPolicy.victims(
        stored,
        size,
        new SharePolicy(usage, stored, usage.total().usedBytes(), topic, size),
        entry -> !entry.isWanted,
        NOW);
    return victims == null ? null : victims.stream().map(entry -> entry.name).toList();
  }

  @Test
  void cachedContentGoesFirstThenATopicAboveItsShareAndThenTheOwnTopic() {
    keep("firmware", 3);
    keep("logs", 1);
    keep("video", 4);
    add(nextId("maps", AUTHOR, 100), false);

    assertThat(victimsFor("logs", 100)).containsExactly("maps1");
    assertThat(victimsFor("logs", 200)).containsExactly("maps1", "video1");
    assertThat(victimsFor("logs", 300)).containsExactlyInAnyOrder("maps1", "video1", "logs1");
  }

  @Test
  void aBusyTopicEvictsItsOwnOldestFilesAndNoOlderOneOfATopicWithinItsShare() {
    keep("firmware", 5);
    keep("logs", 5);

    assertThat(victimsFor("logs", 200)).containsExactly("logs1", "logs2");
  }

  @Test
  void aTopicLosesFilesOnlyUntilItIsWithinItsShare() {
    keep("firmware", 6);
    keep("logs", 4);

    assertThat(victimsFor("logs", 300)).containsExactly("firmware1", "logs1", "logs2");
  }

  @Test
  void aFullStoreTakesTheFileOfANewTopic() {
    keep("firmware", 3);
    keep("logs", 6);

    assertThat(victimsFor("video", 200)).containsExactly("logs1", "logs2");
  }

  @Test
  void aSingleFileMayTakeHalfOfTheStoreAndNoMore() {
    keep("firmware", 4);
    keep("logs", 4);

    assertThat(victimsFor("video", 400))
        .containsExactly("firmware1", "firmware2", "logs1", "logs2");
    assertThat(victimsFor("video", 401)).isNull();
  }

  @Test
  void aSmallFileEvictsAnOldOneOfItsTopicAndNotTheOnlyLargeFileOfAnother() {
    keep("logs", 1);
    keep("metrics", 2);
    keep("traces", 2);
    add(nextId("firmware", AUTHOR, 400), true);

    assertThat(victimsFor("logs", 100)).containsExactly("logs1");
  }

  @Test
  void aTopicWithOnlyCachedContentHasNoShare() {
    keep("firmware", 5);
    keep("logs", 4);
    add(nextId("maps", AUTHOR, 100), false);

    assertThat(victimsFor("logs", 200)).containsExactly("maps1", "logs1");
  }

  @Test
  void aLateDeliveryIsNotTheFirstToGo() {
    keep("logs", 3).get(0).deliveredMillis = 50;

    assertThat(victimsFor("logs", 100)).containsExactly("logs2");
  }
}
