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
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A node that walks a network and belongs to none: the composition root of a crawl. It has the
 * usual server and the usual heartbeat, whose handshakes and pings are those of every node, and a
 * {@link CrawlVerticle} where others have a refresher. It listens on loopback and lets nobody in.
 */
public final class CrawlerNode {
  private static final String NODE = "crawl";

  /** A visit has no time to lose: a lost Ping is followed by the next one soon. */
  private static final HeartbeatOptions PINGS = new HeartbeatOptions(Duration.ofMillis(800), 0);

  private final CrawlVerticle crawl;
  private final PeerServerVerticle server;
  private final HeartbeatVerticle heartbeat;

  /**
   * A crawler that has not begun.
   *
   * @param node what {@link #options} has made
   */
  public CrawlerNode(
      NodeOptions node, SigningIdentity identity, CrawlOptions options, CrawlListener listener) {
    this.heartbeat = new HeartbeatVerticle(NODE, PINGS);
    this.server = new PeerServerVerticle(NODE, node.server(), identity);
    this.crawl = new CrawlVerticle(NODE, options, listener);
  }

  /**
   * What its node is told.
   *
   * @param network the keys of a configuration that begin with {@code network.}
   * @param transport what the nodes there speak over; null for what they do if nobody says
   * @throws IllegalArgumentException if that can't be meant; the message names the key
   */
  public static NodeOptions options(JsonObject network, @Nullable Transport transport) {
    JsonObject listen = new JsonObject().put("host", "127.0.0.1").put("port", 0);
    if (transport != null) {
      listen.put("transport", EnumNames.of(transport));
    }
    JsonObject peers = new JsonObject().put("inbound", 0).put("dialled", 0).put("book", "");
    return NodeOptions.fromJson(new JsonObject()
        .put("node", NODE)
        .put("network", network)
        .put("listen", listen)
        .put("peers", peers));
  }

  /**
   * Walks; completes when there is nothing left to do. Closing the Vert.x says goodbye to the rest.
   */
  public Future<CrawlProgress> run(Vertx vertx) {
    return vertx
        .deployVerticle(heartbeat)
        .compose(done -> vertx.deployVerticle(server))
        .compose(done -> vertx.deployVerticle(crawl))
        .compose(done -> crawl.over());
  }

  /** Ends it before its time, once it runs; any thread may call this. */
  public void end() {
    crawl.end();
  }
}
