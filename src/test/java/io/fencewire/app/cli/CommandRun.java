package io.fencewire.app.cli;

import io.fencewire.NodeVerticle;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.fencewire.house.Platform;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;

/** A command line that was executed in this process: its exit code and what it has said. */
record CommandRun(int code, String out, String err) {
  static CommandRun of(Map<String, String> environment, String... args) {
    return of(environment, Map.of(), args);
  }

  /** With this current directory. */
  static CommandRun in(Path directory, String... args) {
    return of(Map.of(), Map.of("user.dir", directory.toString()), args);
  }

  /** With this current directory, and these variables. */
  static CommandRun in(Path directory, Map<String, String> environment, String... args) {
    return of(environment, Map.of("user.dir", directory.toString()), args);
  }

  private static CommandRun of(
      Map<String, String> environment, Map<String, String> properties, String[] args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    var around = new Surroundings(environment, properties, NodeVerticle.class.getName());
    int code = CommandParser.commandLine(around, launch -> -1, args)
        .setErr(new PrintWriter(err))
        .setOut(new PrintWriter(out))
        .execute(args);
    return new CommandRun(code, Platform.withLf(out), Platform.withLf(err));
  }
}
