package io.fencewire.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.HubDrainMessage.DrainState;
import io.fencewire.bus.message.ReaderMessage.HubConfirmations;
import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HubDrainJudgeTest {
  private static final PeerId ONE = PeerId.parse("11".repeat(32));
  private static final PeerId TWO = PeerId.parse("22".repeat(32));
  private static final DrainState AT_ONE = store(Map.of(ONE, "", TWO, "it is absent"));
  private static final DrainState AT_TWO = store(Map.of(ONE, "it lacks 3 messages", TWO, ""));
  private static final DrainState NO_DIRECTORY =
      new DrainState(false, "no directory", Map.of(), List.of());

  private static DrainState store(Map<PeerId, String> missing) {
    return new DrainState(true, "", missing, List.of());
  }

  private static HubDrainStatus status(Map<String, HubConfirmations> groups, DrainState... stores) {
    return new HubDrainJudge(List.of(stores), List.of()).status(groups, List.of());
  }

  private static HubConfirmations confirmedBy(PeerId hub) {
    return new HubConfirmations(Map.of(hub, "", hub.equals(ONE) ? TWO : ONE, "not yet"));
  }

  @Test
  void oneHubWithEverythingSufficesThoughAThirdIsAbsent() {
    HubDrainStatus status = status(Map.of("billing", confirmedBy(ONE)), AT_ONE, AT_ONE);

    assertThat(status.isDrained()).isTrue();
    assertThat(status.missing().get(ONE)).isEmpty();
    assertThat(status.missing().get(TWO))
        .containsExactly("it is absent", "group 'billing': not yet");
  }

  @Test
  void allStoresNeedTheSameHub() {
    HubDrainStatus status = status(Map.of(), AT_ONE, AT_TWO);

    assertThat(status.isDrained()).isFalse();
    assertThat(status.describe())
        .contains("hub " + ONE.brief() + ": it lacks 3 messages", "it is absent");
  }

  @Test
  void aHubThatOneStoreDoesNotNameIsUnknown() {
    HubDrainStatus status = status(Map.of(), AT_ONE, store(Map.of()));

    assertThat(status.isDrained()).isFalse();
    assertThat(status.missing().get(ONE)).containsExactly("it is unknown which messages it has");
  }

  @Test
  void aHubWithoutAnotherIsNotDrained() {
    HubDrainStatus status = status(Map.of(), store(Map.of()));

    assertThat(status.isDrained()).isFalse();
    assertThat(status.problems()).containsExactly("no other hub is known");
  }

  @Test
  void groupsMayBeAtDifferentHubsOnlyIfEachHasTheMessages() {
    Map<String, HubConfirmations> groups =
        Map.of("billing", confirmedBy(ONE), "shipping", confirmedBy(TWO));

    assertThat(status(groups, store(Map.of(ONE, "", TWO, ""))).isDrained()).isTrue();
    assertThat(status(groups, AT_ONE).isDrained()).isFalse();
  }

  @Test
  void aGroupIsNotCoveredByAHubThatIsNotAmongItsHubs() {
    HubDrainStatus status =
        status(Map.of("billing", new HubConfirmations(Map.of(TWO, ""))), AT_ONE);

    assertThat(status.isDrained()).isFalse();
    assertThat(status.missing().get(ONE))
        .containsExactly("group 'billing': it is not among the group's hubs");
  }

  @Test
  void aGroupWithoutAnotherHubOrWithoutAnAnswerIsMissing() {
    HubDrainStatus alone = status(Map.of("billing", new HubConfirmations(Map.of())), AT_ONE);
    HubDrainStatus unknown = new HubDrainJudge(List.of(AT_ONE), List.of())
        .status(Map.of(), List.of("billing is unknown"));

    assertThat(List.of(alone, unknown)).noneMatch(HubDrainStatus::isDrained);
    assertThat(alone.problems()).containsExactly("group 'billing' has no other hub");
    assertThat(unknown.problems()).containsExactly("billing is unknown");
  }

  @Test
  void aJvmThatDoesNotAnswerIsNeverSuccess() {
    HubDrainStatus status =
        new HubDrainJudge(List.of(AT_ONE), List.of("timeout")).status(Map.of(), List.of());

    assertThat(status.isDraining()).isTrue();
    assertThat(status.isDrained()).isFalse();
    assertThat(status.stores()).isEqualTo(2);
    assertThat(status.describe()).contains("did not answer: timeout");
  }

  @Test
  void aRefusalCountsOnlyIfNoJvmHasAStore() {
    assertThat(status(Map.of(), NO_DIRECTORY, AT_ONE).isDrained()).isTrue();
    assertThat(new HubDrainJudge(List.of(NO_DIRECTORY, AT_ONE), List.of()).obstacle())
        .isNull();
    assertThat(new HubDrainJudge(List.of(NO_DIRECTORY), List.of()).obstacle())
        .isEqualTo("no directory");
    assertThat(status(Map.of(), NO_DIRECTORY).isDrained()).isFalse();
  }

  @Test
  void oneStoreThatIsNotDrainingEndsTheDrain() {
    HubDrainStatus status =
        status(Map.of(), AT_ONE, new DrainState(false, "", Map.of(ONE, ""), List.of()));

    assertThat(status.isDraining()).isFalse();
    assertThat(status.isDrained()).isFalse();
  }
}
