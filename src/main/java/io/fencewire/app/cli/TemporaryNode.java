package io.fencewire.app.cli;

import io.fencewire.NodeVerticle;
import io.fencewire.api.PeerNetwork;
import io.fencewire.app.launcher.VertxFileSettings;
import io.fencewire.gossip.GossipOptions;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.protocol.identity.KeyFormat;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.refresh.RefreshOptions;
import io.fencewire.server.ServerOptions;
import io.fencewire.server.ServerOptions.Time;
import io.fencewire.service.reach.ReachOptions;
import io.fencewire.service.reach.ReachOptions.Ask;
import io.fencewire.service.reach.ReachOptions.Tells;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node that a command has for itself, for as long as it runs: it dials only the
 * addresses that the command names, and keeps nothing.
 */
final class TemporaryNode implements AutoCloseable {
  private static final String NAME = "command";
  /** A process that has just begun is slow at its first handshake, and so may be the other one. */
  private static final Duration HANDSHAKE_MAX = Duration.ofSeconds(15);

  private static final Duration GOODBYES_MAX = Duration.ofSeconds(10);

  /** It chooses no peers itself, so none is exchanged. */
  private static final RefreshOptions NOBODY =
      new RefreshOptions(0, Duration.ofDays(365), List.of(), List.of(), null, false);

  /** It is gone in a moment, so others had nothing of what it passes on. */
  private static final ReachOptions FOR_ITSELF = new ReachOptions(Ask.NETWORK, 0, Tells.PEERS);

  private final Runnable logsAsBefore = TerminalInfo.quiet();
  private final Vertx vertx = Vertx.vertx(VertxFileSettings.alone(new VertxOptions()));
  private final Context context = vertx.getOrCreateContext();
  private final PeerNetwork network = PeerNetwork.of(vertx, NAME);
  private final NodeVerticle node;

  /** Starts it. */
  TemporaryNode(ServerOptions server, SigningIdentity identity) throws IOException {
    node = new NodeVerticle(
        new NodeOptions(
            NAME,
            Role.ALL,
            Path.of("unused.key"),
            server.withTime(Time.HANDSHAKE, HANDSHAKE_MAX),
            HeartbeatOptions.DEFAULT,
            GossipOptions.of(server.profile().genesis().slice(0, 32)),
            NOBODY,
            FOR_ITSELF,
            JournalOptions.NONE,
            NodeOptions.DRAIN),
        identity);
    try {
      await(network -> vertx.deployVerticle(node));
    } catch (IOException problem) {
      close();
      throw problem;
    }
  }

  /**
   * The identity of this file, or without one an identity that is kept nowhere.
   *
   * @throws IllegalArgumentException if there is no such file
   */
  static SigningIdentity identity(@Nullable Path key, KeyFormat keys) throws IOException {
    if (key == null) {
      return keys.create(new SecureRandom());
    }
    if (Files.notExists(key)) {
      throw new IllegalArgumentException(
          "--key = " + key + " is wrong: there is no such file; 'keygen' makes one");
    }
    return KeyFile.loadOrCreate(key, keys, new SecureRandom());
  }

  /** Where it listens. */
  ListenAddress listening() {
    return node.listening();
  }

  /** Its Vert.x, for files and timers. */
  Vertx vertx() {
    return vertx;
  }

  /** Dials an address; the result is the identity that was met there. */
  PeerId connect(DialTarget target) throws IOException {
    return await(network -> network.connect(target.toString()).map(PeerConnection::peer));
  }

  /**
   * Does something on the node's own context, and waits for its end. A failure is an {@link
   * IOException} in its words, or as it is if an argument was wrong.
   */
  <T> T await(Function<PeerNetwork, Future<T>> work) throws IOException {
    Promise<T> done = Promise.promise();
    context.runOnContext(turn -> Future.succeededFuture(network).compose(work).onComplete(done));
    try {
      return done.future().await();
    } catch (IllegalArgumentException wrong) {
      throw wrong;
    } catch (RuntimeException problem) {
      throw new IOException(String.valueOf(problem.getMessage()), problem);
    }
  }

  /** Says goodbye to its peers. */
  @Override
  public void close() throws IOException {
    try {
      vertx.close().await(GOODBYES_MAX.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      throw new IOException("stopping the temporary node timed out", late);
    } finally {
      logsAsBefore.run();
    }
  }
}
