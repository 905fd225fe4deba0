package io.fencewire.app.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Outcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every reason and every outcome has words, and the keys they name exist. */
class CloseReasonTextsTest {
  @ParameterizedTest
  @EnumSource
  void aReasonIsASentence(CloseReason reason) throws Exception {
    String words = CloseReasonTexts.of(reason, CloseOrigin.SERVER);
    String page = Files.readString(Path.of("docs/reference/configuration.md"));

    assertThat(words).startsWith("This node's server decided to close it: ").endsWith(".");
    Pattern.compile("[a-z]+\\.[a-zA-Z]+")
        .matcher(words.substring(0, words.length() - 1))
        .results()
        .forEach(key -> assertThat(page).contains("| `" + key.group() + "` |"));
  }

  @ParameterizedTest
  @EnumSource
  void anOutcomeIsExplained(Outcome outcome) {
    String word = outcome.name().toLowerCase(Locale.ROOT);
    assertThat(CloseReasonTexts.ofOutcome(word)).startsWith(word + ": ");
  }

  @Test
  void reasonsOfTheProtocolAreNotTheirOwnNames() {
    assertThat(CloseReasonTexts.of(CloseReason.TLS_FAILED, CloseOrigin.SOCKET))
        .isEqualTo("The socket closed without a reason from the peer: the TLS handshake failed.");
  }
}
