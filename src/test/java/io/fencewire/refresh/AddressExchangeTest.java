package io.fencewire.refresh;

import static io.fencewire.refresh.Stage.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.Holding;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressExchangeTest {
  private final Stage stage = new Stage(Stage.options(3), 1);
  private final AddressExchange exchange = stage.refresh.exchange();

  @Test
  void aPeerThatAsksIsToldOfTheOthersAndNotOfItself() {
    ConnectionToken asker = stage.live(1);
    stage.live(2);
    stage.live(3);
    assertThat(answer(asker)).containsExactlyInAnyOrder(address(2), address(3));
    assertThat(exchange.counters()).containsEntry("answers", 1L);
  }

  @Test
  void whatWasOnlyToldIsNotToldOn() {
    ConnectionToken asker = stage.live(1);
    stage.know(50);
    assertThat(answer(asker)).isEmpty();
  }

  @Test
  void aPeerWeLostLatelyIsStillToldOf() {
    ConnectionToken asker = stage.live(1);
    ConnectionToken lost = stage.live(2);
    stage.tick();
    stage.gone(lost);
    stage.tickAfter(60);
    assertThat(answer(asker)).containsExactly(address(2));
  }

  @Test
  void anAnswerHasAtMost255AddressesEachAsLikelyAsAnyOther() {
    ConnectionToken asker = stage.live(1);
    for (int i = 2; i <= 290; i++) {
      stage.live(i);
    }
    List<ListenAddress> answer = answer(asker);
    assertThat(answer).hasSize(AddressExchange.ANSWER_MAX).doesNotHaveDuplicates();
    assertThat(answer(asker)).isNotEqualTo(answer);
  }

  @Test
  void aPeerWithoutAListenerIsNotToldOf() {
    ConnectionToken asker = stage.live(1);
    stage.live(Stage.NO_LISTENER);
    assertThat(answer(asker)).isEmpty();
  }

  @Test
  void whoAsksBeforeItIsInThePictureIsAnsweredAsSoonAsItIs() {
    stage.live(2);
    stage.tick();
    ConnectionToken newcomer = stage.live(1);
    exchange.peerAsked(newcomer, stage.now);
    stage.held.remove(1);
    assertThat(stage.tickAfter(1).answers()).isEmpty();
    stage.held.add(new Holding(
        Stage.connection(newcomer.sequence(), 1), ConnectionState.LIVE, Lease.NONE, false));
    assertThat(stage.tickAfter(1).answers())
        .containsExactly(new PeerSelector.Answer(newcomer, List.of(address(2))));
    assertThat(stage.tickAfter(1).answers()).as("once").isEmpty();
  }

  @Test
  void whoIsGoneBeforeItsAnswerGetsNone() {
    exchange.peerAsked(Stage.connection(99, 9).token(), stage.now);
    assertThat(stage.tickAfter(6).answers()).isEmpty();
    assertThat(exchange.counters()).containsEntry("unanswered", 1L);
  }

  /** A private address is told to those who could reach it, and believed of those alone. */
  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, 10.9.9.9, true",
    "10.0.0.1, 192.168.1.1, false",
    "10.0.0.1, 8.8.8.8, true",
    "10.0.0.1, 127.0.0.1, false",
    "9.9.9.9, 8.8.8.8, true",
    "9.9.9.9, 10.0.0.5, false",
    "9.9.9.9, fd00::5, false",
    "fd00::1, fd00::5, true",
    "169.254.0.1, 169.254.7.7, true",
    "9.9.9.9, 169.254.7.7, false",
    "127.0.0.1, 10.0.0.5, true",
    "127.0.0.1, 127.0.0.2, true",
    "9.9.9.9, 203.0.113.9, false",
  })
  void anAddressGoesToAndComesFromThoseWhoCanReachIt(String peer, String told, boolean reaches) {
    ListenAddress address = new ListenAddress(told, 4130);
    ConnectionToken token = stage.at(1, new ListenAddress(peer, 4131), Direction.OUTBOUND);
    stage.tick();
    exchange.peerTold(token, List.of(address), stage.now);
    assertThat(stage.refresh.book().size()).isEqualTo(reaches ? 2 : 1);

    stage.at(2, address, Direction.OUTBOUND);
    assertThat(answer(token).contains(address)).isEqualTo(reaches);
  }

  @Test
  void whoDialsUsFromThisMachineMayBeAProxyAndKnowsNoPrivateNetwork() {
    ConnectionToken proxy = stage.at(1, address(1), Direction.INBOUND);
    stage.tick();
    exchange.peerTold(
        proxy,
        List.of(ListenAddress.parse("10.0.0.5:22"), ListenAddress.parse("8.8.8.8:4130")),
        stage.now);
    assertThat(exchange.counters()).containsEntry("addresses_refused", 1L);
    assertThat(stage.refresh.book().size()).isEqualTo(2);
  }

  @Test
  void onePeerCanFillNoMoreThanThePlacesOfItsGroup() {
    ConnectionToken teller = stage.live(1);
    stage.tick();
    List<ListenAddress> many = new ArrayList<>();
    for (int i = 1; i <= 255; i++) {
      many.add(new ListenAddress("9.9.9.9", i));
    }
    exchange.peerTold(teller, many, stage.now);
    assertThat(stage.refresh.book().size()).isEqualTo(1 + AddressBook.TOLD_GROUP_MAX);
    assertThat(exchange.counters())
        .containsEntry("addresses_refused", (long) (255 - AddressBook.TOLD_GROUP_MAX));
  }

  @Test
  void whatTheRulesForbidIsNotTakenIn() {
    ConnectionToken teller = stage.live(1);
    stage.tick();
    int before = stage.refresh.book().size();
    exchange.peerTold(
        teller,
        List.of(Stage.SELF, ListenAddress.parse("9.9.9.9:0"), ListenAddress.parse("224.0.0.1:5")),
        stage.now);
    assertThat(stage.refresh.book().size()).isEqualTo(before);
    assertThat(exchange.counters()).containsEntry("addresses_refused", 3L);
  }

  @Test
  void nothingIsTakenInFromAConnectionNobodyKnows() {
    stage.tick();
    exchange.peerTold(Stage.connection(99, 9).token(), List.of(address(5)), stage.now);
    assertThat(stage.refresh.book().size()).isZero();
    assertThat(exchange.counters()).containsEntry("addresses_refused", 1L);
  }

  private List<ListenAddress> answer(ConnectionToken asker) {
    exchange.peerAsked(asker, stage.now);
    List<PeerSelector.Answer> answers = stage.tick().answers();
    assertThat(answers).hasSize(1);
    return answers.get(0).addresses();
  }
}
