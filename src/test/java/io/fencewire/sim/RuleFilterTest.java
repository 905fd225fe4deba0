package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RuleFilterTest {
  private final Trace trace = Trace.told();

  @Test
  void anUncheckedRuleIsNotedAndTheRunGoesOn() {
    Consumer<World> script = world -> {
      world.after(1, () -> world.fail("A1", "first"));
      world.after(2, () -> world.fail("A2", "second"));
      world.runUntil(3);
    };
    assertThat(run(script, "A2")).isEqualTo(new Violation("A2", 2, "second"));
    assertThat(trace.text()).contains("NOT CHECKED A1: first");
    assertThat(run(script, "A3")).isNull();
    assertThat(run(script)).isEqualTo(new Violation("A1", 1, "first"));
  }

  @Test
  void aCrashIsAlwaysChecked() {
    assertThat(run(world -> world.fail(Violation.CRASH, "thrown"), "A1")).isNotNull();
  }

  @Test
  void anExceptionDoesNotHideTheViolationBeforeIt() {
    Consumer<World> script = world -> {
      world.fail("A1", "lost");
      throw new IllegalStateException("no result");
    };
    assertThat(run(script)).isEqualTo(new Violation("A1", 0, "lost"));
    assertThat(run(script, "A1")).isEqualTo(new Violation("A1", 0, "lost"));
    assertThatThrownBy(() -> run(script, "A2")).hasMessage("no result");
  }

  @Test
  void aWaitForAnUncheckedRuleEnds() {
    Consumer<World> script = world -> {
      while (world.violation() == null && world.now() < 5_000) {
        world.fail("A1", "overdue");
        world.runUntil(world.now() + 1);
      }
      world.fail("A2", "the wait has not ended");
    };
    assertThat(run(script, "A2")).isNull();
    assertThat(trace.text()).contains("the run ends");
  }

  @Test
  void reportsFromEventsNeverEndARun() {
    Consumer<World> script = world -> {
      while (world.now() < 5_000) {
        world.after(1, () -> world.fail("A1", "again"));
        world.runUntil(world.now() + 1);
      }
      world.fail("A2", "at the end");
    };
    assertThat(run(script, "A2")).isEqualTo(new Violation("A2", 5_000, "at the end"));
  }

  @Test
  void theChoicesStayTheSame() {
    Choices plain = new SeededChoices(7);
    run(
        world -> {
          assertThat(world.choices().inTurn(1_000)).isEqualTo(plain.inTurn(1_000));
          assertThat(world.choices().pick(1_000)).isEqualTo(plain.pick(1_000));
        },
        "A1");
  }

  private @Nullable Violation run(Consumer<World> script, String... rules) {
    Schedule schedule = new Schedule() {
      @Override
      public String name() {
        return "script";
      }

      @Override
      public @Nullable Violation run(Choices choices, Trace notes) {
        World world = new World(choices, notes);
        script.accept(world);
        return world.violation();
      }
    };
    return schedule.checking(List.of(rules)).run(new SeededChoices(7), trace);
  }
}
