package io.fencewire.service.reader;

import io.fencewire.bus.DeadLetterFilter;
import io.fencewire.bus.RevocationRecorder.RevokedRange;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderCommand.AddLate;
import io.fencewire.bus.message.ReaderCommand.AddLetter;
import io.fencewire.bus.message.ReaderMessage.MessageProgress;
import io.fencewire.bus.message.ReaderMessage.ReaderChanges;
import io.fencewire.bus.message.ReaderMessage.ReaderProgress;
import io.fencewire.bus.message.ReaderMessage.ReaderStart;
import io.fencewire.bus.message.RevocationMark;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.service.reader.SeekPlanner.SeekPlan;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.file.WriteMonitor;
import io.fencewire.storage.journal.LetterMarker;
import io.fencewire.storage.journal.OffsetFile;
import io.fencewire.storage.journal.ReaderName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One named reader's state and dead letters, and their files if the node has a directory. The files
 * become durable in this order: dead letters, state, offsets. So an offset behind a gap or a dead
 * letter stays in memory until that is durable. Thread-safe; its monitor is never held during I/O.
 */
final class ReaderStore {
  static final String SAVE = "save a reader's offset";

  private static final int FINISHED_RANGES_PER_SECOND = 2_000;

  private static final Letter.Status VALID_AGAIN =
      new Letter.Status(Letter.Reason.LATE, "it was revoked, and is valid again", 0, true);

  private final String topic;
  private final TopicSelector selector;
  private final String name;
  private final @Nullable ReaderDirectory disk;
  private final @Nullable DeadLetterFile letterFile;
  private final DeadLetterQueue letters;
  private final FailureLog failures;
  private final RuntimeEnvironment clocks;
  private final WriteMonitor monitor;
  private final HubChangeTracker hubs = new HubChangeTracker();
  // Held during an fsync, which must not block put.
  private final Object saveLock = new Object();
  private final Set<LogId> changedLogs = new LinkedHashSet<>();
  // The logs with a gap or a dead letter that is not durable.
  private final Map<LogId, OffsetHold> heldLogs = new HashMap<>();
  private final Map<LogId, Position> deferred = new LinkedHashMap<>();
  // Where the logs ended at a purge. A reader that ran then may have their messages in memory.
  private final Map<LogId, Long> purgedEnds = new HashMap<>();
  private boolean mustReopen;
  private DeadLetterFilter filter = DeadLetterFilter.OPEN;
  private final List<LetterMarker> unsavedMarkers = new ArrayList<>();
  private @Nullable OffsetFile file;
  private ReaderState state;
  private long version;
  private long revocationCount;
  private final long origin;
  private long stateChanges;
  private long letterChanges;
  private boolean isStateUnsaved;
  private boolean isFinishedUnsaved;
  private Set<MessageId> firstFinished = Set.of();
  private boolean isFromBeforeRoles;
  private boolean isAnnounced = true;
  private boolean isClosed;

  /** The version that has a log's gap or dead letter, and the batches that such letters may be from. */
  private record OffsetHold(long version, RangeSet batches) {}

  private ReaderStore(
      String topic,
      String name,
      @Nullable ReaderDirectory disk,
      @Nullable DeadLetterFile letterFile,
      ReaderState state,
      long origin,
      FailureLog failures,
      RuntimeEnvironment clocks) {
    this.topic = topic;
    this.selector = TopicSelector.of(topic);
    this.name = name;
    this.disk = disk;
    this.letterFile = letterFile;
    this.state = state;
    this.letters = new DeadLetterQueue(origin);
    this.origin = origin;
    this.letters.onChange(key -> {
      letterChanges++;
      hubs.letterChanged(key);
    });
    this.failures = failures;
    this.clocks = clocks;
    this.monitor = new WriteMonitor(clocks.nanoTime());
  }

  /**
   * Creates a reader. It exists once its offset file does, so that comes last. Blocks.
   *
   * @param origin random; see {@link Letter.Key}
   */
  static ReaderStore create(
      @Nullable ReaderDirectory disk,
      ReaderProgress first,
      ReaderRole role,
      long origin,
      long wallMillis,
      FailureLog failures,
      RuntimeEnvironment clocks)
      throws IOException {
    ReaderState state = new ReaderState(first.generation(), first.start(), wallMillis);
    state.setRole(role);
    ReaderName reader = new ReaderName(first.topic(), first.name());
    ReaderStore store = new ReaderStore(
        first.topic(),
        first.name(),
        disk,
        disk == null ? null : disk.letters(reader.stem()),
        state,
        origin,
        failures,
        clocks);
    store.merge(first, wallMillis);
    store.isStateUnsaved = !state.hasOnlyOffsets() || (disk != null && disk.hasCursor(reader));
    store.isAnnounced = false;
    if (disk != null) {
      store.createFiles(disk);
    }
    return store;
  }

  /** After a failure no file stays: it would look like what is left of a damaged reader. */
  private void createFiles(ReaderDirectory folder) throws IOException {
    try {
      saveState(folder);
    } catch (IOException problem) {
      try {
        folder.delete(reader());
      } catch (IOException also) {
        problem.addSuppressed(also);
      }
      throw problem;
    }
  }

  /** Opens a stored reader, and replaces its damaged files. Blocks. */
  static ReaderStore load(
      ReaderDirectory disk,
      ReaderName reader,
      long origin,
      FailureLog failures,
      RuntimeEnvironment clocks)
      throws IOException {
    ReaderDirectory.SavedReader saved = disk.load(reader);
    ReaderStore store = new ReaderStore(
        reader.topic(),
        reader.name(),
        disk,
        saved.letterFile(),
        saved.state(),
        origin,
        failures,
        clocks);
    OffsetFile offsets = saved.offsets();
    store.file = offsets;
    store.isFromBeforeRoles = offsets != null && offsets.isFromBeforeRoles();
    store.isStateUnsaved = saved.isCursorLost();
    store.letters.merge(saved.letters().shifted(-store.wallOffsetMillis()));
    store.letters.takeUnsaved();
    if (offsets != null) {
      // A file that can't be written fails the start.
      disk.disk().update(reader.stem() + OffsetFile.ENDING).close();
      store.unsavedMarkers.addAll(store.letters.markersBeside(offsets.markers()));
    }
    try {
      while (store.file == null || store.isStateUnsaved || store.isLetterRepairDue()) {
        store.save();
      }
      store.markCursor(disk); // release 4 does not
    } catch (IOException problem) { // a node starts on a full disk too, and retries
      failures.report(SAVE, problem);
    }
    return store;
  }

  /** The offsets go back first. Else a crash could leave no sign of a lost letter. */
  private synchronized boolean isLetterRepairDue() {
    return file != null && letterFile != null && letterFile.needsRepair();
  }

  private long elapsedMillis() {
    return Math.floorDiv(clocks.elapsedNanos(), 1_000_000);
  }

  private long wallOffsetMillis() {
    return clocks.wallMillis().getAsLong() - elapsedMillis();
  }

  ReaderName reader() {
    return new ReaderName(topic, name);
  }

  String topic() {
    return topic;
  }

  /** Whether this is its topic, or matches its pattern. */
  boolean reads(String other) {
    return selector.matches(other);
  }

  String topicOf(Letter letter) {
    return letter.topic().isEmpty() ? topic : letter.topic();
  }

  String name() {
    return name;
  }

  synchronized ReaderRole role() {
    return state.role();
  }

  synchronized void setRole(ReaderRole role) {
    isStateUnsaved |= role != state.role();
    isFromBeforeRoles = false;
    state.setRole(role);
  }

  /** The files of release 5 don't say whose reader it is. */
  synchronized boolean mayBeOfGroup() {
    return state.role() != ReaderRole.PLAIN || isFromBeforeRoles;
  }

  synchronized void setFilter(DeadLetterFilter policy) {
    filter = policy;
    letters.hide(letter -> policy.isVoid(letter, topic));
  }

  /** How many dead letters are not void. */
  synchronized int letterCount() {
    return filter.isPrivate() ? letters.valid().size() : letters.size();
  }

  /** It stays the same while its offsets only advance, and its gaps stay. With {@code withLetters}, so must its dead letters. */
  synchronized long revision(boolean withLetters) {
    return origin
        + Long.reverse(state.generation())
        + stateChanges
        + (withLetters ? letterChanges : 0);
  }

  /** Reads from the state. */
  synchronized <R> R query(Function<ReaderState, R> query) {
    return query.apply(state);
  }

  /** Reads or changes the dead letters. New ones go through {@link #add}. */
  synchronized <R extends @Nullable Object> R withLetters(Function<DeadLetterQueue, R> action) {
    return action.apply(letters);
  }

  // The progress of a running reader. That of an earlier generation is ignored.

  synchronized void put(long generation, Position offset) {
    if (generation == state.generation()) {
      changedLogs.add(offset.log());
      advance(offset);
    }
  }

  private boolean advance(Position offset) {
    if (!state.advance(offset)) {
      return false;
    }
    hubs.logChanged(offset.log());
    if (heldLogs.containsKey(offset.log())) {
      deferred.put(offset.log(), offset);
    } else {
      queue(offset);
    }
    return true;
  }

  /** See {@link ReaderLease#beginCall}. */
  synchronized void beginCall(long generation, Position next) {
    if (generation == state.generation()) {
      state.call(next);
    }
  }

  /** See {@link ReaderState#revoke}. */
  synchronized void revoke(List<RevokedRange> ranges, boolean isRemote) {
    for (RevokedRange range : ranges) {
      if (reads(range.topic()) && state.revoke(range, isRemote)) {
        changedLogs.add(range.messages().log());
        revocationsChanged(range.messages().log());
      }
    }
    if (state.revokedMessages().isFull() || state.revokedBatches().isFull()) {
      failures.report(
          "remember revoked messages",
          "reader '" + name
              + "' has too many, so it needs a seek if the oldest become valid again");
    }
  }

  private void revocationsChanged(LogId log) {
    revocationCount++;
    stateChanged(log, true);
  }

  /** See {@link ReaderLease#revocationCount}. */
  synchronized long revocationCount() {
    return revocationCount;
  }

  /** See {@link ReaderLease#finish}. */
  synchronized void finish(long generation, List<MessageId> ids) {
    if (generation == state.generation()) {
      ids.stream()
          .filter(
              id -> id.number() <= LogRange.NUMBER_MAX) // a batch may begin just below the limit
          .forEach(id -> finish(new LogRange(id.log(), id.number(), id.number())));
    }
  }

  private boolean finish(LogRange messages) {
    boolean isNews = state.finish(messages);
    if (isNews) {
      hubs.finished(messages);
      isFinishedUnsaved = true;
    }
    return isNews;
  }

  /**
   * Has the finished messages saved if an offset has not reached them since the last check. Calls overtake each other
   * all the time, and that alone is not worth a write. Many ranges are checked less often.
   */
  synchronized void checkFinished(long second) {
    if (isFinishedUnsaved
        && second % (1 + state.finishedRangeCount() / FINISHED_RANGES_PER_SECOND) == 0) {
      Set<MessageId> earlier = firstFinished;
      firstFinished = state.firstFinished();
      isFinishedUnsaved = !firstFinished.isEmpty();
      isStateUnsaved |= firstFinished.stream().anyMatch(earlier::contains);
    }
  }

  /** Notes a change of a log's start or gaps, if there is one. */
  private void stateChanged(LogId log, boolean hasChanged) {
    if (hasChanged) {
      stateChanges++;
      isStateUnsaved = true;
      hubs.logChanged(log);
    }
  }

  private void queue(Position offset) {
    if (file != null && file.generation() == state.generation()) {
      file.queue(offset);
    }
  }

  /** Whether it has written many offsets in this second. */
  synchronized boolean isBusy() {
    return file != null && file.isBusy();
  }

  synchronized boolean hasQueuedOffsets() {
    return file != null && file.hasQueued();
  }

  /** Writes the offsets that wait for nothing else. The next save retries a failure. Blocks. */
  void writeOffsets() {
    OffsetFile current;
    synchronized (this) {
      current = file;
    }
    try {
      if (current != null) {
        current.writeQueued();
      }
    } catch (IOException problem) {
      failures.report(SAVE, problem);
    }
  }

  /** Holds the offset of a log back until what has changed now is durable. The caller adds to its {@link #unsavedBatches}. */
  private RangeSet hold(LogId log) {
    OffsetHold earlier = heldLogs.get(log);
    RangeSet batches = earlier == null ? new RangeSet() : earlier.batches;
    if (disk != null) {
      heldLogs.put(log, new OffsetHold(++version, batches));
    }
    return batches;
  }

  /** The batches of a log that have the only durable copy of a dead letter. */
  synchronized RangeSet unsavedBatches(LogId log) {
    OffsetHold hold = heldLogs.get(log);
    return hold == null ? new RangeSet() : hold.batches.copy();
  }

  /** Saves gaps, and returns those that are new. */
  synchronized List<Gap> skip(long generation, List<Gap> gaps, List<LogRange> missed) {
    if (generation != state.generation()) {
      return List.of();
    }
    List<Gap> added = new ArrayList<>();
    for (Gap gap : gaps) {
      if (state.skipped().add(gap)) {
        stateChanged(gap.log(), true);
        hold(gap.log());
        added.add(gap);
      }
    }
    missed.forEach(batches -> stateChanged(batches.log(), state.miss(batches)));
    return Collections.unmodifiableList(added);
  }

  synchronized void moveStart(long generation, Position start) {
    if (generation == state.generation() && state.moveStart(start)) {
      changedLogs.add(start.log());
      stateChanged(start.log(), true);
    }
  }

  /** See {@link ReaderState#dropSavedAge}. */
  synchronized void dropSavedAge() {
    isStateUnsaved |= state.dropSavedAge();
  }

  /** A reader begins, with no message in memory. */
  synchronized void opened() {
    purgedEnds.clear();
    mustReopen = false;
    state.dropPassedAttempts(letters::isRetrying);
  }

  /** Returns whether they have changed. */
  synchronized boolean changeAttempts(long generation, UnaryOperator<Attempts> change) {
    boolean hasChanged =
        generation == state.generation() && mergeAttempts(change.apply(state.attempts()));
    isAnnounced &= !hasChanged;
    return hasChanged;
  }

  private boolean mergeAttempts(@Nullable Attempts next) {
    boolean hasChanged = state.mergeAttempts(next);
    if (hasChanged) {
      isStateUnsaved = true;
      hubs.attemptsChanged();
    }
    return hasChanged;
  }

  /** The generation in which a running reader may go on; -1 if it has a purged message. */
  synchronized long runningGeneration() {
    return mustReopen ? -1 : state.generation();
  }

  /** Adds a dead letter; false if there is no space, or if its message was purged. */
  synchronized boolean add(AddLetter letter) {
    if (letter.id().number() < purgedEnds.getOrDefault(letter.id().log(), 0L)) {
      mustReopen = true;
      return false;
    }
    if (filter.isComplete() && letters.evictVoid(letter.id(), letter.body())) {
      failures.report(
          "keep revoked dead letters",
          "reader '" + name + "' needs their space, so the oldest are deleted");
    }
    boolean expires =
        EnvelopeFormat.read(letter.body().toArray()).get(EnvelopeFormat.TIME_TO_LIVE) != null;
    boolean isAdded = letters.add(
        letter.topic(),
        letter.id(),
        letter.time(),
        letter.body(),
        letter.status(),
        expires ? elapsedMillis() - letter.ageMillis() : null,
        letter.proof());
    if (isAdded) {
      hold(letter.id().log()).add(letter.batch());
      Position before = state.before(letter.id());
      if (before != null && disk != null) {
        Letter.Key key = letters.keyOf(letter.id());
        unsavedMarkers.add(new LetterMarker(before, key.origin(), key.serial()));
      }
    }
    return isAdded;
  }

  /**
   * Adds the messages of a batch that were in a gap, or that are valid again. Returns the index at which it has
   * stopped.
   */
  synchronized int add(AddLate late) {
    Batch batch = late.batch();
    LogId log = batch.log();
    boolean isMissing = state.isMissing(log, batch.number());
    if (late.generation() != state.generation()
        || !(isMissing || state.revokedBatches().hasPending(log, batch.number()))) {
      return batch.count();
    }
    Letter.Status status = new Letter.Status(
        Letter.Reason.LATE, "it has arrived after its gap was reported", 0, late.isRetrying());
    Letter.Proof proof = filter.proofOf(batch);
    for (int i = late.from(); i < batch.count(); i++) {
      MessageId id = new MessageId(log, batch.first() + i);
      boolean isValidAgain = state.revokedMessages().hasPending(log, id.number());
      if (batch.verdicts().isAccepted(i)
          && (isValidAgain
              ? letters.prepareRedelivery(id)
              : isMissing && state.skipped().wasMissing(log, id.number()))
          && !add(new AddLetter(
              id,
              batch.number(),
              batch.time(),
              Bytes.wrap(batch.message(i)),
              isValidAgain ? VALID_AGAIN : status,
              batch.age(),
              TopicSelector.isPattern(topic) ? batch.topic() : "",
              proof))) {
        return i;
      }
    }
    if (isMissing) {
      state.recover(LogRange.of(batch));
    }
    state.revokedBatches().redeliver(LogRange.of(batch));
    state.revokedMessages().redeliver(LogRange.messagesOf(batch));
    stateChanged(log, true);
    changedLogs.add(log);
    return batch.count();
  }

  /**
   * Starts a new generation. The wall time orders it after a seek that this JVM has not heard of.
   */
  synchronized void seek(@Nullable ReaderStart start, List<Position> starts, long wallMillis) {
    long generation = Math.max(state.generation() + 1, wallMillis);
    merge(ReaderProgress.startingAt(topic, name, generation, start, starts), wallMillis);
  }

  /** The same with a plan that depends on the present state. */
  synchronized SeekPlan seek(Function<ReaderProgress, SeekPlan> planner, long wallMillis) {
    SeekPlan plan =
        planner.apply(state.progress(topic, name, null, Letter.Changes.NONE, wallMillis));
    merge(plan.progress().inGeneration(Math.max(state.generation() + 1, wallMillis)), wallMillis);
    return plan;
  }

  /** How far the reader is with a message of this batch; 0 if the batch is not known. */
  synchronized MessageProgress trace(MessageId id, long batch) {
    Letter letter =
        letters.valid().stream().filter(one -> one.id().equals(id)).findFirst().orElse(null);
    if (letter != null) {
      return new MessageProgress(
          MessageProgress.Stage.DEAD_LETTER,
          0,
          letter.status().attempts(),
          letter.status().cause());
    }
    if (DiscardMarks.has(letters, id, state.generation())) {
      return new MessageProgress(MessageProgress.Stage.DISCARDED, 0, 0, "");
    }
    MessageProgress progress = state.progressOf(id, batch);
    // A seek has followed its discard, and may or may not have repeated it.
    return progress.stage() == MessageProgress.Stage.PASSED
            && DiscardMarks.has(letters, id, DiscardMarks.ANY_GENERATION)
        ? new MessageProgress(MessageProgress.Stage.BEFORE_START, 0, 0, "")
        : progress;
  }

  /** Removes one dead letter, or with null all, and counts them. It leaves {@link DiscardMarks}. */
  synchronized int discard(@Nullable MessageId id) {
    DiscardMarks.add(
        letters,
        letters.valid().stream()
            .filter(one -> id == null || one.id().equals(id))
            .toList(),
        state.generation());
    return letters.discard(id);
  }

  // Other JVMs.

  /** Takes in the whole state of another JVM. Returns whether it has finished further messages. */
  synchronized boolean merge(ReaderProgress other, long wallMillis) {
    mergeLetters(other.letters());
    if (other.generation() > state.generation()) {
      List<RevocationMark> marks = state.revocations(null);
      ReaderRole role = state.role();
      state = new ReaderState(other.generation(), other.start(), wallMillis);
      state.setRole(role);
      marks.forEach(state::mergeRevocation);
      deferred.clear();
      changedLogs.clear();
      isStateUnsaved = true;
      hubs.allChanged();
    }
    return mergePosition(other, wallMillis);
  }

  /**
   * Takes in the changes of another JVM. Returns false if its whole state is needed: an offset must
   * not pass a dead letter that was lost on its way.
   */
  synchronized boolean merge(ReaderChanges other, long wallMillis) {
    mergeLetters(other.changes().letters());
    if (other.digest() != letters.digest() || other.changes().generation() > state.generation()) {
      return false;
    }
    mergePosition(other.changes(), wallMillis);
    return true;
  }

  private void mergeLetters(Letter.Changes other) {
    letters
        .merge(other.shifted(elapsedMillis()))
        .forEach(letter -> hold(letter.id().log()).add(1, LogRange.NUMBER_MAX));
  }

  private boolean mergePosition(ReaderProgress other, long wallMillis) {
    for (RevocationMark mark : other.revocations()) {
      if (state.mergeRevocation(mark)) {
        revocationsChanged(mark.range().log());
      }
    }
    if (other.generation() != state.generation()) {
      return false;
    }
    if (state.mergeStart(other.start(), List.of(), wallMillis)) {
      stateChanges++;
      isStateUnsaved = true;
      hubs.allChanged();
    }
    other
        .starts()
        .forEach(start ->
            stateChanged(start.log(), state.mergeStart(other.start(), List.of(start), wallMillis)));
    skip(other.generation(), other.skipped(), other.missed());
    other.recovered().forEach(batches -> stateChanged(batches.log(), state.recover(batches)));
    boolean hasAdvanced = false;
    for (Position offset : other.offsets()) {
      hasAdvanced |= advance(offset);
    }
    for (LogRange messages : other.finished()) {
      hasAdvanced |= finish(messages);
    }
    mergeAttempts(other.attempts());
    return hasAdvanced;
  }

  synchronized ReaderProgress progress(long wallMillis) {
    return state.progress(topic, name, null, letters.all().shifted(-elapsedMillis()), wallMillis);
  }

  /** Whether another JVM could differ in a way that further offsets would not repair. */
  synchronized boolean needsDigest() {
    return state.generation() > 0 || letters.wasUsed();
  }

  /** What this JVM has changed since the last call; null if nothing, unless it is forced. */
  synchronized @Nullable ReaderChanges takeChanges(String jvm, boolean isForced, long wallMillis) {
    Letter.Changes unsent = letters.takeUnsent().shifted(-elapsedMillis());
    if (!isForced && isAnnounced && changedLogs.isEmpty() && unsent.isEmpty()) {
      return null;
    }
    ReaderProgress changes = state.progress(topic, name, changedLogs, unsent, wallMillis);
    changedLogs.clear();
    isAnnounced = true;
    return new ReaderChanges(jvm, changes, letters.digest());
  }

  // The other hubs of a group.

  /** What a hub has not been sent; null if nothing. */
  synchronized @Nullable ReaderProgress takeChanges(PeerId hub, boolean isAll, long wallMillis) {
    HubChangeTracker.UnsentChanges unsent = hubs.take(hub);
    if (isAll || unsent == null) {
      return progress(wallMillis);
    }
    if (unsent.isEmpty()) {
      return null;
    }
    Letter.Changes some =
        letters.some(unsent.letters, unsent.hasRemovals).shifted(-elapsedMillis());
    return state
        .progress(topic, name, unsent.logs, some, wallMillis)
        .with(unsent.hasAttempts ? state.attempts() : null, unsent.finished.list(LogRange::new));
  }

  /** Takes in the changes of a hub, and passes them on to this node's other JVMs. Returns whether it has finished further messages. */
  synchronized boolean merge(PeerId hub, ReaderProgress changes, long wallMillis) {
    try {
      // The sender learns of this too, because it may not know these offsets yet.
      state
          .handledByOneSide(changes)
          .forEach(batches -> stateChanged(batches.log(), state.recover(batches)));
      hubs.setSource(hub);
      return merge(changes, wallMillis);
    } finally {
      hubs.setSource(null);
      if (!changes.letters().isEmpty()) {
        DiscardMarks.apply(letters, state.generation());
      }
      Stream.concat(changes.starts().stream(), changes.offsets().stream())
          .forEach(one -> changedLogs.add(one.log()));
      changes.revocations().forEach(mark -> changedLogs.add(mark.range().log()));
      isAnnounced = false;
    }
  }

  // The files.

  /** Removes a topic's dead letters, and the bodies of removed ones. Blocks. */
  void purge(String purged, List<Position> ends) throws IOException {
    synchronized (saveLock) {
      Letter.Changes rest;
      synchronized (this) {
        ends.forEach(end -> purgedEnds.merge(end.log(), end.message(), Math::max));
        letters.letters().stream()
            .filter(one -> topicOf(one).equals(purged))
            .forEach(letters::delete);
        rest = letters.all();
        letters.restoreUnsaved(rest);
      }
      try {
        if (letterFile != null) {
          letterFile.rewrite(rest.shifted(wallOffsetMillis()));
        }
      } catch (IOException problem) {
        if (letterFile == null || !rest.letters().isEmpty()) {
          throw problem;
        }
        failures.report("compact a reader's dead letters", problem);
        letterFile.delete(); // that needs no space, and the next save writes the removed keys
      }
    }
  }

  /** Drops the dead letters that a group's next reader has taken over. Their markers go first. Blocks. */
  void handOver(Predicate<String> isTakenTopic) throws IOException {
    synchronized (saveLock) {
      save();
      Letter.Changes rest;
      ReaderState current;
      List<Position> offsets;
      synchronized (this) {
        letters.letters().stream()
            .filter(one -> isTakenTopic.test(topicOf(one)))
            .forEach(letters::handOver);
        rest = letters.all();
        current = state;
        offsets = state.offsets();
      }
      if (disk != null && letterFile != null) {
        replaceOffsetFile(disk, current.generation(), offsets);
        letterFile.rewrite(rest.shifted(wallOffsetMillis()));
        synchronized (this) {
          unsavedMarkers.addAll(letters.markersBeside(unsavedMarkers));
        }
      }
      setRole(ReaderRole.FORMER_GROUP);
      save();
    }
  }

  synchronized boolean isArchiveFull() {
    return file != null && file.isArchiveFull();
  }

  /** Drops the offsets of the oldest finished runs, except in these logs. Blocks. */
  void trim(List<Position> known, long wallMillis) throws IOException {
    Set<LogId> kept = known.stream().map(Position::log).collect(Collectors.toSet());
    synchronized (saveLock) {
      if (file != null && file.isArchiveFull()) {
        file.trim(kept, wallMillis);
      }
    }
  }

  /** Whether an offset waits for the next save. */
  synchronized boolean holdsOffsets() {
    return !isClosed && !heldLogs.isEmpty();
  }

  synchronized boolean isDirty() {
    return disk != null && !isClosed && (file == null || hasUnsavedState() || file.isDirty());
  }

  private synchronized boolean hasUnsavedState() {
    return isStateUnsaved
        || letters.hasUnsaved()
        || isLetterRepairDue()
        || !unsavedMarkers.isEmpty()
        || !heldLogs.isEmpty()
        || file == null
        || file.generation() != state.generation();
  }

  /** Makes all changes durable. Blocks. */
  void save() throws IOException {
    synchronized (saveLock) {
      boolean isSaved = false;
      monitor.begin();
      try {
        if (disk != null && isDirty()) {
          saveAndFsync(disk);
        }
        isSaved = true;
      } finally {
        monitor.end(isSaved);
      }
    }
  }

  /** Whether the last save has failed, or the running one hangs. */
  boolean isFailing() {
    return monitor.isFailing();
  }

  boolean isStalled() {
    return monitor.isStalled();
  }

  private void saveAndFsync(ReaderDirectory folder) throws IOException {
    try {
      saveState(folder);
    } finally {
      if (file != null) { // it is only replaced under the save lock
        file.fsync();
      }
    }
  }

  private void saveState(ReaderDirectory folder) throws IOException {
    long savedVersion;
    ReaderState saved;
    byte[] content;
    Letter.Changes changes;
    Letter.Changes all;
    List<Position> offsets;
    List<LetterMarker> markers;
    if (!hasUnsavedState()) {
      return;
    }
    boolean isMissing = letterFile != null && letterFile.isMissing();
    synchronized (this) {
      savedVersion = version;
      if (!hasOffsetFile(state)) {
        unsavedMarkers.addAll(letters.markersBeside(unsavedMarkers));
      }
      markers = List.copyOf(unsavedMarkers);
      saved = state;
      content = isStateUnsaved ? state.encode() : null;
      isFinishedUnsaved &= content == null;
      isStateUnsaved = false;
      changes = letters.takeUnsaved();
      all = (!changes.isEmpty() || isLetterRepairDue())
              && letterFile != null
              && (isMissing || letterFile.needsCompaction(letters))
          ? letters.all()
          : null;
      offsets = hasOffsetFile(saved) ? List.copyOf(deferred.values()) : state.offsets();
    }
    Letter.Changes unsaved = changes;
    try {
      saveLetters(changes, all);
      unsaved = Letter.Changes.NONE;
      if (content != null) {
        folder.cursor(reader()).write(content);
      }
    } catch (IOException | RuntimeException problem) {
      synchronized (this) {
        letters.restoreUnsaved(unsaved);
        isStateUnsaved |= content != null;
      }
      throw problem;
    }
    if (!hasOffsetFile(saved)) {
      replaceOffsetFile(folder, saved.generation(), offsets);
    }
    for (LetterMarker marker : markers) {
      synchronized (this) {
        unsavedMarkers.remove(marker);
      }
      Objects.requireNonNull(file).mark(marker);
    }
    markCursor(folder);
    release(savedVersion, saved, offsets);
  }

  private void markCursor(ReaderDirectory folder) throws IOException {
    if (file != null && !file.hasCursor() && folder.hasCursor(reader())) {
      file.markCursor();
    }
  }

  private boolean hasOffsetFile(ReaderState of) {
    return file != null && file.generation() == of.generation();
  }

  /** A full disk may still have space for an append. */
  private void saveLetters(Letter.Changes changes, Letter.@Nullable Changes all)
      throws IOException {
    if (letterFile == null || (changes.isEmpty() && all == null)) {
      return;
    }
    if (all != null) {
      try {
        letterFile.rewrite(all.shifted(wallOffsetMillis()));
        return;
      } catch (IOException problem) {
        if (letterFile.isMissing()) {
          throw problem;
        }
        failures.report("compact a reader's dead letters", problem);
      }
    }
    letterFile.append(changes.shifted(wallOffsetMillis()));
  }

  private void replaceOffsetFile(ReaderDirectory folder, long generation, List<Position> offsets)
      throws IOException {
    Set<Position> written = new HashSet<>(offsets);
    if (file != null) {
      file.abandon();
    }
    OffsetFile next = new OffsetFile(
        folder.disk(), reader().stem() + OffsetFile.ENDING, topic, name, generation, offsets);

    synchronized (this) {
      file = next;
      for (Position offset : state.offsets()) { // those that were put meanwhile
        if (!written.contains(offset)) {
          deferred.put(offset.log(), offset);
        }
      }
    }
  }

  /** Queues the offsets that have waited for this version. */
  private synchronized void release(long savedVersion, ReaderState saved, List<Position> offsets) {
    heldLogs.values().removeIf(hold -> hold.version <= savedVersion);
    if (saved.generation() == state.generation()) {
      offsets.stream().filter(one -> heldLogs.containsKey(one.log())).forEach(this::queue);
    }
    deferred.values().stream().filter(one -> !heldLogs.containsKey(one.log())).forEach(this::queue);
    deferred.keySet().retainAll(heldLogs.keySet());
  }

  /** Saves, unless the reader is being deleted, and closes the files. Blocks. */
  void close(boolean isKept) throws IOException {
    synchronized (saveLock) {
      try {
        if (isKept) {
          synchronized (this) {
            isStateUnsaved |= isFinishedUnsaved && state.finishedRangeCount() > 0;
          }
          save();
        }
      } finally {
        synchronized (this) {
          isClosed = true;
        }
        if (file != null) {
          file.close();
        }
      }
    }
  }
}
