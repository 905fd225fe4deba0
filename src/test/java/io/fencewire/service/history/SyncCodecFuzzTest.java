package io.fencewire.service.history;

import static io.fencewire.service.history.SyncSamples.LOG;
import static io.fencewire.service.history.SyncSamples.batch;
import static io.fencewire.service.history.SyncSamples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.fuzz.Allocation;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.history.LegacyCodec.GiveQuery;
import io.fencewire.service.history.LegacyCodec.ListQuery;
import io.fencewire.service.history.LegacyCodec.LogListing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes to any decoder of this package: they are refused, or decode to what encodes equally. */
@Timeout(30)
class SyncCodecFuzzTest {
  @MethodSource("seeds")
  @FuzzTest
  void body(byte[] input) throws Exception {
    Bytes body = Bytes.wrap(input);
    check(body, SyncCodec::decodeCall, SyncCodec::encodeCall);
    for (SyncRequest request :
        List.of(SyncCodecTest.LIST, SyncCodecTest.PULL, SyncCodecTest.ACK, new ChangeNotice())) {
      check(body, bytes -> SyncCodec.decodeReply(bytes, request), SyncCodec::encodeReply);
    }
    check(
        body,
        bytes -> Optional.ofNullable(SyncCodec.decodeFragment(bytes, 1)),
        one -> one.map(SyncCodec::encodeFragment).orElse(body));
    check(body, LegacyCodec::decodeQuery, LegacyCodec::encodeQuery);
    check(body, LegacyCodec::decodeList, LegacyCodec::encodeList);
    check(body, LegacyCodec::decodeBatch, LegacyCodec::encodeBatch);
    check(body, SyncCodecFuzzTest::split, frames -> Bytes.wrap(LegacyCodec.join(frames)));
    check(body, bytes -> TopologyProbeCodec.decodeProbe(bytes.unwrap()), hashes -> {
      ByteWriter out = new ByteWriter(0).u8(1).u8(hashes.size());
      hashes.forEach(out::bytes);
      return Bytes.wrap(out.toArray());
    });
    check(
        body,
        bytes -> TopologyProbeCodec.decodeReply(bytes.unwrap()),
        one -> Bytes.wrap(TopologyProbeCodec.encodeReply(one)));
  }

  /** Chunk boundaries change nothing. */
  private static List<Bytes> split(Bytes stream) throws WireException {
    LegacyCodec.FrameSplitter splitter = new LegacyCodec.FrameSplitter();
    List<Bytes> frames = new ArrayList<>();
    for (int at = 0; at < stream.size(); at += 7) {
      frames.addAll(splitter.add(stream.slice(at, Math.min(stream.size(), at + 7))));
    }
    assertThat(frames).isEqualTo(new LegacyCodec.FrameSplitter().add(stream));
    return frames;
  }

  private interface Decoder<T> {
    T decode(Bytes bytes) throws WireException;
  }

  private static <T> void check(Bytes body, Decoder<T> decoder, Function<T, Bytes> encoder)
      throws Exception {
    Optional<T> value = Allocation.held(65_536 + 512L * body.size(), () -> {
      try {
        return Optional.of(decoder.decode(body));
      } catch (WireException refused) {
        return Optional.empty();
      }
    });
    if (value.isPresent()) {
      assertThat(decoder.decode(encoder.apply(value.get()))).isEqualTo(value.get());
    }
  }

  static Stream<byte[]> seeds() {
    List<LogListing> logs =
        List.of(new LogListing(LOG, 5, List.of(new LogRange(LOG, 1, 3), new LogRange(LOG, 7, 9))));
    Stream<Bytes> others = Stream.of(
        SyncCodec.encodeFragment(
            new SyncCodec.Fragment(1, ReplyFragmentBuffer.FRAGMENT_BYTES + 1, Bytes.parse("07"))),
        LegacyCodec.encodeQuery(new ListQuery(3)),
        LegacyCodec.encodeQuery(new GiveQuery(logs)),
        LegacyCodec.encodeList(logs),
        LegacyCodec.encodeBatch(batch(LOG, 1, 3, 9)),
        Bytes.wrap(LegacyCodec.join(
            List.of(LegacyCodec.tableHeader(), LegacyCodec.keepalive(), Bytes.EMPTY))),
        Bytes.wrap(TopologyProbeCodec.encodeProbe(List.of(peer(1)))));
    return Stream.of(
            SyncCodecTest.calls().map(SyncCodec::encodeCall),
            SyncCodecTest.replies().map(SyncCodec::encodeReply),
            others)
        .flatMap(some -> some)
        .map(Bytes::toArray);
  }
}
