package io.fencewire.mqtt;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs the messages that an MQTT bridge could not carry. Each loss stays in the node's health for an hour. */
final class LossReporter {
  private static final Logger LOG = LoggerFactory.getLogger(MqttBridge.class);

  static final long SHOWN_MILLIS = 3_600_000;
  private static final long LOG_MILLIS = 60_000;

  /** A kind of loss, with its sentence. The number of such losses replaces {@code %d}, and a plural noun follows it. */
  enum Kind {
    /** The broker says so, and counts all its clients. */
    BROKER_DROP("the broker has dropped %d messages"),
    /** The broker has forgotten a subscription and its queue. */
    LOST_SESSION("the broker has lost %d sessions, with all that was queued there"),
    /** No retry could publish them. */
    REFUSED("the node can't take %d messages of the broker"),
    /** The broker can't hold them back. */
    OVERFLOW("the bridge has dropped %d messages with QoS 0"),
    /** An outbound route's reader had a gap. */
    GAP("the bridge has skipped %d messages for the broker"),
    /** They are dead letters, which an operator can retry. */
    FORBIDDEN("the broker has refused %d messages, now among the dead letters"),
    /** A loss may have gone unnoticed. */
    UNKNOWN("the bridge has replaced %d files");

    private final String sentence;

    Kind(String sentence) {
      this.sentence = sentence;
    }

    private boolean countsLostMessages() {
      return this != LOST_SESSION && this != FORBIDDEN && this != UNKNOWN;
    }
  }

  private record Loss(long count, String detail, long millis, long loggedMillis) {}

  private final LongSupplier millis;
  private final Map<Kind, Loss> losses = new EnumMap<>(Kind.class);
  private final AtomicLong total = new AtomicLong();

  LossReporter(LongSupplier millis) {
    this.millis = millis;
  }

  /** Adds losses. The detail says what has happened to the last one. */
  void add(Kind kind, long count, String detail) {
    long now = millis.getAsLong();
    forgetOld(now);
    Loss earlier = losses.getOrDefault(kind, new Loss(0, "", now, now - LOG_MILLIS));
    boolean isLogged = now - earlier.loggedMillis >= LOG_MILLIS;
    Loss loss = new Loss(earlier.count + count, detail, now, isLogged ? now : earlier.loggedMillis);
    losses.put(kind, loss);
    total.addAndGet(kind.countsLostMessages() ? count : 0);
    if (isLogged) {
      LOG.warn("MQTT bridge: {}", describe(kind, loss));
    }
  }

  private void forgetOld(long now) {
    losses.values().removeIf(loss -> now - loss.millis >= SHOWN_MILLIS);
  }

  /** A sentence for each kind of which there was a loss in the last hour. */
  Stream<String> recent() {
    forgetOld(millis.getAsLong());
    return losses.entrySet().stream().map(one -> describe(one.getKey(), one.getValue()));
  }

  private static String describe(Kind kind, Loss loss) {
    return kind.sentence.replaceFirst("%d (\\w+)s", loss.count + (loss.count == 1 ? " $1" : " $1s"))
        + ": " + loss.detail;
  }

  /** The lost messages since the start. May be called on any thread. */
  long count() {
    return total.get();
  }
}
