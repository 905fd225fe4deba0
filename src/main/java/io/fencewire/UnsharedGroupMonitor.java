package io.fencewire;

import io.fencewire.bus.HealthRegistry;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.PolicyState;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the groups that one of several hubs runs alone. Any hub's copy empties a device's outbox, so another hub could take
 * messages that the group has no space for, and evict them.
 */
final class UnsharedGroupMonitor extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(UnsharedGroupMonitor.class);
  private static final HubRole ROLE = new HubRole(HubRole.USUAL_NAME);

  private final String node;
  private final PolicyState policy;
  private final List<String> groups;
  private List<Runnable> removers = List.of();
  private boolean hasWarned;

  UnsharedGroupMonitor(String node, PolicyState policy, List<String> groups) {
    this.node = node;
    this.policy = policy;
    this.groups = groups;
  }

  @Override
  public Future<?> start() {
    Runnable check = () -> context.runOnContext(task -> warnOnce());
    removers = List.of(
        policy.onChange(check),
        policy.hubs().onChange(check),
        new HealthRegistry(vertx, node)
            .add(HealthRegistry.Subject.REDUNDANCY, () -> Future.succeededFuture(finding())));
    warnOnce();
    return Future.succeededFuture();
  }

  private void warnOnce() {
    String finding = finding();
    if (!finding.isEmpty() && !hasWarned) {
      LOG.warn("{}: {}", node, finding);
    }
    hasWarned = !finding.isEmpty();
  }

  private String finding() {
    List<PeerId> hubs = ROLE.hubs(policy);
    return hubs.size() < 2 || !hubs.contains(policy.self().identity())
        ? ""
        : "the other hubs don't share the groups " + groups
            + ", so they may evict messages that those still need; give every hub these groups, with \"hubRole\": \""
            + ROLE.name() + "\"";
  }

  @Override
  public Future<?> stop() {
    removers.forEach(Runnable::run);
    return Future.succeededFuture();
  }
}
