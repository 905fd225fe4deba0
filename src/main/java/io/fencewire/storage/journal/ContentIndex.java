package io.fencewire.storage.journal;

import io.fencewire.bus.message.SyncMessage.ContentProgress;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What one JVM has of the content of files, by the messages that refer to it. The file service
 * writes these facts, and replication reads them for acknowledgements and for the ledger of
 * copies. The two run on different threads, so this class is thread-safe.
 */
public final class ContentIndex {
  private static final int PROGRESS_MAX = 4_096;

  private final Map<ContentState, RangeMap<LogId>> byState = new EnumMap<>(ContentState.class);
  private final Map<ContentMark, RangeMap<LogId>> byMark = new EnumMap<>(ContentMark.class);
  private final Map<LogId, ContentProgress> progress = new BoundedMap<>(PROGRESS_MAX, true);
  private final Map<LogId, Long> sequences = new LinkedHashMap<>();
  private long sequence;
  private volatile boolean isDraining;

  private volatile ContentPort port = new ContentPort() {};
  private volatile Consumer<LogId> listener = log -> {};

  /** What a node has of one file's content. */
  public enum ContentState {
    /** The node wants it, and does not have all of it. */
    MISSING,
    /** The node wants it, but newer files fill its store. Only a delivery displaces those. */
    NO_ROOM,
    /** Newer files fill the share of its topic, so the node has given it up. Only a delivery changes that. */
    TOO_OLD,
    /** It is whole, but has not been hashed since the start, or its entry is not saved yet. */
    UNVERIFIED,
    /** It is whole, verified and fsynced. */
    STORED,
    /** It was whole, and the quota has evicted it. */
    EVICTED,
    /** It is evicted, and its entry does not say whether it was whole. That confirms an earlier acknowledgement, and gives no new one. */
    DROPPED,
    /** It was never whole, and the node does not fetch it unless it is asked to. */
    UNWANTED,
    /** It exceeds the quota, or its author and all hubs have denied having it. */
    DECLINED
  }

  /** What else is known of one file's content, whatever its state is. */
  public enum ContentMark {
    /** It was published in this JVM. */
    PUBLISHED,
    /** It is this node's own, and another running JVM of the node has it, or has yet to say. */
    AT_SIBLING,
    /** A table value or a dead letter refers to it. */
    PINNED,
    /** It is missing, and the quota or the disk has refused it at the last attempt. */
    REFUSED,
    /** It is not here, and this hub or another one has evicted it whole. */
    EVICTED_AT_HUB
  }

  /** Why this node is to fetch content. */
  public enum DemandCause {
    /** Its author keeps it until it has this copy. It arrives as the newest file, whatever its age is. */
    DELIVERY,
    /** Its author asks for a copy, but has released it before. It displaces nothing newer. */
    FURTHER_COPY,
    /** Another hub stores it. It displaces nothing newer. */
    CATCH_UP,
    /** A hub that is being drained stores it. It may displace newer files, because that copy is about to go. */
    DRAIN
  }

  /**
   * A node wants this one to fetch the content of some messages.
   *
   * @param source that node, which has the content or knows its author
   * @param isNamed whether the author relies on this node although that does not retain the topic
   */
  public record ContentDemand(
      PeerId source, LogId log, RangeSet messages, boolean isNamed, DemandCause cause) {}

  /** What the file service does for replication. Each method may be called on any thread, and does not block. */
  public interface ContentPort {
    /** The messages of an own batch that refer to content of this node. */
    default RangeSet ownFiles(Batch batch) {
      return new RangeSet();
    }

    /** False in a JVM without a directory beside others. It has no facts of the files that those have published. */
    default boolean knowsAllOwnFiles() {
      return true;
    }

    /** Whether this node downloads the files of a topic that it retains for an author that has not named it. */
    default boolean takesUnnamedCopies(String topic) {
      return true;
    }

    /** Fetches content, or notes that it is declined. */
    default void fetch(ContentDemand demand) {}

    /** Another hub has evicted the content of these messages whole. */
    default void noteEvicted(LogId log, RangeSet messages) {}

    /** The application has accepted the loss of these own files, so this JVM waits for no other to supply them. */
    default void giveUp(LogId log, RangeSet messages) {}

    /** A node has confirmed the content of these own messages, so it is a source for them. */
    default void addHolder(PeerId holder, LogId log, RangeSet messages) {}
  }

  public ContentIndex() {
    Stream.of(ContentState.values()).forEach(state -> byState.put(state, new RangeMap<>()));
    Stream.of(ContentMark.values()).forEach(mark -> byMark.put(mark, new RangeMap<>()));
  }

  /** Sets the file service, before replication starts. */
  public void setPort(ContentPort service) {
    port = service;
  }

  /** The file service. Without one, no message is a file. */
  public ContentPort port() {
    return port;
  }

  /** Sets what is told of each log whose facts have changed, on the file service's thread. */
  public void onChange(Consumer<LogId> action) {
    listener = action;
  }

  /** The facts of one file. */
  public record ContentFacts(ContentState state, Set<ContentMark> marks) {}

  /** Sets the facts of the messages of a log that refer to one file. */
  public void set(LogId log, RangeSet messages, ContentFacts facts) {
    if (apply(log, messages, facts)) {
      listener.accept(log);
    }
  }

  private synchronized boolean apply(LogId log, RangeSet messages, ContentFacts facts) {
    boolean isChange = false;
    for (Map.Entry<ContentMark, RangeMap<LogId>> one : byMark.entrySet()) {
      isChange |= put(one.getValue(), log, messages, facts.marks.contains(one.getKey()));
    }
    for (Map.Entry<ContentState, RangeMap<LogId>> one : byState.entrySet()) {
      isChange |= put(one.getValue(), log, messages, one.getKey() == facts.state);
    }
    if (isChange) {
      sequences.remove(log);
      sequences.put(log, ++sequence);
    }
    return isChange;
  }

  /** The node has no message of a log any more, so it drops the facts of the files that have left too. */
  public synchronized void forget(LogId log) {
    if (sequences.containsKey(log)) {
      RangeSet left = with(
          log,
          ContentState.EVICTED,
          ContentState.DROPPED,
          ContentState.TOO_OLD,
          ContentState.UNWANTED);
      Stream.concat(byState.values().stream(), byMark.values().stream())
          .forEach(facts -> put(facts, log, left, false));
      if (with(log, ContentState.values()).isEmpty()) {
        sequences.remove(log);
      }
    }
  }

  private static boolean put(
      RangeMap<LogId> facts, LogId log, RangeSet messages, boolean isMember) {
    boolean isChange = false;
    for (Map.Entry<Long, Long> range : messages.all().entrySet()) {
      if (isMember) {
        isChange |= facts.add(log, range.getKey(), range.getValue());
      } else if (facts.next(log, range.getKey()) <= range.getValue()) {
        facts.remove(log, range.getKey(), range.getValue());
        isChange = true;
      }
    }
    return isChange;
  }

  /** The messages of a log whose content has one of these states. The caller may change the result. */
  public synchronized RangeSet with(LogId log, ContentState... states) {
    RangeSet messages = new RangeSet();
    for (ContentState state : sequences.containsKey(log) ? states : new ContentState[0]) {
      messages.addAll(Objects.requireNonNull(byState.get(state)).get(log));
    }
    return messages;
  }

  /** The messages of a log whose content is here and whole. */
  public RangeSet whole(LogId log) {
    return with(log, ContentState.UNVERIFIED, ContentState.STORED);
  }

  /** The messages of a log whose content has this mark. The caller may change the result. */
  public synchronized RangeSet marked(LogId log, ContentMark mark) {
    return Objects.requireNonNull(byMark.get(mark)).get(log).copy();
  }

  /** The messages of an own log whose content was published in this JVM, and is no longer here. */
  public synchronized RangeSet removed(LogId log) {
    return marked(log, ContentMark.PUBLISHED).minus(whole(log));
  }

  /** The first logs whose facts have changed after this number, each with the number of its last change, in that order. */
  public synchronized List<Map.Entry<LogId, Long>> changedAfter(long number, int limit) {
    return number >= sequence
        ? List.of()
        : sequences.entrySet().stream()
            .filter(one -> one.getValue() > number)
            .limit(limit)
            .map(one -> Map.entry(one.getKey(), one.getValue()))
            .toList();
  }

  public void setDraining(boolean value) {
    isDraining = value;
  }

  /** Whether this store is being drained. Neither replication nor the file service acknowledges anything then. */
  public boolean isDraining() {
    return isDraining;
  }

  /** Notes how the last {@link ContentDemand} of a log advances. */
  public synchronized void setProgress(LogId log, ContentProgress present) {
    progress.put(log, present);
  }

  public synchronized ContentProgress progress(LogId log) {
    return progress.getOrDefault(log, ContentProgress.NONE);
  }
}
