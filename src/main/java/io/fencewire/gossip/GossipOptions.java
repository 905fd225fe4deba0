package io.fencewire.gossip;

import io.fencewire.protocol.wire.Bytes;
import java.time.Duration;

/**
 * The settings of gossip.
 *
 * @param journalBytes the size of the batch cache, which serves slow or reconnecting peers and
 *     subscribers
 * @param validate the timeout of a validator
 * @param form how transactions and solutions are sent to peers without extensions
 * @param network the network's id; it is signed with every batch
 * @param linger how long a closing node waits for a peer to receive its messages
 * @param carry which topics the node receives
 * @param validationRetry for how long a failed validation is retried before its message is a gap
 * @param deduplicates whether equal bodies on the topics of snarkOS are delivered once
 */
public record GossipOptions(
    long journalBytes,
    Duration validate,
    ItemFormat form,
    Bytes network,
    Duration linger,
    Carry carry,
    Duration validationRetry,
    boolean deduplicates,
    boolean prefersGateway) {
  /** Which topics a node receives. */
  public enum Carry {
    ALL,
    /** Only those that it uses. It is an edge node. */
    WANTED,
    /** Also those of its devices. It is a site's gateway. */
    SITE
  }

  /** The default of {@code journalBytes}. */
  public static final int JOURNAL_BYTES = 64 * 1024 * 1024;

  /** The default of {@code validate}. */
  public static final Duration VALIDATE = Duration.ofSeconds(5);

  /** The default of {@code linger}. */
  public static final Duration LINGER = Duration.ofSeconds(10);

  /** The default of {@code validationRetry}. */
  public static final Duration VALIDATION_RETRY = Duration.ofSeconds(30);

  /** For a node that uses every gateway that it has dialled. */
  public GossipOptions(
      long journalBytes,
      Duration validate,
      ItemFormat form,
      Bytes network,
      Duration linger,
      Carry carry,
      Duration validationRetry,
      boolean deduplicates) {
    this(
        journalBytes, validate, form, network, linger, carry, validationRetry, deduplicates, false);
  }

  /** With the default retry time, and with deduplication. */
  public GossipOptions(
      long journalBytes,
      Duration validate,
      ItemFormat form,
      Bytes network,
      Duration linger,
      Carry carry) {
    this(journalBytes, validate, form, network, linger, carry, VALIDATION_RETRY, true);
  }

  /** With the default linger, for a node that carries every topic. */
  public GossipOptions(long journalBytes, Duration validate, ItemFormat form, Bytes network) {
    this(journalBytes, validate, form, network, LINGER, Carry.ALL);
  }

  /** The defaults, in a Fencewire network. */
  public static GossipOptions of(Bytes network) {
    return new GossipOptions(JOURNAL_BYTES, VALIDATE, ItemFormat.PRIVATE, network);
  }

  /** Whether nodes sign what they publish. Those of snarkOS do not. */
  public boolean signs() {
    return form == ItemFormat.PRIVATE;
  }

  /** Checks the ranges. The option parser requires a larger cache than the simulator does. */
  public GossipOptions {
    if (journalBytes < 1024) {
      throw new IllegalArgumentException(
          "cache.maxBytes must be at least 1024 bytes, not " + journalBytes);
    }
    if (validate.toMillis() < 1) {
      throw new IllegalArgumentException(
          "gossip.validationTimeout must be at least 1ms, not " + validate);
    }
  }
}
