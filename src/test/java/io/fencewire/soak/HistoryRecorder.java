package io.fencewire.soak;

import io.fencewire.blackbox.HistoryEvent;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The events and log lines of all processes, on one clock. */
final class HistoryRecorder implements AutoCloseable {
  private final long begunNanos = System.nanoTime();
  private final List<HistoryEvent> events = new ArrayList<>();
  private final PrintStream file;
  private final CountDownLatch crashed = new CountDownLatch(1);

  HistoryRecorder(Path file) throws IOException {
    this.file = new PrintStream(Files.newOutputStream(file), true, StandardCharsets.UTF_8);
  }

  synchronized void record(String node, String event) {
    String line = millis() + " " + node + " " + event;
    file.println(line);
    events.add(HistoryEvent.parse(line));
    if (event.startsWith("crashed")) {
      crashed.countDown();
    }
  }

  long millis() {
    return (System.nanoTime() - begunNanos) / 1_000_000;
  }

  boolean awaitCrash(long millis) throws InterruptedException {
    return crashed.await(millis, TimeUnit.MILLISECONDS);
  }

  synchronized List<HistoryEvent> events() {
    return List.copyOf(events);
  }

  @Override
  public synchronized void close() {
    file.close();
  }
}
