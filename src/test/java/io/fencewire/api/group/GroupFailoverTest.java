package io.fencewire.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.GroupMessage.HubPhase;
import io.fencewire.protocol.wire.GroupMessage.HubStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Hubs that exchange their statuses with random delays. */
class GroupFailoverTest {
  private static final List<PeerId> HUBS = List.of(hub(1), hub(2), hub(3));

  private final List<GroupFailover> hubs = new ArrayList<>();
  private final List<Runnable> inFlight = new ArrayList<>();
  private long now;

  private static PeerId hub(int number) {
    byte[] identity = new byte[PeerId.SIZE];
    identity[0] = (byte) number;
    return PeerId.of(identity);
  }

  private void start(IntFunction<List<PeerId>> lists) {
    hubs.clear();
    inFlight.clear();
    for (int i = 0; i < HUBS.size(); i++) {
      hubs.add(new GroupFailover(HUBS.get(i), i + 1, true, now));
      hubs.get(i).setHubs(lists.apply(i), true, true, now);
    }
  }

  private void ask(int from, int to) {
    HubStatus asked = hubs.get(from).status(now);
    inFlight.add(() -> {
      hubs.get(to).heard(HUBS.get(from), asked, now);
      hubs.get(to).step(false, false, now);
      HubStatus answer = hubs.get(to).status(now);
      inFlight.add(() -> {
        hubs.get(from).heard(HUBS.get(to), answer, now);
        hubs.get(from).flushed(HUBS.get(to), asked, answer);
        hubs.get(from).step(false, false, now);
      });
    });
  }

  private long active() {
    return hubs.stream().filter(hub -> hub.phase() == HubPhase.ACTIVE).count();
  }

  @Test
  void hubsThatReachEachOtherNeverDeliverTogetherEvenIfTheirListsDiffer() {
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      start(hub -> {
        List<PeerId> order = new ArrayList<>(HUBS);
        Collections.shuffle(order, random);
        return order;
      });
      for (int step = 0; step < 600; step++, now++) {
        int hub = random.nextInt(3);
        if (!inFlight.isEmpty() && random.nextInt(10) < 7) {
          inFlight.remove(random.nextInt(inFlight.size())).run();
        } else {
          hubs.get(hub).asked(now);
          hubs.get(hub).step(false, false, now);
          ask(hub, (hub + 1 + random.nextInt(2)) % 3);
        }
        assertThat(active()).as("seed %d", seed).isLessThan(2);
      }
      assertThat(active()).as("seed %d", seed).isOne();
    }
  }

  @Test
  void ofTwoActiveHubsThatMeetTheOneThatHasTakenOverGoesOn() {
    start(hub -> HUBS);
    for (int hub = 0; hub < 2; hub++) {
      while (hubs.get(hub).phase() != HubPhase.ACTIVE) {
        now += 250;
        hubs.get(hub).asked(now);
        hubs.get(hub).step(false, false, now);
      }
      hubs.get(1 - hub).heard(HUBS.get(hub), hubs.get(hub).status(now), now);
    }
    hubs.get(1).heard(HUBS.get(0), hubs.get(0).status(now), now);
    hubs.forEach(hub -> hub.step(true, true, now));

    assertThat(hubs.get(0).phase()).isEqualTo(HubPhase.DRAINING);
    assertThat(hubs.get(1).phase()).isEqualTo(HubPhase.ACTIVE);
  }

  @Test
  void aHubThatWasPausedListensAgainBeforeItTakesOver() {
    start(hub -> HUBS);
    GroupFailover hub = hubs.get(1);
    now += 60_000;
    long resumedAt = now;
    for (; hub.phase() != HubPhase.ACTIVE; now += 250) {
      hub.asked(now);
      hub.step(false, false, now);
    }
    assertThat(now - resumedAt)
        .isBetween(GroupFailover.SILENCE_MILLIS, GroupFailover.SILENCE_MILLIS + 250);
    assertThat(hub.groupCreatedAt()).as("it has heard no other hub").isEqualTo(Long.MAX_VALUE);
  }
}
