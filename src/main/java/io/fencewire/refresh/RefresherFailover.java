package io.fencewire.refresh;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.KnownAddress;
import io.fencewire.bus.message.RefreshMessage.Beat;
import io.fencewire.bus.message.RefreshMessage.BookPage;
import io.fencewire.peer.RoleInstance;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Failover between the refreshers in several JVMs. Each sends a heartbeat every second. The leader
 * also sends its address book, so that the next leader does not start empty.
 */
final class RefresherFailover {
  private static final long BEAT_MILLIS = 1_000;
  private static final int BEATS_PER_BOOK = 10;

  private final Vertx vertx;
  private final NodeBus bus;
  private final RoleInstance self;
  private final LongSupplier nanoTime;
  private final Refresher refresher;
  private final LeaderElection election;

  @SuppressWarnings("NullAway.Init") // set by begin()
  private MessageConsumer<BusRecord> consumer;

  private long timer = -1;
  private boolean leads;
  private int beats;

  RefresherFailover(
      Vertx vertx, NodeBus bus, RoleInstance self, LongSupplier nanoTime, Refresher refresher) {
    this.vertx = vertx;
    this.bus = bus;
    this.self = self;
    this.nanoTime = nanoTime;
    this.refresher = refresher;
    this.election = new LeaderElection(self.id(), nanoTime.getAsLong());
  }

  /** The refresher of this JVM. */
  interface Refresher {
    /** It is the leader from now on. If that fails, the next beat retries. */
    Future<?> lead();

    /** Another one is the leader from now on. */
    void standBy();

    /** Loads addresses from the leader. */
    void load(List<KnownAddress> addresses);

    /** All addresses that it knows. */
    List<KnownAddress> addresses();
  }

  Future<?> begin() {
    consumer = bus.listen(bus.addresses().refreshers(), this::hear);
    return consumer.completion().onSuccess(registered -> beat());
  }

  Future<?> end() {
    vertx.cancelTimer(timer);
    return consumer.unregister();
  }

  private void hear(Message<BusRecord> message) {
    if (message.body() instanceof Beat beat && !beat.instance().equals(self)) {
      election.heard(beat.instance(), beat.leads(), nanoTime.getAsLong());
    } else if (message.body() instanceof BookPage page && !page.instance().equals(self) && !leads) {
      refresher.load(page.addresses());
    }
  }

  private void beat() {
    election.members(bus.members());
    boolean led = leads;
    leads = election.leads(nanoTime.getAsLong());
    if (leads && !led) {
      refresher.lead().onFailure(problem -> {
        if (leads) {
          leads = false;
          refresher.standBy();
        }
      });
    } else if (led && !leads) {
      refresher.standBy();
    }
    bus.publish(bus.addresses().refreshers(), new Beat(self, leads));
    if (leads && ++beats % BEATS_PER_BOOK == 0) {
      sendBook(refresher.addresses());
    }
    timer = vertx.setTimer(BEAT_MILLIS, fired -> beat());
  }

  private void sendBook(List<KnownAddress> addresses) {
    for (int from = 0; from < addresses.size(); from += BookPage.SIZE_MAX) {
      int to = Math.min(from + BookPage.SIZE_MAX, addresses.size());
      bus.publish(
          bus.addresses().refreshers(),
          new BookPage(self, List.copyOf(addresses.subList(from, to))));
    }
  }
}
