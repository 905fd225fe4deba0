package io.fencewire.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.fuzz.Allocation;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes are an envelope with one spelling, or a plain body. Either way they survive being sent. */
class EnvelopeFormatFuzzTest {

  private static final String MARKER = "ff6677656e760100";
  private static final String SAMPLE = MARKER + "0600" + "0161" + "0200c3a4" + "6869";

  @MethodSource("seeds")
  @FuzzTest
  void body(byte[] input) throws Exception {
    check(input);
    check(
        new ByteWriter(8 + input.length).bytes(Bytes.parse(MARKER)).bytes(input).toArray());
  }

  private static void check(byte[] body) throws Exception {
    EnvelopeFormat.Head head =
        Allocation.held(256 * 1024 + 16L * body.length, () -> EnvelopeFormat.read(body));
    if (!head.headers().isEmpty()) {
      assertThat(EnvelopeFormat.wrap(head.headers(), EnvelopeFormat.strip(body)))
          .isEqualTo(body);
    }
    assertThat(EnvelopeFormat.strip(EnvelopeFormat.wrap(List.of(), body))).isEqualTo(body);
  }

  static Stream<byte[]> seeds() {
    return Stream.of(
            "",
            MARKER,
            SAMPLE,
            MARKER + "0000" + SAMPLE,
            "0300000000",
            "050001610100ff",
            "ffff00",
            "0401" + "01610000".repeat(65))
        .map(HexFormat.of()::parseHex);
  }

  @Test
  void theFormatIsFixed() {
    assertThat(Bytes.wrap(EnvelopeFormat.wrap(List.of(Map.entry("a", "ä")), new byte[] {'h', 'i'})))
        .hasToString(SAMPLE);
  }
}
