package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.peer.MessageId;
import io.fencewire.storage.journal.JournalOptions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Edge nodes have published what their hub lacks, and another node replays it. docs/internals/testing.md states
 * the rules, F4 and F5.
 */
public final class EdgeAuthorSchedule implements Schedule {
  private static final String TOPIC = "busy";
  private static final String OTHER_TOPIC = "quiet";
  private static final long REPLAY_AT = 120 * SECOND;

  @Override
  public String name() {
    return "authors";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    // Sometimes there are more authors than the first round of a search finds.
    int count = choices.oneIn(20) ? 20 : (int) choices.among(1, 1, 2, 3);
    ReplicaNetwork network = new ReplicaNetwork(world, 2 + count, Set.of());
    network.net.hideFrom(1);
    network.isPrivate = choices.oneIn(2);
    JournalOptions folder = network.journalOptions(true);
    boolean expires = choices.oneIn(2);
    addHost(network, false, count, expires ? FleetSchedule.expiring(folder) : JournalOptions.NONE)
        .start();
    List<ReplicaHost> authors = new ArrayList<>();
    while (authors.size() < count) {
      ReplicaHost author = addHost(network, true, count, folder);
      authors.add(author);
      author.start();
      world.after(10 * SECOND, () -> publish(author, TOPIC, 2));
      if (count <= 3 && choices.oneIn(2)) {
        world.after(20 * SECOND, () -> outage(network, author, 10 * SECOND));
      }
    }
    ReplicaHost reader = addHost(network, !choices.oneIn(4), count, folder);
    world.after(choices.among(12 * SECOND, REPLAY_AT - SECOND), reader::start);
    world.runUntil(REPLAY_AT);
    Replay replay = catchUp(world, reader, authors);
    if (world.violation() == null && choices.oneIn(2)) {
      laterOutage(network, choices, reader, authors, replay);
    }
    return world.violation();
  }

  private static Replay catchUp(World world, ReplicaHost reader, List<ReplicaHost> authors) {
    Replay replay = new Replay(world, authors);
    onApp(reader, () -> replay.open(reader));
    long end = world.now() + (20 + 2L * authors.size()) * SECOND;
    while (world.violation() == null && !replay.isCaughtUp && world.now() < end) {
      world.runUntil(world.now() + SECOND);
    }
    if (!replay.isCaughtUp) {
      world.fail("F4", "the replay is not caught up");
    }
    return replay;
  }

  /** An author that the reader has listed is off for longer than the hub keeps messages. */
  private static void laterOutage(
      ReplicaNetwork network,
      Choices choices,
      ReplicaHost reader,
      List<ReplicaHost> authors,
      Replay replay) {
    World world = network.world;
    ReplicaHost author = authors.get(0);
    boolean isReopened = choices.oneIn(2);
    if (isReopened) {
      // A subscription keeps the topic wanted. For a new topic an edge node lists all replicas.
      onApp(reader, () -> app(reader).peers().subscribe(TOPIC).handler(message -> {}));
      world.after(SECOND, () -> onApp(reader, replay.cancel));
    }
    outage(network, author, 30 * SECOND);
    world.runUntil(world.now() + 100 * SECOND);
    if (isReopened) {
      catchUp(world, reader, authors);
    } else if (replay.missing() > 0) {
      world.fail("F5", "the running replay lacks " + replay.missing() + " messages");
    }
  }

  /** An edge node's cache must hold the offers after a search, until it has announced its own. */
  private static ReplicaHost addHost(
      ReplicaNetwork network, boolean isEdge, int authors, JournalOptions journal) {
    ReplicaHost host = FleetSchedule.add(network, isEdge, journal);
    host.memoryBytes = isEdge ? Math.max(32, 12 * authors) << 10 : 1 << 20;
    return host;
  }

  private static void publish(ReplicaHost author, String topic, int count) {
    for (int i = 0; i < count; i++) {
      app(author).after(i * SECOND / 50, () -> app(author).publish(topic));
    }
  }

  /** The end of the log leaves the author's memory before the hub has seen it. */
  private static void outage(ReplicaNetwork network, ReplicaHost author, long nanos) {
    network.net.cut(0, author.address, true);
    FaultInjector.reset(network, author);
    publish(author, TOPIC, 2);
    network.world.after(SECOND, () -> publish(author, OTHER_TOPIC, (int) author.memoryBytes / 500));
    network.world.after(nanos, () -> network.net.cut(0, author.address, false));
  }

  /** Checks F4 when it is caught up. */
  private static final class Replay {
    private final World world;
    private final List<ReplicaHost> authors;
    private final Set<MessageId> received = new HashSet<>();
    private Runnable cancel = () -> {};
    private boolean isCaughtUp;

    private Replay(World world, List<ReplicaHost> authors) {
      this.world = world;
      this.authors = authors;
    }

    private void open(ReplicaHost reader) {
      var stream = app(reader).peers().replay(TOPIC);
      stream.caughtUpHandler(now -> caughtUp()).handler(message -> received.add(message.id()));
      cancel = () -> stream.cancel().onFailure(problem -> world.fail("F4", problem.toString()));
    }

    private long missing() {
      return authors.stream()
          .flatMap(author -> author.stored(TOPIC).stream())
          .flatMap(record -> MessageLedger.ids(record.batch()).stream())
          .filter(id -> !received.contains(id))
          .count();
    }

    private void caughtUp() {
      isCaughtUp = true;
      if (missing() > 0) {
        world.fail("F4", "the replay is caught up without " + missing() + " messages");
      }
    }
  }
}
