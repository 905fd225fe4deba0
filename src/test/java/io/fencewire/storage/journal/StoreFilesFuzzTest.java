package io.fencewire.storage.journal;

import static io.fencewire.storage.journal.StoreFixture.log;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.fuzz.Allocation;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.VerdictMask;
import io.fencewire.storage.journal.BatchStore.RefusedBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes as an index file or a state file, also with checksums that match. */
@Timeout(30)
class StoreFilesFuzzTest {
  private static final String INDEX = new SegmentInfo(1, SegmentKind.WANTED).indexName();

  @MethodSource("seeds")
  @FuzzTest
  void file(byte[] input) throws Exception {
    Allocation.held((16L << 20) + 1_024L * input.length, () -> {
      assertThat(readWith(StateFile.NAME, input)).hasSize(3);
      assertThat(readWith(StateFile.NAME, withRecordChecksums(input))).hasSize(3);
      readWith(INDEX, input);
      readWith(INDEX, withSummaryChecksum(input));
      return true;
    });
  }

  @Test
  @Timeout(120) // the limit of the class is for one input
  void noDamagedByteOfAnIndexFileHidesABatch() throws IOException {
    byte[] intact = written().disk.readAll(INDEX);
    for (int at = 0; at < intact.length; at++) {
      byte[] damaged = intact.clone();
      damaged[at] ^= (byte) 0x81;
      assertThat(readWith(INDEX, damaged)).as("byte %d", at).hasSize(3);
      assertThat(readWith(INDEX, Arrays.copyOf(intact, at))).as("cut at %d", at).hasSize(3);
      readWith(INDEX, withSummaryChecksum(damaged));
    }
  }

  /** A forged index may hide batches, but it invents none. */
  private static List<Long> readWith(String name, byte[] content) throws IOException {
    StoreFixture store = written();
    store.disk.write(name, content);
    store.restart();
    assertThat(store.journal.inventory().store()).isNotZero();
    List<Long> numbers = store.numbers(1);
    assertThat(numbers).isSubsetOf(1L, 2L, 4L).isSorted().doesNotHaveDuplicates();
    return numbers;
  }

  private static byte[] withSummaryChecksum(byte[] input) {
    ByteBuffer file = ByteBuffer.wrap(input.clone()).order(ByteOrder.LITTLE_ENDIAN);
    int at = input.length < 20 ? -1 : 20 + file.getInt(12) * IndexEntry.BYTES;
    if (at >= 0 && at <= input.length) {
      file.putInt(16, IndexFile.checksum(input, at, input.length - at));
    }
    return file.array();
  }

  private static byte[] withRecordChecksums(byte[] input) {
    ByteBuffer file = ByteBuffer.wrap(input.clone()).order(ByteOrder.LITTLE_ENDIAN);
    for (int at = 12; at + 6 < input.length; at += 6 + file.getChar(at)) {
      file.putInt(
          at + 2,
          IndexFile.checksum(input, at + 6, Math.min(file.getChar(at), input.length - at - 6)));
    }
    return file.array();
  }

  static Stream<byte[]> seeds() throws IOException {
    ForgetfulDisk disk = written().disk;
    return Stream.of(new byte[0], disk.readAll(INDEX), disk.readAll(StateFile.NAME));
  }

  private static StoreFixture written() throws IOException {
    StoreFixture store = new StoreFixture(1 << 20);
    store.journal.putMetadata("note", Bytes.wrap(new byte[1]));
    store.live(1, 1, 2, RetentionClass.WANTED);
    store.live(1, 4, 4, RetentionClass.WANTED);
    store.journal.raiseFloor(log(2), 5);
    store.journal.addRefused(new RefusedBatch(log(1), "topic 0", 3, 5, 7, VerdictMask.NONE));
    store.journal.close();
    return store;
  }
}
