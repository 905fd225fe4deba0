package io.fencewire.bench.nats;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A JVM with a {@link LoadAgent}. */
record AgentProcess(Process process) {
  /** Sends a command, and returns its answer. Throws if the agent has failed. */
  String tell(Object... words) throws IOException {
    String command = Stream.of(words).map(String::valueOf).collect(Collectors.joining(" "));
    process.outputWriter(StandardCharsets.UTF_8).append(command).append('\n').flush();
    BufferedReader in = process.inputReader(StandardCharsets.UTF_8);
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (line.startsWith("ok ")) {
        return line.substring("ok ".length());
      }
      if (line.startsWith("failed ")) {
        throw new IOException(words[0] + " " + line);
      }
    }
    throw new IOException("the JVM has ended");
  }

  /** Sends a command that answers with figures. */
  double[] ask(Object... words) throws IOException {
    return Stream.of(tell(words).split(" ", -1))
        .mapToDouble(Double::parseDouble)
        .toArray();
  }
}
