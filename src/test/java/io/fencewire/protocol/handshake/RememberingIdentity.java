package io.fencewire.protocol.handshake;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import java.util.Map;
import java.util.function.Supplier;

/**
 * An identity that remembers what it was asked last: nearly all of a fuzzer's handshakes sign the
 * same few messages, and the arithmetic would take most of its time.
 */
final class RememberingIdentity implements SigningIdentity {
  private static final int SIZE = 10_000;

  private final SigningIdentity identity;
  private final Map<Bytes, Bytes> signatures = new BoundedMap<>(SIZE);
  private final Map<Question, Boolean> answers = new BoundedMap<>(SIZE);

  RememberingIdentity(SigningIdentity identity) {
    this.identity = identity;
  }

  @Override
  public PeerId peerId() {
    return identity.peerId();
  }

  @Override
  public Bytes sign(byte[] message) {
    return recall(signatures, Bytes.of(message), () -> identity.sign(message));
  }

  @Override
  public boolean verify(PeerId signer, byte[] message, Bytes signature) {
    return recall(
        answers,
        new Question(signer, Bytes.of(message), signature),
        () -> identity.verify(signer, message, signature));
  }

  private static <K, V> V recall(Map<K, V> known, K key, Supplier<V> source) {
    V value = known.get(key);
    if (value == null) {
      value = source.get();
      known.put(key, value);
    }
    return value;
  }

  private record Question(PeerId signer, Bytes message, Bytes signature) {}
}
