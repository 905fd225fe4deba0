package io.fencewire.service.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the work of one caller, or of many, is shared between ten workers. */
class SharingTest {
  private static final int JOBS = 20_000;

  private final WorkWorld world = new WorkWorld(10, 7);

  /** A thousand jobs a second in all, which is half of what the workers can do. */
  private void work(int callers, boolean isRepeatable) {
    for (int i = 0; i < callers; i++) {
      world.new Caller(isRepeatable).work(JOBS / callers, callers * WorkWorld.MILLI);
    }
    world.run(4 * WorkWorld.SECOND);
    world.forget();
    world.run(60 * WorkWorld.SECOND);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 100})
  void equalWorkersGetEqualShares(int callers) {
    work(callers, false);

    assertThat(world.answered).isEqualTo(JOBS);
    assertThat(WorkWorld.spread(world.workers)).isLessThan(1.5);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 100})
  void aSlowWorkerGetsLittle(int callers) {
    world.workers.get(3).workNanos *= 10;
    work(callers, false);

    List<WorkWorld.Worker> others =
        world.workers.stream().filter(one -> one != world.workers.get(3)).toList();
    double share = WorkWorld.done(others).average().orElseThrow();
    assertThat(world.answered).isEqualTo(JOBS);
    assertThat(world.workers.get(3).done / share).isLessThan(0.2);
    assertThat(WorkWorld.spread(others)).isLessThan(1.5);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 100})
  void aWorkerThatFailsAtOnceDoesNotGetTheJobsOfOthers(int callers) {
    world.workers.get(3).fails = true;
    work(callers, false);

    assertThat(world.answered).isGreaterThan(JOBS * 99 / 100);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 100})
  void aWorkerThatSaysNothingDelaysEachCallerOnceAndNotEveryTime(int callers) {
    world.workers.get(3).isSilent = true;
    work(callers, false);

    assertThat(world.perhaps).isLessThanOrEqualTo(4 * callers);
    assertThat(world.answered + world.perhaps).isEqualTo(JOBS);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void repeatableJobsAreAllAnsweredThoughAWorkerIsKilledEverySecond(int callers) {
    world.killOneEverySecond(20);
    work(callers, true);

    assertThat(world.answered).isEqualTo(JOBS);
    assertThat(WorkWorld.spread(world.workers)).isLessThan(2);
  }

  @Test
  void jobsThatNobodyWaitsForAnyMoreTakeNoTimeFromTheNextOnes() {
    WorkWorld small = new WorkWorld(2, 7);
    WorkWorld.Caller caller = small.new Caller(false);
    caller.timeoutNanos = WorkWorld.SECOND / 2;
    caller.work(5_000, WorkWorld.MILLI / 5);
    small.run(2 * WorkWorld.SECOND);
    assertThat(small.answered).isBetween(200, 1_000);

    small.answered = 0;
    caller.work(500, 10 * WorkWorld.MILLI);
    small.run(10 * WorkWorld.SECOND);
    assertThat(small.answered).isEqualTo(500);
  }

  /** A job that finds a worker full does not go back to the end of the line. */
  @Test
  void whereThereIsTooMuchToDoAllJobsWaitAboutAsLong() {
    WorkWorld small = new WorkWorld(2, 7);
    for (int caller = 0; caller < 3; caller++) {
      small.new Caller(false).workInLanes(20, 2_000);
    }
    small.run(120 * WorkWorld.SECOND);

    assertThat(small.answered).isEqualTo(6_000);
    assertThat(small.longest).isLessThan(2 * WorkWorld.SECOND);
  }
}
