package io.fencewire.released;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.Gap;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a reader that was moved, has passed gaps, and has dead letters. */
class ReaderFilesTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void itsGapsAndDeadLettersAreRead(@TempDir Path folder) throws IOException {
    try (Stream<Path> files = Files.list(FilesTest.FOLDER.resolve("reader"))) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve(file.getFileName()));
      }
    }
    FencewireOptions options = new FencewireOptions().set("storage.directory", folder.toString());
    PeerNetwork network = await(Fencewire.start(vertx, options)).network();

    assertThat(await(network.skipped("orders", "billing")))
        .extracting(Gap::from, Gap::to, Gap::reason)
        .containsExactly(tuple(1L, 1L, Gap.Reason.LOST), tuple(3L, 4L, Gap.Reason.UNREADABLE));
    assertThat(await(network.reader("orders", "billing").deadLetters()))
        .extracting(
            letter -> letter.message().body().toString(),
            DeadLetter::reason,
            DeadLetter::attempts,
            DeadLetter::isRetrying)
        .containsExactly(
            tuple("2", DeadLetter.Reason.FAILED, 2, true),
            tuple("three", DeadLetter.Reason.UNDECODABLE, 1, false));
  }
}
