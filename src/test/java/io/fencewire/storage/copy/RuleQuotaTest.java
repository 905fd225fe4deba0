package io.fencewire.storage.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.BacklogSize;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What authors whose backlog never shrinks leave of a rule. */
class RuleQuotaTest {
  private static final long SEGMENT = 16 << 20;
  private static final long KEEP = 16 * SEGMENT;
  private static final long BATCH = 10_000;

  private static RuleQuota quota(boolean keepsAuthorReserve) {
    RuleQuota quota = new RuleQuota(KEEP, SEGMENT, KEEP / 2, keepsAuthorReserve);
    quota.measured(new BacklogSize(Map.of(), 0, false, false));
    return quota;
  }

  private static PeerId author(int number) {
    return PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(number).array());
  }

  /** Returns how many batches the author could add. */
  private static int fill(RuleQuota quota, int number) {
    int count = 0;
    for (; quota.fits(quota.backlogBytes(), author(number), BATCH); count++) {
      quota.add(author(number), BATCH);
    }
    return count;
  }

  @Test
  void manyOfThemLeaveAGroupAnOpenSegmentForTheNextAuthor() {
    RuleQuota quota = quota(true);
    assertThat(fill(quota, 0)).isEqualTo(KEEP / 2 / BATCH);
    for (int number = 1; number < 500; number++) {
      assertThat(fill(quota, number)).as("author %d", number).isGreaterThan(number < 30 ? 1 : 0);
    }
    assertThat(quota.percent()).isEqualTo(100);
    assertThat(quota.fits(quota.backlogBytes() + SEGMENT, author(500), BATCH)).isTrue();
  }

  @Test
  void handledMessagesThatCannotBeFreedCountAgainstALargeBacklogOnly() {
    RuleQuota quota = quota(true);
    quota.add(author(0), 4 * SEGMENT);
    assertThat(quota.fits(quota.targetBytes() + 1, author(0), BATCH)).isTrue();
    quota.add(author(1), 4 * SEGMENT);
    quota.add(author(2), BATCH);
    assertThat(quota.fits(quota.targetBytes(), author(0), BATCH)).isTrue();
    assertThat(quota.fits(quota.targetBytes() + 1, author(0), BATCH)).isFalse();
    assertThat(quota.fits(quota.targetBytes() + 1, author(2), BATCH)).isTrue();
  }

  @Test
  void twoOfThemMayFillAConfiguredRule() {
    RuleQuota quota = quota(false);
    fill(quota, 0);
    fill(quota, 1);
    assertThat(fill(quota, 2)).isZero();
  }
}
