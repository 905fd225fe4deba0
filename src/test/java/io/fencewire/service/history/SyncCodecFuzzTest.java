package io.fencewire.service.history;

import static io.fencewire.service.history.RoundTripCheck.check;
import static io.fencewire.service.history.SyncSamples.peer;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import java.util.List;
import java.util.Optional;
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
    for (SyncRequest request : List.of(
        SyncCodecTest.LIST,
        SyncCodecTest.PULL,
        SyncCodecTest.ACK,
        SyncCodecTest.HOLDERS,
        SyncCodecCopiesTest.COPIES,
        SyncCodecCopiesTest.HUB_STATE,
        new ChangeNotice())) {
      check(body, bytes -> SyncCodec.decodeReply(bytes, request), SyncCodec::encodeReply);
    }
    check(
        body,
        bytes -> Optional.ofNullable(SyncCodec.decodeFragment(bytes, 1)),
        one -> one.map(SyncCodec::encodeFragment).orElse(body));
    check(body, bytes -> TopologyProbeCodec.decodeProbe(bytes.unwrap()), probe -> {
      ByteWriter out = new ByteWriter(0).u8(1).u8(probe.peers().size());
      probe.peers().forEach(out::bytes);
      return Bytes.wrap(out.u8(probe.isOfEdge() ? 1 : 0).toArray());
    });
    check(
        body,
        bytes -> TopologyProbeCodec.decodeReply(bytes.unwrap()),
        one -> Bytes.wrap(TopologyProbeCodec.encodeReply(one)));
  }

  static Stream<byte[]> seeds() {
    Stream<Bytes> others = Stream.of(
        SyncCodec.encodeFragment(
            new SyncCodec.Fragment(1, ReplyFragmentBuffer.FRAGMENT_BYTES + 1, Bytes.parse("07"))),
        Bytes.wrap(TopologyProbeCodec.encodeProbe(List.of(peer(1)), true)));
    return Stream.of(
            SyncCodecTest.calls().map(SyncCodec::encodeCall),
            SyncCodecTest.replies().map(SyncCodec::encodeReply),
            SyncCodecCopiesTest.calls().map(SyncCodec::encodeCall),
            SyncCodecCopiesTest.replies().map(SyncCodec::encodeReply),
            others)
        .flatMap(some -> some)
        .map(Bytes::toArray);
  }
}
