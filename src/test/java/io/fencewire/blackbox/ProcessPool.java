package io.fencewire.blackbox;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** JVMs in one namespace. Those that survive a schedule serve the next: a start costs most. */
final class ProcessPool {
  final NetworkNamespace network;
  private final List<String> command;
  private final List<NodeProcess> all = new ArrayList<>();
  private final Deque<NodeProcess> idle = new ArrayDeque<>();

  ProcessPool(List<String> command) throws IOException {
    this.network = new NetworkNamespace();
    this.command = command;
  }

  NodeProcess take() throws IOException {
    return idle.isEmpty() ? launch(command) : idle.remove();
  }

  NodeProcess launch(List<String> words) throws IOException {
    NodeProcess process = new NodeProcess(network.command(words));
    all.add(process);
    return process;
  }

  /** Closes its node, and keeps the JVM. */
  void release(NodeProcess process) throws IOException, InterruptedException {
    process.recordTo(line -> {});
    process.send("close");
    process.awaitReply();
    idle.add(process);
  }

  void close() throws InterruptedException {
    for (NodeProcess process : all) {
      process.kill();
    }
    network.close();
  }
}
