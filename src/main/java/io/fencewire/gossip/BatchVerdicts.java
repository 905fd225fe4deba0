package io.fencewire.gossip;

import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.protocol.wire.VerdictMask;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.function.LongConsumer;

/** The validator's result for each message of one batch or publish. It asks only about those without a verdict. */
final class BatchVerdicts {
  private final ValidationResult[] results;
  private final long since;
  private List<LongConsumer> listeners = new ArrayList<>(1);
  private int requests;

  /** Starts without a verdict. */
  BatchVerdicts(int count, long now) {
    this.results = new ValidationResult[count];
    this.since = now;
    Arrays.fill(results, ValidationResult.FAILED);
  }

  /**
   * Makes one attempt, or joins the one in flight.
   *
   * @param isSingly whether each message gets its own request, so that a hung one takes no other with it
   */
  void ask(GossipPort port, Judge all, boolean isSingly, LongConsumer done, long now) {
    if (!isOpen()) {
      done.accept(now);
      return;
    }
    listeners.add(done);
    int from = requests > 0 ? results.length : 0;
    while (from < results.length) {
      int to = from + 1;
      if (results[from].isOpen()) {
        while (!isSingly && to < results.length && results[to].isOpen()) {
          to++;
        }
        request(port, all, from, to);
      }
      from = to;
    }
  }

  private void request(GossipPort port, Judge all, int from, int to) {
    long first = all.first() == 0 ? 0 : all.first() + from;
    requests++;
    port.validate(
        new Judge(
            all.topic(),
            all.messages().subList(from, to),
            all.log(),
            first,
            all.time(),
            all.from()),
        (answers, now) -> {
          for (int i = from; i < to; i++) {
            if (answers.size() == to - from) {
              results[i] = answers.get(i - from);
            } else if (answers.get(0).isAccepted() || answers.get(0) == ValidationResult.EXPIRED) {
              results[i] = answers.get(0);
            } else { // one answer for several messages does not say which it means
              request(port, all, i, i + 1);
            }
          }
          if (--requests == 0) {
            List<LongConsumer> waiting = listeners;
            listeners = new ArrayList<>(0);
            waiting.forEach(one -> one.accept(now));
          }
        });
  }

  ValidationResult get(int index) {
    return results[index];
  }

  boolean has(ValidationResult result) {
    return Arrays.asList(results).contains(result);
  }

  /** Whether a message has no verdict yet. */
  boolean isOpen() {
    return has(ValidationResult.FAILED) || has(ValidationResult.EXPIRED);
  }

  /** When the first attempt began. */
  long since() {
    return since;
  }

  ValidationResult worst() {
    return Collections.max(Arrays.asList(results));
  }

  VerdictMask mask() {
    BitSet refused = new BitSet();
    BitSet failed = new BitSet();
    for (int i = 0; i < results.length; i++) {
      (results[i].isOpen() ? failed : refused).set(i, !results[i].isAccepted());
    }
    return new VerdictMask(refused, failed);
  }
}
