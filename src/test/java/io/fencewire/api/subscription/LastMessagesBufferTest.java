package io.fencewire.api.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRunNumber;
import org.junit.jupiter.api.Test;

/** Which messages and gaps a replay of the last ones delivers. */
class LastMessagesBufferTest {
  private final LastMessagesBuffer<String> last = new LastMessagesBuffer<>(2);

  private static LogId log(int author, int start) {
    byte[] name = new byte[PeerId.SIZE];
    name[0] = (byte) author;
    return new LogId(PeerId.of(name), LogRunNumber.of(start, 0));
  }

  @Test
  void backfillIsNotAmongTheNewest() {
    last.add("a", log(1, 1), 100, 1);
    last.add("b", log(1, 1), 100, 1);
    last.add("of another author", log(2, 0), 5, 1);
    last.add("of an earlier run", log(1, 0), 5, 1);
    assertThat(last.result()).containsExactly("a", "b");
  }

  @Test
  void theAuthorsOrderOverridesItsTimes() {
    last.add("a", log(1, 0), 100, 1);
    last.add("b", log(1, 0), 99, 1);
    last.add("c", log(1, 0), 98, 1);
    assertThat(last.result()).containsExactly("b", "c");
  }

  @Test
  void onlyGapsWithinTheResultAreKept() {
    last.addGap("before", log(1, 0));
    last.add("a", log(1, 0), 1, 1);
    assertThat(last.result()).containsExactly("before", "a");
    last.addGap("between", log(1, 0));
    last.add("b", log(1, 0), 2, 1);
    last.addGap("after", log(1, 0));
    assertThat(last.result()).containsExactly("a", "between", "b", "after");
  }
}
