package released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import released.Network.Member;
import released.Network.Version;

/**
 * Upgrades a fleet with presets node by node, as the manual says, while two tills publish orders and files: two hubs that share a
 * consumer group, its instance, and the tills. Then the policy changes to format 3. Each order must be booked, those of one key in their
 * order, and both hubs must have each file.
 */
final class FleetUpgrade {
  private static final String GROUP =
      "groups=[{\"name\":\"billing\",\"topic\":\"orders\",\"hubRole\":\"hub\"}]";
  private static final List<String> HUBS = List.of("hub-a", "hub-b");
  private static final List<String> TILLS = List.of("till-a", "till-b");
  private static final String BILLING = "billing";
  private static final int KEYS = 4;
  private static final int ORDERS_PER_SALE = 20;
  private static final int SALES_PER_FILE = 50;
  private static final int ORDERS_PER_STEP = 1_000;
  private static final long SALE_MILLIS = 50;

  private final Network network;
  private final Path folder;
  private final Path owner;
  private final Version released;
  private final Version built;
  private final Map<String, Member> members = new HashMap<>();
  private final Map<String, String> invitations = new HashMap<>();
  private final Map<String, String> hubPorts = new HashMap<>();
  private final Map<String, TillRun> runs = new HashMap<>();
  private final ExecutorService sellers = Executors.newCachedThreadPool();
  private final AtomicInteger sold = new AtomicInteger();
  private final AtomicInteger files = new AtomicInteger();
  private final Map<Integer, TillRun> runOfSale = new ConcurrentHashMap<>();
  // In the order of their first deliveries.
  private final Set<Integer> booked = new LinkedHashSet<>();
  private int deliveries;
  // On slow cores the tills would outrun billing for ever.
  private volatile int salesLimit;

  /** One run of a till, which sells until it is told to end. */
  private final class TillRun {
    private volatile boolean isSelling = true;
    private final Future<?> ended;

    TillRun(Member till) {
      ended = sellers.submit(() -> {
        for (int sales = 0; isSelling; Thread.sleep(SALE_MILLIS)) {
          if (sold.get() >= salesLimit) {
            continue;
          }
          int from = sold.getAndAdd(ORDERS_PER_SALE);
          runOfSale.put(from / ORDERS_PER_SALE, this);
          till.must("sell " + from + " " + (from + ORDERS_PER_SALE), from + ORDERS_PER_SALE);
          if (sales++ % SALES_PER_FILE == 0) {
            till.must("put " + folder.resolve(files.getAndIncrement() + ".log"), "ok");
          }
        }
        return sold;
      });
    }

    void end() throws Exception {
      isSelling = false;
      ended.get();
    }
  }

  FleetUpgrade(Network network, Path folder, Version released, Version built) {
    this.network = network;
    this.folder = folder.resolve("fleet");
    this.owner = this.folder.resolve("owner");
    this.released = released;
    this.built = built;
  }

  void run() throws Exception {
    create();
    for (String name : List.of("hub-a", "till-a", "hub-b", BILLING, "till-b")) {
      awaitBookings();
      stop(name);
      awaitSales();
      start(name, built);
      System.out.println(name + " is upgraded, after " + sold + " orders");
      if (HUBS.contains(name)) {
        members.get(name).awaits("replicating", true);
      }
    }
    awaitBookings();
    upgradePolicy();
    awaitSales();
    for (String till : TILLS) {
      runs.get(till).end();
      members.get(till).must("copies 2", "ok");
    }
    awaitBookings();
    check();
    for (Member member : members.values()) {
      member.stop();
    }
    sellers.shutdown();
    System.out.println("a fleet of " + released.name() + " was upgraded under load; all " + sold
        + " orders are booked, with " + (deliveries - booked.size())
        + " repeats, and both hubs have all "
        + files + " files");
  }

  private void create() throws Exception {
    Files.createDirectories(folder.resolve("got"));
    Member founder = network.start("fleet/founder", released);
    invitations.put("hub-a", founder.ask("create " + owner));
    start("hub-a", released);
    founder.must("owner " + owner + " bootstrap " + members.get("hub-a").address, "ok");
    for (String name : List.of("hub-b", BILLING, "till-a", "till-b")) {
      String role = HUBS.contains(name) ? "hub" : "member";
      invitations.put(name, founder.ask("invite " + owner + " " + name + " " + role));
      start(name, released);
      if (name.equals("hub-b")) {
        founder.must(
            "owner " + owner + " bootstrap " + members.get("hub-a").address + ","
                + members.get("hub-b").address,
            "ok");
      }
    }
    founder.stop();
    awaitSales();
  }

  /** A hub keeps its port. */
  private void start(String name, Version version) throws IOException {
    boolean isHub = HUBS.contains(name);
    List<String> keys = new ArrayList<>(List.of(
        "preset=" + (isHub ? "hub" : "device"),
        "data=" + folder.resolve(name),
        "listen.host=127.0.0.1",
        "listen.port=" + hubPorts.getOrDefault(name, "0")));
    if (isHub) {
      keys.add(GROUP);
    }
    if (invitations.containsKey(name)) {
      keys.add("network.invitation=" + invitations.remove(name));
    }
    Member member = network.start("fleet/" + name, version, keys.toArray(String[]::new));
    members.put(name, member);
    if (isHub) {
      hubPorts.put(name, member.address.substring(member.address.lastIndexOf(':') + 1));
    } else if (name.equals(BILLING)) {
      member.must("join -1", "ok");
    } else {
      runs.put(name, new TillRun(member));
    }
  }

  /** A till stops with what its outbox has. */
  private void stop(String name) throws Exception {
    if (TILLS.contains(name)) {
      runs.remove(name).end();
    } else if (name.equals(BILLING)) {
      members.get(name).must("leave", "ok");
      takeBookings();
    }
    members.get(name).stop();
  }

  private void upgradePolicy() throws Exception {
    List<String> command = HostPool.java(built.classPath(), "io.fencewire.cli.Main");
    command.addAll(List.of("network", "upgrade", "--format", "3", "--owner", owner.toString()));
    Network.same(
        "the exit code of " + command,
        0,
        new ProcessBuilder(command).inheritIO().start().waitFor());
    members.get("hub-b").must("format " + owner, 3);
  }

  private void awaitSales() throws Exception {
    int wanted = sold.get() + ORDERS_PER_STEP;
    salesLimit = wanted + ORDERS_PER_STEP;
    Network.awaitThat("the tills have sold " + wanted + " orders", () -> {
      for (TillRun run : runs.values()) {
        if (run.ended.isDone()) {
          run.end(); // throws its failure
        }
      }
      return sold.get() >= wanted;
    });
  }

  /** Waits for all that is sold by now. Only a minute without progress fails. */
  private void awaitBookings() throws Exception {
    int wanted = sold.get();
    for (int first = 0; first < wanted; first++) {
      int order = first;
      Network.awaitThat("order " + order + " of " + wanted + " is booked", () -> {
        if (!booked.contains(order)) {
          takeBookings();
        }
        return booked.contains(order);
      });
    }
  }

  private void takeBookings() throws IOException {
    Stream.of(members.get(BILLING).ask("deliveries").split("\\D+"))
        .filter(number -> !number.isEmpty())
        .forEach(number -> {
          deliveries++;
          booked.add(Integer.valueOf(number));
        });
    salesLimit = Math.max(salesLimit, booked.size() + 2 * ORDERS_PER_STEP);
  }

  private void check() throws Exception {
    Map<List<Object>, Integer> last = new HashMap<>();
    for (int order : booked) {
      Integer before =
          last.put(List.of(runOfSale.get(order / ORDERS_PER_SALE), order % KEYS), order);
      Network.same(
          "order " + order + " is booked after " + before, true, before == null || before < order);
    }
    for (String name : HUBS) {
      Member hub = members.get(name);
      hub.awaits("files", files);
      hub.awaits("lag", 0);
      hub.must("letters", List.of());
      hub.must("stored " + sold, sold);
    }
    members.get(BILLING).must("get " + folder.resolve("got").resolve("0.log"), true);
  }
}
