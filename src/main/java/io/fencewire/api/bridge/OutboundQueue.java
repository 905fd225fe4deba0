package io.fencewire.api.bridge;

import io.fencewire.api.bridge.TransferOrder.Mode;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished messages of a bridged address, and the transfers that may start without breaking their order.
 *
 * <p>The first message goes to any node. If that gives a receipt, it gets a <em>turn</em>: further
 * messages follow in pipelined batches. Only one node has a turn, so another can take what it refuses.
 * A <em>plain</em> node gives no receipts. It gets one send at a time, and requests concurrently.
 */
final class OutboundQueue<T extends OutboundQueue.Item> {
  static final int BATCH_MESSAGES_MAX = 128;

  /** After this long without an answer, later messages may go to another node. */
  private static final long OVERDUE_NANOS = InboundSequencer.HOLD_NANOS + 1_000_000_000L;

  /** A publish waits this long to learn whether the node of an earlier request is plain. */
  private static final long FIRST_ANSWER_NANOS = 10_000_000_000L;

  private static final long STUCK_NANOS = 60_000_000_000L;
  private static final long TURN_NANOS = 1_000_000_000L;
  private static final int OVERHEAD_BYTES = 512;
  private static final int BATCHES_MAX = 8;
  private static final int BATCH_BYTES_MAX = 64 * 1024;
  private static final int WINDOW_BYTES_MIN = 8 * 1024;
  private static final int PEERS_MAX = 256;

  /** While several nodes take turns, a backlog is split into this many. */
  private static final int SHARES = 4;

  /** A node that gets this many turns in a row counts as the only one. */
  private static final int LONE_TURNS = 8;

  /** The call that has made a message. */
  enum Kind {
    /** One consumer gets it. */
    SEND,
    /** One consumer gets it, and replies. */
    REQUEST,
    /** All consumers get it. */
    PUBLISH
  }

  /** A queued message. */
  interface Item {
    /** Later messages have higher ids. */
    long id();

    Kind kind();

    int length();

    /** False if it is so near a size limit that it must travel alone, and without its order. */
    boolean hasRoomForOrder();
  }

  /** Messages on their way. */
  static final class Transfer<T extends Item> {
    final TransferOrder order;
    final List<T> messages;
    final int bytes;

    @Nullable
    PeerId peer;

    private long sentAt;
    private long overtakenBy;

    private Transfer(TransferOrder order, List<T> messages, long now) {
      this.order = order;
      this.messages = messages;
      this.bytes = messages.stream().mapToInt(Item::length).sum();
      this.sentAt = now;
    }

    T first() {
      return messages.get(0);
    }

    /** It is sent to this node. A node that was tried before has not delivered it. */
    void sentTo(PeerId node, long now) {
      peer = node;
      sentAt = now;
    }

    private boolean isOverdue(long now) {
      return now - sentAt >= OVERDUE_NANOS;
    }
  }

  /** The time in which one node gets batches. */
  private static final class Turn {
    private final PeerId peer;
    private boolean hasBegun;
    private long beganAt;
    private int messagesLeft;

    private Turn(PeerId peer) {
      this.peer = peer;
    }
  }

  private final long maxBytes;
  private final Map<Long, T> unfinished = new LinkedHashMap<>();
  private final NavigableMap<Long, T> waiting = new TreeMap<>();
  private final List<Transfer<T>> open = new ArrayList<>();
  private final Map<PeerId, Boolean> receiptsByPeer = new LinkedHashMap<>();
  private @Nullable Turn turn;
  private @Nullable PeerId lastPeer;
  private int sharedTurnsLeft;
  private int peakBacklog;
  private int windowBytes = WINDOW_BYTES_MIN;
  private int openPublishes;
  private long lastNumber;
  private long lastPublish;
  private long bytes;

  OutboundQueue(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Counts a message until it is finished, or throws if there is no room. */
  void admit(T message) {
    long size = (long) message.length() + OVERHEAD_BYTES;
    if (size > maxBytes - bytes) {
      throw new IllegalStateException(
          "the bridge's queue is full (maxQueuedBytes is " + maxBytes + ")");
    }
    bytes += size;
    unfinished.put(message.id(), message);
  }

  /** Lets an admitted message wait for a transfer, unless it is finished. */
  void enqueue(T message) {
    if (unfinished.containsKey(message.id())) {
      peakBacklog = waiting.isEmpty() ? 1 : Math.max(peakBacklog, waiting.size() + 1);
      waiting.put(message.id(), message);
    }
  }

  /** A transfer that may start now, or null. */
  @Nullable
  Transfer<T> next(long now) {
    if (waiting.isEmpty()) {
      turn = open.isEmpty() ? null : turn;
      return null;
    }
    T head = waiting.firstEntry().getValue();
    if (head.kind() == Kind.PUBLISH) {
      return open.stream().allMatch(earlier -> allowsPublish(earlier, now))
          ? start(Mode.PUBLISH, List.of(head), 0, now)
          : null;
    }
    if (openPublishes > 0) {
      return null;
    }
    if (turn != null
        && turn.hasBegun
        && (turn.messagesLeft == 0 || now - turn.beganAt >= TURN_NANOS)) {
      turn = null;
    }
    if (turn != null && head.hasRoomForOrder()) {
      return turn.hasBegun || begin(turn, now) ? nextBatch(turn, now) : null;
    }
    turn = null;
    if (open.isEmpty()) {
      return start(Mode.SINGLE, List.of(head), 0, now);
    }
    return head.hasRoomForOrder() && mayProbe(now)
        ? start(Mode.PROBE, List.of(head), 0, now)
        : null;
  }

  private boolean allowsPublish(Transfer<T> earlier, long now) {
    return mayBePassed(earlier)
        && !givesReceipts(earlier.peer)
        && (isPlain(earlier.peer) || now - earlier.sentAt >= FIRST_ANSWER_NANOS);
  }

  /** A single send may still go to a plain node, which would deliver it late. So it is passed only if none is known. */
  private boolean mayBePassed(Transfer<T> earlier) {
    return earlier.peer != null
        && (earlier.order.mode() == Mode.BATCH
            || (earlier.first().hasRoomForOrder()
                && (earlier.first().kind() == Kind.REQUEST
                    || (givesReceipts(earlier.peer) && !receiptsByPeer.containsValue(false)))));
  }

  /** Two probes look for another node. More would only load a slow link. */
  private boolean mayProbe(long now) {
    return open.stream()
            .allMatch(one -> mayBePassed(one) && (!givesReceipts(one.peer) || one.isOverdue(now)))
        && open.stream()
                .filter(one -> one.order.mode() == Mode.PROBE && givesReceipts(one.peer))
                .count()
            < 2;
  }

  private boolean begin(Turn next, long now) {
    if (!open.stream()
        .allMatch(one -> mayBePassed(one)
            && !next.peer.equals(one.peer)
            && (isPlain(one.peer) || one.isOverdue(now)))) {
      return false;
    }
    next.hasBegun = true;
    next.beganAt = now;
    next.messagesLeft = sharedTurnsLeft > 0 ? Math.max(1, peakBacklog / SHARES) : Integer.MAX_VALUE;
    return true;
  }

  private @Nullable Transfer<T> nextBatch(Turn current, long now) {
    List<Transfer<T>> earlier = open.stream()
        .filter(one -> one.order.mode() == Mode.BATCH && current.peer.equals(one.peer))
        .toList();
    int room = Math.min(
        BATCH_BYTES_MAX,
        windowBytes - earlier.stream().mapToInt(one -> one.bytes).sum());
    if (earlier.size() == BATCHES_MAX || room <= 0) {
      return null;
    }
    List<T> messages = new ArrayList<>();
    for (T one : waiting.values()) {
      room -= one.length();
      if (one.kind() == Kind.PUBLISH
          || !one.hasRoomForOrder()
          || (room < 0 && !messages.isEmpty())
          || messages.size() == Math.min(BATCH_MESSAGES_MAX, current.messagesLeft)) {
        break;
      }
      messages.add(one);
    }
    current.messagesLeft -= messages.size();
    Transfer<T> batch = start(Mode.BATCH, messages, earlier.isEmpty() ? 0 : lastNumber, now);
    batch.sentTo(current.peer, now);
    return batch;
  }

  private Transfer<T> start(Mode mode, List<T> messages, long after, long now) {
    Transfer<T> transfer =
        new Transfer<>(new TransferOrder(mode, ++lastNumber, after, lastPublish), messages, now);
    messages.forEach(one -> waiting.remove(one.id()));
    for (Transfer<T> earlier : open) {
      boolean isOfThisTurn =
          turn != null && turn.peer.equals(earlier.peer) && earlier.order.mode() == Mode.BATCH;
      if (mode != Mode.PROBE && !isOfThisTurn && !isPlain(earlier.peer)) {
        earlier.overtakenBy =
            Math.max(earlier.overtakenBy, messages.get(messages.size() - 1).id());
      }
    }
    if (mode == Mode.PUBLISH) {
      openPublishes++;
    } else {
      open.add(transfer);
    }
    return transfer;
  }

  /**
   * A node has taken the first {@code taken} messages of a transfer, and will never deliver the rest.
   *
   * @return see {@link #refused}
   */
  List<T> confirmed(Transfer<T> transfer, int taken, long now) {
    PeerId peer = Objects.requireNonNull(transfer.peer);
    remember(peer, true);
    if (transfer.order.mode() != Mode.BATCH) {
      // The first turn is shared, because other nodes had no chance yet.
      sharedTurnsLeft = lastPeer == null
          ? 1
          : peer.equals(lastPeer) ? Math.max(0, sharedTurnsLeft - 1) : LONE_TURNS;
      lastPeer = peer;
      turn = new Turn(peer);
    } else if (taken < transfer.messages.size()) {
      turn = null;
    }
    // On a slow link, a large window would make its last batches time out.
    windowBytes = now - transfer.sentAt < TURN_NANOS
        ? Math.min(BATCHES_MAX * BATCH_BYTES_MAX, windowBytes + transfer.bytes)
        : Math.max(WINDOW_BYTES_MIN, windowBytes / 2);
    return putBack(transfer, taken);
  }

  /**
   * None of a transfer's messages was delivered, so they wait again.
   *
   * @return those that the caller must fail instead, because later ones have passed them
   */
  List<T> refused(Transfer<T> transfer) {
    turn = null;
    return putBack(transfer, 0);
  }

  private List<T> putBack(Transfer<T> transfer, int from) {
    open.remove(transfer);
    List<T> overtaken = new ArrayList<>();
    for (T one : transfer.messages.subList(from, transfer.messages.size())) {
      if (one.id() < transfer.overtakenBy) {
        overtaken.add(one);
      } else {
        enqueue(one);
      }
    }
    return overtaken;
  }

  /** A transfer has ended without a receipt. Its messages are never sent again. */
  void ended(Transfer<T> transfer, boolean hasSucceeded) {
    boolean isOrdered = hasSucceeded && transfer.first().hasRoomForOrder();
    open.remove(transfer);
    if (transfer.order.mode() == Mode.PUBLISH) {
      openPublishes--;
      lastPublish = isOrdered ? Math.max(lastPublish, transfer.order.number()) : lastPublish;
    } else if (transfer.order.mode() == Mode.BATCH) {
      turn = null;
      windowBytes = WINDOW_BYTES_MIN;
    } else if (isOrdered && transfer.peer != null) {
      remember(transfer.peer, false);
    }
  }

  private void remember(PeerId peer, boolean givesReceipts) {
    receiptsByPeer.remove(peer);
    receiptsByPeer.put(peer, givesReceipts);
    if (receiptsByPeer.size() > PEERS_MAX) {
      receiptsByPeer.remove(receiptsByPeer.keySet().iterator().next());
    }
  }

  boolean givesReceipts(@Nullable PeerId peer) {
    return receiptsByPeer.getOrDefault(peer, false);
  }

  private boolean isPlain(@Nullable PeerId peer) {
    return !receiptsByPeer.getOrDefault(peer, true);
  }

  /** What the waiting messages have long been waiting for, or null. */
  @Nullable
  String stall(long now) {
    for (Transfer<T> one : open) {
      if (hasWaiting() && one.isOverdue(now)) {
        return waiting.size() + " messages wait for "
            + (one.peer == null ? "a node with a consumer" : "an answer of " + one.peer.brief());
      }
    }
    return null;
  }

  /** The same for health, once a message has waited for a minute; empty until then. */
  String longStall(ToLongFunction<T> queuedAt, long now) {
    if (hasWaiting()
        && now - queuedAt.applyAsLong(waiting.firstEntry().getValue()) >= STUCK_NANOS) {
      return Objects.requireNonNullElse(
          stall(now),
          waiting.size() + " messages wait until a node takes more, while "
              + (unfinished.size() - waiting.size()) + " earlier ones are unanswered");
    }
    return open.stream()
        .filter(one -> givesReceipts(one.peer) && now - one.sentAt >= STUCK_NANOS)
        .map(one -> "a transfer waits for the receipt of "
            + Objects.requireNonNull(one.peer).brief())
        .findFirst()
        .orElse("");
  }

  /** Ends a message. False if it had ended before. */
  boolean finish(T message) {
    waiting.remove(message.id());
    boolean wasOpen = unfinished.remove(message.id()) != null;
    bytes -= wasOpen ? (long) message.length() + OVERHEAD_BYTES : 0;
    return wasOpen;
  }

  /** Keeps a message from any transfer. False if it does not wait for one. */
  boolean withdraw(T message) {
    return waiting.remove(message.id()) != null;
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  boolean isEmpty() {
    return unfinished.isEmpty();
  }

  /** All messages, also those in flight. */
  List<T> unfinished() {
    return List.copyOf(unfinished.values());
  }
}
