package io.fencewire.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Jvm;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Short streams and requests between two nodes in a JVM of 64 MiB: nothing of them stays. */
class ExchangeStormTest {
  private static final long SLACK_KIB = 8 * 1024;

  /** What was loaded and compiled on first use stays, and is no leak. */
  private static final int WARM_UP = 100;

  /** How much had been exchanged when this much heap was in use. */
  private record Report(long streams, long requests, long heapKib) {
    private static Report of(Jvm jvm) {
      String[] figures = jvm.await("exchanged ").split(" ");
      return new Report(
          Long.parseLong(figures[0]), Long.parseLong(figures[1]), Long.parseLong(figures[2]));
    }

    private static Report from(Jvm jvm, long count) {
      Report report = of(jvm);
      while (report.streams < count || report.requests < count) {
        report = of(jvm);
      }
      return report;
    }
  }

  /** What one handler refers to is as much as to fill the heap with those of some seconds. */
  @Test
  @Tag("slow")
  void hundredsOfShortStreamsAndRequestsLeaveNothingBehind() throws IOException {
    storm(200, 1_000, 256 * 1024, Duration.ofMillis(200), List.of());
  }

  @Test
  @Tag("storm")
  void aThousandOfBothASecondLeaveNothingBehind() throws IOException {
    int perSecond = StormSize.of("exchanges", 1_000);
    storm(
        perSecond * StormSize.of("exchangeSeconds", 600),
        perSecond,
        16 * 1024,
        Duration.ofSeconds(10),
        List.of("-XX:TieredStopAtLevel=4", "-Dio.netty.leakDetection.level=simple"));
  }

  private static void storm(
      int count, int perSecond, int heldBytes, Duration between, List<String> more)
      throws IOException {
    JsonObject conf = new JsonObject()
        .put("perSecond", perSecond)
        .put("heldBytes", heldBytes)
        .put("reportMillis", between.toMillis());
    List<String> options = new ArrayList<>(List.of("-Xmx64m"));
    options.addAll(more);
    try (Jvm jvm = Jvm.start(options, ShortExchanges.class.getName(), "-conf", conf.encode())) {
      jvm.await("started");
      Report before = Report.from(jvm, WARM_UP);
      long begun = System.nanoTime();
      Report after = Report.from(jvm, before.streams + count);
      long millis = (System.nanoTime() - begun) / 1_000_000;
      System.out.printf(
          "%d streams and %d requests a second; heap: %d KiB before, %d KiB after%n",
          (after.streams - before.streams) * 1_000 / millis,
          (after.requests - before.requests) * 1_000 / millis,
          before.heapKib,
          after.heapKib);
      assertThat(after.heapKib).isLessThan(before.heapKib + SLACK_KIB);
      jvm.kill();
      assertThat(jvm.said()).noneMatch(line -> line.startsWith("failed"));
    }
  }
}
