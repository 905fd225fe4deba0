package io.fencewire.service.reader;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.KilledProgram;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a program that books orders, again and again: each order is booked, in order, and twice only
 * those that were open.
 */
class KilledReaderTest {
  @TempDir
  private Path folder;

  @Test
  @Tag("slow")
  void everyOrderIsBookedThroughFiveKills() throws Exception {
    survives(5);
  }

  @Test
  @Tag("storm")
  void everyOrderIsBookedThroughAThousandKills() throws Exception {
    survives(Integer.getInteger("storm.kills", 1_000));
  }

  private void survives(int rounds) throws Exception {
    long seed = Long.getLong("journal.seed", new Random().nextLong());
    Random random = new Random(seed);
    Set<MessageId> published = new HashSet<>();
    for (int round = 0; round < rounds; round++) {
      run(false, 1 + random.nextInt(300), published);
    }
    run(true, Integer.MAX_VALUE, published);

    Map<LogId, Long> last = new HashMap<>();
    int twice = 0;
    int booked = 0;
    for (String line : Files.readAllLines(folder.resolve("ledger"))) {
      MessageId order = MessageId.parse(line);
      long before = last.getOrDefault(order.log(), 0L);
      assertThat(order.number()).as("seed %d: behind %d", seed, before).isIn(before, before + 1);
      twice += order.number() == before ? 1 : 0;
      booked++;
      last.put(order.log(), order.number());
    }
    for (MessageId order : published) {
      assertThat(last.getOrDefault(order.log(), 0L))
          .as("seed %d: %s", seed, order)
          .isGreaterThanOrEqualTo(order.number());
    }
    System.out.printf("%,d orders booked in %,d rounds, %d twice%n", booked, rounds, twice);
    assertThat(twice).isLessThanOrEqualTo(rounds);
    assertThat(booked).isGreaterThan(rounds);
  }

  private void run(boolean onlyBooks, int enough, Set<MessageId> published) throws IOException {
    published.addAll(
        KilledProgram.run(Clerk.class, enough, folder.toString(), String.valueOf(onlyBooks)));
  }
}
