package io.fencewire.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.Failure;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A partly understood notice would let a request run twice, so a malformed one must count as none. */
class CloseNoticeTest {
  private static final long ID_MAX = 0xFFFF_FFFFL;

  @Test
  void theShortestAndTheLongestNoticeAreReadBack() {
    List<Long> most =
        LongStream.range(0, CloseNotice.IDS_MAX).map(n -> ID_MAX - n).boxed().toList();

    assertThat(CloseNotice.parse(CloseNotice.of(List.of()))).isEmpty();
    assertThat(CloseNotice.parse(CloseNotice.of(most))).isEqualTo(Set.copyOf(most));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "closing; begun",
        "closing; begun:7",
        "closing; begun: ",
        "closing; begun: 7 ",
        "closing; begun: 7  8",
        "closing; begun: 7 x",
        "closing; begun: -7",
        "closing; begun: 7\n",
        "closing; begun: 99999999999999999999",
        "draining after 7"
      })
  void otherTextIsNoNotice(String text) {
    assertThat(CloseNotice.parse(reply(DrainNotice.ID, Failure.BUSY, text))).isNull();
  }

  @Test
  void aTooLongListIsNoNotice() {
    String text = "closing; begun:" + " 1234567890".repeat(CloseNotice.IDS_MAX + 1);
    assertThat(CloseNotice.parse(reply(DrainNotice.ID, Failure.BUSY, text))).isNull();
  }

  @Test
  void anApplicationsReplyWithThatTextIsNoNotice() {
    String text = "closing; begun: 7";

    assertThat(CloseNotice.parse(reply(DrainNotice.ID, Failure.BUSY, text))).containsExactly(7L);
    assertThat(CloseNotice.parse(reply(7, Failure.BUSY, text))).isNull();
    assertThat(CloseNotice.parse(reply(DrainNotice.ID, Failure.REFUSED, text))).isNull();
  }

  private static Reply reply(long id, Failure failure, String text) {
    return new Reply(id, failure, Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)));
  }
}
