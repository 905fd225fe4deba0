package io.fencewire.storage.copy;

import static io.fencewire.storage.replica.Fakes.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.AckDetails;
import io.fencewire.bus.message.SyncMessage.ContentProgress;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.copy.CopyPolicy.Evidence;
import io.fencewire.storage.copy.CopyPolicy.Protection;
import io.fencewire.storage.copy.CopyPolicy.Purpose;
import io.fencewire.storage.copy.CopyPolicy.Standing;
import io.fencewire.storage.copy.StoreCopy.Route;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyPolicyTest {
  private static final LogId LOG = new LogId(peer(1), 7);
  private static final PeerId FIRST = peer(2);
  private static final PeerId SECOND = peer(3);
  private static final Set<PeerId> HUBS = Set.of(FIRST, SECOND);

  private final OwnLogCopies log = new OwnLogCopies(LOG, "orders");

  CopyPolicyTest() {
    log.protection = Protection.OUTBOX;
    log.tracked.add(1, 10);
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      # route,        keeps the topic, does not
      OTHER,          REPLICA,         NEIGHBOUR
      GATEWAY,        GATEWAY,         NEIGHBOUR
      MEMBER_UPLINK,  HUB,             NEIGHBOUR
      TRUSTED_UPLINK, HUB,             TRUSTED_HUB
      HUB_ROLE,       HUB,             HUB_WITHOUT_GROUP
      """)
  void eachRouteHasItsStanding(Route route, Standing keeping, Standing notKeeping) {
    StoreCopy copy = new StoreCopy(1);
    copy.route = route;
    assertThat(CopyPolicy.standing(copy)).isEqualTo(notKeeping);
    copy.keepsTopic = true;
    assertThat(CopyPolicy.standing(copy)).isEqualTo(keeping);
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      # standing,        protection, publish, flush,   close,    deletion
      NEIGHBOUR,         NONE,       NEVER,   NEVER,   RECEIVED, NEVER
      NEIGHBOUR,         RULE,       NEVER,   NEVER,   RECEIVED, NEVER
      NEIGHBOUR,         OUTBOX,     NEVER,   NEVER,   RECEIVED, NEVER
      GATEWAY,           NONE,       FSYNCED, FSYNCED, FSYNCED,  FSYNCED
      GATEWAY,           RULE,       NEVER,   NEVER,   RECEIVED, NEVER
      GATEWAY,           OUTBOX,     NEVER,   NEVER,   RECEIVED, NEVER
      REPLICA,           NONE,       FSYNCED, FSYNCED, FSYNCED,  FSYNCED
      REPLICA,           RULE,       FSYNCED, FSYNCED, FSYNCED,  FSYNCED
      REPLICA,           OUTBOX,     NEVER,   NEVER,   RECEIVED, NEVER
      TRUSTED_HUB,       NONE,       NEVER,   NEVER,   RECEIVED, NEVER
      TRUSTED_HUB,       RULE,       NEVER,   NEVER,   RECEIVED, NEVER
      TRUSTED_HUB,       OUTBOX,     FSYNCED, FSYNCED, FSYNCED,  FSYNCED
      HUB_WITHOUT_GROUP, NONE,       NEVER,   NEVER,   RECEIVED, NEVER
      HUB_WITHOUT_GROUP, RULE,       NEVER,   NEVER,   RECEIVED, NEVER
      HUB_WITHOUT_GROUP, OUTBOX,     FSYNCED, NEVER,   FSYNCED,  NEVER
      HUB,               NONE,       FSYNCED, FSYNCED, FSYNCED,  FSYNCED
      HUB,               RULE,       FSYNCED, FSYNCED, FSYNCED,  FSYNCED
      HUB,               OUTBOX,     FSYNCED, KEPT,    FSYNCED,  KEPT
      """)
  void eachCellOfTheTableHasItsEvidence(
      Standing standing,
      Protection protection,
      Evidence publish,
      Evidence flush,
      Evidence close,
      Evidence deletion) {
    assertThat(Stream.of(Purpose.values())
            .map(purpose -> CopyPolicy.evidence(standing, protection, purpose)))
        .containsExactly(publish, flush, close, deletion);
  }

  private StoreCopy stores(PeerId hub, long last, long lastContent) {
    List<LogRange> messages = List.of(new LogRange(LOG, 1, last));
    List<LogRange> content =
        lastContent == 0 ? List.of() : List.of(new LogRange(LOG, 1, lastContent));
    return Answers.takeFromHub(
        log,
        hub,
        new LogAck(true, false, messages, messages)
            .with(new AckDetails(
                content, List.of(), List.of(), List.of(), List.of(), false, ContentProgress.NONE)));
  }

  private Map<Long, Long> kept(Predicate<PeerId> isOut) {
    CopyPolicy.settle(log, HUBS, 0, 2, isOut);
    return CopyPolicy.backlog(log).all();
  }

  @Test
  void anOutboxWaitsForTheSecondHubUntilThatIsOut() {
    stores(FIRST, 8, 0);
    assertThat(kept(hub -> false)).isEqualTo(Map.of(1L, 10L));
    stores(SECOND, 3, 0);
    assertThat(kept(hub -> false)).isEqualTo(Map.of(4L, 10L));
    assertThat(kept(SECOND::equals)).isEqualTo(Map.of(9L, 10L));
    assertThat(kept(hub -> false)).as("what was released stays so").isEqualTo(Map.of(9L, 10L));
  }

  @Test
  void oneCopySufficesForWhatTheSecondHubHasDeclined() {
    stores(FIRST, 10, 0);
    stores(SECOND, 2, 0).declined.add(3, 5);
    assertThat(kept(hub -> false)).isEqualTo(Map.of(6L, 10L));
  }

  @Test
  void whatOneHubHasDeclinedStaysUntilTheOtherHasDeclinedItToo() {
    StoreCopy first = stores(FIRST, 2, 0);
    StoreCopy second = stores(SECOND, 2, 0);
    first.declined.add(3, 5);
    assertThat(kept(hub -> false)).isEqualTo(Map.of(3L, 10L));
    assertThat(CopyPolicy.awaitsOtherHub(log)).isTrue();

    second.declined.add(3, 5);
    assertThat(kept(hub -> false)).isEqualTo(Map.of(6L, 10L));
    assertThat(CopyPolicy.awaitsOtherHub(log)).isFalse();
  }

  @Test
  void whatIsHandledNeedsOneCopyButNoSecond() {
    stores(FIRST, 4, 0);
    log.handled.add(1, 7);
    assertThat(kept(hub -> false)).isEqualTo(Map.of(5L, 10L));
  }

  @Test
  void aHubWithoutTheGroupIsAwaitedAgainAfterTheHubsHaveChanged() {
    List<LogRange> some = List.of(new LogRange(LOG, 1, 2));
    StoreCopy second = Answers.takeFromHub(log, SECOND, new LogAck(false, false, some, some));
    stores(FIRST, 10, 0);

    assertThat(CopyPolicy.settle(log, HUBS, second.answeredAt + 1, 2, hub -> false))
        .containsExactly(SECOND);
    assertThat(CopyPolicy.settle(log, HUBS, second.answeredAt, 2, hub -> false)).isEmpty();
  }

  @Test
  void aHubWithoutTheGroupIsNeverTheOnlyCopy() {
    List<LogRange> all = List.of(new LogRange(LOG, 1, 10));
    Answers.takeFromHub(log, FIRST, new LogAck(false, false, all, all));
    assertThat(kept(hub -> true)).isEqualTo(Map.of(1L, 10L));
  }

  @Test
  void aFileHasACopyOnlyWithItsContent() {
    log.files.add(4, 6);
    stores(FIRST, 10, 5);
    stores(SECOND, 10, 4);
    assertThat(kept(hub -> false)).isEqualTo(Map.of(5L, 6L));
    assertThat(CopyPolicy.uncopied(log).all()).isEqualTo(Map.of(6L, 6L));
  }

  @Test
  void whatIsHandledSatisfiesAFlushButNoPublish() {
    stores(FIRST, 2, 0);
    log.handled.add(1, 7);
    assertThat(CopyPolicy.satisfied(
                log, new Quorum(2, 2, NamedReplicas.NONE, false, Purpose.FLUSH), 2, false)
            .all())
        .isEqualTo(Map.of(1L, 7L));
    assertThat(CopyPolicy.satisfied(
                log, new Quorum(2, 2, NamedReplicas.NONE, false, Purpose.PUBLISH), 2, false)
            .all())
        .isEmpty();
  }

  @Test
  void theFactsOfFilesSurviveARestart() throws WireException {
    log.files.add(4, 6);
    log.handled.add(1, 2);
    stores(FIRST, 10, 5);
    stores(SECOND, 10, 4);
    Map<Long, Long> before = kept(hub -> false);

    OwnLogCopies saved = CopyFile.decode(Answers.encode(List.of(log)), role -> NamedReplicas.NONE)
        .logs
        .iterator()
        .next();

    assertThat(CopyPolicy.backlog(saved).all()).isEqualTo(before);
    assertThat(CopyPolicy.uncopied(saved).all()).isEqualTo(Map.of(6L, 6L));
    assertThat(saved.handled.all()).isEqualTo(Map.of(1L, 2L));
  }

  @Test
  void anOutboxAsksOnlyHubsAndGatewaysForAFilesContent() {
    for (Route route : Route.values()) {
      assertThat(CopyPolicy.mayUseContent(route, Protection.OUTBOX))
          .as("%s", route)
          .isEqualTo(route != Route.OTHER);
      assertThat(CopyPolicy.mayUseContent(route, Protection.RULE))
          .as("%s", route)
          .isTrue();
      assertThat(CopyPolicy.mayUseContent(route, Protection.NONE))
          .as("%s", route)
          .isTrue();
    }
  }
}
