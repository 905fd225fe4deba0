package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.AckMode;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.ContentIndex.ContentState;
import io.fencewire.storage.journal.LogFloor;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.replica.GossipView;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicationPort;
import io.fencewire.storage.replica.StoreCatalog;
import io.fencewire.storage.replica.TaskScheduler;
import io.fencewire.storage.replica.TopicIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Acknowledges to an author, or to a hub that vouches for this one, which messages and files this store has received and fsynced. */
public final class AckServer {
  /** A request waits for its messages for no longer. */
  private static final long HOLD_MILLIS = 2_000;

  /** A request for content is answered sooner, because its answer also shows the progress. */
  private static final long CONTENT_HOLD_MILLIS = 1_000;

  private static final long PROGRESS_MILLIS = 250;
  /** The same while those wait here for their signature check. Repeated requests would add to the overload. */
  private static final long BUSY_HOLD_MILLIS = 10_000;

  /** The logs of all held requests. Each device of a fleet has up to four requests. */
  private static final int HELD_MAX = 65_536;

  private static final int HELD_PER_PEER = 16;
  private static final SyncFailure DRAINING =
      new SyncFailure(FailureKind.TEMPORARY, "the hub is being drained");

  private final ReplicaContext node;
  private final TaskScheduler clock;
  private final LocalStore store;
  private final BacklogRegistry backlogs;
  private final StoreCatalog catalog;
  private final GossipView gossip;
  private final ReplicationPort port;
  private final Consumer<ReplicaAddress> onStall;
  private final AckDetailsReporter details;
  private final VouchServer vouches;
  // By their askers, and by the authors of their logs.
  private final Map<PeerId, List<HeldRequest>> held = new HashMap<>();
  private final Map<PeerId, Set<HeldRequest>> byAuthor = new HashMap<>();
  private int heldCount;

  /** {@code onStall} gets an author whose messages gossip has not brought in time. */
  public AckServer(
      ReplicaContext node,
      BacklogRegistry backlogs,
      StoreCatalog catalog,
      Consumer<ReplicaAddress> onStall) {
    this.node = node;
    this.clock = node.clock();
    this.store = node.store();
    this.backlogs = backlogs;
    this.catalog = catalog;
    this.gossip = node.gossip();
    this.port = node.port();
    this.onStall = onStall;
    this.details = new AckDetailsReporter(node, backlogs);
    this.vouches = new VouchServer(node);
  }

  public void serve(ReplicaAddress from, AckRequest request, Consumer<SyncReply> reply) {
    PeerId holder = request.holder();
    BatchStore disk = store.disk();
    if (!request.logs().stream().allMatch(one -> one.log().author().equals(from.peer()))
        && (holder != null || !gossip.otherHubs().contains(from.peer()))) {
      reply.accept(new SyncFailure(FailureKind.TEMPORARY, "only an author gets acknowledgements"));
    } else if (node.contents().isDraining()) {
      reply.accept(DRAINING);
    } else if (holder != null) {
      vouches.serve(from.peer(), holder, request, reply);
    } else if (disk != null
        && disk.isHanging()
        && request.logs().stream().anyMatch(AckQuery::isConfirmation)) {
      reply.accept(new SyncFailure(FailureKind.TEMPORARY, "its disk hangs"));
    } else if (request.mode() == AckMode.NOW
        || heldCount >= HELD_MAX
        || held.getOrDefault(from.peer(), List.of()).size() >= HELD_PER_PEER) {
      for (AckQuery query : request.logs()) {
        if (request.mode() == AckMode.NOW) {
          fetchWithoutCopy(from.peer(), query);
        }
        fetchFirst(from.peer(), query);
      }
      answer(from.peer(), request, reply);
    } else {
      HeldRequest next = new HeldRequest(from, request, reply);
      held.computeIfAbsent(from.peer(), none -> new ArrayList<>()).add(next);
      request
          .logs()
          .forEach(one -> byAuthor
              .computeIfAbsent(one.log().author(), none -> new LinkedHashSet<>())
              .add(next));
      heldCount += request.logs().size();
      next.task.soon();
    }
  }

  /** What an author waits for comes before the rest of what this store lacks. */
  private void fetchFirst(PeerId source, AckQuery query) {
    LogIndex log = query.isConfirmation() || query.messages().isEmpty() ? null : find(query);
    if (log != null) {
      node.pulls().prefer(log);
    }
    if (takesContent(query)) {
      details.fetchContent(source, query, !isRetained(query));
    }
  }

  private boolean takesContent(AckQuery query) {
    return !query.files().isEmpty()
        && store.disk() != null
        && (query.isNamed() || (isRetained(query) && takesUnnamedCopies(query)));
  }

  private boolean takesUnnamedCopies(AckQuery query) {
    return node.contents().port().takesUnnamedCopies(topicOf(query));
  }

  /** Whether this store leaves files of a log to others. Its author must then neither count on it, nor take that for a refusal. */
  private boolean skipsContent(AckQuery query) {
    return !query.isNamed()
        && !takesUnnamedCopies(query)
        && !(details.withoutContent(query).isEmpty()
            && node.contents().with(query.log(), ContentState.UNWANTED).isEmpty());
  }

  /**
   * A question in the background names only messages without any copy. A full hub takes those although all that it stores is
   * newer, or a device that was offline for long could never deliver them.
   */
  private void fetchWithoutCopy(PeerId source, AckQuery query) {
    LogIndex log = find(query);
    RangeSet missing = missingUploads(query);
    if (log != null && !missing.isEmpty() && isFinal(source, query) && log.fetchLate(missing)) {
      store.writer().retryWrites(log);
      node.pulls().resume(log);
    }
  }

  /** The asked messages that this store lacks, and would take as uploads. */
  private RangeSet missingUploads(AckQuery query) {
    BatchStore disk = store.disk();
    if (disk == null
        || query.isConfirmation()
        || !disk.takesUploads(gossip.retentionClass(query.topic()))) {
      return new RangeSet();
    }
    RangeSet asked = MessageRanges.toSet(query.messages());
    asked.addAll(details.withoutContent(query)); // content is taken only with its message
    RangeSet missing = served(query, asked.minus(disk.storedMessages(query.log())));
    LogIndex log = missing.isEmpty() ? null : find(query);
    if (log != null) {
      log.refused()
          .values()
          .forEach(batch -> missing.remove(batch.firstMessage(), batch.nextMessage() - 1));
    }
    return missing;
  }

  private @Nullable LogIndex find(AckQuery query) {
    TopicIndex topic = store.findTopic(query.topic());
    return topic == null ? null : topic.logs.get(query.log());
  }

  /** The store has a new batch of this log, or other facts of its content. */
  public void changed(LogId log) {
    if (heldCount > 0) {
      byAuthor.getOrDefault(log.author(), Set.of()).forEach(one -> one.task.soon());
    }
  }

  private final class HeldRequest {
    private final ReplicaAddress from;
    private final AckRequest request;
    private final Consumer<SyncReply> reply;
    private final long heldAt = clock.now();
    private long deadline;
    private final TaskScheduler.Task task = clock.task(this::check);
    private boolean isAnswering;
    private long fetchedAt = TaskScheduler.NEVER;

    private HeldRequest(ReplicaAddress from, AckRequest request, Consumer<SyncReply> reply) {
      this.from = from;
      this.request = request;
      this.reply = reply;
      this.deadline = clock.now() + (hasFiles() ? CONTENT_HOLD_MILLIS : HOLD_MILLIS);
    }

    private boolean hasFiles() {
      return request.logs().stream().anyMatch(one -> !one.files().isEmpty());
    }

    private void check() {
      if (isAnswering) {
        return;
      }
      boolean hasNews = false;
      boolean needsFsync = false;
      boolean mayGetMore = false;
      boolean mayGetContent = false;
      if (clock.now() >= fetchedAt + PROGRESS_MILLIS) {
        fetchedAt = clock.now();
        request.logs().forEach(query -> fetchFirst(from.peer(), query));
      }
      for (AckQuery query : request.logs()) {
        RangeSet asked = served(query, MessageRanges.toSet(query.messages()));
        BatchStore disk = store.disk();
        LogIndex log = store.signedLog(query.log());
        if (takesContent(query)) {
          RangeSet open = details.withoutContent(query);
          hasNews |= open.count() < MessageRanges.count(query.files());
          mayGetContent |= !open.minus(details.declinedContent(query)).isEmpty();
        }
        if (asked.isEmpty() && !query.files().isEmpty()) {
          continue;
        }
        if (request.mode() == AckMode.RECEIVED) {
          hasNews |= !asked.intersect(received(query)).isEmpty();
          mayGetMore |= !isFinal(from.peer(), query);
        } else if (disk != null && (request.mode() == AckMode.FSYNCED_NAMED || isRetained(query))) {
          if (log != null) {
            store.writer().retryWrites(log);
          }
          RangeSet stored = asked.intersect(disk.storedMessages(query.log()));
          hasNews |= !stored.isEmpty();
          needsFsync |= !stored.minus(disk.fsyncedMessages(query.log())).isEmpty();
          mayGetMore |= !isFinal(from.peer(), query);
        }
      }
      if (clock.now() >= deadline
          && !hasFiles()
          && request.logs().stream().allMatch(AckServer.this::isArriving)) {
        deadline = Math.min(heldAt + BUSY_HOLD_MILLIS, clock.now() + HOLD_MILLIS);
      }
      isAnswering = hasNews || !(mayGetMore || mayGetContent) || clock.now() >= deadline;
      if (needsFsync) {
        port.fsync(this::finish);
      } else if (isAnswering) {
        finish();
        if (!hasNews
            && mayGetMore
            && !request.logs().stream().allMatch(AckServer.this::isArriving)) {
          onStall.accept(from);
        }
      } else {
        task.at(hasFiles() ? Math.min(deadline, fetchedAt + PROGRESS_MILLIS) : deadline);
      }
    }

    private void finish() {
      task.cancel();
      heldCount -= request.logs().size();
      List<HeldRequest> others = Objects.requireNonNull(held.get(from.peer()));
      others.remove(this);
      if (others.isEmpty()) {
        held.remove(from.peer());
      }
      request
          .logs()
          .forEach(one -> byAuthor.computeIfPresent(one.log().author(), (author, waiting) -> {
            waiting.remove(this);
            return waiting.isEmpty() ? null : waiting;
          }));
      answer(from.peer(), request, reply);
    }
  }

  private void answer(PeerId source, AckRequest request, Consumer<SyncReply> reply) {
    Consumer<Map<LogId, RangeSet>> finish = handled -> reply.accept(
        node.contents().isDraining()
            ? DRAINING
            : new AckReply(
                catalog.store(),
                catalog.kind(),
                request.logs().stream()
                    .map(query -> {
                      LogAck ack = backlogs.withFreed(query, answer(source, query));
                      return request.wantsDetails()
                          ? ack.with(details.report(
                              query,
                              request.mode() == AckMode.NOW && ack.isFinal(),
                              handled.getOrDefault(query.log(), new RangeSet())))
                          : ack;
                    })
                    .toList()));
    if (request.wantsDetails()) {
      details.readHandled(request.logs(), finish);
    } else {
      finish.accept(Map.of());
    }
  }

  private LogAck answer(PeerId source, AckQuery query) {
    BatchStore disk = store.disk();
    long first = query.messages().isEmpty() ? 1 : query.messages().get(0).from();
    RangeSet fsynced = disk == null ? new RangeSet() : disk.fsyncedMessages(query.log());
    boolean isWriting = disk != null
        && !disk.storedMessages(query.log())
            .intersect(MessageRanges.toSet(query.messages()))
            .minus(fsynced)
            .isEmpty();
    return new LogAck(
        isRetained(query)
            && !skipsContent(query)
            && backlogs.hubsNeeding(query.topic(), query.log().author()).isEmpty(),
        isFinal(source, query) && !isWriting,
        MessageRanges.toList(query.log(), served(query, received(query)), first),
        MessageRanges.toList(query.log(), served(query, fsynced), first),
        disk != null && query.isConfirmation() ? retainedFrom(disk.floorOf(query.log())) : 0);
  }

  private static long retainedFrom(LogFloor floor) {
    return floor.batch() > 0 && floor.message() == 0
        ? 0
        : Math.min(floor.message(), LogRange.NUMBER_MAX - 1) + 1;
  }

  /** A mixed batch is no copy, because no other node can get it from here. */
  private RangeSet served(AckQuery query, RangeSet messages) {
    return messages.minus(store.verdicts().messages(query.log()));
  }

  private String topicOf(AckQuery query) {
    LogIndex log = store.signedLog(query.log());
    return log == null ? query.topic() : log.topic().name;
  }

  private boolean isRetained(AckQuery query) {
    String topic = topicOf(query);
    return store.disk() != null
        && gossip.wants(topic)
        && !backlogs.keepsOnlyOwn(topic)
        && gossip.retentionClass(topic) != RetentionClass.OTHERS;
  }

  private RangeSet received(AckQuery query) {
    BatchStore disk = store.disk();
    LogIndex log = store.signedLog(query.log());
    RangeSet numbers = disk == null ? new RangeSet() : disk.storedMessages(query.log());
    if (log != null) {
      numbers.addAll(log.received());
    }
    return numbers;
  }

  /** Whether the next batch that this store lacks is here, and waits for its signature check. */
  private boolean isArriving(AckQuery query) {
    LogIndex log = store.signedLog(query.log());
    long next = log == null ? 1 : log.nextAwaited(store.floor(log) + 1);
    return gossip.isVerifying(query.log().author(), query.log(), next);
  }

  /** Only the asker's catalog shows whether it can still upload what is missing. Until that has come, this store expects it. */
  private boolean awaitsUpload(PeerId source, AckQuery query, @Nullable LogIndex log) {
    if (log != null
        && log.listings().stream()
            .anyMatch(one -> one.table() == null && one.replica().peer().equals(source))) {
      return node.pulls().isFetchingLate(log, source);
    }
    return !missingUploads(query).isEmpty();
  }

  /** Whether a group needs evicted batches that the asker has. Until its catalog has come, it may have any of them. */
  private boolean awaitsGap(PeerId source, AckQuery query, @Nullable LogIndex log) {
    RangeSet open = log == null
        ? backlogs.neededBelowFloor(query.topic(), query.log())
        : store.writer().toRestore(log);
    if (open.isEmpty()
        || query.isConfirmation()
        || MessageRanges.toSet(query.messages())
            .minus(Objects.requireNonNull(store.disk()).storedMessages(query.log()))
            .isEmpty()) {
      return false;
    }
    for (LogIndex.Listing listing : log == null ? List.<LogIndex.Listing>of() : log.listings()) {
      if (listing.table() == null && listing.replica().peer().equals(source)) {
        return open.intersect(listing.ranges()).next(0) <= query.lastBatch();
      }
    }
    return open.next(0) <= query.lastBatch();
  }

  /** Whether each batch is stored, refused, or too old for this store. One that the validator has failed to judge is none of those. */
  private boolean isFinal(PeerId source, AckQuery query) {
    BatchStore disk = store.disk();
    LogIndex log = find(query);
    if (awaitsUpload(source, query, log) || awaitsGap(source, query, log)) {
      return false;
    }
    if (log == null) {
      return disk != null && disk.floor(query.log()) >= query.lastBatch();
    }
    long expired = store.floor(log);
    for (LogIndex.Listing listing : log.listings()) {
      if (listing.replica().peer().equals(source)) {
        expired = Math.max(expired, listing.tooOld());
      }
    }
    return log.nextAwaited(expired + 1) > query.lastBatch()
        && log.unjudged().next(expired + 1) > query.lastBatch()
        && (disk == null || log.stored().minus(log.onDisk()).last() <= expired);
  }
}
