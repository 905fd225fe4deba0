package io.fencewire.blackbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A JVM that runs one node at a time, takes commands on stdin and reports on stdout. */
public final class NodeProcess {
  private final Process process;
  private final Thread recorder;
  private final Semaphore replies = new Semaphore(0);
  private volatile Consumer<String> history = line -> {};
  private volatile boolean isEndExpected;

  public NodeProcess(ProcessBuilder command) throws IOException {
    process = command.start();
    recorder = new Thread(this::record);
    recorder.start();
    new Thread(() -> process
            .errorReader(StandardCharsets.UTF_8)
            .lines()
            .forEach(line -> history.accept("log " + line)))
        .start();
  }

  private void record() {
    process.inputReader(StandardCharsets.UTF_8).lines().forEach(line -> {
      history.accept(line);
      if (line.equals("ready") || line.equals("closed")) {
        replies.release();
      }
    });
    if (!isEndExpected) {
      history.accept("crashed with exit code " + process.onExit().join().exitValue());
    }
    replies.release();
  }

  public long pid() {
    return process.pid();
  }

  public void recordTo(Consumer<String> lines) {
    history = lines;
  }

  /** Waits until a "start" or a "close" is done. */
  void awaitReply() throws IOException, InterruptedException {
    if (!replies.tryAcquire(2, TimeUnit.MINUTES)) {
      throw new IOException("a node has not started or closed in 2 minutes");
    }
  }

  public void send(String command) throws IOException {
    process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
  }

  /** Sends SIGKILL, and returns when all output is recorded. */
  public void kill() throws InterruptedException {
    isEndExpected = true;
    process.toHandle().destroyForcibly(); // Process.destroyForcibly would discard unread output
    recorder.join();
    process.waitFor();
  }

  /** Lets the JVM exit normally. */
  void exit() throws IOException, InterruptedException {
    isEndExpected = true;
    process.getOutputStream().close();
    process.waitFor(2, TimeUnit.MINUTES);
  }
}
