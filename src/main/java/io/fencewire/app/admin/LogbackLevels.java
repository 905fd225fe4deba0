package io.fencewire.app.admin;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;

/**
 * Access to Logback's levels. Loaded only if Logback is the backend, because an embedding program
 * may use another. Logger names are Logback's, except for the root.
 */
final class LogbackLevels {
  private final LoggerContext context;

  LogbackLevels(ILoggerFactory factory) {
    this.context = (LoggerContext) factory;
  }

  /** The level of each logger that has one of its own. */
  Map<String, String> levels() {
    Map<String, String> levels = new HashMap<>();
    for (Logger logger : context.getLoggerList()) {
      if (logger.getLevel() != null) {
        boolean root = logger.getName().equals(Logger.ROOT_LOGGER_NAME);
        levels.put(
            root ? "root" : logger.getName(),
            logger.getLevel().toString().toLowerCase(Locale.ROOT));
      }
    }
    return levels;
  }

  /** Whether there is such a logger. None is made, because none ever goes. */
  boolean exists(String logger) {
    return logger.equals("root") || context.exists(logger) != null;
  }

  /** Gives a logger this level, or with null that of its parent. */
  void set(String logger, @Nullable String level) {
    context.getLogger(logger).setLevel(level == null ? null : Level.toLevel(level));
  }
}
