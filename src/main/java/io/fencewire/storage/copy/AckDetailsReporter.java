package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.AckDetails;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.ContentProgress;
import io.fencewire.bus.message.SyncMessage.OffsetQuery;
import io.fencewire.bus.message.SyncMessage.OffsetReply;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.ContentIndex.ContentDemand;
import io.fencewire.storage.journal.ContentIndex.ContentMark;
import io.fencewire.storage.journal.ContentIndex.ContentState;
import io.fencewire.storage.journal.ContentIndex.DemandCause;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Adds to an acknowledgement what this store has of the content of files, and what its consumer groups have handled. */
final class AckDetailsReporter {
  /** So many files of one question are fetched first. The next question names the rest again. */
  private static final int DEMANDED_MAX = 64;

  private final ReplicaContext node;
  private final BacklogRegistry backlogs;

  AckDetailsReporter(ReplicaContext node, BacklogRegistry backlogs) {
    this.node = node;
    this.backlogs = backlogs;
  }

  /** The asked files whose content this store has not had whole, or has evicted although a group still needs it. */
  RangeSet withoutContent(AckQuery query) {
    RangeSet files = MessageRanges.toSet(query.files());
    if (files.isEmpty() || node.store().disk() == null) {
      return files;
    }
    RangeSet evicted = node.contents().with(query.log(), ContentState.EVICTED);
    if (!evicted.isEmpty()) {
      evicted.remove(backlogs.firstUnread(query.topic(), query.log()), RangeSet.NONE);
    }
    files.removeAll(evicted);
    files.removeAll(node.contents().with(query.log(), ContentState.STORED));
    return files;
  }

  /** Has the file service fetch the asked content from the asker. */
  void fetchContent(PeerId source, AckQuery query, boolean isNamed) {
    RangeSet open = withoutContent(query).minus(tooOld(query));
    if (query.isDelivery()) { // what has come unasked arrives now too
      open.addAll(MessageRanges.toSet(query.files())
          .intersect(node.contents().with(query.log(), ContentState.STORED)));
    }
    open = open.intersect(storedMessages(query));
    RangeSet undeclined = open.minus(node.contents().with(query.log(), ContentState.DECLINED));
    RangeSet wanted = undeclined.isEmpty() ? open : undeclined;
    RangeSet delivered = query.isDelivery() ? wanted.minus(evictedAtHub(query)) : new RangeSet();
    RangeSet first = MessageRanges.first(delivered.isEmpty() ? wanted : delivered, DEMANDED_MAX);
    if (!first.isEmpty()) {
      node.contents()
          .port()
          .fetch(new ContentDemand(
              source,
              query.log(),
              first,
              isNamed,
              delivered.isEmpty() ? DemandCause.FURTHER_COPY : DemandCause.DELIVERY));
    }
  }

  /** The files that another hub has evicted in due course, and that no reader of this store's rule needs. */
  private RangeSet evictedAtHub(AckQuery query) {
    RangeSet evicted = node.contents().marked(query.log(), ContentMark.EVICTED_AT_HUB);
    if (!evicted.isEmpty()) {
      evicted.remove(backlogs.firstUnread(query.topic(), query.log()), RangeSet.NONE);
    }
    return evicted;
  }

  /** The files for which newer ones leave no room. A delivery displaces those, unless a hub has had it before. */
  private RangeSet tooOld(AckQuery query) {
    RangeSet old = node.contents().with(query.log(), ContentState.TOO_OLD, ContentState.NO_ROOM);
    return query.isDelivery() && !old.isEmpty() ? old.intersect(evictedAtHub(query)) : old;
  }

  /** The files whose content this store will not take for this question. */
  RangeSet declinedContent(AckQuery query) {
    RangeSet declined = tooOld(query);
    declined.addAll(node.contents().with(query.log(), ContentState.DECLINED));
    return declined;
  }

  /** The content for which an earlier acknowledgement still holds. */
  private RangeSet confirmed(AckQuery query) {
    RangeSet content =
        node.contents().with(query.log(), ContentState.EVICTED, ContentState.DROPPED);
    content.remove(backlogs.firstUnread(query.topic(), query.log()), RangeSet.NONE);
    content.addAll(node.contents().with(query.log(), ContentState.STORED));
    return content;
  }

  private RangeSet storedMessages(AckQuery query) {
    BatchStore disk = node.store().disk();
    return disk == null ? new RangeSet() : disk.storedMessages(query.log());
  }

  /**
   * The details for one log.
   *
   * @param isFinal whether the store will take no further message of it, not even late
   */
  AckDetails report(AckQuery query, boolean isFinal, RangeSet handled) {
    LogId id = query.log();
    RangeSet files = MessageRanges.toSet(query.files());
    RangeSet open = withoutContent(query);
    RangeSet declined = new RangeSet();
    if (!open.isEmpty()) {
      RangeSet absent = open.minus(storedMessages(query));
      // What the readers have handled needs no content any more. A dead letter still does.
      RangeSet freed = absent.intersect(backlogs.handledAndFreed(query.topic(), id));
      open.removeAll(freed.minus(node.contents()
          .with(id, ContentState.MISSING, ContentState.NO_ROOM, ContentState.DECLINED)));
      declined = open.intersect(declinedContent(query));
      if (isFinal) {
        declined.addAll(open.intersect(absent)
            .minus(node.contents()
                .with(id, ContentState.MISSING, ContentState.NO_ROOM, ContentState.UNVERIFIED)));
      }
    }
    RangeSet lacked = query.isConfirmation()
        ? node.contents()
            .with(
                id,
                ContentState.MISSING,
                ContentState.NO_ROOM,
                ContentState.TOO_OLD,
                ContentState.UNWANTED,
                ContentState.DECLINED)
        : new RangeSet();
    LogIndex log = node.store().signedLog(id);
    long first = query.messages().isEmpty() ? 1 : query.messages().get(0).from();
    return new AckDetails(
        MessageRanges.toList(
            id,
            query.isConfirmation() ? confirmed(query) : files.minus(open),
            query.isConfirmation() ? first : 1),
        MessageRanges.toList(id, lacked, first),
        MessageRanges.toList(id, declined, 1),
        MessageRanges.toList(id, declined.intersect(evictedAtHub(query)), 1),
        MessageRanges.toList(id, handled, first),
        (log != null && backlogs.isDeferred(log))
            || !node.contents().marked(id, ContentMark.REFUSED).isEmpty(),
        open.isEmpty() ? ContentProgress.NONE : node.contents().progress(id));
  }

  /**
   * Reads what all groups of their topics have handled of some logs. That costs a question to each group, so it is left out where the
   * store can acknowledge the asked messages themselves. A log is missing from the result if a group has not answered.
   */
  void readHandled(List<AckQuery> queries, Consumer<Map<LogId, RangeSet>> result) {
    Map<String, List<OffsetQuery>> byGroup = new LinkedHashMap<>();
    for (AckQuery query : queries) {
      List<String> groups = backlogs.groupsOf(query.topic());
      if (!groups.isEmpty() && mayNeedHandled(query)) {
        groups.forEach(group -> byGroup
            .computeIfAbsent(group, none -> new ArrayList<>())
            .add(new OffsetQuery(query.topic(), query.log(), List.of())));
      }
    }
    readNext(byGroup.entrySet().iterator(), new HashMap<>(), result);
  }

  private boolean mayNeedHandled(AckQuery query) {
    RangeSet asked = MessageRanges.toSet(query.messages());
    asked.addAll(MessageRanges.toSet(query.files()));
    return asked.isEmpty()
        || asked.intersect(storedMessages(query)).isEmpty()
        || query.isConfirmation();
  }

  private void readNext(
      Iterator<Map.Entry<String, List<OffsetQuery>>> groups,
      Map<LogId, RangeSet> handled,
      Consumer<Map<LogId, RangeSet>> result) {
    if (!groups.hasNext()) {
      result.accept(handled);
      return;
    }
    Map.Entry<String, List<OffsetQuery>> group = groups.next();
    List<OffsetQuery> logs = group.getValue();
    node.port()
        .readOffsets(
            new OffsetRequest("*", group.getKey(), logs, false, true, true, false), answer -> {
              for (int i = 0; i < logs.size(); i++) {
                handled.merge(
                    logs.get(i).log(),
                    answer instanceof OffsetReply reply
                        ? handled(logs.get(i).topic(), reply.logs().get(i))
                        : new RangeSet(),
                    RangeSet::intersect);
              }
              readNext(groups, handled, result);
            });
  }

  /** An offset also passes gaps, dead letters, what a seek has skipped, and what is refused or revoked. None of those is handled. */
  private RangeSet handled(String topic, OffsetReport report) {
    LogId id = report.offset().log();
    RangeSet handled = new RangeSet();
    if (report.offset().message() <= 1
        || (report.gaps().isEmpty() && !report.missed().isEmpty())) {
      return handled;
    }
    handled.add(1, report.offset().message() - 1);
    if (report.gaps().size() >= AckRequest.RANGES_MAX) {
      handled.remove(0, report.gaps().get(0).from()); // the report has only the last gaps
    }
    handled.removeAll(MessageRanges.toSet(report.gaps()));
    handled.removeAll(MessageRanges.toSet(report.letters()));
    handled.removeAll(node.store().verdicts().messages(id));
    handled.removeAll(node.store().revocations().numbers(topic, id));
    LogIndex log = node.store().signedLog(id);
    if (log != null) {
      log.refused()
          .values()
          .forEach(batch -> handled.remove(batch.firstMessage(), batch.nextMessage() - 1));
    }
    return handled;
  }
}
