package io.fencewire.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A packed map is exact. */
class PackedLogMapTest {
  private static PeerId author(int number) {
    return PeerId.parse(("0" + number).repeat(PeerId.SIZE));
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void itAgreesWithAHashMap(long seed) {
    Random random = new Random(seed);
    List<LogId> logs = Stream.generate(
            () -> new LogId(author(random.nextInt(3)), random.nextLong() >> random.nextInt(64)))
        .limit(600)
        .toList();
    Map<LogId, PackedLogMap.Entry> model = new HashMap<>();
    PackedLogMap map = new PackedLogMap();
    for (int step = 1; step <= 3_000; step++) {
      LogId log = logs.get(random.nextInt(logs.size()));
      assertThat(map.get(log)).isEqualTo(model.get(log));
      if (random.nextInt(4) == 0) {
        assertThat(map.remove(log)).isEqualTo(model.remove(log));
      } else {
        PackedLogMap.Entry entry = new PackedLogMap.Entry(
            log,
            random.nextLong() >>> random.nextInt(1, 64),
            random.nextLong() >> random.nextInt(64));
        model.put(log, entry);
        map.put(log, entry.first(), entry.second());
      }
      if (step % 500 == 0) {
        map = PackedLogMap.decode(map.encode());
        assertThat(map.trim(200, one -> one.run() % 5 == 0))
            .noneMatch(one -> one.run() % 5 == 0)
            .allMatch(one -> model.remove(one) != null);
        assertThat(map.size()).isEqualTo(model.size()).isLessThanOrEqualTo(200);
      }
    }
  }

  @Test
  void itsStoredFormIsRead() {
    List<PackedLogMap.Entry> read = new ArrayList<>();
    PackedLogMap.decode(
            Bytes.parse(author(1) + "1400" + "00000000000000000100000006" + "0200000009ac02"))
        .forEach(read::add);
    assertThat(read)
        .containsExactly(
            new PackedLogMap.Entry(new LogId(author(1), 1L << 32), 3, 0),
            new PackedLogMap.Entry(new LogId(author(1), (1L << 32) + 2), 4, 300));
  }
}
