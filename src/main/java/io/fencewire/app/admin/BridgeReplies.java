package io.fencewire.app.admin;

import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.protocol.wire.DrainNotice;
import io.fencewire.protocol.wire.RefusalCause;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.Message;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The messages that wait for one client's reply: jobs, validations, and those of readers. */
final class BridgeReplies {
  private final ByteBudget.Share budget;
  private final Map<String, Pending> byReplyAddress = new LinkedHashMap<>();
  private final Map<String, Integer> counts = new HashMap<>();
  private final Map<String, Promise<Void>> drains = new HashMap<>();

  private static final class Pending {
    private final Message<Object> message;
    private final int bytes;
    private final long deadline;
    private boolean isWritten;

    private Pending(Message<Object> message, int bytes, long deadline) {
      this.message = message;
      this.bytes = bytes;
      this.deadline = deadline;
    }
  }

  BridgeReplies(ByteBudget jobs) {
    this.budget = jobs.share();
  }

  /** Adds a message. The result is to be run when the socket has taken it. */
  Runnable add(String replyAddress, Message<Object> message, int bytes, long now) {
    Pending pending = new Pending(
        message, bytes + BridgeMemory.OVERHEAD, now + JsonBus.timeoutMillis(message) * 1_000_000);
    byReplyAddress.put(replyAddress, pending);
    budget.add(pending.bytes);
    counts.merge(message.address(), 1, Integer::sum);
    return () -> pending.isWritten = true;
  }

  /** Removes the message with this reply address; null if there is none. */
  @Nullable
  Message<Object> take(String replyAddress) {
    Pending pending = byReplyAddress.remove(replyAddress);
    if (pending == null) {
      return null;
    }
    budget.add(-pending.bytes);
    String address = pending.message.address();
    if (counts.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1) == null) {
      Promise<Void> drain = drains.remove(address);
      if (drain != null) {
        drain.complete();
      }
    }
    return pending.message;
  }

  boolean hasRoom(long now) {
    if (!budget.hasRoom()) {
      expire(now);
    }
    return budget.hasRoom();
  }

  /** Drops the messages whose senders have timed out. */
  void expire(long now) {
    byReplyAddress.entrySet().stream()
        .filter(entry -> now - entry.getValue().deadline >= 0)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::take);
  }

  /** Whether the client has been sent a message that it has yet to answer. */
  boolean isAwaiting() {
    return byReplyAddress.values().stream().anyMatch(pending -> pending.isWritten);
  }

  int count(String address) {
    return counts.getOrDefault(address, 0);
  }

  /** Completes when no message from this address waits any more. */
  Future<Void> whenAnswered(String address) {
    return count(address) == 0
        ? Future.succeededFuture()
        : drains.computeIfAbsent(address, none -> Promise.promise()).future();
  }

  /** The client is gone. A message that it was never sent is safe to give to another. */
  void failAll(boolean hasCrashed) {
    int code = hasCrashed ? JsonBus.CRASHED : JsonBus.GONE;
    new LinkedHashMap<>(byReplyAddress).forEach((reply, pending) -> fail(reply, pending, code));
  }

  /** Another client gets the messages from this address. */
  void handBack(String address) {
    new LinkedHashMap<>(byReplyAddress).forEach((reply, pending) -> {
      if (pending.message.address().equals(address)) {
        fail(reply, pending, JsonBus.GONE);
      }
    });
  }

  private void fail(String replyAddress, Pending pending, int code) {
    take(replyAddress);
    if (pending.isWritten) {
      NodeBus.fail(pending.message, code, RefusalCause.WORKER_GONE_TEXT);
    } else {
      NodeBus.fail(pending.message, NodeBus.BUSY, DrainNotice.HANDED_BACK);
    }
  }
}
