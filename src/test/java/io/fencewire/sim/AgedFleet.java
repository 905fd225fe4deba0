package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.DeadLetter;
import io.fencewire.api.Latest;
import io.fencewire.api.ReaderOptions;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.fencewire.storage.journal.RetentionClass;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** A hub with a table and a durable reader, many past runs, and two edge nodes with that table. */
final class AgedFleet {
  static final String TOPIC = "busy";
  static final int AUTHORS = 70;
  static final int KEEP_SECONDS = 60;
  private static final Bytes NETWORK = HostConfiguration.OPEN_NETWORK;

  final World world;
  final ReplicaHost hub;

  /** It is author 1. */
  final ReplicaHost device;

  final ReplicaHost newcomer;
  final List<MessageId> handled = new ArrayList<>();
  final List<Batch> past = new ArrayList<>();
  final ReplicaNetwork network;
  private final Set<MessageId> published = new LinkedHashSet<>();

  /** Each run has two batches. All of them are read, and have expired. */
  AgedFleet(long seed, int runs) throws IOException {
    world = new World(new SeededChoices(seed), Trace.silent());
    network = new ReplicaNetwork(world, 4, Set.of());
    network.net.hideFrom(1);
    JournalOptions folder = network.journalOptions(true);
    hub = add(
        false,
        new JournalOptions(
            folder.folder(),
            folder.keepBytes(),
            Duration.ofSeconds(KEEP_SECONDS),
            folder.givePerSecond(),
            folder.tableBytes(),
            true));
    device = add(true, folder);
    newcomer = add(true, folder);
    device.node.starts().set(runs);
    hub.onStart = app -> app.peers()
        .read(
            TOPIC,
            "billing",
            new ReaderOptions().setGapHandler(gap -> world.fail("G2", "got " + gap)),
            message -> {
              handled.add(message.id());
              return Future.succeededFuture();
            })
        .onFailure(problem -> world.fail("crash", problem.toString()));
    for (int start = 0; start < runs; start++) {
      for (int author = 1; author < 2 * AUTHORS; author += 2) {
        past.add(batch(log(author, start, 0), author, 1, 'a'));
        past.add(batch(log(author, start, 0), author, 2, 'a'));
      }
    }
    store(hub, past);
    hub.start();
    run(2 * KEEP_SECONDS);
  }

  ReplicaHost add(boolean isEdge, JournalOptions journal) {
    ReplicaHost host = FleetSchedule.add(network, isEdge, journal);
    host.memoryBytes = 1 << 20;
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of(TOPIC));
    return host;
  }

  static LogId log(int author, int start, int variant) {
    return new LogId(
        new ToyIdentity(author).peerId(), LogRunNumber.of(start, start * 104_729L + variant));
  }

  /** A value of about 60 bytes. */
  Batch batch(LogId log, int author, int number, char key) {
    Buffer body;
    do {
      body = network.ledger.newBody(log.author(), TOPIC);
    } while (body.length() > 100 || MessageLedger.isRemoval(body));
    body.setByte(7, (byte) key);
    published.add(new MessageId(log, number));
    return Batch.signed(
        NETWORK,
        log,
        number,
        number,
        now(),
        TOPIC,
        List.of(Bytes.wrap(body.getBytes())),
        new ToyIdentity(author)::sign);
  }

  private long now() {
    return ReplicaHost.EPOCH_MILLIS + world.now() / SimNet.MILLI;
  }

  /** Writes into the folder of a stopped host. */
  void store(ReplicaHost host, List<Batch> batches) throws IOException {
    JournalContext context = new JournalContext(
        new NetworkBatchFilter(NETWORK, batch -> true),
        null,
        1 << 26,
        this::now,
        world::now,
        world.generator());
    try (DiskJournal journal =
        DiskJournal.openStepped(host.folder.mount(), host.journal, context, () -> {})) {
      long order = now() * BatchStore.ORDER_PER_MILLI;
      for (Batch batch : batches) {
        journal.addLive(batch, order++, RetentionClass.WANTED, true);
      }
    }
  }

  List<Batch> pastOfDevice() {
    return past.stream()
        .filter(batch -> batch.log().author().equals(device.node.identity().peerId()))
        .toList();
  }

  /** Starts a host, and returns the bytes on its link in the next half minute. */
  long start(ReplicaHost host) {
    SimNet.SharedLink link = new SimNet.SharedLink(1 << 30);
    network.net.share(host.address, link, link);
    host.start();
    run(30);
    return link.bytes();
  }

  /** Its link fails for a while, once it has carried so many bytes. */
  void cutNewcomerAfter(long bytes, long seconds) {
    SimNet.SharedLink link = new SimNet.SharedLink(20_000);
    network.net.share(newcomer.address, link, link);
    for (int step = 0; step < 6_000 && link.bytes() < bytes; step++) {
      world.runUntil(world.now() + 10 * SimNet.MILLI);
    }
    assertThat(link.bytes()).isGreaterThanOrEqualTo(bytes);
    network.net.cut(hub.address, newcomer.address, true);
    run(seconds);
    network.net.cut(hub.address, newcomer.address, false);
    run(300);
  }

  void stop(ReplicaHost host) {
    host.stop(() -> {});
    run(10);
  }

  long restart(ReplicaHost host) {
    stop(host);
    return start(host);
  }

  void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
    assertThat(world.violation()).isNull();
  }

  Latest<Buffer> table(ReplicaHost host) {
    return Objects.requireNonNull(app(host).tables.get(TOPIC));
  }

  /** The gaps of a new replay. */
  List<Gap> gaps(ReplicaHost host) {
    List<Gap> gaps = new ArrayList<>();
    onApp(host, () -> app(host).peers().replay(TOPIC).gapHandler(gaps::add).handler(message -> {}));
    run(40);
    return gaps;
  }

  /** G2: each message was handled once, or is a late dead letter. Returns those. */
  List<MessageId> checkReader() {
    List<DeadLetter> letters = new ArrayList<>();
    onApp(
        hub,
        () -> app(hub)
            .peers()
            .reader(TOPIC, "billing")
            .deadLetters()
            .onSuccess(letters::addAll)
            .onFailure(problem -> world.fail("crash", problem.toString())));
    run(1);
    List<MessageId> late = letters.stream().map(DeadLetter::id).toList();
    Set<MessageId> seen = new HashSet<>();
    assertThat(handled.stream().filter(id -> !seen.add(id)).toList())
        .as("G2: handled twice")
        .isEmpty();
    seen.addAll(late);
    assertThat(published.stream().filter(id -> !seen.contains(id)))
        .as("G2: skipped")
        .isEmpty();
    assertThat(letters).allMatch(letter -> letter.reason() == DeadLetter.Reason.LATE);
    return late;
  }

  /** The logs of which a new replay gets a message or a gap, from now on. */
  Set<LogId> replay(ReplicaHost host) {
    Set<LogId> logs = new HashSet<>();
    onApp(
        host,
        () -> app(host)
            .peers()
            .replay(TOPIC)
            .gapHandler(gap -> logs.add(gap.log()))
            .handler(message -> logs.add(message.id().log())));
    return logs;
  }

  void checkTable(ReplicaHost host, String... keys) {
    assertThat(table(host).isComplete()).as("%s is complete", host).isTrue();
    assertThat(table(host).keys())
        .containsExactly(keys)
        .allSatisfy(key -> assertThat(table(host).get(key)).isEqualTo(table(hub).get(key)));
    assertThat(table(host).uncovered()).isEmpty();
  }
}
