package io.fencewire.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.storage.replica.GossipView.Validity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** How many batches of a reply are validated at once. */
class FetchedBatchValidatorTest {
  private static final int COUNT = 1_000;

  private final ArrayDeque<Check> open = new ArrayDeque<>();
  private final List<Long> handled = new ArrayList<>();
  private final List<Boolean> ends = new ArrayList<>();

  private record Check(Batch batch, BiConsumer<Batch, Validity> result) {
    void end(Validity validity) {
      result.accept(batch, validity);
    }
  }

  @Test
  void withoutAValidatorTheWindowGrowsToItsLimitAndKeepsTheOrder() {
    start(number -> "plain");
    int widest = 0;
    while (!open.isEmpty()) {
      widest = Math.max(widest, open.size());
      open.removeLast().end(Validity.ACCEPTED);
    }

    assertThat(widest).isEqualTo(256);
    assertThat(handled).hasSize(COUNT).isSorted();
    assertThat(ends).containsExactly(true);
  }

  @Test
  void aValidatorGetsEightAtOnceAlsoBehindAnotherTopic() {
    start(number -> number < COUNT / 2 ? "plain" : "validated");
    long widest = 0;
    while (!open.isEmpty()) {
      widest = Math.max(
          widest,
          open.stream().filter(one -> one.batch.topic().equals("validated")).count());
      open.remove().end(Validity.ACCEPTED);
    }

    assertThat(widest).isEqualTo(8);
    assertThat(ends).containsExactly(true);
  }

  @Test
  void aReplyOfForgeriesCostsEightChecks() {
    start(number -> "plain");
    List.copyOf(open).forEach(check -> check.end(Validity.FORGED));

    assertThat(open).hasSize(8);
    assertThat(ends).containsExactly(false);
  }

  @SuppressWarnings("unchecked")
  private void start(LongFunction<String> topics) {
    GossipView gossip = Fakes.gossip(Map.of(
        "mayValidateAhead", arguments -> arguments[0].equals("plain"),
        "validate",
            arguments -> open.add(
                new Check((Batch) arguments[0], (BiConsumer<Batch, Validity>) arguments[2]))));
    LogId log = new LogId(Fakes.peer(1), 1);
    List<AgedBatch> batches = LongStream.rangeClosed(1, COUNT)
        .mapToObj(number -> new AgedBatch(Fakes.batch(log, number, topics.apply(number)), 0))
        .toList();
    new FetchedBatchValidator(
            new TaskScheduler(0),
            gossip,
            log.author(),
            batches,
            (one, validity) ->
                validity == Validity.ACCEPTED && handled.add(one.batch().number()),
            ends::add)
        .start();
  }
}
