package io.fencewire.api.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.bridge.OutboundQueue.Kind;
import io.fencewire.api.bridge.OutboundQueue.Transfer;
import io.fencewire.api.bridge.TransferOrder.Mode;
import io.fencewire.peer.PeerId;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A queue and the sequencers of its receivers, over a simulated network that delivers in any order. */
class OutboundQueueTest {
  private static final long MILLI = 1_000_000;
  private static final int SEEDS = 100 * Integer.getInteger("sim.times", 1);

  private record Note(long id, Kind kind, int length, boolean hasRoomForOrder)
      implements OutboundQueue.Item {}

  @Test
  void eachNodeGetsMessagesInOrderAndEachMessageEnds() {
    for (int seed = 0; seed < SEEDS; seed++) {
      World world = new World(seed, 1 + seed % 3);
      world.refusalPercent = 5;
      world.faultPercent = 3;
      world.run(200, 20, world::anyKind);
    }
  }

  @Test
  void refusalsAndReorderingLoseNothing() {
    for (int seed = 0; seed < SEEDS; seed++) {
      World world = new World(seed, 1 + seed % 3);
      world.refusalPercent = 5;
      world.run(200, 5, world::anyKind);
      assertThat(world.failed).as("seed " + seed).isEmpty();
    }
  }

  @Test
  void nothingOvertakesASendToAPlainNode() {
    for (int seed = 0; seed < SEEDS; seed++) {
      World world = new World(seed, 1 + seed % 2);
      world.nodes.get(0).isPlain = true;
      world.run(50, 5, () -> Kind.SEND);
      assertThat(world.failed).as("seed " + seed).isEmpty();
    }
  }

  @Test
  void aThousandSendsASecondAreKeptUpWithAndShared() {
    for (int nodes = 1; nodes <= 3; nodes++) {
      World world = new World(1, nodes);
      world.run(10_000, 1, () -> Kind.SEND);
      assertThat(world.now / MILLI).isLessThan(11_500);
      assertThat(world.nodes).allMatch(node -> node.count > 1_500);
    }
  }

  @Test
  void aSilentNodeDoesNotHoldRareSendsUntilTheirTimeout() {
    World world = new World(1, 2);
    world.later(5_000, () -> world.nodes.get(0).isSilent = true);
    world.later(25_000, () -> assertThat(world.queue.hasWaiting()).isFalse());
    world.run(20, 500, () -> Kind.SEND);
    assertThat(world.failed).isNotEmpty();
  }

  @Test
  void aSilentNodeDoesNotHoldRequestsUntilTheirTimeout() {
    World world = new World(1, 2);
    world.later(500, () -> world.nodes.get(0).isSilent = true);
    world.later(15_000, () -> assertThat(world.queue.hasWaiting()).isFalse());
    world.run(200, 10, () -> Kind.REQUEST);
    assertThat(world.failed).isNotEmpty();
  }

  @Test
  void aMessageThatHasWaitedForAMinuteIsNamedUntilItEnds() {
    OutboundQueue<Note> queue = new OutboundQueue<>(1 << 20);
    List<Note> notes = List.of(new Note(1, Kind.SEND, 1, true), new Note(2, Kind.SEND, 1, true));
    notes.forEach(queue::admit);
    notes.forEach(queue::enqueue);
    assertThat(queue.next(0)).isNotNull();
    assertThat(queue.longStall(note -> 0, 59_000 * MILLI)).isEmpty();
    assertThat(queue.longStall(note -> 0, 60_000 * MILLI))
        .contains("wait for a node with a consumer");
    queue.finish(notes.get(1));
    assertThat(queue.longStall(note -> 0, 61_000 * MILLI)).isEmpty();
  }

  private static final class Receiver {
    private final PeerId id;
    private InboundSequencer<Transfer<Note>> sequencer = new InboundSequencer<>();
    private long last;
    private long publishDue;
    private int count;
    private boolean isPlain;
    private boolean isSilent;

    private Receiver(int number) {
      id = PeerId.parse(("0" + (number + 1)).repeat(32));
    }
  }

  private static final class World {
    private final int seed;
    private final Random random;
    private final List<Receiver> nodes;
    private final OutboundQueue<Note> queue = new OutboundQueue<>(16 << 20);
    private final TreeMap<Long, Runnable> events = new TreeMap<>();
    private final Set<Transfer<Note>> open = new HashSet<>();
    private final Set<Long> delivered = new HashSet<>();
    private final Set<Long> failed = new HashSet<>();
    private int refusalPercent;
    private int faultPercent;
    private int finished;
    private long now;

    private World(int seed, int count) {
      this.seed = seed;
      random = new Random(seed);
      nodes = IntStream.range(0, count).mapToObj(Receiver::new).toList();
    }

    private Kind anyKind() {
      return chance(5) ? Kind.PUBLISH : chance(50) ? Kind.SEND : Kind.REQUEST;
    }

    private boolean chance(int percent) {
      return random.nextInt(100) < percent;
    }

    private long at(long earliest, Runnable event) {
      long time = earliest;
      while (events.putIfAbsent(time, event) != null) {
        time++;
      }
      return time;
    }

    private void later(long millis, Runnable event) {
      at(now + millis * MILLI, event);
    }

    /** A fault loses a frame, or delays it, even beyond its timeout. */
    private void travel(Runnable arrival) {
      if (!chance(faultPercent)) {
        later(chance(faultPercent) ? random.nextInt(40_000) : 10 + random.nextInt(30), arrival);
      }
    }

    private void tick() {
      later(500, this::tick);
    }

    private void run(int count, long intervalMillis, Supplier<Kind> kinds) {
      for (int id = 1; id <= count; id++) {
        Note note = new Note(id, kinds.get(), random.nextInt(1_000), true);
        later(id * intervalMillis, () -> {
          queue.admit(note);
          queue.enqueue(note);
        });
      }
      tick();
      while (finished < count) {
        var event = events.pollFirstEntry();
        now = event.getKey();
        check(now < 3_600_000 * MILLI, "the address stalls");
        event.getValue().run();
        nodes.forEach(this::advance);
        Stream.generate(() -> queue.next(now)).takeWhile(Objects::nonNull).forEach(this::start);
      }
    }

    private void start(Transfer<Note> transfer) {
      if (transfer.order.mode() == Mode.PUBLISH) {
        for (Receiver node : nodes) {
          node.publishDue = at(Math.max(node.publishDue, now + random.nextInt(500) * MILLI), () -> {
            deliver(node, transfer.first());
            node.sequencer.published(transfer.order.number(), now);
          });
        }
        later(1, () -> {
          queue.ended(transfer, true);
          finish(transfer.first());
        });
        return;
      }
      open.add(transfer);
      later(29_000, () -> {
        if (open.remove(transfer)) {
          queue.ended(transfer, false);
          transfer.messages.forEach(this::fail);
        }
      });
      send(transfer);
    }

    /** Like the load balancer, it avoids a node that has two transfers open. */
    private void send(Transfer<Note> transfer) {
      if (transfer.order.mode() != Mode.BATCH) {
        int index = random.nextInt(nodes.size());
        boolean isFull =
            open.stream().filter(one -> nodes.get(index).id.equals(one.peer)).count() >= 2;
        transfer.sentTo(nodes.get((index + (isFull ? 1 : 0)) % nodes.size()).id, now);
      }
      Receiver node =
          nodes.stream().filter(one -> one.id.equals(transfer.peer)).findFirst().orElseThrow();
      travel(() -> arrive(node, transfer));
    }

    private void arrive(Receiver node, Transfer<Note> transfer) {
      if (chance(faultPercent)) { // it restarts
        node.sequencer = new InboundSequencer<>();
        node.last = 0;
      }
      if (node.isPlain) {
        check(transfer.order.mode() != Mode.BATCH, "a plain node gets a batch");
        deliver(node, transfer.first());
        answer(transfer, () -> {
          queue.ended(transfer, true);
          finish(transfer.first());
        });
      } else if (chance(refusalPercent)) {
        answer(transfer, () -> {
          if (transfer.order.mode() == Mode.BATCH) {
            queue.refused(transfer).forEach(this::fail);
          } else {
            open.add(transfer);
            send(transfer);
          }
        });
      } else if (!node.isSilent && !node.sequencer.add(transfer.order, transfer, now)) {
        confirm(transfer, 0);
      }
    }

    private void advance(Receiver node) {
      for (var step = node.sequencer.next(now); step != null; step = node.sequencer.next(now)) {
        List<Note> notes = step.transfer().messages;
        int taken = 0;
        if (step.isInOrder()) {
          taken = chance(refusalPercent) ? random.nextInt(notes.size()) : notes.size();
          notes.subList(0, taken).forEach(note -> deliver(node, note));
          node.sequencer.delivered(taken == notes.size(), now);
        }
        confirm(step.transfer(), taken);
      }
    }

    private void deliver(Receiver node, Note note) {
      check(note.id > node.last, note.id + " arrives after " + node.last);
      check(delivered.add(note.id) || note.kind == Kind.PUBLISH, note.id + " arrives twice");
      node.last = note.id;
      node.count++;
    }

    private void confirm(Transfer<Note> transfer, int taken) {
      answer(transfer, () -> {
        queue.confirmed(transfer, taken, now).forEach(this::fail);
        transfer.messages.subList(0, taken).forEach(this::finish);
      });
    }

    private void answer(Transfer<Note> transfer, Runnable effect) {
      travel(() -> {
        if (open.remove(transfer)) {
          effect.run();
        }
      });
    }

    private void fail(Note note) {
      failed.add(note.id);
      finish(note);
    }

    private void finish(Note note) {
      check(queue.finish(note), note.id + " ends twice");
      finished++;
    }

    private void check(boolean holds, String violation) {
      if (!holds) {
        throw new AssertionError("seed " + seed + ": " + violation);
      }
    }
  }
}
