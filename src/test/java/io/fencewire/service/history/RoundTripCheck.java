package io.fencewire.service.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.fuzz.Allocation;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import java.util.Optional;
import java.util.function.Function;

/** Checks that a decoder refuses bytes, or returns what survives a round trip. */
public final class RoundTripCheck {
  private RoundTripCheck() {}

  public interface Decoder<T> {
    T decode(Bytes bytes) throws WireException;
  }

  public static <T> void check(Bytes body, Decoder<T> decoder, Function<T, Bytes> encoder)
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
}
