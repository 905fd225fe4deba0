package io.fencewire.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.NodePresence.State;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.protocol.wire.PresenceReport;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.presence.PresenceLedger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Ledgers and a watcher in simulated time, with delays, lost replies, partitions and restarts. */
class PresenceSimulationTest {
  private static final long STEP = 250;

  private final PresenceView view = new PresenceView(Instant::ofEpochMilli);
  private final List<Hub> hubs = new ArrayList<>();
  private final List<NodePresence> changes = new ArrayList<>();
  private final Random random = new Random(1);
  private double lossRate;
  private long now = -1_000_000;
  private long bytes;

  private final class Hub {
    private final PeerId id = id(-1 - hubs.size());
    private final Set<PeerId> connected = new LinkedHashSet<>(List.of(id));
    private PresenceLedger ledger = new PresenceLedger(random.nextLong());
    private long cutUntil = now;
    private boolean hasChanged = true;
    private @Nullable Call call;

    private void restart() {
      ledger = new PresenceLedger(random.nextLong());
      connected.retainAll(Set.of(id));
      hasChanged = true;
    }

    private void set(PeerId device, boolean isConnected) {
      hasChanged |= isConnected ? connected.add(device) : connected.remove(device);
    }

    private void step() throws WireException {
      if (now % 500 == 0 && (hasChanged || ledger.hasMissingNodes())) {
        ledger.update(connected, node -> hubs.stream().anyMatch(hub -> hub.id.equals(node)), now);
        hasChanged = false;
      }
      Call open = call;
      if (open == null) {
        return;
      }
      if (now - open.sentAt >= 28_000) {
        call = null;
        view.failed(open.witness, "timeout", now);
      } else if (open.reply == null
          && now % 500 == 0
          && ledger.isDue(open.query, now - open.sentAt)) {
        open.reply =
            ledger.answer(PresenceQuery.decode(open.query.encode()), now).encode();
        open.arrivesAt = now < cutUntil || random.nextDouble() < lossRate
            ? Long.MAX_VALUE
            : now + random.nextInt(500);
      } else if (open.reply != null && now >= open.arrivesAt) {
        call = null;
        bytes += open.query.encode().length + open.reply.length;
        view.answered(open.witness, PresenceReport.decode(open.reply), now);
      }
    }
  }

  private final class Call {
    private final WitnessState witness;
    private final PresenceQuery query;
    private final long sentAt = now;
    private byte @Nullable [] reply;
    private long arrivesAt;

    private Call(WitnessState witness, PresenceQuery query) {
      this.witness = witness;
      this.query = query;
    }
  }

  private static PeerId id(int number) {
    return PeerId.of(ByteBuffer.allocate(PeerId.SIZE)
        .putInt(number)
        .putInt(number * 0x9e3779b1)
        .array());
  }

  private Hub hub(int devices) {
    Hub hub = new Hub();
    hubs.add(hub);
    IntStream.range(0, devices).forEach(device -> hub.set(id(device), true));
    return hub;
  }

  /** The watcher knows the first hub, which refers it to the others. */
  private void run(long millis) throws WireException {
    for (long end = now + millis; now < end; now += STEP) {
      hubs.forEach(hub -> hubs.get(0).set(hub.id, true));
      view.poll(Set.of(hubs.get(0).id), true, now)
          .forEach((witness, query) -> hubs.stream()
              .filter(hub -> hub.id.equals(witness.id))
              .forEach(hub -> hub.call = new Call(witness, query)));
      for (Hub hub : hubs) {
        hub.step();
      }
      changes.addAll(view.takeChanges());
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, 30L * Integer.getInteger("sim.times", 1));
  }

  /** Devices 0 to 9 never stop, and return to their hub within 60 s of its restart. The others roam and stop. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void noRunningDeviceIsOfflineAndNoStoppedOneStaysOnline(long seed) throws WireException {
    random.setSeed(seed);
    IntStream.range(0, 3).forEach(number -> hub(0));
    long[] connectedAt = new long[20];
    Arrays.fill(connectedAt, now);
    for (int second = 0; second < 800; second++) {
      lossRate = second < 550 ? 0.1 : 0;
      if (second < 550) {
        injectFault();
      }
      for (int device = 0; device < connectedAt.length; device++) {
        if (device < 10 && (random.nextInt(20) == 0 || now - connectedAt[device] >= 60_000)) {
          hubs.get(device % 3).set(id(device), true);
        }
        State state = view.get(id(device)).state();
        connectedAt[device] = isConnected(id(device)) ? now : connectedAt[device];
        if ((state == State.OFFLINE && device < 10)
            || (state == State.ONLINE && now - connectedAt[device] > 38_000)) {
          throw new AssertionError(
              "seed " + seed + ": device " + device + " is " + state + " at second " + second);
        }
      }
      run(1_000);
    }
    Map<PeerId, State> told = new HashMap<>();
    changes.forEach(one -> assertThat(told.put(one.node(), one.state()))
        .as("seed %d", seed)
        .isNotEqualTo(one.state()));
    assertThat(view.nodes())
        .hasSizeGreaterThan(12)
        .allSatisfy(one -> assertThat(one.state())
            .as("seed %d: %s", seed, one)
            .isEqualTo(isConnected(one.node()) ? State.ONLINE : State.OFFLINE)
            .isEqualTo(told.get(one.node())));
  }

  private boolean isConnected(PeerId node) {
    return hubs.stream().anyMatch(hub -> hub.connected.contains(node));
  }

  private void injectFault() {
    Hub hub = hubs.get(random.nextInt(hubs.size()));
    int fault = random.nextInt(80);
    if (fault == 0) {
      hub.restart();
    } else if (fault == 1) {
      hub.cutUntil = now + random.nextInt(60_000);
    } else if (fault < 40) {
      hub.set(id(10 + random.nextInt(10)), fault < 12);
    }
  }

  @Test
  void tenThousandDevicesCostLittleAndSurviveARestartOfTheirHub() throws WireException {
    Hub hub = hub(10_000);
    run(15_000);
    assertThat(changes.size()).isEqualTo(10_001);
    assertThat(bytes).isBetween(370_000L, 371_000L);
    bytes = 0;
    run(100_000);
    assertThat(bytes).isLessThan(200);

    hub.set(id(0), false);
    run(7_000);
    assertThat(view.get(id(0)).state()).isEqualTo(State.OFFLINE);

    changes.clear();
    hub.restart();
    run(60_000);
    assertThat(view.get(id(1)).state()).isEqualTo(State.UNKNOWN);
    IntStream.range(0, 9_999).forEach(device -> hub.set(id(device), true));
    run(100_000);
    assertThat(changes.stream()
            .filter(one -> one.state() == State.OFFLINE)
            .map(NodePresence::node)
            .limit(3))
        .containsExactly(id(9_999));
  }

  @Test
  void aQuickReconnectIsNoChange() throws WireException {
    Hub hub = hub(1);
    run(2_000);
    changes.clear();
    hub.set(id(0), false);
    run(4_000);
    hub.set(id(0), true);
    run(10_000);
    assertThat(changes).isEmpty();
  }

  @Test
  void aNewWatcherHearsAllWitnessesBeforeItCallsANodeOffline() throws WireException {
    Hub former = hub(0);
    former.ledger.update(Set.of(id(0)), node -> false, now - 20_000);
    former.ledger.update(Set.of(), node -> false, now - 10_000);
    hub(1);
    run(5_000);
    assertThat(changes)
        .extracting(NodePresence::state)
        .containsExactly(State.ONLINE, State.ONLINE, State.ONLINE);
  }
}
