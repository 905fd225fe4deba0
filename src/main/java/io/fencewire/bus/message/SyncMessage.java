package io.fencewire.bus.message;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Anti-entropy. The gossip verticle decides what to compare and fetch. The history verticle of the
 * same JVM finds replicas and carries requests to them. docs/internals/protocol.md has the wire format.
 */
public sealed interface SyncMessage extends BusRecord {
  /** The most entries in one {@link CatalogPage}. */
  int PAGE_ENTRIES = 1_024;

  /** The most ranges in one {@link CatalogPage}. */
  int PAGE_RANGES_MAX = 1_048_576;

  /** The most ranges in one {@link PullRequest}. */
  int RANGES_MAX = 1_024;

  /** The most bytes that a {@link PullRequest} asks for. One more batch may be sent. */
  int PULL_BYTES = 1024 * 1024;

  /**
   * Where a store is reached.
   *
   * @param jvm another JVM of this node; empty for another node
   */
  record ReplicaAddress(PeerId peer, String jvm) {
    /** Whether it is another JVM of this node. */
    public boolean isOwnJvm() {
      return !jvm.isEmpty();
    }
  }

  /** A batch that was published so many milliseconds ago. */
  record AgedBatch(Batch batch, long age) {}

  /** What one store asks another. */
  sealed interface SyncRequest extends SyncMessage {}

  /** What it gets back. */
  sealed interface SyncReply extends SyncMessage {}

  /**
   * Asks for the entries that changed after a sequence number. With another epoch than the store's,
   * it gets the first page of all entries.
   *
   * @param after the {@code next} of the previous page; 0 or {@link #DIGESTS} for the first
   * @param topics of an edge node, which gets only these and its own logs; else null
   * @param skips only for a store that has sent digests
   */
  record CatalogRequest(
      long epoch, long sequence, long after, @Nullable TopicFilter topics, List<SectionSkip> skips)
      implements SyncRequest {
    /** Digests may come in place of the first page. */
    public static final long DIGESTS = -1;

    /** Skips nothing. */
    public CatalogRequest(long epoch, long sequence, long after, @Nullable TopicFilter topics) {
      this(epoch, sequence, after, topics, List.of());
    }

    /** For all topics. */
    public CatalogRequest(long epoch, long sequence, long after) {
      this(epoch, sequence, after, null);
    }
  }

  /** The catalog entries of one table of a topic; with null, those of its logs. */
  record CatalogSection(String topic, @Nullable String table) {}

  /**
   * The hashes of a section's entries, summed up in buckets.
   *
   * @param traits see {@link TableRevision#traits}
   */
  record SectionDigest(CatalogSection section, long salt, long traits, List<Long> sums) {
    public static final int BUCKETS = Long.SIZE;

    /** The most digests in a page. */
    public static final int SECTIONS_MAX = 16;
  }

  /** A bit for each bucket of a section that is not to be listed. */
  record SectionSkip(CatalogSection section, long buckets) {}

  /** Asks the history verticle for {@link StoredTopics}. */
  record AskStoredTopics() implements SyncMessage {}

  /** The topics of the named readers and the table files of one JVM. */
  record StoredTopics(List<String> topics) implements SyncMessage {}

  /**
   * A part of what a store has. It is an unsigned hint.
   *
   * @param store names the directory; without one, it equals the epoch. Never 0
   * @param epoch changes with each start. Never 0
   * @param sequence the number of the store's latest change
   * @param next where the next page starts; 0 if this is the last
   * @param siblings the stores of the node's other JVMs
   * @param isMirrored whether it is an edge node with a peer that stores every topic
   * @param digests if not empty, the first page of entries is still to be asked for
   */
  record CatalogPage(
      long store,
      long epoch,
      long sequence,
      long next,
      StoreKind kind,
      List<CatalogEntry> entries,
      List<Long> siblings,
      boolean isMirrored,
      List<SectionDigest> digests)
      implements SyncReply {
    /** The most siblings in a page. */
    public static final int SIBLINGS_MAX = 7;

    /** A page of a node with one store. */
    public CatalogPage(
        long store,
        long epoch,
        long sequence,
        long next,
        StoreKind kind,
        List<CatalogEntry> entries) {
      this(store, epoch, sequence, next, kind, entries, List.of(), false, List.of());
    }

    /** The same page, which names these siblings. */
    public CatalogPage withSiblings(List<Long> stores) {
      return new CatalogPage(
          store, epoch, sequence, next, kind, entries, stores, isMirrored, digests);
    }

    /** The same page with that flag. */
    public CatalogPage withMirrored(boolean value) {
      return new CatalogPage(store, epoch, sequence, next, kind, entries, siblings, value, digests);
    }
  }

  /** What answers. */
  enum StoreKind {
    /** A node without a directory. */
    MEMORY,
    /** A node with a directory. */
    FOLDER
  }

  /**
   * What a store has of one log. It replaces the previous entry for that log and table.
   *
   * @param time the author's time of the log's first known batch
   * @param table null for the log itself; else the name of a table that covers these ranges
   * @param revision changes when that table gains a batch within ranges that it covered before;
   *     or {@link #NOT_SERVED}
   * @param ranges ascending and disjoint; empty if nothing is left
   */
  record CatalogEntry(
      String topic,
      LogId log,
      long time,
      @Nullable String table,
      long revision,
      List<LogRange> ranges) {
    /** The revision of a table that has stale keys, and can't be pulled. */
    public static final long NOT_SERVED = -1;

    public CatalogSection section() {
      return new CatalogSection(topic, table);
    }
  }

  /** The sender's catalog has changed since the receiver asked for it. */
  record ChangeNotice() implements SyncRequest {}

  /** The reply to a {@link ChangeNotice}. */
  record NoticeReceipt() implements SyncReply {}

  /** A table's identity across nodes. */
  record TableName(String topic, String name) {}

  /**
   * Asks for batches. The reply accounts for a prefix of each range, at least of the first.
   *
   * @param ageMax older batches are not wanted, in milliseconds
   * @param table null to read the logs; else the table whose batches are wanted
   */
  record PullRequest(
      List<LogRange> ranges,
      int bytesMax,
      long ageMax,
      @Nullable TableName table) implements SyncRequest {
    /** The owner pulls void batches as this table. Its one range is where the page starts, by log and number. */
    public static final TableName HELD_BACK = new TableName("held", "\0held");

    /** The same for the batches of closed tables that are not void. */
    public static final TableName CLOSED_TABLES = new TableName("held", "\0closed");

    /** The start of the first such page. */
    public static final LogRange HELD_BACK_START =
        new LogRange(new LogId(PeerId.of(new byte[PeerId.SIZE]), Long.MIN_VALUE), 1, 1);
  }

  /**
   * Batches, ascending in each log.
   *
   * @param absent ranges that the store lacks, or that the table does not cover
   * @param omitted ranges that are too old; or that the table covers, and of which it holds no
   *     other batches than these
   * @param compaction null unless the table has dropped tombstones
   */
  record PullReply(
      List<AgedBatch> batches,
      List<LogRange> absent,
      List<LogRange> omitted,
      @Nullable Compaction compaction)
      implements SyncReply {}

  /**
   * What a table that has dropped tombstones adds to a reply.
   *
   * @param horizon the latest author's time of what it has dropped
   * @param masks for each batch, a bit for each message that the table still holds
   */
  record Compaction(long horizon, List<Bytes> masks) {
    /** The horizon of a table that has dropped nothing. */
    public static final long NO_HORIZON = Long.MIN_VALUE;
  }

  /**
   * An author asks which of its messages a store has. The reply comes as soon as there is one of
   * them, or none can come, and after 2 s at the latest.
   *
   * @param wantsDetails whether the asker understands {@link AckDetails}
   * @param holder the hub for which the asked hub is to vouch; null to ask about its own store
   */
  record AckRequest(
      AckMode mode,
      List<AckQuery> logs,
      boolean wantsDetails,
      @Nullable PeerId holder) implements SyncRequest {
    /** The most logs in one request. */
    public static final int LOGS_MAX = 128;

    /** The most ranges of one log, in a request and in each list of a reply. */
    public static final int RANGES_MAX = 16;
  }

  /** What the reply to an {@link AckRequest} waits for. The order gives the codes on the wire. */
  enum AckMode {
    /** Nothing. */
    NOW,
    /** A message has arrived. */
    RECEIVED,
    /** A message is fsynced, if the store retains its topic. */
    FSYNCED,
    /** A message is fsynced. The author has named this node. */
    FSYNCED_NAMED
  }

  /**
   * The question about one log.
   *
   * @param lastBatch the log's last batch, or the last one that the asker still has
   * @param messages ranges of message numbers, ascending
   * @param files the messages whose content the store is to fetch and confirm
   * @param isNamed whether it is to fetch that content even if it does not retain the topic
   * @param isDelivery whether the author keeps those files until they have this copy. If not, they displace nothing newer
   */
  record AckQuery(
      String topic,
      LogId log,
      long lastBatch,
      List<LogRange> messages,
      List<LogRange> files,
      boolean isNamed,
      boolean isDelivery) {
    /** A question about no content. */
    public AckQuery(String topic, LogId log, long lastBatch, List<LogRange> messages) {
      this(topic, log, lastBatch, messages, List.of(), false, false);
    }

    /** Whether it asks to confirm earlier acknowledgements. Such a query has one open range. */
    public boolean isConfirmation() {
      return messages.size() == 1 && messages.get(0).to() == LogRange.NUMBER_MAX;
    }
  }

  /** The answers to an {@link AckRequest}, in the order of its logs. */
  record AckReply(long store, StoreKind kind, List<LogAck> logs) implements SyncReply {}

  /**
   * What a store has of one log, in message numbers, from the first one that was asked for on.
   *
   * @param keepsTopic whether the node uses the topic, or has retention configured for it. Not so if another hub has a group
   *     for the topic which this one lacks
   * @param isFinal whether it will take nothing more up to the last batch: the rest was refused, or
   *     is beyond its retention
   * @param retainedFrom in a confirmation: messages before this one have left in due course. 0 if it
   *     does not say
   * @param details null if the store's release has none, or if they were not asked for
   */
  record LogAck(
      boolean keepsTopic,
      boolean isFinal,
      List<LogRange> received,
      List<LogRange> fsynced,
      long retainedFrom,
      @Nullable AckDetails details) {
    /** An answer without details. */
    public LogAck(
        boolean keepsTopic,
        boolean isFinal,
        List<LogRange> received,
        List<LogRange> fsynced,
        long retainedFrom) {
      this(keepsTopic, isFinal, received, fsynced, retainedFrom, null);
    }

    /** An answer that says nothing of evictions either. */
    public LogAck(
        boolean keepsTopic, boolean isFinal, List<LogRange> received, List<LogRange> fsynced) {
      this(keepsTopic, isFinal, received, fsynced, 0);
    }

    /** The same as a confirmation. */
    public LogAck retaining(long from) {
      return new LogAck(keepsTopic, isFinal, received, fsynced, from, details);
    }

    /** The same with these details. */
    public LogAck with(AckDetails more) {
      return new LogAck(keepsTopic, isFinal, received, fsynced, retainedFrom, more);
    }
  }

  /**
   * What a store says of one log beside its messages.
   *
   * @param content the files whose content it has had whole and fsynced
   * @param lackedContent the files whose content it is known not to have had
   * @param declinedContent the files whose content it will not take
   * @param evictedContent those of them that a hub has had whole, and that its retention has evicted
   * @param handled the messages that all consumer groups of the topic have handled
   * @param isFull whether the log's next batch, or the content of one of its files, waits for space
   */
  record AckDetails(
      List<LogRange> content,
      List<LogRange> lackedContent,
      List<LogRange> declinedContent,
      List<LogRange> evictedContent,
      List<LogRange> handled,
      boolean isFull,
      ContentProgress progress) {}

  /**
   * How a store's fetches of one log's content advance.
   *
   * @param counter changes while it fetches or verifies any file of that author, because these may wait for their turn
   * @param partBytes the bytes that it has of some files, by the numbers of their messages
   * @param problem why the first of them does not advance; or empty
   */
  record ContentProgress(long counter, Map<Long, Long> partBytes, String problem) {
    /** That of a store which fetches nothing. */
    public static final ContentProgress NONE = new ContentProgress(0, Map.of(), "");
  }

  /**
   * A hub asks another what content that has, and how far that has compared the asker's data.
   *
   * @param epoch that of the asker's store
   * @param contentEpoch the epoch in the last reply. With another one, all content is listed
   * @param sequence the number in the last reply. Only the logs that have changed after it are listed
   * @param logs these are listed in any case
   */
  record HubStateRequest(long epoch, long contentEpoch, long sequence, List<LogId> logs)
      implements SyncRequest {

    /** The most logs in a request, and the most further ones in its reply. */
    public static final int LOGS_MAX = 256;
  }

  /**
   * The answer to a {@link HubStateRequest}.
   *
   * @param hasMore whether further logs have changed
   * @param behindMillis the hub has all that the asker's store had so long ago; {@link #NOT_COMPARED} if it can't tell
   * @param lack what it has yet to fetch from the asker, in words; or empty
   */
  record HubStateReply(
      long epoch,
      long sequence,
      boolean hasMore,
      List<LogContent> logs,
      boolean isDraining,
      long behindMillis,
      String lack)
      implements SyncReply {
    public static final long NOT_COMPARED = Long.MAX_VALUE / 8;
  }

  /**
   * The files of one log of which a hub has the whole content, as message numbers.
   *
   * @param pinned those that it keeps for table values or dead letters. Only a hub that is being drained names them
   * @param evicted other files, which it or another hub has evicted whole
   */
  record LogContent(
      LogId log, List<LogRange> whole, List<LogRange> pinned, List<LogRange> evicted) {}

  /** Asks gossip what endangers the copies of this node's data. Answered with {@link RedundancyFindings}. */
  record AskRedundancy() implements SyncMessage {}

  /** A sentence for each cause. */
  record RedundancyFindings(List<String> findings) implements SyncMessage {}

  /** A hub asks another which consumer groups it has. */
  record GroupsRequest() implements SyncRequest {}

  /** The topic or pattern of each of those groups, by its name. */
  record GroupsReply(Map<String, String> selectors) implements SyncReply {
    /** The most groups of one node. */
    public static final int GROUPS_MAX = 64;
  }

  /**
   * A node whose retention rule waits for a reader asks for that reader's offsets.
   *
   * @param rule the rule's topic or prefix
   * @param wantsSelectors whether the reply is to say what the reader reads
   * @param wantsLetters whether the reply is to name the messages that are dead letters
   * @param wantsSkipped whether it is to name the messages before the reader's start among those. Only a node asks itself that
   * @param wantsRevision whether it is to have the reader's revision
   */
  record OffsetRequest(
      String rule,
      String reader,
      List<OffsetQuery> logs,
      boolean wantsSelectors,
      boolean wantsLetters,
      boolean wantsSkipped,
      boolean wantsRevision)
      implements SyncRequest {
    /** The most logs in one request. */
    public static final int LOGS_MAX = 96;

    /** A request that may be sent to another node. */
    public OffsetRequest(
        String rule,
        String reader,
        List<OffsetQuery> logs,
        boolean wantsSelectors,
        boolean wantsLetters) {
      this(rule, reader, logs, wantsSelectors, wantsLetters, false, false);
    }

    /** The same that asks for the revision too. */
    public OffsetRequest withRevision() {
      return new OffsetRequest(
          rule, reader, logs, wantsSelectors, wantsLetters, wantsSkipped, true);
    }

    /** The same about other logs. */
    public OffsetRequest with(List<OffsetQuery> others) {
      return new OffsetRequest(
          rule, reader, others, wantsSelectors, wantsLetters, wantsSkipped, wantsRevision);
    }

    /** A request for offsets alone. */
    public OffsetRequest(String rule, String reader, List<OffsetQuery> logs) {
      this(rule, reader, logs, false, false);
    }
  }

  /**
   * The question about one log.
   *
   * @param gone batches that the asking node neither has nor expects
   */
  record OffsetQuery(String topic, LogId log, List<LogRange> gone) {}

  /**
   * The answers to an {@link OffsetRequest}, in the order of its logs.
   *
   * @param deadLetters of the readers of that name, in all topics of the rule
   * @param selectors their topics and patterns; empty if none has started, null if the node does not say
   * @param revision while it stays the same, no offset has moved back, and no passed log has got a gap or a dead letter
   */
  record OffsetReply(
      List<OffsetReport> logs, long deadLetters, @Nullable List<String> selectors, long revision)
      implements SyncReply {
    /** The revision of a reply that has none. */
    public static final long NO_REVISION = 0;

    /** A node with more does not say, so it counts as reading every topic. */
    public static final int SELECTORS_MAX = 256;

    /** A reply without selectors. */
    public OffsetReply(List<OffsetReport> logs, long deadLetters) {
      this(logs, deadLetters, null);
    }

    /** A reply without a revision. */
    public OffsetReply(
        List<OffsetReport> logs, long deadLetters, @Nullable List<String> selectors) {
      this(logs, deadLetters, selectors, NO_REVISION);
    }

    /** The same with other answers. */
    public OffsetReply with(List<OffsetReport> others) {
      return new OffsetReply(others, deadLetters, selectors, revision);
    }
  }

  /**
   * A reader's durable offset in one log.
   *
   * @param missed the last batches before it that were in a gap, and have not arrived since
   * @param gaps the messages of its last gaps, while a batch is missed
   * @param letters the messages that are dead letters, if they were asked for
   */
  record OffsetReport(
      Position offset, List<LogRange> missed, List<LogRange> gaps, List<LogRange> letters) {
    /** The most ranges of dead letters in one reply. Several readers may have one name. */
    public static final int LETTER_RANGES_MAX = 65_536;

    /** A report without dead letters. */
    public OffsetReport(Position offset, List<LogRange> missed, List<LogRange> gaps) {
      this(offset, missed, gaps, List.of());
    }

    /** The same with these dead letters. */
    public OffsetReport withLetters(List<LogRange> messages) {
      return new OffsetReport(offset, missed, gaps, messages);
    }

    /** That of a reader which has passed nothing. */
    public static OffsetReport none(LogId log) {
      return new OffsetReport(new Position(log, 1, 1), List.of(), List.of());
    }
  }

  /**
   * Asks a hub which other nodes have batches of a topic.
   *
   * @param table the client's table, for which those of that name count too; or null
   * @param mayWait whether the client would rather wait for what the hub is fetching
   * @param lacking the batches; none for all that the hub's catalog does not show. See also {@link #before}
   */
  record HolderRequest(
      String topic, @Nullable String table, boolean mayWait, List<LogRange> lacking)
      implements SyncRequest {

    /** The range that stands for the author's runs before this one. No log has that batch. */
    public static LogRange before(LogId run) {
      return new LogRange(run, LogRange.NUMBER_MAX, LogRange.NUMBER_MAX);
    }

    /** Whether it asks for what authors wrote before some of their runs. */
    public boolean isForEarlierRuns() {
      return !lacking.isEmpty() && lacking.get(0).from() == LogRange.NUMBER_MAX;
    }
  }

  /**
   * The answer to a {@link HolderRequest}.
   *
   * @param holders for each node, a number that changes when it has more
   * @param isPending whether the hub is still searching or fetching
   */
  record HolderReply(Map<PeerId, Long> holders, boolean isPending) implements SyncReply {
    /** The most holders in a reply. A full list may be incomplete. */
    public static final int HOLDERS_MAX = 257;
  }

  /**
   * The peers at the configured bootstrap and trusted addresses. Not answered.
   *
   * @param namesHubs whether the configuration has an address for a hub, even if no peer has answered there yet
   */
  record ConfiguredPeers(List<PeerId> peers, boolean namesHubs) implements SyncMessage {}

  /**
   * Another hub of a consumer group has just gone silent, so a hole in the group's topics may be a message that only that hub has. Not answered.
   *
   * @param selector the group's topic or pattern; null when no hub is awaited any more
   */
  record AwaitedHub(String group, @Nullable String selector) implements SyncMessage {}

  /**
   * The uplinks that an edge node uses. The others stand by. Each gossip instance publishes {@link UplinkFaults} in return.
   *
   * @param gateway null if all gateways stand by
   * @param replacesHubs whether the hubs that are still connected stand by too
   * @param hubs the connected full nodes, the best first. The best of them that has a directory is used
   * @param splitHubs those of them that are used too, because they have no link to a better one
   */
  record UplinkChoice(
      @Nullable PeerId gateway, boolean replacesHubs, List<PeerId> hubs, List<PeerId> splitHubs)
      implements SyncMessage {
    /** No uplink is chosen. */
    public static final UplinkChoice NONE = new UplinkChoice(null, false, List.of(), List.of());

    /** The same hubs with another gateway. */
    public UplinkChoice withGateway(@Nullable PeerId other, boolean isOnly) {
      return new UplinkChoice(other, isOnly, hubs, splitHubs);
    }
  }

  /**
   * What one gossip instance knows against the node's uplinks, and against the node as an uplink of others.
   *
   * @param jvm that of the instance
   * @param faults why each connected gateway can't serve this device; an empty text if it can
   * @param bypassedHubs those that have taken no messages for some time, while another hub has
   * @param isStalled whether this instance's disk fails or hangs
   */
  record UplinkFaults(
      String jvm, Map<PeerId, String> faults, List<PeerId> bypassedHubs, boolean isStalled)
      implements SyncMessage {}

  /** To the refresher, repeatedly: this node is a gateway of devices that fail over. Not answered. */
  record ServesFailover() implements SyncMessage {}

  /** To the refresher, at each attempt: an instance of a consumer group joins it. Not answered. */
  record InstanceJoins() implements SyncMessage {}

  /**
   * A dial has failed, and the node has no peer. Not answered.
   *
   * @param mayBeBusy whether it failed in the way that it does at an overloaded node
   */
  record DialFailed(boolean mayBeBusy) implements SyncMessage {}

  /** A request has failed. That says nothing about what the store has. */
  record SyncFailure(FailureKind kind, String cause) implements SyncReply {
    private static final int CAUSE_MAX = 256;

    /** A peer's text ends up in the log. */
    public static String printable(String cause) {
      return cause.substring(0, Math.min(CAUSE_MAX, cause.length())).replaceAll("\\p{C}", "?");
    }
  }

  /** Why a request has failed. */
  enum FailureKind {
    /** The node serves no history in any way. */
    UNSUPPORTED,
    /** There is no connection, and none could be made. */
    UNREACHABLE,
    /** The store could not read its disk. */
    READ_ERROR,
    /** A timeout, a limit or a malformed reply. */
    TEMPORARY,
    /** The table has stale keys. */
    NOT_SERVED,
    /** By the policy of the store's node, the client may not read what it asks for. */
    DENIED,
    /** A reply came too slowly for its length. This kind is never on the wire. */
    TOO_LONG
  }

  // From the gossip verticle to the history verticle.

  /**
   * Sends a request. It is always answered, with a {@link SyncReply}.
   *
   * @param store the store that answered last at this address; 0 for any
   */
  record SendRequest(ReplicaAddress to, long store, SyncRequest request) implements SyncMessage {}

  /**
   * Starts a search for replicas. Answered with {@link SearchResult} or {@link SyncFailure}.
   *
   * @param isBeforeGap whether it must find every replica, because a gap or a lack of copies is reported otherwise
   */
  record FindReplicas(boolean isBeforeGap) implements SyncMessage {}

  /**
   * A search that began after the request has finished, and nothing in it was refused.
   *
   * @param authors the edge nodes whose own logs the open cursors need, and their offers' revisions
   * @param redundant the known edge nodes that the open cursors don't need, also from earlier searches
   * @param hasPeers false if there was no peer to ask
   * @param isDialing whether a node without peers knows an address to dial
   * @param isSettled whether no further peer is to be expected
   */
  record SearchResult(
      List<PeerId> replicas,
      Map<PeerId, String> authors,
      List<PeerId> redundant,
      boolean hasPeers,
      boolean isDialing,
      boolean isSettled)
      implements SyncMessage {
    /** A result after which more peers may come. */
    public SearchResult(List<PeerId> replicas, boolean hasPeers, boolean isDialing) {
      this(replicas, Map.of(), List.of(), hasPeers, isDialing, false);
    }
  }

  /** A topic has got its first cursor, or lost its last. Not answered. */
  record TopicUse(String topic, boolean isUsed) implements SyncMessage {}

  /**
   * The topics of which this edge node has more than its peers store. Not answered.
   *
   * @param own in its own logs
   * @param others in those of other authors
   */
  record UnmirroredTopics(List<String> own, List<String> others) implements SyncMessage {}

  /** Reads from the open table that the request names. Answered with a {@link SyncReply}. */
  record ReadTable(PullRequest request) implements SyncMessage {}

  /** A peer's encoded request, for the history verticle of another JVM. */
  record PeerCall(PeerId peer, @Nullable Issuer issuer, Bytes body) implements SyncMessage {}

  // To the gossip verticle.

  /**
   * Another store asks this one. Answered with a {@link SyncReply}.
   *
   * @param issuer of the certificate on its connection; null if there is none, or if no right depends on it
   */
  record ServeRequest(ReplicaAddress from, @Nullable Issuer issuer, SyncRequest request)
      implements SyncMessage {
    /** Without a certificate. */
    public ServeRequest(ReplicaAddress from, SyncRequest request) {
      this(from, null, request);
    }
  }

  /** Asks which store this is. Answered with a {@link CatalogPage} without entries. */
  record AskStoreId() implements SyncMessage {}

  /**
   * A replica was found in the background. Not answered.
   *
   * @param revision of an edge node's offer; else empty
   */
  record ReplicaFound(PeerId peer, OfferKind kind, String revision) implements SyncMessage {}

  /** What a replica's offer is worth to the open cursors. */
  enum OfferKind {
    /** It may have copies that they need. */
    REPLICA,
    /** An edge node whose own logs they need. */
    AUTHOR,
    /** An edge node that they don't need. */
    REDUNDANT
  }

  /** Asks where the logs of a topic end, without reading a file. Answered with {@link LogEnds}. */
  record AskEnds(String topic) implements SyncMessage {}

  /** Like {@link AskEnds}, but each log ends before the refused batches at its end. */
  record AskDeliverableEnds(String topic) implements SyncMessage {}

  /**
   * The same for the logs that have changed since an earlier answer. Answered with {@link ChangedEnds}.
   *
   * @param epoch that of the earlier answer, or 0 for all logs
   */
  record AskChangedEnds(String topic, long epoch, long sequence) implements SyncMessage {}

  /** Ends of logs, and what to name in the next question. With another epoch than was named, they are those of all logs. */
  record ChangedEnds(long epoch, long sequence, List<Position> ends) implements SyncMessage {}

  /**
   * Asks for the offsets of a reader that starts at this message. Answered with {@link LogEnds},
   * which is empty if the message is not stored, or with a {@link SyncFailure}.
   */
  record AskOffsets(String topic, MessageId id) implements SyncMessage {}

  /** The same for a reader that skips the stored batches from before this time and above this age. Answered with {@link OffsetsAtTime}. */
  record AskOffsetsAtTime(String topic, long time, long ageMillis) implements SyncMessage {}

  /**
   * Where a time divides each log.
   *
   * @param starts the offset after the last batch that is known to be older
   * @param firstNew the first stored batch from there on, if there is one. The batches between the two are of unknown age
   */
  record OffsetsAtTime(List<Position> starts, List<Position> firstNew) implements SyncMessage {}

  /** The offset after the last known batch of each log. */
  record LogEnds(List<Position> ends) implements SyncMessage {}

  /**
   * Waits until other nodes have fsynced own messages. Answered with {@link CopyResult}.
   *
   * @param messages a range of message numbers; null for all that was published
   * @param topic limits "all" to one topic; or null
   * @param replicas the nodes that count; empty for all that retain the topic
   * @param acceptsLoss whether abandoned messages are left out once a flush has reported them
   * @param role the role of the nodes that count, in place of {@code replicas}; or empty
   * @param shortfall how many of the copies may be missing while a replica is down
   * @param usesDefaultCopies whether the node's default replaces {@code copies}
   * @param usesDefaultLoss whether the node's default replaces {@code acceptsLoss}
   */
  record AwaitCopies(
      @Nullable LogRange messages,
      @Nullable String topic,
      int copies,
      List<PeerId> replicas,
      long timeoutMillis,
      boolean acceptsLoss,
      String role,
      int shortfall,
      boolean usesDefaultCopies,
      boolean usesDefaultLoss)
      implements SyncMessage {
    /** A wait for content lasts while that advances, so its answer may take this long. */
    public static final long WAIT_MILLIS_MAX = 30L * 86_400_000;

    /** How many copies are required. */
    public int minimum() {
      return copies - shortfall;
    }

    /** Whether only certain nodes count. */
    public boolean namesReplicas() {
      return !replicas.isEmpty() || !role.isEmpty();
    }

    /** The same wait, for the messages of one publish. */
    public AwaitCopies forMessages(LogRange published) {
      return new AwaitCopies(
          published,
          null,
          copies,
          replicas,
          timeoutMillis,
          false,
          role,
          shortfall,
          usesDefaultCopies,
          false);
    }
  }

  /**
   * How an {@link AwaitCopies} has ended.
   *
   * @param problem empty if the required copies exist
   * @param copies how many copies each of the messages has at least
   * @param missing how many messages have too few
   * @param abandoned how many of those can't get them any more
   * @param acknowledged for a range of messages, one range for each copy
   */
  record CopyResult(
      String problem, int copies, long missing, long abandoned, List<LogRange> acknowledged)
      implements SyncMessage {}

  /** Answered with {@link NodeStatus}. */
  record AskStatus() implements SyncMessage {}

  /** The status of one JVM's store. Also published when its state or replica count changes. */
  record NodeStatus(String jvm, SyncStatus status) implements SyncMessage {}
}
