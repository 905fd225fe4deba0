package io.fencewire.bus;

import io.fencewire.bus.message.MemberMessage;
import io.fencewire.bus.message.MemberMessage.PolicyChanged;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The {@link PolicyState} of each member of a private network in one Vert.x. */
public final class PolicyRegistry {
  private static final String OF_NODES = "fencewire.policies";
  private static final String FOLLOWED = "fencewire.policies.followed";
  private static final long POLL_MILLIS = 20;

  /** A followed node has no state until its first notice. */
  private record Entry(@Nullable PolicyState state) implements Shareable {}

  private PolicyRegistry() {}

  private static LocalMap<String, Entry> map(Vertx vertx, String name) {
    return vertx.sharedData().getLocalMap(name);
  }

  /** That of a node which runs in this JVM; null if its network is open. */
  public static @Nullable PolicyState ofNode(Vertx vertx, String node) {
    Entry entry = map(vertx, OF_NODES).get(node);
    return entry == null ? null : entry.state;
  }

  /** The same, or else the copy of a followed node. */
  static @Nullable PolicyState find(Vertx vertx, String node) {
    PolicyState own = ofNode(vertx, node);
    Entry followed = own == null && vertx.isClustered() ? map(vertx, FOLLOWED).get(node) : null;
    return followed == null ? own : followed.state;
  }

  /** A node starts, or with null stops. */
  public static void set(Vertx vertx, String node, @Nullable PolicyState state) {
    if (state == null) {
      map(vertx, OF_NODES).remove(node);
    } else {
      map(vertx, OF_NODES).put(node, new Entry(state));
    }
  }

  /** Tells this JVM's tables and listeners of a change. */
  public static void announce(Vertx vertx, NodeBus bus) {
    TableService.holders(vertx, bus.addresses().node())
        .keySet()
        .forEach(TableService.Holder::policyChanged);
    bus.publishHere(bus.addresses().membership(), new PolicyChanged());
  }

  /** Keeps a copy of the policy of a node that runs in other JVMs, until Vert.x is closed. */
  public static void follow(Vertx vertx, String node) {
    if (vertx.isClustered()
        && ofNode(vertx, node) == null
        && map(vertx, FOLLOWED).putIfAbsent(node, new Entry(null)) == null) {
      NodeBus bus = new NodeBus(vertx, node);
      Context context = EventLoopRegistry.of(vertx).newInternalContext();
      bus.run(
          context,
          () -> new PolicyFollower(bus, (network, self) -> followed(vertx, bus, network, self))
              .start()
              .onFailure(problem -> {
                map(vertx, FOLLOWED).remove(node); // the next subscription retries
                VertxInternals.reportException(context, problem);
              }));
    }
  }

  /** {@linkplain #follow Follows} a node that runs in other JVMs, and waits so long for its first policy. That of an open network sends none. */
  public static Future<Void> awaitCopy(Vertx vertx, String node, long millis) {
    if (!vertx.isClustered() || ofNode(vertx, node) != null) {
      return Future.succeededFuture();
    }
    follow(vertx, node);
    LongSupplier nanoTime = RuntimeEnvironment.of(vertx).nanoTime();
    long until = nanoTime.getAsLong() + millis * 1_000_000;
    return FutureLoops.repeat(() -> {
      PolicyState copy = find(vertx, node);
      return (copy != null && copy.current().policy() != null) || nanoTime.getAsLong() - until >= 0
          ? Future.succeededFuture(false)
          : FutureLoops.delay(vertx, POLL_MILLIS).map(true);
    });
  }

  private static PolicyState followed(
      Vertx vertx, NodeBus bus, PrivateNetwork network, MemberNode self) {
    String node = bus.addresses().node();
    Entry entry = map(vertx, FOLLOWED).get(node);
    PolicyState known = entry == null ? null : entry.state;
    if (known != null
        && known.network().equals(network)
        && known.self().certificate().equals(self.certificate())) {
      return known;
    }
    // The node has verified all that it announces.
    PolicyState copy =
        new PolicyState(network, self, PolicyVersion.NONE, (signer, message, signature) -> true);
    var _ = copy.onChange(() -> announce(vertx, bus));
    // An application here may name a role that the node does not follow yet.
    var _ = copy.hubs()
        .onChange(() -> bus.publish(
            bus.addresses().policies(), new MemberMessage.AskNotices(copy.hubs().roles())));
    map(vertx, FOLLOWED).put(node, new Entry(copy));
    return copy;
  }
}
