package io.fencewire.protocol.aleo;

import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.MessageType;
import io.fencewire.protocol.wire.Ping;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The blocks that our Pings advertise: those that an application has reported, or only the genesis
 * block once that report has expired. Peers request the advertised blocks, and an application that
 * is gone can't serve them. So a report expires unless it is repeated.
 */
final class AdvertisedBlocks {
  /** How long a word is good: three times the usual interval between Pings. */
  static final long FRESH_NANOS = 60_000_000_000L;

  private final Ping bare;
  private final int sizeMax;
  private @Nullable Ping told;
  private long toldAt;
  private long lapsed;

  /**
   * Knows of the first block, if the terms' Ping has it.
   *
   * @param queueBytes how many bytes may wait for one peer
   */
  AdvertisedBlocks(HandshakeSettings terms, int queueBytes) {
    this.bare = terms.ping();
    this.sizeMax = Math.min(
        queueBytes - Integer.BYTES, terms.profile().protocol().limits().max(MessageType.PING));
  }

  /** How those without extensions are pinged now. */
  Ping ping(long now) {
    if (told != null && now - toldAt >= FRESH_NANOS) {
      lapsed++;
      told = null;
    }
    return told == null ? bare : told;
  }

  /** How often a word became too old to be repeated. */
  long lapsedCount() {
    return lapsed;
  }

  /** The height that Pings name now; 0 if they name none. */
  long height(long now) {
    AleoBlockLocators named = ping(now).locators();
    return named == null ? 0 : named.height();
  }

  /**
   * An application says which blocks there are, or with null that it has none any more. The last
   * word counts, whichever application says it.
   *
   * @return empty, or what is wrong and what would be right; then what was told before stays
   */
  String tell(@Nullable AleoBlockLocators blocks, long now) {
    if (blocks == null) {
      told = null;
      return "";
    }
    AleoBlockLocators first = bare.locators();
    if (first == null) {
      return "cannot advertise blocks: only a client of an Aleo network does";
    }
    if (!blocks.firstBlock().equals(first.firstBlock())) {
      return "the block of height 0 is %s; expected %s, the genesis block of this network"
          .formatted(blocks.firstBlock(), first.firstBlock());
    }
    Ping ping = new Ping(bare.version(), bare.nodeType(), blocks);
    int size = Frame.encode(ping).length - Integer.BYTES;
    if (size > sizeMax) {
      return String.format(
          Locale.ROOT,
          "a Ping with these blocks has %d bytes; the limit is %d (server.queue)",
          size,
          sizeMax);
    }
    told = ping;
    toldAt = now;
    return "";
  }
}
