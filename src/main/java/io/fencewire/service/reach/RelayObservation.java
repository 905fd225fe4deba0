package io.fencewire.service.reach;

import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The source addresses at which a relay sees the two ends of a circuit.
 *
 * @param own that of the end that has asked
 * @param other null until the other end has asked too, which is its consent
 */
record RelayObservation(ListenAddress own, @Nullable ListenAddress other) {
  /** Whether both ends are behind one router. */
  boolean isOneSite() {
    return other != null && own.ip().equals(other.ip());
  }

  /** A refusal, which is null, is empty. */
  static byte[] encode(@Nullable RelayObservation observation) {
    ByteWriter out = new ByteWriter(40);
    if (observation != null) {
      Stream.of(observation.own, observation.other).filter(Objects::nonNull).forEach(out::address);
    }
    return out.toArray();
  }

  /** Null for a refusal. */
  static @Nullable RelayObservation decode(byte[] answer) throws WireException {
    if (answer.length == 0) {
      return null;
    }
    ByteReader in = new ByteReader(answer, 0, answer.length);
    return new RelayObservation(in.address(), in.remaining() == 0 ? null : in.address());
  }
}
