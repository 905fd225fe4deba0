package io.fencewire.storage.journal;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import java.util.LinkedHashMap;
import java.util.Map;

/** Which batches of which logs are stored. */
public final class LogInventory {
  private final Map<LogId, Part> logs = new LinkedHashMap<>();

  /** What is stored of one log. */
  public static final class Part {
    private final String topic;
    private final long time;
    private final RangeSet batches = new RangeSet();
    private long behind;

    private Part(String topic, long time) {
      this.topic = topic;
      this.time = time;
    }

    public String topic() {
      return topic;
    }

    /** When the first of its batches here was written, on its author's clock. */
    public long time() {
      return time;
    }

    /** The numbers of its batches. */
    public RangeSet batches() {
      return batches;
    }

    /** The number after that of its last message. */
    public long behind() {
      return behind;
    }
  }

  /** What is stored, by log. */
  public Map<LogId, Part> logs() {
    return logs;
  }

  void add(LogLocations log, SegmentBatchRange extent) {
    Part part = logs.computeIfAbsent(log.id, id -> new Part(log.topic, log.firstTime));
    part.batches.add(extent.from(), extent.to());
    part.behind = Math.max(part.behind, extent.nextMessage());
  }
}
