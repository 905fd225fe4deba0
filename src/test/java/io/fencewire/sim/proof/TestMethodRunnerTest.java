package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TestMethodRunnerTest {
  private static final List<Integer> cases = new ArrayList<>();
  private static int failingCase;

  @Test
  void aParameterisedMethodRunsUpToItsFirstFailure() throws IOException {
    TestMethodRunner runner = new TestMethodRunner("TestMethodRunnerTest");
    cases.clear();
    assertThat(runner.failure("aCaseFailsOnlyOnRequest")).isEmpty();
    failingCase = 2;
    try {
      assertThat(runner.failure("aCaseFailsOnlyOnRequest")).isPresent();
    } finally {
      failingCase = 0;
    }
    assertThat(cases).containsExactly(1, 2, 3, 1, 2);
  }

  /** What the test above runs. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aCaseFailsOnlyOnRequest(int number) {
    cases.add(number);
    assertThat(number).isNotEqualTo(failingCase);
  }
}
