package io.fencewire.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.blackbox.HistoryEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SoakReportTest {
  private static final long KEEP_BYTES = 4 << 20;

  @Test
  void filesMayExceedTheirLimitOnlyByOneThatIsBeingReplaced() {
    long allowed = KEEP_BYTES + ChainProgram.FILE_BYTES;

    assertThat(reportWithContent(allowed)).doesNotContain("NOT_LEVEL");
    assertThat(reportWithContent(allowed + 1)).contains("1 NOT_LEVEL, first: gateway content");
  }

  /** All resources are level, but the gateway's files have had this size once. */
  private static String reportWithContent(long peakBytes) {
    List<HistoryEvent> history = new ArrayList<>();
    history.add(HistoryEvent.parse("0 gateway level content " + peakBytes));
    for (int time = 1; time <= 100; time++) {
      for (String node : RetailChain.LONG_LIVED) {
        for (String resource : List.of("heap", "files", "threads", "disk", "content")) {
          history.add(new HistoryEvent(time, node, "level", List.of(resource, "10")));
        }
      }
    }
    return new SoakReport(history, KEEP_BYTES, List.of()).text();
  }
}
