package io.fencewire.bus;

import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.Undecodable;
import io.fencewire.common.InvisibleCharacters;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects bus messages that are not our records. Any cluster member can send anything to our
 * addresses. A foreign or undecodable message is counted, failed with the reason, and logged at
 * most once in ten seconds. Thread-safe.
 */
final class BusRecordFilter {
  private static final Logger LOG = LoggerFactory.getLogger(BusRecordFilter.class);
  private static final long LOG_NANOS = 10_000_000_000L;
  private static final int BAD_REQUEST = 400;

  /** The longest reason that is reported, in characters; it may be untrusted input. */
  private static final int REASON_MAX = 500;

  private final AtomicLong refused = new AtomicLong();
  private final AtomicLong quietUntil = new AtomicLong(System.nanoTime());

  /** Whether the message carries such a record; if it doesn't, it has been refused. */
  boolean admits(Message<?> message, Class<? extends BusRecord> expected) {
    String fault = fault(message::body, expected);
    if (fault == null) {
      return true;
    }
    refuse(message.address(), fault);
    NodeBus.fail(message, BAD_REQUEST, fault);
    return false;
  }

  /**
   * The record that a reply carries.
   *
   * @throws ReplyException if it carries none of this type
   */
  <T extends BusRecord> T open(Supplier<?> answer, String asked, Class<T> expected) {
    String fault = fault(answer, expected);
    if (fault != null) {
      refuse(asked, fault);
      throw new ReplyException(ReplyFailure.ERROR, BAD_REQUEST, fault);
    }
    return expected.cast(answer.get());
  }

  /** How many messages were refused. */
  long refusedCount() {
    return refused.get();
  }

  private static @Nullable String fault(Supplier<?> decoder, Class<?> expected) {
    Object body;
    try {
      body = decoder.get();
    } catch (RuntimeException problem) {
      // of a serialised object whose class is not allowed, for example
      return readable("failed to decode the body: " + problem.getMessage());
    }
    if (body instanceof Undecodable undecodable) {
      return readable(undecodable.what());
    }
    if (expected.isInstance(body)) {
      return null;
    }
    String found = body == null ? "nothing" : body.getClass().getSimpleName();
    return "received " + found + ", expected " + expected.getSimpleName()
        + " in the Fencewire codec";
  }

  private static String readable(String reason) {
    String cut = reason.length() > REASON_MAX ? reason.substring(0, REASON_MAX) + "…" : reason;
    return InvisibleCharacters.line(cut);
  }

  private void refuse(String address, String fault) {
    long count = refused.incrementAndGet();
    long now = System.nanoTime();
    long quiet = quietUntil.get();
    if (now - quiet >= 0 && quietUntil.compareAndSet(quiet, now + LOG_NANOS)) {
      // Operators search for "refused at" during a rolling upgrade: docs/reference/cluster.md.
      LOG.warn(
          "Bus message refused at {}: {} ({} refused so far)",
          InvisibleCharacters.line(address),
          fault,
          count);
    }
  }
}
