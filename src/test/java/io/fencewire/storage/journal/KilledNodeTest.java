package io.fencewire.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.KilledProgram;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a node under load, again and again: all that it has called published is there. */
class KilledNodeTest {
  /** After so many rounds the messages are deleted, so that they fit. */
  private static final int ROUNDS_EACH = 50;

  @TempDir
  private Path folder;

  @Test
  @Tag("slow")
  void whatWasPublishedSurvivesTenKills() throws Exception {
    survives(10);
  }

  @Test
  @Tag("storm")
  void whatWasPublishedSurvivesAThousandKills() throws Exception {
    survives(Integer.getInteger("storm.kills", 1_000));
  }

  private void survives(int rounds) throws Exception {
    long seed = Long.getLong("journal.seed", new Random().nextLong());
    Random random = new Random(seed);
    Map<LogId, Long> published = new HashMap<>();
    long count = 0;
    for (int round = 0; round < rounds; round++) {
      Path messages = folder.resolve("messages" + round / ROUNDS_EACH);
      if (round % ROUNDS_EACH == 0) {
        published.clear();
      }
      count += kill(messages, 1 + random.nextInt(1_000), published);
      check(messages, published, "seed " + seed + ", round " + round);
    }
    System.out.printf("%,d messages published in %,d rounds, none lost%n", count, rounds);
    assertThat(count).isGreaterThan(rounds);
  }

  /** Runs a node until it has published so much; answers how many messages it has named. */
  private long kill(Path messages, int enough, Map<LogId, Long> published) throws IOException {
    List<MessageId> named = KilledProgram.run(
        Victim.class, enough, folder.resolve("key").toString(), messages.toString());
    named.forEach(id -> published.merge(id.log(), id.number(), Math::max));
    return named.size();
  }

  private static void check(Path messages, Map<LogId, Long> published, String when)
      throws IOException {
    Map<LogId, Long> next = new HashMap<>();
    try (DiskJournal journal =
        DiskJournal.open(JournalOptions.NONE.in(messages), 1 << 20, () -> 1L)) {
      for (JournalRecord stored : journal.recover(Long.MAX_VALUE).newest()) {
        long first = stored.batch().first();
        assertThat(first)
            .as("%s: the order of %s", when, stored.batch())
            .isEqualTo(next.getOrDefault(stored.batch().log(), 1L));
        next.put(stored.batch().log(), first + stored.batch().count());
      }
    }
    published.forEach((log, last) -> assertThat(next.getOrDefault(log, 1L) - 1)
        .as("%s: messages of %s", when, log)
        .isGreaterThanOrEqualTo(last));
    assertThat(List.copyOf(published.keySet())).isNotEmpty();
  }
}
