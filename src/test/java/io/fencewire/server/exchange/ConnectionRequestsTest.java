package io.fencewire.server.exchange;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.ServerCommand.Ask;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.CloseNotice;
import io.fencewire.protocol.wire.DrainNotice;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.OpenRequestLimiter;
import io.fencewire.protocol.wire.Reply;
import io.fencewire.protocol.wire.Request;
import io.fencewire.server.exchange.ConnectionRequests.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The requests of one connection. */
class ConnectionRequestsTest {
  private static final PeerId PEER = PeerId.of(new byte[PeerId.SIZE]);

  private final ConnectionRequests requests = new ConnectionRequests();
  private final List<Answer> answers = new ArrayList<>();

  /** Writes one request at most. */
  private byte[] next(long now) {
    List<byte[]> frames = new ArrayList<>();
    requests.writeRequests(100, now, frame -> frames.isEmpty() && frames.add(frame));
    return frames.isEmpty() ? null : frames.get(0);
  }

  private byte[] ask(long until) {
    assertThat(ask(until, 0)).isTrue();
    return next(0);
  }

  private boolean ask(long until, int bytes) {
    Bytes body = Bytes.wrap(new byte[bytes]);
    return requests.ask(new Ask(PEER, "chess", 5, body, until), answers::add);
  }

  @Test
  @SuppressWarnings("ReferenceEquality") // only the same instance counts
  void whenTheConnectionEndsEachIsToldWhetherItHadLeft() {
    byte[] first = ask(1_000);
    byte[] second = ask(1_000);

    requests.end("SILENT", frame -> frame == second);

    assertThat(first).isNotEqualTo(second);
    assertThat(answers)
        .extracting(Answer::failure)
        .containsExactly(Failure.PEER_GONE, Failure.NOT_SENT);
    assertThat(requests.open()).isZero();
  }

  @Test
  void aDrainNoticeHandsBackWhatFollowsTheLastAcceptedRequest() {
    ask(1_000);
    ask(1_000);
    ask(1_000, 0);

    requests.peerDrains(DrainNotice.parse(DrainNotice.after(1)).orElseThrow());
    ask(1_000, 0);
    requests.end("SHUTDOWN", frame -> false);

    assertThat(answers)
        .extracting(Answer::failure)
        .containsExactly(Failure.BUSY, Failure.BUSY, Failure.BUSY, Failure.PEER_GONE);
    assertThat(DrainNotice.isAfter(2, 0xffffffffL)).isTrue();
  }

  @Test
  void aCallerThatIgnoresTheNoticeIsToldToPauseAndThenClosed() {
    ConnectionDrain drain = requests.drain();
    Request known = new Request(1, 5, 1_000, "chess", Bytes.EMPTY);
    drain.received(known, 0);
    requests.begin(known);
    requests.reply(new Reply(1, null, Bytes.EMPTY), false);
    drain.notified(0);
    Request other = new Request(2, 6, 1_000, "go", Bytes.EMPTY);
    drain.received(other, 10);

    assertThat(drain.handBack(known).failure()).isEqualTo(Failure.NO_HANDLER);
    assertThat(drain.handBack(other).failure()).isEqualTo(Failure.BUSY);
    drain.check(false, ConnectionDrain.QUIET_NANOS);
    assertThat(drain.mayClose()).isFalse();
    drain.check(false, ConnectionDrain.QUIET_NANOS + 10);
    assertThat(drain.mayClose()).isTrue();
  }

  @Test
  void anAnswerThatComesTwiceOrTooLateIsPassedOver() {
    ask(1_000);
    Reply reply = new Reply(1, null, Bytes.parse("6869"));
    requests.answered(reply);
    requests.answered(reply);
    ask(1_000);
    requests.wake(1_000, frame -> false);
    requests.answered(new Reply(2, null, Bytes.EMPTY));

    assertThat(answers).extracting(Answer::failure).containsExactly(null, Failure.TIMEOUT);
  }

  @Test
  void whatThePeerHasNoRoomForWaitsForAnAnswer() {
    for (int sent = 0; sent < ConnectionRequests.HANDLED_MAX; sent++) {
      assertThat(ask(1_000)).isNotNull();
    }
    assertThat(ask(1_000)).isNull();

    requests.answered(new Reply(1, null, Bytes.EMPTY));

    assertThat(next(0)).isNotNull();
    assertThat(next(0)).isNull();
  }

  @Test
  void eightLongRequestsAreOnTheirWayAtATime() {
    for (int asked = 0; asked < 10; asked++) {
      ask(1_000, 128 * 1024);
    }
    for (int sent = 0; sent < 8; sent++) {
      assertThat(next(0)).isNotNull();
    }
    assertThat(next(0)).isNull();

    requests.answered(new Reply(1, null, Bytes.EMPTY));

    assertThat(next(0)).isNotNull();
    assertThat(next(0)).isNull();
  }

  @Test
  void whatHasNeverLeftIsSurelyNotProcessed() {
    for (int sent = 0; sent < ConnectionRequests.HANDLED_MAX; sent++) {
      ask(3_000);
    }
    ask(1_000);
    ask(2_000);

    requests.wake(1_000, frame -> false);
    assertThat(answers).extracting(Answer::failure).containsExactly(Failure.BUSY);
    assertThat(requests.deadline()).hasValue(2_000);
    requests.end("SILENT", frame -> false);
    assertThat(answers.get(answers.size() - 1).failure()).isEqualTo(Failure.NOT_SENT);
  }

  @Test
  void aThousandAndTwentyFourAreOpenWithAPeerAtMost() {
    for (int asked = 0; asked < OpenRequestLimiter.LONE_MAX; asked++) {
      assertThat(ask(1_000, 0)).isTrue();
      next(0);
    }
    assertThat(ask(1_000, 0)).isFalse();
  }

  @Test
  void theNextDeadlineIsThatOfTheLeastPatient() {
    ask(3_000);
    ask(1_000);
    ask(2_000);
    assertThat(requests.deadline()).hasValue(1_000);
    requests.wake(1_500, frame -> false);
    assertThat(requests.deadline()).hasValue(2_000);
  }

  @Test
  void aPeerHasSixtyFourOpenAndAMebibyteOfThem() {
    for (int id = 0; id < ConnectionRequests.HANDLED_MAX; id++) {
      assertThat(requests.begin(request(id, 1))).isTrue();
    }
    assertThat(requests.begin(request(100, 1))).isFalse();
    for (int id = 0; id < ConnectionRequests.HANDLED_MAX; id++) {
      reply(id);
    }

    for (int id = 0; id < 8; id++) {
      assertThat(requests.begin(request(id, 128 * 1024))).isTrue();
    }
    assertThat(requests.begin(request(100, 1))).isFalse();
    reply(0);
    assertThat(requests.begin(request(100, 1))).isTrue();
  }

  private void reply(long id) {
    requests.reply(new Reply(id, null, Bytes.EMPTY), false);
    requests.writeReplies(reply -> true);
  }

  private static Request request(long id, int bytes) {
    return new Request(id, 0, 1, "chess", Bytes.wrap(new byte[bytes]));
  }

  @Test
  void anIdleCloseWithoutANoticeLeavesEverySentRequestInDoubt() {
    ask(1_000);
    ask(1_000, 0);
    next(500);

    requests.endUnseen();
    requests.end("ROTATION", frame -> false);

    assertThat(answers)
        .extracting(Answer::failure)
        .containsExactly(Failure.PEER_GONE, Failure.PEER_GONE);
  }

  @Test
  void onlyARequestThatThePeerHasBegunStaysInDoubtEvenIfItOvertookAnother() {
    ask(1_000);
    ask(1_000);
    ask(1_000);

    requests.peerCloses(Set.of(2L));
    requests.endUnseen();
    assertThat(requests.isAsked(2)).isTrue();
    requests.end("ROTATION", frame -> false);

    assertThat(answers)
        .extracting(Answer::failure)
        .containsExactly(Failure.NOT_CONNECTED, Failure.NOT_CONNECTED, Failure.PEER_GONE);
  }

  @Test
  void aCloseNoticeListsTheRequestsThatGetNoReply() {
    assertThat(listedAtClose()).isEmpty();
    List.of(1, 2, 3).forEach(id -> requests.begin(request(id, 1)));
    reply(1);
    reply(3);
    requests.replyDropped(3);
    assertThat(listedAtClose()).containsExactlyInAnyOrder(2L, 3L);

    LongStream.range(4, 4 + CloseNotice.IDS_MAX).forEach(requests::replyDropped);
    assertThat(requests.closeNotice()).as("a partial list would be wrong").isNull();
  }

  private Set<Long> listedAtClose() {
    return requireNonNull(CloseNotice.parse(requireNonNull(requests.closeNotice())));
  }

  @Test
  void aTimedOutRequestKeepsItsSlotUntilThePeerRepliesOrHasHadTimeTo() {
    for (int sent = 0; sent < ConnectionRequests.HANDLED_MAX; sent++) {
      ask(1_000);
    }
    requests.wake(1_000, frame -> false);
    assertThat(requests.open()).isZero();
    assertThat(ask(2 * ConnectionRequests.LATE_REPLY_NANOS)).isNull();

    requests.answered(new Reply(1, Failure.REFUSED, Bytes.EMPTY));
    assertThat(next(0)).isNotNull();
    assertThat(ask(2 * ConnectionRequests.LATE_REPLY_NANOS)).isNull();

    assertThat(requests.deadline()).hasValue(1_000 + ConnectionRequests.LATE_REPLY_NANOS);
    requests.wake(requests.deadline().orElseThrow(), frame -> false);
    assertThat(next(0)).isNotNull();
  }

  @Test
  void aSmallRequestPassesALongOneOfItsTopic() {
    ask(1_000, 50_000);
    ask(1_000, 10);
    List<byte[]> frames = new ArrayList<>();

    requests.writeRequests(100, 0, frame -> frame.length < 100 && frames.add(frame));

    assertThat(frames).hasSize(1);
    assertThat(next(0)).hasSizeGreaterThan(50_000);
  }

  @Test
  void repliesTakeTurnsAndEveryOtherTurnIsInternal() {
    List<String> topics = List.of("a", "a", "b", GroupMessage.TOPIC, GroupMessage.TOPIC);
    for (int id = 0; id < topics.size(); id++) {
      requests.begin(new Request(id, 0, 1, topics.get(id), Bytes.EMPTY));
      requests.reply(new Reply(id, null, Bytes.EMPTY), false);
    }
    List<Long> ids = new ArrayList<>();

    requests.writeReplies(reply -> false);
    requests.writeReplies(reply -> ids.add(reply.id()));

    assertThat(ids).containsExactly(3L, 0L, 4L, 2L, 1L);
  }
}
