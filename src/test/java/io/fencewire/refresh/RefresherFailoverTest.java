package io.fencewire.refresh;

import static io.fencewire.Ear.await;
import static io.fencewire.refresh.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.HandMovedTimers;
import io.fencewire.OneContext;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.KnownAddress;
import io.fencewire.bus.message.RefreshMessage.Beat;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two refreshers of a node, as if each were in a JVM of its own; time is moved by hand. */
class RefresherFailoverTest {
  private static final KnownAddress KNOWN =
      new KnownAddress(Stage.address(7), Stage.address(8).network(), 5, 1, 3L, false);

  private final Vertx vertx = Vertx.vertx();
  private final OneContext loop = new OneContext(vertx);
  private final NodeBus bus = new NodeBus(vertx, "heirs");
  private final HandMovedTimers timers = new HandMovedTimers();
  private final List<String> said = new ArrayList<>();
  private long now;
  private int failures;
  private final RefresherFailover first = succession(1);
  private final RefresherFailover second = succession(2);

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void oneLeadsAndTheOtherWaits() {
    loop.call(first::begin);
    loop.call(second::begin);
    pass(10);

    assertThat(said).containsOnlyOnce("1 leads").doesNotContain("2 leads");
  }

  @Test
  void theNextOneLeadsWithinTenSecondsOfItsLossAndHasItsBook() {
    loop.call(first::begin);
    loop.call(second::begin);
    pass(20);
    loop.call(first::end);
    said.add("lost");
    pass(10);

    assertThat(said).containsSubsequence("1 leads", "2 loads", "lost", "2 leads");
    assertThat(said).doesNotContain("1 stands by");
  }

  @Test
  void aRefresherWhoseJvmHasLeftIsNotWaitedFor() {
    RoleInstance gone = new RoleInstance(Role.REFRESH, 0, "a JVM that has left");
    loop.call(first::begin);
    for (int second = 0; second < 4; second++) {
      loop.turn(() -> bus.publish(bus.addresses().refreshers(), new Beat(gone, true)));
      pass(1);
    }

    assertThat(said).contains("1 leads");
  }

  @Test
  void aLeaderThatCouldNotRegisterRetries() {
    failures = 1;
    loop.call(first::begin);
    pass(10);

    assertThat(said).containsExactly("1 leads", "1 stands by", "1 leads");
  }

  private void pass(int seconds) {
    for (int second = 0; second < seconds; second++) {
      now += SECOND;
      loop.turn(timers::fireAll);
    }
  }

  private RefresherFailover succession(long id) {
    RoleInstance self = new RoleInstance(Role.REFRESH, id, bus.jvm());
    return new RefresherFailover(timers.vertx(), bus, self, () -> now, new Recorder(id));
  }

  /** Says what it is told. */
  private final class Recorder implements RefresherFailover.Refresher {
    private final long id;

    Recorder(long id) {
      this.id = id;
    }

    @Override
    public Future<?> lead() {
      said.add(id + " leads");
      return failures-- > 0
          ? Future.failedFuture("the cluster is split")
          : Future.succeededFuture();
    }

    @Override
    public void standBy() {
      said.add(id + " stands by");
    }

    @Override
    public void load(List<KnownAddress> addresses) {
      assertThat(addresses).containsExactly(KNOWN);
      said.add(id + " loads");
    }

    @Override
    public List<KnownAddress> addresses() {
      return List.of(KNOWN);
    }
  }
}
