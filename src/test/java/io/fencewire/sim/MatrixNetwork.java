package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.sim.MatrixCell.Author;
import io.fencewire.sim.MatrixCell.ConsumerKind;
import io.fencewire.sim.MatrixCell.Loss;
import io.fencewire.sim.MatrixCell.Place;
import io.fencewire.storage.journal.JournalOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The nodes that one {@link MatrixCell} needs, their links and their clock. */
final class MatrixNetwork {
  static final String TOPIC = "busy";

  private static final int HOSTS_MAX = 8;
  private static final long EVICTING_BYTES = 12 << 10;

  final World world;
  final ReplicaNetwork replicas;
  final ReplicaHost author;

  /** Runs the application that receives. */
  final ReplicaHost consumer;

  /** Has the consumer's offsets: the hub of a group, and else the consumer's own node. */
  final ReplicaHost reader;

  /** The nodes that may store a message on its way from the author to {@link #reader}. */
  final List<ReplicaHost> between = new ArrayList<>();

  /** The nodes that lose their links to all others when the consumer is cut off. */
  final List<ReplicaHost> consumerSide = new ArrayList<>();

  final List<ReplicaHost> hubs = new ArrayList<>();

  private final MatrixCell cell;
  private final Choices choices;
  private final SimNet.SharedLink traffic = new SimNet.SharedLink(1 << 30);
  private final List<ReplicaHost> devices = new ArrayList<>();
  // The gateways that die after the first messages, and those of them that may return.
  private final List<ReplicaHost> lost = new ArrayList<>();
  private final List<ReplicaHost> returning = new ArrayList<>();
  private boolean isConsumerCut;
  private boolean isAuthorCut;
  private Runnable onTick = () -> {};

  MatrixNetwork(World world, MatrixCell cell) {
    this.world = world;
    this.cell = cell;
    choices = world.choices();
    replicas = new ReplicaNetwork(world, HOSTS_MAX, Set.of());
    replicas.isPrivate = choices.oneIn(2);
    boolean isGroup = cell.consumer() == ConsumerKind.GROUP;
    boolean readsAtHub = isGroup || cell.consumerPlace() == Place.HUB;
    boolean needsNodeBetween = cell.loss() != Loss.ROLLBACK
        && cell.authorPlace() != Place.DEVICE
        && cell.authorPlace() != Place.DUAL
        && (cell.loss() != Loss.OUTAGE || cell.consumer() == ConsumerKind.SUBSCRIBER);

    // Nodes that can be dialled come first.
    addHub(List.of());
    if (readsAtHub ? needsNodeBetween || !choices.oneIn(3) : choices.oneIn(3)) {
      addHub(hubs);
    }
    boolean dialsAll = choices.oneIn(2);
    List<ReplicaHost> authorHubs = dialsAll ? List.copyOf(hubs) : List.of(hubs.get(0));
    ReplicaHost lastHub = hubs.get(hubs.size() - 1);
    List<ReplicaHost> consumerHubs = dialsAll && !isGroup ? List.copyOf(hubs) : List.of(lastHub);
    List<ReplicaHost> authorPath = addDialable(cell.authorPlace(), authorHubs);
    List<ReplicaHost> consumerPath;
    if (cell.consumerPlace() == Place.HUB) {
      consumerPath = List.of(lastHub);
    } else if (maySharePath() && choices.oneIn(3)) {
      consumerPath = authorPath;
    } else {
      consumerPath = addDialable(cell.consumerPlace(), consumerHubs);
    }
    replicas.net.hideFrom(replicas.hosts.size());
    author = addHidden(cell.authorPlace(), authorPath);
    consumer = addHidden(cell.consumerPlace(), consumerPath);
    reader = isGroup ? lastHub : consumer;

    Stream.of(reader, consumer).distinct().forEach(consumerSide::add);
    boolean hasOwnGateway =
        (cell.consumerPlace() == Place.DEVICE || cell.consumerPlace() == Place.DUAL)
            && !consumerPath.equals(authorPath);
    if (hasOwnGateway && (isGroup || choices.oneIn(2))) {
      consumerSide.addAll(consumerPath);
    }
    replicas.hosts.stream()
        .filter(host -> host != author && host != reader && !lost.contains(host))
        .filter(host -> !isGroup || !consumerSide.contains(host))
        .forEach(between::add);
    if (isGroup && cell.consumerPlace() == Place.FULL && cell.loss() != Loss.OUTAGE) {
      between.add(consumer); // it is a replica, from which the group's hub would get what is lost
    }
    replicas.hosts.forEach(this::configure);
    applyCuts();
    world.note(
        704,
        () -> "%s network; author %s, consumer %s, offsets at %s, hubs %s, between %s"
            .formatted(
                replicas.isPrivate ? "private" : "open", author, consumer, reader, hubs, between));
    replicas.hosts.forEach(host -> host.note(() -> "has a cache of %d bytes%s%s"
        .formatted(
            host.memoryBytes,
            host.isGateway ? ", is a gateway" : "",
            host.journal.folder() == null ? ", has no directory" : "")));
  }

  /**
   * Whether both may be in one site. A gateway that is cut off gets nothing that it could lose, and
   * one that is away leaves its device alone.
   */
  private boolean maySharePath() {
    boolean isAuthorInSite = cell.authorPlace() == Place.DEVICE
        || (cell.authorPlace() == Place.GATEWAY && cell.author() == Author.ONLINE);
    return cell.consumer() != ConsumerKind.GROUP
        && (cell.consumerPlace() == Place.DEVICE
            ? isAuthorInSite
            : cell.consumerPlace() == Place.GATEWAY
                && cell.authorPlace() == Place.DEVICE
                && cell.loss() == Loss.ROLLBACK);
  }

  private ReplicaHost addHub(List<ReplicaHost> dialled) {
    ReplicaHost hub = add(false, dialled);
    hubs.add(hub);
    return hub;
  }

  /** Returns the node of this place if it can be dialled, and else those that it will dial. */
  private List<ReplicaHost> addDialable(Place place, List<ReplicaHost> upstream) {
    return switch (place) {
      case FULL, EDGE -> upstream;
      case HUB -> List.of(addHub(upstream));
      case GATEWAY, DEVICE -> List.of(addGateway(upstream));
      case DUAL -> {
        List<ReplicaHost> both = List.of(addGateway(upstream), addGateway(upstream));
        if (choices.oneIn(2)) {
          lost.add(Collections.min(both, Comparator.comparing(SiteNetwork::id)));
        }
        yield both;
      }
      case FALLBACK -> {
        ReplicaHost gateway = addGateway(upstream);
        lost.add(gateway);
        if (choices.oneIn(2)) {
          returning.add(gateway);
        }
        yield List.of(gateway);
      }
    };
  }

  private ReplicaHost addGateway(List<ReplicaHost> upstream) {
    ReplicaHost gateway = add(true, upstream);
    gateway.isGateway = true;
    return gateway;
  }

  /** Kills the gateways that this cell loses, and gives their devices the time of a failover. */
  void loseGateways() {
    lost.forEach(gateway -> gateway.crash(choices.oneIn(2)));
    if (!lost.isEmpty()) {
      run(15);
    }
  }

  void returnGateways() {
    returning.forEach(this::start);
  }

  private ReplicaHost addHidden(Place place, List<ReplicaHost> path) {
    return switch (place) {
      case HUB, GATEWAY -> path.get(0);
      case FULL -> add(false, path);
      case EDGE -> add(true, path);
      case DEVICE -> {
        ReplicaHost device = add(true, path);
        devices.add(device);
        yield device;
      }
      case DUAL, FALLBACK -> {
        ReplicaHost device = add(true, path);
        device.fallback = path.get(0).dialled;
        if (place == Place.DUAL) {
          devices.add(device);
        }
        yield device;
      }
    };
  }

  private ReplicaHost add(boolean isEdge, List<ReplicaHost> dialled) {
    return FleetSchedule.add(replicas, isEdge, replicas.journalOptions(true), List.copyOf(dialled));
  }

  private void configure(ReplicaHost host) {
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.memoryBytes = choices.among(4 << 10, 1 << 20);
    replicas.net.shape(
        host.address, new SimNet.Uplink(1_000_000, choices.among(1, 1, 1, 30) * MILLI));
    replicas.hosts.forEach(other -> replicas.net.narrow(host.address, other.address, traffic));
    boolean mayLackDirectory = host == consumer
        && cell.consumerPlace() != Place.HUB
        && !between.contains(host)
        && (host != reader || cell.loss() != Loss.ROLLBACK);
    if (mayLackDirectory && choices.oneIn(5)) {
      host.configure(JournalOptions.NONE);
    } else if (host != author && host != reader) {
      switch (cell.loss()) {
        case EXPIRY, ROLLBACK -> host.configure(FleetSchedule.expiring(host.journal));
        case EVICTION -> host.configure(host.journal.keeping(EVICTING_BYTES));
        case RESTORE, OUTAGE -> {}
      }
    }
    if (host != author && host != reader && cell.loss() != Loss.OUTAGE) {
      host.memoryBytes = 4 << 10; // else its cache serves what its disk has lost
    }
  }

  /** The bytes on all links so far. */
  long bytes() {
    return traffic.bytes();
  }

  /** Starts a host unless it runs, and waits for its application. */
  void start(ReplicaHost host) {
    host.start();
    require(runUntil(() -> host.app() != null, 30), host + " does not start");
  }

  /** Closes or kills a host that runs. */
  void stop(ReplicaHost host) {
    if (host.app() == null) {
      return;
    }
    if (choices.oneIn(2)) {
      host.crash(choices.oneIn(2));
    } else {
      AtomicBoolean isStopped = new AtomicBoolean();
      host.stop(() -> isStopped.set(true));
      require(runUntil(isStopped::get, 60), host + " does not stop");
    }
    onTick.run();
  }

  /** X6: the schedule takes the course that its cell names. */
  void require(boolean holds, String otherwise) {
    if (!holds) {
      world.fail("X6", otherwise);
    }
  }

  void cutConsumer(boolean isCut) {
    world.note(705, () -> isCut ? consumerSide + " are cut off" : "the consumer's link is back");
    isConsumerCut = isCut;
    applyCuts();
  }

  void cutAuthor(boolean isCut) {
    world.note(706, () -> isCut ? "the author is cut off" : "the author's link is back");
    isAuthorCut = isCut;
    applyCuts();
  }

  private void applyCuts() {
    for (ReplicaHost one : replicas.hosts) {
      for (ReplicaHost other : replicas.hosts.subList(0, one.address)) {
        boolean hasLink = one.dialled.contains(other)
            || (hubs.contains(other) && !devices.contains(one))
            || (hubs.contains(one) && other.isGateway);
        boolean isCut = (isAuthorCut && (one == author || other == author))
            || (isConsumerCut && consumerSide.contains(one) != consumerSide.contains(other));
        replicas.net.cut(one.address, other.address, isCut || !hasLink);
      }
    }
  }

  /** The running nodes to which a chain of working connections leads from {@link #reader}. */
  List<ReplicaHost> reachable() {
    List<ReplicaHost> found = new ArrayList<>(List.of(reader));
    for (int i = 0; i < found.size(); i++) {
      for (ReplicaHost other : replicas.hosts) {
        if (!found.contains(other) && areConnected(found.get(i), other)) {
          found.add(other);
        }
      }
    }
    return found;
  }

  private boolean areConnected(ReplicaHost one, ReplicaHost other) {
    return one.app() != null
        && other.app() != null
        && !replicas.net.isCut(one.address, other.address)
        && one.isConnectedTo(other.node)
        && other.isConnectedTo(one.node);
  }

  /** Whether a connection that is cut off has not timed out yet. It would deliver after the cut. */
  boolean hasConsumerConnection() {
    return consumerSide.stream()
        .anyMatch(one -> replicas.hosts.stream()
            .filter(other -> !consumerSide.contains(other))
            .anyMatch(other -> one.isConnectedTo(other.node) || other.isConnectedTo(one.node)));
  }

  /** Sets what runs after each step of time. */
  void onTick(Runnable observer) {
    onTick = observer;
  }

  void run(long seconds) {
    runUntil(() -> false, seconds);
  }

  void runMillis(long millis) {
    world.runUntil(world.now() + millis * MILLI);
    onTick.run();
  }

  /** Returns whether the condition came true in time. Steps grow with the wait, to 2 % of it. */
  boolean runUntil(BooleanSupplier condition, long seconds) {
    long start = world.now();
    long end = start + seconds * SECOND;
    while (world.violation() == null && !condition.getAsBoolean()) {
      if (world.now() >= end) {
        return false;
      }
      runMillis(Math.max(250, (world.now() - start) / 50 / MILLI));
    }
    return world.violation() == null;
  }
}
