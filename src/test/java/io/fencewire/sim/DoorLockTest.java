package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Envelope;
import io.fencewire.api.ReaderOptions;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands with a time to live wait at a hub, while clocks step and nodes restart. */
@Tag("slow")
class DoorLockTest {
  private final LockerFleet fleet = new LockerFleet(1, 1);
  private final ReplicaHost hub = fleet.start(false, fleet.folder);
  private final List<String> seen = new ArrayList<>();
  private boolean isJammed;

  @AfterEach
  void noRuleIsBroken() {
    assertThat(fleet.world.violation()).isNull();
  }

  private void command(int seconds) {
    Buffer body = fleet.network.ledger.newBody(hub.node.identity().peerId(), LockerFleet.CODES);
    var _ = fleet.call(
        hub,
        peers -> peers
            .topic(LockerFleet.CODES)
            .withHeaders()
            .publish(Envelope.of(body).setTimeToLive(Duration.ofSeconds(seconds))));
  }

  /** The first is too old for a lock that starts then, and the second is not. */
  private void twoCommands() {
    command(30);
    command(240);
    fleet.run(40);
  }

  private void fillCache() {
    for (int bytes = 0; bytes < 2 * hub.memoryBytes; ) {
      Buffer body = fleet.network.ledger.newBody(hub.node.identity().peerId(), LockerFleet.CODES);
      bytes += body.length() + 400;
      var _ = fleet.call(hub, peers -> peers.publish(LockerFleet.CODES, body));
    }
  }

  private ReplicaHost read(ReplicaHost lock) {
    ReaderOptions options = new ReaderOptions()
        .setMaxAttempts(1)
        .setExpiredHandler(message -> seen.add("expired " + message.number()));
    var _ = fleet.call(
        lock,
        peers -> peers.topic(LockerFleet.CODES).withHeaders().read("lock", options, message -> {
          if (isJammed) {
            return Future.failedFuture(SimContext.INJECTED);
          }
          if (message.body().timeToLive() != null) {
            seen.add("opened " + message.number());
          }
          return Future.succeededFuture();
        }));
    fleet.run(10);
    return lock;
  }

  private void restart(ReplicaHost host) {
    host.crash(false);
    host.start();
    fleet.run(3);
  }

  private void aNewLockOpensOnce() {
    read(fleet.start(true, fleet.folder, hub));
    assertThat(seen).containsExactly("expired 1", "opened 2");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 300, -300, 3_600, -3_600})
  void aClockStepChangesNoStoredAge(int seconds) {
    twoCommands();
    hub.skewClock(seconds * 1_000L);
    fillCache();
    aNewLockOpensOnce();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -300, 3_600})
  void aClockStepRevivesNoCommandOfAnEarlierRun(int seconds) {
    twoCommands();
    fillCache();
    restart(hub);
    hub.skewClock(seconds * 1_000L);
    aNewLockOpensOnce();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 300, -3_600})
  void aDeadLetterKeepsItsAge(int seconds) {
    isJammed = true;
    ReplicaHost lock = read(fleet.start(true, fleet.folder, hub));
    twoCommands();
    restart(lock);
    lock.skewClock(seconds * 1_000L);
    isJammed = false;
    var _ =
        fleet.call(read(lock), peers -> peers.reader(LockerFleet.CODES, "lock").retryAll());
    assertThat(seen).containsExactly("expired 1", "opened 2");
  }

  @Test
  void aRestoredLockDoesNotOpenAgain() {
    ReplicaHost lock = read(fleet.start(true, fleet.folder, hub));
    lock.backUp();
    twoCommands();
    lock.restore();
    fleet.run(3);
    read(lock);
    assertThat(seen).containsExactly("opened 1", "opened 2", "expired 1", "opened 2");
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 150})
  void aFrozenLockCountsTheTimeInItsSocket(int seconds) {
    ReplicaHost lock = read(fleet.start(true, fleet.folder, hub));
    lock.skewClock(-3_600_000);
    lock.freeze(seconds * ReplicaNetwork.SECOND);
    twoCommands();
    fleet.run(seconds);

    assertThat(seen).containsExactly("expired 1", "opened 2");
  }

  /** Of {@link #beforeSleep}, the first expires only if this counts, and the second only if it counts twice. */
  private void sleep(ReplicaHost host) {
    host.sleep(400 * ReplicaNetwork.SECOND);
    fleet.run(420);
  }

  private void beforeSleep() {
    command(300);
    command(700);
  }

  @ParameterizedTest
  @CsvSource({
    "memory, true",
    "memory, false",
    "disk, true",
    "disk, false",
    "earlier run, true",
    "earlier run, false"
  })
  void sleepCountsOnceWhereACommandWaits(String place, boolean isReadThere) {
    beforeSleep();
    if (!place.equals("memory")) {
      fillCache();
    }
    if (place.equals("earlier run")) {
      restart(hub);
    }
    sleep(hub);
    read(isReadThere ? hub : fleet.start(true, fleet.folder, hub));

    assertThat(seen).containsExactly("expired 1", "opened 2");
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 150})
  void aLockCountsItsSleepOnceForWhatWasSentMeanwhile(int seconds) {
    ReplicaHost lock = read(fleet.start(true, fleet.folder, hub));
    lock.sleep(seconds * ReplicaNetwork.SECOND);
    twoCommands();
    fleet.run(seconds + 60);

    assertThat(seen).containsExactly("expired 1", "opened 2");
  }

  @Test
  void aDeadLetterAgesDuringSleep() {
    isJammed = true;
    ReplicaHost lock = read(fleet.start(true, fleet.folder, hub));
    beforeSleep();
    sleep(lock);
    isJammed = false;
    var _ = fleet.call(lock, peers -> peers.reader(LockerFleet.CODES, "lock").retryAll());

    assertThat(seen).containsExactly("expired 1", "opened 2");
  }

  @Test
  void withoutABootClockAJumpForwardCounts() {
    hub.removeBootClock();
    beforeSleep();
    hub.skewClock(400_000);
    aNewLockOpensOnce();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sleepDoesNotCountTowardRetention(boolean isReadThere) {
    JournalOptions brief = new JournalOptions(
        fleet.folder.folder(), fleet.folder.keepBytes(), Duration.ofMinutes(10), 1, 1, true);
    hub.configure(brief);
    restart(hub);
    command(86_400);
    hub.sleep(7_200 * ReplicaNetwork.SECOND);
    fleet.run(7_220);
    read(isReadThere ? hub : fleet.start(true, brief, hub));

    assertThat(seen).containsExactly("opened 1");
  }

  @Test
  void aSubscriberThatHasSleptTooHearsOfWhatExpiredAtTheSender() {
    fleet.network.net.cut(hub.address, hub.address + 1, true);
    ReplicaHost lock = fleet.start(true, fleet.folder, hub);
    var _ = fleet.call(
        lock,
        peers -> peers
            .subscribe(LockerFleet.CODES)
            .expiredHandler(message -> seen.add("expired " + message.number()))
            .handler(message -> seen.add("opened " + message.number())));
    beforeSleep();
    lock.sleep(400 * ReplicaNetwork.SECOND);
    sleep(hub);
    fleet.network.net.cut(hub.address, hub.address + 1, false);
    fleet.run(60);

    assertThat(seen).containsExactly("expired 1", "opened 2");
  }
}
