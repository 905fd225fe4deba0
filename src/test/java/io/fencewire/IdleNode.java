package io.fencewire;

import io.fencewire.gossip.GossipOptions;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.options.MemberOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.Role;
import io.fencewire.refresh.RefreshOptions;
import io.fencewire.server.ServerOptions;
import io.fencewire.service.reach.ReachOptions;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** The options of a node that of its own accord neither dials nor rotates while a test lasts. */
public final class IdleNode {
  private IdleNode() {}

  /** A node with all roles. */
  public static NodeOptions options(String name, ServerOptions server, HeartbeatOptions heartbeat) {
    return options(name, Role.ALL, server, heartbeat);
  }

  /** A node, or a part of one. */
  public static NodeOptions options(
      String name, Set<Role> roles, ServerOptions server, HeartbeatOptions heartbeat) {
    return options(name, roles, server, heartbeat, refresh(false));
  }

  private static NodeOptions options(
      String name,
      Set<Role> roles,
      ServerOptions server,
      HeartbeatOptions heartbeat,
      RefreshOptions refresh) {
    return new NodeOptions(
        name,
        roles,
        Path.of("unused.key"),
        server,
        heartbeat,
        GossipOptions.of(server.profile().genesis().slice(0, 32)),
        refresh,
        ReachOptions.DEFAULT,
        JournalOptions.NONE,
        NodeOptions.DRAIN,
        MemberOptions.NONE,
        false,
        List.of(),
        null);
  }

  /** For a long test: the others probe a former peer's address after two minutes. */
  public static NodeOptions withoutProbes(String name, ServerOptions server) {
    return options(name, Role.ALL, server, HeartbeatOptions.DEFAULT, refresh(true));
  }

  /** The same as a configuration has it, to be merged into one. */
  public static JsonObject wishes() {
    return new JsonObject()
        .put(
            "peers",
            new JsonObject()
                .put("addressBook", "")
                .put("outbound", 0)
                .put("rotationInterval", "8760h"));
  }

  /** The first rotation has its time somewhere within the first interval: that is a year. */
  private static RefreshOptions refresh(boolean trustedOnly) {
    return new RefreshOptions(0, Duration.ofDays(365), List.of(), List.of(), null, trustedOnly);
  }
}
