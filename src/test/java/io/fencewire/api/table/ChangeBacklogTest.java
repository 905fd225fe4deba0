package io.fencewire.api.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The changes of a slow listener. */
class ChangeBacklogTest {
  @Test
  void beyondTheLimitEachKeysLastChangeFollowsTheQueuedOnes() {
    ChangeBacklog<String> backlog = new ChangeBacklog<>(change -> change.substring(0, 1));
    assertThat(backlog.admit(Collections.nCopies(ChangeBacklog.QUEUED_MAX, "a0")))
        .isTrue();
    assertThat(backlog.admit(List.of("a1", "b1"))).isFalse();
    assertThat(Stream.generate(backlog::handled).limit(ChangeBacklog.QUEUED_MAX - 1))
        .allMatch(List::isEmpty);

    assertThat(backlog.admit(List.of("a2"))).as("it would overtake a1").isFalse();
    assertThat(backlog.handled()).containsExactly("b1", "a2");
    assertThat(backlog.admit(List.of("a3"))).isTrue();
  }
}
