package io.fencewire.app.cli;

import io.fencewire.app.launcher.LaunchCheck;
import io.fencewire.app.launcher.LaunchCheck.Launch;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.fencewire.app.launcher.NodeFlags;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code fencewire run}: starts a node. The parser adds the options of the Vert.x launcher. */
@Command(
    name = "run",
    sortOptions = false,
    abbreviateSynopsis = true,
    description =
        "Starts a node, and prints how to join it. The first eight flags override --conf and the environment. The others are Vert.x's.")
final class RunCommand implements Callable<Integer> {
  @Mixin
  private final NodeFlags flags = new NodeFlags();

  @Spec
  private @Nullable CommandSpec spec;

  private final Surroundings around;
  private final ToIntFunction<Launch> launcher;

  RunCommand(Surroundings around, ToIntFunction<Launch> launcher) {
    this.around = around;
    this.launcher = launcher;
  }

  @Override
  public Integer call() {
    return launcher.applyAsInt(LaunchCheck.check(
        Objects.requireNonNull(spec).commandLine().getParseResult(), flags, around));
  }
}
