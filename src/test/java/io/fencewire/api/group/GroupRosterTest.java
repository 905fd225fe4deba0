package io.fencewire.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.group.GroupRoster.Seat;
import io.fencewire.api.reader.BatchLimit;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage.CallEnd;
import io.fencewire.protocol.wire.GroupMessage.CallResult;
import io.fencewire.protocol.wire.GroupMessage.Intent;
import io.fencewire.protocol.wire.GroupMessage.Poll;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What a hub makes of wrong polls, and of silence. */
class GroupRosterTest {
  private static final PeerId MEMBER = PeerId.parse("01".repeat(32));

  private final GroupRoster roster = new GroupRoster(1_000, 0, 0);
  private final Seat seat = new Seat(MEMBER, null, BatchLimit.SINGLE);
  private final List<CallEnd> ends = new ArrayList<>();

  /** One call is sent, and one is queued. */
  GroupRosterTest() {
    roster.join(7, seat, 0);
    roster.assign(seat, 1, id -> Bytes.parse("0102"), result -> ends.add(result.end()), 0);
    seat.chunk(0);
    roster.assign(seat, 1, id -> Bytes.parse("03"), result -> ends.add(result.end()), 0);
  }

  private static Poll poll(long received, CallResult... results) {
    return new Poll("g", 7, Intent.FETCH, 2, received, List.of(results));
  }

  @Test
  void onlyTheMemberEndsACallThatItHasGotAndOnlyOnce() {
    CallResult done = new CallResult(1, CallEnd.HANDLED, "");
    assertThat(roster.poll(PeerId.parse("02".repeat(32)), poll(2, done), 1)).isNull();
    assertThat(roster.poll(MEMBER, poll(3, done), 1)).isNull();
    roster.poll(
        MEMBER,
        poll(
            2,
            new CallResult(2, CallEnd.HANDLED, ""),
            new CallResult(1, CallEnd.UNDECODABLE, 1, "")),
        1);
    assertThat(ends).isEmpty();
    roster.poll(MEMBER, poll(2, done, done), 1);
    assertThat(ends).containsExactly(CallEnd.HANDLED);
  }

  @Test
  void aFinalFailureCountsEvenFromASuspectAndIsNotHeldAgainstIt() {
    roster.join(8, new Seat(MEMBER, null, BatchLimit.SINGLE), 0);
    roster.poll(MEMBER, new Poll("g", 8, Intent.FETCH, 2, 0, List.of()), 0);
    roster.poll(MEMBER, poll(2, new CallResult(1, CallEnd.FAILED, "")), 1);
    seat.chunk(1);
    roster.poll(MEMBER, poll(3, new CallResult(2, CallEnd.FAILED_FINALLY, "")), 1);
    assertThat(ends).containsExactly(CallEnd.FAILED, CallEnd.FAILED_FINALLY);
    assertThat(roster.capacity(1)).as("two slots, and the suspect's probe").isEqualTo(3);
  }

  @Test
  void aLostChunkIsSentAgain() {
    roster.poll(MEMBER, poll(1), 1);
    assertThat(seat.chunk(0)).isEqualTo(Bytes.parse("0203"));
  }

  @Test
  void onlyASentCallCountsAsACrash() {
    LongStream.rangeClosed(1, 7).forEach(second -> roster.expire(1_000 * second));
    assertThat(ends).containsExactly(CallEnd.CRASHED, CallEnd.HANDED_BACK);
  }

  @Test
  void aPauseOfTheHubIsNoCrash() {
    roster.expire(7_000);
    assertThat(ends).containsExactly(CallEnd.HANDED_BACK, CallEnd.HANDED_BACK);
  }

  @Test
  void aMemberThatPollsButNeverReportsIsEvicted() {
    for (long now = 0; now <= 70_000; now += 1_000) {
      roster.poll(MEMBER, poll(2), now);
      roster.expire(now);
    }
    assertThat(ends).hasSize(2);
  }
}
