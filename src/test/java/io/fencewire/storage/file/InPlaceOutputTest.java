package io.fencewire.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A handler's thread writes offsets, and the application may interrupt it. */
class InPlaceOutputTest {
  private static final int WRITES = 20_000;

  @Test
  void anEarlierInterruptStaysSet(@TempDir Path directory) throws IOException {
    Path file = Files.write(directory.resolve("file"), new byte[] {1, 2, 3, 4});
    boolean isInterrupted;
    Thread.currentThread().interrupt();
    try (InPlaceOutput out = new InPlaceOutput(file)) {
      out.write(ByteBuffer.wrap(new byte[] {7, 8, 9}, 2, 1), 1);
      out.truncate(3);
      out.fsync();
    } finally {
      isInterrupted = Thread.interrupted();
    }

    assertThat(isInterrupted).isTrue();
    assertThat(Files.readAllBytes(file)).containsExactly(1, 9, 3);
  }

  @Test
  void interruptsDuringWritesLoseNothing(@TempDir Path directory) throws Exception {
    Path file = Files.createFile(directory.resolve("file"));
    ByteBuffer expected = ByteBuffer.allocate(WRITES * Integer.BYTES);
    AtomicInteger written = new AtomicInteger();
    FutureTask<Path> writes = new FutureTask<>(() -> {
      try (InPlaceOutput out = new InPlaceOutput(file)) {
        while (expected.hasRemaining()) {
          int at = expected.position();
          expected.putInt(written.incrementAndGet());
          out.write(ByteBuffer.wrap(expected.array(), at, Integer.BYTES), at);
        }
      }
      return file;
    });
    Thread writer = new Thread(writes);
    writer.start();
    int seen = 0;
    while (!writes.isDone()) {
      if (written.get() > seen + 10) {
        seen = written.get();
        writer.interrupt();
      }
      Thread.onSpinWait();
    }

    assertThat(Files.readAllBytes(writes.get())).isEqualTo(expected.array());
  }
}
