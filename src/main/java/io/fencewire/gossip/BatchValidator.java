package io.fencewire.gossip;

import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.replica.GossipView.Validity;
import io.fencewire.storage.replica.VerdictIndex;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The one validation path of live and fetched batches: the signature, the policy, then the topic's validator. */
final class BatchValidator {
  /** A validator that takes this long is slow. */
  static final long SLOW_NANOS = 1_000_000_000L;

  /** It stays so until it answers quickly, at least this long after its last slow answer. */
  private static final long RECOVERY_NANOS = 15_000_000_000L;

  private static final int RECENT_MAX = 4_096;

  private final GossipPort port;
  private final PolicyEnforcer policy;
  private final GossipCounters counters;

  private final Supplier<VerdictIndex> saved;
  private final long retryNanos;

  // By signature: fetched batches, which gossip may bring a moment later.
  private final Map<Bytes, BatchVerdicts> recent = new BoundedMap<>(RECENT_MAX, true);

  // Those that lack a verdict. They are kept apart, so that other traffic restarts no retry period.
  private final Map<Bytes, BatchVerdicts> open = new BoundedMap<>(RECENT_MAX, true);

  // By topic: when its validator was last slow.
  private final Map<String, Long> slowAt = new BoundedMap<>(RECENT_MAX, true);

  /**
   * The result of one attempt.
   *
   * @param batch with its verdicts so far
   * @param worst the worst result of its messages
   * @param retryNanos for how much longer messages without a verdict are retried; 0 if the result is final
   */
  record Attempt(Batch batch, ValidationResult worst, long retryNanos) {
    boolean isRefused() {
      return batch.verdicts().refusedCount() == batch.count();
    }
  }

  BatchValidator(
      GossipPort port,
      PolicyEnforcer policy,
      GossipCounters counters,
      Supplier<VerdictIndex> saved,
      long retryNanos) {
    this.saved = saved;
    this.retryNanos = retryNanos;
    this.policy = policy;
    this.port = port;
    this.counters = counters;
  }

  /** Checks the author's signature. */
  void verify(Batch batch, boolean isAlone, GossipPort.Answer<Boolean> answer) {
    GossipPort.Answer<Boolean> counting = (isSigned, now) -> {
      if (!isSigned) {
        counters.add(GossipCounter.FORGED);
      }
      answer.take(isSigned, now);
    };
    if (isAlone) {
      port.verifyAlone(batch, counting);
    } else {
      port.verify(batch, counting);
    }
  }

  /** Asks the validator about a correctly signed batch. A timeout is retried once. */
  void validate(
      Batch batch,
      @Nullable PeerId from,
      boolean isFetched,
      GossipPort.Answer<Attempt> answer,
      long now) {
    Batch judged = saved.get().apply(batch);
    if (!judged.verdicts().isEmpty()) {
      answer.take(new Attempt(judged, ValidationResult.IGNORE, 0), now);
      return;
    }
    BatchVerdicts known = recent.isEmpty() ? null : recent.get(batch.signature());
    if (known == null && !open.isEmpty()) {
      known = open.get(batch.signature());
    }
    ValidationResult unasked = port.resultWithoutValidator(batch.topic());
    if (known == null && unasked != null && !saved.get().isDoubtful(batch)) {
      answer.take(new Attempt(batch, unasked, 0), now);
      return;
    }
    BatchVerdicts verdicts = known != null ? known : new BatchVerdicts(batch.count(), now);
    if (unasked != null
        && saved.get().isDoubtful(batch)) { // only a validator can tell what was refused
      answer.take(new Attempt(batch.withVerdicts(verdicts.mask()), verdicts.worst(), 0), now);
      return;
    }
    Judge question =
        new Judge(batch.topic(), batch.messages(), batch.log(), batch.first(), batch.time(), from);
    LongConsumer done = then -> {
      if (then - now >= SLOW_NANOS) {
        markSlow(batch.topic(), then);
      } else {
        slowAt.computeIfPresent(
            batch.topic(), (same, at) -> then - at < RECOVERY_NANOS ? at : null);
      }
      if (verdicts.isOpen()) {
        open.put(batch.signature(), verdicts);
      } else if ((!open.isEmpty() && open.remove(batch.signature()) != null) || isFetched) {
        recent.put(batch.signature(), verdicts);
      }
      answer.take(
          new Attempt(
              batch.withVerdicts(verdicts.mask()), verdicts.worst(), retryLeft(verdicts, then)),
          then);
    };
    verdicts.ask(
        port,
        question,
        false,
        then -> {
          if (verdicts.has(ValidationResult.EXPIRED)) {
            verdicts.ask(port, question, true, done, then);
          } else {
            done.accept(then);
          }
        },
        now);
  }

  boolean mayValidateAhead(String topic) {
    return port.hasRoomToVerify() && port.resultWithoutValidator(topic) != null;
  }

  void markSlow(String topic, long now) {
    slowAt.put(topic, now);
  }

  /** Whether a topic has a validator that has been slow lately. */
  boolean isSlow(String topic) {
    return slowAt.containsKey(topic) && port.resultWithoutValidator(topic) == null;
  }

  private long retryLeft(BatchVerdicts verdicts, long now) {
    return verdicts.isOpen() ? Math.max(0, retryNanos - (now - verdicts.since())) : 0;
  }

  /** Counts a batch by its worst message. */
  void count(Attempt last) {
    switch (last.worst) {
      case ACCEPT, UNJUDGED -> {}
      case IGNORE -> counters.add(GossipCounter.IGNORED);
      case REJECT -> counters.add(GossipCounter.REJECTED);
      case FAILED, EXPIRED -> counters.add(GossipCounter.UNJUDGED);
    }
  }

  /**
   * Both steps for a fetched batch.
   *
   * @param isValidated whether another JVM of this node has accepted it
   */
  void validateFetched(
      Batch batch, PeerId from, boolean isValidated, BiConsumer<Batch, Validity> listener) {
    verify(batch, false, (isSigned, now) -> {
      if (isSigned && !policy.admits(batch)) {
        listener.accept(batch, Validity.DENIED);
        return;
      }
      if (!isSigned || isValidated) {
        listener.accept(batch, isSigned ? Validity.ACCEPTED : Validity.FORGED);
        return;
      }
      validate(
          batch,
          from,
          true,
          (attempt, then) -> {
            if (attempt.retryNanos > 0) {
              boolean mayGoOn =
                  attempt.worst == ValidationResult.FAILED && open.size() < RECENT_MAX / 2;
              listener.accept(attempt.batch, mayGoOn ? Validity.FAILED : Validity.TIMED_OUT);
            } else {
              count(attempt);
              listener.accept(
                  attempt.batch, attempt.isRefused() ? Validity.REFUSED : Validity.ACCEPTED);
            }
          },
          now);
    });
  }
}
