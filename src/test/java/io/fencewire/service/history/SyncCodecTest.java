package io.fencewire.service.history;

import static io.fencewire.service.history.SyncSamples.LOG;
import static io.fencewire.service.history.SyncSamples.TOPIC;
import static io.fencewire.service.history.SyncSamples.batch;
import static io.fencewire.service.history.SyncSamples.batches;
import static io.fencewire.service.history.SyncSamples.log;
import static io.fencewire.service.history.SyncSamples.page;
import static io.fencewire.service.history.SyncSamples.peer;
import static io.fencewire.service.history.SyncSamples.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AckMode;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.GroupsReply;
import io.fencewire.bus.message.SyncMessage.GroupsRequest;
import io.fencewire.bus.message.SyncMessage.HolderReply;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.bus.message.SyncMessage.NoticeReceipt;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.TableName;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.history.SyncCodec.FragmentCall;
import io.fencewire.service.history.SyncCodec.StoreCall;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The wire format of sync messages, and the buffer of long replies. */
class SyncCodecTest {
  static final CatalogRequest LIST = new CatalogRequest(-4, 300, 1L << 40);
  static final PullRequest PULL = new PullRequest(
      List.of(
          new LogRange(LOG, 9, 9),
          new LogRange(LOG, 10, SyncCodec.NUMBER_MAX),
          new LogRange(log(2, 0), 1, 2),
          new LogRange(LOG, 5, 6),
          new LogRange(LOG, 1, 2)),
      SyncMessage.PULL_BYTES,
      Long.MAX_VALUE,
      new TableName(TOPIC, "größe"));

  static final HolderRequest HOLDERS =
      new HolderRequest(TOPIC, "stock", true, List.of(new LogRange(LOG, 2, 8)));
  static final AckRequest ACK = new AckRequest(
      AckMode.FSYNCED_NAMED,
      List.of(
          new AckQuery(TOPIC, LOG, 7, List.of(new LogRange(LOG, 2, 3), new LogRange(LOG, 9, 900)))),
      false,
      null);

  static Stream<SyncCodec.Call> calls() {
    return Stream.of(
        new StoreCall(-7, LIST),
        new StoreCall(0, PULL),
        new StoreCall(0, ACK),
        new StoreCall(0, HOLDERS),
        new StoreCall(0, new GroupsRequest()),
        new StoreCall(1, new ChangeNotice()),
        new FragmentCall(-1, 127));
  }

  static Stream<SyncReply> replies() {
    return Stream.of(
        page(-1, new LogRange(LOG, 1, 4), new LogRange(LOG, 300, 70_000))
            .withSiblings(List.of(-2L, 3L)),
        new CatalogPage(
            1,
            1,
            0,
            9,
            StoreKind.MEMORY,
            List.of(
                new CatalogEntry(TOPIC, LOG, -1, "", 4, List.of()),
                new CatalogEntry(TOPIC, LOG, 0, "stale", CatalogEntry.NOT_SERVED, List.of()))),
        reply(
            List.of(batch(LOG, 1, 3, 1L << 40), batch(log(2, 0), 1, 0, 0)),
            new LogRange(LOG, 2, 8)),
        new PullReply(
            batches(2, 1),
            List.of(),
            List.of(new LogRange(LOG, 1, 9)),
            new SyncMessage.Compaction(-5, List.of(Bytes.parse("01"), Bytes.EMPTY))),
        new AckReply(
            -3,
            StoreKind.FOLDER,
            List.of(new LogAck(
                true,
                false,
                List.of(new LogRange(LOG, 1, 900)),
                List.of(new LogRange(LOG, 1, 4))))),
        new GroupsReply(Map.of("billing", TOPIC, "größe", "other")),
        new NoticeReceipt(),
        new HolderReply(Map.of(LOG.author(), -1L), true),
        new SyncFailure(FailureKind.NOT_SERVED, "stale keys"),
        new SyncFailure(FailureKind.READ_ERROR, "bad disk"));
  }

  static SyncReply roundTrip(SyncReply reply) throws WireException {
    return SyncCodec.decodeReply(
        SyncCodec.encodeReply(reply),
        reply instanceof CatalogPage
            ? LIST
            : reply instanceof PullReply
                ? PULL
                : reply instanceof AckReply
                    ? ACK
                    : reply instanceof HolderReply
                        ? HOLDERS
                        : reply instanceof GroupsReply ? new GroupsRequest() : new ChangeNotice());
  }

  @ParameterizedTest
  @MethodSource("calls")
  void aRequestSurvivesTheWire(SyncCodec.Call call) throws WireException {
    assertThat(SyncCodec.decodeCall(SyncCodec.encodeCall(call))).isEqualTo(call);
  }

  @ParameterizedTest
  @MethodSource("replies")
  void aReplySurvivesTheWire(SyncReply reply) throws WireException {
    assertThat(roundTrip(reply)).isEqualTo(reply);
  }

  @Test
  void theBytesOfACatalogRequestAreThoseOfTheManual() {
    assertThat(SyncCodec.encodeCall(new StoreCall(7, new CatalogRequest(9, 300, 0))))
        .hasToString("0101" + "0700000000000000" + "0900000000000000" + "ac02" + "00" + "00");
  }

  static Stream<SyncReply> malformed() {
    return Stream.of(
        page(0),
        page(1, new LogRange(LOG, 1, 4), new LogRange(LOG, 4, 5)),
        page(
            1,
            IntStream.rangeClosed(0, SyncMessage.PAGE_RANGES_MAX)
                .mapToObj(i -> new LogRange(LOG, i + 1, i + 1))
                .toArray(LogRange[]::new)),
        new CatalogPage(
            1,
            1,
            0,
            0,
            StoreKind.FOLDER,
            Collections.nCopies(SyncMessage.PAGE_ENTRIES + 1, page(1).entries().get(0))),
        reply(List.of(batch(LOG, 2, 1, 0), batch(LOG, 2, 1, 0))),
        reply(batches(1, 200_000)),
        reply(batches(12, 100_000)));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("malformed")
  void aReplyThatBreaksALimitOrAnOrderIsRefused(SyncReply reply) {
    assertThatThrownBy(() -> roundTrip(reply)).isInstanceOf(WireException.class);
  }

  @Test
  void aReplyOfAnotherKindOrVersionIsRefused() {
    assertThatThrownBy(() -> SyncCodec.decodeReply(Bytes.parse("0102"), LIST))
        .hasMessageContaining("does not match");
    assertThatThrownBy(() -> SyncCodec.decodeReply(Bytes.parse("0202"), LIST))
        .hasMessageContaining("version 2");
  }

  @Test
  void peersThatFillTheBufferKeepNoOtherPeerOut() {
    ReplyFragmentBuffer buffer = new ReplyFragmentBuffer();
    Bytes reply = Bytes.wrap(new byte[ReplyFragmentBuffer.REPLY_MAX]);
    for (int i = 0; i < ReplyFragmentBuffer.BYTES_MAX / reply.size(); i++) {
      assertThat(buffer.add(peer(i), i, reply, () -> true, 0)).isNotNull();
    }
    assertThat(buffer.add(peer(99), 99, reply.slice(0, 200_000), () -> true, 0)).isNotNull();
    assertThat(buffer.has(peer(0), 0)).as("the largest holder pays").isFalse();
    assertThat(buffer.take(peer(0), 1, 1, 0)).as("another peer's reply").isNull();
    assertThat(buffer.take(peer(1), 1, 1, 10)).isNotNull();
    assertThat(buffer.take(peer(2), 2, 0, 10)).as("a repeat").isNotNull();
    buffer.expire(ReplyFragmentBuffer.IDLE_MILLIS);
    assertThat(buffer.size()).isOne();
  }
}
