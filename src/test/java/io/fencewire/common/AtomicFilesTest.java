package io.fencewire.common;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.abort;

import io.fencewire.house.Platform;
import io.fencewire.storm.Patience;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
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

  @Test
  void aFileThatAnotherProgramHasOpenIsReplacedWhenThatClosesIt(@TempDir Path directory)
      throws Exception {
    Path file = Files.writeString(directory.resolve("offsets"), "old");
    FutureTask<Path> replaced = new FutureTask<>(() -> {
      AtomicFiles.replace(file, "new".getBytes(StandardCharsets.UTF_8));
      return file;
    });
    Thread writer = new Thread(replaced);
    try (RandomAccessFile backup = new RandomAccessFile(file.toFile(), "r")) {
      writer.start();
      Patience.until(
          () -> replaced.isDone() || writer.getState() == Thread.State.TIMED_WAITING,
          writer::toString);
      assertThat(backup.readLine()).isEqualTo("old");
    }

    assertThat(replaced.get()).hasContent("new");
    Platform.assertPrivate(file);
  }

  @Test
  @EnabledOnOs(OS.WINDOWS)
  void onlyAFileThatOthersCanReadGetsAWarning(@TempDir Path directory) throws IOException {
    String home = System.setProperty(
        "user.home", PrivateFiles.createDirectories(directory.resolve("home")).toString());
    try {
      Path file = directory.resolve("key");
      List<String> warnings = new ArrayList<>();
      PrivateFiles.createFile(file);
      PrivateFiles.checkAcl(file, warnings::add);
      assertThat(warnings).isEmpty();

      AclFileAttributeView view = Files.getFileAttributeView(file, AclFileAttributeView.class);
      List<AclEntry> acl = new ArrayList<>(view.getAcl());
      acl.add(AclEntry.newBuilder(acl.get(0))
          .setPrincipal(file.getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName("Everyone"))
          .build());
      view.setAcl(acl);
      PrivateFiles.checkAcl(file, warnings::add);
      assertThat(warnings).singleElement().asString().contains("Everyone");
    } catch (UserPrincipalNotFoundException otherLanguage) {
      abort("this Windows has no group named Everyone");
    } finally {
      System.setProperty("user.home", home);
    }
  }
}
