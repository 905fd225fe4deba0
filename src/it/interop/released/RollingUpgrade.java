package released;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import released.Network.Member;
import released.Network.Version;

/**
 * Upgrades a hub, two tills and billing node by node, while the tills sell. Only the hub can be dialled.
 * Billing must book each order in the order of its log, and a newcomer must find all.
 */
final class RollingUpgrade {
  /** The suffix of the file in which a till lists the orders that it has published twice. */
  static final String REPEATS = ".repeats";

  private static final List<String> TILLS = List.of("till1", "till2");
  private static final String STOLEN = "stolen";
  private static final int ORDERS_PER_STEP = 200;
  private static final long POLL_MILLIS = 300;

  /** Twice a log's window, so that new orders could overtake the repair. */
  private static final int ORDERS_WITHOUT_HUB = 2_048;

  private final Network network;
  private final Path folder;
  private final Map<String, Member> members = new HashMap<>();
  private final Map<String, Version> versions = new HashMap<>();
  private final Map<String, String> invitations = new HashMap<>();
  private String hubAddress = "";
  private int ordersOfRemoved;
  private boolean hasPresets;

  private record Booking(int number, String log) {}

  RollingUpgrade(Network network, Path folder) throws IOException {
    this.network = network;
    this.folder = Files.createDirectories(folder);
  }

  /** Upgrades the nodes in this order. */
  void run(Version released, Version built, List<String> names) throws Exception {
    for (String name : List.of("hub", "billing", "till1", "till2")) {
      start(name, released);
    }
    for (String till : TILLS) {
      awaitMoreOrders(till, ORDERS_PER_STEP);
    }
    upgradeNodes(built, names);
    finish(built, names + " were upgraded in this order");
  }

  /** The same in a private network with a removed till. Then the policy changes to format 2, and that till returns. */
  void runPrivate(Version released, Version built) throws Exception {
    invitations.put(
        "hub", invitation(owner(released, 0, "network create shops --bootstrap 127.0.0.1:1")));
    start("hub", released);
    owner(released, 0, "network bootstrap " + hubAddress);
    for (String name : List.of("billing", STOLEN)) {
      join(name, released);
    }
    awaitMoreOrders("booked", ORDERS_PER_STEP);
    members.get(STOLEN).must("pause", true);
    ordersOfRemoved = lines(STOLEN).size();
    Network.same("unbooked orders", List.of(), awaitBookings(STOLEN, ordersOfRemoved));
    members.remove(STOLEN).stop(); // so it never learns of its removal
    owner(released, 0, "member remove " + STOLEN);
    for (String till : TILLS) {
      join(till, released);
    }

    upgradeNodes(built, List.of("billing", "hub", "till1"));
    String refusal = owner(built, 1, "network upgrade");
    Network.same(
        refusal + " names only till2",
        true,
        refusal.contains("till2") && !refusal.contains("till1"));
    upgradeNodes(built, List.of("till2"));
    owner(built, 0, "network upgrade");
    owner(built, 0, "role set auditor --read orders --read totals --read numbers --handle *");
    invitations.put(
        "newcomer", invitation(owner(built, 0, "member invite newcomer --role auditor")));

    start(STOLEN, built);
    awaitMoreOrders(STOLEN, ORDERS_PER_STEP);
    members.get(STOLEN).must("pause", true);
    finish(built, "a private network with a removed member was upgraded to policy format 2");
    Network.same(
        "booked orders of the removed till",
        ordersOfRemoved,
        Set.copyOf(bookings(STOLEN)).size());
  }

  /** A private network of policy format 2 is upgraded. Then each node restarts once more, with its preset. */
  void runToPresets(Version released, Version built) throws Exception {
    invitations.put(
        "hub",
        invitation(owner(released, 0, "network create shops --format 2 --bootstrap 127.0.0.1:1")));
    start("hub", released);
    owner(released, 0, "network bootstrap " + hubAddress);
    for (String name : List.of("billing", "till1", "till2")) {
      join(name, released);
    }
    upgradeNodes(built, List.of("till1", "hub", "billing", "till2"));
    hasPresets = true;
    upgradeNodes(built, List.of("hub", "till1", "till2", "billing"));
    invitations.put("newcomer", invitation(owner(built, 0, "member invite newcomer")));
    finish(built, "a private network of " + released.name() + " was upgraded, and has got presets");
  }

  private void join(String name, Version version) throws Exception {
    invitations.put(name, invitation(owner(version, 0, "member invite " + name)));
    start(name, version);
  }

  private static String invitation(String output) {
    return output.lines().filter(line -> line.startsWith("fwinv1")).findFirst().orElseThrow();
  }

  /** Runs a command of the owner, and returns its output. */
  private String owner(Version version, int exitCode, String arguments) throws Exception {
    List<String> command = HostPool.java(version.classPath(), "io.fencewire.cli.Main");
    command.addAll(List.of(arguments.split(" ")));
    command.addAll(List.of("--folder", folder.resolve("owner").toString()));
    setSaleInterval(50); // at full speed the tills leave no CPU for the start of a JVM
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    Network.same(
        "the exit code of '" + arguments + "', after " + output, exitCode, process.waitFor());
    setSaleInterval(2);
    return output;
  }

  private void setSaleInterval(int millis) throws IOException {
    for (Member member : members.values()) {
      member.must("interval " + millis, true);
    }
  }

  private void upgradeNodes(Version built, List<String> names) throws Exception {
    for (String name : names) {
      awaitMoreOrders("booked", ORDERS_PER_STEP);
      if (TILLS.contains(name)) {
        members.get(name).must("pause", true);
      }
      if (name.equals("hub") && isSecondRelease("billing")) {
        stopIdleHub();
      } else {
        members.get(name).stop();
      }
      awaitMoreOrders(
          name.equals("till1") ? "till2" : "till1",
          name.equals("hub") ? ORDERS_WITHOUT_HUB : ORDERS_PER_STEP);
      start(name, built);
      for (String till : TILLS) {
        Network.same(
            "unbooked orders of " + till + " after the upgrade of " + name,
            List.of(),
            awaitBookings(till, lines(till).size()));
      }
    }
  }

  /** A reader of release 2 skips an order that it is still fetching when its hub stops. */
  private void stopIdleHub() throws Exception {
    for (String till : TILLS) {
      members.get(till).must("pause", true);
      Network.same(
          "unbooked orders of " + till + " before the hub stops",
          List.of(),
          awaitBookings(till, lines(till).size()));
    }
    members.get("hub").stop();
    for (String till : TILLS) {
      sell(till);
    }
  }

  private boolean isSecondRelease(String name) {
    return versions.get(name).name().equals("second");
  }

  private void sell(String till) throws IOException {
    members.get(till).must("sell " + till + " " + folder.resolve(till), true);
  }

  private void finish(Version built, String what) throws Exception {
    awaitMoreOrders("booked", ORDERS_PER_STEP);
    int orders = check(built);
    for (Member member : members.values()) {
      member.stop();
    }
    System.out.println(what + "; all " + orders + " orders are booked");
  }

  private void start(String name, Version version) throws IOException {
    versions.put(name, version);
    String home = folder.getFileName() + "-" + name;
    List<String> keys =
        new ArrayList<>(List.of("gossip.folder=" + folder.resolve(name + ".messages")));
    if (!name.equals("hub")) {
      keys.addAll(List.of("peers.inbound=0", "peers.dialled=1", "peers.bootstrap=" + hubAddress));
    } else if (!hubAddress.isEmpty()) {
      keys.add("listen.port=" + hubAddress.substring(hubAddress.lastIndexOf(':') + 1));
    }
    if (name.equals("billing") && isSecondRelease(name)) {
      // On a busy CPU the release drops input beyond these limits, and its reader may skip it.
      keys.addAll(List.of("server.inboundBytes=16MiB", "server.inboundMessages=65536"));
    }
    if (hasPresets) {
      keys.addAll(
          List.of("preset=" + (name.equals("hub") ? "hub" : "device"), "listen.host=127.0.0.1"));
    }
    if (invitations.containsKey(name)) {
      keys.add("network.invitation=" + invitations.remove(name));
    }
    Member member = network.start(home, version, keys.toArray(String[]::new));
    members.put(name, member);
    if (name.equals("hub")) {
      hubAddress = member.address;
    } else if (name.equals("billing")) {
      member.must("book " + folder.resolve("booked"), true);
    } else if (TILLS.contains(name) || name.equals(STOLEN)) {
      if (isSecondRelease(name)) {
        // Its publish has a fixed timeout of 5 s, which a busy CPU or disk can exceed.
        member.must("retry", true);
      }
      sell(name);
    }
  }

  private int check(Version built) throws Exception {
    List<String> totals = new ArrayList<>();
    int orders = ordersOfRemoved;
    if (orders > 0) {
      totals.add(STOLEN + "=" + orders);
    }
    for (String till : TILLS) {
      members.get(till).must("pause", true);
      List<String> sold = lines(till);
      Network.same("unbooked orders of " + till, List.of(), awaitBookings(till, sold.size()));
      checkOrder(till);
      totals.add(till + "=" + sold.size());
      orders += sold.size() + lines(till + REPEATS).size();
    }
    start("newcomer", built);
    members.get("newcomer").must("orders", orders);
    for (Member member : List.of(members.get("billing"), members.get("newcomer"))) {
      until(
          member.name + " has " + totals,
          () -> member.ask("totals").equals(String.join(",", totals)));
    }
    return orders;
  }

  /** Returns the first orders that are unbooked once billing has made no progress for the timeout. */
  private List<Integer> awaitBookings(String till, int sold) throws Exception {
    while (true) {
      List<Integer> missing = unbooked(till, sold);
      if (missing.isEmpty() || !holdsSoon(() -> unbooked(till, sold).size() < missing.size())) {
        return missing.stream().limit(20).toList();
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private List<Integer> unbooked(String till, int sold) throws IOException {
    Set<Integer> booked = bookings(till).stream().map(Booking::number).collect(Collectors.toSet());
    return IntStream.range(0, sold).filter(i -> !booked.contains(i)).boxed().toList();
  }

  /**
   * The tail of a run may follow the next run. Billing's restart may redeliver one order, and a
   * till may have repeated some.
   */
  private void checkOrder(String till) throws IOException {
    Map<String, Integer> last = new HashMap<>();
    int redelivered = 0;
    int permitted = 1 + lines(till + REPEATS).size();
    for (Booking booking : bookings(till)) {
      Integer before = last.put(booking.log, booking.number);
      if (before != null && (booking.number != before || ++redelivered > permitted)) {
        Network.same("the next booking of " + till, before + 1, booking.number);
      }
    }
  }

  private List<Booking> bookings(String till) throws IOException {
    return lines("booked").stream()
        .map(line -> line.split(" "))
        .filter(words -> words.length == 3 && words[0].equals(till))
        .map(words -> new Booking(Integer.parseInt(words[1]), words[2]))
        .toList();
  }

  private void awaitMoreOrders(String file, int count) throws Exception {
    int wanted = lines(file).size() + count;
    until(file + " has " + wanted + " orders", () -> lines(file).size() >= wanted);
  }

  private List<String> lines(String name) throws IOException {
    Path file = folder.resolve(name);
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  private static void until(String what, Callable<Boolean> condition) throws Exception {
    if (!holdsSoon(condition)) {
      throw new IllegalStateException("timed out after 2 min, waiting until " + what);
    }
  }

  private static boolean holdsSoon(Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (!condition.call()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return true;
  }
}
