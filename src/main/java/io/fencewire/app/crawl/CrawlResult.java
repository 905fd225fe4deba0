package io.fencewire.app.crawl;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerTraits;
import io.fencewire.protocol.wire.AleoBlockLocators.Locator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a visit to one address. */
public sealed interface CrawlResult {
  /** The address and its source. */
  CrawlTarget lead();

  /**
   * An authenticated node.
   *
   * @param height its announced block height; null if it announced none
   * @param landmarks blocks that identify its chain; empty if it named none
   * @param rttNanos the round-trip time of a Ping; null without a Pong
   * @param connectNanos the time of dial and handshake, an upper bound of the round-trip time
   * @param told the number of addresses it returned; null if it did not reply
   * @param end why the node closed the connection; null if the crawler did
   */
  record Node(
      CrawlTarget lead,
      PeerId peer,
      PeerTraits traits,
      @Nullable Long height,
      List<Locator> landmarks,
      @Nullable Long rttNanos,
      long connectNanos,
      @Nullable Integer told,
      @Nullable CloseReason end)
      implements CrawlResult {}

  /**
   * No connection was established.
   *
   * @param reason the cause; null if nothing was dialled
   * @param detail a readable explanation, or empty
   */
  record Nobody(CrawlTarget lead, @Nullable CloseReason reason, String detail)
      implements CrawlResult {}
}
