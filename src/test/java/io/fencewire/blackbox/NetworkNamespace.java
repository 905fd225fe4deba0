package io.fencewire.blackbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A loopback network of its own, in which routing rules drop the packets between two addresses. It
 * has its own mounts too. Commands start in the root directory.
 */
public final class NetworkNamespace implements AutoCloseable {
  // The rule for local addresses comes first by default, and would hide ours. A node whose dial has
  // no route tries again from 127.0.0.1, which would get around a partition.
  private static final String SETUP = "ip link set lo up && ip rule add pref 100 lookup local"
      + " && ip rule del pref 0 && ip rule add pref 10 to 127.0.0.1 blackhole && echo ready && exec cat";

  private final Process holder;

  public NetworkNamespace() throws IOException {
    holder = new ProcessBuilder("unshare", "-rnm", "sh", "-c", SETUP)
        .redirectErrorStream(true)
        .start();
    String answer = holder.inputReader(StandardCharsets.UTF_8).readLine();
    if (!"ready".equals(answer)) {
      holder.destroy();
      throw new IOException("this test needs Linux with user namespaces and iproute2: " + answer);
    }
  }

  /** The command runs in the namespace, with the pid of the process that is started. */
  public ProcessBuilder command(List<String> words) {
    List<String> all = new ArrayList<>(List.of(
        "nsenter", "-t", Long.toString(holder.pid()), "-U", "-n", "-m", "--preserve-credentials"));
    all.addAll(words);
    return new ProcessBuilder(all);
  }

  public void setDropping(String from, String to, boolean drops)
      throws IOException, InterruptedException {
    run("ip", "rule", drops ? "add" : "del", "pref", "10", "from", from, "to", to, "blackhole");
  }

  /** Returns the output. Fails unless the exit code is 0. */
  public String run(String... words) throws IOException, InterruptedException {
    Process process = command(List.of(words)).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", words) + ": " + output);
    }
    return output;
  }

  @Override
  public void close() {
    holder.destroy();
  }
}
