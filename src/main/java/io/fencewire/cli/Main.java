package io.fencewire.cli;

import io.fencewire.app.cli.ProgramLauncher;

/** The main class of {@code fencewire.jar}. Scripts name it, so it keeps this name. */
public final class Main extends ProgramLauncher {
  private Main(Arguments arguments) {
    super(arguments);
  }

  /** Exit codes: 0 for success, 1 for a failure, 2 for wrong arguments. */
  public static void main(String[] args) {
    run(Main.class, Main::new, args);
  }
}
