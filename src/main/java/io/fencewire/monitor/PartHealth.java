package io.fencewire.monitor;

import java.util.Map;

/**
 * The result of one health check.
 *
 * @param data what the check found; {@code reason} if the part is down
 */
public record PartHealth(boolean isUp, Map<String, Object> data) {
  /** A failed check. */
  public static PartHealth down(String reason) {
    return new PartHealth(false, Map.of("reason", reason));
  }
}
