package io.fencewire.storage.journal;

import static io.fencewire.storage.journal.StoreFixture.batch;
import static io.fencewire.storage.journal.StoreFixture.log;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.AddResult;
import io.fencewire.storage.journal.BatchStore.BatchMark;
import io.fencewire.storage.journal.BatchStore.LogSummary;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random operations and faults. The store must always equal what it has told its caller. */
class StoreModelTest {
  private static final int LOGS = 6;
  private static final long KEEP_MILLIS = 20_000;

  @Test
  @Tag("slow")
  void theStoreHasWhatWasAddedAndNotReportedAsRemoved() {
    long first = Long.getLong("journal.seed", new Random().nextLong());
    for (long seed = first; seed < first + Integer.getInteger("journal.schedules", 100); seed++) {
      try {
        new Schedule(seed).run();
      } catch (AssertionError | IOException | RuntimeException problem) {
        throw new AssertionError("-Djournal.seed=" + seed + ": " + problem, problem);
      }
    }
  }

  private record Added(Batch batch, long time, long order) {}

  private static final class Schedule {
    private final Random random;
    private final StoreFixture store;
    private final boolean evicts;
    private final boolean expires;
    private final boolean damages;
    private final boolean fills;
    private final List<TreeMap<Long, Added>> model = new ArrayList<>();
    private final Set<Added> everAdded = new HashSet<>();
    private final Set<Added> durable = new HashSet<>();
    private final long[] last = new long[LOGS];
    private final long[] savedFloors = new long[LOGS];
    private boolean isFull;
    private boolean wasNotified;

    private Schedule(long seed) throws IOException {
      random = new Random(new SplittableRandom(seed).nextLong());
      evicts = random.nextBoolean();
      expires = random.nextInt(3) == 0;
      damages = random.nextInt(4) == 0;
      fills = random.nextInt(4) == 0;
      store = new StoreFixture(
          seed, evicts ? 40_000 : 1 << 20, expires ? Duration.ofMillis(KEEP_MILLIS) : null, 8_000);
      store.journal.onRemoved(() -> wasNotified = true);
      for (int log = 0; log < LOGS; log++) {
        model.add(new TreeMap<>());
      }
    }

    private void run() throws IOException {
      for (int step = 0; step < 200; step++) {
        int log = random.nextInt(LOGS);
        switch (random.nextInt(20)) {
          case 0, 1 -> flush();
          case 2, 3 -> store.pass(random.nextInt(3_000));
          case 4 -> restart();
          case 5 -> damage();
          case 6 -> store.journal.want("topic " + log / 2);
          case 7 -> delete(log);
          case 8 -> setFull(fills && !isFull);
          case 9, 10, 11, 12 -> check(log);
          default -> add(log);
        }
        applyRemovals("");
      }
    }

    private void setFull(boolean full) {
      isFull = full;
      store.disk.leave(full ? random.nextInt(4_000) : Long.MAX_VALUE);
    }

    private void add(int log) {
      RetentionClass row = random.nextBoolean() ? RetentionClass.WANTED : RetentionClass.OTHERS;
      boolean isLive = random.nextBoolean();
      long from = random.nextInt(3) == 0 ? 1 + random.nextLong(last[log] + 4) : last[log] + 1;
      long to = from + random.nextInt(6);
      last[log] = Math.max(last[log], to);
      for (long number = from; number <= to; number++) {
        if (model.get(log).containsKey(number)) {
          continue;
        }
        Batch batch = batch(log, number, (int) (number * 97 % 400));
        long age = isLive ? 0 : random.nextInt(25_000);
        long order = (store.now() - age) * BatchStore.ORDER_PER_MILLI + random.nextInt(3);
        if (isLive
            ? store.journal.addLive(batch, order, row, log == 0)
            : store.journal.addFetched(new StoredBatch(batch, age, order), row)
                == AddResult.STORED) {
          Added added = new Added(batch, store.now() - age, order);
          model.get(log).put(number, added);
          everAdded.add(added);
        }
      }
    }

    private void flush() throws IOException {
      store.journal.awaitFsync();
      if (store.journal.trouble().isEmpty()) {
        model.forEach(log -> durable.addAll(log.values()));
      }
      if (!fills) {
        Arrays.setAll(savedFloors, log -> store.journal.floor(log(log)));
      }
    }

    private void delete(int log) throws IOException {
      if (!isFull && random.nextInt(4) == 0) {
        store.journal.delete("topic " + log / 2);
        applyRemovals("topic " + log / 2);
        assertThat(model.get(log)).isEmpty();
        everAdded.removeIf(one -> one.batch.log().equals(log(log)));
      }
    }

    private void damage() throws IOException {
      List<String> files = store.files(damages && random.nextBoolean() ? ".log" : ".idx");
      if (!files.isEmpty()) {
        String name = files.get(random.nextInt(files.size()));
        int size = store.disk.readAll(name).length;
        if (size == 0 || random.nextInt(4) == 0) {
          store.disk.delete(name);
        } else {
          store.disk.damage(name, random.nextInt(size));
        }
      }
    }

    private void applyRemovals(String deleted) {
      for (LogRange range : store.journal.takeRemoved()) {
        assertThat(wasNotified).isTrue();
        Map<Long, Added> gone =
            model.get((int) range.log().run()).subMap(range.from(), range.to() + 1);
        assertThat(gone).as("%s was there", range).hasSize((int) (range.to() - range.from() + 1));
        gone.values().forEach(one -> checkRemoval(one, deleted));
        gone.clear();
      }
      wasNotified = false;
    }

    private void checkRemoval(Added one, String deleted) {
      boolean wasDurable = durable.remove(one);
      if (!damages && (wasDurable || !fills)) {
        assertThat(evicts
                || one.batch.topic().equals(deleted)
                || (expires && store.now() - one.time > KEEP_MILLIS))
            .as("a reason to remove %s", one)
            .isTrue();
        assertThat(store.journal.floor(one.batch.log()))
            .as("floor after %s", one)
            .isGreaterThanOrEqualTo(one.batch.number());
      }
    }

    private void restart() throws IOException {
      if (!fills && random.nextBoolean()) {
        flush();
        applyRemovals("");
        store.restart();
      } else {
        store.cutPower();
      }
      isFull = false;
      List<LogSummary> inventory = store.journal.inventory().logs();
      for (int log = 0; log < LOGS; log++) {
        TreeMap<Long, Added> found = new TreeMap<>();
        read(log).forEach(one -> found.put(one.batch.number(), one));
        for (Added one : model.set(log, found).values()) {
          if (durable.contains(one) && !found.containsKey(one.batch.number())) {
            checkRemoval(one, "");
          }
        }
        // A power cut may tear the order key from a batch that was not fsynced.
        for (Added one : found.values()) {
          assertThat(everAdded.stream()
                  .anyMatch(old -> old.batch.equals(one.batch)
                      && old.time == one.time
                      && (old.order == one.order || damages || !durable.contains(old))))
              .as("%s was added", one)
              .isTrue();
        }
        everAdded.addAll(found.values());
        assertThat(store.journal.floor(log(log))).isGreaterThanOrEqualTo(savedFloors[log]);
      }
      durable.clear();
      if (!damages) {
        checkInventory(inventory);
      }
      store.journal.takeRemoved();
      store.journal.onRemoved(() -> wasNotified = true);
    }

    private void checkInventory(List<LogSummary> inventory) {
      assertThat(inventory)
          .hasSize((int) model.stream().filter(log -> !log.isEmpty()).count());
      for (LogSummary summary : inventory) {
        TreeMap<Long, Added> log = model.get((int) summary.log().run());
        RangeSet numbers = new RangeSet();
        log.keySet().forEach(numbers::add);
        assertThat(summary.batches().all()).isEqualTo(numbers.all());
        assertThat(summary.time()).isEqualTo(log.firstKey());
        assertThat(summary.nextMessage()).isEqualTo(2 * log.lastKey() + 1);
        assertThat(summary.lastOrder())
            .isEqualTo(log.values().stream().mapToLong(Added::order).max().orElseThrow());
      }
    }

    /** Reads a log in pages of random sizes. */
    private List<Added> read(int log) throws IOException {
      if (damages) { // a rebuild may remove what an earlier page had
        for (int other = 0; other < LOGS; other++) {
          store.read(other);
        }
      }
      List<Added> all = new ArrayList<>();
      List<StoredBatch> page;
      do {
        long from = all.isEmpty() ? 1 : all.get(all.size() - 1).batch.number() + 1;
        int bytes = random.nextInt(5_000);
        page = store.journal.read(
            List.of(new LogRange(log(log), from, LogLocations.NUMBER_MAX)), bytes);
        assertThat(page.size() == 1
                || page.stream().mapToInt(one -> one.batch().size()).sum() <= bytes)
            .isTrue();
        page.forEach(one -> all.add(new Added(one.batch(), store.now() - one.age(), one.order())));
      } while (!page.isEmpty());
      return all;
    }

    private void check(int log) throws IOException {
      List<Added> found = read(log);
      applyRemovals("");
      assertThat(found.stream().map(Added::batch).toList())
          .isEqualTo(model.get(log).values().stream().map(Added::batch).toList());
      if (!damages && !evicts && !expires && !fills) { // else another copy may have taken over
        assertThat(found).isEqualTo(List.copyOf(model.get(log).values()));
      }
      assertThat(found).noneMatch(one -> expires && store.now() - one.time > KEEP_MILLIS);
      long message = 1 + random.nextLong(2 * last[log] + 2);
      long order =
          found.isEmpty() ? 1 : found.get(random.nextInt(found.size())).order + random.nextInt(2);
      BatchMark with = null;
      BatchMark before = null;
      long highest = 0;
      for (Added one : found) {
        highest = Math.max(highest, one.order);
        BatchMark mark = new BatchMark(one.batch.number(), one.batch.first() + 2, highest);
        with = (message + 1) / 2 == mark.number() ? mark : with;
        before = highest < order ? mark : before;
      }
      assertThat(store.journal.find(new MessageId(log(log), message))).isEqualTo(with);
      assertThat(store.journal.lastBefore(log(log), order)).isEqualTo(before);
    }
  }
}
