package io.fencewire.service.members;

import io.fencewire.api.OwnerOptions;
import io.fencewire.bus.FutureLoops;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.BatchOrigin;
import io.fencewire.policy.EnrolledNode;
import io.fencewire.policy.LetterClaim;
import io.fencewire.policy.NodeProfile;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyEntry;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PurgeMark;
import io.fencewire.policy.RightLoss;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicFilter;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Publishes an owner's changes so that they void and revive only the messages that they are meant to. */
final class ValidityGuard {
  /** After a suspension or a notice, the member's messages in flight get this long to reach the replicas. */
  private static final long SETTLE_MILLIS = 2_000;

  /** A suspension may cost the only connection, so the survey gets this long to make others. */
  private static final long SURVEY_LEAD_MILLIS = 500;

  private final Vertx vertx;
  private final OwnerNode owner;
  private final OwnerStore store;
  private final SigningIdentity key;
  private final OwnerOptions options;
  private final PolicyWriter writer;
  private final ReplicaPoll poll;
  private final PolicyState state;
  private final NetworkSurvey survey;
  private int keptBatches;

  ValidityGuard(
      OwnerNode owner,
      OwnerStore store,
      SigningIdentity key,
      OwnerOptions options,
      PolicyWriter writer,
      ReplicaPoll poll) {
    this.vertx = owner.vertx();
    this.owner = owner;
    this.store = store;
    this.key = key;
    this.options = options;
    this.writer = writer;
    this.poll = poll;
    this.state = owner.publisher().state();
    this.survey = owner.survey();
  }

  /** How many batches its new manifests have. */
  int keptBatches() {
    return keptBatches;
  }

  private void warn(String text) {
    options.getWarningHandler().handle(text);
  }

  /** Publishes a change that is meant to leave all messages as they are. */
  Future<Void> apply(UnaryOperator<PolicyEditor> change) {
    return checkRevival(writer.preview(change)).compose(done -> narrow(change, null, null));
  }

  /** A node's own entry also judges what it has signed under earlier invitations. */
  Future<Void> checkRevival(Policy after) {
    List<PeerId> rejoined = after.content().entries().stream()
        .map(PolicyEntry::key)
        .filter(
            node -> after.lists(node) && !store.policy().lists(node) && survey.hasRejoined(node))
        .toList();
    return rejoined.isEmpty() ? Future.succeededFuture() : checkRevival(after, rejoined, rejoined);
  }

  /** Asks the hubs, and those of the nodes that are admitted. */
  Future<Void> checkRevival(Policy after, List<PeerId> rejoined, List<PeerId> admitted) {
    Set<PeerId> revived = new LinkedHashSet<>();
    ReplicaPoll holders = new ReplicaPoll(owner);
    ReplicaPoll.NodeRead read =
        (node, deadline) -> ManifestCollector.ofNothing(owner).readHeld(node, deadline, batch -> {
          if (rejoined.contains(batch.log().author())
              && after.permits(batch)
              && state.current().isVoid(batch)) {
            revived.add(batch.log().author());
          }
          return rejoined.contains(batch.log().author())
              && !revived.contains(batch.log().author());
        });
    return holders
        .readAll(node -> !survey.isEdge(node) && !rejoined.contains(node), read)
        .compose(done -> holders.readEach(admitted, read))
        .compose(done -> {
          if (!revived.isEmpty()) {
            allowRevival(
                revived + " signed messages that are revoked, under an earlier invitation");
          } else if (!holders.isComplete()) {
            allowRevival(rejoined + " had an earlier invitation, and " + holders.describe());
          }
          return Future.succeededFuture();
        });
  }

  void allowRevival(String cause) {
    if (!options.isForce()) {
      throw new IllegalStateException(
          "nothing was changed: " + cause
              + ". Listing its key would revive its revoked messages. Give the node a new key, or force it");
    }
    warn(cause + ": its revoked messages are valid again, as far as its role permits them");
  }

  /**
   * Publishes a change, with a manifest of the batches that it would make void.
   *
   * @param fence a version that stops the authors first, and voids nothing
   * @param removed the member, if the change is its removal
   */
  Future<Void> narrow(
      UnaryOperator<PolicyEditor> change, @Nullable PolicyEditor fence, @Nullable String removed) {
    return narrow(
        change,
        fence,
        removed == null ? null : writer.draft().select(removed, survey::issuerOf),
        List.of());
  }

  /**
   * The same.
   *
   * @param removed the keys of the entries or the serials, if the change is their removal
   * @param enrolled the nodes of those serials
   */
  Future<Void> narrow(
      UnaryOperator<PolicyEditor> change,
      @Nullable PolicyEditor fence,
      @Nullable List<PeerId> removed,
      List<EnrolledNode> enrolled) {
    boolean isRemoval = removed != null;
    Policy before = store.policy();
    Policy after = writer.preview(change);
    RightLoss loss =
        new RightLoss(store.policy(), after, survey::issuerOf, survey::hasRejoined, enrolled);
    if (loss.isEmpty()) {
      return writer.publish(change.apply(writer.draft()), List.of());
    }
    Predicate<PeerId> isCarrier = node -> survey.mayCarry(node, loss);
    ManifestCollector collector = ManifestCollector.between(owner, store.policy(), after, enrolled);
    LetterCollector letters = new LetterCollector(
        owner,
        claim -> claim.origin().isPermittedBy(before) && !claim.origin().isPermittedBy(after));
    ReplicaPoll.NodeRead read = letters.after(collector::collect);
    Supplier<List<Bytes>> collected = () -> letters.manifestWith(collector.digests());
    RemovalCheckpoint checkpoint = removed == null || fence == null
        ? null
        : new RemovalCheckpoint(vertx, store, removed, options);
    Future<Void> found = poll.find(isCarrier)
        .compose(done -> checkpoint == null
            ? Future.succeededFuture()
            : checkpoint.save(() -> poll.tryHubs(isCarrier, read), collected));
    Future<Void> fenced = fence == null
        ? Future.succeededFuture()
        : FutureLoops.awaitAtMost(vertx, found, SURVEY_LEAD_MILLIS)
            .compose(any -> writer.publish(fence, List.of()))
            .compose(done -> FutureLoops.delay(vertx, SETTLE_MILLIS));
    // A failure waits for the fence, so that the command can say whether that is in force.
    return Future.join(found, fenced)
        .compose(done -> poll.read(isCarrier, true, read))
        .map(done -> checkpoint == null
            ? collected.get()
            : checkpoint.choose(collected.get(), poll.problems::add))
        .compose(digests -> digests.equals(collector.digests())
            ? keep(change.apply(writer.draft()), collector, isRemoval)
            : keep(change.apply(writer.draft()), digests, null, isRemoval))
        .compose(
            done -> isRemoval && fence != null ? Future.succeededFuture() : keepLate(collector));
  }

  /** The authors were still connected. So a replica may have accepted more between its answer and the new policy. */
  private Future<Void> keepLate(ManifestCollector collector) {
    int early = collector.digests().size();
    return poll.readAgain((node, deadline) -> collector.readHeld(node, deadline, collector::take))
        .compose(done -> {
          int late = collector.digests().size() - early;
          if (late == 0) {
            return Future.succeededFuture();
          }
          warn(
              late
                  + " batches were published during this command. They were revoked for a moment, and stay valid");
          return keep(writer.draft(), collector, true);
        });
  }

  Future<Void> keep(PolicyEditor draft, ManifestCollector collector, boolean mustProceed) {
    Policy after = draft.sign(key);
    boolean areAuthorsGone = collector.authors().stream()
        .allMatch(node -> after.entry(node).state() == MemberState.REMOVED
            || after.member(node, collector.grantOf(node)).state() == MemberState.REMOVED
            || (!after.lists(node)
                && survey.wasMet(node)
                && survey
                    .issuersOf(node)
                    .allMatch(issuer -> after.entry(issuer.key()).state() == MemberState.REMOVED)));
    return keep(
        draft,
        collector.digests(),
        areAuthorsGone ? NodeProfile.summarize(collector.topics(), List.of()) : null,
        mustProceed);
  }

  /** Publishes a draft with a manifest of these digests. If that does not fit, it makes space first. */
  Future<Void> keep(
      PolicyEditor draft, List<Bytes> all, @Nullable TopicFilter topics, boolean mustProceed) {
    List<Bytes> digests = all.stream().filter(digest -> !owner.isKept(digest)).toList();
    ManifestEditor editor = edit(draft);
    Future<Void> freed = digests.size() <= draft.manifestCapacity()
        ? Future.succeededFuture()
        : dropUnstored(editor, true);
    return freed.compose(done -> {
      int kept = editor.add(digests, topics);
      if (kept < digests.size()) {
        if (!mustProceed) {
          throw PolicyEditor.manifestsFull();
        }
        poll.problems.add(
            (digests.size() - kept) + " batches don't fit into the manifests; prune old manifests");
      }
      keptBatches += kept;
      return writer.publish(draft, editor.manifests());
    });
  }

  ManifestEditor edit(PolicyEditor draft) {
    return new ManifestEditor(draft, state.current().manifests(), store.history().manifestTopics);
  }

  /** In format 2, drops the digests of batches that no replica stores. A silent one may store all of its topics. */
  Future<Void> dropUnstored(ManifestEditor editor, boolean isQuick) {
    Authorizer policy = state.current();
    if (store.policy().format() == 1
        || editor.draft().manifests().isEmpty()
        || !policy.isComplete()) {
      return Future.succeededFuture();
    }
    Policy after = editor.draft().sign(key);
    ManifestCollector stored = new ManifestCollector(
        owner,
        entry -> !after.permits(entry.log().author(), null, entry.topic()),
        batch -> !after.permits(batch),
        batch -> owner.isKept(owner.digest(batch)));
    ReplicaPoll holders = new ReplicaPoll(owner);
    LetterCollector letters =
        new LetterCollector(owner, claim -> !claim.origin().isPermittedBy(after));
    Predicate<PeerId> isCarrier = node -> editor.isCarriedBy(survey.topicsOf(node));
    // A node that lacks a manifest hides its batches.
    return holders
        .find(isCarrier)
        .compose(done -> holders.read(
            isCarrier,
            isQuick,
            (node, deadline) -> owner
                .publisher()
                .awaitCurrent(node)
                .compose(current -> letters.after(stored::collect).run(node, deadline))))
        .compose(done -> {
          if (holders.problems.isEmpty()) {
            editor.retainStored(
                letters.referencesWith(stored.digests())::contains,
                holders.silent.keySet().stream().map(survey::topicsOf).toList());
          }
          if (!holders.isComplete()) {
            warn("some manifests are not shrunk: " + holders.describe());
          }
          return Future.succeededFuture();
        });
  }

  /** Publishes a change at once. Then it takes these batches out of earlier manifests, unless a role permits them. */
  Future<Void> purge(UnaryOperator<PolicyEditor> change, Predicate<BatchOrigin> isMeant) {
    store.history().forgetCollected();
    return writer.publish(change.apply(writer.draft()), List.of()).compose(done -> {
      ManifestEditor editor = edit(writer.draft());
      if (editor.draft().manifests().isEmpty()) {
        return Future.succeededFuture();
      }
      if (!state.current().isComplete()) {
        poll.problems.add("a manifest has not arrived");
      }
      ManifestCollector kept = ManifestCollector.ofKept(
          owner, log -> true, batch -> isMeant.test(BatchOrigin.of(batch)));
      LetterCollector letters = new LetterCollector(
          owner,
          claim -> isMeant.test(claim.origin()) && !claim.origin().isPermittedBy(store.policy()));
      // A false claim must not void the batch of another member.
      ManifestCollector others = ManifestCollector.ofKept(
          owner, log -> true, batch -> !isMeant.test(BatchOrigin.of(batch)));
      Predicate<PeerId> isCarrier = node -> editor.isCarriedBy(survey.topicsOf(node));
      return poll.find(isCarrier)
          .compose(found -> poll.read(isCarrier, true, letters.after(kept::collect)))
          .compose(read -> letters.without(kept.digests()).stream()
                  .map(LetterClaim::digest)
                  .anyMatch(owner::isKept)
              ? poll.readAgain(others::collect)
              : Future.succeededFuture())
          .compose(read -> {
            Set<Bytes> purged = letters.referencesWith(kept.digests());
            others.digests().forEach(purged::remove);
            editor.retain(Predicate.not(purged::contains));
            return writer.publish(editor.draft(), editor.manifests());
          });
    });
  }

  /** Adds the {@link PurgeMark}s of these keys to the manifests, or takes them out. */
  Future<Void> setPurged(List<PeerId> keys, boolean isPurged) {
    List<Bytes> marks = keys.stream()
        .map(PurgeMark::of)
        .filter(mark -> owner.isKept(mark) != isPurged)
        .toList();
    if (marks.isEmpty()) {
      return Future.succeededFuture();
    }
    ManifestEditor editor = edit(writer.draft());
    if (isPurged) {
      editor.add(marks, new TopicFilter(List.of(), List.of()));
    } else {
      editor.retain(Predicate.not(marks::contains));
    }
    return writer.publish(editor.draft(), editor.manifests());
  }
}
