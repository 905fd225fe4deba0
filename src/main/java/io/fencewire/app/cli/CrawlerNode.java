package io.fencewire.app.cli;

import io.fencewire.app.crawl.CrawlListener;
import io.fencewire.app.crawl.CrawlOptions;
import io.fencewire.app.crawl.CrawlProgress;
import io.fencewire.app.crawl.CrawlVerticle;
import io.fencewire.common.EnumNames;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.heartbeat.HeartbeatVerticle;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.Transport;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.service.members.MembershipVerticle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The composition root of a crawl: a node that visits a network without joining it. It has the
 * usual server and heartbeat, and a {@link CrawlVerticle} in place of the refresher. It listens on
 * loopback and accepts no inbound peers.
 */
public final class CrawlerNode {
  private static final String NODE = "crawl";

  /** Visits are short, so a lost Ping must be repeated soon. */
  private static final HeartbeatOptions PINGS = new HeartbeatOptions(Duration.ofMillis(800), 0);

  private final CrawlVerticle crawl;
  private final PeerServerVerticle server;
  private final HeartbeatVerticle heartbeat;
  private final @Nullable MembershipStore membership;

  /** A crawler with the options of {@link #configuration}. With a membership, it is a member of that private network. */
  public CrawlerNode(
      NodeOptions given,
      SigningIdentity identity,
      CrawlOptions options,
      CrawlListener listener,
      @Nullable MembershipStore membership) {
    NodeOptions node = membership == null ? given : given.in(membership.state().network());
    this.membership = membership;
    this.heartbeat = new HeartbeatVerticle(NODE, PINGS);
    this.server = new PeerServerVerticle(NODE, node.server(), identity);
    this.crawl = new CrawlVerticle(NODE, options, listener);
  }

  /**
   * The configuration of a crawler's node.
   *
   * @param network the {@code network} group of a configuration
   * @param transport the network's transport; null for its default
   */
  public static JsonObject configuration(JsonObject network, @Nullable Transport transport) {
    JsonObject listen = new JsonObject().put("host", "127.0.0.1").put("port", 0);
    if (transport != null) {
      listen.put("transport", EnumNames.of(transport));
    }
    JsonObject peers = new JsonObject().put("inbound", 0).put("outbound", 0).put("addressBook", "");
    return new JsonObject()
        .put("node", NODE)
        .put("network", network)
        .put("listen", listen)
        .put("peers", peers);
  }

  /** Runs the crawl to its end. Closing Vert.x closes the remaining connections. */
  public Future<CrawlProgress> run(Vertx vertx) {
    Future<?> joined = membership == null
        ? Future.succeededFuture()
        : vertx.deployVerticle(new MembershipVerticle(NODE, membership));
    return joined
        .compose(done -> vertx.deployVerticle(heartbeat))
        .compose(done -> vertx.deployVerticle(server))
        .compose(done -> vertx.deployVerticle(crawl))
        .compose(done -> crawl.over());
  }

  /** Stops a running crawl early. Thread-safe. */
  public void end() {
    crawl.end();
  }
}
