package io.fencewire.mqtt;

import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The present problem of one part of an MQTT bridge. It is logged when it begins and ends, but not at each retry. */
final class ProblemReporter {
  private static final Logger LOG = LoggerFactory.getLogger(MqttBridge.class);

  private static final long REPEAT_MILLIS = 600_000;

  private final LongSupplier millis;
  private final String recovery;
  private String problem = "";
  private String loggedKind = "";
  private long loggedMillis;
  private boolean isLogged;

  /** The second argument is what the log says when a problem has ended. */
  ProblemReporter(LongSupplier millis, String recovery) {
    this.millis = millis;
    this.recovery = recovery;
  }

  /** Reports a failure that is retried. */
  void set(String what, Throwable cause) {
    set(
        what + ": " + (cause.getMessage() == null ? cause : cause.getMessage()),
        cause.getClass().getName());
  }

  /** Reports a problem that is retried. */
  void set(String text) {
    set(text, text);
  }

  private void set(String text, String kind) {
    problem = text;
    long now = millis.getAsLong();
    if (!kind.equals(loggedKind) || now - loggedMillis >= REPEAT_MILLIS) {
      loggedKind = kind;
      loggedMillis = now;
      isLogged = true;
      LOG.warn("MQTT bridge: {}; retrying", text);
    }
  }

  void clear() {
    problem = "";
    if (isLogged) {
      isLogged = false;
      LOG.info("MQTT bridge: {}", recovery);
    }
  }

  /** The problem, if there is one. */
  Stream<String> stream() {
    return problem.isEmpty() ? Stream.empty() : Stream.of(problem);
  }
}
