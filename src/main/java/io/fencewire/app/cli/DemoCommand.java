package io.fencewire.app.cli;

import io.fencewire.app.launcher.VertxFileSettings;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code fencewire demo}: runs {@link DemoScenario} in a temporary directory. */
@Command(
    name = "demo",
    description =
        "Shows the fence and durable delivery on three real nodes in this process. It takes a few seconds, leaves no files, and exits with 1 if a check fails.",
    mixinStandardHelpOptions = true)
final class DemoCommand implements Callable<Integer> {
  @Spec
  private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
    Path directory = Files.createTempDirectory("fencewire-demo-");
    Runnable logsAsBefore = TerminalInfo.quiet();
    Vertx vertx = Vertx.vertx(VertxFileSettings.alone(new VertxOptions()));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(vertx, directory))); // for Ctrl-C
    try {
      new DemoScenario(vertx, directory, out::println).run();
    } finally {
      cleanUp(vertx, directory);
      logsAsBefore.run();
    }
    out.println();
    out.println("Now on two machines (fencewire stands for java -jar fencewire.jar):");
    out.println("  first:   fencewire run --listen :4130 --data node");
    out.println("  second:  fencewire publish news hello --bootstrap ADDRESS-OF-THE-FIRST");
    return 0;
  }

  private static synchronized void cleanUp(Vertx vertx, Path directory) {
    if (Files.notExists(directory)) {
      return;
    }
    try {
      vertx.close().await(30, TimeUnit.SECONDS);
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    } catch (IOException | TimeoutException problem) {
      ProgramRunner.say("can't remove " + directory + ": " + problem);
    }
  }
}
