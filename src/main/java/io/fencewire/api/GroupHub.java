package io.fencewire.api;

import io.fencewire.api.group.GroupAccess;
import io.fencewire.api.group.GroupServer;
import io.fencewire.api.reader.ReaderSettings;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.GroupHubList;
import io.fencewire.policy.HubRole;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs the consumer groups of the key {@code groups}. The node deploys it. It passes each request to the JVM in which the group is active. */
public final class GroupHub extends VerticleBase {
  private final String node;
  private final PeerId self;
  private final Map<GroupAccess, ReaderOptions> configured = new LinkedHashMap<>();
  private final Map<String, GroupHubList> hubs = new HashMap<>();
  private @Nullable GroupServer server;

  /** The hub of the node with this name and identity. */
  public GroupHub(String node, PeerId self) {
    this.node = node;
    this.self = self;
  }

  /** Adds a group before the start. Its options need a handler timeout. */
  public GroupHub add(String name, String selector, List<PeerId> instances, ReaderOptions options) {
    configured.put(
        new GroupAccess(name, selector, Set.copyOf(instances), GroupHubList.NONE), options);
    return this;
  }

  /** Before the start, names the hubs that share a group's state. This node is one of them. */
  public GroupHub setHubs(String group, List<PeerId> identities) {
    hubs.put(group, new GroupHubList(List.copyOf(identities), null));
    return this;
  }

  /** Shares a group with all nodes that have this role in the private network. */
  public GroupHub setHubRole(String group, String role) {
    hubs.put(group, new GroupHubList(List.of(), new HubRole(role)));
    return this;
  }

  @Override
  public Future<?> start() {
    Map<GroupAccess, ReaderSettings> groups = new LinkedHashMap<>();
    configured.forEach((access, options) -> groups.put(
        new GroupAccess(
            access.name(),
            access.selector(),
            access.instances(),
            hubs.getOrDefault(access.name(), GroupHubList.NONE)),
        options.toSettings()));
    server = new GroupServer(new NetworkAdapter(PeerNetwork.of(vertx, node)), node, self, groups);
    return server.start();
  }

  @Override
  public Future<?> stop() {
    return server == null ? Future.succeededFuture() : server.stop();
  }
}
