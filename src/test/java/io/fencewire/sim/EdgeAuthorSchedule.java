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
 * Edge nodes have published what their hub lacks, and another node replays it. docs/TESTING.md states
 * the rule, F4.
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
    JournalOptions folder = network.journalOptions(true);
    boolean expires = choices.oneIn(2);
    addHost(network, false, expires ? FleetSchedule.expiring(folder) : JournalOptions.NONE)
        .start();
    List<ReplicaHost> authors = new ArrayList<>();
    while (authors.size() < count) {
      ReplicaHost author = addHost(network, true, folder);
      authors.add(author);
      author.start();
      world.after(10 * SECOND, () -> publish(author, TOPIC, 2));
      if (count <= 3 && choices.oneIn(2)) {
        world.after(20 * SECOND, () -> outage(network, author));
      }
    }
    ReplicaHost reader = addHost(network, !choices.oneIn(4), folder);
    world.after(choices.among(12 * SECOND, REPLAY_AT - SECOND), reader::start);
    world.runUntil(REPLAY_AT);
    Replay replay = new Replay(world, authors);
    onApp(reader, () -> replay.open(reader));
    long end = REPLAY_AT + (20 + 2L * count) * SECOND;
    while (world.violation() == null && !replay.isCaughtUp && world.now() < end) {
      world.runUntil(world.now() + SECOND);
    }
    if (!replay.isCaughtUp) {
      world.fail("F4", "the replay is not caught up");
    }
    return world.violation();
  }

  /** A flood overflows an edge node's cache, but leaves room for a query. The hub's holds it all. */
  private static ReplicaHost addHost(
      ReplicaNetwork network, boolean isEdge, JournalOptions journal) {
    ReplicaHost host = FleetSchedule.add(network, isEdge, journal);
    host.memoryBytes = isEdge ? 32 << 10 : 1 << 20;
    return host;
  }

  private static void publish(ReplicaHost author, String topic, int count) {
    for (int i = 0; i < count; i++) {
      app(author).after(i * SECOND / 50, () -> app(author).publish(topic));
    }
  }

  /** The end of the log leaves the author's memory before the hub has seen it. */
  private static void outage(ReplicaNetwork network, ReplicaHost author) {
    network.net.cut(0, author.address, true);
    FaultInjector.reset(network, author);
    publish(author, TOPIC, 2);
    network.world.after(SECOND, () -> publish(author, OTHER_TOPIC, 100));
    network.world.after(10 * SECOND, () -> network.net.cut(0, author.address, false));
  }

  /** Checks F4 when it is caught up. */
  private static final class Replay {
    private final World world;
    private final Set<MessageId> missing = new HashSet<>();
    private boolean isCaughtUp;

    private Replay(World world, List<ReplicaHost> authors) {
      this.world = world;
      authors.stream()
          .flatMap(author -> author.stored(TOPIC).stream())
          .forEach(record -> missing.addAll(MessageLedger.ids(record.batch())));
    }

    private void open(ReplicaHost reader) {
      app(reader)
          .peers()
          .replay(TOPIC)
          .caughtUpHandler(now -> caughtUp())
          .handler(message -> missing.remove(message.id()));
    }

    private void caughtUp() {
      isCaughtUp = true;
      if (!missing.isEmpty()) {
        world.fail("F4", "the replay is caught up without " + missing.size() + " messages");
      }
    }
  }
}
