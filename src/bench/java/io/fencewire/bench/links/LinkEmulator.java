package io.fencewire.bench.links;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Locale;

/** The client of the emulator process. src/bench/links/link.c describes the commands. */
final class LinkEmulator {
  private final Process process;

  /** Starts the emulator. It ends with this JVM, when its standard input closes. */
  LinkEmulator(Path program) throws IOException {
    process = new ProcessBuilder("nice", "-n", "-15", program.toString(), "wan")
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  void configure(int host, LinkDirection direction, LinkProfile profile, double lossPercent) {
    command(String.format(
        Locale.ROOT,
        "set %d %d %f %f %f %f %f",
        host,
        direction.ordinal(),
        profile.rttMillis() / 2,
        profile.jitterMillis(),
        lossPercent,
        profile.kbit(direction),
        profile.bytesPerSecond(direction) * profile.queueMillis() / 1000));
  }

  /** The IP bytes that have passed. */
  long bytes(int host, LinkDirection direction) {
    return Long.parseLong(command("get " + host + " " + direction.ordinal())[0]);
  }

  /** The longest time by which the emulator itself has delivered a packet late. */
  long lateMillis(int host, LinkDirection direction) {
    return Long.parseLong(command("get " + host + " " + direction.ordinal())[1]);
  }

  private synchronized String[] command(String line) {
    try {
      process.outputWriter(UTF_8).append(line).append('\n').flush();
      String reply = process.inputReader(UTF_8).readLine();
      if (reply == null) {
        throw new IllegalStateException("the emulator ended before it answered " + line);
      }
      return reply.split(" ");
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }
}
