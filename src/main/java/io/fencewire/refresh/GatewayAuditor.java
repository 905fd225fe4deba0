package io.fencewire.refresh;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that gateways forward. A gateway's list of hubs is only a claim, so the device probes a hub through it. The hub
 * authenticates end to end.
 */
final class GatewayAuditor {
  private static final long SECOND = 1_000_000_000L;

  /** Probes that fail for this long are a fault. It lasts until one succeeds. */
  private static final long PATIENCE_NANOS = 15 * SECOND;

  // The pause after a failed probe, after one of a gateway with that fault, and after a success.
  private static final long RETRY_NANOS = SECOND;
  private static final long RECHECK_NANOS = 20 * SECOND;
  private static final long INTERVAL_NANOS = 300 * SECOND;

  private static final int GATEWAYS_MAX = 256;

  /** A hub to probe through a gateway. */
  record Probe(PeerId gateway, PeerId hub) {}

  private static final class Audit {
    private @Nullable PeerId provenHub;
    private @Nullable Long failingSince;
    private boolean hasFailed;
    private boolean isProbing;
    private long dueAt;
    private int failures;
  }

  private final Map<PeerId, Audit> audits = new BoundedMap<>(GATEWAYS_MAX, true);

  /** The probe to begin now, if one is due. The hubs take turns. It must be answered by {@link #probed}. */
  Optional<Probe> next(PeerId gateway, List<PeerId> hubs, long now) {
    Audit audit = audits.computeIfAbsent(gateway, none -> {
      Audit first = new Audit();
      first.dueAt = now;
      return first;
    });
    if (audit.provenHub != null && !hubs.contains(audit.provenHub)) {
      audit.provenHub = null;
      audit.dueAt = now;
    }
    if (audit.isProbing || now - audit.dueAt < 0) {
      return Optional.empty();
    }
    audit.isProbing = true;
    audit.failingSince = Objects.requireNonNullElse(audit.failingSince, now);
    return Optional.of(new Probe(gateway, hubs.get(Math.floorMod(audit.failures, hubs.size()))));
  }

  void probed(Probe probe, boolean hasReached, long now) {
    Audit audit = audits.get(probe.gateway);
    if (audit == null) {
      return;
    }
    audit.isProbing = false;
    audit.provenHub = hasReached ? probe.hub : null;
    if (hasReached) {
      audit.failingSince = null;
      audit.hasFailed = false;
      audit.dueAt = now + INTERVAL_NANOS;
    } else {
      audit.failures++;
      audit.hasFailed |= audit.failingSince != null && now - audit.failingSince >= PATIENCE_NANOS;
      audit.dueAt = now + (audit.hasFailed ? RECHECK_NANOS : RETRY_NANOS);
    }
  }

  /** Only these gateways are probed now. The others start over, but keep their fault. */
  void retain(Set<PeerId> gateways, long now) {
    audits.forEach((gateway, audit) -> {
      if (!gateways.contains(gateway)) {
        audit.provenHub = null;
        audit.failingSince = null;
        audit.dueAt = now;
      }
    });
  }

  /** Whether its last probe has succeeded. */
  boolean isProven(PeerId gateway) {
    Audit audit = audits.get(gateway);
    return audit != null && audit.provenHub != null;
  }

  boolean hasFailed(PeerId gateway) {
    Audit audit = audits.get(gateway);
    return audit != null && audit.hasFailed;
  }
}
