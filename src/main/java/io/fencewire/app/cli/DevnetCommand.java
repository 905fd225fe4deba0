package io.fencewire.app.cli;

import io.fencewire.app.devnet.DevnetOptions;
import io.fencewire.app.devnet.DevnetReport;
import io.fencewire.app.devnet.DevnetRunner;
import io.fencewire.app.devnet.ReportFormatter;
import io.fencewire.app.launcher.VertxFileSettings;
import io.fencewire.peer.Transport;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code fencewire devnet}: runs many nodes in this process, shows progress, and audits the run.
 */
@Command(
    name = "devnet",
    description =
        "Stress-tests a network in this process. It runs full nodes over TCP on loopback. Then "
            + "checks that the nodes connected in time, every message was delivered, "
            + "requests were answered, and every close is explained.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
public final class DevnetCommand implements Callable<Integer> {
  /** What starting, connecting, draining and stopping may add to the time of a run. */
  private static final Duration OVERHEAD_MAX = Duration.ofMinutes(3);

  @Option(names = "--nodes", paramLabel = "N", description = "The number of nodes, 2 to 200.")
  private int nodes = 5;

  @Option(
      names = "--hidden",
      paramLabel = "N",
      description = "How many of them are not dialable, as if behind NAT.")
  private int hidden;

  @Option(
      names = "--for",
      paramLabel = "TIME",
      defaultValue = "30s",
      description = "How long messages are published, such as 30s or 2m.")
  private Duration time = Duration.ZERO;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Messages per second, over all nodes together.")
  private int rate = 20;

  @Option(
      names = "--rotate-every",
      paramLabel = "TIME",
      defaultValue = "30m",
      description = "How often each node rotates a peer, such as 2s or 500ms.")
  private Duration rotateEvery = Duration.ZERO;

  @Option(
      names = "--late",
      paramLabel = "SHARE",
      defaultValue = "0%",
      description = "The share of sends that are delayed at the sender, such as 1%%.")
  private double late;

  @Option(
      names = "--transport",
      paramLabel = "tls|plain",
      defaultValue = "plain",
      description = "The transport between the nodes.")
  private Transport transport = Transport.PLAIN;

  @Option(
      names = "--loops",
      paramLabel = "N",
      description = "How many event loops own the sockets of each node.")
  private int loops = 1;

  @Option(
      names = "--admin",
      paramLabel = "PORT|off",
      converter = AdminPortConverter.class,
      defaultValue = "4180",
      description = "The dashboard's port, on loopback; a free port if this one is in use.")
  private int adminPort;

  @Option(
      names = "--seed",
      paramLabel = "N",
      showDefaultValue = CommandLine.Help.Visibility.NEVER,
      description = "The random seed. Default: a random one.")
  private long seed = RandomGenerator.getDefault().nextInt(Integer.MAX_VALUE);

  @Option(
      names = "--input",
      paramLabel = "FILE",
      description = "Publish the lines of this file instead of numbered messages.")
  private @Nullable Path input;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Write the report to this file, as JSON.")
  private @Nullable Path report;

  @Override
  public Integer call() throws IOException, TimeoutException {
    DevnetOptions options = options();
    writable(report);
    PrintStream out = System.out;
    DevnetReport result = run(options, out);
    new ReportFormatter(result).lines().forEach(out::println);
    if (report != null) {
      Files.writeString(report, result.toJson().encodePrettily() + System.lineSeparator());
    }
    return result.exitCode();
  }

  /** What was asked for; throws an {@link IllegalArgumentException} if that makes no sense. */
  DevnetOptions options() {
    return new DevnetOptions(
        nodes,
        hidden,
        time,
        rate,
        rotateEvery,
        late,
        transport,
        loops,
        adminPort,
        seed,
        input,
        report);
  }

  private DevnetReport run(DevnetOptions options, PrintStream out) throws TimeoutException {
    Runnable logsAsBefore = TerminalInfo.quiet();
    Vertx vertx = Vertx.vertx(VertxFileSettings.alone(new VertxOptions()));
    try {
      Duration timeout = options.time().plus(OVERHEAD_MAX);
      return DevnetRunner.run(vertx, options, out, TerminalInfo.isTerminal())
          .await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } finally {
      vertx.close().await(10, TimeUnit.SECONDS);
      logsAsBefore.run();
    }
  }

  /** A report that can't be written is better known before the run than after it. */
  private static void writable(@Nullable Path report) {
    if (report == null) {
      return;
    }
    Path directory = report.toAbsolutePath().getParent();
    if (Files.isDirectory(report) || directory == null || !Files.isDirectory(directory)) {
      throw new IllegalArgumentException(
          "--report " + report + ": must be a file in a directory that exists");
    }
  }
}
