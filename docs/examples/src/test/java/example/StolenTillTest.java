package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.fencewire.api.Message;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.api.PeerNetwork;
import io.fencewire.junit5.FencewireTest;
import io.fencewire.junit5.Net;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.RoleRights;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A till is stolen. The owner removes it with one command, while the office is off and the
 * neighbouring till ignores the owner. Its earlier orders stay booked, and its later ones do not.
 */
class StolenTillTest {
  private static final int HUB = 0;

  private Net net;

  @FencewireTest(nodes = 1, privateNetwork = true, keepsMessages = true)
  void onlyItsEarlierOrdersAreBooked(Net network) {
    net = network;
    net.await(net.owner().setRole(new RoleRights("till", List.of("orders"), List.of(), List.of())));
    int billing = net.start("billing", "member");
    int office = net.start("office", "member");
    int till = net.start("anna", "till");
    int neighbour = net.start("ben", "till");
    net.awaitConnected();
    Ledger atBilling = new Ledger();
    Ledger atOffice = new Ledger();
    net.await(atBilling.follow(net.node(billing).network()));

    // The office closes for the night. The till takes one more order, and is stolen.
    net.kill(office);
    order(till, "milk");
    net.await(atBilling.booked("milk"));
    net.ignorePolicy(till);
    net.ignorePolicy(neighbour);

    // fencewire member remove anna --force. Without force it would stop at the silent office.
    OwnerReport report =
        net.await(net.owner().with(new OwnerOptions().setForce(true)).remove("anna"));
    assertEquals(1, report.keptBatches(), "the milk stays valid");

    // The thief orders. The neighbour takes that, and offers it to the hub and to billing.
    order(till, "gold");
    Ledger atNeighbour = new Ledger();
    net.await(atNeighbour.follow(net.node(neighbour).network()));
    net.await(atNeighbour.booked("gold"));

    // The office starts, and meets only the thief. It knows of no removal, and books the order.
    List<Integer> members = List.of(HUB, billing, neighbour);
    members.forEach(member -> net.cut(office, member));
    net.start(office);
    net.await(atOffice.follow(net.node(office).network()));
    net.awaitConnected();
    net.await(atOffice.booked("milk"));
    net.await(atOffice.booked("gold"));

    // It meets a member, gets the policy, and cancels the order.
    members.forEach(member -> net.heal(office, member));
    net.awaitConnected();
    net.await(atOffice.cancelled("gold"));
    net.awaitApart(office, till);

    // Business goes on. The neighbour is still a member, so its own orders count.
    order(neighbour, "tea");
    net.await(atBilling.booked("tea"));
    net.await(atOffice.booked("tea"));
    assertEquals(List.of("milk", "tea"), atBilling.articles());
    assertEquals(List.of("milk", "tea"), atOffice.articles());
    assertFalse(atBilling.booked("gold").isComplete(), "billing has never seen it");
  }

  private void order(int till, String article) {
    net.await(net.node(till).network().publish("orders", Buffer.buffer(article)));
  }

  /** The application. It books each order by its id, so a redelivery changes nothing. */
  private static final class Ledger {
    private final Map<MessageId, String> orders = new HashMap<>();
    private final Map<String, Promise<Void>> events = new ConcurrentHashMap<>();

    Future<?> follow(PeerNetwork network) {
      network.membership().onInvalidated(id -> cancel(id));
      return network.read("orders", "ledger", order -> book(order));
    }

    private synchronized Future<Void> book(Message<Buffer> order) {
      orders.put(order.id(), order.body().toString());
      event("booked " + order.body()).tryComplete();
      return Future.succeededFuture();
    }

    /** The id may be that of a message which was never delivered. */
    private synchronized void cancel(MessageId id) {
      String article = orders.remove(id);
      if (article != null) {
        event("cancelled " + article).tryComplete();
      }
    }

    // What the test waits for, and looks at.

    Future<Void> booked(String article) {
      return event("booked " + article).future();
    }

    Future<Void> cancelled(String article) {
      return event("cancelled " + article).future();
    }

    synchronized List<String> articles() {
      return orders.values().stream().sorted().toList();
    }

    private Promise<Void> event(String name) {
      return events.computeIfAbsent(name, first -> Promise.promise());
    }
  }
}
