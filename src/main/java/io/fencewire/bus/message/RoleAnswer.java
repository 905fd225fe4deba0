package io.fencewire.bus.message;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.Rtt;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The replies of a role. */
public sealed interface RoleAnswer extends BusRecord {
  /**
   * Which instance of the role there is in this JVM.
   *
   * @param reading the monotonic clock of the JVM
   * @param hasPolicy to a subscriber: whether the network is private
   */
  record Here(RoleInstance instance, long reading, boolean hasPolicy) implements RoleAnswer {
    /** One that says nothing of a policy. */
    public Here(RoleInstance instance, long reading) {
      this(instance, reading, false);
    }
  }

  /** The identity of this JVM of the node, and the id of its private network or nothing. */
  record Identified(PeerId identity, Bytes privateNetwork) implements RoleAnswer {}

  /** The state for this connection is set up. */
  record Prepared(ConnectionToken token, Lease lease) implements RoleAnswer {}

  /** The request was accepted. */
  record Taken() implements RoleAnswer {}

  /**
   * What the refresher does to get peers.
   *
   * @param isDialing whether a discovery or a dial is in flight
   * @param dialable how many addresses it may dial
   */
  record DialsAnswer(boolean isDialing, long dialable) implements RoleAnswer {}

  /**
   * How the node reaches its network.
   *
   * @param via "gateway", "hubs", "peers" or "none"
   * @param isFallback whether it uses hubs although it prefers a gateway
   * @param gateways how many gateways it could use now
   * @param lostGateways how many more it should have
   * @param problem what has failed; empty if nothing has
   */
  record UplinkAnswer(
      String via, boolean isFallback, int gateways, int lostGateways, String problem)
      implements RoleAnswer {}

  /** The addresses that the node knows. */
  record BookAnswer(List<KnownAddress> addresses) implements RoleAnswer {}

  /**
   * The topics of delivered items.
   *
   * @param delivered how many items, by topic
   * @param others how many items of topics that are not counted one by one
   */
  record TopicsAnswer(Map<String, Long> delivered, long others) implements RoleAnswer {}

  /** What a role counts, by name; {@code timers} is the number of armed per-connection timers. */
  record RoleStats(Map<String, Long> gauges, Map<String, Long> counters) implements RoleAnswer {
    /** What both count together, in the order of the names. */
    public RoleStats plus(RoleStats other) {
      return new RoleStats(sum(gauges, other.gauges), sum(counters, other.counters));
    }

    private static Map<String, Long> sum(Map<String, Long> one, Map<String, Long> other) {
      Map<String, Long> sum = new TreeMap<>(one);
      other.forEach((name, count) -> sum.merge(name, count, Long::sum));
      return sum;
    }
  }

  /** The round-trip times of every connection that has any. */
  record RttsAnswer(Map<ConnectionToken, Rtt> rtts) implements RoleAnswer {}

  /** The servers that were heard of; some of them may be gone. */
  record ServersAnswer(List<ServerId> servers) implements RoleAnswer {}

  /**
   * The result of publishing several messages together.
   *
   * @param log where they are
   * @param numbers their numbers there, in their order; 0 for one that was not published
   * @param problem why one was not; empty if all were
   * @param keeper the instance that confirms their fsync, by {@link HistoryMessage.AskKept}; null
   *     if they are only in memory
   * @param writer what counts their copies; null if none was published
   * @param isDenied whether the problem is the policy
   * @param timedOut how many of the last ones have timed out, whatever the problem of others is
   * @param full if not empty, a full retention rule has refused those instead, for this cause
   * @param obstacle set if the problem is the state of the node
   */
  record Published(
      LogId log,
      List<Long> numbers,
      String problem,
      @Nullable RoleInstance keeper,
      @Nullable RoleInstance writer,
      boolean isDenied,
      int timedOut,
      String full,
      @Nullable Obstacle obstacle)
      implements RoleAnswer {
    /** Why a node takes no valid message. */
    public enum Obstacle {
      /** The node is closing. */
      CLOSING,
      /** The publish queue is full. */
      QUEUE_FULL,
      /** The node has no grant yet. */
      NOT_ENROLLED,
      /** The validator has given no verdict on a message of a sequence. */
      NO_VERDICT
    }

    /** So many messages were not queued. */
    public static Published refused(
        LogId log, int count, String problem, @Nullable Obstacle obstacle) {
      return new Published(
          log, Collections.nCopies(count, 0L), problem, null, null, false, 0, "", obstacle);
    }

    /** The policy denies so many messages. */
    public static Published denied(LogId log, int count, String denial) {
      return new Published(
          log, Collections.nCopies(count, 0L), denial, null, null, true, 0, "", null);
    }

    /** The same with more messages at its end, which are refused. An earlier problem counts first. */
    public Published thenRefused(int count, String laterProblem) {
      List<Long> all = new ArrayList<>(numbers);
      all.addAll(Collections.nCopies(count, 0L));
      return new Published(
          log,
          all,
          numbers.contains(0L) ? problem : laterProblem,
          keeper,
          writer,
          isDenied,
          timedOut == 0 ? 0 : timedOut + count,
          full,
          obstacle);
    }

    /** The same from this instance, which may be writing them to disk. */
    public Published writtenBy(RoleInstance instance, boolean isStored) {
      return new Published(
          log,
          numbers,
          problem,
          isStored ? instance : null,
          instance,
          isDenied,
          timedOut,
          full,
          obstacle);
    }
  }

  /** What is left of {@code gossip.linger}; 0 unless unsent messages lack a peer. */
  record LingerAnswer(long remainingMillis) implements RoleAnswer {}

  /** Whether another node has confirmed a message. It may have it in memory only. */
  record ReceiptAnswer(Receipt receipt) implements RoleAnswer {}

  /** Why each of these peers is relayed. */
  record RelayReasons(Map<PeerId, String> reasons) implements RoleAnswer {}

  /** The role of this node's hubs; empty in an open network. */
  record HubRoleAnswer(String role) implements RoleAnswer {}

  /** The value of {@code storage.directory}; empty if there is none. */
  record DirectoryAnswer(String path) implements RoleAnswer {}
}
