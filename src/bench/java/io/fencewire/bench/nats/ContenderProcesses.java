package io.fencewire.bench.nats;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The running processes of one contender. Its agents, A and B, stay warm from row to row. Their nodes, their connections and the server are new for each row.
 */
final class ContenderProcesses {
  /** CPU time so far: without the JIT compilers, and theirs. */
  record CpuUsage(double workMicros, double jitMicros) {}

  // Compiler threads must stay, or their CPU time could not be subtracted.
  private static final String FLAGS = "-Xms512m -XX:-UseDynamicNumberOfCompilerThreads";

  private final ContenderLauncher launcher;
  private final List<AgentProcess> agents = new ArrayList<>();
  private final List<Process> servers = new ArrayList<>();

  ContenderProcesses(ContenderLauncher launcher) {
    this.launcher = launcher;
  }

  ContenderLauncher launcher() {
    return launcher;
  }

  ContenderKind kind() {
    return launcher.kind();
  }

  AgentProcess a() {
    return agents.get(0);
  }

  AgentProcess b() {
    return agents.get(1);
  }

  /** The server of this row, if it has one. */
  List<Process> servers() {
    return List.copyOf(servers);
  }

  String folder(ComparisonRow row) {
    return kind().label() + "-" + row.label();
  }

  /** Starts what the row needs and is not running. */
  void start(ComparisonRow row) throws IOException, InterruptedException {
    while (agents.size() < 2) {
      agents.add(launcher.agent(launcher.programJar(), FLAGS));
    }
    if (kind() == ContenderKind.NATS) {
      servers.add(launcher.natsServer(folder(row), row.isDurable()));
    } else if (row == ComparisonRow.CLI) {
      servers.add(launcher.fencewireServer());
    }
  }

  CpuUsage cpu() throws IOException {
    double all = 0;
    double jit = 0;
    for (Process process : processes()) {
      all += ProcessProbe.cpuMicros(process);
      jit += ProcessProbe.jitMicros(process);
    }
    return new CpuUsage(all - jit, jit);
  }

  /** Lets the compilers finish, so that they don't run in the next contender's turn. */
  void settle() throws IOException, InterruptedException {
    for (int i = 0; i < 10; i++) {
      double before = cpu().jitMicros();
      Thread.sleep(50);
      if (cpu().jitMicros() == before) {
        return;
      }
    }
  }

  void stopServers() throws InterruptedException {
    for (Process server : servers) {
      ContenderLauncher.end(server);
    }
    servers.clear();
  }

  void stop() throws InterruptedException {
    for (AgentProcess agent : agents) {
      ContenderLauncher.end(agent.process());
    }
    agents.clear();
    stopServers();
  }

  private List<Process> processes() {
    return Stream.concat(agents.stream().map(AgentProcess::process), servers.stream())
        .toList();
  }
}
