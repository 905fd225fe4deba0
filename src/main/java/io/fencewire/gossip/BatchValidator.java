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

/** The one validation path of live and fetched batches: the signature, then the topic's validator. */
final class BatchValidator {
  private static final int FETCHED_MAX = 4_096;

  private final GossipPort port;
  private final GossipCounters tally;

  // The verdicts on fetched batches, by signature. Gossip may bring the same batch a moment later.
  private final Map<Bytes, ValidationResult> fetched = new BoundedMap<>(FETCHED_MAX);

  BatchValidator(GossipPort port, GossipCounters tally) {
    this.port = port;
    this.tally = tally;
  }

  /** Checks the author's signature. */
  void verify(Batch batch, GossipPort.Answer<Boolean> answer) {
    port.verify(batch, (isSigned, now) -> {
      if (!isSigned) {
        tally.add(GossipCounter.FORGED);
      }
      answer.take(isSigned, now);
    });
  }

  /** Asks the validator about a correctly signed batch. A timeout is retried once. */
  void judge(
      Batch batch, @Nullable PeerId from, GossipPort.Answer<ValidationResult> answer, long now) {
    ValidationResult known = fetched.isEmpty() ? null : fetched.get(batch.signature());
    if (known != null) {
      answer.take(known, now);
      return;
    }
    Judge question =
        new Judge(batch.topic(), batch.messages(), batch.log(), batch.first(), batch.time(), from);
    port.judge(question, (ruling, then) -> {
      if (ruling == ValidationResult.EXPIRED) {
        port.judge(question, answer);
      } else {
        answer.take(ruling, then);
      }
    });
  }

  /**
   * Both steps for a fetched batch.
   *
   * @param isJudged whether another JVM of this node has accepted it
   */
  void validateFetched(Batch batch, PeerId from, boolean isJudged, Consumer<Validity> result) {
    verify(batch, (isSigned, now) -> {
      if (!isSigned || isJudged) {
        result.accept(isSigned ? Validity.ACCEPTED : Validity.FORGED);
        return;
      }
      judge(
          batch,
          from,
          (ruling, then) -> {
            if (ruling == ValidationResult.REJECT || ruling == ValidationResult.IGNORE) {
              tally.add(
                  ruling == ValidationResult.REJECT
                      ? GossipCounter.REJECTED
                      : GossipCounter.IGNORED);
            }
            if (ruling != ValidationResult.EXPIRED) {
              fetched.put(batch.signature(), ruling);
            }
            result.accept(
                switch (ruling) {
                  case ACCEPT, UNJUDGED -> Validity.ACCEPTED;
                  case IGNORE, REJECT -> Validity.REFUSED;
                  case EXPIRED -> Validity.TIMED_OUT;
                });
          },
          now);
    });
  }
}
