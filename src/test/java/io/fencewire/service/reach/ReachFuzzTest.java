package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.fuzz.Allocation;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes as a question, an answer, a card or an offer: they are refused, or survive a round trip. */
@Timeout(30)
class ReachFuzzTest {
  @MethodSource("seeds")
  @FuzzTest
  void body(byte[] input) throws Exception {
    check(input, bytes -> ReachRequestCodec.read(Buffer.buffer(bytes)), ReachFuzzTest::encode);
    check(input, bytes -> PeerRouteRecord.decode(afterKind(bytes)), PeerRouteRecord::encode);
    check(input, bytes -> ProviderQuery.read(afterKind(bytes)), ProviderQuery::encode);
    check(
        input,
        bytes -> {
          LookupMessage message = LookupMessage.read(afterKind(bytes));
          return Map.entry(message, message.subject());
        },
        one -> forwarded(one.getKey()));
    check(
        input,
        bytes -> {
          ByteReader in = afterKind(bytes);
          return Map.entry(ProviderQuery.readService(in), PeerRouteRecord.decode(in));
        },
        offer -> ProviderQuery.offer(offer.getKey(), offer.getValue()));
    check(
        input,
        bytes -> Optional.ofNullable(ReachRequestCodec.address(Buffer.buffer(bytes)))
            .filter(one -> one.port() != 0),
        address -> ReachRequestCodec.answer(address.orElse(null)).getBytes());
    check(
        input,
        bytes -> Optional.ofNullable(RelayObservation.decode(bytes)),
        observation -> RelayObservation.encode(observation.orElse(null)));
  }

  private static byte[] encode(ReachRequestCodec.Request asked) {
    PeerId peer = asked.peer();
    ProviderQuery wanted = asked.wanted();
    DirectOffer offer = asked.offer();
    if (offer != null) {
      return asked.kind().of(offer).getBytes();
    } else if (peer != null && asked.kind() == ReachRequestCodec.OBSERVE) {
      return asked.kind().of(peer, asked.session()).getBytes();
    }
    return (peer != null
            ? asked.kind().of(peer)
            : wanted != null ? asked.kind().of(wanted) : asked.kind().alone())
        .getBytes();
  }

  private static byte[] forwarded(LookupMessage message) {
    ByteWriter out = new ByteWriter(0).u8(2);
    message.writeTo(out);
    return out.toArray();
  }

  private static ByteReader afterKind(byte[] bytes) {
    return new ByteReader(bytes, Math.min(1, bytes.length), bytes.length);
  }

  private interface Decoder<T> {
    T decode(byte[] bytes) throws WireException;
  }

  private static <T> void check(byte[] body, Decoder<T> decoder, Function<T, byte[]> encoder)
      throws Exception {
    Optional<T> value = Allocation.held(65_536 + 1_024L * body.length, () -> {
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
    PeerId peer = PeerId.of(new byte[PeerId.SIZE]);
    ListenAddress address = new ListenAddress("127.0.0.1", 4130);
    PeerRouteRecord card = new PeerRouteRecord(
        List.of(new PeerRoute(null, address), new PeerRoute(peer, new ListenAddress("::1", 1))));
    ProviderQuery wanted = new ProviderQuery(new Service("resize", false), 5);
    return Stream.of(
        card.encode(),
        PeerRouteRecord.query(peer),
        wanted.encode(),
        forwarded(
            new LookupMessage(new MessageId(new LogId(peer, 1), 1), Bytes.wrap(wanted.encode()))),
        ProviderQuery.offer(wanted.service(), card),
        ReachRequestCodec.DO_YOU.of(wanted).getBytes(),
        ReachRequestCodec.OBSERVE.of(peer, -7).getBytes(),
        ReachRequestCodec.TRY_DIRECT.alone().getBytes(),
        ReachRequestCodec.OFFER
            .of(new DirectOffer(true, List.of(address, new ListenAddress("2a00::1", 4130))))
            .getBytes(),
        RelayObservation.encode(new RelayObservation(address, address)),
        ReachRequestCodec.answer(address).getBytes());
  }
}
