package io.fencewire.api.bridge;

import io.fencewire.api.bridge.TransferFormat.Result;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The last answers to one bridge's polls. An answer is lost if its poll has timed out, or has lost its connection. The
 * sender then raises the generation of its polls, and gets these replies again. It ignores those that it has.
 */
final class RecentReplies {
  /** Longer than a poll's timeout. */
  private static final long KEEP_NANOS = 75_000_000_000L;

  private record PollAnswer(List<Result> replies, long at) {}

  private final ArrayDeque<PollAnswer> answers = new ArrayDeque<>();
  private long generation;

  void add(List<Result> replies, long now) {
    if (!replies.isEmpty()) {
      answers.add(new PollAnswer(replies, now));
    }
    if (answers.size() > ReplyPoller.POLLS_MAX) {
      answers.remove();
    }
  }

  void expire(long now) {
    answers.removeIf(one -> now - one.at >= KEEP_NANOS);
  }

  boolean isEmpty() {
    return answers.isEmpty();
  }

  long bytes() {
    return answers.stream()
        .flatMap(one -> one.replies.stream())
        .mapToLong(one -> one.body().length())
        .sum();
  }

  void clear() {
    answers.clear();
  }

  /** Whether a poll is from before the sender's last failure. */
  boolean isOutdated(long ofPoll) {
    return ofPoll < generation;
  }

  /** A poll has come. Returns the replies to send again. */
  List<Result> polled(long ofPoll) {
    if (ofPoll <= generation) {
      return List.of();
    }
    generation = ofPoll;
    List<Result> doubtful =
        answers.stream().flatMap(one -> one.replies.stream()).toList();
    answers.clear();
    return doubtful;
  }
}
