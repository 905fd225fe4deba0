package io.fencewire.storage.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The file of acknowledgements, and how copies are counted. */
class CopyFileTest {
  private static final Path SAMPLE = Path.of("src/test/resources/released/files/copies.state");
  private static final LogId LOG = new LogId(peer(1), 7);

  private static PeerId peer(int number) {
    byte[] bytes = new byte[PeerId.SIZE];
    Arrays.fill(bytes, (byte) number);
    return PeerId.of(bytes);
  }

  private static OwnLogCopies sample() {
    OwnLogCopies log = new OwnLogCopies(LOG, "orders");
    log.lastBatch = 5;
    log.abandoned.add(1, 2);
    log.tracked.add(3, 20);
    List<LogRange> fsynced = List.of(new LogRange(LOG, 3, 8), new LogRange(LOG, 11, 12));
    Answers.take(
        log, peer(2), -9, new LogAck(true, false, List.of(new LogRange(LOG, 3, 15)), fsynced));
    Answers.take(
            log,
            peer(3),
            4,
            new LogAck(false, false, List.of(), List.of(new LogRange(LOG, 19, 99))))
        .wasNamed = true;
    return log;
  }

  @Test
  void theFirstFormatIsRead() throws IOException, WireException {
    byte[] file = Files.readAllBytes(SAMPLE);
    OwnLogCopies log = decode(file).get(0);
    assertThat(CopyPolicy.uncopied(log).all()).isEqualTo(Map.of(9L, 10L, 13L, 18L));
    RangeSet unreceived = log.tracked.copy();
    log.copies.values().forEach(one -> unreceived.removeAll(one.received));
    assertThat(unreceived.all()).isEqualTo(Map.of(16L, 20L));
    for (OwnLogCopies one : List.of(log, sample())) {
      assertThat(Answers.encode(List.of(one)))
          .startsWith(Arrays.copyOf(file, file.length - Integer.BYTES));
    }
  }

  @Test
  void aDamagedOrTruncatedFileIsRefused() {
    byte[] file = Answers.encode(List.of(sample()));
    for (int at = 0; at < file.length; at++) {
      byte[] damaged = file.clone();
      damaged[at] ^= 1;
      byte[] truncated = Arrays.copyOf(file, at);
      assertThatThrownBy(() -> decode(damaged)).isInstanceOf(WireException.class);
      assertThatThrownBy(() -> decode(truncated)).isInstanceOf(WireException.class);
    }
  }

  @Test
  void aPeerCannotAcknowledgeWhatIsPublishedLater() {
    OwnLogCopies log = sample();
    log.tracked.add(21, 30);
    assertThat(CopyPolicy.uncopied(log).has(21)).isTrue();
  }

  @Test
  void copiesAreCountedForEachMessage() {
    for (long seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      List<RangeSet> sets =
          Stream.generate(RangeSet::new).limit(random.nextInt(6)).toList();
      sets.forEach(set -> random.longs(20, 1, 30).forEach(set::add));
      int copies = 1 + random.nextInt(4);
      RangeSet enough = CopyPolicy.inAtLeast(copies, sets);
      for (long message = 0; message <= 30; message++) {
        long number = message;
        assertThat(enough.has(number))
            .as("seed %d, message %d", seed, number)
            .isEqualTo(sets.stream().filter(set -> set.has(number)).count() >= copies);
      }
    }
  }

  @Test
  void aRoleFollowsAllThatOlderReleasesRead() throws IOException, WireException {
    OwnLogCopies named = sample();
    named.named = new NamedReplicas(new HubRole("hub"));

    assertThat(decode(Answers.encode(List.of(sample(), named))))
        .extracting(log -> log.named)
        .containsExactly(NamedReplicas.NONE, named.named);
    byte[] plain = Files.readAllBytes(SAMPLE);
    assertThat(Answers.encode(List.of(named)))
        .startsWith(Arrays.copyOf(plain, plain.length - Integer.BYTES));
  }

  private static List<OwnLogCopies> decode(byte[] file) throws WireException {
    return CopyFile.decode(file, role -> new NamedReplicas(new HubRole(role))).logs.stream()
        .toList();
  }

  @Test
  void aHubThatGetsTheGroupFreesOnlyWhatItStillHas() throws WireException {
    OwnLogCopies before = new OwnLogCopies(LOG, "orders");
    before.protection = CopyPolicy.Protection.OUTBOX;
    before.tracked.add(1, 20);
    List<LogRange> all = List.of(new LogRange(LOG, 1, 20));
    Answers.takeFromHub(before, peer(2), new LogAck(false, false, all, all));

    OwnLogCopies log = decode(Answers.encode(List.of(before))).get(0);
    List<LogRange> rest = List.of(new LogRange(LOG, 11, 20));
    Answers.takeFromHub(log, peer(2), new LogAck(true, true, rest, rest));
    Answers.settle(log, peer(2));
    Answers.settle(log, peer(2));

    assertThat(CopyPolicy.backlog(log).all()).isEqualTo(Map.of(1L, 10L));
  }

  @Test
  void aCopyFromBeforeTheDeviceKnewTheHubsRoleEmptiesNoOutbox() {
    OwnLogCopies log = new OwnLogCopies(LOG, "orders");
    log.protection = CopyPolicy.Protection.OUTBOX;
    log.tracked.add(1, 20);
    List<LogRange> first = List.of(new LogRange(LOG, 1, 10));
    Answers.take(log, peer(2), 7, new LogAck(false, false, first, first));

    List<LogRange> rest = List.of(new LogRange(LOG, 11, 20));
    Answers.takeFromHub(log, peer(2), new LogAck(false, false, rest, rest));
    Answers.settle(log, peer(2), peer(3));

    assertThat(CopyPolicy.backlog(log).all()).isEqualTo(Map.of(1L, 20L));
  }

  @Test
  void aCopyThatHasCountedStillCountsWhenItsHubLosesTheGroup() {
    OwnLogCopies log = new OwnLogCopies(LOG, "orders");
    log.protection = CopyPolicy.Protection.OUTBOX;
    log.tracked.add(1, 20);
    List<LogRange> first = List.of(new LogRange(LOG, 1, 10));
    Answers.takeFromHub(log, peer(2), new LogAck(true, false, first, first));
    Answers.settle(log, peer(2));

    List<LogRange> all = List.of(new LogRange(LOG, 1, 20));
    Answers.takeFromHub(log, peer(2), new LogAck(false, false, all, all));

    assertThat(CopyPolicy.backlog(log).all()).isEqualTo(Map.of(11L, 20L));
  }

  @Test
  void hubsThatDontRetainATopicEmptyAnOutboxOnceAllHaveIt() {
    OwnLogCopies log = new OwnLogCopies(LOG, "orders");
    log.protection = CopyPolicy.Protection.OUTBOX;
    log.tracked.add(1, 20);
    List<LogRange> all = List.of(new LogRange(LOG, 1, 20));
    Answers.takeFromHub(log, peer(2), new LogAck(false, false, all, all));

    Answers.settle(log, peer(2), peer(3));
    assertThat(CopyPolicy.backlog(log).all()).isEqualTo(Map.of(1L, 20L));

    Answers.settle(log, peer(2));
    assertThat(CopyPolicy.backlog(log).isEmpty()).isTrue();
  }
}
