package io.fencewire.protocol.aleo;

import io.fencewire.peer.Attempts;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerTraits;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.handshake.NetworkProtocol;
import io.fencewire.protocol.handshake.ProtocolSession;
import io.fencewire.protocol.wire.AleoBlockLocators;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@link NetworkProtocol} of snarkOS networks: rate limits, blocks and bans. */
public final class AleoProtocol implements NetworkProtocol {
  /**
   * How often an IP address is dialled. A snarkOS node bans one for five minutes that knocks more
   * than ten times within 10 s.
   */
  static final int DIALS_MAX = 8;

  static final Duration DIALS_WINDOW = Duration.ofSeconds(10);

  private final AdvertisedBlocks blocks;
  private final boolean serves;
  private final int queueBytes;
  private final Attempts dials = new Attempts(DIALS_MAX, DIALS_WINDOW);
  private long unanswered;

  /**
   * A server with these terms.
   *
   * @param queueBytes how many bytes may wait for one peer, so that no longer frame can ever leave
   */
  public AleoProtocol(HandshakeSettings terms, int queueBytes) {
    this.blocks = new AdvertisedBlocks(terms, queueBytes);
    this.serves = terms.nodeType() != NodeType.PROVER;
    this.queueBytes = queueBytes;
  }

  @Override
  public ProtocolSession with(PeerTraits traits) {
    return new AleoPeer(this, traits.version());
  }

  @Override
  public boolean isDialledTooOften(ListenAddress address, long now) {
    return dials.isSpent(address, now);
  }

  /** There a handshake that is broken off is an error, and each dial counts against the dialler. */
  @Override
  public boolean toleratesLooks() {
    return false;
  }

  @Override
  public void dialled(ListenAddress address, long now) {
    dials.take(address, now);
  }

  @Override
  public String tellBlocks(@Nullable AleoBlockLocators told, long now) {
    return blocks.tell(told, now);
  }

  @Override
  public long height(long now) {
    return blocks.height(now);
  }

  @Override
  public Map<String, Long> counters() {
    return Map.of("blocks_lapsed", blocks.lapsedCount(), "requests_unanswered", unanswered);
  }

  /** Which blocks our Pings name. */
  AdvertisedBlocks blocks() {
    return blocks;
  }

  /**
   * Whether applications of this node can be asked for blocks and the puzzle; a prover has none.
   */
  boolean serves() {
    return serves;
  }

  /** The longest frame that can ever leave. */
  int queueBytes() {
    return queueBytes;
  }

  /** So many requests were open for too long. */
  void unanswered(int requests) {
    unanswered += requests;
  }
}
