package io.fencewire.api;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.protocol.wire.PresenceReport;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a watcher has heard from one witness, and when it asks again. Times are monotonic milliseconds. */
final class WitnessState {
  private static final long SILENCE_MILLIS = 30_000;

  /** After a witness's restart, its former peers have this long to reconnect. */
  private static final long RECONNECT_MILLIS = 120_000;

  private static final long RETRY_MAX_MILLIS = 8_000;
  private static final long STRANGER_RETRY_MAX_MILLIS = 60_000;

  /** How far its reports can be relied on. */
  enum Phase {
    /** The first query is open. */
    NEW,
    /** It has never answered. It may be no witness. */
    STRANGER,
    /** The last query was answered. */
    ANSWERING,
    /** The last query has failed. Its reports still count. */
    FAILING,
    /** It has not answered for long. */
    SILENT
  }

  /** What it has said of a node in one epoch. */
  record Claim(boolean isOnline, boolean isWitness, long since, long epoch) {}

  final PeerId id;
  private Phase phase = Phase.NEW;
  private String problem = "it has not answered yet";
  private Map<PeerId, Claim> pages = new LinkedHashMap<>();
  private PresenceQuery next = new PresenceQuery(0, 0, false);
  private long askAt = Long.MIN_VALUE;
  private int failures;
  private long heardAt;
  private long epoch;
  private long epochAt;
  private boolean isRecovering;

  WitnessState(PeerId id) {
    this.id = id;
  }

  /** The query to send now, or null. It must end in {@link #answered} or {@link #failed}. */
  @Nullable
  PresenceQuery takeQuery(long now) {
    if (now < askAt) {
      return null;
    }
    askAt = Long.MAX_VALUE;
    return next;
  }

  boolean isAsked() {
    return askAt == Long.MAX_VALUE;
  }

  /** Returns the new claims once the last page is here. */
  Map<PeerId, Claim> answered(PresenceReport report, long now) {
    if (report.epoch() != next.epoch()) {
      pages.clear();
    }
    report
        .entries()
        .forEach(one -> pages.put(
            one.node(),
            new Claim(
                one.isOnline(), one.isWitness(), now - one.ageSeconds() * 1_000, report.epoch())));
    if (pages.size() > PresenceReport.NODES_MAX) {
      pages.clear();
      next = new PresenceQuery(0, 0, false);
      failed("it reports more than " + PresenceReport.NODES_MAX + " nodes", now);
      return Map.of();
    }
    next = new PresenceQuery(report.epoch(), report.version(), report.isLast());
    askAt = now;
    if (!report.isLast()) {
      return Map.of();
    }
    if (epoch != report.epoch()) {
      epoch = report.epoch();
      epochAt = now;
    }
    isRecovering = now - epochAt < RECONNECT_MILLIS;
    phase = Phase.ANSWERING;
    problem = "";
    failures = 0;
    heardAt = now;
    Map<PeerId, Claim> whole = pages;
    pages = new LinkedHashMap<>();
    return whole;
  }

  void failed(String cause, long now) {
    phase = phase == Phase.NEW ? Phase.STRANGER : phase == Phase.ANSWERING ? Phase.FAILING : phase;
    problem = cause;
    next = new PresenceQuery(next.epoch(), next.version(), false);
    askAt = now
        + Math.min(
            phase == Phase.STRANGER ? STRANGER_RETRY_MAX_MILLIS : RETRY_MAX_MILLIS,
            1_000L << Math.min(failures++, 8));
  }

  /** Returns whether it has just become silent. */
  boolean checkSilence(long now) {
    boolean isSilent = isHeard() && now - heardAt >= SILENCE_MILLIS;
    if (isSilent) {
      phase = Phase.SILENT;
      problem = problem.isEmpty() ? "it is silent" : problem;
    }
    return isSilent;
  }

  /** Everything besides a claim that {@link #stateOf} depends on. */
  record Standing(Phase phase, long epoch, boolean isRecovering) {}

  Standing standing() {
    return new Standing(phase, epoch, isRecovering);
  }

  /** What one of its claims means now. */
  NodePresence.State stateOf(PeerId node, Claim claim) {
    if (!isHeard() || (phase == Phase.FAILING && node.equals(id))) {
      return NodePresence.State.UNKNOWN;
    }
    if (claim.epoch != epoch) {
      return isRecovering ? NodePresence.State.UNKNOWN : NodePresence.State.OFFLINE;
    }
    return claim.isOnline ? NodePresence.State.ONLINE : NodePresence.State.OFFLINE;
  }

  /** The last time at which the node may have been its peer, as far as it has told. */
  long lastSeen(Claim claim) {
    return !claim.isOnline ? claim.since : claim.epoch == epoch ? heardAt : epochAt;
  }

  boolean isHeard() {
    return phase == Phase.ANSWERING || phase == Phase.FAILING;
  }

  Phase phase() {
    return phase;
  }

  /** Why it does not answer; empty if it does. */
  String problem() {
    return problem;
  }
}
