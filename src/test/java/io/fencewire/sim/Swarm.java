package io.fencewire.sim;

import io.fencewire.gossip.GossipOptions;
import io.fencewire.heartbeat.HeartbeatOptions;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Transport;
import io.fencewire.peer.TrustedPeer;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.refresh.RefreshOptions;
import io.fencewire.server.ServerOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What one schedule is about, drawn first: how many nodes with which options, and which faults it
 * has at all. Schedules that have all of them are as alike as those that have none.
 *
 * @param nodes how many nodes
 * @param pingSeconds between two pings
 * @param refreshSeconds between two rotations
 * @param silenceSeconds until a peer is taken for dead
 * @param known how many nodes all others know at the start
 * @param servers the most servers that a node has
 * @param strangers how many of the nodes, the last ones, name nobody but each other
 * @param target peers that each node dials
 * @param max peers that dial it, which each node takes
 * @param narrow whether the queues between peers are small
 * @param spread whether every role of a node is a process of its own
 * @param plain the one node without extensions, or -1
 * @param kernelBytes what a kernel takes over of a write
 * @param faults the kinds of faults
 * @param everySeconds about how often there is one
 * @param together whether all have one IP address, as behind one router or on one machine
 * @param odds what the bus may do
 */
record Swarm(
    int nodes,
    int pingSeconds,
    int refreshSeconds,
    int silenceSeconds,
    int known,
    int servers,
    int strangers,
    int target,
    int max,
    boolean narrow,
    boolean spread,
    int plain,
    int kernelBytes,
    Set<Fault> faults,
    int everySeconds,
    boolean together,
    Weather.Odds odds) {

  /** Few bytes and few messages, so that a slow reader or a slow gossip fills them in no time. */
  private static final ServerOptions.Queues NARROW =
      new ServerOptions.Queues(16 * 1024, 64 * 1024, 4 * 1024, 8, 16 * 1024);

  /** Places for peers that dial a node, by default. */
  static final int PLACES = ServerOptions.at(SimNet.address(0)).inboundMax();

  /** A kind of fault. */
  enum Fault {
    /** A process stands still. */
    PAUSE,
    /** The event loop of one role stands still. */
    STALL,
    /** A process is killed, and started again. */
    CRASH,
    /** A host loses its power: nobody is told. */
    VANISH,
    /** A TCP connection is reset. */
    RESET,
    /** Something between two ends forgets a connection, in one direction or both. */
    BLACK_HOLE,
    /** Links are cut. */
    PARTITION,
    /** What one end writes arrives late: a slow way, or a slow reader. */
    SLOW_READER,
    /** Two nodes dial each other at once. */
    SIMULTANEOUS_DIAL,
    /** An application bans a peer for a moment. */
    BAN,
    /** The disk takes nothing for a while. */
    FULL_DISK,
    /** An application closes a connection that it knows, whether it still is or not. */
    CLOSE
  }

  /** Draws one. */
  static Swarm draw(Choices choices) {
    int nodes = 2 + choices.pick(4);
    int target = Math.max(1, nodes / 2) + choices.pick(Math.max(1, nodes - 1 - nodes / 2));
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    for (Fault fault : Fault.values()) {
      if (choices.pick(3) == 2) {
        faults.add(fault);
      }
    }
    return new Swarm(
        nodes,
        (int) choices.among(20, 10, 5),
        (int) choices.among(25, 15, 8),
        (int) choices.among(150, 90, 60),
        2,
        1,
        0,
        target,
        target + 1 + choices.pick(3),
        choices.oneIn(3),
        choices.oneIn(3),
        choices.pick(8) - 3 >= nodes ? -1 : Math.max(-1, choices.pick(8) - 4),
        (int) choices.among(65_536, 4_096, 600),
        faults,
        (int) choices.among(20, 10, 4),
        false,
        odds(choices));
  }

  /**
   * Many nodes that start at about the same time, know the first one alone, and meet no fault.
   *
   * @param dialled peers that each node dials
   * @param places peers that dial it, which each node takes
   */
  static Swarm crowd(int nodes, int dialled, int places) {
    return calm(nodes, 1_800, 1, 0, dialled, places, Weather.Odds.NONE);
  }

  /** Nodes that exchange a peer every other second, perhaps with strangers among them. */
  static Swarm company(Choices choices) {
    int strangers = choices.pick(2) * 6;
    return calm(14 + choices.pick(7) + strangers, 2, 1, strangers, 5, PLACES, Weather.Odds.NONE);
  }

  /** Two nodes that dial nobody by themselves, of several servers that hear each other badly. */
  static Swarm pair(Choices choices) {
    Weather.Odds odds = new Weather.Odds(
        (int) choices.among(0, 25, 10),
        (int) choices.among(0, 20, 8, 4),
        (int) choices.among(0, 8),
        (int) choices.among(0, 8));
    return calm(2, 60, 3, 0, 0, PLACES, odds);
  }

  private static Swarm calm(
      int nodes,
      int refreshSeconds,
      int servers,
      int strangers,
      int dialled,
      int places,
      Weather.Odds odds) {
    Set<Fault> none = EnumSet.noneOf(Fault.class);
    return new Swarm(
        nodes,
        20,
        refreshSeconds,
        150,
        1,
        servers,
        strangers,
        dialled,
        places,
        false,
        false,
        -1,
        65_536,
        none,
        20,
        false,
        odds);
  }

  /** The same nodes, with one IP address. */
  Swarm atOneAddress() {
    return new Swarm(
        nodes,
        pingSeconds,
        refreshSeconds,
        silenceSeconds,
        known,
        servers,
        strangers,
        target,
        max,
        narrow,
        spread,
        plain,
        kernelBytes,
        faults,
        everySeconds,
        true,
        odds);
  }

  private ListenAddress address(int host) {
    return together ? SimNet.sharedAddress(host) : SimNet.address(host);
  }

  /** Peers below which a node is in need. */
  int min() {
    return Math.min(3, target);
  }

  /** Whether the nodes know this address from their options. */
  boolean isBootstrap(DialTarget target) {
    return IntStream.range(0, known).mapToObj(this::address).anyMatch(target::equals);
  }

  /** Whether this node wants to be all that the others know. */
  boolean isStranger(int host) {
    return host >= nodes - strangers;
  }

  /** The options of one node's server. */
  ServerOptions server(int host) {
    ServerOptions defaults = ServerOptions.at(address(host));
    return defaults
        .withTransport(Transport.PLAIN)
        .withInbound(max)
        .withQueues(narrow ? NARROW : defaults.queues())
        .withTime(ServerOptions.Time.SILENCE, Duration.ofSeconds(silenceSeconds));
  }

  HeartbeatOptions heartbeat() {
    return new HeartbeatOptions(Duration.ofSeconds(pingSeconds), 0.1);
  }

  GossipOptions gossip() {
    return GossipOptions.of(Bytes.EMPTY);
  }

  /** The options of one node's refresher. */
  RefreshOptions refresh(int host, @Nullable Path book) {
    Duration interval = Duration.ofSeconds(refreshSeconds);
    if (isStranger(host)) {
      List<TrustedPeer> friends = IntStream.range(nodes - strangers, nodes)
          .filter(other -> other != host)
          .mapToObj(other -> new TrustedPeer(address(other), null))
          .toList();
      return new RefreshOptions(0, interval, List.of(), friends, null, true);
    }
    List<DialTarget> bootstrap = new ArrayList<>();
    for (int other = 0; other < known; other++) {
      ListenAddress address = address(other);
      if (other != host) {
        bootstrap.add(address);
      }
    }
    return new RefreshOptions(target, interval, bootstrap, List.of(), book, false);
  }

  private static Weather.Odds odds(Choices choices) {
    return new Weather.Odds(
        (int) choices.among(0, 0, 500, 100, 25),
        (int) choices.among(0, 0, 500, 50),
        (int) choices.among(0, 0, 500, 50),
        (int) choices.among(0, 0, 0, 500, 50));
  }
}
