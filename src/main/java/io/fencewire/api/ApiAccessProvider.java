package io.fencewire.api;

import io.fencewire.api.client.ApiAccess;
import io.fencewire.peer.Failure;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link ApiAccess} in the package of the members that it reaches. */
final class ApiAccessProvider extends ApiAccess {
  @Override
  public <T> Envelope<T> envelope(T value, List<Map.Entry<String, String>> headers) {
    return Envelope.of(value, headers);
  }

  @Override
  public List<Map.Entry<String, String>> headersToSend(Envelope<?> envelope) {
    return envelope.toSend();
  }

  @Override
  public @Nullable String reserved(Envelope<?> envelope, String name) {
    return envelope.reserved(name);
  }

  @Override
  public <T> Envelope<T> setReserved(Envelope<T> envelope, String name, @Nullable String text) {
    return envelope.setReserved(name, text);
  }

  @Override
  public void setAge(Envelope<?> envelope, LongSupplier millis) {
    envelope.setAge(millis);
  }

  @Override
  public PeerException peerException(Failure failure, String message) {
    return new PeerException(failure, message);
  }

  @Override
  public PermissionDeniedException permissionDenied(String denial) {
    return new PermissionDeniedException(denial);
  }

  @Override
  public NodeNotRunningException nodeNotRunning(String message) {
    return new NodeNotRunningException(message);
  }
}
