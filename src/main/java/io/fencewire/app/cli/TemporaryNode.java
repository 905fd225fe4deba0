package io.fencewire.app.cli;

import io.fencewire.NodeVerticle;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.app.admin.MemberLookup;
import io.fencewire.app.launcher.VertxFileSettings;
import io.fencewire.bus.LanJoinWaiter;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.message.Receipt;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.gossip.GossipOptions;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.options.MemberOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Failure;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.MessageId;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node that lives as long as one command. It dials only the addresses that the command names, or that it hears on the LAN, and
 * stores no messages.
 */
final class TemporaryNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryNode.class);
  private static final String NAME = "command";

  static final String LAN_DESCRIPTION =
      "Join through the nodes on the LAN that run with --lan. It needs --network-name or a private network.";
  /** The first handshake of a cold JVM is slow, and the peer may be cold too. */
  static final Duration HANDSHAKE_MAX = Duration.ofSeconds(15);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  /** No automatic dials, so no rotation. */
  private static final RefreshOptions NO_REFRESH =
      new RefreshOptions(0, Duration.ofDays(365), List.of(), List.of(), null, false);

  /** It is too short-lived to be a useful relay. */
  private static final ReachOptions NO_RELAYING = new ReachOptions(Ask.NETWORK, 0, Tells.PEERS);

  private final Runnable logsAsBefore = TerminalInfo.quiet();
  private final Vertx vertx = Vertx.vertx(VertxFileSettings.alone(new VertxOptions()));
  private final Context context = vertx.getOrCreateContext();
  private final PeerNetwork network = PeerNetwork.of(vertx, NAME);
  private final NodeVerticle node;

  /** The dials of {@link #connectAny}. Those that it has not awaited may still make a member's node known. */
  private Future<?> firstDials = Future.succeededFuture();

  /** Starts a node in an open network. */
  TemporaryNode(ServerOptions server, SigningIdentity identity) throws IOException {
    this(server, identity, MemberOptions.NONE, false);
  }

  /** Starts a node that may be a member of a private network, and may use LAN discovery. */
  TemporaryNode(
      ServerOptions server, SigningIdentity identity, MemberOptions member, boolean usesLan)
      throws IOException {
    this(
        new NodeOptions(
            NAME,
            Role.ALL,
            Path.of("unused.key"),
            server.withTime(Time.HANDSHAKE, HANDSHAKE_MAX),
            HeartbeatOptions.DEFAULT,
            GossipOptions.of(server.profile().genesis().slice(0, 32)),
            NO_REFRESH,
            usesLan ? NO_RELAYING.withLan() : NO_RELAYING,
            JournalOptions.NONE,
            NodeOptions.DRAIN,
            member,
            false,
            List.of(),
            null),
        identity);
  }

  /** Starts a node with these options. Without an identity it uses their key file. */
  TemporaryNode(NodeOptions options, @Nullable SigningIdentity identity) throws IOException {
    node = new NodeVerticle(options.named(NAME), identity);
    try {
      await(network -> vertx.deployVerticle(node));
    } catch (IOException | IllegalArgumentException problem) {
      close();
      throw problem;
    }
  }

  /**
   * The identity in this key file, or a temporary one if {@code key} is null.
   *
   * @throws IllegalArgumentException if there is no such file
   */
  static SigningIdentity identity(@Nullable Path key, KeyFormat keys) throws IOException {
    if (key == null) {
      return keys.create(new SecureRandom());
    }
    if (Files.notExists(key)) {
      throw new IllegalArgumentException(
          "--key-file = " + key + " is wrong: there is no such file; 'keygen' makes one");
    }
    return KeyFile.loadOrCreate(key, keys, new SecureRandom());
  }

  /** Where it listens. */
  ListenAddress listening() {
    return node.listening();
  }

  /** Waits until a peer has confirmed this own message, for {@code gossip.linger} at most. Only a close may follow. */
  Receipt awaitReceipt(MessageId id, Duration linger) throws IOException {
    NodeBus bus = new NodeBus(vertx, NAME);
    return await(network -> bus.ask(
            bus.addresses().role(Role.GOSSIP),
            new RoleQuestion.AskReceipt(id.log(), id.number()),
            linger.plus(CLOSE_TIMEOUT).toMillis(),
            RoleAnswer.ReceiptAnswer.class))
        .receipt();
  }

  /** Its Vert.x, for files and timers. */
  Vertx vertx() {
    return vertx;
  }

  /** Reads an identity, or finds the node of the member with this name. The node must have joined. */
  PeerId identity(String who) throws IOException {
    return MemberLookup.isIdentity(who)
        ? PeerId.parse(who.strip())
        : await(own -> find(who).recover(unmet -> firstDials.transform(ended -> find(who))));
  }

  private Future<PeerId> find(String name) {
    return Future.<Void>succeededFuture()
        .map(begun -> new MemberLookup(network, PolicyRegistry.ofNode(vertx, NAME)).find(name));
  }

  /** Dials an address and returns the peer's identity. */
  PeerId connect(DialTarget target) throws IOException {
    return await(network -> network.connect(target.toString()).map(PeerConnection::peer));
  }

  /** Dials these addresses, and returns the identity of the first peer that accepts. */
  PeerId connectAny(List<DialTarget> targets) throws IOException {
    if (targets.isEmpty()) {
      throw new IllegalArgumentException(
          "this network has no fixed address; add --lan, or --bootstrap with the address of a member");
    }
    return await(network -> {
      List<Future<PeerConnection>> dials =
          targets.stream().map(target -> network.connect(target.toString())).toList();
      firstDials = Future.join(dials);
      return Future.any(dials)
          .transform(end -> dials.stream()
              .filter(Future::succeeded)
              .findFirst()
              .map(dial -> dial.map(PeerConnection::peer))
              .orElseGet(() -> Future.failedFuture(new IllegalStateException(
                  dials.stream()
                      .map(dial -> dial.cause().getMessage())
                      .collect(Collectors.joining("; ")),
                  end.cause()))));
    });
  }

  /** Waits until LAN discovery has found the node's peers, and returns one of them. */
  PeerId joinLan(Duration timeout) throws IOException {
    return await(network -> LanJoinWaiter.await(vertx, NAME, timeout)
        .compose(joined -> network.peers())
        .map(all -> all.stream()
            .map(one -> one.connection().peer())
            .findFirst()
            .orElseThrow(
                () -> new IllegalStateException("the node on the LAN has closed the connection"))));
  }

  /**
   * Runs an operation on the node's context and waits for it. An {@link IllegalArgumentException}
   * is rethrown; other failures become an {@link IOException} with the same message.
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

  /** Like {@link #await}, for a request. Without a reply it is unconfirmed, if its handler may have run. */
  <T> T awaitReply(Function<PeerNetwork, Future<T>> request) throws IOException {
    try {
      return await(request);
    } catch (IOException problem) {
      throw problem.getCause() instanceof PeerException failed
              && failed.mayHaveBeenProcessed()
              && failed.failure() != Failure.REFUSED
          ? UnfinishedCommandException.unconfirmed(String.valueOf(failed.getMessage()), failed)
          : problem;
    }
  }

  /** Closes the connections gracefully. A slow stop does not change the command's result. */
  @Override
  public void close() {
    try {
      vertx.close().await(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      LOG.warn("stopping the temporary node timed out");
    } finally {
      logsAsBefore.run();
    }
  }
}
