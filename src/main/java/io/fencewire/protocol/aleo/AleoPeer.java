package io.fencewire.protocol.aleo;

import io.fencewire.peer.Outcome;
import io.fencewire.protocol.handshake.ProtocolSession;
import io.fencewire.protocol.wire.AddressResponse;
import io.fencewire.protocol.wire.AleoBlockLocators.Locator;
import io.fencewire.protocol.wire.AleoBlockResponse;
import io.fencewire.protocol.wire.AleoNoBlocksResponse;
import io.fencewire.protocol.wire.MessageType;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.UnconfirmedSolution;
import io.fencewire.protocol.wire.UnconfirmedTransaction;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The protocol state of one snarkOS peer. snarkOS drops and bans a node that sends too much, too
 * early, or a message that its version does not know. Such messages are refused here, before they
 * are written.
 */
final class AleoPeer implements ProtocolSession {
  /** From this message version on, peers take transactions of more than 128,000 bytes. */
  private static final long LONG_TRANSACTIONS_SINCE = 32;

  /** From this message version on, peers know the newer form of answers with blocks. */
  private static final long NEWER_BLOCKS_SINCE = 23;

  /** From this message version on, peers know the word that there are no such blocks. */
  private static final long NO_BLOCKS_SINCE = 34;

  /** What a message with a transaction may have before, its id included. */
  private static final int SHORT_TRANSACTION_MAX = 128_000;

  private final AleoProtocol network;
  private final long version;
  private final PendingBlockRequests requests = new PendingBlockRequests();
  private final MessageRateLimiter messages = MessageRateLimiter.ofMessages();
  private final MessageRateLimiter solutions = MessageRateLimiter.ofSolutions();
  private @Nullable Long height;
  private List<Locator> landmarks = List.of();

  AleoPeer(AleoProtocol network, long version) {
    this.network = network;
    this.version = version;
  }

  @Override
  public WireMessage ping(long nonce, long now) {
    return network.blocks().ping(now);
  }

  @Override
  public @Nullable Outcome refusal(WireMessage message, int size, boolean vouched, long now) {
    int max = maxOf(message.type());
    if (max == 0) {
      return Outcome.UNSUPPORTED;
    }
    Outcome unanswerable = requests.refusal(message, now);
    if (unanswerable != null) {
      return unanswerable;
    }
    boolean neverLeaves =
        PendingBlockRequests.isAnswer(message) && size + Integer.BYTES > network.queueBytes();
    if (size > max || neverLeaves) {
      return Outcome.TOO_LARGE;
    }
    Outcome unknown = refusal(message, size, version, vouched);
    if (unknown != null) {
      return unknown;
    }
    boolean tooMuch =
        messages.isSpent(now) || (message instanceof UnconfirmedSolution && solutions.isSpent(now));
    return tooMuch ? Outcome.FULL : null;
  }

  /** This node never asks for blocks, and takes none. But peers may ask it for some. */
  private static int maxOf(MessageType type) {
    return type == MessageType.BLOCK_RESPONSE
        ? WireLimits.ALEO_BLOCKS_MAX
        : WireLimits.ALEO.max(type);
  }

  /** Why a peer of this message version would drop us for a message; null if it would not. */
  static @Nullable Outcome refusal(WireMessage message, int size, long version, boolean vouched) {
    boolean carriesItem =
        message instanceof UnconfirmedTransaction || message instanceof UnconfirmedSolution;
    boolean empty =
        message instanceof AddressResponse response && response.addresses().isEmpty();
    boolean newer = message instanceof AleoBlockResponse blocks && blocks.consensusVersion() != 0;
    boolean unknown = (newer && version < NEWER_BLOCKS_SINCE)
        || (message instanceof AleoNoBlocksResponse && version < NO_BLOCKS_SINCE);
    if ((carriesItem && !vouched) || empty || unknown) {
      return Outcome.UNSUPPORTED;
    }
    return carriesItem && version < LONG_TRANSACTIONS_SINCE && size > SHORT_TRANSACTION_MAX
        ? Outcome.TOO_LARGE
        : null;
  }

  @Override
  public void written(WireMessage message, long now) {
    messages.take(now);
    if (message instanceof UnconfirmedSolution) {
      solutions.take(now);
    }
    requests.written(message);
  }

  @Override
  public void pinged(Ping ping) {
    if (ping.locators() != null) {
      height = ping.locators().height();
      landmarks = ping.locators().landmarks();
    }
  }

  /** Every 25 s a snarkOS node drops the peer from which it has heard least recently. */
  @Override
  public boolean returnsPings() {
    return true;
  }

  @Override
  public @Nullable Long height() {
    return height;
  }

  @Override
  public List<Locator> landmarks() {
    return landmarks;
  }

  @Override
  public Request take(WireMessage request, long now) {
    if (!network.serves()) {
      return Request.IGNORED;
    }
    network.unanswered(requests.expire(now));
    return requests.take(request, now) ? Request.ASKED : Request.REFUSED;
  }

  @Override
  public void drop(WireMessage request) {
    requests.drop(request);
  }

  @Override
  public int open(long now) {
    network.unanswered(requests.expire(now));
    return requests.openCount();
  }
}
