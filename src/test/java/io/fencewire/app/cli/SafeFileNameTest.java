package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.house.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SafeFileNameTest {
  @TempDir
  private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "a.iso                     | a.iso",
        "two words.txt             | two words.txt",
        "../../etc/passwd          | passwd",
        "/etc/passwd               | passwd",
        "C:\\Windows\\a.dll        | a.dll",
        "..                        | _..",
        "a/..                      | _..",
        ".bashrc                   | _.bashrc",
        "`a/`                      | _",
        "``                        | _",
        "`\u001b[2Ja\nb`           | _[2Ja_b",
        "a:b*c                     | a_b_c",
      })
  void whatAPeerCallsAFileIsNoPathAndNotHidden(String told, String name) {
    assertThat(SafeFileName.sanitize(told)).isEqualTo(name);
  }

  @Test
  void aLongNameKeepsItsEnd() {
    assertThat(SafeFileName.sanitize("a".repeat(250) + ".iso")).hasSize(60).endsWith("a.iso");
  }

  @Test
  void aNameThatIsTakenGetsANumber() throws IOException {
    Files.writeString(folder.resolve("a.tar"), "old");
    Files.createDirectory(folder.resolve("a (2).tar"));

    assertThat(moveToFreeName("a.tar")).isEqualTo(folder.resolve("a (3).tar")).hasContent("new");
    assertThat(folder.resolve("a.tar")).hasContent("old");
    assertThat(moveToFreeName("plain")).isEqualTo(folder.resolve("plain"));
    assertThat(moveToFreeName("plain")).isEqualTo(folder.resolve("plain (2)"));
  }

  @Test
  void aLinkToNothingTakesAName() throws IOException {
    Platform.linkOrSkip(folder.resolve("a.tar"), Path.of("nowhere"));

    assertThat(moveToFreeName("a.tar")).isEqualTo(folder.resolve("a (2).tar"));
    assertThat(folder.resolve("nowhere")).doesNotExist();
  }

  private Path moveToFreeName(String name) throws IOException {
    return SafeFileName.moveToFreeName(Files.writeString(folder.resolve("part"), "new"), name);
  }
}
