package io.fencewire.common;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class AtomicFilesTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void theErrorOfAFileWithoutFsyncIsRecognisedAndAnotherIsNot(@TempDir Path folder)
      throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    try (FileChannel channel = FileChannel.open(pipe, READ, WRITE)) {
      assertThat(assertThrows(IOException.class, () -> channel.force(true)))
          .matches(AtomicFiles::isUnsupported)
          .matches(AtomicFiles::equalsErrorOfNullDevice);
      assertThat(AtomicFiles.isUnsupported(new IOException("Input/output error")))
          .isFalse();
    }
    assertThrows(IOException.class, () -> AtomicFiles.syncDirectory(folder.resolve("missing")));
  }
}
