package io.fencewire.app.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fencewire.protocol.wire.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevnetPayloadsTest {
  @TempDir
  private Path directory;

  @Test
  void numbersComeBackFromBodies() {
    DevnetPayloads items = DevnetPayloads.numbered();
    for (int number : new int[] {0, 7, 99_999, 9_999_999}) {
      assertThat(items.has(number)).isTrue();
      assertThat(DevnetPayloads.number(items.body(number))).isEqualTo(number);
    }
  }

  @Test
  void aBodyWithoutANumberHasNone() {
    assertThat(DevnetPayloads.number(Bytes.EMPTY)).isEqualTo(-1);
    assertThat(DevnetPayloads.number(utf8("00000001"))).isEqualTo(-1);
    assertThat(DevnetPayloads.number(utf8("0000000x item"))).isEqualTo(-1);
  }

  @Test
  void ofTenItemsOneIsATransactionAndOneASolution() {
    DevnetPayloads items = DevnetPayloads.numbered();
    assertThat(IntStream.range(0, 10).mapToObj(items::topic))
        .containsOnlyOnce("transactions", "solutions")
        .contains("devnet");
  }

  @Test
  void equalLinesOfAFileBecomeDifferentItems() throws IOException {
    DevnetPayloads items = DevnetPayloads.ofFile(file("same\nsame\n"));
    assertThat(items.body(0)).isNotEqualTo(items.body(1)).isEqualTo(utf8("00000000 same"));
    assertThat(items.has(1)).isTrue();
    assertThat(items.has(2)).isFalse();
  }

  @Test
  void aMissingFileIsNamed() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DevnetPayloads.ofFile(directory.resolve("none")))
        .withMessageStartingWith("--input " + directory.resolve("none"))
        .withMessageContaining("does not exist");
  }

  @Test
  void aDirectoryIsNoInput() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DevnetPayloads.ofFile(directory))
        .withMessageContaining("can't be read");
  }

  @Test
  void anEmptyFileIsNoInput() throws IOException {
    Path file = file("");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DevnetPayloads.ofFile(file))
        .withMessageContaining("is empty");
  }

  @Test
  void aLineMayBeOnlySoLong() throws IOException {
    DevnetPayloads.ofFile(file("a\n" + "x".repeat(DevnetPayloads.LINE_MAX)));
    Path file = file("a\n" + "x".repeat(DevnetPayloads.LINE_MAX + 1));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DevnetPayloads.ofFile(file))
        .withMessageContaining("line 2 has 65537 bytes, and 65536 is the limit");
  }

  @Test
  void bytesThatAreNoTextAreNoInput() throws IOException {
    Path file = directory.resolve("input");
    Files.write(file, new byte[] {'a', '\n', (byte) 0xff, '\n'});
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DevnetPayloads.ofFile(file))
        .withMessageContaining("is not UTF-8");
  }

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("input"), text);
  }

  private static Bytes utf8(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
