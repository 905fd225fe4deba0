package io.fencewire.bus;

import io.fencewire.common.BoundedMap;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Remembers when each download of a node's applications last advanced, so that a reader whose handler waits
 * for one does not count as stuck. Thread-safe.
 */
public final class DownloadActivity implements Shareable {
  private static final int FILES_MAX = 2_048;
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

  private final Map<Bytes, Long> advancedNanos =
      Collections.synchronizedMap(new BoundedMap<>(FILES_MAX, true));

  /** Those of all nodes that run in this Vert.x, by the nodes' names. */
  public static LocalMap<String, DownloadActivity> all(Vertx vertx) {
    return vertx.sharedData().getLocalMap("fencewire.downloads");
  }

  /** The download of the file with this hash has advanced. */
  public void advanced(Bytes hash, long nanos) {
    advancedNanos.put(hash, nanos);
  }

  /**
   * Whether a message names a file whose download has advanced since a time. It looks for the file's hash,
   * because an application may embed a reference in a message of its own.
   */
  public boolean hasAdvanced(byte[] message, long sinceNanos) {
    return !advancedNanos.isEmpty()
        && HASH.matcher(new String(message, StandardCharsets.ISO_8859_1))
            .results()
            .map(hash -> advancedNanos.get(Bytes.parse(hash.group())))
            .anyMatch(nanos -> nanos != null && nanos - sinceNanos > 0);
  }
}
