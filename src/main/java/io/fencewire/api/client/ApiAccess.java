package io.fencewire.api.client;

import io.fencewire.api.Envelope;
import io.fencewire.api.NodeNotRunningException;
import io.fencewire.api.PeerException;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.peer.Failure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The package-private members of {@link Envelope} and of three exceptions. These values are made all over the
 * implementation, so no facade could pass them in. Everything else goes through an argument or a port.
 */
public abstract class ApiAccess {
  private static volatile @Nullable ApiAccess instance;

  protected ApiAccess() {}

  /** Called once, by the static initializer of {@link Envelope}. */
  public static void install(ApiAccess access) {
    instance = access;
  }

  public static ApiAccess get() {
    if (instance == null) {
      // Not in a static initializer: two threads could each wait for the other's class.
      var _ = Envelope.of("");
    }
    return Objects.requireNonNull(instance);
  }

  /** An envelope with received headers, of which some may be reserved. */
  public abstract <T> Envelope<T> envelope(T value, List<Map.Entry<String, String>> headers);

  /** All headers of an envelope as they are sent. */
  public abstract List<Map.Entry<String, String>> headersToSend(Envelope<?> envelope);

  /** The value of a reserved header, or null. */
  public abstract @Nullable String reserved(Envelope<?> envelope, String name);

  /** Sets a reserved header, or removes it with null. Returns the envelope. */
  public abstract <T> Envelope<T> setReserved(
      Envelope<T> envelope, String name, @Nullable String text);

  /** Gives a received envelope the source of its age. */
  public abstract void setAge(Envelope<?> envelope, LongSupplier millis);

  public abstract PeerException peerException(Failure failure, String message);

  public abstract PermissionDeniedException permissionDenied(String denial);

  public abstract NodeNotRunningException nodeNotRunning(String message);
}
