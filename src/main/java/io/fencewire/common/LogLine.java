package io.fencewire.common;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * A log line whose level is computed, or that has key-value pairs. It stands in for SLF4J 2's fluent API, because a host may force
 * version 1.7 on its plugins, as Kafka Connect does. There the pairs are left out.
 */
public final class LogLine {
  private static final boolean HAS_FLUENT_API = Arrays.stream(Logger.class.getMethods())
      .anyMatch(method -> method.getName().equals("atLevel"));

  private final Logger logger;
  private final Level level;
  private final Map<String, Object> pairs = new LinkedHashMap<>();

  private LogLine(Logger logger, Level level) {
    this.logger = logger;
    this.level = level;
  }

  public static LogLine at(Logger logger, Level level) {
    return new LogLine(logger, level);
  }

  /** Adds a pair for structured logs. */
  public LogLine addKeyValue(String key, Object value) {
    pairs.put(key, value);
    return this;
  }

  /** Writes the line. The format has SLF4J's placeholders. */
  public void log(String format, @Nullable Object... arguments) {
    if (HAS_FLUENT_API) {
      LoggingEventBuilder line = logger.atLevel(level);
      for (Map.Entry<String, Object> pair : pairs.entrySet()) {
        line = line.addKeyValue(pair.getKey(), pair.getValue());
      }
      line.log(format, arguments);
      return;
    }
    switch (level) {
      case ERROR -> logger.error(format, arguments);
      case WARN -> logger.warn(format, arguments);
      case INFO -> logger.info(format, arguments);
      case DEBUG -> logger.debug(format, arguments);
      case TRACE -> logger.trace(format, arguments);
    }
  }
}
