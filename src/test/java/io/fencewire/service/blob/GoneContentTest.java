package io.fencewire.service.blob;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.blob.BlobReply.Refusal;
import io.fencewire.service.blob.BlobSource.Tier;
import io.fencewire.service.blob.PieceScheduler.PieceTransfer;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** When a fetch concludes that no node will ever give it a file. */
class GoneContentTest {
  private static final PeerId SELF = peer(1);
  private static final PeerId FIRST_HUB = peer(2);
  private static final PeerId SECOND_HUB = peer(3);
  private static final PeerId AUTHOR = peer(4);
  private static final PeerId OTHER = peer(5);
  private static final Set<PeerId> HUBS = Set.of(FIRST_HUB, SECOND_HUB);
  private static final BlobId ID = new BlobId("firmware", AUTHOR, 1_000, Bytes.wrap(new byte[32]));

  private final Map<PeerId, Tier> tiers = new LinkedHashMap<>();
  private final Map<PeerId, Answer> answers = new LinkedHashMap<>();
  private List<PeerId> namedByHubs = List.of();

  /** What a node does when it is asked for its status. */
  enum Answer {
    /** It says that it lacks the file. */
    DENIES,
    /** It says that it has evicted the whole file. */
    EVICTED,
    /** It has the file. */
    HAS,
    /** It has some pieces, but none that is missing. */
    HAS_PART,
    /** The request fails. */
    OFFLINE,
    /** The request is still open. */
    SILENT,
    /** Its policy lets it tell nothing. */
    FORBIDS,
    /** Its file service does not run. */
    STARTING,
    /** It is not among the sources. */
    ABSENT
  }

  private static PeerId peer(int seed) {
    return PeerId.of(Sha256.of(new byte[] {(byte) seed}));
  }

  private void source(PeerId peer, Tier tier, Answer answer) {
    if (answer != Answer.ABSENT) {
      tiers.put(peer, tier);
      answers.put(peer, answer);
    }
  }

  private void sources(Answer firstHub, Answer secondHub, Answer author) {
    source(FIRST_HUB, Tier.HUB, firstHub);
    source(SECOND_HUB, Tier.HUB, secondHub);
    source(AUTHOR, Tier.AUTHOR, author);
  }

  /** Runs a new fetch for 10 s, in which it reaches every tier. */
  private PieceScheduler fetchAt(PeerId node) {
    PieceScheduler scheduler = new PieceScheduler(node, ID);
    scheduler.setWanted(new BlobLayout(ID.size()).allPieces());
    scheduler.setSources(tiers, false);
    for (long now = 0; now <= 10_000; now += 1_000) {
      askSources(scheduler, now);
    }
    return scheduler;
  }

  private void askSources(PieceScheduler scheduler, long now) {
    Map<BlobSource, BlobRequest.AskStatus> asked = new LinkedHashMap<>();
    scheduler.schedule(
        new PieceScheduler.Port() {
          @Override
          public void askStatus(BlobSource source, BlobRequest.AskStatus request) {
            asked.put(source, request);
          }

          @Override
          public void read(PieceTransfer transfer, BlobRequest.Read request) {}
        },
        now);
    asked.forEach((source, request) -> {
      Answer answer = Objects.requireNonNull(answers.get(source.peer));
      if (answer == Answer.OFFLINE) {
        source.unanswered("no connection", false, now);
      } else if (answer != Answer.SILENT) {
        scheduler.replied(source, request, reply(answer, source.tier), now);
      }
    });
  }

  private BlobReply reply(Answer answer, Tier tier) {
    return switch (answer) {
      case HAS -> BlobReply.Status.complete();
      case HAS_PART ->
        new BlobReply.Status(BlobReply.Activity.PARTIAL, 0, BitSet.valueOf(new long[] {2}), "");
      case EVICTED -> new Refusal(Refusal.EVICTED);
      case FORBIDS -> new Refusal(Refusal.FORBIDDEN);
      case STARTING -> new Refusal(BlobSource.NO_SERVICE);
      default ->
        new Refusal("it does not have the file", tier == Tier.HUB ? namedByHubs : List.of());
    };
  }

  @ParameterizedTest
  @CsvSource({
    "EVICTED, OFFLINE,  true",
    "EVICTED, ABSENT,   true",
    "EVICTED, DENIES,   true",
    "EVICTED, HAS,      false",
    "EVICTED, SILENT,   false",
    "DENIES,  DENIES,   true",
    "DENIES,  EVICTED,  true",
    "DENIES,  OFFLINE,  false",
    "DENIES,  ABSENT,   false",
    "DENIES,  FORBIDS,  false",
    "DENIES,  STARTING, false"
  })
  void whatAllHubsDenyIsGoneIfOneHasEvictedItOrTheAuthorDeniesItToo(
      Answer secondHub, Answer author, boolean isGone) {
    sources(Answer.DENIES, secondHub, author);

    assertThat(fetchAt(SELF).isGone(HUBS, false)).isEqualTo(isGone);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"DENIES", "EVICTED"})
  void nothingIsGoneWhileOneHubHasNotDeniedIt(Answer secondHub) {
    sources(Answer.EVICTED, secondHub, Answer.DENIES);

    assertThat(fetchAt(SELF).isGone(HUBS, false)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "EVICTED, DENIES, true",
    "EVICTED, OFFLINE, true",
    "EVICTED, HAS_PART, false",
    "DENIES, EVICTED, false"
  })
  void aNeighbourCountsOnlyIfItHasSomething(Answer secondHub, Answer neighbour, boolean isGone) {
    sources(Answer.DENIES, secondHub, Answer.OFFLINE);
    source(OTHER, Tier.NEIGHBOUR, neighbour);

    assertThat(fetchAt(SELF).isGone(HUBS, false)).isEqualTo(isGone);
  }

  @ParameterizedTest
  @CsvSource({"DENIES, true", "OFFLINE, false", "ABSENT, false"})
  void aHolderThatAHubNamesMustDenyItToo(Answer holder, boolean isGone) {
    sources(Answer.DENIES, Answer.DENIES, Answer.DENIES);
    namedByHubs = List.of(OTHER, SELF);
    source(OTHER, Tier.SENDER, holder);

    assertThat(fetchAt(SELF).isGone(HUBS, false)).isEqualTo(isGone);
  }

  @ParameterizedTest
  @CsvSource({
    "DENIES, true, true",
    "DENIES, false, false",
    "OFFLINE, true, false",
    "ABSENT, true, false"
  })
  void aHubCountsItsOwnEvictionAndStillNeedsTheDenialOfTheOther(
      Answer otherHub, boolean isEvictedHere, boolean isGone) {
    sources(Answer.ABSENT, otherHub, Answer.OFFLINE);

    assertThat(fetchAt(FIRST_HUB).isGone(Set.of(SECOND_HUB), isEvictedHere)).isEqualTo(isGone);
  }

  @ParameterizedTest
  @CsvSource({"ABSENT, true", "DENIES, true", "OFFLINE, false"})
  void anAuthorThatFetchesItsOwnFileDeniesItUnlessAnotherJvmMayHaveIt(
      Answer otherJvm, boolean isGone) {
    sources(Answer.DENIES, Answer.DENIES, Answer.ABSENT);
    source(AUTHOR, Tier.NEIGHBOUR, otherJvm);

    assertThat(fetchAt(AUTHOR).isGone(HUBS, false)).isEqualTo(isGone);
  }

  @ParameterizedTest
  @CsvSource({"DENIES, DENIES, true", "OFFLINE, DENIES, false", "DENIES, OFFLINE, false"})
  void withoutHubsEachSourceMustDenyIt(Answer replica, Answer author, boolean isGone) {
    source(AUTHOR, Tier.AUTHOR, author);
    source(OTHER, Tier.REPLICA, replica);

    assertThat(fetchAt(SELF).isGone(Set.of(), false)).isEqualTo(isGone);
  }

  @Test
  void nothingIsGoneBeforeTheSourcesAreListed() {
    PieceScheduler scheduler = new PieceScheduler(FIRST_HUB, ID);
    assertThat(scheduler.isGone(Set.of(), true)).isFalse();

    scheduler.setSources(Map.of(), false);
    assertThat(scheduler.isGone(Set.of(), true)).isTrue();
  }
}
