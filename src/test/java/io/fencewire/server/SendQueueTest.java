package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.FrameFragment;
import io.fencewire.protocol.wire.Reply;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.server.SendQueue.Lane;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A send queue and the receive buffer at its other end. */
class SendQueueTest {
  private static final int LANES = Lane.values().length;
  private static final ServerOptions OPTIONS = ServerOptions.at(new ListenAddress("127.0.0.1", 1));

  private final ByteBudget total = new ByteBudget(Long.MAX_VALUE);
  private final SendQueue queue = new SendQueue(OPTIONS.queues(), total);
  private final ReceiveBuffer buffer =
      new ReceiveBuffer(OPTIONS.profile().protocol().limits(), OPTIONS.queues());
  private final List<Reply> received = new ArrayList<>();

  SendQueueTest() {
    buffer.acceptFragments();
  }

  @Test
  void aSmallReplyPassesALongOneThatHasBegun() throws WireException {
    offer(Lane.EXCHANGE, reply(1, 100_000));
    write(1_024);
    offer(Lane.URGENT, reply(2, 10));

    write(1_024);

    assertThat(received).containsExactly(reply(2, 10));
  }

  @Test
  void longRepliesTakeTurnsWithTheSlicesOfFiles() throws WireException {
    for (int id = 0; id < 6; id++) {
      offer(id < 3 ? Lane.FILES : Lane.EXCHANGE, reply(id, 8_000));
    }

    while (queue.bytes() > 0) {
      write(8_000);
    }

    assertThat(received).extracting(Reply::id).containsExactly(0L, 3L, 1L, 4L, 2L, 5L);
  }

  @Test
  void aWriteOfSeveralFramesKeepsToItsChunk() {
    offer(Lane.EXCHANGE, reply(1, 7_000));
    offer(Lane.EXCHANGE, reply(2, 100_000));

    assertThat(queue.takeBulk(new ArrayList<>(), 8_000, true, max -> null)).isBetween(8_000, 8_100);
  }

  @Test
  void eachLaneArrivesWholeAndInOrderWhateverTheChunks() throws WireException {
    for (int seed = 0; seed < 100; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Reply> sent = new ArrayList<>();
      received.clear();
      for (int i = 0; i < 60; i++) {
        Lane lane = Lane.values()[random.nextInt(LANES)];
        Reply reply =
            reply((long) LANES * i + lane.ordinal(), random.nextInt(1 << random.nextInt(17)));
        if (offer(lane, reply) == Outcome.WRITTEN) {
          sent.add(reply);
        }
        write(random.nextInt(1_024, 20_000));
      }
      while (queue.bytes() > 0) {
        write(1_024);
      }

      for (Lane lane : Lane.values()) {
        assertThat(inLane(received, lane)).as("seed %d", seed).isEqualTo(inLane(sent, lane));
      }
      assertThat(total.used()).as("seed %d", seed).isZero();
    }
  }

  @Test
  void aFrameThatHasBegunCannotBeWithdrawn() throws WireException {
    byte[] begun = Frame.encode(reply(1, 10_000));
    byte[] waiting = Frame.encode(reply(2, 10_000));
    queue.offer(Lane.EXCHANGE, begun);
    queue.offer(Lane.EXCHANGE, waiting);
    write(1_024);

    assertThat(queue.withdraw(begun)).isFalse();
    assertThat(queue.withdraw(waiting)).isTrue();
  }

  @Test
  void longRepliesLeaveRoomForGossipAndBulkDataForSmallOnes() {
    fill(Lane.EXCHANGE);
    assertThat(offer(Lane.GOSSIP, reply(0, 60_000))).isEqualTo(Outcome.WRITTEN);
    fill(Lane.GOSSIP);
    assertThat(offer(Lane.URGENT, reply(0, 2_000))).isEqualTo(Outcome.WRITTEN);
  }

  @Test
  void aTrickleOfTinyFragmentsIsRefused() {
    byte[] frame = Frame.encode(reply(1, 10_000));
    assertRefused(Arrays.copyOf(frame, FrameFragment.BODY_MIN - 1), "expected at least 512");
  }

  @Test
  void aFragmentInAFragmentIsRefused() {
    assertRefused(Frame.encode(new FrameFragment(Bytes.wrap(new byte[600]))), "exactly one frame");
  }

  @Test
  void bytesBehindTheFrameAreRefused() {
    byte[] frame = Frame.encode(reply(1, 10));
    assertRefused(Arrays.copyOf(frame, frame.length + 1), "exactly one frame");
  }

  private void assertRefused(byte[] fragment, String cause) {
    buffer.feed(Frame.encode(new FrameFragment(Bytes.wrap(fragment))));
    assertThatThrownBy(buffer::decode).hasMessageContaining(cause);
  }

  private void fill(Lane lane) {
    for (int i = 0; i < 300; i++) {
      offer(lane, reply(i, 1_000));
    }
    assertThat(offer(lane, reply(0, 1_000))).isEqualTo(Outcome.FULL);
  }

  private Outcome offer(Lane lane, Reply reply) {
    return queue.offer(lane, Frame.encode(reply));
  }

  private void write(int chunk) throws WireException {
    List<byte[]> frames = new ArrayList<>();
    queue.takeUrgent(frames);
    queue.takeBulk(frames, chunk, true, max -> null);
    queue.writing(frames);
    queue.written();
    frames.forEach(buffer::feed);
    for (ReceiveBuffer.Arrived next = buffer.decode(); next != null; next = buffer.decode()) {
      received.add((Reply) next.message());
    }
  }

  private static List<Reply> inLane(List<Reply> all, Lane lane) {
    return all.stream().filter(reply -> reply.id() % LANES == lane.ordinal()).toList();
  }

  private static Reply reply(long id, int size) {
    byte[] body = new byte[size];
    new SplittableRandom(id).nextBytes(body);
    return new Reply(id, null, Bytes.wrap(body));
  }
}
