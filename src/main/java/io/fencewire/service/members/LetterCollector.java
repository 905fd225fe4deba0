package io.fencewire.service.members;

import io.fencewire.bus.FutureLoops;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.LetterClaim;
import io.fencewire.policy.Manifest;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Asks nodes for their dead letters, which outlive their batches. It runs on the owner's context. */
final class LetterCollector {
  private static final int CLAIMS_MAX = 100_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final OwnerNode owner;
  private final Predicate<LetterClaim> isMeant;
  private final Set<LetterClaim> claims = new LinkedHashSet<>();

  LetterCollector(OwnerNode owner, Predicate<LetterClaim> isMeant) {
    this.owner = owner;
    this.isMeant = isMeant;
  }

  /** Reads a node's batches, and then its letters. */
  ReplicaPoll.NodeRead after(ReplicaPoll.NodeRead batches) {
    return (node, deadline) -> batches.run(node, deadline).compose(done -> collect(node, deadline));
  }

  private Future<Void> collect(PeerId node, long deadline) {
    List<LetterClaim> all = new ArrayList<>();
    return FutureLoops.repeat(() -> all.size() > CLAIMS_MAX || owner.now() - deadline > 0
            ? Future.failedFuture("it has too many dead letters to list")
            : owner
                .publisher()
                .client()
                .letters(
                    node,
                    all.isEmpty()
                        ? Bytes.wrap(new byte[Manifest.DIGEST_SIZE])
                        : all.get(all.size() - 1).hash(),
                    TIMEOUT)
                .map(page -> all.addAll(page) && page.size() == MemberCodec.LETTERS_PER_PAGE))
        .compose(done -> {
          all.stream().filter(isMeant).forEach(claims::add);
          return Future.succeededFuture();
        });
  }

  /** The claims that are of none of these batches. */
  List<LetterClaim> without(Collection<Bytes> batches) {
    Set<Bytes> known = claims.isEmpty() ? Set.of() : new HashSet<>(batches);
    return claims.stream().filter(claim -> !known.contains(claim.digest())).toList();
  }

  /** What a manifest needs to keep these batches and the letters. */
  List<Bytes> manifestWith(List<Bytes> batches) {
    return Stream.concat(batches.stream(), without(batches).stream().map(LetterClaim::hash))
        .toList();
  }

  /** These batches, and all that may keep one of the letters valid. Never to be added to a manifest. */
  Set<Bytes> referencesWith(List<Bytes> batches) {
    Set<Bytes> all = new HashSet<>(batches);
    claims.forEach(claim -> all.addAll(List.of(claim.digest(), claim.hash())));
    return all;
  }
}
