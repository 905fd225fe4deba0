package io.fencewire.service.reader;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderCommand.AddLate;
import io.fencewire.bus.message.ReaderCommand.AddLetter;
import io.fencewire.bus.message.ReaderCommand.Commit;
import io.fencewire.bus.message.ReaderCommand.Delete;
import io.fencewire.bus.message.ReaderCommand.Discard;
import io.fencewire.bus.message.ReaderCommand.EndRetry;
import io.fencewire.bus.message.ReaderCommand.ListGaps;
import io.fencewire.bus.message.ReaderCommand.ListLetters;
import io.fencewire.bus.message.ReaderCommand.ListReaders;
import io.fencewire.bus.message.ReaderCommand.NextRetry;
import io.fencewire.bus.message.ReaderCommand.Open;
import io.fencewire.bus.message.ReaderCommand.Retry;
import io.fencewire.bus.message.ReaderCommand.SeekToEnd;
import io.fencewire.bus.message.ReaderCommand.SeekToMessage;
import io.fencewire.bus.message.ReaderCommand.SeekToStart;
import io.fencewire.bus.message.ReaderCommand.SeekToTime;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.Committed;
import io.fencewire.bus.message.ReaderMessage.Done;
import io.fencewire.bus.message.ReaderMessage.KnownReaders;
import io.fencewire.bus.message.ReaderMessage.LetterList;
import io.fencewire.bus.message.ReaderMessage.ReaderCall;
import io.fencewire.bus.message.ReaderMessage.ReaderStart;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AskOffsets;
import io.fencewire.bus.message.SyncMessage.AskOffsetsAtTime;
import io.fencewire.bus.message.SyncMessage.LogEnds;
import io.fencewire.bus.message.SyncMessage.OffsetsAtTime;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.common.LogLine;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Role;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.service.reader.SeekPlanner.SeekPlan;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Executes the commands of applications for the named readers of this JVM. */
final class ReaderCommands {
  private static final Logger LOG = LoggerFactory.getLogger(ReaderCommands.class);
  private static final long TIMEOUT_MILLIS = 10_000;
  private static final String ALL_TOPICS = TopicSelector.ofPattern("*").name();

  /** The caller's clock may be ahead by this much. A time that is no later means now. */
  private static final long SKEW_MILLIS = 1_000;

  private final NodeBus bus;
  private final ReaderRegistry readers;
  private final ReaderSync sync;
  private final AttemptWriter attempts;
  private final Function<String, Future<List<Position>>> ends;
  private final LongSupplier steadyMillis;
  private final RuntimeEnvironment environment;

  ReaderCommands(
      Vertx vertx,
      NodeBus bus,
      ReaderRegistry readers,
      ReaderSync sync,
      AttemptWriter attempts,
      Function<String, Future<List<Position>>> ends,
      LongSupplier steadyMillis) {
    this.bus = bus;
    this.readers = readers;
    this.sync = sync;
    this.attempts = attempts;
    this.ends = ends;
    this.steadyMillis = steadyMillis;
    this.environment = RuntimeEnvironment.of(vertx);
  }

  Future<ReaderMessage> execute(ReaderCall call) {
    ReaderCommand command = call.command();
    if (command instanceof ListReaders) {
      return readers.list().map(KnownReaders::new);
    }
    if (command instanceof Delete) {
      return readers
          .delete(call.topic(), call.name())
          .compose(deleted -> explain(
              sync.delete(call.topic(), call.name()), "another JVM has not deleted the reader"))
          .map(new Done(1));
    }
    if (command instanceof ReaderCommand.AdoptAsGroup group) {
      if (group.hasStandbys()) {
        readers.markStandbys(call.name());
      }
      return new GroupMigrator(readers, sync, ends, steadyMillis)
          .adopt(call.topic(), call.name())
          .compose(count -> (group.hasStandbys() ? keepStart(call) : Future.succeededFuture())
              .map(new Done(count)));
    }
    if (command instanceof Open open) {
      return readers.findOrCreate(call.topic(), call.name(), open.isFromNow()).map(store -> {
        readers.setRunsRemotely(store, true);
        store.opened();
        return store.query(state -> state.position(steadyMillis.getAsLong()));
      });
    }
    if (command instanceof ReaderCommand.Operation operation) {
      return explain(
              sync.fetch(call.topic(), call.name()),
              "the state of reader '" + call.name() + "' could not be fetched from another JVM")
          .compose(fetched -> readers.loadIfUnnamed(call.topic(), call.name()))
          .compose(loaded -> operate(require(call), operation));
    }
    ReaderStore store = require(call);
    if (command instanceof ReaderCommand.Fsync) {
      return readers.flush(store).map(new Done(1));
    }
    if (command instanceof ReaderCommand.SkipHistory skip) {
      return skipHistory(store, skip.ageMillis());
    }
    ReaderMessage reply = executeRunning(store, command);
    return command instanceof Commit commit
        ? write(store, commit).map(reply)
        : Future.succeededFuture(reply);
  }

  private Future<?> write(ReaderStore store, Commit commit) {
    Attempts sent = commit.attempts();
    Future<?> counted = attempts.change(store, commit.generation(), saved -> {
      Attempts next = sent == null ? saved : saved.with(sent.counts());
      return commit.isLast() ? next.stopped() : next;
    });
    return commit.offsets().isEmpty() ? counted : Future.join(counted, readers.writeOffsets(store));
  }

  private ReaderStore require(ReaderCall call) {
    ReaderStore store = readers.find(call.topic(), call.name());
    if (store == null) {
      throw new IllegalArgumentException(
          (TopicSelector.isPattern(call.topic()) ? "pattern '" : "topic '")
              + TopicSelector.text(call.topic()) + "' has no reader '" + call.name() + "'");
    }
    return store;
  }

  /** Executes a command of the reader itself, without waiting for the disk or another JVM. */
  ReaderMessage executeRunning(ReaderStore store, ReaderCommand command) {
    if (command instanceof ListGaps) {
      return store.query(ReaderState::gaps);
    }
    if (command instanceof ReaderCommand.ListPassed) {
      return new ReaderMessage.MessageList(store.query(ReaderState::passed));
    }
    if (command instanceof ReaderCommand.TakeChanges take) {
      return new ReaderMessage.ReaderList(
          Stream.ofNullable(store.takeChanges(take.hub(), take.isAll(), steadyMillis.getAsLong()))
              .toList());
    }
    if (command instanceof ReaderCommand.MergeChanges sent) {
      boolean hasAdvanced = store.merge(sent.hub(), sent.changes(), steadyMillis.getAsLong());
      readers.changed(store);
      return new Done(hasAdvanced ? 1 : 0);
    }
    if (command instanceof NextRetry retry) {
      Letter next = nextRetry(store, retry);
      if (next == null && store.withLetters(letters -> letters.nextRetry(Long.MAX_VALUE) != null)) {
        return new Done(0);
      }
      return new LetterList(next == null ? List.of() : List.of(next.shifted(-elapsedMillis())));
    }
    ReaderMessage reply = switch (command) {
      case AddLetter letter -> new Done(store.add(letter) ? 1 : 0);
      case AddLate late -> {
        boolean isSetAside = !late.isRetrying()
            && store.query(
                state -> state.isMissing(late.batch().log(), late.batch().number()));
        int end = store.add(late);
        if (isSetAside && end == late.batch().count()) {
          readers.logSkip(
              store, "late messages of " + late.batch().log() + ", and keeps them as dead letters");
        }
        yield new Done(end);
      }
      case EndRetry end ->
        store.withLetters(letters -> {
          letters.endRetry(end.id(), end.key(), end.failure(), elapsedMillis() + end.delayMillis());
          return new Done(1);
        });
      default -> commit(store, (Commit) command);
    };
    if (store.holdsOffsets() || command instanceof EndRetry) {
      readers.save(store);
    }
    return reply;
  }

  private @Nullable Letter nextRetry(ReaderStore store, NextRetry wanted) {
    return store.<@Nullable Letter>withLetters(
        letters -> letters.nextRetry(elapsedMillis(), wanted));
  }

  private Committed commit(ReaderStore store, Commit commit) {
    readers.setRunsRemotely(store, !commit.isLast());
    commit.starts().forEach(start -> store.moveStart(commit.generation(), start));
    readers.skip(store, commit.generation(), commit.gaps(), commit.missed());
    commit.offsets().forEach(offset -> store.put(commit.generation(), offset));
    commit.skips().forEach(messages -> readers.logSkip(store, messages));
    return new Committed(
        store.runningGeneration(),
        nextRetry(store, NextRetry.ANY) != null,
        readers.isNodeDown(),
        store.revocationCount());
  }

  private Future<ReaderMessage> operate(ReaderStore store, ReaderCommand.Operation operation) {
    if (operation instanceof ListLetters) {
      return Future.succeededFuture(new LetterList(store.withLetters(DeadLetterQueue::valid)));
    }
    if (operation instanceof ReaderCommand.Trace trace) {
      return Future.succeededFuture(store.trace(trace.id(), trace.batch()));
    }
    if (operation instanceof Retry retry) {
      return publish(store, store.withLetters(letters -> letters.retry(retry.id())));
    }
    if (operation instanceof Discard discard) {
      return publish(store, store.discard(discard.id()));
    }
    // The clocks order two seeks that don't know of each other, so a silent hub could undo this
    // one.
    String reader = "group '" + store.name() + "'";
    return explain(awaitHubs(store), reader + " can't seek until all its hubs answer")
        .compose(answered -> seek(store, operation))
        .compose(done -> explain(
                awaitHubs(store), reader + " has moved, but a hub has not confirmed that")
            .map(done));
  }

  /** Completes when the other hubs of a group have its changes, and this one has their state. */
  private Future<?> awaitHubs(ReaderStore store) {
    return !readers.hasStandbys(store)
        ? Future.succeededFuture()
        : bus.askNear(
                bus.addresses().groupReplicator(store.name()),
                new ReaderMessage.AwaitHubs(),
                TIMEOUT_MILLIS,
                ReaderMessage.class)
            .compose(reply -> reply instanceof ReaderMessage.Refusal refusal
                ? Future.failedFuture(refusal.reason())
                : Future.succeededFuture());
  }

  /** A new hub's reader begins with the oldest message, and the earlier start wins within a generation. So a group that has skipped its history gets the next one. */
  private Future<?> keepStart(ReaderCall group) {
    return readers.loadIfUnnamed(group.topic(), group.name()).compose(loaded -> {
      ReaderStore store = readers.find(group.topic(), group.name());
      ReaderMessage.ReaderProgress was =
          store == null ? null : store.progress(steadyMillis.getAsLong());
      return was == null || was.generation() > 0 || was.start() == null
          ? Future.succeededFuture()
          : readers.merge(was.inGeneration(1));
    });
  }

  /** It is a seek, so it replaces the offsets of a hub that has taken over without knowing this start. */
  private Future<ReaderMessage> skipHistory(ReaderStore store, long ageMillis) {
    long time = steadyMillis.getAsLong() - ageMillis;
    return store.query(ReaderState::isUnused)
        ? offsetsAt(store.topic(), time, ageMillis, "the group's start").compose(found -> {
          long now = steadyMillis.getAsLong();
          store.seek(new ReaderStart(time, now - time), found.starts(), now);
          return publish(store, 1);
        })
        : Future.succeededFuture(new Done(0));
  }

  private Future<ReaderMessage> seek(ReaderStore store, ReaderCommand.Operation operation) {
    if (operation instanceof SeekToStart) {
      return seek(store, SeekPlanner::toStart, true);
    }
    long begunAt = steadyMillis.getAsLong();
    if (operation instanceof SeekToEnd) {
      return seek(store, planner -> planner.toEnd(startAt(begunAt)), false);
    }
    if (operation instanceof SeekToTime to) {
      // The operator's time is one of the wall clock. The steady one stays ahead after a
      // correction.
      long now = environment.wallMillis().getAsLong();
      if (to.time() > now + SKEW_MILLIS) {
        throw new IllegalArgumentException("a reader can't seek to the future: "
            + Instant.ofEpochMilli(to.time()) + " is after " + Instant.ofEpochMilli(now));
      }
      long time = Math.min(to.time(), now);
      return offsetsAt(
              store.topic(), time, now - time, Instant.ofEpochMilli(time).toString())
          .compose(found -> seek(
              store,
              planner -> planner.toTime(
                  time, startAt(begunAt - (now - time)), found, readers.isGroup(store)),
              false));
    }
    MessageId id = ((SeekToMessage) operation).id();
    return offsetsAt(store.topic(), id)
        .compose(found -> seek(
            store,
            planner -> planner.toMessage(id, found, TopicSelector.isPattern(store.topic())),
            false));
  }

  private ReaderStart startAt(long steadyTime) {
    return new ReaderStart(steadyTime, steadyMillis.getAsLong() - steadyTime);
  }

  private Future<OffsetsAtTime> offsetsAt(String topic, long time, long ageMillis, String target) {
    return ask(new AskOffsetsAtTime(topic, time, ageMillis + 1), OffsetsAtTime.class, target);
  }

  private Future<List<Position>> offsetsAt(String topic, MessageId id) {

    return ask(new AskOffsets(topic, id), LogEnds.class, "message " + id).map(starts -> {
      if (starts.ends().isEmpty()) {
        throw new IllegalArgumentException("can't seek to message " + id
            + ": this node does not store it on topic '" + TopicSelector.text(topic) + "'");
      }
      return starts.ends();
    });
  }

  private <T extends SyncMessage> Future<T> ask(SyncMessage request, Class<T> type, String target) {
    String gossip = bus.addresses().role(Role.GOSSIP);
    return bus.askHere(gossip, request, TIMEOUT_MILLIS, SyncMessage.class).map(reply -> {
      if (reply instanceof SyncFailure failure) {
        throw new IllegalStateException("can't seek to " + target + ": " + failure.cause());
      }
      return type.cast(reply);
    });
  }

  /**
   * Counts the unhandled messages that the seek skips.
   *
   * @param movesUnknown whether a group also moves in the logs that its hub knows nothing of. They may be of a former topic
   */
  private Future<ReaderMessage> seek(
      ReaderStore store, Function<SeekPlanner, SeekPlan> target, boolean movesUnknown) {
    boolean isGroup = readers.isGroup(store);
    return (isGroup && movesUnknown
            ? ends.apply(ALL_TOPICS)
            : Future.succeededFuture(List.<Position>of()))
        .compose(all -> ends.apply(store.topic()).compose(last -> {
          Set<LogId> own = logsOf(last);
          Set<LogId> known = logsOf(all);
          Predicate<LogId> isOfOtherTopic =
              log -> isGroup && !own.contains(log) && (!movesUnknown || known.contains(log));
          SeekPlan plan = store.seek(
              before -> target.apply(new SeekPlanner(before, last, isOfOtherTopic)),
              steadyMillis.getAsLong());
          logSkip(store, plan);
          return publish(store, (int) Math.min(plan.skipped(), Integer.MAX_VALUE));
        }));
  }

  private static Set<LogId> logsOf(List<Position> positions) {
    return positions.stream().map(Position::log).collect(Collectors.toSet());
  }

  private void logSkip(ReaderStore store, SeekPlan plan) {
    if (plan.skipped() > 0 || plan.skipsLate()) {
      LogLine.at(LOG, plan.skipped() > 0 ? Level.WARN : Level.INFO).log(
          "{}: a seek makes reader '{}' of '{}' skip {} unhandled messages{}",
          bus.addresses().node(),
          store.name(),
          TopicSelector.text(store.topic()),
          plan.skipped(),
          plan.skipsLate() ? ", and all older ones that arrive later" : "");
    } else if (plan.spared() > 0) {
      LOG.warn(
          "{}: reader '{}' of '{}' is already past the target of this seek, so the seek skips nothing. The reader still gets {} unhandled messages that are older than the target. To skip a message, seek to the id of the next one",
          bus.addresses().node(),
          store.name(),
          TopicSelector.text(store.topic()),
          plan.spared());
    }
  }

  /** Completes when a change is durable here, and the other JVMs have it. */
  private Future<ReaderMessage> publish(ReaderStore store, int count) {
    readers.changed(store);
    String changed = "reader '" + store.name() + "' of '" + TopicSelector.text(store.topic())
        + "' is changed, but ";
    return Future.join(
            explain(readers.flush(store), changed + "the change is not saved yet"),
            explain(sync.send(store), changed + "another JVM has not confirmed the change"))
        .map(new Done(count));
  }

  private static Future<?> explain(Future<?> step, String failure) {
    return step.recover(problem -> Future.failedFuture(
        new IllegalStateException(failure + ": " + problem.getMessage(), problem)));
  }

  private long elapsedMillis() {
    return Math.floorDiv(environment.elapsedNanos(), 1_000_000);
  }
}
