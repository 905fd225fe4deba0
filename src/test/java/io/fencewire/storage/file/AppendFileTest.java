package io.fencewire.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.storage.journal.ForgetfulDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In each framing, damage costs at most its own record, and a torn write is no damage. */
class AppendFileTest {
  private static final String LETTERS = "00000000000000000000000000000000.letters";
  private static final List<String> BODIES = List.of("first", "later", "third");

  private final ForgetfulDisk disk = new ForgetfulDisk();
  private final List<String> read = new ArrayList<>();

  private static List<byte[]> bytes(List<String> bodies) {
    return bodies.stream()
        .map(body -> body.getBytes(StandardCharsets.ISO_8859_1))
        .toList();
  }

  private byte[] written(String name, List<byte[]> bodies) throws IOException {
    new AppendFile(disk, DirectoryGuard.withoutClocks(disk), name).replace(bodies);
    return disk.readAll(name);
  }

  private AppendFile open(String name, byte[] content) throws IOException {
    disk.names().forEach(disk::delete);
    disk.write(name, content);
    read.clear();
    AppendFile file = new AppendFile(disk, DirectoryGuard.withoutClocks(disk), name);
    file.read(
        in -> read.add(new String(in.array(in.remaining(), "body"), StandardCharsets.ISO_8859_1)));
    return file;
  }

  @ParameterizedTest
  @ValueSource(strings = {"store.state", "ends.state", LETTERS})
  void eachFlippedBitIsReportedAndCostsARecordOnlyInItsBodyOrChecksum(String name)
      throws IOException {
    byte[] good = written(name, bytes(BODIES));
    int losses = 0;
    for (int bit = 0; bit < Byte.SIZE * good.length; bit++) {
      byte[] flipped = good.clone();
      flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));

      assertThat(open(name, flipped).needsRepair()).as("bit %d", bit).isTrue();
      assertThat(read).as("bit %d", bit).isSubsetOf(BODIES).hasSizeGreaterThan(1);
      losses += BODIES.size() - read.size();
    }
    assertThat(losses).isEqualTo(Byte.SIZE * BODIES.size() * ("first".length() + Integer.BYTES));
  }

  @ParameterizedTest
  @ValueSource(strings = {"store.state", "ends.state", LETTERS})
  void theNextAppendOverwritesATornOne(String name) throws IOException {
    byte[] before = written(name, bytes(BODIES.subList(0, 2)));
    byte[] good = written(name, bytes(BODIES));
    List<byte[]> torn = new ArrayList<>(List.of(Arrays.copyOf(before, 4_096)));
    IntStream.range(before.length, good.length)
        .forEach(size -> torn.add(Arrays.copyOf(good, size)));
    for (byte[] content : torn) {
      open(name, content).append(bytes(BODIES.subList(2, 3)));

      assertThat(disk.names()).containsExactly(name);
      assertThat(disk.readAll(name)).isEqualTo(good);
    }
  }

  @Test
  void aMessageThatLooksLikeARecordIsNone() throws IOException {
    byte[] forged = Arrays.copyOf(written(LETTERS, bytes(List.of("forged"))), 60);
    byte[] good = written(LETTERS, List.of(forged, new byte[1]));
    for (int at = 0; at < good.length; at++) {
      byte[] flipped = good.clone();
      flipped[at] ^= 1;
      for (byte[] content : List.of(flipped, Arrays.copyOf(good, at))) {
        open(LETTERS, content);
        assertThat(read).as("byte %d", at).doesNotContain("forged");
      }
    }
  }
}
