package io.fencewire.sim;

import io.fencewire.common.EnumNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the applications of the schedule {@code presets} have published, and what their calls have returned. */
final class PublicationLedger {
  /** In the order of their acceptance. */
  final List<Publication> accepted = new ArrayList<>();

  /** Those that have ended, in that order. */
  final List<Flush> flushes = new ArrayList<>();

  /** The groups, readers and tables that exist. */
  final List<ConsumerHistory> consumers = new ArrayList<>();

  /** It is among the consumers while the operator wants it. */
  final ConsumerHistory audit = new ConsumerHistory(PresetTopic.AUDIT, PresetTopic.ORDERS, null);

  /** When the operator last added that group. */
  long auditSince;

  /** The calls that are failing now. A success removes its entry. */
  final Map<Call, Failures> failing = new LinkedHashMap<>();

  private final List<Publication> tried = new ArrayList<>();

  /**
   * A call that waited for copies: a flush, or a publish with options.
   *
   * @param only the message of a publish; null for a flush, which covers all that was accepted before it
   * @param copies how many it has reported; 0 if it has failed
   * @param lost how many messages and files its failure has reported as lost
   * @param report the text of that failure, which has the id of the first; empty after a success
   */
  record Flush(
      PresetHost author,
      @Nullable Publication only,
      long begunAt,
      long endedAt,
      int copies,
      long lost,
      String report,
      boolean acceptsLoss) {}

  /** What an application does again and again. */
  enum Action {
    PUBLISH_MESSAGE,
    PUBLISH_FILE,
    FLUSH,
    REQUEST
  }

  /** One action of one host. */
  record Call(PresetHost host, Action action) {
    @Override
    public String toString() {
      return EnumNames.of(action) + " of " + host;
    }
  }

  /** A run of failures: when its first call began, and when and why its last one ended. */
  record Failures(long firstAt, long lastAt, String cause) {}

  Publication create(PresetHost author, PresetTopic topic, int size, boolean isPoison, long now) {
    Publication item = new Publication(tried.size(), author, topic, size, isPoison, now);
    tried.add(item);
    return item;
  }

  /** Also those that are not accepted, or not yet. */
  List<Publication> all() {
    return tried;
  }

  @Nullable
  Publication find(int serial) {
    return serial >= 0 && serial < tried.size() ? tried.get(serial) : null;
  }

  /** Null if no hub has that group. */
  @Nullable
  ConsumerHistory group(String name) {
    return consumers.stream()
        .filter(one -> one.device == null && one.name.equals(name))
        .findFirst()
        .orElse(null);
  }

  /** The reader or the table of a device. */
  ConsumerHistory of(PresetHost device, PresetTopic topic) {
    return consumers.stream()
        .filter(one -> device.equals(one.device) && one.topic == topic)
        .findFirst()
        .orElseThrow();
  }

  /** The group that a topic has had from the start; null if it has none. */
  @Nullable
  ConsumerHistory firstGroup(PresetTopic topic) {
    return topic == PresetTopic.ORDERS
        ? group(PresetTopic.BILLING)
        : topic == PresetTopic.SCANS ? group(PresetTopic.ARCHIVE) : null;
  }

  /** Whether its topic has such a group, and that needs none of its data any more. */
  boolean isDone(Publication item) {
    ConsumerHistory group = firstGroup(item.topic);
    return group != null && group.needsNoData(item);
  }

  /** Notes the end of a call; a null cause is a success. */
  void ended(Call call, long begunAt, long now, @Nullable Throwable cause) {
    if (cause == null) {
      failing.remove(call);
    } else {
      Failures before = failing.get(call);
      failing.put(
          call, new Failures(before == null ? begunAt : before.firstAt, now, cause.toString()));
    }
  }
}
