package io.fencewire.app.cli;

import io.fencewire.app.launcher.OutputBuffer;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import picocli.CommandLine.ExitCode;

/**
 * Ends a command whose standard output has failed. The JVM ignores SIGPIPE, and {@code System.out}
 * hides errors. A closed pipe is no error; any other failed write is. A node is never ended.
 */
final class OutputFailureHandler {
  /** What a shell reports after SIGPIPE. */
  private static final int CLOSED_PIPE = 141;

  /** A command that is printing its result gets this long to exit with its own code. */
  private static final long GRACE_MILLIS = 1_000;

  private final OutputBuffer output;
  private final Consumer<String> errors;

  OutputFailureHandler(OutputBuffer output, Consumer<String> errors) {
    this.output = output;
    this.errors = errors;
  }

  /** Watches a command that would go on after a failed write. The others print last. */
  void watch(Object command) {
    if (command instanceof SubscribeCommand) {
      onFailure(0, problem -> exit(ExitCode.OK));
    } else if (command instanceof Method method
        && method.getDeclaringClass() == PeerCommand.class) { // for a crawl
      onFailure(GRACE_MILLIS, problem -> exit(ExitCode.OK));
    } else if (command instanceof DevnetCommand) { // 0 would say that its checks have passed
      onFailure(GRACE_MILLIS, problem -> exit(CLOSED_PIPE));
    } else if (command instanceof FileGetCommand) { // 0 would say that the file is whole
      onFailure(0, problem -> exit(CLOSED_PIPE));
    } else if (command instanceof ReceiveCommand) { // a script may read only the code
      onFailure(0, problem -> {
        if (!isClosedPipe(problem)) {
          exit(ExitCode.SOFTWARE);
        }
      });
    }
  }

  /** Exits with this code, or with 1 if output was lost. It never returns, so a second call waits. */
  synchronized void exit(int code) {
    IOException problem = output.failure().getNow(null);
    boolean isLost = problem == null ? output.lost() > 0 : !isClosedPipe(problem);
    if (isLost) {
      errors.accept("can't write to standard output: "
          + (problem == null ? "its reader is too slow" : problem.getMessage()));
    }
    System.exit(isLost ? ExitCode.SOFTWARE : code);
  }

  /** On a thread of its own, because the exit waits for the writer thread. */
  private void onFailure(long delayMillis, Consumer<IOException> action) {
    output
        .failure()
        .thenAcceptAsync(
            action,
            CompletableFuture.delayedExecutor(
                delayMillis, TimeUnit.MILLISECONDS, task -> new Thread(task, "exit").start()))
        .exceptionally(problem -> {
          errors.accept("can't end the command: " + problem);
          return null;
        });
  }

  /** Java gives no error number, and the text is translated. So this provokes the same error. */
  private static boolean isClosedPipe(IOException problem) {
    String text = String.valueOf(problem.getMessage());
    if (text.contains("pipe")) { // also on Windows
      return true;
    }
    try {
      Pipe pipe = Pipe.open();
      pipe.source().close();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        sink.write(ByteBuffer.allocate(1));
      }
      return false;
    } catch (IOException closed) {
      return text.equals(closed.getMessage());
    }
  }
}
