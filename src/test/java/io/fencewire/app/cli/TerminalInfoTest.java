package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TerminalInfoTest {
  @ParameterizedTest
  @CsvSource({
    "native.encoding, ANSI_X3.4-1968, UTF-8, Grüße € 😀",
    "native.encoding, UTF-8, UTF-8, Grüße € 😀",
    "stdout.encoding, ISO-8859-1, ISO-8859-1, Grüße \\u20ac \\ud83d\\ude00",
    "stdout.encoding, windows-1252, windows-1252, Grüße € \\ud83d\\ude00",
    "stdout.encoding, no-such-encoding, UTF-8, Grüße € 😀",
    "native.encoding, Cp1252, UTF-8, Grüße € 😀",
    "file.encoding, US-ASCII, UTF-8, Grüße € 😀",
  })
  void nothingIsPrintedAsAQuestionMark(
      String property, String encoding, String printedIn, String printed) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    var out = TerminalInfo.writer(new PrintStream(bytes), Map.of(property, encoding));
    out.print("Grüße ");
    out.print('€');
    out.println(" 😀");

    assertThat(bytes.toString(Charset.forName(printedIn))).isEqualToIgnoringNewLines(printed);
  }
}
