package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.Message;
import io.fencewire.api.OwnerReport;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Invitation;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.PrivateNetwork;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.service.members.MembershipFolder;
import io.fencewire.service.members.OwnerStore;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.fencewire.sim.ReplicaNetwork.Node;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The hosts and the keys of one {@link MemberSchedule}, its owner, and all batches that were signed. */
final class MemberNetwork {
  static final String SUSPECT = "m";

  /** This role may publish on the quiet topic alone. */
  static final String NARROW_ROLE = "narrow";

  private static final int OWNER_ADDRESS = 7;
  private static final long YEAR_2090 = Instant.parse("2090-01-01T00:00:00Z").toEpochMilli();
  private static final Set<Fault> FAULTS = EnumSet.of(
      Fault.PARTITION,
      Fault.RESET,
      Fault.CRASH,
      Fault.POWER_CUT,
      Fault.RESTART,
      Fault.FREEZE,
      Fault.NO_FOLDER,
      Fault.SLOW_READER,
      Fault.SEVERAL_JVMS,
      Fault.EDGE_NODES);

  final World world;
  final ReplicaNetwork replicas;
  final SigningIdentity root = new ToyIdentity(100);
  final PrivateNetwork id = new PrivateNetwork("simulated", root.peerId());
  final List<MemberHost> members = new ArrayList<>();
  final MemberHost hub;
  final MemberHost neighbour;
  final MemberHost suspect;
  final MemberHost absent;
  final MemberHost newcomer;

  /** Each complete policy that a node has had. */
  final Map<PolicyVersion, Authorizer> policies = new LinkedHashMap<>();

  /** By the serial numbers of their messages. A batch that no disk has had is unknown. */
  final Map<Integer, Batch> batches = new LinkedHashMap<>();

  final MembershipFolder ownerFolder = MembershipFolder.inMemory();
  SigningIdentity ownerKey = new ToyIdentity(101);

  private final Policy first;
  private final boolean hasWrongClocks;
  private int keys = 200;

  MemberNetwork(World world) {
    this.world = world;
    this.replicas = new ReplicaNetwork(world, OWNER_ADDRESS + 1, FAULTS);
    Choices choices = world.choices();
    this.hasWrongClocks = choices.oneIn(4);
    List<String> all = List.of("*");
    PolicyEditor draft = PolicyEditor.first(id, root, ownerKey.peerId())
        .setRole(new RoleRights(NARROW_ROLE, List.of("quiet"), all, all))
        .add(new ToyIdentity(102).peerId(), true, "fleet", PolicyEditor.MEMBER_ROLE);
    boolean isPinned = choices.oneIn(3);
    this.first = draft
        .add(
            new ToyIdentity(isPinned ? 2 : 103).peerId(),
            !isPinned,
            SUSPECT,
            PolicyEditor.MEMBER_ROLE)
        .sign(ownerKey);
    try {
      OwnerStore.create(ownerFolder, first, List.of(), bootstrap(), root::verify);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
    Invitation fleet = invitation(102, false);
    int clustered = replicas.draws(Fault.SEVERAL_JVMS) ? (int) choices.among(3, 0) : -1;
    this.hub = add(node("hub", 0, clustered == 0, false), invitation(102, true), true, anyClock());
    this.neighbour = add(node("b", 1, false, false), fleet, false, anyClock(), hub);
    this.suspect = add(
        node(SUSPECT, 2, false, false),
        invitation(isPinned ? -1 : 103, false),
        true,
        anyClock(),
        hub,
        neighbour);
    Node off = node("c", 3, clustered == 3, replicas.draws(Fault.EDGE_NODES));
    this.absent = add(off, fleet, clustered == 3, anyClock(), hub, suspect);
    this.newcomer = add(node("new", 4, false, false), fleet, false, absent.skewMillis, hub);
  }

  private long anyClock() {
    return hasWrongClocks
        ? world.choices().among(0, -ReplicaHost.EPOCH_MILLIS, YEAR_2090 - ReplicaHost.EPOCH_MILLIS)
        : 0;
  }

  static List<DialTarget> bootstrap() {
    return List.of(DialTarget.parse(SimNet.address(0).toString()));
  }

  /** The seed is the number of a toy key. A negative one is for a node that the policy lists. */
  private Invitation invitation(int key, boolean hasPolicy) {
    return new Invitation(
        id,
        key < 0 ? null : Bytes.wrap(ByteBuffer.allocate(32).putInt(key).array()),
        PolicyVersion.NONE,
        List.of(),
        hasPolicy ? first.bytes() : Bytes.EMPTY);
  }

  private Node node(String name, int key, boolean isClustered, boolean isEdge) {
    return new Node(
        name,
        new ToyIdentity(key),
        new SimCluster(world, isClustered),
        new AtomicLong(),
        new HashMap<>(),
        isEdge);
  }

  /** Adds the JVMs of a node, and returns the first. */
  private MemberHost add(
      Node node, Invitation invitation, boolean needsFolder, long skewMillis, MemberHost... peers) {
    int index = members.size();
    for (String jvm : node.cluster().isClustered() ? List.of("1", "2") : List.of("")) {
      int address = members.size();
      replicas.net.shape(address, ReplicaNetwork.NORMAL_LINK);
      ReplicaHost host = new ReplicaHost(
          replicas,
          node,
          node.name() + jvm,
          address,
          Stream.of(peers).flatMap(this::jvms).map(peer -> peer.host).toList(),
          replicas.journalOptions(needsFolder));
      replicas.hosts.add(host);
      members.add(new MemberHost(this, host, invitation, skewMillis));
    }
    return members.get(index);
  }

  Stream<MemberHost> jvms(MemberHost member) {
    return members.stream().filter(one -> one.host.node.equals(member.host.node));
  }

  List<MemberHost> honest() {
    return members.stream()
        .filter(one -> one != suspect && !one.ignoresPolicy())
        .toList();
  }

  SigningIdentity newKey() {
    return new ToyIdentity(keys++);
  }

  // The owner.

  OwnerStore ownerStore() {
    try {
      return Objects.requireNonNull(OwnerStore.open(ownerFolder, root::verify));
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  /** Judges by the owner's last policy. */
  Authorizer newest() {
    OwnerStore store = ownerStore();
    PolicyState state = new PolicyState(
        id,
        new MemberNode(root.peerId(), MemberCertificate.NONE, false),
        PolicyVersion.NONE,
        root::verify);
    state.adopt(store.policy(), store.manifests());
    return state.current();
  }

  /** Runs a command on a new edge node that this key certifies. Null if the command has failed. */
  @Nullable
  OwnerReport command(
      SigningIdentity issuer, BiFunction<Vertx, String, Future<OwnerReport>> command) {
    int key = IntStream.range(0, keys)
        .filter(number -> new ToyIdentity(number).peerId().equals(issuer.peerId()))
        .findFirst()
        .orElseThrow();
    replicas.net.shape(OWNER_ADDRESS, ReplicaNetwork.NORMAL_LINK);
    ReplicaHost host = new ReplicaHost(
        replicas,
        node("owner", keys++, false, true),
        "owner",
        OWNER_ADDRESS,
        List.of(),
        JournalOptions.NONE);
    Promise<OwnerReport> result = Promise.promise();
    new MemberHost(this, host, invitation(key, false), anyClock())
        .runInstead(app -> command.apply(app.vertx(), host.node.name()).onComplete(end -> {
          host.note(() -> "its command ends with " + (end.failed() ? end.cause() : end.result()));
          if (end.failed() && !(end.cause() instanceof IllegalStateException)) {
            world.fail("crash", "the owner: " + Actor.describe(end.cause()));
          }
          host.stop(() -> result.handle(end));
        }));
    host.start();
    await(
        "M1", 900 * SECOND, () -> result.future().isComplete() ? "" : "the owner's command hangs");
    return result.future().result();
  }

  /** Runs until nothing is wrong. At the timeout, what is still wrong breaks the rule. */
  void await(String rule, long timeoutNanos, Supplier<String> problem) {
    long deadline = world.now() + timeoutNanos;
    while (world.violation() == null) {
      String wrong = problem.get();
      if (wrong.isEmpty()) {
        return;
      }
      if (world.now() >= deadline) {
        world.fail(rule, wrong);
      }
      world.runUntil(Math.min(deadline, world.now() + SECOND / 2));
    }
  }

  // Batches.

  void saw(Batch batch) {
    if (!TopicMessage.isInternal(batch.topic())) {
      serials(batch).forEach(serial -> batches.put(serial, batch));
    }
  }

  static List<Integer> serials(Batch batch) {
    return IntStream.range(0, batch.count())
        .mapToObj(index -> MessageLedger.serial(Buffer.buffer(batch.message(index))))
        .toList();
  }

  /** Whether a message is surely void. */
  boolean isVoid(Authorizer policy, Message<Buffer> message) {
    Batch batch = batches.get(MessageLedger.serial(message.body()));
    return batch != null
        ? policy.isVoid(batch)
        : policy.isComplete()
            && policy.manifests().isEmpty()
            && !permits(policy, message.id(), message.topic());
  }

  /** Whether some policy may have made a message with this id void. */
  boolean mayHaveBeenVoid(MessageId message) {
    List<Batch> known = batches.values().stream()
        .filter(batch ->
            batch.log().equals(message.log()) && MessageLedger.ids(batch).contains(message))
        .toList();
    return policies.values().stream()
        .anyMatch(policy -> known.isEmpty()
            ? !permits(policy, message, "busy")
            : known.stream().anyMatch(policy::isVoid));
  }

  private boolean permits(Authorizer policy, MessageId message, String topic) {
    PeerId author = message.log().author();
    return members.stream()
        .filter(one -> one.identity().equals(author))
        .anyMatch(one -> policy.permits(author, one.issuer(), topic));
  }
}
