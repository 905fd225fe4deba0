package io.fencewire.gossip;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.RoleAnnouncer;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.TimerSet;
import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.GossipCommand.Frames;
import io.fencewire.bus.message.GossipCommand.Publish;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.GossipCommand.Took;
import io.fencewire.bus.message.GossipCommand.Unsubscribe;
import io.fencewire.bus.message.HistoryMessage;
import io.fencewire.bus.message.MemberMessage.Invalidated;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleMessage;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.RoleQuestion.AskServers;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.bus.message.ServerCommand.Write;
import io.fencewire.bus.message.StoreMessage.ListTopics;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AskStatus;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CopyResult;
import io.fencewire.bus.message.SyncMessage.NodeStatus;
import io.fencewire.peer.Budget;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Histogram;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.storage.journal.BatchStore.Inventory;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.FailureLog;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RecoveredBatches;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.replica.CopyFile;
import io.fencewire.storage.replica.ReplicationEngine;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gossip role: connects {@link GossipEngine} to the event bus, timers and worker threads. The
 * writes of one turn go to each server in one record.
 */
public final class GossipVerticle extends VerticleBase implements GossipPort {
  private static final Logger LOG = LoggerFactory.getLogger(GossipVerticle.class);
  private static final int THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

  private static final int CHECKS_PER_TASK = 8;

  /** The signatures a second that are made on the event loop. They take about a quarter of it. */
  private static final int SIGNATURES_IN_TURN = 6_000;

  /** How often an edge node looks for topics that it no longer wants. */
  private static final long TOPICS_MILLIS = 10_000;

  private final String node;
  private final GossipOptions options;
  private final SigningIdentity identity;
  private final @Nullable DiskJournal journal;
  private final RandomGenerator random;
  private final LongSupplier nanoTime;
  private final LongSupplier wallMillis;
  private final Budget signaturesInTurn = new Budget(SIGNATURES_IN_TURN, 1);
  private final List<Check> unverified = new ArrayList<>();
  private final List<LongConsumer> results = new ArrayList<>();
  private final ClockSkewDetector clockSkew = new ClockSkewDetector();
  private final Histogram validationTimes = new Histogram("judging");
  private final Map<ServerId, Outgoing> outgoing = new LinkedHashMap<>();

  @SuppressWarnings("NullAway.Init") // set by start(), before anything is heard
  private NodeBus bus;

  @SuppressWarnings("NullAway.Init")
  private ServerClient servers;

  @SuppressWarnings("NullAway.Init")
  private RoleAnnouncer announcer;

  @SuppressWarnings("NullAway.Init")
  private SiblingLinks siblings;

  @SuppressWarnings("NullAway.Init")
  private WorkerExecutor workers;

  @SuppressWarnings("NullAway.Init")
  private DiskExecutor diskThreads;

  @SuppressWarnings("NullAway.Init")
  private GossipEngine gossip;

  @SuppressWarnings("NullAway.Init")
  private ReplicationAdapter adapter;

  @SuppressWarnings("NullAway.Init")
  private LingerTimer linger;

  // Holds one timer at the most: that of the next deadline.
  @SuppressWarnings("NullAway.Init")
  private TimerSet<Role> timer;

  private @Nullable MessageConsumer<BusRecord> others;
  private @Nullable PolicyState policy;
  private Runnable stopWatchingPolicy = () -> {};
  private long givePerSecond;
  private FailureLog failures;
  private long start;
  private LongConsumer startSaver = number -> {};
  private boolean ended;
  private boolean isFilterFull;
  private OptionalLong armedFor = OptionalLong.empty();

  /**
   * Gossip for the node with this name, which signs with this identity.
   *
   * @param start grows with each start of this identity; 0 is its first one
   */
  public GossipVerticle(String node, GossipOptions options, SigningIdentity identity, long start) {
    this(node, options, identity, start, null);
  }

  /** The same with a journal on disk, if there is one. */
  public GossipVerticle(
      String node,
      GossipOptions options,
      SigningIdentity identity,
      long start,
      @Nullable DiskJournal journal) {
    this(
        node,
        options,
        identity,
        start,
        journal,
        new SplittableRandom(),
        System::nanoTime,
        System::currentTimeMillis);
  }

  GossipVerticle(
      String node,
      GossipOptions options,
      SigningIdentity identity,
      long start,
      @Nullable DiskJournal journal,
      RandomGenerator random,
      LongSupplier nanoTime,
      LongSupplier wallMillis) {
    this.node = node;
    this.options = options;
    this.identity = identity;
    this.start = start;
    this.journal = journal;
    this.random = random;
    this.nanoTime = nanoTime;
    this.wallMillis = wallMillis;
    this.givePerSecond =
        (journal == null ? JournalOptions.NONE : journal.options()).givePerSecond();
    this.failures = journal == null ? new FailureLog(node, nanoTime) : journal.failures();
  }

  /** Sets the rate limit and the error log of replication. They apply without a directory too. */
  public GossipVerticle replicating(long bytesPerSecond, FailureLog log) {
    givePerSecond = bytesPerSecond;
    failures = log;
    return this;
  }

  /** Sets what stores a start number that was raised. It is called on a worker thread. */
  public GossipVerticle savingStarts(LongConsumer saver) {
    startSaver = saver;
    return this;
  }

  /** The output of one turn for one server. */
  private static final class Outgoing {
    private final List<Write> writes = new ArrayList<>();
    private final Map<ConnectionToken, Long> taken = new HashMap<>();

    // Several links are sent the same message; it is looked up by identity, not by content.
    private final IdentityHashMap<WireMessage, Write> known = new IdentityHashMap<>();
  }

  @Override
  public Future<?> start() {
    diskThreads = new DiskExecutor(vertx);
    DiskJournal disk = journal;
    policy = PolicyRegistry.ofNode(vertx, node);
    Authorizer first = policy == null ? Authorizer.OPEN : policy.current();
    return disk == null
        ? begin(first, RecoveredBatches.NONE, null, null)
        : diskThreads
            .executeBlocking(() -> read(disk))
            .compose(found -> begin(first, found.recovery, found.inventory, found.copies));
  }

  private FolderContent read(DiskJournal disk) throws IOException {
    if (policy != null) {
      disk.authorize(policy::current);
      disk.sweep(true);
    }
    return new FolderContent(
        disk.inventory(), disk.recover(options.journalBytes()), readCopies(disk));
  }

  private record FolderContent(
      Inventory inventory,
      RecoveredBatches recovery,
      @Nullable Bytes copies) {}

  private @Nullable Bytes readCopies(DiskJournal disk) {
    try {
      return disk.disk().has(CopyFile.NAME) ? Bytes.wrap(disk.disk().readAll(CopyFile.NAME)) : null;
    } catch (IOException problem) { // the replicas are asked again
      failures.report("read " + CopyFile.NAME, problem);
      return null;
    }
  }

  private Future<?> begin(
      Authorizer first,
      RecoveredBatches before,
      @Nullable Inventory inventory,
      @Nullable Bytes copies) {
    bus = new NodeBus(vertx, node);
    servers = new ServerClient(bus, nanoTime);
    timer = new TimerSet<>(vertx, nanoTime);
    workers = vertx.createSharedWorkerExecutor("fencewire-signatures", THREADS);
    Batch.Signer signer = options.signs() ? identity::sign : null;
    BatchWriter writer =
        new BatchWriter(options.network(), identity.peerId(), signer, start, random);
    long instance = random.nextLong();
    adapter = new ReplicationAdapter(vertx, bus, journal, failures, wallMillis, this::inTurn);
    gossip = new GossipEngine(
        options,
        writer,
        this,
        view -> new ReplicationEngine(
            identity.peerId(),
            instance | 1,
            givePerSecond,
            options.journalBytes(),
            view,
            adapter,
            nanoTime.getAsLong()),
        wallMillis.getAsLong(),
        nanoTime.getAsLong());
    if (journal != null && inventory != null) {
      gossip.configure(journal.options().rules());
      gossip.replication().open(journal, inventory);
      gossip.replication().copies().open(copies == null ? null : copies.unwrap());
      inventory.logs().forEach(log -> writer.observe(log.log()));
      journal.onRemoved(() -> inTurn(gossip.replication().store()::applyRemovals));
    }
    gossip.restore(before, lastUses(), wallMillis.getAsLong(), nanoTime.getAsLong());
    if (policy != null) {
      gossip.authorize(policy, first);
      stopWatchingPolicy = policy.onChange(() -> inTurn(() -> {}));
    }
    linger = new LingerTimer(context, node, options, gossip, nanoTime, this::inTurn);
    var announcerStart = new RoleAnnouncer.Start(Role.GOSSIP, instance, nanoTime);
    announcer = new RoleAnnouncer(vertx, bus, announcerStart, message -> {
      long now = nanoTime.getAsLong();
      turn(
          () -> {
            BusRecord answer = heard(message.body(), message, now);
            if (answer != null) {
              NodeBus.answer(message, answer);
            }
          },
          now);
    });
    siblings = new SiblingLinks(bus, announcer.instance(), gossip);
    if (journal != null && journal.options().keepMillisMin() != Long.MAX_VALUE) {
      JournalOptions retention = journal.options();
      vertx.setPeriodic(journal.options().expiryIntervalMillis(), due -> {
        long now = nanoTime.getAsLong();
        turn(() -> gossip.expire(retention, now), now);
      });
    }
    if (options.carry() == GossipOptions.Carry.WANTED) {
      refreshTopics();
      vertx.setPeriodic(TOPICS_MILLIS, due -> refreshTopics());
    }
    if (vertx.isClustered()) {
      others = bus.listen(bus.addresses().servers(), message -> {
        long now = nanoTime.getAsLong();
        turn(() -> siblings.heard(message.body(), now), now);
      });
    }
    return (others == null ? Future.succeededFuture() : others.completion())
        .compose(listening -> announcer.begin());
  }

  private void refreshTopics() {
    adapter.storedTopics(stored -> {
      gossip.refreshTopics(stored, nanoTime.getAsLong());
      if (gossip.isFilterFull() && !isFilterFull) {
        LOG.warn(
            "{}: gossip.carry = wanted has no effect: the wanted topics exceed {} bytes, or match all",
            node,
            TopicFilter.BYTES_MAX);
      }
      isFilterFull = gossip.isFilterFull();
    });
  }

  @Override
  public Future<?> stop() {
    return linger.await().compose(delivered -> {
      turn(gossip::closePublishing, nanoTime.getAsLong());
      linger.logUndelivered(journal != null);
      turn(gossip.replication().copies()::close, nanoTime.getAsLong());
      ended = true;
      stopWatchingPolicy.run();
      timer.disarmAll();
      return Future.join(
          announcer.end(),
          workers.close(),
          adapter.whenSaved(),
          others == null ? Future.succeededFuture() : others.unregister());
    });
  }

  /** The only entry into the engine. Flushes its output afterwards. */
  private void turn(Runnable event, long now) {
    if (ended) {
      return; // batches may still have been with the threads that check them
    }
    gossip.turn(event, now);
    startChecks();
    outgoing.forEach(
        (server, turn) -> servers.write(server, List.copyOf(turn.writes), Map.copyOf(turn.taken)));
    outgoing.clear();
    siblings.tell();
    arm();
    if (gossip.startNumber() > start) {
      saveStart(gossip.startNumber());
    }
  }

  private void saveStart(long number) {
    LOG.info(
        "{}: raised the start number from {} to {}, to match another JVM or run of this node",
        node,
        start,
        number);
    start = number;
    diskThreads
        .executeBlocking(() -> {
          startSaver.accept(number);
          return number;
        })
        .onFailure(problem -> LOG.warn("{}: failed to save the start number", node, problem));
  }

  // Input from the bus.

  private @Nullable BusRecord heard(
      BusRecord record, io.vertx.core.eventbus.Message<BusRecord> message, long now) {
    if (record instanceof RoleMessage said) {
      boolean holds = servers.heard(said) || !(said instanceof RoleMessage.Snapshot);
      return holds ? heard(said, now) : null;
    }
    if (record instanceof Publish command) {
      linger.published(command.topic());
      boolean isStored = journal != null && !command.topic().startsWith(TopicMessage.OF_NODES);
      gossip.publish(
          command,
          wallMillis.getAsLong(),
          published ->
              NodeBus.answer(message, published.writtenBy(announcer.instance(), isStored)));
      return null;
    }
    if (record instanceof HistoryMessage.AskKept asked) {
      DiskJournal disk = Objects.requireNonNull(journal, "gossip.folder is not set");
      disk.whenStored(asked.first(), failure -> {
        if (failure.isEmpty() || !disk.options().requireDisk()) {
          NodeBus.answer(message, new RoleAnswer.Taken());
        } else {
          NodeBus.fail(message, 0, failure);
        }
      });
      return null;
    }
    if (record instanceof HistoryMessage.Forget forget) {
      gossip.forget(forget.topic());
      return new RoleAnswer.Taken();
    }
    if (record instanceof AskStatus) {
      return new NodeStatus(bus.jvm(), gossip.replication().status());
    }
    if (record instanceof AwaitCopies && !options.signs()) {
      return new CopyResult(
          "nodes of an Aleo network send no acknowledgements", 0, 0, 0, List.of());
    }
    if (record instanceof SyncMessage sync) {
      gossip.replication().handle(sync, reply -> NodeBus.answer(message, reply));
      return null;
    }
    if (record instanceof Subscribe asked) {
      String problem = options.form().problem(asked.topic(), List.of());
      if (!problem.isEmpty()) {
        LOG.warn(
            "{}: the subscription to topic '{}' will receive no messages: {}",
            node,
            asked.topic(),
            problem);
      }
      gossip.subscribe(asked, now);
      return new RoleAnswer.Here(announcer.instance(), now, policy != null);
    }
    if (record instanceof Took took) {
      if (!gossip.taken(took, now)) {
        bus.tell( // it has to subscribe again
            bus.addresses().subscriber(took.id()),
            new Delivery(took.id(), took.attempt(), 0, List.of()));
      }
      return null;
    }
    if (record instanceof Unsubscribe gone) {
      gossip.unsubscribe(gone.id());
      return new RoleAnswer.Taken();
    }
    if (record instanceof Frames frames) {
      siblings.heard(frames, now);
      return null;
    }
    if (record instanceof AskServers) {
      return new RoleAnswer.ServersAnswer(servers.servers());
    }
    if (record instanceof RoleQuestion.AskTopics) {
      return new RoleAnswer.TopicsAnswer(
          gossip.topics().delivered(), gossip.topics().others());
    }
    if (record instanceof ListTopics query) {
      JournalOptions disk = journal == null ? null : journal.options();
      adapter
          .addDiskSizes(new TopicLister(gossip, options.journalBytes(), disk).list(query))
          .onSuccess(page -> NodeBus.answer(message, page))
          .onFailure(problem -> NodeBus.fail(message, 0, "can't read the index: " + problem));
      return null;
    }
    if (record instanceof RoleQuestion.AskHeard) {
      linger.awaitBriefly().onSuccess(isOver -> {
        gossip.links().part(); // else a steady publisher would always have messages in flight
        NodeBus.answer(
            message,
            isOver ? new RoleAnswer.Taken() : new RoleAnswer.Here(announcer.instance(), now));
      });
      return null;
    }
    return record instanceof RoleQuestion.AskStats ? stats() : null;
  }

  private @Nullable RoleAnswer heard(RoleMessage message, long now) {
    if (message instanceof RoleMessage.Arrivals arrivals) {
      arrivals
          .all()
          .forEach(received ->
              gossip.links().received(received.token(), received.message(), received.total(), now));
      arrivals.written().forEach(gossip.links()::arrived);
      arrivals.links().forEach((token, status) -> gossip.links().measured(token, status, now));
      arrivals.refused().forEach(refused -> gossip.links().refused(refused, now));
    } else if (message instanceof RoleMessage.Prepare prepare) {
      gossip.links().prepared(prepare.connection(), prepare.lease());
      if (prepare.isEdge()) {
        gossip.links().preparedEdge(prepare.connection().token());
      }
      return new RoleAnswer.Prepared(prepare.connection().token(), prepare.lease());
    } else if (message instanceof RoleMessage.Promoted promoted) {
      gossip.links().promoted(promoted.token(), now);
    } else if (message instanceof RoleMessage.Responsiveness report) {
      gossip.links().setResponsive(report.connection().token(), report.isResponsive());
    } else if (message instanceof RoleMessage.Ended ended) {
      gossip.links().ended(ended.token(), now);
    } else if (message instanceof RoleMessage.Snapshot snapshot) {
      gossip.links().reconciled(snapshot.serverId(), snapshot.holdings(), now);
    }
    return null;
  }

  private Outgoing outgoing(ConnectionToken token) {
    return outgoing.computeIfAbsent(token.serverId(), none -> new Outgoing());
  }

  // Output of the engine.

  @Override
  public void send(GossipLink link, WireMessage message, long position) {
    RoleInstance instance = link.instance();
    if (instance != null) {
      siblings.send(instance, message);
      return;
    }
    Outgoing turn = outgoing(link.target().token());
    Write write = turn.known.get(message);
    if (write == null) {
      write = new Write(new ArrayList<>(), message, position);
      turn.known.put(message, write);
      turn.writes.add(write);
    }
    write.targets().add(link.target());
  }

  @Override
  public void taken(GossipLink link, long bytes) {
    RoleInstance instance = link.instance();
    if (instance != null) {
      siblings.taken(instance, bytes);
    } else {
      outgoing(link.target().token()).taken.put(link.target().token(), bytes);
    }
  }

  @Override
  public void verify(Batch batch, Answer<Boolean> answer) {
    unverified.add(new Check(batch, answer));
  }

  private record Check(Batch batch, Answer<Boolean> answer) {}

  /** Several checks share a task, because a task costs a third of a check. */
  private void startChecks() {
    for (int from = 0; from < unverified.size(); from += CHECKS_PER_TASK) {
      List<Check> checks = List.copyOf(
          unverified.subList(from, Math.min(unverified.size(), from + CHECKS_PER_TASK)));
      workers
          .executeBlocking(
              () -> checks.stream().map(check -> isAuthentic(check.batch)).toList(), false)
          .onComplete(done -> {
            for (int i = 0; i < checks.size(); i++) {
              later(checks.get(i).answer, done.succeeded() && done.result().get(i));
            }
          });
    }
    unverified.clear();
  }

  @Override
  public void verifyAlone(Batch batch, Answer<Boolean> answer) {
    later(answer, isAuthentic(batch));
  }

  @Override
  public boolean maySignInTurn(int signatures, long now) {
    boolean may = !signaturesInTurn.isOver(now);
    signaturesInTurn.take(may ? signatures : 0, now);
    return may;
  }

  @Override
  public void sign(Supplier<List<List<Batch>>> task, Answer<List<List<Batch>>> answer) {
    workers
        .executeBlocking(task::get, false)
        .onSuccess(signed -> later(answer, signed))
        .onFailure(problem -> {
          LOG.debug("{}: a worker failed to sign, so the event loop does", node, problem);
          inTurn(gossip::flushSigning);
        });
  }

  private boolean isAuthentic(Batch batch) {
    return identity.verify(batch.log().author(), batch.digest(options.network()), batch.signature())
        && (policy == null ? batch.issuer() == null : policy.hasAuthenticCertificate(batch));
  }

  @Override
  public @Nullable ValidationResult resultWithoutValidator(String topic) {
    return bus.mayHaveValidator(topic) ? null : withoutValidator(topic);
  }

  @Override
  public void validate(Judge question, Answer<ValidationResult> answer) {
    ValidationResult known = resultWithoutValidator(question.topic());
    if (known != null) {
      later(answer, known);
      return;
    }
    long asked = nanoTime.getAsLong();
    bus.judge(question, options.validate().toMillis()).onComplete(done -> {
      validationTimes.add(nanoTime.getAsLong() - asked);
      later(answer, toResult(done, question.topic()));
    });
  }

  @Override
  public void invalidated(List<LogRange> messages) {
    bus.publish(bus.addresses().membership(), new Invalidated(messages));
  }

  @Override
  public void deliver(String jvm, Delivery delivery) {
    String address = bus.addresses().subscriber(delivery.subscriber());
    bus.tell(new NodeBus.RemoteListener(jvm, address), delivery);
  }

  // Storage. Other threads write and read it.

  /** The key prefix of the metadata record that stores a topic's last use. */
  private static final String USED = "used ";

  @Override
  public void accepted(Batch batch) {
    String wrong = clockSkew.compare(batch, wallMillis.getAsLong());
    if (wrong != null) {
      LOG.warn("{}: {}", node, wrong);
    }
  }

  @Override
  public void use(String topic) {
    DiskJournal disk = journal;
    if (disk != null) {
      disk.putMetadata(
          USED + topic,
          Bytes.wrap(new ByteWriter(Long.BYTES).u64(wallMillis.getAsLong()).toArray()));
      diskThreads
          .executeBlocking(() -> disk.want(topic), false)
          .onFailure(
              problem -> disk.failures().report("move a topic to reserved storage", problem));
    }
  }

  private Map<String, Long> lastUses() {
    Map<String, Long> uses = new HashMap<>();
    if (journal != null) {
      journal.metadata(USED).forEach((topic, note) -> {
        ByteBuffer time = ByteBuffer.wrap(note.toArray()).order(ByteOrder.LITTLE_ENDIAN);
        uses.put(topic, time.getLong());
      });
    }
    return uses;
  }

  private void inTurn(Runnable event) {
    bus.run(context, () -> turn(event, nanoTime.getAsLong()));
  }

  /** Results that come together share a turn. */
  private <T> void later(Answer<T> answer, T result) {
    results.add(now -> answer.take(result, now));
    if (results.size() == 1) {
      context.runOnContext(turn -> {
        List<LongConsumer> all = List.copyOf(results);
        results.clear();
        long now = nanoTime.getAsLong();
        turn(() -> all.forEach(one -> one.accept(now)), now);
      });
    }
  }

  private ValidationResult withoutValidator(String topic) {
    return options.form().needsValidation(topic)
        ? ValidationResult.UNJUDGED
        : ValidationResult.ACCEPT;
  }

  /** Maps a validator's reply, or its failure, to a result. */
  private ValidationResult toResult(AsyncResult<Judgement> answer, String topic) {
    if (answer.succeeded()) {
      return switch (answer.result()) {
        case ACCEPT -> ValidationResult.ACCEPT;
        case IGNORE -> ValidationResult.IGNORE;
        case REJECT -> ValidationResult.REJECT;
      };
    }
    if (answer.cause() instanceof ReplyException failure) {
      return switch (failure.failureType()) {
        case NO_HANDLERS -> withoutValidator(topic);
        case TIMEOUT -> ValidationResult.EXPIRED;
        case RECIPIENT_FAILURE, ERROR -> ValidationResult.IGNORE;
      };
    }
    return ValidationResult.IGNORE;
  }

  // Timer and metrics.

  private void arm() {
    OptionalLong next = gossip.deadline();
    if (next.isPresent() && armedFor.isPresent() && next.getAsLong() - armedFor.getAsLong() >= 0) {
      // Most batches postpone the deadline. One early wake-up is cheaper than new timers.
      return;
    }
    armedFor = next;
    if (next.isPresent()) {
      timer.arm(Role.GOSSIP, next.getAsLong(), this::wake);
    } else {
      timer.disarmAll();
    }
  }

  private void wake() {
    armedFor = OptionalLong.empty();
    long now = nanoTime.getAsLong();
    turn(() -> gossip.wake(now), now);
  }

  private RoleAnswer stats() {
    Map<String, Long> gauges = gossip.gauges();
    gauges.put("timers", 0L); // gossip keeps none per connection
    gauges.put("role_timers", (long) timer.size());
    Map<String, Long> counters = gossip.counters();
    DiskJournal disk = journal;
    gauges.put("disk_bytes", disk == null ? 0 : disk.bytes());
    gauges.put("disk_wanted_bytes", disk == null ? 0 : disk.bytes(RetentionClass.WANTED));
    gauges.put("disk_failing", disk == null || disk.trouble().isEmpty() ? 0L : 1L);
    counters.put("disk_dropped", disk == null ? 0 : disk.dropped());
    counters.put("disk_damaged_bytes", disk == null ? 0 : disk.damaged());
    validationTimes.into(counters);
    counters.put("unknown", servers.unknownCount());
    counters.put("bus_refused", bus.refusedCount());
    counters.put("refused_in_flight", servers.refusedCount());
    return new RoleAnswer.RoleStats(gauges, counters);
  }
}
