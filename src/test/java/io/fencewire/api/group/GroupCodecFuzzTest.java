package io.fencewire.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Message;
import io.fencewire.api.group.GroupCodec.GroupCall;
import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.RevocationMark;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.CallEnd;
import io.fencewire.protocol.wire.GroupMessage.CallResult;
import io.fencewire.protocol.wire.GroupMessage.Chunk;
import io.fencewire.protocol.wire.GroupMessage.Intent;
import io.fencewire.protocol.wire.GroupMessage.Join;
import io.fencewire.protocol.wire.GroupMessage.Joined;
import io.fencewire.protocol.wire.GroupMessage.Poll;
import io.fencewire.protocol.wire.GroupMessage.Rejected;
import io.fencewire.protocol.wire.GroupMessage.Rejection;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireLimits;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The codec returns what it was given, and throws only its own exception for damaged bytes. */
class GroupCodecFuzzTest {
  private static final GroupMessage.HubStatus STATUS =
      new GroupMessage.HubStatus(-3, 4, GroupMessage.HubPhase.CLAIMING, 5, 1, true, -1, true);
  private static final List<GroupMessage> SAMPLES = List.of(
      new Join("g", "orders", 500, 7),
      new Poll(
          "g", -1, Intent.DRAIN, 3, 9, List.of(new CallResult(1, CallEnd.UNDECODABLE, 2, "bad"))),
      new Poll(
          "g", 1, Intent.REPORT, 3, 9, List.of(new CallResult(1, CallEnd.FAILED_FINALLY, "gone"))),
      new Joined(5, 6, true),
      new GroupMessage.Update(
          "g", "orders", STATUS, new GroupMessage.StatePart(1, 2, 9, 3, Bytes.parse("ff00")), true),
      new GroupMessage.Update("billing", "orders", STATUS, null, false),
      new GroupMessage.Updated(STATUS, 5, true, false),
      new GroupMessage.Updated(STATUS, 5, true, true),
      new Chunk(Bytes.parse("ff00")),
      new Rejected(Rejection.DENIED, "no"));

  private static GroupCall call(Random random) {
    return new GroupCall(
        random.nextLong(),
        Stream.generate(() -> new Message<>(
                new MessageId(
                    new LogId(PeerId.of(new byte[32]), random.nextInt(2)), random.nextLong()),
                "t" + random.nextInt(2),
                Instant.ofEpochMilli(random.nextLong()),
                Buffer.buffer("x".repeat(random.nextInt(9)))))
            .limit(1 + random.nextInt(5))
            .toList(),
        random.nextBoolean()
            ? Map.of()
            : Map.of(
                PeerId.of(new byte[PeerId.SIZE]),
                random.nextBoolean()
                    ? Issuer.of(PeerId.parse("ab".repeat(PeerId.SIZE)))
                    : new Issuer(PeerId.parse("ab".repeat(PeerId.SIZE)), 7, 1, "north/1")));
  }

  private static Bytes damage(Bytes bytes, Random random) {
    byte[] copy = Arrays.copyOf(
        bytes.unwrap(), random.nextBoolean() ? bytes.size() : 1 + random.nextInt(2 * bytes.size()));
    copy[random.nextInt(copy.length)] = (byte) random.nextInt();
    return Bytes.wrap(copy);
  }

  @Test
  void callsSurviveAnySplit() throws WireException {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      List<GroupCall> sent = List.of(call(random), call(random), call(random));
      ByteWriter out = new ByteWriter(0);
      List<LogRange> revoked =
          List.of(new LogRange(sent.get(0).messages().get(0).id().log(), 2, 2L + seed));
      List<List<LogRange>> lists = new ArrayList<>();
      sent.forEach(
          call -> out.bytes(GroupCodec.encodeCall(call)).bytes(GroupCodec.encodeRevoked(revoked)));
      ByteReader in = ByteReader.of(Bytes.wrap(out.toArray()));
      List<GroupCall> received = new ArrayList<>();
      Bytes rest = Bytes.EMPTY;
      while (in.remaining() > 0) {
        rest = GroupCodec.decodeCalls(
            rest, in.bytes(random.nextInt(in.remaining() + 1), "chunk"), received::add, lists::add);
      }
      assertThat(received).as("seed %d", seed).isEqualTo(sent);
      assertThat(lists).as("seed %d", seed).containsExactly(revoked, revoked, revoked);
    }
  }

  @Test
  void damageIsAWireException() throws WireException {
    int refused = 0;
    for (int seed = 0; seed < 10_000; seed++) {
      Random random = new Random(seed);
      GroupMessage sample = SAMPLES.get(seed % SAMPLES.size());
      assertThat(GroupCodec.decode(GroupCodec.encode(sample))).isEqualTo(sample);
      try {
        GroupCodec.decode(damage(GroupCodec.encode(sample), random));
        GroupCodec.decodeCalls(
            Bytes.EMPTY,
            damage(GroupCodec.encodeCall(call(random)), random),
            call -> {},
            revoked -> {});
      } catch (WireException expected) {
        refused++;
      } catch (RuntimeException problem) {
        throw new AssertionError("seed " + seed, problem);
      }
    }
    assertThat(refused).isBetween(1_000, 9_000);
  }

  /** A node of 0.6.0 reads that byte as "takes revoked messages", or as "takes final failures". */
  @Test
  void aJoinAndItsReplyEndWithAOne() {
    assertThat(GroupCodec.encode(new Join("g", "o", 2, 0)))
        .hasToString("01" + "0167" + "016f" + "0200" + "00".repeat(8) + "01");
    assertThat(GroupCodec.encode(new Joined(0, 0, false)))
        .hasToString("03" + "00".repeat(17) + "01");
  }

  @Test
  void aGroupsStateSurvivesTheCodecAndDamageIsAWireException() throws WireException {
    PeerId author = PeerId.of(new byte[32]);
    LogId log = new LogId(author, 7);
    Letter letter = new Letter(
        new Letter.Key(-1, 2),
        3,
        new MessageId(log, 4),
        5,
        Bytes.parse("ff00"),
        new Letter.Status(Letter.Reason.LATE, "zu spät", 6, true),
        -7L,
        "orders.a",
        new Letter.Proof(Bytes.parse("0102"), Issuer.of(author)));
    ReaderMessage.ReaderProgress state = new ReaderMessage.ReaderProgress(
        "orders",
        "g",
        8,
        new ReaderMessage.ReaderStart(9, -1, List.of(new Position(log, 3, 4))),
        List.of(new Position(log, 1, 0)),
        List.of(new Position(log, 2, 10)),
        List.of(new Gap(log, 2, 3, Gap.Reason.TOO_LATE)),
        List.of(new LogRange(log, 1, 2)),
        List.of(new LogRange(log, 2, 2)),
        new Letter.Changes(
            List.of(
                letter,
                new Letter(
                    letter.key(), 0, letter.id(), 0, Bytes.EMPTY, letter.status(), null, "", null)),
            List.of(new Letter.KeyRange(-1, 1, 1))),
        new Attempts(
            11, true, List.of(new Attempts.Count(letter.id(), 1, 2, Attempts.Phase.SUSPECT))),
        List.of(new LogRange(log, 12, 13)),
        List.of(new RevocationMark(new LogRange(log, 5, 6), true, 3)));
    Bytes encoded = GroupStateCodec.encode(state);
    assertThat(GroupStateCodec.decode("orders", "g", encoded)).isEqualTo(state);
    int refused = 0;
    for (int seed = 0; seed < 10_000; seed++) {
      try {
        GroupStateCodec.decode("orders", "g", damage(encoded, new Random(seed)));
      } catch (WireException expected) {
        refused++;
      } catch (RuntimeException problem) {
        throw new AssertionError("seed " + seed, problem);
      }
    }
    assertThat(refused).isBetween(1_000, 9_000);
  }

  @Test
  void theLongestPollFitsARequest() {
    List<CallResult> results = Collections.nCopies(
        GroupMessage.RESULTS_MAX, new CallResult(1, CallEnd.FAILED, "€".repeat(5_000)));
    assertThat(GroupCodec.encode(new Poll("g".repeat(255), 1, Intent.FETCH, 1, 0, results))
            .size())
        .isLessThan(WireLimits.PRIVATE_BODY_MAX);
  }
}
