package io.fencewire.kafka;

import io.fencewire.peer.MessageId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** The ids of revoked messages that are not sent to Kafka yet. They come in runs, so millions take little memory. Thread-safe. */
final class RevocationQueue {
  private record Run(MessageId first, long last) {}

  private final ArrayDeque<Run> runs = new ArrayDeque<>();

  synchronized void add(MessageId id) {
    Run newest = runs.peekLast();
    if (newest != null && newest.first.log().equals(id.log()) && newest.last + 1 == id.number()) {
      runs.removeLast();
      runs.add(new Run(newest.first, id.number()));
    } else {
      runs.add(new Run(id, id.number()));
    }
  }

  /** Takes the oldest ids, at most so many. */
  synchronized List<MessageId> take(int max) {
    List<MessageId> ids = new ArrayList<>();
    while (ids.size() < max && !runs.isEmpty()) {
      Run run = runs.remove();
      ids.add(run.first);
      if (run.first.number() < run.last) {
        runs.addFirst(new Run(new MessageId(run.first.log(), run.first.number() + 1), run.last));
      }
    }
    return ids;
  }
}
