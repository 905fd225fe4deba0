package io.fencewire.service.reader;

import io.fencewire.bus.DeadLetterFilter;
import io.fencewire.bus.message.Letter;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the proofs of the dead letters that an earlier release has stored without one. It blocks. */
final class LetterProofReader {
  private final BatchStore journal;
  private final DeadLetterFilter filter;

  LetterProofReader(BatchStore journal, DeadLetterFilter filter) {
    this.journal = journal;
    this.filter = filter;
  }

  void addProofs(ReaderStore store) throws IOException {
    for (Letter letter : store.withLetters(DeadLetterQueue::letters)) {
      Letter.Proof proof = letter.proof() == null ? find(letter) : null;
      if (proof != null) {
        Letter.Changes proven = new Letter.Changes(List.of(letter.provenBy(proof)), List.of());
        store.withLetters(letters -> letters.merge(proven));
      }
    }
  }

  /** If its batch is evicted, another one of its log still names the invitation. */
  private Letter.@Nullable Proof find(Letter letter) throws IOException {
    LogId log = letter.id().log();
    BatchStore.BatchMark mark = journal.find(letter.id());
    List<BatchStore.StoredBatch> read = journal.read(
        List.of(new LogRange(log, mark == null ? 1 : mark.number(), LogRange.NUMBER_MAX)), 1);
    BatchStore.StoredBatch stored = read.isEmpty() ? journal.end(log) : read.get(0);
    if (stored == null) {
      return null;
    }
    Batch batch = stored.batch();
    long index = letter.id().number() - batch.first();
    boolean hasIt = index >= 0
        && index < batch.count()
        && Bytes.wrap(batch.message((int) index)).equals(letter.body());
    return hasIt ? filter.proofOf(batch) : new Letter.Proof(Bytes.EMPTY, batch.issuer());
  }
}
