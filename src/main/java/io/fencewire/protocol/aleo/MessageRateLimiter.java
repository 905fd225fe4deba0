package io.fencewire.protocol.aleo;

import java.time.Duration;

/**
 * Limits the rate of one message type to or from one peer, with fixed time windows. An interval of
 * one window's length overlaps two windows, so it holds at most twice the limit.
 */
final class MessageRateLimiter {
  /** Messages in one window. */
  final int windowMax;

  private final long windowNanos;
  private long begun;
  private int count;

  private MessageRateLimiter(int windowMax, Duration window) {
    this.windowMax = windowMax;
    this.windowNanos = window.toNanos();
  }

  /**
   * Of all messages: a snarkOS node drops a peer that sends more than 500 within 5 s. What is left
   * is for Pings, Pongs and the goodbye, which are not counted.
   */
  static MessageRateLimiter ofMessages() {
    return new MessageRateLimiter(200, Duration.ofSeconds(5));
  }

  /** Of solutions: a snarkOS node drops a peer that sends more than 64 within 60 s. */
  static MessageRateLimiter ofSolutions() {
    return new MessageRateLimiter(30, Duration.ofSeconds(60));
  }

  /** Of requests for blocks that a peer makes: a snarkOS node drops a peer that makes more. */
  static MessageRateLimiter ofBlockRequests() {
    return new MessageRateLimiter(256, Duration.ofSeconds(60));
  }

  /** Of requests for the puzzle that a peer makes: a snarkOS node drops a peer that makes more. */
  static MessageRateLimiter ofPuzzleRequests() {
    return new MessageRateLimiter(5, Duration.ofSeconds(60));
  }

  /** Whether there were enough for now. */
  boolean isSpent(long now) {
    return count == windowMax && now - begun < windowNanos;
  }

  /** Counts a message, for which there must be room. */
  void take(long now) {
    if (count == 0 || now - begun >= windowNanos) {
      begun = now;
      count = 0;
    }
    count++;
  }
}
