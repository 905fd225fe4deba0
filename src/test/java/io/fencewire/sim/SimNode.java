package io.fencewire.sim;

import io.fencewire.gossip.SimGossip;
import io.fencewire.heartbeat.SimHeartbeat;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerConnection;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.refresh.SimRefresh;
import io.fencewire.server.SimServer;
import io.vertx.core.Deployable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A whole node: the real roles and an application, each an actor, in one process or in several. */
final class SimNode {
  private static final long MILLI = SimNet.MILLI;

  private final Ground ground;
  private final int host;
  private final SigningIdentity identity;
  private final SimDisk disk;
  private final List<List<Part>> processes;
  private final List<Instance> parts = new ArrayList<>();
  private final int servers;

  private long starts;

  SimNode(Ground ground, int host, SimDisk disk) {
    this.ground = ground;
    this.host = host;
    this.disk = disk;
    this.identity = new ToyIdentity(host);
    int most = ground.swarm.servers();
    this.servers = most == 1 ? 1 : 1 + ground.world.choices().pick(most);
    List<List<Part>> all = List.of(
        List.of(Part.HEARTBEAT),
        List.of(Part.GOSSIP, Part.APP),
        Collections.nCopies(servers, Part.SERVER),
        List.of(Part.REFRESH));
    this.processes = ground.swarm.spread()
        ? all
        : List.of(all.stream().flatMap(List::stream).sorted().toList());
  }

  /** What all nodes stand on. */
  record Ground(World world, Swarm swarm, SimBus bus, SimNet net, NodeRules rules) {}

  /** A part of a node, in the order in which they start. */
  enum Part {
    HEARTBEAT,
    GOSSIP,
    SERVER,
    REFRESH,
    APP
  }

  /** One start of one part. */
  private record Instance(Part part, Actor actor, Deployable verticle, SimVertx vertx) {}

  int host() {
    return host;
  }

  SimDisk disk() {
    return disk;
  }

  /** How many processes it has. */
  int processes() {
    return processes.size();
  }

  /** Whether all parts of a process are there. */
  boolean isRunning(int process) {
    return of(process).size() == processes.get(process).size();
  }

  /** Whether all of it runs and none of it stands still. */
  boolean isAwake() {
    return parts.size() == Part.values().length - 1 + servers
        && parts.stream().noneMatch(instance -> instance.actor.isPaused());
  }

  /** Whether the process of the server is this one. */
  boolean isServers(int process) {
    return processes.get(process).contains(Part.SERVER);
  }

  /** What is LIVE now. */
  List<PeerConnection> live() {
    return servers().flatMap(server -> server.live().stream()).toList();
  }

  /** When a role last pinged on this connection, on the world's clock; -1 if none has. */
  long pingedAt(ConnectionToken token) {
    return servers().mapToLong(server -> server.pingedAt(token)).max().orElse(-1);
  }

  /** What its servers have counted under this name. */
  long counted(String name) {
    return servers().mapToLong(server -> server.counted(name)).sum();
  }

  /** One of its servers, if there is any, dials another node. */
  void dial(SimNode other) {
    List<Instance> all = of(Part.SERVER).toList();
    if (!all.isEmpty()) {
      Instance one = all.get(ground.world.choices().pick(all.size()));
      ground.world.at(
          ground.world.now(),
          one.actor,
          () -> ((SimServer) one.verticle).dial(SimNet.address(other.host)));
    }
  }

  @Nullable
  SimApp app() {
    return of(Part.APP).map(instance -> (SimApp) instance.verticle).findFirst().orElse(null);
  }

  /** The event loop of a part, or null while it is not there. */
  @Nullable
  Actor actor(Part part) {
    return of(part).map(Instance::actor).findFirst().orElse(null);
  }

  private Stream<SimServer> servers() {
    return of(Part.SERVER).map(instance -> (SimServer) instance.verticle);
  }

  private Stream<Instance> of(Part part) {
    return parts.stream().filter(instance -> instance.part == part);
  }

  private List<Instance> of(int process) {
    return parts.stream()
        .filter(instance -> processes.get(process).contains(instance.part))
        .toList();
  }

  /** Starts everything. */
  void start() {
    for (int process = 0; process < processes.size(); process++) {
      start(process);
    }
  }

  /** Starts one process: its parts one after the other, as the composition root does. */
  void start(int process) {
    World world = ground.world;
    long offset = world.choices().among(0, -7_000_000_000L, Long.MAX_VALUE - 90_000_000_000L);
    world.note(30, () -> "n" + host + ": " + processes.get(process) + " start");
    ground.net.reappear(host);
    startNext(processes.get(process).iterator(), offset);
  }

  /** A process stands still. */
  void pause(int process, long nanos) {
    ground.world.note(
        31,
        () ->
            "n%d: %s stand still for %.3f s".formatted(host, processes.get(process), nanos / 1e9));
    of(process).forEach(instance -> instance.actor.pause(nanos));
  }

  /** A process is killed; with its host, nobody is told. */
  void crash(int process, boolean hostToo) {
    ground.world.note(
        32,
        () -> "n" + host + ": " + processes.get(process) + " are killed"
            + (hostToo ? ", and so is the host" : ""));
    for (Instance instance : of(process)) {
      parts.remove(instance);
      instance.actor.die();
      ground.bus.forget(instance.actor);
      if (instance.part == Part.SERVER) {
        ground.net.crash(instance.actor, host, hostToo);
      }
      if (instance.part == Part.REFRESH) {
        disk.crash();
      }
    }
  }

  /** Stops in good order, the server first: it says goodbye to its peers. */
  void stop() {
    for (Part part : List.of(Part.APP, Part.REFRESH, Part.SERVER, Part.GOSSIP, Part.HEARTBEAT)) {
      of(part)
          .forEach(instance ->
              ground.world.at(ground.world.now(), instance.actor, () -> undeploy(instance)));
    }
  }

  private void startNext(Iterator<Part> left, long offset) {
    if (!left.hasNext()) {
      return;
    }
    Part part = left.next();
    World world = ground.world;
    long before = of(part).count();
    String name = part.name().toLowerCase(Locale.ROOT) + (before == 0 ? "" : before + 1);
    Actor actor = new Actor(world, "n" + host + "." + name, offset);
    SimVertx vertx = new SimVertx(actor, ground.bus, disk);
    Instance instance = new Instance(part, actor, verticle(part, actor), vertx);
    parts.add(instance);
    if (part == Part.HEARTBEAT) {
      ground.net.aimAt(actor);
      ground.rules.watchHeartbeat(actor);
    }
    long takes =
        ground.rules.isCalm() ? MILLI : world.choices().among(MILLI, 20 * MILLI, 3_000 * MILLI);
    world.at(
        world.now() + takes,
        actor,
        () -> deploy(instance, () -> {
          if (!actor.isDead()) {
            startNext(left, offset);
          }
        }));
  }

  private Deployable verticle(Part part, Actor actor) {
    Swarm swarm = ground.swarm;
    String name = "n" + host;
    return switch (part) {
      case HEARTBEAT -> SimHeartbeat.of(name, swarm.heartbeat(), actor);
      case GOSSIP -> SimGossip.of(name, swarm.gossip(), identity, starts++, actor);
      case SERVER ->
        new SimServer(
            name,
            swarm.server(host).withLoops(servers).share((int) of(Part.SERVER).count()),
            identity,
            swarm.plain() != host,
            actor,
            ground.net,
            host);
      case REFRESH -> SimRefresh.of(name, swarm.refresh(host, disk.book()), actor);
      case APP -> new SimApp(name, actor, ground.rules);
    };
  }

  private static void deploy(Instance instance, Runnable then) {
    try {
      instance.verticle.deploy(instance.vertx.context()).onSuccess(ready -> then.run());
    } catch (Exception e) {
      throw new IllegalStateException("a part does not start", e);
    }
  }

  private static void undeploy(Instance instance) {
    try {
      Objects.requireNonNull(instance.verticle.undeploy(instance.vertx.context()));
    } catch (Exception e) {
      throw new IllegalStateException("a part does not stop", e);
    }
  }
}
