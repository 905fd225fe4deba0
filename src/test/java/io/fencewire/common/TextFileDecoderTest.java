package io.fencewire.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileDecoderTest {
  private static final String TEXT = "# für Jörg \ud83d\ude00\r\n{\"a\": 1}\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aByteOrderMarkSaysHowTheFileIsReadAndIsNoPartOfIt(String encoding) {
    byte[] marked = ("\ufeff" + TEXT).getBytes(Charset.forName(encoding));
    assertThat(TextFileDecoder.of(marked)).isEqualTo(TEXT);
    assertThat(TextFileDecoder.loosely(marked)).isEqualTo(TEXT);
  }

  @Test
  void withoutOneItIsUtf8() {
    assertThat(TextFileDecoder.of(TEXT.getBytes(StandardCharsets.UTF_8))).isEqualTo(TEXT);
    assertThat(TextFileDecoder.of(new byte[0])).isEmpty();
    assertThat(TextFileDecoder.of("\ufffd".getBytes(StandardCharsets.UTF_8))).isEqualTo("\ufffd");
  }

  @ParameterizedTest
  @CsvSource({"ISO-8859-1, 0xfc", "windows-1252, 0xfc", "IBM850, 0x81"})
  void anOlderEncodingIsRefusedWithTheLineThatShowsIt(String encoding, String letter) {
    byte[] saved = "{\r\n  \"a\": 1,\r\n  \"name\": \"für\"}".getBytes(Charset.forName(encoding));
    assertThatThrownBy(() -> TextFileDecoder.of(saved))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("line 3: byte " + letter + " is not UTF-8; save the file as UTF-8");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void utf16AndUtf32WithoutAMarkAreRefused(String encoding) {
    assertThatThrownBy(() -> TextFileDecoder.of("{}".getBytes(Charset.forName(encoding))))
        .hasMessageContaining("line 1: a zero byte")
        .hasMessageContaining("save the file as UTF-8");
  }

  @Test
  void halfALetterOfUtf16IsRefused() {
    assertThatThrownBy(() -> TextFileDecoder.of(new byte[] {(byte) 0xff, (byte) 0xfe, 'a', 0, 'b'}))
        .hasMessageContaining("line 1: byte 0x62 is not UTF-16LE");
  }

  @Test
  void aFarAwayFaultIsFound() {
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    saved.writeBytes("ä\n".repeat(20_000).getBytes(StandardCharsets.UTF_8));
    saved.write(0xe4);
    assertThatThrownBy(() -> TextFileDecoder.of(saved.toByteArray()))
        .hasMessageContaining("line 20001: ");
  }

  /** Where only comments can have such letters, as in the file of a key. */
  @Test
  void readLooselyABrokenLetterHarmsNoOther() {
    byte[] saved = "# für\nkey".getBytes(StandardCharsets.ISO_8859_1);
    assertThat(TextFileDecoder.loosely(saved)).isEqualTo("# f\ufffdr\nkey");
  }
}
