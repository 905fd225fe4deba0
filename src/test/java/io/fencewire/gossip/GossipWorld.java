package io.fencewire.gossip;

import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.CursorOptions;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.GossipCommand.Took;
import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.LinkStatus;
import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.bus.message.RoleMessage.Refused;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Gap;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerTraits;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.storage.engine.ReplicationEngine;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.ForgetfulDisk;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.fencewire.storage.replica.IncrementalFile;
import io.fencewire.storage.replica.ResumeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The gossips of many nodes, the real classes, in one thread and in simulated time. */
final class GossipWorld {
  @SuppressWarnings("UnnecessaryLambda") // it is compared by identity
  private static final Function<Judge, ValidationResult> NO_VALIDATOR =
      question -> ValidationResult.ACCEPT;

  static final String TOPIC = "news";
  static final Bytes NETWORK = Bytes.wrap(new byte[] {1, 2, 3});
  static final int CURRENT = HandshakeSettings.EXTENSION_VERSION;

  private static final long MILLI = 1_000_000;
  private static final long WALL = 1_800_000_000_000L;

  /** How long a message is under way; each direction of a link draws its own. */
  long delayMaxNanos = 50 * MILLI;

  /** Is added to the random delay of each new link. */
  long delayMinNanos = MILLI;

  /** What a link can carry. */
  long nanosPerByte = 8;

  /** Bytes that a server has room for, for one peer. */
  long queueBytes = 256 * 1024;

  /** What is longer no peer takes. */
  int sizeMax = Integer.MAX_VALUE;

  /** Whether peers say what they have and never give it. */
  final Set<Node> misers = new LinkedHashSet<>();

  /** The share of turns of which nothing reaches the server. */
  double lostTurns;

  /** The share of what gossip says that gets lost on its way to the socket. */
  double lossy;

  /** A server reports written bytes in steps of at least this size. */
  long reportBytes;

  /** Whether servers report the rate and the RTT of their links. A high rate shows after 4 KiB. */
  boolean measuresLinks;

  final Random random;
  final List<Node> nodes = new ArrayList<>();
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
  private long now = -77_000_000_000L;
  private long order;
  private long tokens;
  private long instances;
  private long subscribers;

  GossipWorld(long seed) {
    random = new Random(seed);
  }

  private record Event(long at, long order, Runnable what) {}

  long now() {
    return now;
  }

  void after(long nanos, Runnable what) {
    events.add(new Event(now + nanos, order++, what));
  }

  /** Servers list their connections from now on, every 5 s. */
  void listConnections() {
    after(5_000 * MILLI, () -> {
      for (Node node : nodes) {
        List<Holding> holdings = node.ends.values().stream()
            .map(end -> new Holding(
                end.connection,
                ConnectionState.LIVE,
                new Lease(node.lease),
                false,
                null,
                new Holding.Traffic(end.brought, end.written, end.written),
                List.of()))
            .toList();
        node.fromServer(() -> node.gossip.links().reconciled(new ServerId(1, 1), holdings, now));
      }
      listConnections();
    });
  }

  /** Time passes while no node runs. */
  void suspend(long millis) {
    now += millis * MILLI;
  }

  /** Lets so much time pass. */
  void run(long millis) {
    long end = now + millis * MILLI;
    for (Event next = events.peek(); next != null && next.at <= end; next = events.peek()) {
      events.remove();
      now = Math.max(now, next.at);
      next.what.run();
    }
    now = end;
  }

  Node node() {
    return node(64 << 20);
  }

  Node node(int journalBytes) {
    byte[] id = new byte[PeerId.SIZE];
    random.nextBytes(id);
    Node node = new Node(PeerId.of(id), journalBytes);
    nodes.add(node);
    return node;
  }

  /** So many nodes; each dials so many others that were there before. */
  void crowd(int count, int dials) {
    crowd(count, dials, 4 << 20);
  }

  void crowd(int count, int dials, int journalBytes) {
    for (int i = 0; i < count; i++) {
      Node node = node(journalBytes);
      for (int dial = 0; dial < Math.min(i, dials); dial++) {
        connect(node, nodes.get(random.nextInt(i)));
      }
    }
  }

  /** Another instance of the same node; they hear each other by the bus. */
  Node sibling(Node one) {
    Node other = new Node(one.id, one.journalBytes);
    nodes.add(other);
    one.meet(other);
    other.meet(one);
    return other;
  }

  /** An instance of a node with several goes. */
  void leave(Node one) {
    List.copyOf(one.ends.values()).forEach(end -> end.wire.cut());
    nodes.remove(one);
    Runnable lose = () ->
        nodes.stream().filter(other -> other.id.equals(one.id)).forEach(other -> other.lose(one));
    lose.run();
    // A frame in flight restores its link, until SiblingLinks times it out.
    after(one.instance.silenceNanos(), lose);
  }

  /** A connection between two, LIVE at both ends from now on; null if there is one. */
  @Nullable
  Wire connect(Node one, Node other) {
    if (one == other || one.wires().anyMatch(wire -> wire.other(one) == other)) {
      return null;
    }
    Wire wire = new Wire(one, other, one.plain || other.plain);
    wire.open();
    return wire;
  }

  /** A connection; what is under way when it is cut is lost. */
  final class Wire {
    private final End[] ends = new End[2];

    private Wire(Node one, Node other, boolean plain) {
      ends[0] = new End(this, one, other, plain, Direction.OUTBOUND);
      ends[1] = new End(
          this, other, one, plain, other.isGateway ? Direction.INBOUND : Direction.OUTBOUND);
    }

    private void open() {
      for (End end : ends) {
        end.node.ends.put(end.connection.token(), end);
        end.node.turn(() -> {
          end.node.gossip.links().prepared(end.connection, null, new Lease(end.node.lease));
          if (end.other().node.isEdge && end.connection.traits().hasExtensions()) {
            end.node.gossip.links().preparedEdge(end.connection.token());
          }
          end.node.gossip.links().promoted(end.connection.token(), now);
        });
      }
    }

    Node other(Node node) {
      return ends[0].node == node ? ends[1].node : ends[0].node;
    }

    void cut() {
      for (End end : ends) {
        if (end.node.ends.remove(end.connection.token()) != null) {
          end.node.turn(() -> end.node.gossip.links().ended(end.connection.token(), now));
        }
      }
    }
  }

  /** One side of a connection. */
  private final class End {
    private final Wire wire;
    private final Node node;
    private final PeerConnection connection;
    private final long delay = delayMinNanos + random.nextLong(delayMaxNanos);
    private long freeAt = now;
    private long written;
    private long reported;
    private long brought;

    private End(Wire wire, Node node, Node other, boolean plain, Direction direction) {
      this.wire = wire;
      this.node = node;
      this.connection = new PeerConnection(
          new ConnectionToken(new ServerId(1, 1), ++tokens),
          other.id,
          new ListenAddress("10.0.0.1", 4130),
          direction,
          new PeerTraits(NodeType.CLIENT, 1, plain ? 0 : CURRENT),
          tokens);
    }

    private End other() {
      return wire.ends[0] == this ? wire.ends[1] : wire.ends[0];
    }

    private void send(WireMessage message, int size, long position) {
      if (size > sizeMax || Math.max(0, freeAt - now) / nanosPerByte + size > queueBytes) {
        after(
            MILLI,
            () -> node.fromServer(() -> node.gossip
                .links()
                .refused(new Refused(connection.token(), size, position, size > sizeMax), now)));
        return;
      }
      int batch = position >= 0 ? size : 0;
      freeAt = Math.max(freeAt, now) + size * nanosPerByte;
      after(freeAt - now, () -> {
        written += batch;
        if (measuresLinks) {
          long rate =
              Math.min(1_000 * MILLI / nanosPerByte, written < 4_096 ? 160_000 : Long.MAX_VALUE);
          LinkStatus status = new LinkStatus(written, written, 2 * delay, rate, false);
          node.fromServer(() -> node.gossip.links().measured(connection.token(), status, now));
        }
        if (written - reported >= reportBytes) {
          reported = written;
          node.fromServer(() -> node.gossip.links().arrived(connection.token(), written));
        }
      });
      if (random.nextDouble() < lossy || (message instanceof Batch && misers.contains(node))) {
        return;
      }
      after(freeAt - now + delay, () -> {
        End there = other();
        if (there.node.ends.containsKey(there.connection.token())) {
          there.brought += size;
          if (message instanceof Batch arrived) {
            there.node.lastArrived.merge(
                arrived.log(), arrived.first() + arrived.count() - 1, Math::max);
          }
          if (there.node.plain) {
            there.node.received.add(message);
          }
          there.node.fromServer(() -> there
              .node
              .gossip
              .links()
              .received(there.connection.token(), message, there.brought, now));
        }
      });
    }
  }

  /** One node: its gossip, and what its applications have heard. */
  final class Node implements GossipPort {
    final Map<String, byte[]> stateFiles = new HashMap<>();
    final Map<String, List<byte[]>> deltas = new HashMap<>();
    BooleanSupplier signsInTurn = () -> true;
    final PeerId id;
    final List<WireMessage> sent = new ArrayList<>();
    final List<WireMessage> received = new ArrayList<>();

    /** The highest message of each log that a wire has brought, whatever became of it. */
    final Map<LogId, Long> lastArrived = new HashMap<>();

    /** Nodes that its sync requests reach on demand, without a wire. */
    final List<Node> dialable = new ArrayList<>();

    boolean keepsSent;
    long wall = WALL;
    long judgingNanos = 100_000;

    /** If not 0, one thread checks its signatures, and each takes so long. */
    private long checkNanos;

    private long checkedAt;
    private long unverifiedBytesMax = 64 << 20;
    Function<Judge, ValidationResult> validator = NO_VALIDATOR;
    int batches;
    long bytes;

    final SimReplicationPort sync = new SimReplicationPort(GossipWorld.this, this);

    /** Whether the bus loses what this instance sends to its server and its siblings. */
    boolean losesOutput;

    /** Whether the bus loses what they send to it. */
    boolean losesInput;

    private long lease = 1;
    long starts;
    private boolean plain;
    private boolean isEdge;
    private boolean isGateway;
    private boolean prefersGateway;
    private ItemFormat form = ItemFormat.PRIVATE;
    private final int journalBytes;
    private final Map<ConnectionToken, End> ends = new LinkedHashMap<>();
    private final Map<Long, Reader> readers = new HashMap<>();
    private RoleInstance instance = new RoleInstance(Role.GOSSIP, ++instances, "jvm" + instances);
    GossipEngine gossip;
    private OptionalLong armedFor = OptionalLong.empty();
    private boolean isTurnLost;
    private @Nullable DiskJournal journal;
    boolean isDiskStalled;

    @Nullable
    StorageDirectory folder;

    private long keepBytes;

    private Node(PeerId id, int journalBytes) {
      this.id = id;
      this.journalBytes = journalBytes;
      this.gossip = begin();
    }

    private GossipEngine begin() {
      GossipOptions.Carry carry = isGateway
          ? GossipOptions.Carry.SITE
          : isEdge ? GossipOptions.Carry.WANTED : GossipOptions.Carry.ALL;
      GossipOptions options = new GossipOptions(
          journalBytes,
          GossipOptions.VALIDATE,
          form,
          NETWORK,
          GossipOptions.LINGER,
          carry,
          GossipOptions.VALIDATION_RETRY,
          true,
          prefersGateway);
      Batch.Signer signer = form == ItemFormat.PRIVATE ? digest -> signature(id, digest) : null;
      BatchWriter author = new BatchWriter(NETWORK, id, signer, starts++, random);
      return new GossipEngine(
          options,
          author,
          this,
          view -> new ReplicationEngine(
              id, instances, 8 << 20, 1 << 20, view, sync, new ContentIndex(), now),
          wall + now / MILLI,
          now);
    }

    /** Restarts it as an edge node, before its first connection. */
    Node edge() {
      isEdge = true;
      gossip = begin();
      return this;
    }

    /** The same as a gateway. Its devices are the first argument of {@link GossipWorld#connect}. */
    Node gateway() {
      isGateway = true;
      return edge();
    }

    /** Makes it a device that uses the gateway which the test chooses. */
    Node preferringGateway() {
      prefersGateway = true;
      return edge();
    }

    /** A peer that knows transactions and solutions alone, as those of snarkOS. */
    Node plain() {
      plain = true;
      return this;
    }

    /** A node of an Aleo network. */
    Node aleo() {
      form = ItemFormat.ALEO;
      gossip = begin();
      return plain();
    }

    Stream<Wire> wires() {
      return ends.values().stream().map(end -> end.wire);
    }

    ReplicationEngine replication() {
      return gossip.replication();
    }

    String jvm() {
      return instance.jvm();
    }

    /** The node or other instance at an address; null if there is none. */
    @Nullable
    Node reach(ReplicaAddress address) {
      return (address.jvm().isEmpty()
              ? Stream.concat(wires().map(wire -> wire.other(this)), dialable.stream())
                  .filter(other -> other.id.equals(address.peer()))
              : nodes.stream().filter(other -> other.jvm().equals(address.jvm())))
          .findFirst()
          .orElse(null);
    }

    /** The instance of this node that has that store in memory; else this one. */
    Node instanceWith(long store) {
      return nodes.stream()
          .filter(other -> other.id.equals(id) && other.jvm().equals("jvm" + store))
          .findFirst()
          .orElse(this);
    }

    /** Gives a new node a folder of so many bytes. */
    Node storing(long keepBytes) {
      folder = new ForgetfulDisk();
      this.keepBytes = keepBytes;
      open(folder);
      return this;
    }

    private void open(StorageDirectory disk) {
      try {
        if (journal != null) {
          journal.close();
        }
        DiskJournal opened = DiskJournal.openStepped(
            disk,
            JournalOptions.NONE.keeping(keepBytes),
            new JournalContext(
                NetworkBatchFilter.any(), id, journalBytes, this::wallMillis, () -> now, random),
            () -> {});
        journal = opened;
        replication().open(opened, opened.inventory());
        replication()
            .store()
            .resumes()
            .open(IncrementalFile.parts(
                stateFiles.get(ResumeFile.NAME),
                deltas.getOrDefault(IncrementalFile.deltaName(ResumeFile.NAME), List.of())));
        gossip.restore(opened.recover(journalBytes), Map.of(), wallMillis(), now);
        step(opened);
      } catch (IOException problem) {
        throw new UncheckedIOException(problem);
      }
    }

    private void step(DiskJournal opened) {
      if (journal == opened) {
        if (!isDiskStalled) {
          opened.step();
        }
        turn(replication().store()::applyRemovals);
        after(100 * MILLI, () -> step(opened));
      }
    }

    DiskJournal disk() {
      return Objects.requireNonNull(journal);
    }

    /** The wall clock, in milliseconds since 1970. */
    long wallMillis() {
      return wall + now / MILLI;
    }

    /** The process ends, and begins again with the same identity and what is on disk. */
    void restart() {
      List.copyOf(ends.values()).forEach(end -> end.wire.cut());
      readers.clear();
      instance = new RoleInstance(Role.GOSSIP, ++instances, "jvm" + instances);
      gossip = begin();
      if (folder != null) {
        open(folder);
      }
    }

    /** Restarts it with another {@code storage.maxBytes}. */
    void restart(long keepBytes) {
      this.keepBytes = keepBytes;
      restart();
    }

    /** The server gives new leases; with {@code newLinks} this instance has dropped the old ones. */
    void renewLeases(boolean newLinks) {
      lease++;
      for (End end : ends.values()) {
        end.written = 0;
        end.reported = 0;
        turn(() -> {
          if (newLinks) {
            gossip.links().ended(end.connection.token(), now);
          }
          gossip.links().prepared(end.connection, null, new Lease(lease));
          gossip.links().promoted(end.connection.token(), now);
        });
      }
    }

    private void fromServer(Runnable event) {
      if (!losesInput) {
        turn(event);
      }
    }

    void turn(Runnable event) {
      isTurnLost = random.nextDouble() < lostTurns;
      gossip.turn(event, now);
      OptionalLong next = gossip.deadline();
      if (next.isPresent() && !next.equals(armedFor)) {
        armedFor = next;
        after(Math.max(0, next.getAsLong() - now), () -> {
          if (next.equals(armedFor)) {
            armedFor = OptionalLong.empty();
            turn(() -> gossip.wake(now));
          }
        });
      }
    }

    Reader subscribe(String topic) {
      return subscribe(topic, false);
    }

    Reader subscribe(String topic, boolean all) {
      Reader reader = new Reader(this, ++subscribers, topic, all);
      reader.attach();
      return reader;
    }

    /** A replay of {@link #TOPIC} that is set up before it subscribes. */
    Reader replay(Consumer<Reader> setup) {
      Reader reader = new Reader(this, ++subscribers, TOPIC, true);
      setup.accept(reader);
      reader.attach();
      return reader;
    }

    /** Publishes; what became of it is in the list when it is known. */
    List<Published> publish(String topic, String... texts) {
      return publish(
          topic,
          Stream.of(texts)
              .map(text -> Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)))
              .toList());
    }

    List<Published> publish(String topic, List<Bytes> messages) {
      List<Published> answers = new ArrayList<>();
      long time = wall + now / MILLI;
      turn(() -> gossip.publish(
          new Publish(topic, messages, now + 5_000 * MILLI, List.of(), "", false),
          time,
          answers::add));
      return answers;
    }

    long unheard() {
      return gossip.unheard();
    }

    long count(GossipCounter count) {
      return gossip.counters().get(EnumNames.of(count));
    }

    Map<String, Long> counts() {
      Map<String, Long> counts = new LinkedHashMap<>(gossip.counters());
      counts.values().removeIf(count -> count == 0);
      return counts;
    }

    /** Runs the retention timer of a node with these options. */
    void expire(JournalOptions options) {
      gossip.configure(options.rules());
      turn(() -> gossip.expire(options, now));
    }

    long gauge(String name) {
      return gossip.gauges().get(name);
    }

    /** Another instance says, as each does every second, that it is there. */
    void meet(Node other) {
      turn(() -> gossip.links().met(other.instance, now));
    }

    /** Another instance was silent for too long. */
    void lose(Node other) {
      turn(() -> gossip.links().lost(other.instance, now));
    }

    private void tell(RoleInstance sibling, Consumer<GossipEngine> what) {
      for (Node other : nodes) {
        if (other.instance.equals(sibling)
            && !losesOutput
            && !other.losesInput
            && random.nextDouble() >= lossy) {
          after(MILLI, () -> other.turn(() -> what.accept(other.gossip)));
        }
      }
    }

    @Override
    public void accepted(Batch batch) {}

    @Override
    public void use(String topic) {}

    /** A message comes by a connection, as if the other end had sent it. */
    void receives(Wire wire, WireMessage message) {
      End end =
          ends.values().stream().filter(one -> one.wire == wire).findFirst().orElseThrow();
      turn(() -> gossip.links().received(end.connection.token(), message, end.brought, now));
    }

    @Override
    public void send(GossipLink link, WireMessage message, long position) {
      if (link.instance() != null) {
        tell(link.instance(), other -> other.links().received(instance, message, now));
      }
      End end = ends.get(link.token());
      if (end != null && !isTurnLost && !losesOutput) {
        batches += message instanceof Batch ? 1 : 0;
        bytes += Frame.length(message);
        if (keepsSent) {
          sent.add(message);
        }
        end.send(message, Frame.length(message), position);
      }
    }

    @Override
    public void taken(GossipLink link, long bytes) {
      if (link.instance() != null) {
        tell(link.instance(), other -> other.links().arrived(instance, bytes));
      }
    }

    @Override
    public void verify(Batch batch, Answer<Boolean> answer) {
      boolean genuine =
          signature(batch.log().author(), batch.digest(NETWORK)).equals(batch.signature());
      checkedAt = Math.max(checkedAt, now) + checkNanos;
      after(
          checkNanos == 0 ? judgingNanos : checkedAt - now,
          () -> turn(() -> answer.take(genuine, now)));
    }

    @Override
    public long unverifiedBytesMax() {
      return unverifiedBytesMax;
    }

    /** Restarts it with a slow processor and a small heap, before its first connection. */
    Node checking(int perSecond, long budgetBytes) {
      checkNanos = 1_000 * MILLI / perSecond;
      checkedAt = now;
      unverifiedBytesMax = budgetBytes;
      gossip = begin();
      return this;
    }

    @Override
    public boolean maySignInTurn(int signatures, long time) {
      return signsInTurn.getAsBoolean();
    }

    @Override
    public void sign(Supplier<List<List<Batch>>> task, Answer<List<List<Batch>>> answer) {
      after(judgingNanos, () -> turn(() -> answer.take(task.get(), now)));
    }

    @Override
    public @Nullable ValidationResult resultWithoutValidator(String topic) {
      return validator.equals(NO_VALIDATOR) ? ValidationResult.ACCEPT : null;
    }

    @Override
    public void validate(Judge question, Answer<List<ValidationResult>> answer) {
      after(judgingNanos, () -> turn(() -> answer.take(List.of(validator.apply(question)), now)));
    }

    @Override
    public void deliver(String jvm, Delivery delivery) {
      Reader reader = readers.get(delivery.subscriber());
      if (reader != null) {
        reader.take(delivery);
      }
    }
  }

  /** An application that subscribes. */
  final class Reader {
    final List<String> texts = new ArrayList<>();
    final List<Gap> gaps = new ArrayList<>();
    final List<Long> delays = new ArrayList<>();
    final List<String> errors = new ArrayList<>();
    int strays;

    /** How many messages it had when it was caught up; -1 before that. */
    int caughtUpAt = -1;

    long newest;

    @Nullable
    MessageId after;

    @Nullable
    CursorOptions cursor;

    final Map<LogId, List<Long>> numbers = new HashMap<>();
    final List<Delivery.Part> parts = new ArrayList<>();

    /** Hears the batches instead of this reader, which then remembers none. */
    @Nullable
    Consumer<Batch> ear;

    final String topic;
    Node node;
    private final long number;
    private final boolean all;
    private final List<Delivery.Part> unread = new ArrayList<>();
    private final Map<LogId, Position> positions = new HashMap<>();
    private final long begun = now;
    private long attempt;
    private long taken;
    private boolean paused;

    private Reader(Node node, long number, String topic, boolean all) {
      this.node = node;
      this.number = number;
      this.topic = topic;
      this.all = all;
    }

    void attach() {
      node.readers.put(number, this);
      taken = 0;
      subscribe(++attempt);
    }

    /** Reads on from another instance, or from the same one after its restart. */
    void attach(Node other) {
      node.readers.remove(number);
      node.turn(() -> node.gossip.unsubscribe(number));
      node = other;
      attach();
    }

    void repeatFirstWord() {
      subscribe(1);
    }

    private void subscribe(long which) {
      var places = List.copyOf(positions.values());
      node.turn(() -> node.gossip.subscribe(
          new Subscribe(
              number,
              which,
              "",
              topic,
              all,
              now - begun,
              places,
              newest,
              after,
              cursor,
              null,
              null),
          now));
    }

    void pause() {
      paused = true;
    }

    void resume() {
      paused = false;
      read();
    }

    private void take(Delivery delivery) {
      if (delivery.attempt() != attempt) {
        strays++;
        return;
      }
      for (Delivery.Part part : delivery.parts()) {
        Batch batch = part.batch();
        if (part.gap() != null) {
          positions.compute(
              part.gap().log(),
              (log, place) -> new Position(
                  log, place == null ? 1 : place.batch(), part.gap().to() + 1));
        }
        Position before = batch == null ? null : positions.get(batch.log());
        boolean isTable = cursor != null && cursor.table() != null;
        if (before == null || isTable || batch.number() >= before.batch()) {
          unread.add(part);
        }
        if (batch != null && (before == null || batch.number() >= before.batch())) {
          long next = batch.first() + batch.count();
          positions.put(batch.log(), new Position(batch.log(), batch.number() + 1, next));
        }
      }
      read();
    }

    private void read() {
      if (paused) {
        return;
      }
      for (Delivery.Part part : unread) {
        if (ear == null) {
          parts.add(part);
        }
        if (part.error() != null) {
          errors.add(part.error());
        } else if (part.equals(Delivery.Part.CAUGHT_UP)) {
          caughtUpAt = texts.size();
        }
        if (part.gap() != null) {
          gaps.add(part.gap());
        }
        if (part.batch() != null) {
          take(part.batch());
        }
      }
      unread.clear();
      after(0, () -> node.turn(() -> node.gossip.taken(new Took(number, attempt, taken), now)));
    }

    private void take(Batch batch) {
      taken += batch.size();
      if (ear != null) {
        ear.accept(batch);
        return;
      }
      delays.add(node.wall + now / MILLI - batch.time());
      for (int i = 0; i < batch.count(); i++) {
        if (batch.verdicts().isFailed(i)) {
          gaps.add(new Gap(batch.log(), batch.first() + i, batch.first() + i, Gap.Reason.LOST));
        }
        if (!batch.verdicts().isAccepted(i)) {
          continue;
        }
        texts.add(new String(batch.message(i), StandardCharsets.UTF_8));
        numbers.computeIfAbsent(batch.log(), none -> new ArrayList<>()).add(batch.first() + i);
      }
    }

    /** Whether each log came from its first heard message on without a hole, and in order. */
    boolean isInOrder() {
      return numbers.values().stream().allMatch(log -> {
        for (int i = 1; i < log.size(); i++) {
          if (log.get(i) != log.get(i - 1) + 1) {
            return false;
          }
        }
        return true;
      });
    }
  }

  /** Cuts this share of all connections, and gives each of their nodes another one. */
  void shake(double share) {
    Set<Wire> wires = new LinkedHashSet<>();
    nodes.forEach(node -> node.wires().forEach(wires::add));
    for (Wire wire : wires) {
      if (random.nextDouble() < share) {
        Node one = wire.ends[0].node;
        wire.cut();
        connectToAny(one);
      }
    }
  }

  /** Has a node dial another one that is no peer of it yet. */
  void connectToAny(Node one) {
    while (connect(one, nodes.get(random.nextInt(nodes.size()))) == null) {}
  }

  /** The median of the shortest ways from a node to all others, in milliseconds. */
  double shortest(Node from) {
    Map<Node, Long> far = new HashMap<>();
    PriorityQueue<Map.Entry<Node, Long>> next = new PriorityQueue<>(Map.Entry.comparingByValue());
    next.add(Map.entry(from, 0L));
    while (!next.isEmpty()) {
      Map.Entry<Node, Long> nearest = next.remove();
      if (far.putIfAbsent(nearest.getKey(), nearest.getValue()) == null) {
        nearest
            .getKey()
            .ends
            .values()
            .forEach(end -> next.add(Map.entry(end.other().node, nearest.getValue() + end.delay)));
      }
    }
    return far.values().stream().sorted().skip(far.size() / 2).findFirst().orElseThrow() / 1e6;
  }

  static Bytes signature(PeerId signer, byte[] digest) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      sha.update(signer.toBytes());
      return Bytes.wrap(Arrays.copyOf(sha.digest(digest), 64));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }
}
