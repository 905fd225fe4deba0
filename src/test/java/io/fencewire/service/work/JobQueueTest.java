package io.fencewire.service.work;

import static io.fencewire.service.work.WorkWorld.MILLI;
import static io.fencewire.service.work.WorkWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A request fails only for a reason that is true. */
class JobQueueTest {
  private static final PeerId WORKER = PeerId.of(new byte[PeerId.SIZE]);

  /** One caller on a simulated clock. A search takes 300 ms. */
  private static final class Caller implements JobQueue.Port {
    private long now;
    private final JobQueue jobs = new JobQueue(this, 0);
    private final List<JobQueue.Choice> choices = new ArrayList<>();
    private boolean isOnline = true;
    private boolean hasWorker = true;
    private long searchEnd = -1;
    private boolean wasOnline;
    private boolean finds;
    private Set<PeerId> unresponsive = Set.of();

    @Override
    public Set<PeerId> unresponsive(long now) {
      return unresponsive;
    }

    /** The worker is no peer, and has lately answered another caller. */
    @Override
    public void search(JobQueue.Reach reach, int odds) {
      searchEnd = now + 300 * MILLI;
      wasOnline = isOnline;
      finds = isOnline && hasWorker && reach != JobQueue.Reach.PEERS && odds == FindProviders.FEW;
    }

    void request(int seconds) {
      jobs.choose(choices::add, () -> false, 0, seconds * SECOND, now);
    }

    void run(int millis) {
      for (int i = 0; i < millis; i++) {
        now += MILLI;
        if (now == searchEnd) {
          if (finds) {
            jobs.found(WORKER, true, now);
          }
          jobs.searched(wasOnline, now);
        }
        if (jobs.deadline(now).orElse(Long.MAX_VALUE) <= now) {
          jobs.wake(now);
        }
      }
    }

    void finishLongJob() {
      request(60);
      run(20_000);
      jobs.ended(choices.remove(0), null, 0, now);
    }

    List<Failure> failures() {
      return choices.stream()
          .map(JobQueue.Choice::failure)
          .filter(Objects::nonNull)
          .toList();
    }
  }

  private final Caller caller = new Caller();

  @Test
  void aWorkerThatWasThereBeforeTheRequestIsFoundWhateverHappenedEarlier() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      Caller one = new Caller();
      one.hasWorker = false;
      for (int i = random.nextInt(4); i > 0; i--) {
        one.isOnline = random.nextBoolean();
        one.jobs.choose(earlier -> {}, () -> false, 0, 5 * SECOND, one.now);
        one.run(random.nextInt(3_000));
      }
      one.hasWorker = true;
      one.isOnline = false;
      one.request(20);
      one.run(random.nextInt(8_000));
      one.isOnline = true;
      one.run(4_000);

      assertThat(one.failures()).as("seed " + seed).isEmpty();
      assertThat(one.choices).as("seed " + seed).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUnresponsiveWorkerGetsTheFirstJobOnlyIfTheSearchFindsNoOther(boolean hasOther) {
    byte[] key = new byte[PeerId.SIZE];
    key[0] = 1;
    PeerId frozen = PeerId.of(key);
    caller.unresponsive = Set.of(frozen);
    caller.hasWorker = hasOther;

    caller.request(5);
    caller.jobs.found(frozen, true, 0); // from an earlier offer
    caller.run(400);

    assertThat(caller.choices)
        .map(choice -> Objects.requireNonNull(choice.worker()).peer())
        .containsExactly(hasOther ? WORKER : frozen);
  }

  @Test
  void aCancelledRequestGetsNoWorker() {
    caller.jobs.choose(caller.choices::add, () -> caller.now > 0, 0, 5 * SECOND, 0);
    caller.request(5);
    caller.run(400);

    assertThat(caller.choices)
        .map(JobQueue.Choice::failure)
        .containsExactly(Failure.NOT_SENT, null);
  }

  @Test
  void aSearchOfTheNetworkThatFindsNobodyMeansNoHandler() {
    caller.hasWorker = false;
    caller.request(5);
    caller.run(2_300);

    assertThat(caller.failures()).containsExactly(Failure.NO_HANDLER);
  }

  @Test
  void aWorkerBehindSlowLinksGetsTheRequestThoughItAnswersAfterTheSearch() {
    caller.hasWorker = false;
    caller.request(5);
    caller.run(2_200);
    caller.jobs.found(WORKER, true, caller.now);

    assertThat(caller.failures()).isEmpty();
    assertThat(caller.choices).hasSize(1);
  }

  @Test
  void requestsWaitForAWorkerThatHasDrainedUntilItIsBack() {
    Caller caller = new Caller();
    caller.request(60);
    caller.run(1_000);
    caller.jobs.handedBack(caller.choices.remove(0), caller.now);
    caller.hasWorker = false;
    for (int i = 0; i < 5; i++) {
      caller.request(60);
    }

    for (int tenths = 0; tenths < 200; tenths++) {
      caller.run(100);
      assertThat(caller.failures()).isEmpty();
      for (JobQueue.Choice tried : List.copyOf(caller.choices)) {
        assertThat(tried.isRestarting()).isTrue();
        caller.choices.remove(tried);
        Failure failure = tenths < 100 ? Failure.NOT_CONNECTED : Failure.NO_HANDLER;
        caller.jobs.ended(tried, failure, 0, caller.now);
        caller.request(60);
      }
    }

    caller.choices.clear();
    caller.run(600);
    caller.jobs.ended(caller.choices.remove(0), null, 0, caller.now);
    assertThat(caller.choices)
        .last()
        .matches(next -> next.worker() != null && !next.isRestarting());
  }

  @Test
  void aWorkerThatHasLostItsHandlerForGoodMeansNoHandler() {
    caller.finishLongJob();
    caller.hasWorker = false;
    long end = caller.now + 5 * SECOND;
    caller.request(5);

    while (caller.failures().isEmpty()) {
      for (JobQueue.Choice tried : List.copyOf(caller.choices)) {
        caller.choices.remove(tried);
        caller.jobs.ended(tried, Failure.NO_HANDLER, 0, caller.now);
        caller.jobs.choose(
            caller.choices::add,
            () -> false,
            caller.now - end + 5 * SECOND,
            end - caller.now,
            caller.now);
      }
      caller.run(1);
    }

    assertThat(caller.failures()).containsExactly(Failure.NO_HANDLER);
  }

  @Test
  void aShortTimeoutEndsTheWaitForLateAnswers() {
    caller.hasWorker = false;
    caller.request(1);
    caller.run(1_000);
    caller.jobs.choose(
        caller.choices::add, () -> false, SECOND, 0, caller.now); // the caller's own timer

    assertThat(caller.failures()).containsExactly(Failure.NO_HANDLER, Failure.NO_HANDLER);
  }

  @Test
  void aNodeThatNeverReachesTheNetworkIsNotConnected() {
    caller.isOnline = false;
    caller.request(5);
    caller.run(5_000);

    assertThat(caller.failures()).containsExactly(Failure.NOT_CONNECTED);
  }

  @Test
  void shortJobsAfterALongOneAreAllDone() {
    caller.finishLongJob();
    for (int i = 0; i < 10; i++) {
      caller.request(5);
    }
    for (int i = 0; i < 10; i++) {
      caller.run(10);
      caller.jobs.ended(caller.choices.get(i), null, 0, caller.now);
    }

    assertThat(caller.failures()).isEmpty();
  }

  @Test
  void aWorkerThatWasFullOnceIsRetriedSoonAfterALongJob() {
    caller.finishLongJob();
    caller.request(5);
    caller.jobs.ended(caller.choices.remove(0), Failure.BUSY, 0, caller.now);
    caller.request(5);
    caller.run(1_000);

    assertThat(caller.failures()).isEmpty();
    assertThat(caller.choices).hasSize(1);
  }

  @Test
  void aDistantWorkerThatHasRefusedNothingIsNotBusy() {
    for (int i = 0; i < 15; i++) {
      caller.request(5);
    }
    caller.run(4_000);

    assertThat(caller.failures()).isEmpty();
    assertThat(caller.choices).hasSize(15);
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_CONNECTED", "PEER_GONE", "TIMEOUT", "NO_HANDLER"})
  @Tag("slow")
  void theOnlyWorkerIsUsedSoonAfterALongOutage(Failure failure) {
    for (int second = 0; second < 600; second++) {
      caller.request(5);
      caller.run(1_000);
      List<JobQueue.Choice> tried = List.copyOf(caller.choices);
      caller.choices.clear();
      tried.forEach(one -> caller.jobs.ended(one, failure, 0, caller.now));
    }

    for (int second = 0; second < 6; second++) {
      caller.request(5);
      caller.run(1_000);
    }

    assertThat(caller.choices).anyMatch(choice -> choice.worker() != null);
  }
}
