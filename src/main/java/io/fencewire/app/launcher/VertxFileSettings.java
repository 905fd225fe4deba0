package io.fencewire.app.launcher;

import io.vertx.core.VertxOptions;

/**
 * Turns off Vert.x's class path resolving, which creates a temporary directory at each start. The
 * program does not need it, and must start where no such directory can be created.
 */
public final class VertxFileSettings {
  private VertxFileSettings() {}

  /** Changes the options so that Vert.x needs no temporary directory. */
  public static VertxOptions alone(VertxOptions options) {
    options.getFileSystemOptions().setClassPathResolvingEnabled(false);
    return options;
  }
}
