package io.fencewire.server.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.Failure;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StreamCredit;
import io.fencewire.protocol.wire.StreamData;
import io.fencewire.protocol.wire.StreamOpen;
import io.fencewire.protocol.wire.StreamReset;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The streams of one connection that we have dialled: ours have odd numbers. */
class ConnectionStreamsTest {
  private static final int PIECE = StreamData.BODY_MAX;
  private static final Bytes BODY = Bytes.wrap(new byte[PIECE]);

  private final ConnectionStreams streams = new ConnectionStreams(true, 64);

  @Test
  void tenStreamsShareEveryWriteInTurn() throws WireException {
    List<Long> ours = Stream.generate(() -> streams.open("files", 0)).limit(10).toList();
    for (long id : ours) {
      streams.received(new StreamCredit(id, 0, 8 * PIECE));
      for (int i = 0; i < 8; i++) {
        streams.write(new StreamData(id, false, BODY));
      }
    }
    written(0);

    for (int turn = 0; turn < 4; turn++) {
      assertThat(IntStream.range(0, 2).boxed().flatMap(write -> written(5 * PIECE).stream()))
          .extracting(message -> ((StreamData) message).id())
          .containsExactlyElementsOf(ours);
    }
  }

  @Test
  void whatIsNoDataGoesFirst() throws WireException {
    long id = streams.open("files", 0);
    streams.received(new StreamCredit(id, 0, PIECE));
    streams.write(new StreamData(id, false, BODY));
    streams.write(new StreamCredit(id, 0, 5));

    assertThat(written(PIECE))
        .containsExactly(
            new StreamOpen(id, "files"),
            new StreamCredit(id, 0, 5),
            new StreamData(id, false, BODY));
  }

  @Test
  void creditThatAllowsNothingNewIsNotCovered() throws WireException {
    long id = streams.open("files", 0);
    assertThat(take(new StreamCredit(id, 0, 8 * PIECE))).isTrue();
    assertThat(take(new StreamCredit(id, 0, 8 * PIECE))).isFalse();

    streams.write(new StreamData(id, false, BODY));
    written(PIECE);
    assertThat(take(new StreamCredit(id, PIECE, 8 * PIECE))).isTrue();
    streams.write(new StreamData(id, true, Bytes.EMPTY));
    written(PIECE);
    assertThat(take(new StreamCredit(id, PIECE + 1, 8 * PIECE))).as("the end").isTrue();
    assertThat(take(new StreamCredit(id, PIECE + 1, 8 * PIECE))).isFalse();
  }

  @Test
  void emptyDataAndWhatIsForNoStreamIsNotCovered() throws WireException {
    streams.opened(new StreamOpen(2, "files"));
    streams.accept(2, 7, PIECE);

    assertThat(take(new StreamData(2, false, BODY))).isTrue();
    assertThat(take(new StreamData(2, false, Bytes.EMPTY))).isFalse();
    assertThat(take(new StreamData(4, false, BODY))).isFalse();
    assertThat(take(new StreamReset(4, Failure.REFUSED, 0))).isFalse();
    assertThat(take(new StreamReset(2, Failure.REFUSED, 0))).isTrue();
  }

  /** The control messages, and then about so many bytes of data. */
  private List<WireMessage> written(int bytes) {
    List<WireMessage> all = new ArrayList<>(streams.takeControl());
    for (int left = bytes; left > 0 && streams.hasData(); ) {
      StreamData next = Objects.requireNonNull(streams.takeData(StreamData.BODY_MAX));
      all.add(next);
      left -= Math.max(1, next.body().size());
    }
    return all;
  }

  private boolean take(WireMessage message) throws WireException {
    boolean covered = streams.isCovered(message);
    streams.received(message);
    return covered;
  }

  @Test
  void moreThanThereIsRoomForIsAViolation() throws WireException {
    streams.opened(new StreamOpen(2, "files"));
    streams.accept(2, 7, PIECE);

    assertThat(streams.received(new StreamData(2, false, BODY))).isEqualTo(7);
    assertThatThrownBy(() -> streams.received(new StreamData(2, false, Bytes.wrap(new byte[1]))))
        .isInstanceOf(WireException.class)
        .hasMessage("received 16370 bytes of a stream; the window allows at most 16369");
  }

  /** Else a peer that never reads could have all of a file put into our memory. */
  @Test
  void nobodyHasTakenWhatHasNotLeft() throws WireException {
    long id = streams.open("files", 0);
    streams.received(new StreamCredit(id, 0, 2 * PIECE));
    streams.write(new StreamData(id, false, BODY));
    streams.write(new StreamData(id, false, BODY));
    written(PIECE);

    assertThat(streams.received(new StreamCredit(id, PIECE, 2 * PIECE))).isZero();
    assertThatThrownBy(() -> streams.received(new StreamCredit(id, PIECE + 1, 2 * PIECE)))
        .hasMessage("the peer acknowledged 16370 bytes of a stream; only 16369 were sent");
  }

  @Test
  void aStreamThatNobodyHasTakenYetCanOnlyBeReset() throws WireException {
    streams.opened(new StreamOpen(2, "files"));

    for (WireMessage early :
        List.of(new StreamData(2, true, Bytes.EMPTY), new StreamCredit(2, 0, PIECE))) {
      assertThatThrownBy(() -> streams.received(early))
          .hasMessageEndingWith("before the stream was accepted; only a reset is allowed");
    }
    streams.received(new StreamReset(2, Failure.REFUSED, 0));
    assertThat(streams.open()).isZero();
  }

  /**
   * Each offer costs an application a look. A peer that takes its offer back at once pays for it.
   */
  @Test
  void theResetOfAStreamThatNobodyHasTakenYetIsNotCovered() throws WireException {
    streams.opened(new StreamOpen(2, "files"));

    assertThat(take(new StreamReset(2, Failure.REFUSED, 0))).isFalse();
  }

  @Test
  void behindTheLastNothingMayCome() throws WireException {
    streams.opened(new StreamOpen(2, "files"));
    streams.accept(2, 7, PIECE);
    streams.received(new StreamData(2, true, Bytes.EMPTY));

    assertThatThrownBy(() -> streams.received(new StreamData(2, true, Bytes.EMPTY)))
        .hasMessage("received stream data after the end of the stream");
  }

  @Test
  void aPeerOpensStreamsOfItsOwnInOrderAndEightAtATime() throws WireException {
    for (long id : List.of(1L, 0L)) {
      assertThatThrownBy(() -> streams.opened(new StreamOpen(id, "files")))
          .hasMessageContaining("expected the peer's next stream id");
    }
    for (long id = 2; id <= 16; id += 2) {
      assertThat(streams.opened(new StreamOpen(id, "files"))).isTrue();
    }
    assertThat(streams.opened(new StreamOpen(18, "files"))).isFalse();
    assertThat(written(0)).containsExactly(new StreamReset(18, Failure.BUSY, 0));
  }

  @Test
  void whoOpensAndNeverReadsIsNotAnsweredForEver() throws WireException {
    for (long id = 2;
        id <= 2 * (ConnectionStreams.OPENED_MAX + ConnectionStreams.WORDS_MAX);
        id += 2) {
      streams.opened(new StreamOpen(id, "files"));
    }
    assertThatThrownBy(() -> streams.opened(new StreamOpen(1_000_000, "files")))
        .hasMessageContaining("the peer has not read the refusals");
  }

  @Test
  void aStreamIsForgottenWhenBothEndsHaveTakenEverything() throws WireException {
    long id = streams.open("files", 7);
    streams.received(new StreamCredit(id, 0, PIECE));
    streams.write(new StreamCredit(id, 0, PIECE));
    streams.write(new StreamData(id, true, BODY));
    streams.received(new StreamData(id, true, BODY));
    written(PIECE);
    streams.received(new StreamCredit(id, PIECE, PIECE));
    streams.write(new StreamCredit(id, PIECE + 1, PIECE));
    assertThat(streams.open()).as("the peer has not taken the end").isEqualTo(1);

    streams.received(new StreamCredit(id, PIECE + 1, PIECE));

    assertThat(streams.open()).isZero();
    WireMessage late = new StreamData(id, false, BODY);
    assertThat(streams.received(late)).as("for nobody").isNull();
  }

  @Test
  void withTheConnectionAllStreamsEndAndNothingWaits() throws WireException {
    long id = streams.open("files", 7);
    streams.received(new StreamCredit(id, 0, PIECE));
    streams.write(new StreamData(id, false, BODY));

    assertThat(streams.end()).containsExactly(7L);
    assertThat(streams.hasData()).isFalse();
    assertThat(streams.waitingBytes()).isZero();
  }

  /** The peer may end its direction at once; the answer to that would come too early for us. */
  @Test
  void whatATakerSaysLeavesWhenItIsKnownThatHeHasTakenTheStream() throws WireException {
    StreamData end = new StreamData(2, true, Bytes.EMPTY);
    streams.opened(new StreamOpen(2, "files"));
    streams.write(end);
    assertThat(written(PIECE)).isEmpty();

    streams.accept(2, 7, PIECE);

    assertThat(written(PIECE)).containsExactly(new StreamCredit(2, 0, PIECE), end);
  }

  /** Else a peer that stands still for a second would find a thousand of them, and a violation. */
  @Test
  void noMoreStreamsAreOpenedThanThePeerHasAnswered() throws WireException {
    long first = streams.open("files", 0);
    while (streams.mayOpen()) {
      streams.open("files", 0);
    }
    assertThat(streams.open()).isEqualTo(ConnectionStreams.OPENING_MAX);

    streams.received(new StreamReset(first, Failure.BUSY, 0));
    assertThat(streams.mayOpen()).isTrue();
    long next = streams.open("files", 0);
    assertThat(streams.mayOpen()).isFalse();
    streams.received(new StreamCredit(next, 0, PIECE));
    assertThat(streams.mayOpen()).isTrue();
  }
}
