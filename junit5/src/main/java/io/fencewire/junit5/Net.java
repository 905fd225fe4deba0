package io.fencewire.junit5;

import static java.util.stream.Collectors.joining;

import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A network of real nodes for one test: TLS on loopback, free ports, and one Vert.x per node. Nodes
 * are numbered from 0. Blocking methods time out after 10 s, in a private network after 30 s, and
 * fail with the reason.
 *
 * <p>{@link FencewireTest} injects one. Elsewhere, such as for a whole class, create it and
 * {@link #close} it.
 */
public final class Net implements AutoCloseable {
  /** The nodes form a full mesh. With more, handshakes time out on a small machine. */
  private static final int NODES_MAX = 10;

  private static final long AGAIN_MILLIS = 50;

  /** The built-in role with all rights. */
  private static final String ALL_RIGHTS = "member";

  private final Path keys;
  private final Vertx between = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final List<Member> members = new CopyOnWriteArrayList<>();
  private final Map<Set<Member>, Link> links = new ConcurrentHashMap<>();
  private final Object news = new Object();
  private final PresetTopology topology;
  private final boolean keepsMessages;
  private final BiConsumer<Integer, FencewireOptions> nodeOptions;

  /** Null in an open network. */
  private final NetOwner owner;

  /**
   * Longer during startup: a new JVM loads thousands of classes, maybe on a busy machine. It stays so
   * in a private network, where a removal waits for silent replicas.
   */
  Duration patience = Duration.ofSeconds(30);

  /** Starts this many nodes, and connects them. */
  public Net(int nodes) {
    this(nodes, false);
  }

  /**
   * Starts this many nodes, and connects them.
   *
   * @param keepsMessages whether each node persists its messages, so that it has them after
   *     {@link #startAll}
   */
  public Net(int nodes, boolean keepsMessages) {
    this(nodes, new NetOptions().setKeepsMessages(keepsMessages));
  }

  /**
   * Starts a private network with this many nodes, and connects them. They are the members
   * {@code node-0}, {@code node-1} and so on, and have all rights.
   *
   * @param keepsMessages whether each node persists its messages
   */
  public static Net privateNetwork(int nodes, boolean keepsMessages) {
    return new Net(nodes, new NetOptions().setKeepsMessages(keepsMessages).setPolicyFormat(1));
  }

  /** Starts this many nodes with options, and connects them. */
  public Net(int nodes, NetOptions options) {
    this.keepsMessages = options.keepsMessages;
    this.nodeOptions = options.nodeOptions;
    this.topology = new PresetTopology(members, options.presets);
    boolean isPrivate = options.policyFormat != 0;
    if (nodes < 1 || nodes > NODES_MAX) {
      throw new IllegalArgumentException("nodes must be 1 to " + NODES_MAX + ", not " + nodes);
    }
    try {
      keys = Files.createTempDirectory("fencewire");
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
    owner = isPrivate ? new NetOwner(members, options.policyFormat) : null;
    try {
      if (isPrivate) {
        await(owner.create(keys.resolve("owner")));
      }
      await(Future.all(Stream.generate(() -> join(unchanged -> {})).limit(nodes).toList()));
      awaitConnected();
      if (!isPrivate) {
        patience = Duration.ofSeconds(10);
      }
    } catch (Throwable problem) {
      close();
      throw problem;
    }
  }

  /** The number of nodes, including killed ones. */
  public int size() {
    return members.size();
  }

  /** The running node with this number. */
  public Node node(int i) {
    return running(i).node();
  }

  /** The node's Vert.x, for deploying verticles that use it. */
  public Vertx vertx(int i) {
    return running(i).vertx();
  }

  /**
   * The owner of a private network. It dials the nodes that run now, so call this again after a
   * restart. Cuts, delays and limits do not apply to it, but it can't dial a hidden node.
   */
  public NetworkOwner owner() {
    requirePrivate("owner()");
    return await(owner.current());
  }

  /**
   * Makes a node of a private network ignore every later policy, as a thief or an accomplice would.
   * It still admits removed members, and forwards their messages. This lasts through restarts.
   */
  public void ignorePolicy(int i) {
    requirePrivate("ignorePolicy");
    running(i).ignorePolicy();
  }

  private void requirePrivate(String call) {
    if (owner == null) {
      throw new IllegalStateException(
          call
              + " needs a private network; use @FencewireTest(privateNetwork = true) or Net.privateNetwork");
    }
  }

  /**
   * Partitions two nodes. Their sockets close abruptly, data in flight is lost, and neither can
   * dial the other until {@link #heal}. They still reach each other through a third node.
   */
  public void cut(int a, int b) {
    await(link(a, b).cut());
  }

  /** Ends the partition between two nodes. {@link #awaitConnected} reconnects them immediately. */
  public void heal(int a, int b) {
    Link link = link(a, b);
    if (link.isCut()) {
      awaitApart(a, b); // else the broken connection could still pass for a new one
    }
    link.heal();
  }

  /**
   * Adds latency between two nodes, in each direction; {@link Duration#ZERO} removes it. An hour
   * simulates a black hole: nothing arrives, and no socket closes.
   */
  public void delay(int a, int b, Duration time) {
    await(link(a, b).delay(time));
  }

  /**
   * Limits the bandwidth between two nodes, in each direction, until {@link #removeLimit}. All
   * their connections share it, and {@link #delay} adds to it. Data arrives in packets of at most
   * 1,400 bytes. None is dropped: a faster sender gets backpressure.
   *
   * @param bytesPerSecond at least 1; TLS and protocol overhead count
   */
  public void limit(int a, int b, long bytesPerSecond) {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException(
          "the limit between nodes " + a + " and " + b + " must be at least 1 byte a second, not "
              + bytesPerSecond + "; removeLimit removes it");
    }
    await(link(a, b).limit(bytesPerSecond));
  }

  /** Removes the bandwidth limit between two nodes, also for queued data. */
  public void removeLimit(int a, int b) {
    await(link(a, b).limit(BandwidthLimiter.UNLIMITED));
  }

  /**
   * Puts a node behind NAT: no other node can dial it. Its connections break, and
   * {@link #awaitConnected} makes it dial the others. Two hidden nodes never connect directly; the
   * other nodes relay between them.
   */
  public void hide(int i) {
    Member hidden = running(i);
    hidden.hide();
    List<Link> uncut = linksOf(hidden).filter(link -> !link.isCut()).toList();
    await(Future.all(uncut.stream().map(Link::cut).toList()));
    for (int other = 0; other < size(); other++) {
      if (other != i) {
        awaitApart(i, other); // else a broken connection could still pass for a new one
      }
    }
    uncut.forEach(Link::heal);
  }

  /** Freezes a node and its Vert.x, like a long garbage collection pause. */
  public void pause(int i) {
    await(running(i).pause());
  }

  /** Resumes a paused node. */
  public void resume(int i) {
    running(i).resume();
  }

  /**
   * Crashes a node and its Vert.x. Its peers get no disconnect message: their sockets just close.
   */
  public void kill(int i) {
    Member killed = running(i);
    killed.die();
    await(Future.all(linksOf(killed).map(Link::sever).toList()));
    await(killed.close());
    await(killed.closeVertx());
  }

  private Stream<Link> linksOf(Member one) {
    return links.entrySet().stream()
        .filter(link -> link.getKey().contains(one))
        .map(Map.Entry::getValue);
  }

  /** Restarts a killed node, with the same identity, a new port and a new Vert.x. */
  public void start(int i) {
    Member killed = member(i);
    if (killed.runs()) {
      throw new IllegalStateException(killed + " is running; kill it first");
    }
    await(start(killed));
  }

  /** Shuts all nodes down gracefully. */
  public void stopAll() {
    List<Member> running = members.stream().filter(Member::runs).toList();
    await(Future.join(running.stream().map(Member::close).toList()));
    for (Member ended : running) {
      await(Future.all(linksOf(ended).map(Link::sever).toList()));
    }
    await(Future.join(running.stream().map(Member::closeVertx).toList()));
  }

  /** Starts all stopped nodes, and connects them. */
  public void startAll() {
    await(Future.all(
        members.stream().filter(member -> !member.runs()).map(this::start).toList()));
    awaitConnected();
  }

  /** Starts an additional node, and returns its number. {@link #awaitConnected} connects it. */
  public int start() {
    return start(unchanged -> {});
  }

  /** The same with changed options, which last through its restarts. */
  public int start(Consumer<FencewireOptions> change) {
    int next = size();
    await(join(change));
    return next;
  }

  /**
   * Invites a member to a private network, starts its node, and returns the number. The others learn
   * of it when {@link #awaitConnected} connects it.
   *
   * @param role {@code member}, {@code relay}, or one that the {@link #owner} has set
   */
  public int start(String member, String role) {
    return start(member, role, unchanged -> {});
  }

  /** The same with changed options, which last through its restarts. */
  public int start(String member, String role, Consumer<FencewireOptions> change) {
    requirePrivate("start(member, role)");
    int next = size();
    await(join(member, role, change));
    return next;
  }

  /**
   * Connects all running nodes, and waits until both ends see every connection. Pairs that are
   * {@link #cut} or both {@link #hide hidden} are skipped. In a private network, so are pairs of which
   * one refuses the other as no member. A node with the preset of a device or a gateway needs only one uplink.
   */
  public void awaitConnected() {
    List<List<Member>> apart;
    do { // a new connection may bring a policy that ends a refusal
      members.forEach(Member::forgetRefusals);
      apart = unconnected();
      connectMissing();
    } while (owner != null && !unconnected().containsAll(apart));
  }

  private void connectMissing() {
    until(
        () -> missing().isEmpty(),
        () -> missing().forEach(Net::connect),
        () -> missing().stream().map(Net::why).collect(joining("\n", "not connected:\n", "")));
  }

  /** The newer one dials, unless the older one is hidden or needs it as an uplink. */
  private static void connect(List<Member> pair) {
    Member older = pair.get(0);
    Member newer = pair.get(1);
    if (older.isHidden() || PresetTopology.isBelow(older, newer)) {
      older.dial(newer);
    } else {
      newer.dial(older);
    }
  }

  /** Waits until neither of two nodes has a direct connection to the other. */
  public void awaitApart(int a, int b) {
    Member one = member(a);
    Member other = member(b);
    until(
        () -> !one.holds(other) && !other.holds(one),
        () -> {},
        () -> one + " and " + other + " are still connected");
  }

  /**
   * Waits for a future's result. Throws an {@link AssertionError} on a timeout, or with the
   * future's failure as its cause.
   */
  public <T> T await(Future<T> future) {
    try {
      return future.await(patience.toNanos(), TimeUnit.NANOSECONDS);
    } catch (Exception problem) {
      // Many failures of Vert.x have no stack trace: this one has the line of the test.
      throw future.isComplete()
          ? new AssertionError(problem)
          : new AssertionError("await timed out after " + patience.toSeconds() + " s", problem);
    }
  }

  /** Stops all nodes, and deletes their files. */
  @Override
  public void close() {
    await(Future.join(members.stream().map(Member::close).toList()));
    await(Future.join(members.stream().map(Member::closeVertx).toList()));
    await(between.close());
    if (owner != null) {
      await(owner.close());
    }
    try (Stream<Path> files = Files.walk(keys)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  private String nextName() {
    return "node-" + size();
  }

  private Future<?> join(Consumer<FencewireOptions> change) {
    return join(nextName(), null, change);
  }

  /** Without a role, the node has all rights. */
  private Future<?> join(String member, String role, Consumer<FencewireOptions> change) {
    String name = nextName();
    Member newcomer = new Member(name, keys.resolve(name), keepsMessages, this::changed);
    if (topology.presetOf(size()) != null) {
      newcomer.options().setPreset(topology.presetOf(size()));
    }
    nodeOptions.accept(size(), newcomer.options());
    change.accept(newcomer.options());
    newcomer.adaptPreset();
    topology.introduce(newcomer);
    if (owner != null) {
      newcomer
          .options()
          .setInvitation(await(owner.invite(member, role == null ? usualRole(newcomer) : role)));
    }
    if (newcomer.hasNoInboundSlots()) {
      newcomer.hide();
    }
    List<Future<?>> open = new ArrayList<>();
    for (Member other : members) {
      Link link = new Link(between, newcomer, other);
      links.put(Set.of(newcomer, other), link);
      open.add(link.open(newcomer));
      open.add(link.open(other));
    }
    members.add(newcomer);
    open.add(start(newcomer));
    return Future.all(open);
  }

  private String usualRole(Member node) {
    if (node.preset() != Preset.HUB) {
      return ALL_RIGHTS;
    }
    await(owner.addHubRole());
    return NetOwner.HUB_ROLE;
  }

  private Future<?> start(Member member) {
    return member.start(told -> lead(member, told));
  }

  /** Redirects a dial to the link that leads to the node at that address. */
  private SocketAddress lead(Member dialler, SocketAddress told) throws ConnectException {
    if (owner != null && !dialler.runs()) { // it may be about to ignore the policy
      throw new ConnectException(dialler + " is not running");
    }
    if (owner != null && owner.isUnused(told)) {
      throw new ConnectException("the test has no bootstrap peer; awaitConnected connects nodes");
    }
    int aliased = topology.nodeAt(told);
    if (aliased >= size() || (aliased >= 0 && member(aliased) == dialler)) {
      throw new ConnectException("no other node runs at " + told);
    }
    for (Member listener : members) {
      if (listener != dialler
          && (aliased >= 0 ? listener == member(aliased) : listener.listensAt(told))) {
        return links.get(Set.of(dialler, listener)).towards(listener);
      }
    }
    return told;
  }

  private Member member(int i) {
    if (i < 0 || i >= size()) {
      throw new IllegalArgumentException(
          "there is no node " + i + "; the nodes are 0 to " + (size() - 1));
    }
    return members.get(i);
  }

  private Member running(int i) {
    Member member = member(i);
    if (!member.runs()) {
      throw new IllegalStateException(member + " was killed; start(" + i + ") starts it again");
    }
    return member;
  }

  private Link link(int a, int b) {
    if (a == b) {
      throw new IllegalArgumentException(
          "a link needs two different nodes, not " + a + " and " + b);
    }
    return links.get(Set.of(member(a), member(b)));
  }

  /** Pairs that should be connected and are not, the older node first. */
  private List<List<Member>> missing() {
    return unconnected().stream()
        .filter(pair -> owner == null || !pair.get(0).isRefused(pair.get(1)))
        .toList();
  }

  /** The same, including the pairs that a policy keeps apart. */
  private List<List<Member>> unconnected() {
    List<Member> run = members.stream().filter(Member::runs).toList();
    return run.stream()
        .flatMap(newer ->
            run.stream().takeWhile(older -> older != newer).map(older -> List.of(older, newer)))
        .filter(pair -> !links.get(Set.copyOf(pair)).isCut())
        .filter(pair -> !pair.stream().allMatch(Member::isHidden))
        .filter(pair -> !pair.get(0).isConnected(pair.get(1)))
        .filter(pair -> topology.needsConnection(pair.get(0), pair.get(1), this::canDial))
        .toList();
  }

  private boolean canDial(Member dialler, Member listener) {
    return listener.runs()
        && !listener.isHidden()
        && !links.get(Set.of(dialler, listener)).isCut();
  }

  private static String why(List<Member> pair) {
    Member one = pair.get(0);
    Member other = pair.get(1);
    return one + " to " + other + ": " + one.ending(other) + "\n" + other + " to " + one + ": "
        + other.ending(one);
  }

  private void changed() {
    synchronized (news) {
      news.notifyAll();
    }
  }

  private void until(BooleanSupplier done, Runnable meanwhile, Supplier<String> late) {
    long end = System.nanoTime() + patience.toNanos();
    synchronized (news) {
      while (!done.getAsBoolean()) {
        if (System.nanoTime() - end >= 0) {
          throw new AssertionError("after " + patience.toSeconds() + " s " + late.get());
        }
        meanwhile.run();
        try {
          news.wait(AGAIN_MILLIS);
        } catch (InterruptedException stopped) {
          Thread.currentThread().interrupt();
          throw new IllegalStateException("the test was interrupted", stopped);
        }
      }
    }
  }
}
