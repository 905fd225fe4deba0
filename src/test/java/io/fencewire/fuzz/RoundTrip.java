package io.fencewire.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import java.util.Optional;
import java.util.function.Function;

/** What holds for a decoder of any bytes. */
public final class RoundTrip {
  private RoundTrip() {}

  /** Reads a value, or refuses the bytes. */
  public interface ValueDecoder<T> {
    T decode(ByteReader in) throws WireException;
  }

  /** The bytes are refused, or decode within an allocation limit to a value that encodes equally. */
  public static <T> Optional<T> check(
      byte[] input, ValueDecoder<T> decoder, Function<T, byte[]> encoder) throws Exception {
    Optional<T> value = Allocation.held(262_144 + 1_024L * input.length, () -> {
      try {
        return Optional.of(decoder.decode(ByteReader.of(Bytes.wrap(input))));
      } catch (WireException refused) {
        return Optional.empty();
      }
    });
    if (value.isPresent()) {
      assertThat(decoder.decode(ByteReader.of(Bytes.wrap(encoder.apply(value.get())))))
          .isEqualTo(value.get());
    }
    return value;
  }
}
