package io.fencewire.storage.replica;

import static io.fencewire.bus.message.WaitReason.CATALOG;
import static io.fencewire.bus.message.WaitReason.DEFERRED;
import static io.fencewire.bus.message.WaitReason.DISK;
import static io.fencewire.bus.message.WaitReason.EARLIER_RUN;
import static io.fencewire.bus.message.WaitReason.FIRST_PEER;
import static io.fencewire.bus.message.WaitReason.GRACE_PERIOD;
import static io.fencewire.bus.message.WaitReason.LIVE_REPAIR;
import static io.fencewire.bus.message.WaitReason.SEARCH;
import static io.fencewire.bus.message.WaitReason.SUBSCRIBER;
import static io.fencewire.bus.message.WaitReason.TRANSFER;
import static io.fencewire.bus.message.WaitReason.UPLINK;
import static io.fencewire.storage.replica.CompletenessPolicy.beforeGap;
import static io.fencewire.storage.replica.CompletenessPolicy.beforeHoleRound;
import static io.fencewire.storage.replica.CompletenessPolicy.beforeRound;
import static io.fencewire.storage.replica.CompletenessPolicy.forCatalog;
import static io.fencewire.storage.replica.CompletenessPolicy.forEarlierRun;
import static io.fencewire.storage.replica.CompletenessPolicy.forLiveRepair;
import static io.fencewire.storage.replica.CompletenessPolicy.forTransfer;
import static io.fencewire.storage.replica.CursorWait.READY;
import static io.fencewire.storage.replica.TaskScheduler.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.WaitReason;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.replica.CompletenessPolicy.Hole;
import io.fencewire.storage.replica.CompletenessPolicy.Links;
import io.fencewire.storage.replica.CompletenessPolicy.Lookup;
import io.fencewire.storage.replica.SyncRound.Purpose;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** The rules of "Caught up" and "Gaps" in delivery.md. */
class CompletenessPolicyTest {
  private static final PeerId AUTHOR = Fakes.peer(1);
  private static final long HOUR = 3_600_000;
  private static final Links NEVER_LINKED = new Links(0, 0, 0, 0, 0, NEVER);
  private static final Links ALONE_AFTER_AN_HOUR = new Links(0, 0, 0, HOUR, 0, NEVER);
  private static final Links LINKED = new Links(1, 0, 0, 0, 0, NEVER);
  private static final Hole HOLE = new Hole(0, false, true, true, NEVER);

  private final TaskScheduler clock = new TaskScheduler(0);
  private final ReplicaReputation total = new ReplicaReputation();
  private final ReplicaState replica = connected(2);

  @Test
  void aNodeWithoutAnAddressWaitsForNoPeer() {
    assertThat(round(Purpose.START, NEVER_LINKED, Lookup.DONE).apply(0)).isEqualTo(READY);
  }

  @Test
  void aNodeThatDialsWaitsForItsFirstPeer() {
    assertWaits(FIRST_PEER, 15_000, round(Purpose.START, NEVER_LINKED, Lookup.DIALING));
    assertWaits(
        FIRST_PEER, HOUR + 15_000, round(Purpose.START, ALONE_AFTER_AN_HOUR, Lookup.DIALING));
    assertWaits(FIRST_PEER, 3_000, round(Purpose.HOLE, NEVER_LINKED, Lookup.DIALING));
  }

  @Test
  void morePeersAreAwaitedUnlessNoneIsExpected() {
    assertWaits(FIRST_PEER, 1_000, round(Purpose.START, LINKED, Lookup.DONE));
    assertWaits(
        FIRST_PEER, 3_000, round(Purpose.START, new Links(5, 0, 2_900, 0, 0, NEVER), Lookup.DONE));
    assertThat(round(Purpose.START, LINKED, Lookup.SETTLED).apply(0)).isEqualTo(READY);
  }

  @Test
  void aFailedLookupIsAwaitedButStopsNoLiveMessage() {
    assertHasNoTimeout(
        SEARCH, beforeRound(Purpose.START, LINKED, false, Lookup.PENDING, true, false, HOUR));
    assertHasNoTimeout(
        SEARCH, beforeRound(Purpose.START, LINKED, false, Lookup.SETTLED, false, true, HOUR));
    assertThat(beforeRound(Purpose.RUN_ORDER, LINKED, false, Lookup.PENDING, true, false, 0))
        .isEqualTo(READY);
    assertThat(round(Purpose.LOCAL, LINKED, Lookup.PENDING).apply(0)).isEqualTo(READY);
  }

  @Test
  void aSilentPeerInSyncCountsWithItsLastListingButNotForAGap() {
    listAndAskAgain();
    assertWaits(CATALOG, 500, now -> forCatalog(Purpose.START, replica, true, now));
    assertHasNoTimeout(CATALOG, forCatalog(Purpose.HOLE, replica, true, HOUR));
  }

  @Test
  void aNewOrChangedReplicaIsAwaitedUntilItsRequestsHaveFailed() {
    assertHasNoTimeout(CATALOG, forCatalog(Purpose.START, replica, true, HOUR));
    listAndAskAgain();
    replica.catalog().noticed();
    assertHasNoTimeout(CATALOG, forCatalog(Purpose.START, replica, true, HOUR));
    assertWaits(CATALOG, 5_000, now -> forCatalog(Purpose.RUN_ORDER, replica, true, now));

    setTime(90_000);
    replica.listingFailed(FailureKind.TEMPORARY, 0);
    assertHasNoTimeout(CATALOG, forCatalog(Purpose.START, replica, true, 90_000));
    setTime(130_000);
    replica.listingFailed(FailureKind.TEMPORARY, 90_000);
    assertThat(forCatalog(Purpose.START, replica, true, 130_000)).isEqualTo(READY);
  }

  @Test
  void anAuthorThatOffersANewRevisionIsAwaited() {
    replica.disconnected();
    replica.met();
    listAndAskAgain();
    assertThat(forCatalog(Purpose.START, replica, true, HOUR)).isEqualTo(READY);

    replica.offered("2");

    assertHasNoTimeout(CATALOG, forCatalog(Purpose.START, replica, true, HOUR));
  }

  @Test
  void aReplicaThatIsLostBeforeItsFirstListingIsAwaited() {
    replica.found(false);
    replica.disconnected();
    assertWaits(GRACE_PERIOD, 10_000, now -> forCatalog(Purpose.START, replica, true, now));
  }

  @Test
  void aListedBatchIsAwaitedUntilTheGracePeriodOfItsLastSourceEnds() {
    ReplicaState other = connected(3);
    List<ReplicaState> both = List.of(replica, other);
    replica.disconnected();
    assertThat(forTransfer(both, AUTHOR, 0)).isEqualTo(CursorWait.of(TRANSFER).on(other));

    setTime(2_000);
    other.disconnected();
    assertWaits(GRACE_PERIOD, 32_000, now -> forTransfer(both, AUTHOR, now));
  }

  @Test
  void aReplicaThatDoesNotDeliverStopsCounting() {
    replica.score().waste(89_999, 0);
    assertThat(CompletenessPolicy.counts(replica, AUTHOR)).isTrue();
    replica.score().waste(1, 0);
    assertThat(CompletenessPolicy.counts(replica, AUTHOR)).isFalse();

    connected(3).score().waste(90_000, 0);
    ReplicaState newIdentity = connected(4);
    assertThat(CompletenessPolicy.counts(newIdentity, AUTHOR)).isFalse();
    newIdentity.score().delivered(AUTHOR);
    assertThat(CompletenessPolicy.counts(newIdentity, AUTHOR)).isTrue();
  }

  @Test
  void aNodeAloneWaitsForAPeerBeforeAGap() {
    assertWaits(FIRST_PEER, 15_000, now -> beforeHoleRound(HOLE, NEVER_LINKED, Lookup.DONE, now));
    assertWaits(
        FIRST_PEER,
        HOUR + 15_000,
        now -> beforeHoleRound(HOLE, new Links(0, 0, 0, 1, HOUR, NEVER), Lookup.DONE, now));
    assertWaits(
        GRACE_PERIOD,
        HOUR + 30_000,
        now -> beforeHoleRound(HOLE, ALONE_AFTER_AN_HOUR, Lookup.DONE, now));
  }

  @Test
  void aHoleInAnOwnLogWaitsOnlyForADial() {
    Hole own = new Hole(0, false, true, false, NEVER);
    assertThat(beforeHoleRound(own, NEVER_LINKED, Lookup.DONE, 0)).isEqualTo(READY);
    assertWaits(FIRST_PEER, 15_000, now -> beforeHoleRound(own, NEVER_LINKED, Lookup.DIALING, now));
  }

  @Test
  void gossipAndNewReplicasHoldAGapBackForALimitedTime() {
    Hole pending = new Hole(0, true, true, true, NEVER);
    assertWaits(LIVE_REPAIR, 400, now -> beforeHoleRound(pending, LINKED, Lookup.DONE, now));
    assertWaits(
        LIVE_REPAIR, 120_001, now -> beforeGap(pending, READY, READY, Lookup.DONE, false, now));
    assertWaits(CATALOG, 120_001, now -> beforeGap(HOLE, READY, READY, Lookup.DONE, true, now));
    assertWaits(SEARCH, 120_001, now -> beforeGap(HOLE, READY, READY, Lookup.PENDING, false, now));
    assertThat(beforeGap(HOLE, READY, READY, Lookup.DONE, false, 0)).isEqualTo(READY);
  }

  @Test
  void gossipIsAwaitedOnlyIfTheCatalogsMayLackBatches() {
    assertHasNoTimeout(CATALOG, forEarlierRun(CursorWait.of(CATALOG), null, false, () -> false));
    assertHasNoTimeout(EARLIER_RUN, forEarlierRun(READY, null, true, () -> true));
    assertThat(forEarlierRun(READY, null, false, () -> true)).isEqualTo(READY);
    assertThat(forEarlierRun(READY, replica, false, () -> false))
        .isEqualTo(CursorWait.of(EARLIER_RUN).on(replica));
    assertHasNoTimeout(LIVE_REPAIR, forLiveRepair(Purpose.START, true, () -> true));
    assertThat(forLiveRepair(Purpose.START, false, () -> true)).isEqualTo(READY);
    assertThat(forLiveRepair(Purpose.LOCAL, true, () -> true)).isEqualTo(READY);
  }

  @Test
  void aDeviceWaitsForItsGatewaysUplinkAndSaysSo() {
    Links cutOff = new Links(1, 0, 0, 0, 0, HOUR);
    assertWaits(UPLINK, HOUR + 15_000, round(Purpose.START, cutOff, Lookup.SETTLED));
    assertWaits(
        UPLINK,
        HOUR + 90_000,
        now -> CompletenessPolicy.forRound(Purpose.HOLE, cutOff, List.of(), List.of(), now));
    assertThat(round(Purpose.RUN_ORDER, cutOff, Lookup.SETTLED).apply(HOUR)).isEqualTo(READY);
  }

  @Test
  void aReaderWaitsTenMinutesForWhatARefusingRuleExpects() {
    Hole expected = new Hole(0, false, true, true, HOUR);
    assertWaits(
        DEFERRED,
        HOUR + 600_000,
        now -> beforeGap(expected, READY, READY, Lookup.DONE, false, now));
  }

  @Test
  void aCursorShowsItsFirstWait() {
    CursorWait round = CompletenessPolicy.FOR_SEARCH;
    CursorWait log =
        CompletenessPolicy.forLog(CompletenessPolicy.FOR_TRANSFER, List.of(replica), AUTHOR, 0);
    assertThat(log.replica()).isEqualTo(replica.peer());
    assertThat(CompletenessPolicy.forCursor(round, true, READY, log, READY, true))
        .isEqualTo(round);
    assertHasNoTimeout(
        SUBSCRIBER, CompletenessPolicy.forCursor(READY, true, READY, log, READY, true));
    assertThat(CompletenessPolicy.forCursor(READY, false, READY, log, READY, true))
        .isEqualTo(log);
    assertHasNoTimeout(DISK, CompletenessPolicy.forCursor(READY, false, READY, READY, READY, true));
  }

  private static LongFunction<CursorWait> round(Purpose purpose, Links links, Lookup lookup) {
    return now -> beforeRound(purpose, links, false, lookup, false, false, now);
  }

  private void assertWaits(WaitReason reason, long until, LongFunction<CursorWait> atTime) {
    setTime(until - 1);
    assertThat(atTime.apply(until - 1).reason()).isEqualTo(reason);
    assertThat(atTime.apply(until - 1).until()).isEqualTo(until);
    setTime(until);
    assertThat(atTime.apply(until)).isEqualTo(READY);
  }

  private static void assertHasNoTimeout(WaitReason reason, CursorWait wait) {
    assertThat(wait.reason()).isEqualTo(reason);
    assertThat(wait.until()).isEqualTo(CursorWait.NO_TIMEOUT);
  }

  private void setTime(long millis) {
    clock.setNanos(millis * 1_000_000);
  }

  private ReplicaState connected(int number) {
    ReplicaState state = new ReplicaState(
        new ReplicaAddress(Fakes.peer(number), ""), new ReplicaReputation(total), clock);
    state.connected(true);
    return state;
  }

  private void listAndAskAgain() {
    replica.catalog().readBegan();
    replica.listingEnded(1, 1, true);
    replica.catalog().readBegan();
  }
}
