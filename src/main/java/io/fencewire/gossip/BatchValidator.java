package io.fencewire.gossip;

import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.replica.GossipView.Validity;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The one validation path of live and fetched batches: the signature, the policy, then the topic's validator. */
final class BatchValidator {
  private static final int FETCHED_MAX = 4_096;

  private final GossipPort port;
  private final PolicyEnforcer policy;
  private final GossipCounters counters;

  // The verdicts on fetched batches, by signature. Gossip may bring the same batch a moment later.
  private final Map<Bytes, ValidationResult> fetched = new BoundedMap<>(FETCHED_MAX);

  BatchValidator(GossipPort port, PolicyEnforcer policy, GossipCounters counters) {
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
      Batch batch, @Nullable PeerId from, GossipPort.Answer<ValidationResult> answer, long now) {
    ValidationResult known = fetched.isEmpty() ? null : fetched.get(batch.signature());
    if (known == null) {
      known = port.resultWithoutValidator(batch.topic());
    }
    if (known != null) {
      answer.take(known, now);
      return;
    }
    Judge question =
        new Judge(batch.topic(), batch.messages(), batch.log(), batch.first(), batch.time(), from);
    port.validate(question, (result, then) -> {
      if (result == ValidationResult.EXPIRED) {
        port.validate(question, answer);
      } else {
        answer.take(result, then);
      }
    });
  }

  /**
   * Both steps for a fetched batch.
   *
   * @param isValidated whether another JVM of this node has accepted it
   */
  void validateFetched(Batch batch, PeerId from, boolean isValidated, Consumer<Validity> listener) {
    verify(batch, false, (isSigned, now) -> {
      if (isSigned && !policy.admits(batch)) {
        listener.accept(Validity.DENIED);
        return;
      }
      if (!isSigned || isValidated) {
        listener.accept(isSigned ? Validity.ACCEPTED : Validity.FORGED);
        return;
      }
      validate(
          batch,
          from,
          (result, then) -> {
            if (result == ValidationResult.REJECT || result == ValidationResult.IGNORE) {
              counters.add(
                  result == ValidationResult.REJECT
                      ? GossipCounter.REJECTED
                      : GossipCounter.IGNORED);
            }
            if (result != ValidationResult.EXPIRED) {
              fetched.put(batch.signature(), result);
            }
            listener.accept(
                switch (result) {
                  case ACCEPT, UNJUDGED -> Validity.ACCEPTED;
                  case IGNORE, REJECT -> Validity.REFUSED;
                  case EXPIRED -> Validity.TIMED_OUT;
                });
          },
          now);
    });
  }
}
