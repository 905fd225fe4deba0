package io.fencewire.service.members;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.WebSocketUrl;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.PolicyState;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tells a hub's health whether members can fail over: each other hub of its role must be reachable, and have a URL of its own.
 * To be used on one context.
 */
final class HubMonitor {
  private static final int INTERVAL_TICKS = 5;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final PeerNetwork network;
  private final PolicyState state;
  private final boolean hasWebSocketPort;
  private final @Nullable WebSocketUrl ownUrl;
  private final Set<PeerId> asking = new HashSet<>();
  private final Set<PeerId> unreachable = new TreeSet<>();

  private long ticks;
  private volatile String finding = "";

  /** {@code ownUrl} is where others reach this node's WebSocket port; null if that is not known. */
  HubMonitor(
      PeerNetwork network,
      PolicyState state,
      boolean hasWebSocketPort,
      @Nullable WebSocketUrl ownUrl) {
    this.hasWebSocketPort = hasWebSocketPort;
    this.ownUrl = ownUrl;
    this.network = network;
    this.state = state;
  }

  /** Empty if all is well. May be called on any thread. */
  String finding() {
    return finding;
  }

  /** Call it each second. */
  void tick() {
    List<PeerId> others = otherHubs();
    unreachable.retainAll(others);
    if (++ticks % INTERVAL_TICKS == 0) {
      others.stream().filter(asking::add).forEach(this::ask);
    }
    List<String> problems = new ArrayList<>();
    unreachable.forEach(hub -> problems.add("hub " + hub.brief() + " of member '"
        + state.current().member(hub, state.issuerOf(hub)).name() + "' is unreachable"));

    if (hasWebSocketPort && ownUrl == null && !others.isEmpty()) {
      problems.add(
          "members that don't know this hub's URL can't fail over to it; set webSocket.url");
    }
    if (ownUrl != null
        && state.hubs().addresses().contains(ListenAddress.webSocket(ownUrl))
        && unreachable.isEmpty()) {
      problems.add("another hub also has the URL " + ownUrl
          + ", so nodes can't choose between them; give each hub its own webSocket.url");
    }
    finding = String.join("; ", problems);
  }

  /** None unless this node is a hub with a directory. */
  private List<PeerId> otherHubs() {
    return HubRole.otherReplicas(state);
  }

  /** The request connects if that is needed. This node's own server answers it. */
  private void ask(PeerId hub) {
    network
        .request(hub, DirectMessage.EXTENSIONS_TOPIC, Buffer.buffer(), TIMEOUT)
        .onComplete(reply -> {
          asking.remove(hub);
          if (reply.succeeded()) {
            unreachable.remove(hub);
          } else {
            unreachable.add(hub);
          }
        });
  }
}
