package io.fencewire.bus;

import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.Letter;
import io.fencewire.common.Sha256;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.BatchOrigin;
import io.fencewire.policy.LetterClaim;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import org.jspecify.annotations.Nullable;

/** Judges dead letters by the present policy of a private network. Thread-safe. */
public final class DeadLetterFilter {
  /** That of an open network. */
  public static final DeadLetterFilter OPEN = new DeadLetterFilter(null);

  private final @Nullable PolicyState policy;
  private Authorizer seen = Authorizer.OPEN;

  /** Without a policy, no letter is void. */
  public DeadLetterFilter(@Nullable PolicyState policy) {
    this.policy = policy;
  }

  public boolean isPrivate() {
    return policy != null;
  }

  /** What to store with a letter of this batch; null in an open network. */
  public Letter.@Nullable Proof proofOf(@Nullable Batch batch) {
    return policy == null || batch == null
        ? null
        : new Letter.Proof(Bytes.wrap(batch.digest(policy.network().id())), batch.issuer());
  }

  /** A letter without a proof is judged by its author, if that is known. */
  public boolean isVoid(Letter letter, String readerTopic) {
    if (policy == null) {
      return false;
    }
    Authorizer current = policy.current();
    LetterClaim claim = claimOf(letter, readerTopic);
    return (letter.proof() != null
            || current.member(claim.origin().author(), claim.origin().issuer()).state()
                != MemberState.UNKNOWN)
        && claim.isVoid(current);
  }

  /** An application is about to get this letter, and may ask for the name of its author. */
  public void addAuthor(Letter letter) {
    if (policy != null && letter.proof() != null) {
      policy.addAuthor(letter.id().log().author(), letter.proof().issuer());
    }
  }

  /** Whether a queued message is void. It has kept only the proof of its batch. */
  public boolean isVoid(AuthorTopic source, Letter.Proof proof, String readerTopic) {
    return policy != null
        && policy
            .current()
            .isVoid(
                source.author(),
                proof.issuer(),
                source.topic().isEmpty() ? readerTopic : source.topic(),
                proof.digest());
  }

  /** If an earlier release has stored no digest, a hash of the message stands in. */
  public LetterClaim claimOf(Letter letter, String readerTopic) {
    PeerId author = letter.id().log().author();
    Letter.Proof proof = letter.proof();
    Issuer issuer =
        proof != null ? proof.issuer() : policy == null ? null : policy.issuerOf(author);
    return new LetterClaim(
        new BatchOrigin(author, issuer, letter.topic().isEmpty() ? readerTopic : letter.topic()),
        proof != null && proof.digest().size() == Manifest.DIGEST_SIZE
            ? proof.digest()
            : Bytes.wrap(Sha256.of(new ByteWriter(64)
                .log(letter.id().log())
                .u64(letter.id().number())
                .bytes(letter.body())
                .toArray())));
  }

  /** Whether no manifest is missing. Until then a valid letter may look void. */
  public boolean isComplete() {
    return policy != null && policy.current().isComplete();
  }

  /** Whether the policy has changed since the last call. */
  public synchronized boolean takeChange() {
    Authorizer current = policy == null ? Authorizer.OPEN : policy.current();
    boolean hasChanged = !seen.equals(current);
    seen = current;
    return hasChanged;
  }
}
