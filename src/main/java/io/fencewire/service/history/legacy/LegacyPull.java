package io.fencewire.service.history.legacy;

import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.service.history.legacy.LegacyCodec.GiveQuery;
import io.fencewire.service.history.legacy.LegacyCodec.LogListing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One pull from a released node. That node knows no byte limit and sends in any order, so it is
 * asked for as many batches as are expected to fit.
 */
final class LegacyPull {
  /** A batch size to assume at first. */
  static final int SIZE_GUESS = 16 * 1024;

  private final PullRequest request;
  private final List<LogRange> asked = new ArrayList<>();
  private final Map<LogId, TreeMap<Long, AgedBatch>> received = new HashMap<>();
  private final int expectedSize;
  private int bytes;
  private int count;

  LegacyPull(PullRequest request, int expectedSize) {
    this.request = request;
    this.expectedSize = expectedSize;
    long left = Math.max(1, request.bytesMax() / expectedSize);
    for (LogRange range : request.ranges()) {
      if (left > 0) {
        long to = Math.min(range.to(), range.from() + left - 1);
        asked.add(new LogRange(range.log(), range.from(), to));
        left -= to - range.from() + 1;
      }
    }
  }

  GiveQuery query() {
    return new GiveQuery(
        asked.stream().map(one -> new LogListing(one.log(), 0, List.of(one))).toList());
  }

  /** Takes a batch. Returns false if the estimate was so wrong that the transfer should stop. */
  boolean add(AgedBatch one) {
    received
        .computeIfAbsent(one.batch().log(), none -> new TreeMap<>())
        .put(one.batch().number(), one);
    bytes += one.batch().size();
    count++;
    return !isCutOff();
  }

  private boolean isCutOff() {
    return bytes > 2 * SyncMessage.PULL_BYTES;
  }

  /** The batch size to expect next time. */
  int meanSize() {
    return count == 0 ? Math.max(128, expectedSize / 2) : bytes / count;
  }

  /** Only a finished transfer proves that a batch is absent. */
  SyncMessage.SyncReply reply() {
    List<AgedBatch> batches = new ArrayList<>();
    List<LogRange> absent = new ArrayList<>();
    List<LogRange> omitted = new ArrayList<>();
    int size = 0;
    for (LogRange range : asked) {
      TreeMap<Long, AgedBatch> log = received.getOrDefault(range.log(), new TreeMap<>());
      for (long number = range.from();
          number <= range.to() && size <= request.bytesMax();
          number++) {
        AgedBatch one = log.get(number);
        if (one == null && isCutOff()) {
          break;
        } else if (one == null || one.age() > request.ageMax()) {
          append(one == null ? absent : omitted, range.log(), number);
        } else {
          batches.add(one);
          size += one.batch().size();
        }
      }
      if (isCutOff() && batches.isEmpty() && omitted.isEmpty()) {
        return new SyncFailure(FailureKind.TEMPORARY, "the batches were larger than expected");
      }
    }
    return new PullReply(batches, absent, omitted, null);
  }

  private static void append(List<LogRange> ranges, LogId log, long number) {
    int last = ranges.size() - 1;
    boolean joins =
        last >= 0 && ranges.get(last).log().equals(log) && ranges.get(last).to() == number - 1;
    ranges.add(new LogRange(log, joins ? ranges.remove(last).from() : number, number));
  }
}
