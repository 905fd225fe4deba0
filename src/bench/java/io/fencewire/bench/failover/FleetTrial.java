package io.fencewire.bench.failover;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Kills, wipes and replaces each machine of a small company in turn, while its tills publish orders and its billing writes them to
 * PostgreSQL. The script builds the network and starts the database. The steps are those of docs/how-to/failover.md.
 */
public final class FleetTrial {
  private static final String DATABASE = "postgresql://billing@192.168.1.250/postgres";
  private static final List<String> SITES = List.of("north", "south");

  private final Map<String, Machine> running = new LinkedHashMap<>();
  private final List<MachineProcess> allTills = new ArrayList<>();
  private int machines;

  private enum Purpose {
    /** It has a public address, and runs the group. */
    HUB,
    /** It has a site's uplink. */
    GATEWAY,
    /** It publishes orders. A site's tills share one pinned member. */
    TILL,
    /** It is an instance of the group. */
    BILLING
  }

  /** A machine. Its site is empty for a hub. */
  private record Machine(Purpose purpose, String site, MachineProcess process, String identity) {}

  /** An order whose publish has succeeded. */
  private record StoredOrder(String id, int copies, long publishedAt) {}

  private FleetTrial() {}

  public static void main(String[] args) throws Exception {
    try {
      new FleetTrial().run();
    } catch (IllegalStateException problem) {
      System.out.println("failed: " + problem.getMessage());
      System.exit(1);
    }
    System.exit(0);
  }

  /** All hubs have the same configuration, except for their invitation. */
  static JsonObject hubConfig(String invitation) {
    return nodeConfig(invitation).mergeIn(new JsonObject("""
        {"groups": [{"name": "billing", "topic": "orders", "hubRole": "hub"}],
         "gossip": {"retention": [{"topic": "orders", "keep": "64MiB", "whenFull": "refuse", "readers": [{"name": "billing"}]}]}}
        """));
  }

  private static JsonObject nodeConfig(String invitation) {
    return JsonObject.of(
        "network", JsonObject.of("invitation", invitation),
        "key", "node.key",
        "listen", JsonObject.of("host", "0.0.0.0"),
        "admin", JsonObject.of("enabled", false),
        "storage", JsonObject.of("directory", "messages"));
  }

  private void run() throws Exception {
    setUp();
    System.out.printf(
        Locale.ROOT,
        "%-16s%-37s%s%n",
        "killed",
        "until all tills' orders are booked",
        "until the replacement works");
    for (String name : List.copyOf(running.keySet())) {
      replace(Objects.requireNonNull(running.remove(name)));
    }
    verify();
  }

  private static String owner(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(MachineProcess.fencewire(arguments));
    command.addAll(List.of("--owner", "company"));
    return MachineProcess.run(MachineProcess.inNamespace("internet", command));
  }

  private void setUp() throws Exception {
    String first = MachineProcess.run(MachineProcess.fencewire(
        "network",
        "create",
        "company",
        "--format",
        "2",
        "--hub-role",
        "--bootstrap",
        "11.0.0.1:4130"));
    start(Purpose.HUB, "", key -> first);
    owner("role", "set", "till", "--publish", "orders", "--no-read");
    owner("role", "set", "gateway", "--read", "orders");
    owner("role", "set", "billing", "--read", "orders", "--handle", "groups/billing");
    add(Purpose.HUB, "");
    announceHubs();
    for (String site : SITES) {
      String invitation = owner("member", "invite", site, "--role", "till");
      for (int left = site.equals("north") ? 2 : 1; left > 0; left--) {
        add(Purpose.GATEWAY, site);
        start(Purpose.TILL, site, key -> invitation);
      }
    }
    add(Purpose.BILLING, "office");
    add(Purpose.BILLING, "office");
    awaitOrders(2);
    for (String site : SITES) {
      owner("member", "pin", site);
    }
  }

  /** Gives a machine with this key its invitation. */
  private interface InvitationSource {
    String invite(String identity) throws Exception;
  }

  private void add(Purpose purpose, String site) throws Exception {
    String role = purpose.name().toLowerCase(Locale.ROOT);
    start(
        purpose,
        site,
        identity -> purpose == Purpose.TILL
            ? owner("member", "add", identity, site, "--role", role)
            : owner("member", "invite", role + machines, "--role", role));
  }

  /** Each machine has a new namespace, address, key and directory. */
  private void start(Purpose purpose, String site, InvitationSource source) throws Exception {
    String name = purpose.name().toLowerCase(Locale.ROOT) + ++machines;
    String lan = site.isEmpty() ? "internet" : site;
    String prefix = site.isEmpty() ? "11.0.0." : "192.168.1.";
    for (String command : List.of(
        "netns add " + name,
        "-n " + lan + " link add " + name + " type veth peer name eth0 netns " + name,
        "-n " + lan + " link set " + name + " master lan up",
        "-n " + name + " address add " + prefix + machines + "/24 dev eth0",
        "-n " + name + " link set lo up",
        "-n " + name + " link set eth0 up",
        "-n " + name + " route add default via " + prefix + "250")) {
      MachineProcess.run(List.of(("ip " + command).split(" ")));
    }
    Path directory = Files.createDirectories(Path.of(name));
    String identity = MachineProcess.run(MachineProcess.fencewire(
        "keygen", "--out", directory.resolve("node.key").toString()));
    String invitation = source.invite(identity);
    JsonObject config = switch (purpose) {
      case HUB -> hubConfig(invitation);
      case GATEWAY ->
        nodeConfig(invitation)
            .put("gossip", JsonObject.of("gateway", true))
            .put("discovery", JsonObject.of("lan", true));
      case TILL ->
        nodeConfig(invitation)
            .put("peers", JsonObject.of("preferGateway", true))
            .put("discovery", JsonObject.of("lan", true));
      case BILLING ->
        JsonObject.of(
            "database",
            DATABASE,
            "hubRole",
            "hub",
            "node",
            nodeConfig(invitation)
                .put("gossip", JsonObject.of("edge", true))
                .put("storage", new JsonObject()));
    };
    Files.writeString(directory.resolve("node.json"), config.encode());
    MachineProcess process = MachineProcess.start(
        name,
        MachineProcess.inNamespace(
            name,
            switch (purpose) {
              case HUB, GATEWAY -> MachineProcess.fencewire("run", "-conf", "node.json");
              case TILL -> MachineProcess.java(TillProgram.class.getName(), "node.json", "orders");
              case BILLING -> MachineProcess.java("billing.BillingVerticle", "node.json");
            }));
    MachineProcess.await(name + " has started", () -> {
      if (!process.process().isAlive()) {
        throw new IllegalStateException(name + " has ended: " + Files.readString(process.log()));
      }
      return !process.lines(purpose == Purpose.BILLING ? "billing" : "identity").isEmpty();
    });
    running.put(name, new Machine(purpose, site, process, identity));
    if (purpose == Purpose.TILL) {
      allTills.add(process);
    }
  }

  private static String address(Machine hub) {
    return "11.0.0." + hub.process.name().substring("hub".length()) + ":4130";
  }

  /** The owner's commands and later invitations use these addresses. */
  private void announceHubs() throws Exception {
    owner(Stream.concat(
            Stream.of("network", "bootstrap"),
            machines(Purpose.HUB).stream().map(FleetTrial::address))
        .toArray(String[]::new));
  }

  private List<Machine> machines(Purpose purpose) {
    return running.values().stream().filter(one -> one.purpose == purpose).toList();
  }

  /** The cable goes first, so that its peers get no sign, as after a power cut. */
  private void replace(Machine lost) throws Exception {
    String name = lost.process.name();
    MachineProcess.run(List.of("ip", "-n", name, "link", "delete", "eth0"));
    lost.process.end(true);
    MachineProcess.run(List.of("rm", "-r", name));
    double recovery = awaitOrders(1);
    long start = System.nanoTime();
    add(lost.purpose, lost.site);
    if (lost.purpose == Purpose.HUB) {
      announceHubs();
    }
    owner("member", "remove", lost.identity);
    awaitOrders(2);
    System.out.printf(
        Locale.ROOT,
        "%-16s%-37s%.0f s%n",
        name,
        String.format(Locale.ROOT, "%.1f s", recovery),
        (System.nanoTime() - start) / 1e9);
  }

  private static List<StoredOrder> orders(MachineProcess till) throws IOException {
    return till.lines("stored").stream()
        .map(line -> line.split(" "))
        .map(words ->
            new StoredOrder(words[0], Integer.parseInt(words[1]), Long.parseLong(words[2])))
        .toList();
  }

  private static String query(String sql) throws IOException, InterruptedException {
    return MachineProcess.run(
        MachineProcess.inNamespace("office", List.of("psql", "-At", "-c", sql, DATABASE)));
  }

  /** Waits until an order that each till publishes from now on has so many copies, and a row. */
  private double awaitOrders(int copies) throws Exception {
    long since = System.currentTimeMillis();
    for (Machine till : machines(Purpose.TILL)) {
      MachineProcess.await(
          "an order of " + till.process.name() + " has " + copies + " copies and a row", () -> {
            Optional<StoredOrder> order = orders(till.process).stream()
                .filter(one -> one.publishedAt > since && one.copies >= copies)
                .findFirst();
            return order.isPresent()
                && query("SELECT count(*) FROM orders WHERE message_id = '" + order.get().id + "'")
                    .equals("1");
          });
    }
    return (System.currentTimeMillis() - since) / 1e3;
  }

  private void verify() throws Exception {
    List<StoredOrder> orders = new ArrayList<>();
    int failed = 0;
    for (MachineProcess till : allTills) {
      orders.addAll(orders(till));
      failed += till.lines("failed").size();
    }
    awaitOrders(2);
    Set<String> rows = Set.copyOf(query("SELECT message_id FROM orders").lines().toList());
    for (int copies : List.of(2, 1)) {
      List<StoredOrder> some =
          orders.stream().filter(one -> one.copies == copies).toList();
      List<StoredOrder> missing =
          some.stream().filter(one -> !rows.contains(one.id)).toList();
      System.out.println(some.size() + " orders had " + (copies == 1 ? "one copy" : "two copies")
          + ", and " + missing.size() + " of them have no row");
      if (copies == 2 && !missing.isEmpty()) {
        throw new IllegalStateException("order " + missing.get(0).id + " is lost");
      }
    }
    System.out.println(failed + " publishes have failed");
    if (!query("SELECT (SELECT sum(cents) FROM orders) = (SELECT sum(cents) FROM balances)")
        .equals("t")) {
      throw new IllegalStateException("the balances do not match the orders");
    }
    for (Machine machine : running.values()) {
      if (!machine.process.process().isAlive()) {
        throw new IllegalStateException(machine.process.name() + " has ended by itself");
      }
    }
  }
}
