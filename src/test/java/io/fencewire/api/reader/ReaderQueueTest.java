package io.fencewire.api.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fencewire.api.Message;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReaderQueueTest {
  private static final int COUNT = 300;

  /** Calls succeed, fail, hang and meet void items at random, and memory runs out. */
  @ParameterizedTest
  @ValueSource(ints = {1, 8, 1_024})
  void allItemsRunInTheOrderOfTheirKeysAndNoOffsetPassesOne(int window) {
    for (int seed = 0; seed < 20; seed++) {
      Run run = new Run(seed, window);
      assertThatCode(run::toEnd).as("seed %d", seed).doesNotThrowAnyException();
    }
  }

  @Test
  void aFewAuthorsWithOneBadMessageEachLeaveRoomForTheOthers() {
    ReaderQueue<String> queue =
        new ReaderQueue<>(DispatchPolicy.READ_AHEAD_MAX, Set.of(), () -> {});
    for (int index = 0; index < 20; index++) {
      LogId log = new LogId(PeerId.of(new byte[32]), index);
      for (int number = 1; number <= 10_000; number++) {
        ReaderItem<String> item = new ReaderItem<>(
            new AuthorTopic(log.author(), "t" + index),
            new Message<>(new MessageId(log, number), "t" + index, Instant.EPOCH, ""),
            1_000,
            1);
        item.key = "k" + number % 10;
        queue.add(item, 0);
        List<ReaderItem<String>> call = queue.take(BatchLimit.SINGLE, any -> true, 0);
        if (number == 1) {
          queue.backOff(item);
        } else {
          assertThat(queue.finish(call)).isEmpty();
        }
        if (queue.needsCompaction()) {
          queue.compact(waiting -> {});
        }
        if (queue.isFull()) {
          queue.makeRoom(author -> false, 1, 0);
          assertThat(queue.isFull()).as("full at author %d", index).isFalse();
        }
      }
    }
  }

  private static final class Run {
    private final SplittableRandom random;
    private final ReaderQueue<String> queue;
    private final List<List<ReaderItem<String>>> calls = new ArrayList<>();
    private final List<ReaderItem<String>> failed = new ArrayList<>();
    // By author.
    private final int[] read = new int[3];
    private final int[] saved = new int[3];
    private final BitSet[] done = {new BitSet(), new BitSet(), new BitSet()};
    private long now;

    private Run(int seed, int window) {
      random = new SplittableRandom(seed);
      queue = new ReaderQueue<>(window, Set.of(), () -> {});
    }

    private void toEnd() {
      for (int left = 100_000; left > 0 && IntStream.of(saved).sum() < 3 * COUNT; left--) {
        now += ReaderQueue.SLOW_NANOS / 50;
        switch (random.nextInt(8)) {
          case 0, 1 -> read(random.nextInt(3));
          case 2, 3 -> take();
          case 4, 5, 6 -> end();
          default -> {
            queue.compact(item -> {});
            queue.makeRoom(author -> false, 1, now);
            failed.forEach(queue::endBackoff);
            failed.clear();
            queue
                .takeRewinds()
                .values()
                .forEach(logs ->
                    logs.forEach((log, at) -> read[(int) log.run()] = (int) at.message() - 1));
          }
        }
      }
      assertThat(saved).containsOnly(COUNT);
      assertThat(queue.isHalfEmpty()).isTrue();
    }

    private static boolean isGap(int number) {
      return number % 47 == 0;
    }

    private void read(int index) {
      LogId log = new LogId(PeerId.of(new byte[32]), index);
      AuthorTopic author = new AuthorTopic(log.author(), "t" + index);
      for (int left = 9; left > 0 && read[index] < COUNT && !queue.isFull(); left--) {
        int number = ++read[index];
        ReaderItem<String> item = isGap(number)
            ? new ReaderItem<>(author, new Gap(log, number, number, Gap.Reason.LOST), 1)
            : new ReaderItem<>(
                author,
                new Message<>(new MessageId(log, number), author.topic(), Instant.EPOCH, ""),
                128 * 1024,
                1);
        item.key = "k" + number % 5;
        done[index].clear(number);
        queue.add(item, now);
      }
    }

    private void take() {
      BatchLimit limit = new BatchLimit(1 + random.nextInt(9), 1 << 20, 0);
      List<ReaderItem<String>> call = queue.take(limit, item -> true, now);
      assertThat(call).hasSizeLessThanOrEqualTo(limit.size());
      assertThat(call.stream().mapToInt(item -> item.size).sum())
          .isLessThanOrEqualTo(limit.bytes());
      BitSet[] before =
          Stream.of(done).map(BitSet::clone).map(BitSet.class::cast).toArray(BitSet[]::new);
      for (ReaderItem<String> item : call) {
        BitSet finished = before[(int) item.id().log().run()];
        int number = (int) item.id().number();
        for (int open = finished.nextClearBit(1);
            open < number;
            open = finished.nextClearBit(open + 1)) {
          assertThat(open % 5 == number % 5 || isGap(open) || isGap(number))
              .as("%d overtakes %d", number, open)
              .isFalse();
        }
        finished.set(number);
      }
      if (!call.isEmpty()) {
        calls.add(call);
      }
    }

    private void end() {
      List<ReaderItem<String>> call =
          calls.isEmpty() ? List.of() : calls.remove(random.nextInt(calls.size()));
      if (random.nextInt(4) > 0) {
        call.forEach(
            item -> done[(int) item.id().log().run()].set((int) item.id().number()));
        for (Position offset : queue.finish(call)) {
          int index = (int) offset.log().run();
          assertThat(offset.message())
              .isBetween(saved[index] + 2L, (long) done[index].nextClearBit(1));
          saved[index] = (int) offset.message() - 1;
        }
      } else if (call.size() != 1) {
        queue.requeue(call);
      } else if (random.nextInt(5) == 0) {
        queue.dropVoid(call.get(0));
      } else {
        queue.backOff(call.get(0));
        failed.addAll(call);
      }
    }
  }
}
