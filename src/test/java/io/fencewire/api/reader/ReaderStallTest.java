package io.fencewire.api.reader;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Message;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.Letter;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.storm.Patience;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** When a reader counts as stuck. */
class ReaderStallTest {
  private static final long MINUTE = ReaderStallPolicy.STUCK_NANOS;
  private final ReaderItem<String> item = new ReaderItem<>(
      new AuthorTopic(Batches.LOG.author(), ""),
      new Message<>(new MessageId(Batches.LOG, 1), "orders", Instant.EPOCH, ""),
      0,
      1);

  private String causeAt(long now) {
    return ReaderStallPolicy.cause(item, MINUTE, now);
  }

  @Test
  void aLongWaitInTheBacklogIsNoStallButALongCallIs() {
    assertThat(causeAt(9 * MINUTE)).isEmpty();
    item.state = ReaderItem.State.RUNNING;
    item.takenNanos = 9 * MINUTE;
    assertThat(causeAt(10 * MINUTE - 1)).isEmpty();
    assertThat(causeAt(10 * MINUTE)).contains("has not finished");
    assertThat(ReaderStallPolicy.cause(item, ReaderStallPolicy.callNanos(120_000), 10 * MINUTE))
        .isEmpty();
  }

  @Test
  void oneFailureCountsAfterAMinuteUntilTheMessageIsDone() {
    item.attempts = 1;
    assertThat(causeAt(MINUTE - 1)).isEmpty();
    assertThat(causeAt(MINUTE)).contains("has failed");
    item.finish();
    assertThat(causeAt(MINUTE)).isEmpty();
  }

  @Test
  void fullDeadLettersCountAtOnce() {
    item.deadLetter = new Letter.Status(Letter.Reason.FAILED, "", 1, false);
    assertThat(causeAt(0)).isEmpty();
    item.hasWaitedForSpace = true;
    assertThat(causeAt(0)).contains("dead letters");
  }

  @Test
  void aBlockedThreadCountsAfterAMinute() {
    Vertx vertx = Vertx.vertx();
    CompletableFuture<Void> release = new CompletableFuture<>();
    try {
      Context context = VertxInternals.createEventLoopContext(vertx);
      AtomicLong now = new AtomicLong();
      ReaderStallProbe probe = new ReaderStallProbe(context, () -> "", MINUTE, now::get);
      context.runOnContext(turn -> release.join());
      assertThat(await(probe.ask())).isEmpty();
      now.set(MINUTE);
      assertThat(await(probe.ask())).contains("blocked");
      release.complete(null);
      Patience.until(() -> await(probe.ask()).isEmpty(), () -> "still blocked");
    } finally {
      release.complete(null);
      await(vertx.close());
    }
  }
}
