package io.fencewire.storage.journal;

import static io.fencewire.storage.journal.StoreFixture.log;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.common.RangeSet;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Logs 2 and 3 share the segments of a refusing rule. Nothing of log 3 is read. */
class BacklogSweeperTest {
  private static final RetentionRule RULE = new RetentionRule(
      "topic 1", 1 << 20, null, new Backpressure(List.of(), Backpressure.NO_SHARE));

  private StoreFixture store;

  @BeforeEach
  void fill() throws IOException {
    store = new StoreFixture(8 << 20);
    store.restart(RULE);
    for (long round = 1; round <= 10; round++) {
      store.live(3, round, round, retentionClass());
      store.live(2, 20 * round - 19, 20 * round, retentionClass());
    }
    store.restart();
  }

  @Test
  void aFileCopyThatBeganBeforeACompactionHasTheBacklog() throws IOException {
    List<String> listed = List.copyOf(store.disk.names());
    freeBefore(201);
    ForgetfulDisk backup = new ForgetfulDisk();
    for (String name : listed) {
      if (store.disk.has(name)) {
        backup.write(name, store.disk.readAll(name));
      }
    }
    store.open(backup, RULE);

    assertThat(store.numbers(3)).hasSize(10);
    assertThat(store.numbers(2)).isEmpty();
  }

  @Test
  void theFloorCoversNoUnreadMessage() throws IOException {
    freeBefore(41);

    assertThat(store.numbers(2)).hasSize(160).startsWith(41L);
    assertThat(store.journal.floorOf(log(2))).isEqualTo(new LogFloor(40, 80));
  }

  @Test
  void aCompactionKeepsTheEndOfAFreedLog() throws IOException {
    freeBefore(201);
    store.cutPower();

    assertThat(store.numbers(3)).hasSize(10);
    assertThat(Objects.requireNonNull(store.journal.end(log(2))).batch().number())
        .isEqualTo(200);
  }

  @Test
  void aCompactionOnAFullDiskIsRepeated() throws IOException {
    store.disk.leave(0);
    freeBefore(201);
    store.disk.leave(Long.MAX_VALUE);
    freeBefore(201);

    assertThat(store.numbers(3)).hasSize(10);
    assertThat(store.journal.bytes(retentionClass())).isLessThan(20_000);
  }

  private void freeBefore(long batch) throws IOException {
    LogBacklog unread = new LogBacklog(
        List.of(new Position(log(2), batch, 2 * batch - 1)),
        new RangeSet(),
        new RangeSet(),
        new RangeSet());
    store.journal.free(retentionClass(), Map.of(log(2), unread), 0);
  }

  private RetentionClass retentionClass() {
    return Objects.requireNonNull(store.journal.options().rules().retentionClass("topic 1"));
  }
}
