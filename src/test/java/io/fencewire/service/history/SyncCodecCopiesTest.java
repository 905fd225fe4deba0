package io.fencewire.service.history;

import static io.fencewire.service.history.SyncSamples.LOG;
import static io.fencewire.service.history.SyncSamples.TOPIC;
import static io.fencewire.service.history.SyncSamples.log;
import static io.fencewire.service.history.SyncSamples.peer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.bus.message.SyncMessage.AckDetails;
import io.fencewire.bus.message.SyncMessage.AckMode;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.ContentProgress;
import io.fencewire.bus.message.SyncMessage.HubStateReply;
import io.fencewire.bus.message.SyncMessage.HubStateRequest;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.bus.message.SyncMessage.LogContent;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.history.SyncCodec.StoreCall;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The sync kinds of extension version 7: copies with details, and the state of a hub. */
class SyncCodecCopiesTest {
  private static final LogId OTHER = log(2, 5);
  private static final List<AckQuery> QUERIES = List.of(
      new AckQuery(TOPIC, LOG, 7, range(LOG, 2, 900), range(LOG, 3, 40), true, false),
      new AckQuery("größe", OTHER, 1, range(OTHER, 1, 1), List.of(), false, true));

  static final AckRequest COPIES = new AckRequest(AckMode.FSYNCED, QUERIES, true, null);
  static final HubStateRequest HUB_STATE =
      new HubStateRequest(-2, 3, 300, List.of(LOG, OTHER, log(1, 9)));

  private static final AckDetails DETAILS = new AckDetails(
      range(LOG, 3, 4),
      range(LOG, 5, 6),
      range(LOG, 20, 25),
      range(LOG, 7, 8),
      range(LOG, 1, 2),
      true,
      new ContentProgress(-1, Map.of(9L, 1L << 33, 40L, 0L), "no room"));
  private static final LogAck FIRST =
      new LogAck(true, false, range(LOG, 1, 900), range(LOG, 1, 40));
  private static final LogAck SECOND = new LogAck(false, true, range(OTHER, 1, 1), List.of());
  private static final AckReply WITH_DETAILS =
      new AckReply(-3, StoreKind.FOLDER, List.of(FIRST.retaining(200).with(DETAILS), SECOND));

  private static List<LogRange> range(LogId log, long from, long to) {
    return List.of(new LogRange(log, from, to));
  }

  static Stream<SyncCodec.Call> calls() {
    return Stream.of(
        new StoreCall(-7, COPIES),
        new StoreCall(0, new AckRequest(AckMode.NOW, QUERIES, true, peer(9))),
        new StoreCall(4, HUB_STATE),
        new StoreCall(0, new HubStateRequest(1, 0, 0, List.of())));
  }

  static Stream<SyncReply> replies() {
    return Stream.of(
        WITH_DETAILS,
        new HubStateReply(
            -5,
            301,
            true,
            List.of(
                new LogContent(
                    LOG, range(LOG, 1, 70_000), range(LOG, 4, 4), range(LOG, 70_001, 70_009)),
                new LogContent(OTHER, List.of(), List.of(), List.of())),
            false,
            12_000,
            "3 messages"),
        new HubStateReply(1, 0, false, List.of(), true, HubStateReply.NOT_COMPARED, ""));
  }

  private static SyncRequest requestOf(SyncReply reply) {
    return reply instanceof AckReply ? COPIES : HUB_STATE;
  }

  private static SyncReply roundTrip(SyncReply reply) throws WireException {
    return SyncCodec.decodeReply(SyncCodec.encodeReply(reply), requestOf(reply));
  }

  /** Each prefix, and the whole with one more byte. */
  private static List<Bytes> withWrongLength(Bytes body) {
    return Stream.iterate(0, size -> size <= body.size() + 1, size -> size + 1)
        .filter(size -> size != body.size())
        .map(size -> Bytes.wrap(Arrays.copyOf(body.toArray(), size)))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("calls")
  void aRequestSurvivesARoundTrip(SyncCodec.Call call) throws WireException {
    assertThat(SyncCodec.decodeCall(SyncCodec.encodeCall(call))).isEqualTo(call);
  }

  @ParameterizedTest
  @MethodSource("replies")
  void aReplySurvivesARoundTrip(SyncReply reply) throws WireException {
    assertThat(roundTrip(reply)).isEqualTo(reply);
  }

  @ParameterizedTest
  @MethodSource("calls")
  void aTruncatedOrLongerRequestIsRefused(SyncCodec.Call call) {
    for (Bytes body : withWrongLength(SyncCodec.encodeCall(call))) {
      assertThatThrownBy(() -> SyncCodec.decodeCall(body), "%d bytes", body.size())
          .isInstanceOf(WireException.class);
    }
  }

  @ParameterizedTest
  @MethodSource("replies")
  void aTruncatedOrLongerReplyIsRefused(SyncReply reply) {
    for (Bytes body : withWrongLength(SyncCodec.encodeReply(reply))) {
      assertThatThrownBy(
              () -> SyncCodec.decodeReply(body, requestOf(reply)), "%d bytes", body.size())
          .isInstanceOf(WireException.class);
    }
  }

  @Test
  void aRequestForDetailsTakesAReplyWithoutThemButNotTheReverse() throws WireException {
    AckReply plain = new AckReply(-3, StoreKind.FOLDER, List.of(FIRST, SECOND));
    Bytes detailed = SyncCodec.encodeReply(WITH_DETAILS);

    assertThat(roundTrip(plain)).isEqualTo(plain);
    assertThatThrownBy(() ->
            SyncCodec.decodeReply(detailed, new AckRequest(AckMode.FSYNCED, QUERIES, false, null)))
        .isInstanceOf(WireException.class)
        .hasMessage("reply 11 does not match the request");
  }

  @Test
  void aRequestForTheStateOfTooManyLogsIsRefused() {
    Bytes body = SyncCodec.encodeCall(
        new StoreCall(0, new HubStateRequest(1, 0, 0, Collections.nCopies(257, LOG))));

    assertThatThrownBy(() -> SyncCodec.decodeCall(body))
        .isInstanceOf(WireException.class)
        .hasMessage("logs is 257; the limit is 256");
  }
}
