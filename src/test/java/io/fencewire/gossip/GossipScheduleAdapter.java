package io.fencewire.gossip;

import io.fencewire.sim.Choices;
import io.fencewire.sim.Schedule;
import io.fencewire.sim.Trace;
import io.fencewire.sim.Violation;
import org.jspecify.annotations.Nullable;

/** Lets the proof run a {@link GossipSchedule}. The only choice is the seed of its generator. */
public final class GossipScheduleAdapter implements Schedule {
  @Override
  public String name() {
    return "gossip";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    int seed = choices.pick(Integer.MAX_VALUE);
    trace.note(0, seed, () -> "GossipSchedule with seed " + seed);
    String problem = new GossipSchedule(seed).run();
    return problem.isEmpty() ? null : new Violation("S11", 0, problem);
  }
}
