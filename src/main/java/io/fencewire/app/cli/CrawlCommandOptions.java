package io.fencewire.app.cli;

import io.fencewire.app.crawl.CrawlOptions;
import io.fencewire.app.crawl.CrawlProgress;
import io.fencewire.app.launcher.VertxFileSettings;
import io.fencewire.options.NetworkProfile;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Transport;
import io.fencewire.policy.Invitation;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.service.members.MembershipStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code fencewire peer crawl}, and the code that runs the crawl. */
final class CrawlCommandOptions extends DialMixin {
  /** The time allowed for startup, the last visits and shutdown, beyond {@code --for}. */
  private static final Duration OVERHEAD_MAX = Duration.ofMinutes(1);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  /** The same as a node's shutdown timeout after a signal. */
  private static final long SHUTDOWN_MILLIS = 4_500;

  @Option(
      names = "--network",
      paramLabel = "PROTOCOL",
      description =
          "The network.protocol of the network, such as aleo-mainnet. Default: fencewire.")
  private NetworkProfile network = NetworkProfile.FENCEWIRE;

  @Option(
      names = "--network-name",
      paramLabel = "NAME",
      description = "The network.name of an open network. Default: fencewire.")
  private @Nullable String name;

  @Option(
      names = "--network-genesis",
      paramLabel = "BLOCK",
      description = "The network.genesis of an aleo-devnet: a file with its genesis block, or the"
          + " block's first 345 bytes in hexadecimal.")
  private @Nullable String genesis;

  @Option(
      names = "--transport",
      paramLabel = "tls|plain",
      description = "The transport of the network. Default: tls.")
  private @Nullable Transport transport;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "The crawler's key file. Default: a temporary key.")
  private @Nullable Path key;

  @Option(
      names = MembershipOptions.OPTION,
      paramLabel = "TEXT|FILE",
      description = MembershipOptions.DESCRIPTION)
  private @Nullable Invitation invitation;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The maximum number of addresses to visit, 1 to 20000. Default: 500.")
  private int limit = 500;

  @Option(
      names = "--for",
      paramLabel = "TIME",
      description = "The time limit, 1s to 24h. Default: 5m.")
  private Duration time = Duration.ofMinutes(5);

  @Option(
      names = "--at-once",
      paramLabel = "N",
      description = "The number of concurrent visits, 1 to 32. Default: 8.")
  private int atOnce = 8;

  /**
   * Runs the crawl and prints the report.
   *
   * @param reports creates the report from the message version of an Aleo network, or null
   * @throws IllegalArgumentException if an option is invalid
   * @throws IOException if the key can't be read, or no node was reached
   */
  void run(
      List<DialTarget> starts,
      Map<String, String> environment,
      Function<@Nullable Long, CrawlReport> reports)
      throws IOException {
    CrawlOptions options = new CrawlOptions(starts, limit, time, atOnce, network.isAleo());
    NodeOptions node =
        NodeOptions.of(settings(CrawlerNode.configuration(network(), transport), environment));
    CrawlReport report =
        reports.apply(network.isAleo() ? node.server().profile().version() : null);
    if (network.isAleo() && invitation != null) {
      throw new IllegalArgumentException(MembershipOptions.OPTION
          + " has no effect beside --network " + network + "; leave it out");
    }
    SigningIdentity identity = TemporaryNode.identity(key, network.keys());
    MembershipStore membership = network.isAleo()
        ? null
        : MembershipOptions.of(invitation, key, environment).open(identity, name, transport);
    CrawlerNode crawler = new CrawlerNode(node, identity, options, report, membership);
    Runnable asBefore = TerminalInfo.quiet();
    CompletableFuture<Void> reported = new CompletableFuture<>();
    Thread signalled = new Thread(() -> endEarly(crawler, reported));
    Runtime.getRuntime().addShutdownHook(signalled);
    try {
      CrawlProgress end = crawl(crawler);
      report.end(end);
      if (end.reached() == 0) {
        throw new IOException("no node of the network was reached");
      }
    } finally {
      asBefore.run();
      reported.complete(null);
      remove(signalled);
    }
  }

  /** On a signal: disconnects from the peers, and prints the results so far. */
  private static void endEarly(CrawlerNode crawler, CompletableFuture<Void> reported) {
    crawler.end();
    reported.completeOnTimeout(null, SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS).join();
  }

  private JsonObject network() {
    JsonObject keys = new JsonObject().put("protocol", network.toString());
    if (name != null) {
      keys.put("name", name);
    }
    if (genesis != null) {
      keys.put("genesis", genesis);
    }
    return keys;
  }

  private CrawlProgress crawl(CrawlerNode crawler) throws IOException {
    Vertx vertx = Vertx.vertx(VertxFileSettings.alone(new VertxOptions()));
    try {
      return await(crawler.run(vertx), time.plus(OVERHEAD_MAX));
    } finally {
      await(vertx.close(), CLOSE_TIMEOUT);
    }
  }

  private static void remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException theProcessEnds) {
      // the hook has run, or is running
    }
  }

  private static <T> T await(Future<T> future, Duration timeout) throws IOException {
    try {
      return future.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      throw new IOException("the crawl timed out", late);
    }
  }
}
