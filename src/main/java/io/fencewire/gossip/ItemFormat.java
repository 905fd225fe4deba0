package io.fencewire.gossip;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.UnconfirmedSolution;
import io.fencewire.protocol.wire.UnconfirmedTransaction;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What applications may publish in a kind of network, and how transactions and solutions are
 * encoded there.
 */
public enum ItemFormat {
  /** A Fencewire network: any topic is allowed, and the id of an item is the digest of its body. */
  PRIVATE {
    @Override
    String problem(String topic, List<Bytes> messages) {
      try {
        TopicMessage.check(topic);
      } catch (IllegalArgumentException e) {
        return String.valueOf(e.getMessage());
      }
      return longest(messages) <= WireLimits.PRIVATE_BODY_MAX
          ? ""
          : "a message of " + longest(messages) + " bytes exceeds the limit of "
              + WireLimits.PRIVATE_BODY_MAX + " bytes";
    }

    @Override
    boolean needsValidation(String topic) {
      return false;
    }

    @Override
    AleoGossipItem published(String topic, Bytes body) {
      WireMessage message = TopicMessage.of(topic, body);
      return new AleoGossipItem(topic, ItemKey.of(topic, body), body, message, true);
    }

    @Override
    @Nullable
    AleoGossipItem received(WireMessage message) {
      if (message instanceof UnconfirmedTransaction one) {
        Bytes body = one.transaction();
        boolean hasValidId = one.id().equals(TopicMessage.transactionId(body));
        ItemKey key = ItemKey.of(TopicMessage.TRANSACTIONS, body);
        return new AleoGossipItem(TopicMessage.TRANSACTIONS, key, body, message, hasValidId);
      }
      if (message instanceof UnconfirmedSolution one) {
        Bytes body = one.solution();
        boolean hasValidId = one.id() == TopicMessage.solutionId(body);
        ItemKey key = ItemKey.of(TopicMessage.SOLUTIONS, body);
        return new AleoGossipItem(TopicMessage.SOLUTIONS, key, body, message, hasValidId);
      }
      return null;
    }
  },
  /**
   * An Aleo network has only transactions and solutions. Their ids derive from content that this
   * library can't parse. So for applications the declared id is a prefix of the body: 32 bytes for
   * a transaction, 8 for a solution. A snarkOS node disconnects a peer that forwards an item with a
   * wrong id, so only validated items are forwarded.
   */
  ALEO {
    @Override
    String problem(String topic, List<Bytes> messages) {
      if (!isItem(topic)) {
        return "an Aleo network has only the topics '" + TopicMessage.TRANSACTIONS + "' and '"
            + TopicMessage.SOLUTIONS + "'";
      }
      try {
        messages.forEach(body -> published(topic, body));
        return "";
      } catch (IllegalArgumentException e) {
        return String.valueOf(e.getMessage());
      }
    }

    @Override
    boolean needsValidation(String topic) {
      return isItem(topic);
    }

    @Override
    AleoGossipItem published(String topic, Bytes body) {
      return new AleoGossipItem(topic, ItemKey.of(topic, body), body, message(topic, body), true);
    }

    @Override
    @Nullable
    AleoGossipItem received(WireMessage message) {
      if (message instanceof UnconfirmedTransaction transaction) {
        Bytes bytes = transaction.transaction();
        ByteWriter whole = new ByteWriter(TRANSACTION_ID + bytes.size());
        return item(TopicMessage.TRANSACTIONS, whole.bytes(transaction.id()).bytes(bytes), message);
      }
      if (message instanceof UnconfirmedSolution solution) {
        Bytes bytes = solution.solution();
        ByteWriter whole = new ByteWriter(Long.BYTES + bytes.size());
        return item(TopicMessage.SOLUTIONS, whole.u64(solution.id()).bytes(bytes), message);
      }
      return null;
    }
  };

  private static final int TRANSACTION_ID = 32;

  /** Why these can't be published; empty if they can. */
  abstract String problem(String topic, List<Bytes> messages);

  /** Whether messages of this topic may be forwarded only after validation. */
  abstract boolean needsValidation(String topic);

  /** An item that an application of this node publishes. */
  abstract AleoGossipItem published(String topic, Bytes body);

  /** The item that a peer's message carries; null if it carries none. */
  abstract @Nullable AleoGossipItem received(WireMessage message);

  /** What peers without extensions are sent for a batch: nothing, for most topics. */
  List<WireMessage> items(Batch batch) {
    return isItem(batch.topic())
        ? batch.messages().stream()
            .map(body -> published(batch.topic(), body).message())
            .toList()
        : List.of();
  }

  /** Whether peers without extensions know this topic. */
  boolean isItem(String topic) {
    return TopicMessage.isItem(topic);
  }

  private static int longest(List<Bytes> messages) {
    int longest = 0;
    for (Bytes body : messages) {
      longest = Math.max(longest, body.size());
    }
    return longest;
  }

  private static AleoGossipItem item(String topic, ByteWriter whole, WireMessage message) {
    Bytes body = Bytes.wrap(whole.toArray());
    return new AleoGossipItem(topic, ItemKey.of(topic, body), body, message, true);
  }

  /** The wire message for an application's body: the id, and then the rest. */
  private static WireMessage message(String topic, Bytes body) {
    ByteReader in = new ByteReader(body.toArray(), 0, body.size());
    try {
      return topic.equals(TopicMessage.TRANSACTIONS)
          ? new UnconfirmedTransaction(
              in.bytes(TRANSACTION_ID, "transaction id"), rest(in, WireLimits.ALEO_TRANSACTION_MAX))
          : new UnconfirmedSolution(in.u64("solution id"), rest(in, WireLimits.ALEO_SOLUTION_MAX));
    } catch (WireException e) {
      throw new IllegalArgumentException(
          "in an Aleo network a message must start with its id: " + e.getMessage(), e);
    }
  }

  private static Bytes rest(ByteReader in, int max) throws WireException {
    if (in.remaining() > max) {
      throw new IllegalArgumentException("a message on this topic may have at most " + max
          + " bytes after its id, not " + in.remaining());
    }
    return in.bytes(in.remaining(), "item");
  }
}
