package io.fencewire.storage.journal;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.fuzz.Allocation;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.protocol.wire.ByteWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes as a file of the journal: each start reads what is intact, and counts the rest. */
@Timeout(30)
class SegmentWriterFuzzTest {
  private static final String NAME = "%019d-wanted.log".formatted(1);

  /** The reader has half a mebibyte of its own, and a record may claim to have four. */
  private static final long CONSTANT = 16 * 1024 * 1024;

  private static final long TIMES = 256;

  @MethodSource("seeds")
  @FuzzTest
  void file(byte[] input) throws Exception {
    ForgetfulDisk disk = new ForgetfulDisk();
    disk.write(NAME, input);
    Allocation.held(CONSTANT + TIMES * input.length, () -> {
      DiskJournal.open(disk, JournalOptions.NONE, JournalContext.standalone(1 << 20, () -> 1L))
          .close();
      return true;
    });
    long records = 0;
    if (disk.has(NAME)) {
      try (SegmentReader reader = new SegmentReader(disk.open(NAME))) {
        while (reader.next()) {
          records += SegmentWriter.RECORD + reader.body().remaining();
        }
        long rest = input.length - SegmentWriter.HEADER_SIZE - records - reader.damaged();
        if (rest < 0 || !isEmpty(input, rest)) {
          throw new AssertionError(records + " bytes were read, and " + reader.damaged()
              + " were damaged, of " + input.length);
        }
      }
    }
  }

  /** Zeros at the end of a file are a place where nothing was written. */
  private static boolean isEmpty(byte[] input, long last) {
    for (int i = input.length - (int) last; i < input.length; i++) {
      if (input[i] != 0) {
        return false;
      }
    }
    return true;
  }

  static Stream<byte[]> seeds() {
    byte[] whole = written();
    byte[] altered = whole.clone();
    altered[whole.length / 2] ^= 1;
    return Stream.of(new byte[0], whole, altered, Arrays.copyOf(whole, whole.length - 5));
  }

  private static byte[] written() {
    try {
      ForgetfulDisk disk = new ForgetfulDisk();
      try (SegmentWriter segment = new SegmentWriter(disk.create(NAME), 1, 7)) {
        for (int i = 0; i < 3; i++) {
          ByteWriter body = new ByteWriter(256);
          Batches.of(i).encode(body);
          segment.put(SegmentWriter.BATCH, i, body.size(), out -> out.put(body.toArray()));
        }
        segment.fsync();
      }
      ByteBuffer all = ByteBuffer.allocate(4_096);
      disk.open(NAME).read(all, 0);
      return Arrays.copyOf(all.array(), all.position());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
