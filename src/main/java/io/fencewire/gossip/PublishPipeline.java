package io.fencewire.gossip;

import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.gossip.BatchWriter.Draft;
import io.fencewire.peer.Budget;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.storage.copy.BacklogRegistry;
import io.fencewire.storage.copy.CopyTracker;
import io.fencewire.storage.engine.ReplicationEngine;
import io.fencewire.storage.journal.RetentionClass;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes this node's publishes from the call to the cache. They are validated first, and then wait
 * for capacity: the cache must not evict what no peer has got yet, and peers limit the rate of each
 * author. From its deadline on, {@link UnsentBatchGuard} decides whether a publish is written or fails.
 */
final class PublishPipeline {
  /** When no peer has asked for a message this long after it was announced, none wants it. */
  static final long UNWANTED_NANOS = 2_000_000_000L;

  /** Capacity is checked again after an eighth of the cache, or this much. So a burst can't evict itself. */
  private static final long PART_BYTES_MIN = 2L * Batch.SIZE_MAX;

  private final ItemFormat format;
  private final BatchWriter writer;
  private final PolicyEnforcer policy;
  private final GossipPort port;
  private final LogRegistry logs;
  private final BatchCache cache;
  private final ItemDeduplicator items;
  private final LinkScheduler links;
  private final SingleCopyScheduler singleCopies;
  private final TopicUsageTracker usage;
  private final GossipCounters counters;
  private final SigningQueue signing;
  private final UnsentBatchGuard guard;
  private final BacklogRegistry backlogs;
  private final CopyTracker copies;
  private final Set<String> writing = new LinkedHashSet<>();

  // An author's rate limit: a little below what peers treat as a flood.
  private final Budget own = new Budget(Batch.AUTHOR_KIB_PER_SECOND * 7 / 8, 1);

  // Its share for items of peers without extensions: we sign those, so they count against us.
  private final Budget relayed = new Budget(Batch.AUTHOR_KIB_PER_SECOND * 3 / 8, 1);
  private @Nullable Long writeAt;

  // Each of our batches before this cache position has gone to a peer, or is wanted by none. And
  // when the position last moved, or a peer connected that may want the rest.
  private long given;
  private long givenAt;

  // The end of what was published without a peer, and until when that holds back a publish.
  private long backlogEnd;
  private long backlogUntil;

  PublishPipeline(
      ItemFormat format,
      BatchWriter writer,
      PolicyEnforcer policy,
      GossipPort port,
      LogRegistry logs,
      BatchCache cache,
      ReplicationEngine replication,
      ItemDeduplicator items,
      LinkScheduler links,
      SingleCopyScheduler singleCopies,
      TopicUsageTracker usage,
      GossipCounters counters) {
    this.format = format;
    this.writer = writer;
    this.policy = policy;
    this.port = port;
    this.logs = logs;
    this.cache = cache;
    this.items = items;
    this.links = links;
    this.singleCopies = singleCopies;
    this.usage = usage;
    this.counters = counters;
    this.backlogs = replication.backlogs();
    this.copies = replication.copies();
    this.signing = new SigningQueue(writer, port, this::accept);
    this.guard = new UnsentBatchGuard(cache, replication.store(), links.all(), this::isUnheard);
  }

  /**
   * Publishes messages, once they are validated and the cache has capacity.
   *
   * @param closing the error of a node that is closing; else empty
   * @param time the wall clock, in milliseconds since 1970
   */
  void publish(Publish command, String closing, long time, Consumer<Published> answer, long now) {
    String problem =
        closing.isEmpty() ? format.problem(command.topic(), command.messages()) : closing;
    int all = command.messages().size();
    int valid =
        problem.isEmpty() || !closing.isEmpty() || !command.isSequence() ? 0 : countValid(command);
    if (valid > 0) {
      String refusal =
          format.problem(command.topic(), command.messages().subList(valid, valid + 1));
      publish(
          command.first(valid),
          closing,
          time,
          first -> answer.accept(first.thenRefused(all - valid, refusal)),
          now);
      return;
    }
    if (problem.isEmpty()
        && policy.awaitsGrant()) { // an outbox would take it, with a certificate that makes it void
      counters.add(GossipCounter.UNPUBLISHED, all);
      answer.accept(Published.refused(
          new LogId(writer.self(), 0),
          all,
          "can't publish on '" + command.topic()
              + "': this node is not enrolled yet; retry when Membership.enrolled() has completed",
          Published.Obstacle.NOT_ENROLLED));
      return;
    }
    String denial = problem.isEmpty() ? policy.denial(command.topic()) : null;
    if (denial != null) {
      counters.add(GossipCounter.UNPUBLISHED, all);
      answer.accept(Published.denied(new LogId(writer.self(), 0), all, denial));
      return;
    }
    Draft draft = problem.isEmpty() ? writer.draft(command, time, answer) : null;
    if (draft == null) {
      counters.add(GossipCounter.UNPUBLISHED, all);
      LogId log = new LogId(writer.self(), 0);
      answer.accept(
          problem.isEmpty()
              ? Published.refused(
                  log,
                  all,
                  "the publish queue is full (" + (BatchWriter.WAITING_MAX >> 20)
                      + " MiB); retry when earlier publishes have completed",
                  Published.Obstacle.QUEUE_FULL)
              : Published.refused(
                  log, all, problem, closing.isEmpty() ? null : Published.Obstacle.CLOSING));
      return;
    }
    Judge question =
        new Judge(command.topic(), command.messages(), writer.log(command.topic()), 0, time, null);
    validate(draft, question, new BatchVerdicts(all, now), all == 1, now);
  }

  /** How many messages come before the first one that the network's format can't carry. */
  private int countValid(Publish command) {
    return (int) command.messages().stream()
        .takeWhile(body -> format.problem(command.topic(), List.of(body)).isEmpty())
        .count();
  }

  /** The caller is told of a failed validation, so only a timeout of several messages is retried. */
  private void validate(
      Draft draft, Judge question, BatchVerdicts verdicts, boolean isSingly, long askedAt) {
    verdicts.ask(
        port,
        question,
        isSingly,
        now -> {
          boolean hasTimedOut = verdicts.has(ValidationResult.EXPIRED);
          if (hasTimedOut && isDue(draft, now)) {
            signing.add(writer.timeOut(draft), now);
          } else if (hasTimedOut && !isSingly) {
            validate(draft, question, verdicts, true, now);
          } else {
            for (int i = 0; i < question.messages().size(); i++) {
              draft.validated(i, verdicts.get(i));
            }
          }
          writing.add(question.topic());
        },
        askedAt);
  }

  /** A link has begun. What was published without a peer holds back a publish only briefly. */
  void met(GossipLink link, long now) {
    givenAt = now;
    if (links.all().stream().allMatch(other -> other == link || other.isOurs())) {
      backlogEnd = cache.end();
      backlogUntil = now + UNWANTED_NANOS;
    }
  }

  /** Writes queued publishes into our logs, as capacity and the rate limit allow. */
  void turn(int instances, long now) {
    for (int left = writing.size(); left > 0 && !own.isOver(now) && !signing.isFull(); left--) {
      String topic = writing.iterator().next();
      writing.remove(topic);
      if (!writeAll(topic, instances, now)) {
        writing.add(topic); // behind the others, so that a flood starves none
      }
    }
    signing.turn();
    writeAt = null;
    if (!writing.isEmpty() && own.isOver(now)) {
      writeAt = own.freeAt();
    } else if (!writing.isEmpty() && now - givenAt < UNWANTED_NANOS) {
      writeAt = givenAt + UNWANTED_NANOS;
    }
    for (String topic : writing) {
      Draft next = writer.peek(topic);
      if (next != null && !isDue(next, now) && (writeAt == null || next.deadline() - writeAt < 0)) {
        writeAt = next.deadline();
      }
    }
  }

  private static boolean isDue(Draft draft, long now) {
    return now - draft.deadline() >= 0;
  }

  /** Returns false if a publish of this topic has to wait. */
  private boolean writeAll(String topic, int instances, long now) {
    for (Draft draft = writer.peek(topic); draft != null; draft = writer.peek(topic)) {
      BatchWriter.Unsigned next =
          own.isOver(now) || signing.isFull() ? null : decide(topic, draft, now);
      if (next == null) {
        return false;
      }
      // The other instances write in the same name.
      next.batches().forEach(batch -> own.take(batch.cost() * (1 + instances), now));
      signing.add(next, now);
    }
    return true;
  }

  /** The next part of a draft, or its failure; null if it has to wait. */
  private BatchWriter.@Nullable Unsigned decide(String topic, Draft draft, long now) {
    // An outbox takes messages before the first policy, too. That policy may then revoke them.
    if ((policy.isJoining() && !backlogs.hasOutbox())
        || now - draft.deadline() > Publish.LATE_NANOS_MAX) {
      return isDue(draft, now) ? writer.timeOut(draft) : null;
    }
    String denial = policy.denial(topic);
    if (denial != null) {
      return writer.refuse(draft, denial, true);
    }
    String wrongRole = copies.refusal(draft.command().role());
    if (wrongRole != null) {
      return writer.refuse(draft, "can't publish on '" + topic + "': " + wrongRole, false);
    }
    copies.nameForRule(topic, draft.command().replicas(), draft.command().role());
    long partBytes = Math.max(PART_BYTES_MIN, cache.bytesMax() / 8);
    int most = writer.countWithin(draft, partBytes);
    while (!backlogs.fitsOwn(
        topic, signing.storedBytesMax() + writer.storedBytesMax(draft, most))) {
      if (most <= 1) {
        return refuseIfFull(topic, draft, now);
      }
      most /= 2;
    }
    if (hasCapacity(topic, now)) {
      return writer.next(draft, most);
    }
    if (!isDue(draft, now)) {
      return null;
    }
    usage.use(topic, now); // that sets its retention class
    RetentionClass retention =
        Objects.requireNonNullElse(backlogs.outboxOf(topic), usage.retention(topic, now));
    for (int count = most; count > 0; count /= 2) {
      long bytes = signing.storedBytesMax() + writer.storedBytesMax(draft, count);
      if (guard.admit(retention, bytes)) {
        return writer.next(draft, count);
      }
    }
    // Signed batches take less space than was reserved for them.
    return signing.storedBytesMax() > 0 ? null : writer.timeOut(draft);
  }

  /** Null while space may still come: from a sweep, from new replicas, or because signed batches take less. */
  private BatchWriter.@Nullable Unsigned refuseIfFull(String topic, Draft draft, long now) {
    long bytes = writer.storedBytesMax(draft, writer.countWithin(draft, 0));
    String cause = backlogs.fitsOwn(topic, bytes) || copies.isAskingNewReplicas()
        ? null
        : backlogs.refusal(topic, bytes);
    if (cause == null) {
      return isDue(draft, now) ? writer.timeOut(draft) : null;
    }
    return writer.refuseFull(
        draft, "can't publish on '" + topic + "': " + cause + ". The message was not sent");
  }

  private void accept(Batch batch, long now) {
    backlogs.published(batch);
    usage.use(batch.topic(), now);
    counters.add(GossipCounter.PUBLISHED, batch.count());
    List<GossipLink> senders = items.senders(batch); // before it counts as forwarded
    singleCopies.published(
        cache.accept(logs.ours(batch, now), batch, senders, items.use(batch), now), now);
    singleCopies.turn(now);
    links.turn(now);
  }

  /** Signs and caches all that has a number already. */
  void flush(long now) {
    signing.flush(now);
  }

  /** Gossip stops, so it answers all publishes now. */
  void close(String problem, long now) {
    writer.drafts().forEach(draft -> signing.add(writer.refuseClosing(draft, problem), now));
    flush(now);
  }

  /** When something more can be written; null if nothing waits for a time. */
  @Nullable
  Long deadline() {
    return writeAt;
  }

  /** Whether the cache can take more of ours without evicting what no peer has got yet. */
  private boolean hasCapacity(String topic, long now) {
    long half = cache.halfway();
    Stream<GossipLink> receivers = isWanted(topic) // instances can't lose it
        ? links.wanting(topic).filter(link -> !link.isOurs())
        : links.all().stream();
    return links.all().isEmpty()
        || (receivers.anyMatch(link -> !link.sender().isBehind(half))
            && !singleCopies.hasUnsentBefore(half)
            && isGiven(half, now));
  }

  /**
   * Whether all of ours before this position has gone to a peer, or is wanted by none. That a link
   * has read it does not say so: long messages are announced first.
   */
  private boolean isGiven(long position, long now) {
    long before = given;
    if (now - backlogUntil >= 0) {
      given = Math.max(given, backlogEnd);
    }
    CachedBatch next = cache.from(given);
    while (next != null
        && next.position() < position
        && !(isUnheard(next) && isWanted(next.log().topic()))) {
      next = cache.from(next.position() + 1);
    }
    given = next == null ? Math.max(given, position) : next.position();
    if (given > before) {
      givenAt = now;
    } else if (given < position && now - givenAt >= UNWANTED_NANOS) {
      given = cache.end();
      givenAt = now;
    }
    return given >= position
        || links.all().stream().allMatch(link -> link.isOurs() || link.isPlain());
  }

  private boolean isWanted(String topic) {
    return links.wanting(topic).anyMatch(link -> !link.isOurs());
  }

  private boolean isUnheard(CachedBatch entry) {
    return entry.log().id().author().equals(writer.self())
        && !entry.isHandedOver()
        && !entry.log().topic().startsWith(TopicMessage.OF_NODES); // no application waits for it
  }

  /** How many of our batches and queued publishes were not sent to any peer yet. */
  long unheard() {
    long unheard = waiting();
    CachedBatch next = cache.from(0);
    while (next != null) {
      unheard += isUnheard(next) ? 1 : 0;
      next = cache.from(next.position() + 1);
    }
    return unheard;
  }

  /** How many publishes wait for validation or capacity. */
  long waiting() {
    return (long) writer.waiting() + signing.size();
  }

  // Items of peers without extensions.

  /** Whether the rate limit allows one more item of such a peer. */
  boolean mayRelay(long now) {
    return !writer.signs() || !relayed.isOver(now);
  }

  /** Writes an item of such a peer into a log of ours. */
  void relay(
      AleoGossipItem item, List<GossipLink> holders, CachedBatch.Use use, long time, long now) {
    flush(now); // the item may follow them in their log
    for (Batch batch : writer.write(item.topic(), List.of(item.body()), time)) {
      relayed.take(batch.cost(), now);
      own.take(batch.cost(), now);
      cache.accept(logs.ours(batch, now), batch, holders, use, now);
    }
  }
}
