package io.fencewire.sim.proof;

import io.fencewire.sim.Choices;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/** Ends a run from outside, by throwing at its next choice. That run's result means nothing. */
record StoppableChoices(Choices choices, BooleanSupplier isStopped) implements Choices {
  @Override
  public int pick(int bound) {
    requireRunning();
    return choices.pick(bound);
  }

  @Override
  public int inTurn(int bound) {
    requireRunning();
    return choices.inTurn(bound);
  }

  private void requireRunning() {
    if (isStopped.getAsBoolean()) {
      throw new CancellationException("the run was stopped");
    }
  }
}
