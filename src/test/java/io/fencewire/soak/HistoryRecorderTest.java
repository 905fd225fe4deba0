package io.fencewire.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.blackbox.HistoryEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryRecorderTest {
  /** The checker learns of a cluster's merge from a log line. */
  @Test
  void theCheckerGetsEveryLineOfTheFile(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("history.txt");
    try (HistoryRecorder history = new HistoryRecorder(file)) {
      history.record("billing-a", "book 5 t/1 5");
      history.record("billing-b", "log WARN b is merging to a");

      assertThat(history.events())
          .hasSize(2)
          .map(HistoryEvent::toString)
          .isEqualTo(Files.readAllLines(file));
    }
  }
}
