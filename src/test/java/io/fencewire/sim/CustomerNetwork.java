package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.monitor.HealthProbe;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.MessageType;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.service.history.RawSyncClient;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Members with a role and an invitation each, in policy format 2. It checks RR1 on every frame that is written. */
final class CustomerNetwork {
  static final String ORDERS = "north/orders";
  static final String PRICES = "north/prices";
  static final String SALES = "south/sales";
  static final String NEWS = "common/news";
  static final List<String> TOPICS = List.of(ORDERS, PRICES, SALES, NEWS);

  private static final Pattern SERIAL = Pattern.compile("\"n\":(\\d+),\"pad");
  /** A reply may be on the bus while the policy changes. */
  private static final long APPLY_NANOS = SECOND / 10;

  final World world;
  final ReplicaNetwork replicas;
  /** The topic of each message whose publish has succeeded. */
  final Map<MessageId, String> published = new LinkedHashMap<>();

  int relayedFrames;

  private final SigningIdentity root = new ToyIdentity(100);
  private final PrivateNetwork network = new PrivateNetwork("simulated", root.peerId());
  private final Map<PeerId, List<String>> reads = new HashMap<>();
  private final Map<PolicyVersion, Map<PeerId, List<String>>> readsByVersion = new HashMap<>();
  private final Map<Integer, AuthorTopic> bodies = new HashMap<>();
  private final Map<PeerId, List<byte[]>> inputs = new HashMap<>();
  private Policy policy =
      PolicyEditor.first(network, root, root.peerId()).upgrade(List.of()).sign(root);

  CustomerNetwork(World world) {
    this(world, 8);
  }

  CustomerNetwork(World world, int hosts) {
    this.world = world;
    this.replicas = new ReplicaNetwork(world, hosts, Set.of());
  }

  /** The options of a node. */
  enum Kind {
    DEFAULT,
    EDGE,
    GATEWAY,
    TWO_JVMS
  }

  /** Adds a member that may publish on one pattern, and read another. Returns its first JVM. */
  ReplicaHost add(String name, Kind kind, String publish, String read, ReplicaHost... dialled) {
    int first = replicas.hosts.size();
    ReplicaNetwork.Node node = new ReplicaNetwork.Node(
        name,
        new ToyIdentity(first),
        new SimCluster(world, kind == Kind.TWO_JVMS),
        new AtomicLong(),
        new HashMap<>(),
        kind == Kind.EDGE || kind == Kind.GATEWAY);
    for (String jvm : kind == Kind.TWO_JVMS ? List.of("1", "2") : List.of("")) {
      ReplicaHost host = new ReplicaHost(
          replicas,
          node,
          name + jvm,
          replicas.hosts.size(),
          List.of(dialled),
          replicas.journalOptions(true));
      Member member = new Member(host, 200 + first);
      host.member = member;
      host.onFrame = member::written;
      host.isGateway = kind == Kind.GATEWAY;
      host.memoryBytes = 1 << 20;
      host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
      replicas.net.shape(host.address, ReplicaNetwork.NORMAL_LINK);
      replicas.hosts.add(host);
    }
    policy = PolicyEditor.after(policy)
        .setRole(new RoleRights(name, List.of(publish), Policy.EVERYTHING, Policy.EVERYTHING))
        .add(new ToyIdentity(200 + first).peerId(), true, name, name)
        .sign(root);
    setReads(replicas.hosts.get(first), read);
    return replicas.hosts.get(first);
  }

  /** Signs the next policy. No running node has it before {@link #announce}. */
  void setReads(ReplicaHost host, String... patterns) {
    host.note(() -> "may read " + List.of(patterns));
    policy =
        PolicyEditor.after(policy).setReads(host.node.name(), List.of(patterns)).sign(root);
    reads.put(id(host), List.of(patterns));
    readsByVersion.put(policy.version(), Map.copyOf(reads));
  }

  /** The same for a change that leaves the read rights alone. */
  void edit(UnaryOperator<PolicyEditor> change) {
    policy = change.apply(PolicyEditor.after(policy)).sign(root);
    readsByVersion.put(policy.version(), Map.copyOf(reads));
  }

  /** Gives the newest policy to a node, which passes it on. */
  void announce(ReplicaHost host) {
    onApp(host, () -> adopt(host));
  }

  /** The same within the present task. */
  void adopt(ReplicaHost host) {
    state(host).adopt(policy, List.of());
  }

  PolicyState state(ReplicaHost host) {
    return ((Member) host.member).state;
  }

  boolean mayRead(ReplicaHost host, String topic) {
    return matches(reads.get(id(host)), topic);
  }

  private static boolean matches(List<String> patterns, String topic) {
    return patterns.stream().anyMatch(one -> topic.matches(one.replace("*", ".*")));
  }

  /** Adds an edge node with the invitation of an earlier one. Its frames are not checked. */
  ReplicaHost addDevice(ReplicaHost first, ReplicaHost... dialled) {
    ReplicaHost host =
        add(first.node.name() + replicas.hosts.size(), Kind.EDGE, "none", "none", dialled);
    host.member = new Member(host, ((Member) first.member).key);
    host.onFrame = (connection, frame) -> {};
    return host;
  }

  /** From its next start on, a node has one refusing rule. A reader is a name, or {@code name@node}. */
  void refuse(ReplicaHost host, String topics, long keepBytes, String... readers) {
    List<Backpressure.AwaitedReader> awaited = Stream.of(readers)
        .map(one -> (one + "@").split("@", -1))
        .map(parts -> new Backpressure.AwaitedReader(parts[0], parts[1]))
        .toList();
    RetentionRule rule = new RetentionRule(
        topics, keepBytes, null, new Backpressure(awaited, Backpressure.NO_SHARE));
    host.configure(replicas.journalOptions(true).with(new StorageRules(List.of(rule), List.of())));
  }

  /** Why a node is degraded. */
  Map<String, String> causes(ReplicaHost host) {
    return get(
        host, peers -> DegradationProbe.causes(new NodeBus(app(host).vertx(), host.node.name())));
  }

  /** The health data of a node's gossip, and why the node is degraded. */
  String health(ReplicaHost host) {
    return get(
            host,
            peers -> HealthProbe.checks(app(host).vertx(), host.node.name())
                .get("gossip")
                .get())
        + " " + causes(host);
  }

  void start() {
    for (ReplicaHost host : replicas.hosts) {
      host.start();
      world.runUntil(world.now() + SECOND / 4);
    }
    run(2);
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  /** Runs until the condition holds, for two minutes at most. Returns whether it does. */
  boolean await(BooleanSupplier holds) {
    for (int left = 1_200; left > 0 && world.violation() == null; left--) {
      if (holds.getAsBoolean()) {
        return true;
      }
      world.runUntil(world.now() + SECOND / 10);
    }
    return false;
  }

  /** Runs an action of a node's application to its end. */
  <T> Future<T> call(ReplicaHost host, Function<PeerNetwork, Future<T>> action) {
    Future<T> result =
        Future.future(done -> onApp(host, () -> action.apply(app(host).peers()).onComplete(done)));
    await(result::isComplete);
    return result;
  }

  /** The same for one that must succeed. */
  <T> T get(ReplicaHost host, Function<PeerNetwork, Future<T>> action) {
    Future<T> result = call(host, action);
    if (!result.succeeded()) {
      world.fail("RR3", host + ": " + result);
    }
    return result.result();
  }

  Buffer newBody(ReplicaHost author, String topic) {
    Buffer body = replicas.ledger.newBody(id(author), topic);
    Matcher serial = SERIAL.matcher(body.toString());
    assertThat(serial.find()).isTrue();
    bodies.put(Integer.valueOf(serial.group(1)), new AuthorTopic(id(author), topic));
    return body;
  }

  MessageId publish(ReplicaHost author, String topic) {
    return get(
        author,
        peers -> peers
            .publish(topic, newBody(author, topic))
            .onSuccess(message -> published.put(message, topic)));
  }

  /** Sends a sync request past the client's own checks. */
  SyncMessage.SyncReply ask(
      ReplicaHost from, ReplicaHost to, long store, SyncMessage.SyncRequest request) {
    return get(from, peers -> new RawSyncClient(peers, id(to)).ask(store, request));
  }

  /** Has a node's server write a message of gossip, which its gossip role has not chosen. */
  Outcome send(ReplicaHost from, ReplicaHost to, WireMessage message) {
    ConnectionToken token = ((Member) from.member).tokens.get(id(to));
    return get(from, peers -> {
          Vertx vertx = app(from).vertx();
          ServerClient client = new ServerClient(
              new NodeBus(vertx, from.node.name()), RuntimeEnvironment.of(vertx).nanoTime());
          return client
              .inspect(token.serverId())
              .compose(known -> client.send(token, Lease.NONE, message));
        })
        .outcome();
  }

  /** The messages of a type that were written to a node since the last call. */
  <T> List<T> takeInput(ReplicaHost host, Class<T> type) throws WireException {
    List<WireMessage> all = new ArrayList<>();
    for (byte[] frame : inputs.getOrDefault(id(host), List.of())) {
      all.add(Frame.decode(new ByteReader(frame, 0, frame.length)));
    }
    inputs.remove(id(host));
    return all.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private final class Member implements SimMembership {
    private final ReplicaHost host;
    private final int key;
    private final MembershipFolder folder = MembershipFolder.inMemory();
    private final Map<PeerId, ConnectionToken> tokens = new HashMap<>();
    private final TreeMap<Long, PolicyVersion> versions =
        new TreeMap<>(Map.of(Long.MIN_VALUE, PolicyVersion.NONE));
    private PolicyState state;

    private Member(ReplicaHost host, int key) {
      this.host = host;
      this.key = key;
    }

    @Override
    public PrivateNetwork network() {
      return network;
    }

    @Override
    public MembershipStore open() {
      MembershipStore store = SimMembership.openStore(
          host,
          folder,
          new Invitation(
              network,
              Bytes.wrap(ByteBuffer.allocate(32).putInt(key).array()),
              PolicyVersion.NONE,
              List.of(),
              host.dialled.isEmpty() ? policy.bytes() : Bytes.EMPTY));
      state = store.state();
      Runnable changed = () -> versions.put(world.now(), state.current().version());
      changed.run();
      var _ = state.onChange(changed);
      return store;
    }

    private boolean permits(PeerId peer, String topic) {
      return versions.tailMap(versions.floorKey(world.now() - APPLY_NANOS)).values().stream()
          .map(readsByVersion::get)
          .anyMatch(all -> all != null && matches(all.get(peer), topic));
    }

    private void written(PeerConnection connection, byte[] frame) {
      PeerId peer = connection.peer();
      tokens.put(peer, connection.token());
      relayedFrames += connection.address().isThrough() ? 1 : 0;
      MessageType type = MessageType.ofId((frame[4] & 0xff) | (frame[5] << 8));
      // The policy is visible. A relay's stream has no TLS here, and is checked at its ends.
      if (type == MessageType.POLICY || type == MessageType.STREAM_DATA) {
        return;
      }
      inputs.computeIfAbsent(peer, none -> new ArrayList<>()).add(frame);
      String text = new String(frame, StandardCharsets.ISO_8859_1);
      for (String topic : TOPICS) {
        if (text.contains(topic)
            && !permits(peer, topic)
            && !bodies.containsValue(new AuthorTopic(peer, topic))) {
          world.fail("RR1", host + " names " + topic + " to " + peer.brief() + " in a " + type);
        }
      }
      SERIAL
          .matcher(text)
          .results()
          .map(one -> bodies.get(Integer.valueOf(one.group(1))))
          .filter(body -> !body.author().equals(peer) && !permits(peer, body.topic()))
          .forEach(body ->
              world.fail("RR1", host + " sends a body of " + body.topic() + " to " + peer.brief()));
    }
  }
}
