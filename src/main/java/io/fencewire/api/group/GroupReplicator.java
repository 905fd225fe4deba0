package io.fencewire.api.group;

import io.fencewire.api.client.NetworkPort;
import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.ReaderProgress;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.HubPhase;
import io.fencewire.protocol.wire.GroupMessage.HubStatus;
import io.fencewire.protocol.wire.GroupMessage.Rejected;
import io.fencewire.protocol.wire.GroupMessage.Rejection;
import io.fencewire.protocol.wire.GroupMessage.StatePart;
import io.fencewire.protocol.wire.GroupMessage.Update;
import io.fencewire.protocol.wire.GroupMessage.Updated;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges a group's state with its other hubs, and tells the {@link GroupFailover} what they say. It exists while this JVM
 * holds the name of the group's reader. Use it from the hub's context.
 */
final class GroupReplicator {
  /** A hub gets a status at least so often, and changes at each tick. */
  private static final long STATUS_MILLIS = 1_000;

  /** The longest pause between two attempts to reach a hub. It is asked at once if it is heard. */
  private static final long RETRY_MILLIS_MAX = 4_000;

  /** After more failed updates in a row, no takeover waits for them. A hub that can't take the state must not stop the group. */
  private static final int FAILURES_MAX = 3;

  /** A hub that has confirmed no changes that were taken within this time lacks the group's state. */
  private static final long LAG_MILLIS = 12_000;

  private static final long NO_ROUND = -1;

  private final NetworkPort network;
  private final GroupAccess access;
  private final GroupFailover failover;
  private final Function<Supplier<ReaderCommand>, Future<ReaderMessage>> reader;
  private final ReplicationListener listener;
  private final LongSupplier millis;
  private final long run;
  private final Map<PeerId, HubExchange> hubs = new LinkedHashMap<>();
  private final List<Confirmation> confirmations = new ArrayList<>();
  private long round;
  private long drainRound = NO_ROUND;

  private boolean isClosed;

  /** Is told what the other hubs have caused. */
  interface ReplicationListener {
    /** A hub has said something, so the failover may have a step to take. */
    void heard();

    /** Another hub has handled messages that this one had not passed. */
    void overtaken();
  }

  /** Waits until each hub has confirmed the changes that were taken in this round or a later one. */
  private record Confirmation(long round, Promise<Void> done) {}

  /** The exchange with one other hub. */
  private static final class HubExchange {
    private final PeerId identity;
    private final HubConnector connector;
    private final HubLink link = new HubLink();
    private boolean isAsking;
    private long dueAt = Long.MIN_VALUE;
    private long takenRound = -1;
    private long confirmedRound = -1;
    // The last drains for which it was asked to fsync and has done so, and its run then.
    private long fsyncAskedRound = NO_ROUND;
    private long fsyncedRound = NO_ROUND;
    private long fsyncedRun;
    private long takenAt;
    private long upToDateAt;
    private @Nullable HubPhase toldPhase;
    private int failures;
    private String problem = "";

    private HubExchange(PeerId identity, HubConnector connector, long now) {
      this.identity = identity;
      this.connector = connector;
      this.takenAt = now;
      this.upToDateAt = now;
    }

    private boolean isFailing() {
      return failures > FAILURES_MAX;
    }
  }

  GroupReplicator(
      NetworkPort network,
      GroupAccess access,
      GroupFailover failover,
      long run,
      Function<Supplier<ReaderCommand>, Future<ReaderMessage>> reader,
      ReplicationListener listener,
      LongSupplier millis) {
    this.network = network;
    this.access = access;
    this.failover = failover;
    this.run = run;
    this.reader = reader;
    this.listener = listener;
    this.millis = millis;
  }

  void setOtherHubs(List<PeerId> others) {
    hubs.keySet().retainAll(others);
    others.forEach(hub -> hubs.computeIfAbsent(
        hub,
        met -> new HubExchange(hub, new HubConnector(network, access, hub), millis.getAsLong())));
    settleConfirmations();
  }

  // Sending.

  /** Sends the changes and the statuses that are due. */
  void tick() {
    long now = millis.getAsLong();
    for (HubExchange hub : List.copyOf(hubs.values())) {
      if (failover.isSilent(hub.identity, now)) {
        hub.link.restart();
      }
      send(hub, false);
    }
    settleConfirmations();
  }

  /** Tells the others a new phase without waiting for the tick. */
  void announce() {
    List.copyOf(hubs.values()).stream()
        .filter(hub -> hub.toldPhase != announcedPhase(hub))
        .forEach(hub -> send(hub, false));
  }

  private void send(HubExchange hub, boolean isForced) {
    if (isClosed || hub.isAsking || (hub.failures > 0 && millis.getAsLong() < hub.dueAt)) {
      return;
    }
    hub.isAsking = true;
    network
        .call(hub.connector::check)
        .compose(checked -> takeChanges(hub))
        .compose(taken -> isForced || isDue(hub) ? exchange(hub) : Future.succeededFuture(false))
        .onComplete(sent -> {
          hub.isAsking = false;
          if (sent.failed()) {
            if (sent.cause() instanceof HubConnector.RefusalException) {
              failover.refused(hub.identity, millis.getAsLong());
            }
            hub.problem = String.valueOf(sent.cause().getMessage());
            hub.dueAt = millis.getAsLong()
                + Math.min(
                    RETRY_MILLIS_MAX, GroupMessage.TICK_MILLIS << Math.min(hub.failures++, 8));
            if (hub.isFailing()
                && failover.phaseOf(hub.identity, millis.getAsLong()) == HubPhase.STANDBY) {
              failover.excuse(hub.identity);
            }
          } else if (sent.result() && hasMore(hub)) {
            send(hub, true);
          }
          settleConfirmations();
        });
  }

  private boolean isDue(HubExchange hub) {
    return hasMore(hub) || failover.phase() == HubPhase.CLAIMING || millis.getAsLong() >= hub.dueAt;
  }

  private boolean hasMore(HubExchange hub) {
    return hubs.containsKey(hub.identity)
        && (!hub.link.isIdle()
            || hub.link.needsAll()
            || hub.toldPhase != announcedPhase(hub)
            || hub.confirmedRound < round
            || (wantsFsync(hub) && hub.fsyncAskedRound != drainRound))
        && !failover.isSilent(hub.identity, millis.getAsLong());
  }

  /** Another hub takes over as soon as it hears that this one has stopped, so it gets the last changes first. */
  private HubPhase announcedPhase(HubExchange hub) {
    return failover.phase() == HubPhase.STOPPED && hub.confirmedRound < round
        ? HubPhase.DRAINING
        : failover.phase();
  }

  private HubStatus statusFor(HubExchange hub) {
    return failover.status(millis.getAsLong()).in(announcedPhase(hub));
  }

  /** Begins the next transfer, unless one runs. A hub that has not been heard gets none. */
  private Future<?> takeChanges(HubExchange hub) {
    if (!hub.link.isIdle() || failover.phaseOf(hub.identity, millis.getAsLong()) == null) {
      return Future.succeededFuture();
    }
    hub.takenRound = round;
    hub.takenAt = millis.getAsLong();
    return reader
        .apply(() -> new ReaderCommand.TakeChanges(hub.identity, hub.link.needsAll()))
        .map(reply -> {
          ((ReaderMessage.ReaderList) reply)
              .readers()
              .forEach(changes -> hub.link.send(GroupStateCodec.encode(changes)));
          return reply;
        });
  }

  private Future<Boolean> exchange(HubExchange hub) {
    StatePart part = hub.link.nextPart(
        GroupMessage.PART_BYTES >> Math.min(hub.failures, 5)); // the link may be slow
    HubStatus status = statusFor(hub);
    long takenRound = hub.takenRound;
    long takenAt = hub.takenAt;
    boolean wantsFsync = wantsFsync(hub);
    if (wantsFsync) {
      hub.fsyncAskedRound = drainRound; // if it fails, the next status asks again
    }
    return hub.connector
        .send(new Update(access.name(), access.selector(), status, part, wantsFsync))
        .map(reply -> {
          long now = millis.getAsLong();
          hub.failures = 0;
          hub.problem = "";
          hub.toldPhase = status.phase();
          hub.dueAt = now + STATUS_MILLIS;
          hear(hub, reply.status());
          if (wantsFsync
              && reply.isFsynced()
              && hub.link.hasWholeState()) { // else it has restarted
            hub.fsyncedRound = hub.fsyncAskedRound;
            hub.fsyncedRun = reply.status().run();
          }
          if (part != null) {
            hub.link.confirmed(part, reply.received());
          }
          if (hub.link.isIdle() && !hub.link.needsAll()) {
            hub.confirmedRound = takenRound;
            if (hub.link.hasMerged()) {
              hub.upToDateAt = takenAt;
            }
          }
          if (reply.isFlushed()) {
            failover.flushed(hub.identity, status, reply.status());
          }
          listener.heard();
          return true;
        });
  }

  private void hear(HubExchange hub, HubStatus status) {
    if (failover.heard(hub.identity, status, millis.getAsLong())) {
      hub.link.setPeerRun(status.run());
    }
  }

  // Receiving.

  Future<GroupMessage> answer(PeerId peer, Update update) {
    HubExchange hub = hubs.get(peer);
    if (hub == null) {
      return Future.succeededFuture(
          new Rejected(Rejection.DENIED, "it does not have this node among the group's hubs"));
    }
    StatePart part = update.part();
    return network
        .call(hub.connector::check)
        .compose(
            checked -> {
              if (!update.selector().equals(access.selector())) {
                return Future.succeededFuture(new Rejected(
                    Rejection.MISMATCH,
                    "its group reads " + GroupDispatcher.describe(access.selector())));
              }
              if (failover.phaseOf(peer, millis.getAsLong()) == null) {
                hub.dueAt = Long.MIN_VALUE;
              }
              hear(hub, update.status());
              boolean isMine = part != null
                  && part.receiverRun() == run
                  && hub.link.isFrom(update.status().run());
              return (isMine && part != null ? merge(hub, part) : Future.succeededFuture(0))
                  .compose(received -> {
                    listener.heard();
                    return fsyncIfAsked(update)
                        .compose(isFsynced -> takeChanges(hub).map(taken -> {
                          Updated reply = new Updated(
                              statusFor(hub),
                              received,
                              (hub.link.isIdle() && !hub.link.needsAll()) || hub.isFailing(),
                              isFsynced);
                          if (!hub.link.isIdle() && failover.phase() != HubPhase.ACTIVE) {
                            send(hub, false); // the other hub may wait for it
                          }
                          settleConfirmations();
                          return reply;
                        }));
                  });
            },
            problem -> Future.succeededFuture(new Rejected(
                Rejection.DENIED, "it can't accept this node as a hub: " + problem.getMessage())));
  }

  /** A disk that fails must not stop replication. The reply says so, and the reader's own retries log the cause. */
  private Future<Boolean> fsyncIfAsked(Update update) {
    return update.wantsFsync()
        ? reader.apply(ReaderCommand.Fsync::new).map(true).otherwise(false)
        : Future.succeededFuture(false);
  }

  /** Completes with the bytes of the part's transfer that are here. */
  private Future<Integer> merge(HubExchange hub, StatePart part) {
    Bytes whole = hub.link.receive(part);
    if (whole == null) {
      return Future.succeededFuture(hub.link.receivedBytes(part));
    }
    ReaderProgress changes;
    try {
      changes = GroupStateCodec.decode(access.selector(), access.name(), whole);
    } catch (WireException problem) {
      return Future.failedFuture(problem);
    }
    return reader
        .apply(() -> new ReaderCommand.MergeChanges(hub.identity, changes))
        .map(reply -> {
          hub.link.merged(part);

          if (((ReaderMessage.Done) reply).count() > 0) {
            listener.overtaken();
          }
          return part.total();
        });
  }

  // Waiting for the others.

  /** From now on a hub counts as up to date only when it has confirmed the changes up to now. */
  long beginRound() {
    return ++round;
  }

  /** Completes when each hub has all changes up to now, and has sent its own state. Fails when all that haven't are silent. */
  Future<Void> confirm() {
    Confirmation wait = new Confirmation(beginRound(), Promise.promise());
    confirmations.add(wait);
    tick();
    return wait.done.future();
  }

  private void settleConfirmations() {
    long now = millis.getAsLong();
    for (Confirmation wait : List.copyOf(confirmations)) {
      List<HubExchange> missing = hubs.values().stream()
          .filter(hub -> hub.confirmedRound < wait.round
              || !hub.link.hasMerged()
              || failover.isSilent(hub.identity, now))
          .toList();
      if (missing.stream().allMatch(hub -> isClosed || failover.isSilent(hub.identity, now))
          && confirmations.remove(wait)) {
        wait.done.complete(
            null, missing.isEmpty() ? null : new IllegalStateException(describe(missing.get(0))));
      }
    }
  }

  /** Whether each hub that answers knows that this one has stopped. */
  boolean hasHandedOver() {
    return hubs.values().stream()
        .allMatch(hub -> hub.toldPhase == HubPhase.STOPPED
            || failover.isSilent(hub.identity, millis.getAsLong()));
  }

  /** Why each hub that lacks the group's changes does so. */
  Map<PeerId, String> problems() {
    long now = millis.getAsLong();
    Map<PeerId, String> problems = new LinkedHashMap<>();
    for (HubExchange hub : hubs.values()) {
      if (isUnreachable(hub, now)) {
        problems.put(hub.identity, describe(hub));
      } else if (failover.isStalled(hub.identity, now)) {
        problems.put(hub.identity, "the disk of hub " + hub.identity.brief() + " fails or hangs");
      } else if (isLagging(hub, now)) {
        problems.put(
            hub.identity,
            "hub " + hub.identity.brief() + " is more than " + LAG_MILLIS / 1_000
                + " s behind with the group's offsets and dead letters");
      }
    }
    return problems;
  }

  private boolean isUnreachable(HubExchange hub, long now) {
    return failover.isSilent(hub.identity, now) || hub.isFailing();
  }

  private static boolean isLagging(HubExchange hub, long now) {
    return now - hub.upToDateAt > LAG_MILLIS;
  }

  /** For each hub, why it lacks the changes up to the first call since {@link #resetDrain}; an empty text if it has fsynced them. */
  Map<PeerId, String> missingForDrain() {
    if (drainRound == NO_ROUND) {
      drainRound = beginRound();
      tick();
    }
    long now = millis.getAsLong();
    Map<PeerId, String> missing = new LinkedHashMap<>();
    hubs.values().forEach(hub -> missing.put(hub.identity, missingForDrain(hub, now)));
    return missing;
  }

  private String missingForDrain(HubExchange hub, long now) {
    if (isUnreachable(hub, now)) {
      return "it does not replicate the group"
          + (hub.problem.isEmpty() ? "" : " (" + hub.problem + ")");
    }
    if (!hasMergedForDrain(hub)) {
      return "it has not confirmed the offsets and dead letters yet";
    }
    return hasFsyncedForDrain(hub) ? "" : "it has not fsynced the offsets and dead letters yet";
  }

  private boolean hasMergedForDrain(HubExchange hub) {
    return drainRound != NO_ROUND
        && hub.confirmedRound >= drainRound
        && hub.link.hasWholeState()
        && hub.link.hasMerged();
  }

  private boolean hasFsyncedForDrain(HubExchange hub) {
    return hub.fsyncedRound == drainRound && hub.link.isFrom(hub.fsyncedRun);
  }

  /** Only a drain waits for the other hub's disk. */
  private boolean wantsFsync(HubExchange hub) {
    return hasMergedForDrain(hub) && !hasFsyncedForDrain(hub);
  }

  void resetDrain() {
    drainRound = NO_ROUND;
  }

  private static String describe(HubExchange hub) {
    return "hub " + hub.identity.brief() + " does not replicate the group"
        + (hub.problem.isEmpty() ? "" : " (" + hub.problem + ")");
  }

  void close() {
    isClosed = true;
    settleConfirmations();
  }
}
