package io.fencewire;

import io.fencewire.api.Discovery;
import io.fencewire.assembly.ClusterIdentityCheck;
import io.fencewire.assembly.MembershipCheck;
import io.fencewire.assembly.NodeAssembly;
import io.fencewire.assembly.NodeCredentials;
import io.fencewire.assembly.NodeEnvironment;
import io.fencewire.assembly.NodeLayer;
import io.fencewire.assembly.NodeReservations;
import io.fencewire.assembly.ReleaseCheck;
import io.fencewire.assembly.SystemEnvironment;
import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.EventLoopRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.VertxInternals;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.options.ConfigurationException;
import io.fencewire.options.DataDirectory;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.Invitation;
import io.fencewire.protocol.identity.CorrettoAccelerator;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.identity.StartCounter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.server.PeerServerVerticle;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.storage.file.StorageDirectory;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One whole node. It loads the node's key and membership, and deploys the verticles of its {@link NodeAssembly}, which
 * communicate only over the event bus. They are undeployed with this verticle, in reverse order.
 */
public final class NodeVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(NodeVerticle.class);

  private final Callable<NodeOptions> options; // it may read files
  private final @Nullable Discovery discovery;
  private final boolean mayRename;
  private final boolean mayChooseBook;
  private @Nullable SigningIdentity identity;
  private long startNumber;
  private Duration closeWait = Duration.ZERO;
  private @Nullable Context caller;
  private @Nullable StartCounter starts;
  private @Nullable NodeReservations reservations;
  private @Nullable Closeable keyLock;
  private @Nullable MembershipStore membership;
  private @Nullable NodeAssembly assembly;
  private UnaryOperator<StorageDirectory> diskWrapper = UnaryOperator.identity();
  private final Set<Supplier<Future<?>>> stopListeners = ConcurrentHashMap.newKeySet();
  private @Nullable NodeLayer layers;
  private final AtomicBoolean isStopped = new AtomicBoolean();
  private final Promise<Void> stopped = Promise.promise();

  // Vert.x calls no stop() if it closes during the start. It holds a hook weakly.
  private final io.vertx.core.Closeable closeHook =
      done -> stop().onComplete(end -> done.succeed());

  @SuppressWarnings("NullAway.Init")
  private DiskExecutor diskThreads;

  /** A node that takes its options from the verticle's configuration. */
  public NodeVerticle() {
    this(null, null);
  }

  /**
   * A node with these options.
   *
   * @param options null for those in the verticle's configuration
   * @param identity null for the one in the key file
   */
  public NodeVerticle(@Nullable NodeOptions options, @Nullable SigningIdentity identity) {
    this.options = options == null ? this::configured : () -> options;
    this.identity = identity;
    this.startNumber = StartCounter.byClock(System.currentTimeMillis());
    this.discovery = null;
    this.mayRename = false;
    this.mayChooseBook = false;
  }

  /** Sets the context of the discovery. If it is a verticle's, the node may share its event loop. */
  NodeVerticle startedBy(Context application) {
    caller = application;
    return this;
  }

  /** An embedded node. */
  NodeVerticle(FencewireOptions config) {
    if (config.wantsAdminPort()) {
      LOG.warn(
          "admin.enabled has no effect here: only fencewire.jar, the program, has an admin port");
    }
    FencewireOptions copy = new FencewireOptions(config);
    this.options = () -> {
      NodeOptions parsed = copy.forNode();
      Path key = copy.keepsKey()
          ? parsed.key()
          : vertx.isClustered() && !copy.hasPreset()
              ? null
              : MembershipCheck.keyInDirectory(parsed, copy.hasPreset());
      identity = key == null ? parsed.keys().create(new SecureRandom()) : null;
      return key == null ? parsed : parsed.withKey(key);
    };
    this.startNumber = 0; // nobody knows this identity yet
    this.discovery = config.discovery();
    this.mayRename = config.isNameDrawn();
    this.mayChooseBook = !config.isBookSet();
  }

  /** Wraps the disk of {@code storage.directory}, to inject faults. Call it before the start. */
  void wrapDisk(UnaryOperator<StorageDirectory> wrapper) {
    diskWrapper = wrapper;
  }

  /** The node's name in this Vert.x, once it has started. */
  String name() {
    return Objects.requireNonNull(reservations, "the node has not started").node();
  }

  /** The node's identity, once it has started. */
  public PeerId identity() {
    return Objects.requireNonNull(identity, "the node has not started").peerId();
  }

  /** Where the node's servers in this JVM listen, once it has started. */
  public ListenAddress listening() {
    return first().listening();
  }

  /** Where they accept WebSockets; null if nowhere. */
  public @Nullable ListenAddress webSocketAddress() {
    return assembly != null && servers().isEmpty() ? null : first().webSocketAddress();
  }

  /** The ids of the node's servers in this JVM. They change with each start. */
  public List<ServerId> serverIds() {
    return servers().stream().map(PeerServerVerticle::serverId).toList();
  }

  @Override
  public Future<?> start() {
    diskThreads = new DiskExecutor(vertx);
    VertxInternals.addCloseHook(context, closeHook);
    return startStep(() -> {
          NodeOptions requested = options.call();
          ReleaseCheck.run(requested, identity == null);
          return requested;
        })
        .compose(this::start)
        .recover(problem -> stop().transform(released -> Future.failedFuture(problem)));
  }

  /** Disk tasks run in order. So what a step opens is either closed by the stop, or never opened. */
  private <T> Future<T> startStep(Callable<T> step) {
    return diskThreads.executeBlocking(() -> {
      if (isStopped() || VertxInternals.isUndeployed(context)) {
        throw new IllegalStateException("the node was stopped during its start");
      }
      return step.call();
    });
  }

  private Future<?> start(NodeOptions requested) {
    requested.rolesMustSuit(vertx.isClustered());
    warnOfName(requested.server().profile().network());
    NodeReservations made = new NodeReservations(vertx, requested.node());
    reservations = made;
    made.name(mayRename);
    made.port(requested.server().listen());
    return begin(requested.named(made.node()), made);
  }

  /** Nodes with another network name can't connect, and a copied name may look the same. */
  private static void warnOfName(String network) {
    String unmeant = InvisibleCharacters.unmeant(network);
    if (!unmeant.isEmpty()) {
      LOG.warn(
          "network.name = {} has {}: only nodes whose name has that too are in this network",
          InvisibleCharacters.quoted(network),
          unmeant);
    }
  }

  private Future<?> begin(NodeOptions given, NodeReservations made) {
    boolean hasKeyFile = identity == null;
    return identity(given).compose(known -> {
      identity = known;
      CorrettoAccelerator.loadLater(vertx);
      made.identity(known.peerId());
      given.mustSuitEnrolment(hasKeyFile);
      return join(given, known, hasKeyFile).compose(chosen -> assemble(chosen, known));
    });
  }

  private Future<?> assemble(NodeOptions chosen, SigningIdentity known) {
    NodeEnvironment environment = new SystemEnvironment(vertx, diskWrapper);
    NodeAssembly parts = new NodeAssembly(
        vertx, chosen, new NodeCredentials(known, startNumber, starts, membership), environment);
    assembly = parts;
    return agreed(chosen, known)
        .compose(agreed -> startStepIf(parts.hasStorage(), parts::openStorage))
        .compose(opened -> deployAll(chosen, parts, environment))
        .compose(deployed -> startStepIf(parts.hasFiles(), parts::monitorFiles));
  }

  /** A node without files starts no disk thread for a step that has no work. */
  private Future<?> startStepIf(boolean hasWork, Runnable step) {
    return hasWork ? startStep(Executors.callable(step)) : Future.succeededFuture();
  }

  /** A stored membership counts without an invitation, too. A member may get an address book. */
  private Future<NodeOptions> join(NodeOptions given, SigningIdentity known, boolean hasKeyFile) {
    Invitation invitation = given.member().invitation();
    boolean isOnDisk = hasKeyFile || given.member().folder() != null;
    if (invitation == null && !isOnDisk) {
      return Future.succeededFuture(given);
    }
    return startStep(() -> {
      if (invitation != null) {
        given.in(invitation.network()); // nothing is stored for a start that fails
      } else if (given.member().folder() == null && Files.notExists(given.memberFolder())) {
        return given;
      }
      try {
        MembershipStore store = MembershipStore.open(
            isOnDisk ? MembershipFolder.at(given.memberFolder()) : MembershipFolder.inMemory(),
            invitation,
            Ed25519Identity::fromSeed,
            known,
            given.journal().folder() != null,
            given.member().enrolment().applies());
        if (store == null) { // else a member whose volume is missing would serve strangers
          throw new ConfigurationException(
              "network.folder = " + given.memberFolder()
                  + " has no membership; set network.invitation, or for an open network have no such directory");
        }
        if (hasKeyFile) {
          MembershipCheck.markKey(given);
        } else if (given.journal().folder() != null) {
          LOG.warn(
              "{}: storage.directory is set, but no key file. After each restart, removals wait for the old identity as a silent replica",
              given.node());
        }
        membership = store;
        return isOnDisk && mayChooseBook && !vertx.isClustered() ? given.withMemberBook() : given;
      } catch (FileSystemException problem) {
        throw new ConfigurationException("network.folder = " + given.memberFolder() + " is wrong: "
            + problem + "; set it to a directory that this node can write");
      } catch (IOException problem) {
        throw new ConfigurationException("can't join the private network: " + problem.getMessage()
            + (isOnDisk ? " (network.folder = " + given.memberFolder() + ")" : ""));
      }
    });
  }

  @Override
  public Future<?> stop() {
    if (isStopped.compareAndSet(false, true)) {
      // Before another node can take the name.
      Future<?> told = Future.succeededFuture()
          .compose(
              begun -> Future.join(stopListeners.stream().map(Supplier::get).toList()));
      Future.join(told, release()).<Void>mapEmpty().onComplete(stopped);
    }
    return stopped.future();
  }

  /** Stops a started node without Vert.x's undeployment, which passes through the application's loops. */
  Future<Void> close() {
    NodeLayer parts = Objects.requireNonNull(layers, "the node has not started");
    Future<?> ended = parts
        .stop()
        .eventually(() -> isStopped()
            ? Future.succeededFuture()
            : NodeLayer.run(parts.context(), this::stop).mapEmpty());
    return Future.join(ended, stopped.future()).mapEmpty();
  }

  /** How long a close may wait for jobs and peers. */
  Duration closeWait() {
    return closeWait;
  }

  /** Whether Vert.x has begun to undeploy the node. */
  boolean isUndeploying() {
    return layers != null && layers.isUndeploying();
  }

  boolean isStopped() {
    return isStopped.get();
  }

  /** Returns false if the node has stopped. Then the listener may never run. */
  boolean addStopListener(Supplier<Future<?>> listener) {
    stopListeners.add(listener);
    return !isStopped();
  }

  void removeStopListener(Supplier<Future<?>> listener) {
    stopListeners.remove(listener);
  }

  private Future<?> release() {
    if (assembly != null) {
      assembly.release();
    }
    if (reservations != null) {
      reservations.release();
    }
    return diskThreads
        .<@Nullable Void>executeBlocking(this::closeFiles)
        .onFailure(
            problem -> LOG.warn("Failed to release the key file or storage.directory", problem))
        .otherwiseEmpty();
  }

  private @Nullable Void closeFiles() throws IOException {
    try {
      if (assembly != null) {
        assembly.closeFiles();
      }
    } finally {
      if (keyLock != null) {
        keyLock.close();
      }
    }
    return null;
  }

  private NodeOptions configured() {
    NodeSettings settings = NodeSettings.read(config()).withStoredMembership();
    if (settings.admin().enabled()) {
      throw new ConfigurationException(
          "admin.enabled = true is wrong: only fencewire.jar, the program, has an"
              + " admin port; use PeerNetwork for an embedded node");
    }
    NodeOptions parsed = NodeOptions.of(settings);
    DataDirectory.create(settings);
    return parsed;
  }

  private Future<SigningIdentity> identity(NodeOptions chosen) {
    if (identity != null) {
      return Future.succeededFuture(identity);
    }
    return startStep(() -> {
      chosen.mustSuit(vertx.isClustered());
      MembershipCheck.checkKey(chosen);
      boolean isNew = Files.notExists(chosen.key());
      SigningIdentity kept = KeyFile.loadOrCreate(chosen.key(), chosen.keys(), new SecureRandom());
      if (!vertx.isClustered()) { // there, all JVMs of a node have the same key
        keyLock = KeyFile.lock(chosen.key(), chosen.node());
      }
      if (chosen.gossip().signs()) {
        starts = new StartCounter(chosen.key(), chosen.refresh().book());
        startNumber = starts.next(isNew, System.currentTimeMillis());
      }
      return kept;
    });
  }

  private Future<Void> agreed(NodeOptions chosen, SigningIdentity known) {
    return new ClusterIdentityCheck(
            new NodeBus(vertx, chosen.node()),
            known.peerId(),
            membership == null ? Bytes.EMPTY : membership.state().network().id())
        .begin(this::leave);
  }

  private void leave() {
    vertx
        .undeploy(deploymentID())
        .onFailure(problem -> LOG.warn("Failed to stop the node", problem));
  }

  private Future<?> deployAll(NodeOptions chosen, NodeAssembly parts, NodeEnvironment environment) {
    ArrayDeque<Deployable> verticles = new ArrayDeque<>(parts.parts(context, this::discover));
    closeWait = chosen.drain().plus(chosen.gossip().linger());
    EventLoopRegistry.of(vertx)
        .add(chosen.node(), Objects.requireNonNullElse(caller, context), caller != null);
    layers = new NodeLayer(
        verticles,
        (part, given) -> environment.serverContext(
            given,
            chosen.node(),
            part instanceof PeerServerVerticle server ? servers().indexOf(server) : 0));
    return vertx.deployVerticle(layers).andThen(deployed -> {
      if (deployed.succeeded()) {
        parts.deployed();
      }
    });
  }

  private Future<List<DialTarget>> discover() {
    Discovery source = discovery;
    if (source == null) {
      return Future.succeededFuture(List.of());
    }
    Promise<List<String>> addresses = VertxInternals.promise(vertx.getOrCreateContext());
    Objects.requireNonNullElse(caller, context)
        .runOnContext(
            turn -> Future.succeededFuture().compose(asked -> source.find()).onComplete(addresses));
    return addresses.future().map(found -> found.stream().map(DialTarget::parse).toList());
  }

  private List<PeerServerVerticle> servers() {
    return assembly == null ? List.of() : assembly.servers();
  }

  private PeerServerVerticle first() {
    if (servers().isEmpty()) {
      throw new IllegalStateException("the node has not started, or has no server in this JVM");
    }
    return servers().get(0);
  }
}
