package io.fencewire.app.admin;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes log levels until the JVM exits. Only Fencewire's loggers and the root can be
 * changed, by exact name. Libraries' loggers are left to the logging configuration.
 */
final class LogLevels {
  private static final Logger LOG = LoggerFactory.getLogger(LogLevels.class);
  private static final String LOGBACK = "ch.qos.logback.classic.LoggerContext";
  private static final String OURS = "io.fencewire";
  private static final String ROOT = "root";
  private static final String LOGGER = "logger";
  private static final String LEVEL = "level";
  private static final String INHERIT = "inherit";
  private static final List<String> LEVELS =
      List.of("off", "error", "warn", "info", "debug", "trace", INHERIT);

  private final @Nullable LogbackLevels backend;

  /** The levels of what logs here; they can be changed if that is Logback. */
  LogLevels(ILoggerFactory factory) {
    boolean known = factory.getClass().getName().equals(LOGBACK);
    this.backend = known ? new LogbackLevels(factory) : null;
  }

  /** The level of the root, and of each of our loggers that has one of its own. */
  JsonObject list() {
    JsonArray loggers = new JsonArray();
    new TreeMap<>(backend().levels()).forEach((logger, level) -> {
      if (isChangeable(logger)) {
        loggers.add(new JsonObject().put(LOGGER, logger).put(LEVEL, level));
      }
    });
    return new JsonObject().put("loggers", loggers);
  }

  /** Changes one; the answer is the list. */
  JsonObject change(JsonObject body) {
    String logger = text(body, LOGGER);
    String level = text(body, LEVEL).toLowerCase(Locale.ROOT);
    for (String key : body.fieldNames()) {
      require(List.of(LOGGER, LEVEL).contains(key), key, "there is no key '" + key + "' here");
    }
    require(
        isChangeable(logger),
        LOGGER,
        "logger must be root, io.fencewire or a logger below it, not '" + logger + "'");
    require(backend().exists(logger), LOGGER, "there is no logger '" + logger + "' yet");
    require(
        LEVELS.contains(level), LEVEL, "level must be one of " + LEVELS + ", not '" + level + "'");
    boolean inherits = level.equals(INHERIT);
    require(!inherits || !logger.equals(ROOT), LEVEL, "root has no parent to inherit a level from");
    backend().set(logger, inherits ? null : level);
    LOG.info("log level of {} by request: {}", logger, level);
    return list();
  }

  private LogbackLevels backend() {
    if (backend == null) {
      throw HttpProblem.of(
          501,
          "log levels can only be managed with Logback, and this program uses another "
              + "backend");
    }
    return backend;
  }

  private static boolean isChangeable(String logger) {
    return logger.equals(ROOT) || logger.equals(OURS) || logger.startsWith(OURS + ".");
  }

  private static String text(JsonObject body, String key) {
    require(body.getValue(key) instanceof String, key, key + " is required and must be a string");
    return body.getString(key);
  }

  private static void require(boolean right, String key, String otherwise) {
    if (!right) {
      throw HttpProblem.of(400, otherwise).with("key", key);
    }
  }
}
