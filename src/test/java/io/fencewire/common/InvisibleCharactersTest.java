package io.fencewire.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InvisibleCharactersTest {
  @ParameterizedTest
  @ValueSource(strings = {"fencewire", "our chat", "Grüße", "日本 😀", "a–b", "हिन्दी", ""})
  void whatIsSeenIsShownAsItIs(String text) {
    assertThat(InvisibleCharacters.unmeant(text)).isEmpty();
    assertThat(InvisibleCharacters.shown(text)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({
    "'chat ', 'chat ', U+0020 (SPACE)",
    "' chat', ' chat', U+0020 (SPACE)",
    "'chat\r', 'chat\\u000d', U+000D (CARRIAGE RETURN (CR))",
    "'chat\0', 'chat\\u0000', U+0000 (NULL)",
    "'\033[31mchat', '\\u001b[31mchat', U+001B (ESCAPE)",
    "'our\u00a0chat', 'our\\u00a0chat', U+00A0 (NO-BREAK SPACE)",
    "'ch\u200bat', 'ch\\u200bat', U+200B (ZERO WIDTH SPACE)",
    "'\ufeffchat', '\\ufeffchat', U+FEFF (ZERO WIDTH NO-BREAK SPACE)",
    "'chat\u3164', 'chat\\u3164', U+3164 (HANGUL FILLER)",
  })
  void whatIsNotSeenIsNamed(String text, String shown, String letter) {
    assertThat(InvisibleCharacters.unmeant(text)).isEqualTo(letter);
    assertThat(InvisibleCharacters.shown(text)).isEqualTo("'" + shown + "'");
  }

  /** macOS takes the dots off the letter in names of files; both look the same. */
  @Test
  void aLetterInPartsIsNamedToo() {
    assertThat(InvisibleCharacters.unmeant("Gru\u0308ße"))
        .isEqualTo("U+0308 (COMBINING DIAERESIS)");
  }

  @ParameterizedTest
  @CsvSource({
    "20s, ''",
    "2\uff10s, ; it has U+FF10 (FULLWIDTH DIGIT ZERO)",
    "\u201ctls\u201d, ; it has U+201C (LEFT DOUBLE QUOTATION MARK)",
    "'20s ', ; it has U+0020 (SPACE)",
    "'für\n', ; it has U+000A (LINE FEED (LF))",
    "'\"20s\"', ; it has quotes around it",
  })
  void whatIsNoAsciiIsAHint(String text, String hint) {
    assertThat(InvisibleCharacters.hint(text)).isEqualTo(hint);
  }
}
