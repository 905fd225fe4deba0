package io.fencewire.app.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestLedgerTest {
  private static final boolean DENIED = true;
  private static final boolean EXCUSED = true;

  private final RequestLedger book = new RequestLedger();
  private final int number = book.ask();

  private void isGood() {
    assertThat(book.report().unexplained()).isZero();
    assertThat(book.report().untrue()).isZero();
  }

  private void isUntrue(String why) {
    assertThat(book.report().untrue()).isEqualTo(1);
    assertThat(book.report().told()).contains(why);
  }

  @Test
  void anAnswerIsCountedAndItsTimeToo() {
    book.seen(number);
    book.answered(number, true, 5_000_000);
    isGood();
    assertThat(book.report().answered()).isEqualTo(1);
    assertThat(book.report().p99Millis()).isBetween(4.9, 5.1);
  }

  @Test
  void itMayFailWhileConnectionsEnd() {
    book.failed(number, DENIED, EXCUSED, "NOT_CONNECTED");
    isGood();
    assertThat(book.report().failed()).isEqualTo(1);
  }

  @Test
  void inPeaceItMayNotFail() {
    book.failed(number, DENIED, !EXCUSED, "NOT_CONNECTED");
    assertThat(book.report().unexplained()).isEqualTo(1);
    assertThat(book.report().told()).isEqualTo("NOT_CONNECTED");
  }

  @Test
  void whatWasSeenMayBeCalledPerhapsProcessed() {
    book.seen(number);
    book.failed(number, !DENIED, EXCUSED, "PEER_GONE");
    isGood();
  }

  @Test
  void whatWasSeenMustNotBeCalledNotProcessed() {
    book.seen(number);
    book.failed(number, DENIED, EXCUSED, "NOT_SENT");
    isUntrue("NOT_SENT, and it was handled");
  }

  @Test
  void whatWasCalledNotProcessedMustNotBeSeenLater() {
    book.failed(number, DENIED, EXCUSED, "NOT_SENT");
    book.seen(number);
    isUntrue("after it had failed");
  }

  @Test
  void noRequestIsHandledTwiceOrAnsweredWrongly() {
    book.seen(number);
    book.seen(number);
    isUntrue("handled twice");
    book.answered(number, false, 1);
    assertThat(book.report().untrue()).isEqualTo(2);
  }
}
