package io.fencewire.service.reach;

import io.fencewire.gossip.Crowd;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Many nodes that look for each other with the real {@link RouteLookup}, {@link PeerRouteCache} and {@link PeerRouteRecord},
 * in one thread and in simulated time. Half of them can't be dialled, and a share of them leaves
 * and comes back all the time. Questions to everybody and their answers go over the real gossip, or
 * over a model of it that is good for more nodes: there they take the quickest way.
 */
final class SearchWorld {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /** The defaults of peers.outbound and peers.inbound. */
  private static final int DIALLED = 8;

  private static final int PLACES = 30;

  /** One way, a message takes 1 to 51 ms over a link, as in the world of gossip. */
  private static final long DELAY_MAX = 50 * MILLI;

  /** To check a signature and to ask a validator takes so long there. */
  private static final long HOP_NANOS = MILLI / 5;

  /** By then every node has heard what one has published. */
  private static final long SPREAD_NANOS = SECOND;

  /** Round trips from a dial to a connection that is LIVE, and the same through a relay. */
  private static final int DIAL_ROUNDS = 4;

  private static final int THROUGH_ROUNDS = 5;

  /** A machine that is gone refuses nothing: the dial takes its time. */
  private static final long DIAL_NANOS = 3 * SECOND;

  final List<Finding> findings = new ArrayList<>();
  private final Crowd crowd;
  private final boolean isReal;
  private final long seed;
  private final Random random;
  private final List<Node> nodes = new ArrayList<>();
  private final Map<PeerId, Node> identities = new HashMap<>();
  private final Map<PeerId, Told> latest = new HashMap<>();
  private int open;
  private int questions;

  /**
   * How a search has ended.
   *
   * @param foundMillis when the first way was taken that led there; -1 if there is no connection
   * @param liveMillis when the connection was LIVE
   */
  record Finding(double foundMillis, double liveMillis) {}

  private record Told(Bytes body, long at) {}

  /** So many nodes, which are all connected. */
  SearchWorld(int count, boolean isReal, long seed) {
    this.isReal = isReal;
    this.seed = seed;
    this.random = new Random(seed);
    this.crowd = new Crowd(
        seed,
        TopicMessage.OF_NODES + "cards",
        (node, author, body) -> nodes.get(node).hear(author, body));
    for (int i = 0; i < count; i++) {
      Node node = new Node(i, isReal ? crowd.join() : anyIdentity());
      nodes.add(node);
      identities.put(node.id, node);
    }
    for (int dial = 0; dial < DIALLED; dial++) {
      nodes.forEach(Node::dialAnother);
    }
  }

  private PeerId anyIdentity() {
    byte[] id = new byte[PeerId.SIZE];
    random.nextBytes(id);
    return PeerId.of(id);
  }

  void run(long millis) {
    crowd.run(millis);
  }

  /** What all have sent in gossip. */
  long bytes() {
    return crowd.bytes();
  }

  long batches() {
    return crowd.batches();
  }

  /** From now on this share leaves every minute; each of them is away for up to a minute. */
  void churn(double share) {
    long pause = Math.round(60 * SECOND / (share * nodes.size()));
    crowd.after(pause, () -> {
      Node leaving = any();
      leaving.leave();
      crowd.after(random.nextLong(60 * SECOND), leaving::comeBack);
      churn(share);
    });
  }

  /** Any two look for each other: so many pairs, with this pause in between. */
  void ask(int questions, long pauseMillis) {
    for (int i = 0; i < questions; i++) {
      crowd.after(i * pauseMillis * MILLI, () -> any().lookFor(any()));
    }
    run(questions * pauseMillis + 10_000);
  }

  /** Questions to the whole network. */
  int questions() {
    return questions;
  }

  int size() {
    return nodes.size();
  }

  /** Searches that are not over. */
  int open() {
    return open;
  }

  /** A node that lives. */
  private Node any() {
    Node node = nodes.get(random.nextInt(nodes.size()));
    return node.peers.isEmpty() ? any() : node;
  }

  /** How long a message takes from one to the other. */
  private long delay(Node from, Node to) {
    long mixed = (seed * 31 + from.number) * 0x9E3779B97F4A7C15L + to.number;
    mixed = (mixed ^ (mixed >>> 31)) * 0xBF58476D1CE4E5B9L;
    return MILLI + Long.remainderUnsigned(mixed ^ (mixed >>> 29), DELAY_MAX);
  }

  private long round(Node one, Node other) {
    return delay(one, other) + delay(other, one);
  }

  /** A node; the first of two can be dialled. */
  private final class Node {
    private final int number;
    private final PeerId id;
    private final ListenAddress address;
    private final Set<Node> peers = new LinkedHashSet<>();
    private final Set<Node> dialled = new LinkedHashSet<>();
    private final Map<PeerId, Errand> errands = new HashMap<>();
    private PeerRouteCache cards = new PeerRouteCache();
    private long since = crowd.now();

    private Node(int number, PeerId id) {
      this.number = number;
      this.id = id;
      this.address = new ListenAddress(
          "11." + number / 65_536 + "." + number / 256 % 256 + "." + number % 256, 4130);
    }

    private boolean isHidden() {
      return number % 2 == 1;
    }

    private void dialAnother() {
      for (int tries = 0; tries < 50 && dialled.size() < DIALLED; tries++) {
        Node other = nodes.get(random.nextInt(nodes.size()));
        boolean hasRoom = other.peers.size() - other.dialled.size() < PLACES;
        if (other != this && other.lives() && !other.isHidden() && hasRoom && peers.add(other)) {
          dialled.add(other);
          other.peers.add(this);
          if (isReal) {
            crowd.connect(number, other.number);
          }
          return;
        }
      }
    }

    private boolean lives() {
      return since <= crowd.now();
    }

    private void leave() {
      since = Long.MAX_VALUE;
      for (Node peer : peers) {
        peer.peers.remove(this);
        if (peer.dialled.remove(this)) { // a node looks after its peers once a second
          crowd.after(SECOND / 2 + random.nextLong(SECOND), () -> {
            if (peer.lives()) {
              peer.dialAnother();
            }
          });
        }
      }
      peers.clear();
      dialled.clear();
      cards = new PeerRouteCache();
      open -= errands.size();
      errands.clear();
      if (isReal) {
        crowd.restart(number);
      }
    }

    private void comeBack() {
      since = crowd.now();
      for (int dial = 0; dial < DIALLED; dial++) {
        dialAnother();
      }
    }

    private void lookFor(Node wanted) {
      if (wanted != this && !peers.contains(wanted) && !errands.containsKey(wanted.id)) {
        Told told = latest.get(wanted.id);
        if (told != null && told.at > since && told.at <= crowd.now()) {
          hear(wanted.id, told.body.toArray());
        }
        open++;
        Errand errand = new Errand(this, wanted);
        errands.put(wanted.id, errand);
        errand.begin();
      }
    }

    /** As the verticle does. */
    private void hear(PeerId author, byte[] body) {
      ByteReader in = new ByteReader(body, 0, body.length);
      try {
        if (in.u8("kind") == PeerRouteRecord.RECORD) {
          PeerRouteRecord card = PeerRouteRecord.decode(in);
          cards.add(author, card, crowd.now());
          Errand errand = errands.get(author);
          if (errand != null) {
            errand.turn(search -> search.recordReceived(card, crowd.now()));
          }
        } else if (id.equals(PeerId.of(in.array(PeerId.SIZE, "identity")))) {
          publish(new PeerRouteRecord(Stream.concat(dialled.stream(), peers.stream())
                  .filter(peer -> !peer.isHidden())
                  .distinct()
                  .map(peer -> new PeerRoute(peer.id, peer.address))
                  .toList())
              .encode());
        }
      } catch (WireException broken) {
        throw new AssertionError(broken);
      }
    }

    private void publish(byte[] body) {
      if (isReal) {
        crowd.publish(number, body);
      } else {
        spread(this, body);
      }
    }
  }

  /** The model of gossip. Only nodes that make something of it are told. */
  private void spread(Node author, byte[] body) {
    Set<Node> concerned = new HashSet<>();
    if (body[0] == PeerRouteRecord.RECORD) {
      latest.put(author.id, new Told(Bytes.wrap(body), crowd.now() + SPREAD_NANOS));
      nodes.stream().filter(node -> node.errands.containsKey(author.id)).forEach(concerned::add);
    } else {
      PeerId wanted = PeerId.of(Arrays.copyOfRange(body, 1, body.length));
      concerned.add(Objects.requireNonNull(identities.get(wanted)));
    }
    Set<Node> reached = new HashSet<>();
    PriorityQueue<Step> next = new PriorityQueue<>(Comparator.comparingLong(Step::at));
    next.add(new Step(author, 0));
    while (!next.isEmpty() && !concerned.isEmpty()) {
      Step step = next.remove();
      if (!reached.add(step.node)) {
        continue;
      }
      if (concerned.remove(step.node)) {
        crowd.after(step.at, () -> {
          if (step.node.lives()) {
            step.node.hear(author.id, body);
          }
        });
      }
      for (Node peer : step.node.peers) {
        if (!reached.contains(peer)) {
          next.add(new Step(peer, step.at + delay(step.node, peer) + HOP_NANOS));
        }
      }
    }
  }

  private record Step(Node node, long at) {}

  /** A node looks for another one, as the verticle does. */
  private final class Errand implements RouteLookup.Port {
    private final Node asker;
    private final Node wanted;
    private final long begun = crowd.now();
    private final long wantedSince;
    private @Nullable RouteLookup search;
    private long armedFor;
    private double found = -1;

    private Errand(Node asker, Node wanted) {
      this.asker = asker;
      this.wanted = wanted;
      this.wantedSince = wanted.since;
    }

    private void begin() {
      List<PeerId> neighbours =
          new ArrayList<>(asker.peers.stream().map(peer -> peer.id).toList());
      Collections.shuffle(neighbours, random);
      search =
          new RouteLookup(List.of(), neighbours, neighbours, doubted -> false, this, crowd.now());
      PeerRouteRecord known = asker.cards.of(wanted.id, crowd.now());
      if (known != null && !known.routes().isEmpty()) {
        search.remember(known.routes().get(0));
      }
      arm(search);
    }

    private void turn(Consumer<RouteLookup> event) {
      if (asker.errands.get(wanted.id) == this) {
        RouteLookup current = Objects.requireNonNull(search);
        event.accept(current);
        arm(current);
      }
    }

    private void arm(RouteLookup current) {
      OptionalLong next = current.deadline(crowd.now());
      if (next.isPresent() && next.getAsLong() != armedFor) {
        armedFor = next.getAsLong();
        long nanos = Math.max(MILLI, armedFor - crowd.now() + MILLI);
        crowd.after(nanos, () -> {
          if (next.getAsLong() == armedFor) {
            armedFor = 0;
            turn(one -> one.wake(crowd.now()));
          }
        });
      }
    }

    @Override
    public void ask(PeerId neighbour) {
      Node other = node(neighbour);
      crowd.after(delay(asker, other), () -> {
        boolean isConnected = other.peers.contains(wanted);
        crowd.after(
            delay(other, asker),
            () -> turn(one -> one.answered(neighbour, isConnected, crowd.now())));
      });
    }

    @Override
    public void askNetwork(PeerId neighbour) {
      Node other = node(neighbour);
      crowd.after(delay(asker, other), () -> {
        if (other.peers.contains(asker)) {
          questions++;
          other.publish(PeerRouteRecord.query(wanted.id));
        }
      });
    }

    @Override
    public void tryRoute(PeerRoute way) {
      Node relay = node(Objects.requireNonNull(way.relay()));
      if (found < 0 && relay.peers.contains(wanted)) {
        found = millis();
      }
      ListenAddress address = way.address();
      if (address == null) {
        through(way, relay);
      } else if (!asker.cards.mayDial(address, relay.id, crowd.now())) {
        lose(way, 0);
      } else if (relay.lives()) {
        crowd.after(DIAL_ROUNDS * round(asker, relay), () -> {
          asker.cards.authenticated(address, relay.id, crowd.now());
          through(way, relay);
        });
      } else {
        lose(way, DIAL_NANOS);
      }
    }

    private void through(PeerRoute way, Node relay) {
      crowd.after(delay(asker, relay), () -> {
        if (!relay.peers.contains(wanted)) {
          lose(way, delay(relay, asker));
          return;
        }
        long rounds = THROUGH_ROUNDS * (round(asker, relay) + round(relay, wanted));
        crowd.after(rounds - delay(asker, relay), () -> {
          if (relay.peers.contains(wanted)) {
            turn(RouteLookup::found);
          } else {
            lose(way, 0);
          }
        });
      });
    }

    private void lose(PeerRoute way, long after) {
      crowd.after(after, () -> turn(one -> one.routeFailed(way, crowd.now())));
    }

    /** Where the wanted one has left meanwhile, the end says nothing. */
    @Override
    public void end(boolean connected, String why) {
      open--;
      asker.errands.remove(wanted.id);
      if (wanted.since == wantedSince) {
        findings.add(new Finding(connected ? found : -1, millis()));
      }
    }

    private double millis() {
      return (crowd.now() - begun) / 1e6;
    }

    private Node node(PeerId id) {
      return Objects.requireNonNull(identities.get(id));
    }
  }
}
