package io.fencewire.storage.replica;

import io.fencewire.bus.message.StoreMessage.TopicSize;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import io.fencewire.storage.journal.RetentionClass;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What replication needs of live gossip: its memory, its open repairs, and its validation. */
public interface GossipView {
  /** The result of validating a fetched batch. */
  enum Validity {
    /** It goes to the cursors, with its {@link Batch#verdicts}. */
    ACCEPTED,
    /** It is correctly signed, and the validator has refused all of it. */
    REFUSED,
    /** It is correctly signed, and was not valid under the policy. */
    DENIED,
    FORGED,
    /** The validator has failed or timed out, and is to be retried. */
    TIMED_OUT,
    /** The same, and later batches may be tried meanwhile, so that their retry periods overlap. */
    FAILED
  }

  /** The first batch in memory from this number on, or null. */
  @Nullable
  StoredBatch heldFrom(LogId log, long number);

  /** The size of a log's batches in memory, with their times on this clock. */
  TopicSize heldSize(LogId log, long wallMillis);

  /** The first batch from this number on that gossip is fetching; {@code Ranges.NONE} if none. */
  long fetchingFrom(LogId log, long number);

  /** Whether this peer has sent this batch, and it waits for its signature check, or for room in that queue. */
  boolean isVerifying(PeerId sender, LogId log, long number);

  /** Whether gossip still expects this batch. */
  boolean isPending(LogId log, long number);

  /** Whether gossip still expects a part of what the author wrote before this log. */
  boolean awaitsEarlierRun(LogId log);

  /** Whether first peers are still connecting, or a repair that is older than this is open. */
  boolean isCatchingUp(long ageMillis);

  /** Whether a batch in memory only repeats transactions or solutions of another log. */
  boolean isRepeat(Batch batch);

  /** The peer whose gossip first brought a batch of this log; null if none has. */
  @Nullable
  PeerId introducerOf(LogId log);

  /** The retention class of a topic. */
  RetentionClass retentionClass(String topic);

  /** Whether this node takes batches of this topic. Only an edge node declines any. */
  boolean wants(String topic);

  /** The facts from which {@link ReplicaTopology} derives the kinds of nodes. */
  LinkView links();

  /** The policy that this turn applies. */
  Authorizer authorizer();

  /** What this node may read. */
  ReadScope readScope();

  /** Whether a node is a peer that may not read this topic. */
  boolean isDenied(PeerId peer, String topic);

  /** Tells live subscribers why no uplink can forward their topics, once that has lasted so long. */
  void reportUplinkDenials(Function<TopicSelector, @Nullable String> causeOf, long graceMillis);

  /** Whether the policy has removed this node. */
  boolean isExpelled(PeerId node);

  /** The other nodes that are known to have a role, ordered by identity. None in an open network. */
  List<PeerId> hubs(HubRole role);

  /** The other hubs of this node's role. There are none unless this node is such a hub. */
  List<PeerId> otherHubs();

  /** Stored batches have become void. */
  void voided(VoidRange range);

  /** A cursor reads this topic. */
  void use(String topic);

  /**
   * Checks the signature and calls the validator, as for a live batch. The result comes
   * asynchronously, and the batch then has its verdicts.
   */
  void validate(Batch batch, PeerId from, BiConsumer<Batch, Validity> result);

  /** Whether a topic has no validator, and the signature threads have room for another batch. */
  boolean mayValidateAhead(String topic);

  /** Whether the validator of a topic has been slow lately. */
  default boolean hasSlowValidator(String topic) {
    return false;
  }

  /** A batch is new in the store. It has its present age. */
  void added(Batch batch, boolean isFetched);

  /** That batch was fetched, and has this order key. A gateway's devices may need it. */
  void fetched(Batch batch, long order);

  /** More of this log can be read from disk. */
  void stored(LogId log);

  /** Checks only the signature. */
  void verify(Batch batch, Consumer<Boolean> isSigned);

  /** Reports to {@link LocalStore#markOvertaken} what a topic's subscribers have yet to get. */
  void markOvertaken(String topic);

  /** The last batch of a log that was pushed or announced on a peer's link, by either end; or 0. */
  long lastTold(PeerId peer, LogId log);

  /** Whether batches wait for a peer's link. */
  boolean isBehind(PeerId peer);

  /** A peer has acknowledged an own log up to this batch, so it needs no announcement. */
  void acknowledged(PeerId peer, LogId log, long number);

  /** Own batches are pushed to the first of these hubs, and only announced to the others. */
  void rankHubs(List<PeerId> hubs, List<PeerId> standbys);

  /** A caller waits for a standby hub's copy of an own log, so it is sent its batches for a while. */
  void sendDirectly(PeerId hub, LogId log);

  /** Another hub has an own log up to this batch, so a standby hub may be told of it later. */
  void postpone(PeerId hub, LogId log, long number);
}
