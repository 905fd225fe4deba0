package io.fencewire.api.subscription;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRunNumber;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Picks the newest messages of a replay, with the gaps among them.
 *
 * @param <E> a message or a gap
 */
final class LastMessagesBuffer<E> {
  private static final long BYTES_MAX = 64L * 1024 * 1024;

  private final int count;
  private final PriorityQueue<Candidate<E>> newest = new PriorityQueue<>(
      Comparator.<Candidate<E>>comparingLong(Candidate::time).thenComparingLong(Candidate::order));
  private final Map<PeerId, AuthorTail<E>> authors = new LinkedHashMap<>();
  private long added;
  private long bytes;
  private boolean isFull;

  /** A message, and the gaps of its author directly before it. */
  private record Candidate<E>(
      E message, List<E> gaps, PeerId author, long time, long order, int size) {}

  private static final class AuthorTail<E> {
    private final List<E> gaps = new ArrayList<>();
    private @Nullable LogId log;
    private long time = Long.MIN_VALUE;
    private int candidates;
  }

  LastMessagesBuffer(int count) {
    this.count = count;
  }

  /** Adds the next message. Its publish time is an estimate, so the author's order overrides it. */
  void add(E message, LogId log, long publishTime, int size) {
    AuthorTail<E> tail = tail(log.author());
    long time;
    if (tail.log != null && LogRunNumber.isEarlier(log, tail.log)) {
      time = Math.min(publishTime, tail.time - 1);
    } else {
      time = Math.max(publishTime, tail.time);
      tail.time = time;
      tail.log = log;
    }
    newest.add(new Candidate<>(message, List.copyOf(tail.gaps), log.author(), time, added++, size));
    tail.gaps.clear();
    tail.candidates++;
    bytes += size;
    isFull |= newest.size() >= count || bytes > BYTES_MAX;
    while (newest.size() > count || bytes > BYTES_MAX) {
      Candidate<E> oldest = newest.remove();
      bytes -= oldest.size;
      tail(oldest.author).candidates--;
    }
  }

  void addGap(E gap, LogId log) {
    tail(log.author()).gaps.add(gap);
  }

  private AuthorTail<E> tail(PeerId author) {
    return authors.computeIfAbsent(author, none -> new AuthorTail<>());
  }

  /** The messages, oldest first, and each gap that may have been among the newest. */
  List<E> result() {
    long oldest = isFull ? newest.element().order : -1;
    List<E> result = new ArrayList<>();
    newest.stream().sorted(newest.comparator()).forEach(one -> {
      if (one.order != oldest) {
        result.addAll(one.gaps);
      }
      result.add(one.message);
    });
    authors.values().stream()
        .filter(tail -> !isFull || tail.candidates > 0)
        .forEach(tail -> result.addAll(tail.gaps));
    return result;
  }
}
