package io.fencewire.service.members;

import io.fencewire.api.HeldBackReport;
import io.fencewire.api.HeldBatch;
import io.fencewire.api.Message;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.BatchOrigin;
import io.fencewire.policy.Manifest;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The void batches that the replicas hold back, as the owner lists and approves them. */
final class HeldBatchList {
  private static final int BATCHES_MAX = 50_000;
  private static final long BYTES_MAX = 64L << 20;

  /** So many bytes of a digest are shown, and name it in an approval. */
  private static final int SHOWN_BYTES = 16;

  private final OwnerNode owner;
  private final ReplicaPoll poll;
  private final Map<Batch, Set<PeerId>> holders = new LinkedHashMap<>();
  private long bytes;
  private boolean isCut;

  HeldBatchList(OwnerNode owner) {
    this.owner = owner;
    this.poll = new ReplicaPoll(owner);
  }

  /** Asks all replicas. The result replaces the content of {@code listed}. */
  Future<HeldBackReport> read(
      Predicate<BatchOrigin> isMeant, Map<Bytes, BatchId> listed, Consumer<String> warnings) {
    Set<LogId> logs = new HashSet<>();
    ManifestCollector kept = ManifestCollector.ofKept(owner, logs::contains, batch -> true);
    LetterCollector letters = new LetterCollector(
        owner,
        claim -> isMeant.test(claim.origin()) && claim.isVoid(owner.state().current()));
    return poll.readAll(
            node -> true,
            letters.after((node, deadline) -> kept.readHeld(
                node, deadline, batch -> isMeant.test(BatchOrigin.of(batch)) && add(batch, node))))
        .compose(done -> {
          holders.keySet().forEach(batch -> logs.add(batch.log()));
          return logs.isEmpty() ? Future.succeededFuture() : poll.readAgain(kept::collect);
        })
        .map(done -> {
          if (holders.keySet().removeIf(kept::hasNumberOf)) {
            warnings.accept(
                "batches that reuse the numbers of valid ones are forged, and are left out");
          }
          if (isCut) {
            poll.problems.add("a list has at most " + BATCHES_MAX + " batches and "
                + (BYTES_MAX >> 20) + " MiB; name one node, or approve some and list again");
          }
          if (!poll.isComplete()) {
            warnings.accept("the list may be incomplete: " + poll.describe());
          }
          listed.clear();
          holders
              .keySet()
              .forEach(batch ->
                  listed.put(owner.digest(batch), new BatchId(batch.log(), batch.number())));
          warnOfEvicted(kept.evicted(), isMeant, warnings);
          int gone = letters.without(listed.keySet()).size();
          if (gone > 0) {
            warnings.accept("readers have revoked dead letters of " + gone
                + " batches that this list lacks, so they can't be approved");
          }
          return new HeldBackReport(
              fingerprint(listed),
              holders.keySet().stream()
                  .sorted(Comparator.comparing(Batch::log).thenComparingLong(Batch::number))
                  .map(this::describe)
                  .toList(),
              List.copyOf(poll.silent.keySet()),
              poll.isComplete());
        });
  }

  private void warnOfEvicted(
      RangeMap<LogId> evicted, Predicate<BatchOrigin> isMeant, Consumer<String> warnings) {
    holders.keySet().forEach(batch -> evicted.remove(batch.log(), batch.number(), batch.number()));
    long count = evicted.keys().stream()
        .filter(log -> {
          Issuer issuer = owner.survey().issuerOf(log.author());
          return Stream.concat(Stream.of(issuer), owner.survey().issuersOf(log.author()))
              .anyMatch(one -> isMeant.test(new BatchOrigin(log.author(), one, "")));
        })
        .mapToLong(log -> evicted.get(log).count())
        .sum();
    if (count > 0) {
      warnings.accept(
          "retention has evicted " + count + " held-back batches, so they can't be approved");
    }
  }

  private boolean add(Batch batch, PeerId node) {
    if (!owner.state().current().isVoid(batch)) {
      return true;
    }
    if (!holders.containsKey(batch)) {
      bytes += batch.size();
      isCut |= bytes > BYTES_MAX || holders.size() == BATCHES_MAX;
      if (isCut) {
        return false;
      }
    }
    holders.computeIfAbsent(batch, none -> new LinkedHashSet<>()).add(node);
    return true;
  }

  private HeldBatch describe(Batch batch) {
    return new HeldBatch(
        shown(owner.digest(batch)),
        owner.state().current().member(batch.log().author(), batch.issuer()).name(),
        List.copyOf(Objects.requireNonNull(holders.get(batch))),
        IntStream.range(0, batch.count())
            .mapToObj(index -> new Message<>(
                new MessageId(batch.log(), batch.first() + index),
                batch.topic(),
                Instant.ofEpochMilli(batch.time()),
                Buffer.buffer(batch.message(index))))
            .toList());
  }

  private static String shown(Bytes digest) {
    return digest.slice(0, SHOWN_BYTES).toString();
  }

  private static String fingerprint(Map<Bytes, BatchId> listed) {
    return shown(Manifest.of(listed.keySet()).name().hash());
  }

  /** The digests that these hashes name in the last list, without those that are valid already. */
  static List<Bytes> select(
      Map<Bytes, BatchId> listed, List<String> hashes, Predicate<Bytes> isKept) {
    Map<String, Set<Bytes>> names = new HashMap<>();
    listed.keySet().forEach(digest -> names.put(shown(digest), Set.of(digest)));
    names.put(fingerprint(listed), listed.keySet());
    Set<Bytes> chosen = new LinkedHashSet<>();
    for (String hash : hashes) {
      Set<Bytes> named = names.get(hash.strip().toLowerCase(Locale.ROOT));
      if (named == null) {
        throw new IllegalArgumentException(
            InvisibleCharacters.quoted(hash)
                + " is neither the fingerprint of this directory's last list nor a hash in it; list the held-back messages again");
      }
      chosen.addAll(named);
    }
    Set<BatchId> numbers = new HashSet<>();
    listed.forEach((digest, id) -> {
      if ((chosen.contains(digest) || isKept.test(digest)) && !numbers.add(id)) {
        throw new IllegalArgumentException("batch " + shown(digest)
            + " has the number of another approved one, so one is forged; choose one by its hash");
      }
    });
    return chosen.stream().filter(isKept.negate()).toList();
  }
}
