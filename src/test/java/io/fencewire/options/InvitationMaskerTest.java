package io.fencewire.options;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InvitationMaskerTest {
  private static final String LINE = "Ab3_-Ab3_-Ab3_-Ab3_-";

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "\r\n> ", "\\n", "\\u000d\\u000a", "', '"})
  void allLinesOfAnInvitationAreMasked(String lineBreak) {
    String invitation = "fwinv1" + LINE + (lineBreak + LINE).repeat(5_000);

    assertThat(InvitationMasker.mask("a = " + invitation + " is wrong: fwroot1" + LINE + ", too"))
        .isEqualTo("a = *** is wrong: ***, too");
  }

  @Test
  void aMessageAboutTheFormatStays() {
    String message = "the invitation does not start with fwinv1; copy all of it";

    assertThat(InvitationMasker.mask(message)).isEqualTo(message);
  }
}
