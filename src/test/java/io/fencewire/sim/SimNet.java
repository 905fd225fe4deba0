package io.fencewire.sim;

import io.fencewire.bus.message.LocalAddress;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.ListenAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The network between the nodes: listeners, TCP connections, links that can be cut and healed,
 * hosts that can vanish. What is on its way over a cut link waits, as TCP repeats it until it gets
 * through.
 */
public final class SimNet {
  static final long MILLI = 1_000_000L;

  private static final String SHARED_IP = "99.0.0.1";
  private static final int SHARED_PORTS = 4130;

  private final World world;
  private final Weather weather;
  private final List<Listener> listeners = new ArrayList<>();
  private final List<SimEnd> ends = new ArrayList<>();
  private final Map<Actor, List<SimEnd>> endsOf = new HashMap<>();
  private final Set<SimLane> waiting = new LinkedHashSet<>();
  private final boolean[][] cut;
  private final boolean[] vanished;
  private final Map<Integer, Uplink> uplinks = new HashMap<>();
  private final Map<Integer, SharedLink> sharedUp = new HashMap<>();
  private final Map<Integer, SharedLink> sharedDown = new HashMap<>();
  private final Map<List<Integer>, SharedLink> between = new HashMap<>();
  private final List<Actor> aims = new ArrayList<>();
  private final Map<Integer, SimLan> lans = new HashMap<>();
  private final Map<List<Integer>, Integer> dials = new HashMap<>();
  private final Map<List<Integer>, Long> openedAt = new HashMap<>();
  private final Map<Integer, DialFilter> crowds = new HashMap<>();
  private final SimRouters routers = new SimRouters();
  private final int kernelBytes;
  private Consumer<SimEnd> witness = end -> {};
  private int hiddenFrom = Integer.MAX_VALUE;
  private boolean aiming;
  private int ports = 10_000;

  SimNet(World world, Weather weather, int hosts, int kernelBytes) {
    this.world = world;
    this.weather = weather;
    this.cut = new boolean[hosts][hosts];
    this.vanished = new boolean[hosts];
    this.kernelBytes = kernelBytes;
  }

  /** Takes what is dialled at an address. */
  public interface Acceptor {
    /** A connection, in a turn of the listener's. */
    void accept(SimEnd end, ListenAddress remote);
  }

  /** Stands for the handshake slots of a host. */
  interface DialFilter {
    /** The wait that it asks of a dialler; 0 admits the dial. */
    int waitMillis(SimEnd dialler);
  }

  /** With null, the host admits every dial again. */
  void filterDials(int host, @Nullable DialFilter filter) {
    crowds.compute(host, (same, before) -> filter);
  }

  /** One of those who share a listening socket. */
  private record Listener(ListenAddress address, Actor actor, Acceptor acceptor) {}

  World world() {
    return world;
  }

  /** How many bytes a kernel takes over before a write has to wait. */
  int kernelBytes() {
    return kernelBytes;
  }

  /** Has an actor listen at an address of its host, perhaps beside others. */
  public void listen(Actor actor, ListenAddress address, Acceptor acceptor) {
    listeners.add(new Listener(address, actor, acceptor));
  }

  /** This actor does not listen any more. */
  public void close(Actor actor) {
    listeners.removeIf(listener -> listener.actor == actor);
  }

  /**
   * Dials. What becomes of it is told to the end's user, in turns of the dialler's; without an
   * answer it fails when the patience is over.
   */
  public SimEnd dial(Actor actor, int host, ListenAddress to, long patienceNanos) {
    SimEnd end = begin(actor, host);
    int there = SimRouters.isPrivate(to) ? routers.hostAt(to, host) : hostOf(to);
    dials.merge(List.of(host, there), 1, Integer::sum);
    world.at(world.now() + patienceNanos, actor, () -> end.refused("connection timed out"));
    world.after(latency(host, there, true), () -> arrive(end, to, there));
    return end;
  }

  /** Dials from a chosen port. It opens if the other host does the same in time. */
  public SimEnd punch(Actor actor, int host, SocketEnds between, long patienceNanos) {
    SimEnd end = begin(actor, host);
    end.setEnds(between);
    dials.merge(List.of(host, hostOf(between.remote())), 1, Integer::sum);
    world.at(world.now() + patienceNanos, actor, () -> end.refused("connection timed out"));
    SimEnd other = routers.meet(new SimRouters.Punch(end, between));
    if (other != null) {
      world.after(latency(host, other.host(), true), () -> {
        if (end.isWaiting() && other.isWaiting() && !cut[host][other.host()]) {
          other.connect(end);
          end.connect(other);
          world.at(world.now(), other.actor(), other::opened);
          world.at(world.now() + latency(other.host(), host, true), actor, end::opened);
        }
      });
    }
    return end;
  }

  SimRouters routers() {
    return routers;
  }

  /** The address of a host's own interface, with the port at which its node listens. */
  public LocalAddress localAddress(int host) {
    return new LocalAddress(
        new ListenAddress(routers.localIp(host), address(host).port()), 24);
  }

  /** This one is told which ends their servers close because the peer has come on another. */
  void witness(Consumer<SimEnd> told) {
    witness = told;
  }

  /** A server closes this, because its peer has come on another one. */
  public void duplicate(SimEnd end) {
    witness.accept(end);
  }

  /** An application's handshakes aim at the timers of these. */
  void aimAt(Actor actor) {
    aims.add(actor);
  }

  /** From now on, handshakes end close to somebody's timer. */
  void aiming(boolean isAiming) {
    aiming = isAiming;
  }

  /**
   * From this host on, nobody can be dialled: a router before them drops what they have not asked
   * for.
   */
  void hideFrom(int host) {
    hiddenFrom = host;
  }

  /** The hosts of one LAN can dial each other, although they are hidden. */
  void attach(int host, SimLan lan) {
    lans.put(host, lan);
  }

  private boolean isHidden(int host, int dialler) {
    SimLan lan = lans.get(host);
    return host >= hiddenFrom && (lan == null || !lan.equals(lans.get(dialler)));
  }

  /** How often one host has dialled another. */
  int dials(int from, int to) {
    return dials.getOrDefault(List.of(from, to), 0);
  }

  /** Cuts the link between two hosts, or heals it. */
  void cut(int one, int other, boolean isCut) {
    cut[one][other] = isCut;
    cut[other][one] = isCut;
    if (!isCut) {
      List<SimLane> all = List.copyOf(waiting);
      waiting.clear();
      all.forEach(SimLane::tryAgain);
    }
  }

  /** The bandwidth of each connection of a host, and the delay that the host adds. */
  record Uplink(long bytesPerSecond, long delayNanos) {
    static final Uplink IDEAL = new Uplink(Long.MAX_VALUE, 0);
  }

  void shape(int host, Uplink uplink) {
    uplinks.put(host, uplink);
  }

  long bytesPerSecond(int host) {
    return uplink(host).bytesPerSecond;
  }

  private Uplink uplink(int host) {
    return uplinks.getOrDefault(host, Uplink.IDEAL);
  }

  /** How long it takes to put so many bytes on the link. */
  long transmitNanos(int from, int to, int bytes) {
    return bytes
        * 1_000L
        * MILLI
        / Math.min(uplink(from).bytesPerSecond, uplink(to).bytesPerSecond);
  }

  /** One direction of a host's access link. All its connections share it, first come first served. */
  static final class SharedLink {
    private final long bytesPerSecond;
    private long freeAt;
    private long bytes;

    SharedLink(long bytesPerSecond) {
      this.bytesPerSecond = bytesPerSecond;
    }

    long bytesPerSecond() {
      return bytesPerSecond;
    }

    /** What it has been given, with an estimate of the packet headers. */
    long bytes() {
      return bytes;
    }

    long transmit(int size, long at) {
      int withHeaders = size + 74 * (1 + size / 1_448);
      bytes += withHeaders;
      freeAt = Math.max(freeAt, at) + withHeaders * 1_000L * MILLI / bytesPerSecond;
      return freeAt;
    }
  }

  /** Limits one direction between two hosts. */
  void narrow(int from, int to, SharedLink link) {
    between.put(List.of(from, to), link);
  }

  void share(int host, SharedLink up, SharedLink down) {
    sharedUp.put(host, up);
    sharedDown.put(host, down);
  }

  /** When so many bytes, which leave at this time, have passed the shared links on their way. */
  long passShared(int from, int to, int bytes, long at) {
    SharedLink up = between.getOrDefault(List.of(from, to), sharedUp.get(from));
    SharedLink down = sharedDown.get(to);
    long left = up == null ? at : up.transmit(bytes, at);
    return down == null ? left : down.transmit(bytes, left);
  }

  /** Something waits for a link to heal. */
  void waits(SimLane lane) {
    waiting.add(lane);
  }

  /** Whether nothing gets from one to the other. */
  boolean isCut(int from, int to) {
    return cut[from][to];
  }

  /** The host of a crashed process answers for it, or is gone itself. */
  void crash(Actor actor, int host, boolean hostToo) {
    vanished[host] = hostToo;
    close(actor);
    List.copyOf(endsOf(actor)).forEach(end -> end.crash(hostToo));
  }

  /** The host is there again, and knows nothing of what was. */
  void reappear(int host) {
    vanished[host] = false;
  }

  boolean isVanished(int host) {
    return vanished[host];
  }

  /** All ends that are open, oldest first. */
  List<SimEnd> open() {
    return ends.stream().filter(SimEnd::isOpen).toList();
  }

  /** How many open ends an actor holds. */
  public int openEnds(Actor actor) {
    int open = 0;
    for (SimEnd end : endsOf(actor)) {
      if (end.isHeld()) {
        open++;
      }
    }
    return open;
  }

  private List<SimEnd> endsOf(Actor actor) {
    return endsOf.getOrDefault(actor, List.of());
  }

  private SimEnd begin(Actor actor, int host) {
    SimEnd end = new SimEnd(this, actor, host);
    ends.add(end);
    endsOf.computeIfAbsent(actor, any -> new ArrayList<>()).add(end);
    return end;
  }

  /** Whether bytes vanish on a connection that anybody still holds. */
  boolean hasBlackHole() {
    return ends.stream()
        .anyMatch(end -> end.isOpen()
            && (end.out().swallows()
                || (end.other() != null && end.other().out().swallows())));
  }

  /** Whether what is written on a connection that anybody still holds takes long to arrive. */
  boolean hasSlowWay() {
    return ends.stream()
        .anyMatch(end -> end.isOpen()
            && (end.out().isSlow() || (end.other() != null && end.other().out().isSlow())));
  }

  void forget(SimEnd end) {
    ends.remove(end);
    endsOf(end.actor()).remove(end);
  }

  /** How long a segment takes. */
  long latency(int from, int to, boolean handshake) {
    Choices choices = world.choices();
    if (aiming && handshake && !aims.isEmpty() && choices.oneIn(3)) {
      Actor aim = aims.get(choices.pick(aims.size()));
      long until = aim.isDead() ? 0 : weather.untilTimerOf(aim);
      if (until > 0 && until < 2_500 * MILLI) {
        return until;
      }
    }
    if (!sharedUp.isEmpty()) { // its schedule draws the delays itself
      return MILLI + uplink(from).delayNanos + uplink(to).delayNanos;
    }
    long drawn = (1 + (from + to) % 3) * choices.among(MILLI, 2 * MILLI, 10 * MILLI, 40 * MILLI);
    boolean isOnOneLan = lans.containsKey(from) && Objects.equals(lans.get(from), lans.get(to));
    return (isOnOneLan ? drawn / 20 : drawn) + uplink(from).delayNanos + uplink(to).delayNanos;
  }

  private void arrive(SimEnd dialler, ListenAddress to, int there) {
    if (there < 0
        || (!SimRouters.isPrivate(to) && isHidden(there, dialler.host()))
        || cut[dialler.host()][there]
        || vanished[there]) {
      return; // the dialler runs out of patience
    }
    long back = latency(there, dialler.host(), true);
    ListenAddress bound = SimRouters.isPrivate(to) ? new ListenAddress(ip(there), to.port()) : to;
    List<Listener> all =
        listeners.stream().filter(listener -> listener.address.equals(bound)).toList();
    if (all.isEmpty()) {
      world.at(world.now() + back, dialler.actor(), () -> dialler.refused("connection refused"));
      return;
    }
    int waitMillis = crowds.getOrDefault(there, any -> 0).waitMillis(dialler);
    if (waitMillis > 0) {
      world.at(world.now() + back, dialler.actor(), () -> dialler.refusedAsBusy(waitMillis));
      return;
    }
    Listener listener = all.get(all.size() == 1 ? 0 : world.choices().pick(all.size()));
    SimEnd accepted = begin(listener.actor, there);
    accepted.connect(dialler);
    accepted.out().notBefore(world.now() + back);
    int port = ++ports;
    ListenAddress remote = to.ip().equals(SHARED_IP)
        ? new ListenAddress(SHARED_IP, port)
        : routers.seenBy(there, dialler.host(), port);
    dialler.setEnds(new SocketEnds(new ListenAddress(routers.localIp(dialler.host()), port), to));
    accepted.setEnds(new SocketEnds(to, remote));
    world.at(world.now(), listener.actor, () -> accepted.accepted(listener.acceptor, remote));
    world.after(back, () -> opened(dialler, accepted));
  }

  /** Whether a dial of one host has reached another since a time. */
  boolean hasReached(int from, int to, long since) {
    return openedAt.getOrDefault(List.of(from, to), -1L) >= since;
  }

  private void opened(SimEnd dialler, SimEnd accepted) {
    if (dialler.isWaiting()) {
      dialler.connect(accepted);
      openedAt.put(List.of(dialler.host(), accepted.host()), world.now());
      world.at(world.now(), dialler.actor(), dialler::opened);
    } else {
      accepted.resetArrives();
    }
  }

  /** The address of a host. Twenty of them are in one network, as far as addresses tell. */
  static String ip(int host) {
    int network = host / 20;
    return (11 + network % 80) + "." + network / 80 + "." + (host % 20 + 1) + ".1";
  }

  /** Where a host's node listens. */
  public static ListenAddress address(int host) {
    return new ListenAddress(ip(host), 4130);
  }

  /** Where a host's node listens if all hosts have one IP address, as behind one router. */
  static ListenAddress sharedAddress(int host) {
    return new ListenAddress(SHARED_IP, SHARED_PORTS + host);
  }

  /** The host with this address, which may not exist. */
  static int hostOf(ListenAddress address) {
    if (address.ip().equals(SHARED_IP)) {
      return address.port() - SHARED_PORTS;
    }
    String[] parts = address.ip().split("\\.");
    int network = Integer.parseInt(parts[0]) - 11 + 80 * Integer.parseInt(parts[1]);
    return 20 * network + Integer.parseInt(parts[2]) - 1;
  }

  @Nullable
  SimEnd any(Choices choices) {
    List<SimEnd> all = open();
    return all.isEmpty() ? null : all.get(choices.pick(all.size()));
  }
}
