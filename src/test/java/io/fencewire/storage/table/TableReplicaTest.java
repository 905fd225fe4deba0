package io.fencewire.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.CursorEvent.FromSnapshot;
import io.fencewire.bus.message.CursorEvent.RangesCovered;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.SyncMessage.Compaction;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.TableRevision;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.table.LastValueMap.Version;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tables that copy from logs and from each other never call a wrong value sound. */
class TableReplicaTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long SMALL = 4_000;
  private static final long LARGE = 1 << 24;

  private final List<Batch> log = new ArrayList<>();
  private final Map<Integer, Batch> last = new HashMap<>();

  /** "key=value" sets a key, and "key" removes it. */
  private Batch publish(int author, String... messages) {
    byte[] name = new byte[PeerId.SIZE];
    name[0] = (byte) author;
    Batch before = last.get(author);
    Batch batch = Batch.signed(
        Bytes.EMPTY,
        new LogId(PeerId.of(name), LogRunNumber.of(0, 0)),
        before == null ? 1 : before.number() + 1,
        before == null ? 1 : before.first() + before.count(),
        NOW - 100_000 + log.size(),
        "t",
        Stream.of(messages)
            .map(text -> Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)))
            .toList(),
        digest -> Bytes.wrap(new byte[64]));
    last.put(author, batch);
    log.add(batch);
    return batch;
  }

  private void churn() {
    for (int i = 0; i < 30; i++) {
      publish(1, "gone" + i);
    }
  }

  private static List<Version> versions(Delivery.Part part) {
    Batch batch = part.batch();
    List<Version> versions = new ArrayList<>();
    for (int i = 0; batch != null && i < batch.count(); i++) {
      String[] text = new String(batch.message(i), StandardCharsets.UTF_8).split("=", -1);
      versions.add(new Version(text[0], text.length == 1, batch, i));
    }
    return versions;
  }

  private static List<Delivery.Part> parts(List<Batch> batches) {
    return batches.stream().map(batch -> Delivery.Part.ofBatch(batch)).toList();
  }

  private List<LogRange> everything() {
    return RangeMap.of(log.stream().map(LogRange::of).toList()).list(LogRange::new);
  }

  /** All that a table serves, in small pages. */
  private List<Delivery.Part> snapshot(TableReplica source) {
    List<Delivery.Part> parts = new ArrayList<>();
    RangeMap<LogId> wanted = RangeMap.of(everything());
    while (!wanted.isEmpty() && !source.isStale()) {
      PullReply reply =
          (PullReply) source.read(new PullRequest(wanted.list(LogRange::new), 300, 0, null));
      Compaction compaction = reply.compaction();
      long horizon = compaction == null ? Compaction.NO_HORIZON : compaction.horizon();
      for (int i = 0; i < reply.batches().size(); i++) {
        parts.add(Delivery.Part.ofBatch(
            reply.batches().get(i).batch(),
            new FromSnapshot(
                horizon, compaction == null ? Bytes.EMPTY : compaction.masks().get(i))));
      }
      parts.add(Delivery.Part.ofEvent(
          new RangesCovered(reply.omitted(), horizon, TableRevision.NO_KEY_TAG, List.of())));
      reply.omitted().forEach(wanted::remove);
      reply.absent().forEach(wanted::remove);
    }
    return parts;
  }

  private static TableReplica table(long limit, List<Delivery.Part> parts) {
    return take(new TableReplica(limit, LastValueMap.LATER), parts);
  }

  private static TableReplica take(TableReplica table, List<Delivery.Part> parts) {
    parts.forEach(part -> table.take(part, versions(part), NOW));
    return table;
  }

  private static void audit(TableReplica table, List<Delivery.Part> parts, boolean isRebuild) {
    StaleValueCheck audit = table.audit();
    parts.forEach(part -> table.recheck(audit, part, versions(part), NOW));
    table.finish(audit, isRebuild);
  }

  private static TableReplica restart(TableReplica table, long limit) {
    TableReplica next = new TableReplica(limit, LastValueMap.LATER);
    next.open(table.save(), limit, NOW);
    return next;
  }

  @Test
  void atItsShareOfTheHeapItRefusesNewKeysButNoUpdateOrRemoval() {
    IntStream.range(0, 100).forEach(i -> publish(1, "k" + i + "=1"));
    TableReplica table = table(LARGE, List.of());
    table.table().limitHeap(20_000);
    take(table, parts(log));
    assertThat(table.table().size()).isBetween(10, 20);
    assertThat(table.progress().isFull()).isTrue();

    Batch update = publish(1, "k0=" + "2".repeat(1_000));
    take(table, parts(List.of(update)));
    assertThat(table.table().get("k0").batch()).isEqualTo(update);

    table.table().limitHeap(0);
    take(table, parts(table.table().keys().stream().map(key -> publish(1, key)).toList()));
    assertThat(table.table().heapBytes()).isZero();
  }

  @Test
  void anOldValueInABatchThatIsHeldForAnotherKeyStaysRemoved() {
    publish(1, "tea=1", "milk=1");
    publish(1, "tea");
    churn();
    TableReplica source = table(SMALL, parts(log));
    TableReplica copy = table(LARGE, snapshot(source));
    take(copy, parts(log.subList(0, 1)));
    assertThat(copy.table().keys()).containsExactly("milk");
    assertThat(copy.staleKeys()).isEmpty();
  }

  @Test
  void aTableThatMissedADroppedTombstoneIsUnservedUntilItIsRebuilt() {
    publish(1, "tea=1", "milk=1");
    TableReplica away = table(SMALL, parts(log));
    publish(1, "tea");
    churn();
    List<Delivery.Part> snapshot = snapshot(table(SMALL, parts(log)));
    away = restart(take(away, snapshot), SMALL);
    audit(away, snapshot, false);
    assertThat(away.staleKeys()).containsExactly("tea");
    assertThat(away.read(new PullRequest(everything(), 300, 0, null)))
        .isEqualTo(new SyncFailure(FailureKind.NOT_SERVED, "the table has stale keys"));
    audit(away, snapshot, true);
    assertThat(table(SMALL, snapshot(away)).table().keys()).containsExactly("milk");
  }

  @Test
  void aLateValueIsConfirmedIfOnlyOlderTombstonesHaveExpired() {
    publish(3, "of an author that has left");
    churn();
    Batch uncertain = publish(2, "tea=1");
    publish(1, "tea");
    int expired = log.size();
    churn();
    Batch sound = publish(2, "milk=1");
    churn();
    List<Batch> late = List.of(uncertain, sound);
    TableReplica table =
        table(SMALL, parts(log.stream().filter(one -> !late.contains(one)).toList()));
    table = take(restart(table, SMALL), parts(late));
    assertThat(table.staleKeys()).containsExactly("tea", "milk");

    audit(table, parts(log.subList(expired, log.size())), false);

    assertThat(table.staleKeys()).containsExactly("tea");
  }

  @Test
  void aFalseClaimRemovesNothingAndTheLogRefutesIt() {
    publish(1, "tea=1");
    TableReplica table = table(SMALL, parts(log));
    publish(1, "milk=1");
    List<Delivery.Part> claim = List.of(Delivery.Part.ofEvent(
        new RangesCovered(everything(), Long.MAX_VALUE, TableRevision.NO_KEY_TAG, List.of())));
    audit(take(table, claim), claim, false);
    assertThat(table.table().keys()).containsExactly("tea");
    audit(take(table, parts(log)), parts(log), false);
    assertThat(table.table().keys()).containsExactly("tea", "milk");
    assertThat(table.staleKeys()).isEmpty();
  }

  @Test
  void aRefusedBatchIsNotServedAndComesAgainAfterARestart() {
    for (int i = 0; i < 100; i++) {
      publish(1, i + "=1");
    }
    TableReplica full = table(SMALL, parts(log));
    assertThat(table(LARGE, snapshot(full)).progress().known().list(LogRange::new))
        .containsExactly(new LogRange(log.get(0).log(), 1, full.table().size()));
    TableReplica larger = restart(full, LARGE);
    assertThat(larger.progress().hasRefused()).isTrue();
    assertThat(take(larger, parts(log)).progress().hasRefused()).isFalse();
    assertThat(larger.table().size()).isEqualTo(100);
  }

  @Test
  void aForgottenBatchIsNeitherAppliedNorClaimed() {
    publish(1, "tea=1");
    TableReplica table = table(SMALL, parts(log));
    table.forget();
    table = take(restart(table, SMALL), parts(log));
    assertThat(table.table().keys()).isEmpty();
    assertThat(table(SMALL, snapshot(table)).progress().known().list(LogRange::new))
        .isEmpty();
  }

  @Test
  @Tag("slow")
  void afterAnyOrderOfLogsAndSnapshotsEachKeyIsRightOrStale() {
    for (long seed = 0; seed < 60L * Integer.getInteger("sim.times", 1); seed++) {
      Random random = new Random(seed);
      log.clear();
      last.clear();
      TableReplica[] tables = {
        table(SMALL, List.of()), table(SMALL, List.of()), table(LARGE, List.of())
      };
      for (int step = 0; step < 150; step++) {
        publish(
            random.nextInt(2),
            random.nextInt(6) + (random.nextBoolean() ? "" : "=1"),
            "gone" + step);
        if (random.nextInt(20) == 0) {
          churn();
        }
        int one = random.nextInt(tables.length);
        int from = random.nextInt(log.size());
        switch (random.nextInt(12)) {
          case 0 -> take(tables[one], snapshot(tables[random.nextInt(tables.length)]));
          case 1 -> tables[one] = restart(tables[one], one == 2 ? LARGE : SMALL);
          case 2 -> audit(tables[one], snapshot(tables[random.nextInt(tables.length)]), false);
          case 3, 4 ->
            take(tables[one], parts(log.subList(from, from + random.nextInt(log.size() - from))));
          case 5 -> audit(tables[one], parts(log.subList(from, log.size())), false);
          default -> {}
        }
      }
      churn();
      TableReplica fold = table(LARGE, parts(log));
      take(tables[0], parts(log.subList(log.size() - 30 - random.nextInt(10), log.size())));
      for (TableReplica table : tables) {
        take(table, snapshot(tables[0]));
        take(table, parts(log));
        assertRight(table, fold, seed);
        audit(table, parts(log), false);
        assertThat(table.staleKeys()).as("seed %d", seed).isEmpty();
        assertRight(table, fold, seed);
      }
    }
  }

  private static void assertRight(TableReplica table, TableReplica fold, long seed) {
    IntStream.range(0, 6)
        .mapToObj(String::valueOf)
        .filter(key -> !table.staleKeys().contains(key))
        .forEach(key -> assertThat(table.table().get(key))
            .as("seed %d", seed)
            .isEqualTo(fold.table().get(key)));
  }
}
