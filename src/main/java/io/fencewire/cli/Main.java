package io.fencewire.cli;

import io.fencewire.app.cli.ProgramRunner;

/** The main class of {@code fencewire.jar}. Scripts name it, so it keeps this name. */
public final class Main {
  private Main() {}

  /** Exit codes: 0 for success, 1 for a failure, 2 for wrong arguments. */
  public static void main(String[] args) {
    ProgramRunner.run(Main.class, args);
  }
}
