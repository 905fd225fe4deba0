package io.fencewire.bench.nats;

import static java.lang.Integer.parseInt;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;

/** An agent's commands for a consumer group. */
final class GroupLoad {
  private final GroupPort group;

  GroupLoad(GroupPort group) {
    this.group = group;
  }

  String obey(String[] words) throws Exception {
    return switch (words[1]) {
      case "instances" -> group.startInstances();
      case "hub" -> group.startHub(words[2], words[3]);
      case "consume" ->
        consume(
            parseInt(words[2]),
            parseInt(words[3]),
            parseInt(words[4]),
            parseInt(words[5]),
            parseInt(words[6]));
      default -> {
        arrange(words);
        yield "";
      }
    };
  }

  private void arrange(String[] words) throws Exception {
    switch (words[1]) {
      case "write" -> write(parseInt(words[2]), parseInt(words[3]));
      case "connect" -> group.connect(words[2]);
      case "acknowledged" -> expectNoLag();
      default -> throw new IllegalArgumentException("no such command: group " + words[1]);
    }
  }

  private void write(int count, int keys) throws Exception {
    for (int first = 0; first < count; first += keys) {
      CountDownLatch stored = new CountDownLatch(keys);
      for (int key = 0; key < keys; key++) {
        group.store("k" + key, BodyFormat.body((long) first + key), stored::countDown);
      }
      FailureLatch.await(stored);
    }
  }

  private String consume(int instances, int count, int keys, int batchSize, int commitMillis)
      throws Exception {
    // With a key for each message, any order passes.
    BatchLoad load =
        new BatchLoad(count, batchSize, commitMillis, group.keepsKeyOrder() ? keys : count);
    List<AutoCloseable> members = new ArrayList<>();
    for (int i = 0; i < instances; i++) {
      members.add(group.join(i, batchSize, load));
    }
    return load.finish(() -> {
      for (AutoCloseable member : members) {
        member.close();
      }
    });
  }

  private void expectNoLag() throws Exception {
    for (int i = 0; group.lag() != 0; i++) {
      if (i == 1500) {
        throw new TimeoutException(group.lag() + " messages are not acknowledged after 30 s");
      }
      Thread.sleep(20);
    }
  }
}
