package io.fencewire.app.launcher;

import io.vertx.core.VertxOptions;

/**
 * Where Vert.x looks for files. It would look on the class path, too, and keep what it finds there
 * in a temporary folder that it makes at every start; the program has nothing there, and starts
 * where no such folder can be made.
 */
public final class VertxFileSettings {
  private VertxFileSettings() {}

  /** The options, for which no temporary folder is needed. */
  public static VertxOptions alone(VertxOptions options) {
    options.getFileSystemOptions().setClassPathResolvingEnabled(false);
    return options;
  }
}
