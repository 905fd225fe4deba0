package io.fencewire.service.blob;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.GroupRule;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryQuotaTest {

  private static final PeerId AUTHOR = peer(1);

  /** The group of the orders has a fifth of the directory, and so 20 of the 100 entries. */
  private static final JournalOptions STORAGE = JournalOptions.NONE
      .keeping(100 << 20)
      .withFileCount(100)
      .with(StorageRules.NONE.retainingAll(List.of(new GroupRule(
          new RetentionRule(
              "groups/billing",
              20 << 20,
              null,
              new Backpressure(
                  List.of(new Backpressure.AwaitedReader("billing", "")), 10 << 20, false)),
          List.of("orders")))));

  private final EntryQuota quota = new EntryQuota(STORAGE);
  private final List<BlobEntry> all = new ArrayList<>();

  private static PeerId peer(int seed) {
    return PeerId.of(Sha256.of(new byte[] {(byte) seed}));
  }

  private BlobId nextId(String topic, PeerId author) {
    return new BlobId(topic, author, 1 + all.size(), Bytes.wrap(Sha256.of(new byte[0])));
  }

  /** Each file is newer than those before it. */
  private List<BlobEntry> add(String topic, PeerId author, int count, BlobEntry.Content content) {
    for (int left = count; left > 0; left--) {
      BlobEntry entry = new BlobEntry(nextId(topic, author));
      entry.content = content;
      entry.isWanted = true;
      quota.add(entry.id);
      all.add(entry);
    }
    return List.copyOf(all.subList(all.size() - count, all.size()));
  }

  private List<BlobEntry> keep(String topic, int count) {
    return add(topic, AUTHOR, count, BlobEntry.Content.COMPLETE);
  }

  private List<BlobEntry> want(String topic, int count) {
    return add(topic, AUTHOR, count, BlobEntry.Content.NONE);
  }

  @Test
  void oneAuthorGetsHalfOfTheEntriesOfAGroup() {
    keep("logs", 50);
    keep("orders", 9);
    assertThat(quota.refusal(nextId("orders", AUTHOR))).isNull();

    BlobEntry tenth = keep("orders", 1).get(0);
    assertThat(quota.refusal(nextId("orders", AUTHOR))).contains("their share of files.maxCount");
    assertThat(quota.refusal(nextId("orders", peer(2)))).isNull();

    quota.remove(tenth.id);
    assertThat(quota.refusal(nextId("orders", AUTHOR))).isNull();
  }

  @Test
  void aGroupIsHeldToItsShareOfTheEntriesOnceHalfOfAllAreUsed() {
    add("orders", peer(2), 10, BlobEntry.Content.COMPLETE);
    add("orders", peer(3), 10, BlobEntry.Content.COMPLETE);
    keep("logs", 29);
    assertThat(quota.refusal(nextId("orders", AUTHOR))).isNull();

    keep("logs", 1);
    assertThat(quota.refusal(nextId("orders", AUTHOR))).isNotNull();
    assertThat(quota.refusal(nextId("logs", AUTHOR))).isNull();
  }

  @Test
  void theOldestFilesOfTheTopicsAboveTheirShareAreSurplus() {
    keep("firmware", 10);
    List<BlobEntry> logs = keep("logs", 83);

    assertThat(quota.needsTrim(all)).isTrue();
    assertThat(quota.surplus(all, all, entry -> true)).isEqualTo(logs.subList(0, 3));
  }

  @Test
  void entriesWithoutContentMakeWayBeforeOlderStoredFiles() {
    keep("logs", 90);
    List<BlobEntry> absent = want("logs", 10);

    assertThat(quota.surplus(all, all, entry -> false)).isEqualTo(absent.subList(0, 5));
    assertThat(quota.surplus(all, all, entry -> true)).isEmpty();
  }

  @Test
  void entriesWithoutContentBlockNoOtherTopicAlthoughTheirsIsWithinItsShare() {
    keep("logs", 90);
    List<BlobEntry> absent = want("videos", 10);

    assertThat(quota.surplus(all, all, entry -> false)).isEqualTo(absent.subList(0, 5));
  }

  @Test
  void storedFilesMakeWayForNeededOnesThatHaveYetToArrive() {
    List<BlobEntry> logs = keep("logs", 90);
    want("videos", 10);

    assertThat(quota.surplus(all, logs, entry -> true)).isEqualTo(logs.subList(0, 10));
  }

  @Test
  void failingAuthorsTogetherLeaveEntriesOfAGroupForOthers() {
    keep("logs", 50);
    for (int failing = 2; failing <= 3; failing++) {
      while (quota.refusal(nextId("orders", peer(failing))) == null) {
        add("orders", peer(failing), 1, BlobEntry.Content.COMPLETE);
      }
    }

    assertThat(quota.refusal(nextId("orders", AUTHOR))).isNull();
  }
}
