package released;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Nodes of all releases and of this build, each a process of its own. Exit code 0 if nothing is
 * lost, 1 with the reason otherwise.
 */
public final class Network {
  private static final int MESSAGES = 500;
  private static final int FLOOD = 300_000;
  private static final int ENVELOPES = 10_000;
  private static final int REQUESTS = 50;
  private static final int PIECES = 64;
  private static final int OLD_MESSAGES = 5_000;
  private static final int PRICES = 500;
  private static final int UNWANTED_MESSAGES = 2_000;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** How many scenarios overlap. */
  private static final int LANES = 2;

  /** Who dials whom, so that nodes of either age dial those of the other. */
  private static final int[][] DIALS = {
    {0, 1}, {0, 2}, {2, 1}, {3, 0}, {1, 3}, {2, 3}, {4, 0}, {1, 4}, {4, 2}, {3, 4}, {5, 0}, {1, 5},
    {5, 2}, {3, 5}, {5, 4}
  };

  /** A jar, and the application that runs on it. */
  record Version(String name, String classPath, String main) {
    Version running(String application) {
      return new Version(name, classPath, application);
    }

    Version asShop() {
      return running("released.ShopNeighbour");
    }
  }

  /** Steps that throw if something is lost. */
  private interface Scenario {
    void run() throws Exception;
  }

  /** Scenarios that mostly wait. */
  private final List<Scenario> overlapping = new ArrayList<>();

  /** Scenarios that fill the CPU, reuse a port, or in which release 2 needs a free CPU. */
  private final List<Scenario> exclusive = new ArrayList<>();

  private final HostPool hosts;
  private final Path folder;

  private Network(Path folder) {
    this.folder = folder;
    this.hosts = new HostPool(folder);
  }

  /** Takes the five released jars, the new one, the applications' classes, a folder and the part. */
  public static void main(String[] args) throws Exception {
    Network network = new Network(Path.of(args[7]));
    Version first = new Version("first", args[0] + ":" + args[6], "released.Neighbour");
    Version second = new Version("second", args[1] + ":" + args[6], "released.SecondNeighbour");
    Version third = new Version("third", args[2] + ":" + args[6], "released.ThirdNeighbour");
    Version fourth = new Version("fourth", args[3] + ":" + args[6], "released.ThirdNeighbour");
    Version fifth = new Version("fifth", args[4] + ":" + args[6], "released.ThirdNeighbour");
    Version built = new Version("new", args[5] + ":" + args[6], "released.ThirdNeighbour");
    int status = 0;
    try {
      switch (args[8]) {
        case "fifth" -> network.besideFifth(fifth, built);
        case "upgrade" -> network.upgradeFifth(fifth, built);
        case "fourth" -> network.besideFourth(fourth, built);
        case "third" -> {
          network.besideThird(third, built);
          network.overlapping.add(() -> network.headers(List.of(third), built));
        }
        default -> {
          network.besideFifth(fifth, built);
          network.upgradeFifth(fifth, built);
          network.besideFourth(fourth, built);
          network.besideThird(third, built);
          network.besideAll(first, second, third, built);
        }
      }
      runAll(network.overlapping, LANES);
      runAll(network.exclusive, 1);
      network.hosts.close();
    } catch (IllegalStateException loss) {
      System.err.println("FAILED: " + loss.getMessage());
      status = 1;
    } catch (IOException problem) {
      problem.printStackTrace();
      status = 2;
    }
    network.hosts.killAndExit(status);
  }

  /** Runs so many at a time, until the first failure. */
  private static void runAll(List<Scenario> scenarios, int lanes) throws InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(lanes);
    CompletionService<Scenario> ended = new ExecutorCompletionService<>(threads);
    try {
      for (Scenario scenario : scenarios) {
        ended.submit(() -> {
          scenario.run();
          return scenario;
        });
      }
      for (int i = 0; i < scenarios.size(); i++) {
        ended.take().get();
      }
    } catch (ExecutionException problem) {
      throw problem.getCause() instanceof IllegalStateException loss
          ? loss
          : new IllegalStateException(problem.getCause());
    } finally {
      threads.shutdownNow();
    }
  }

  /** Envelopes cross a chain with a node of each release. Those exchange bare requests and replies. */
  private void headers(List<Version> releases, Version built) throws Exception {
    Version application = built.running("released.HeaderNeighbour");
    Member author = start("headers-author", application);
    List<Member> chain = new ArrayList<>(List.of(author));
    for (Version version : releases) {
      chain.add(start("headers-" + version.name, version));
    }
    Member reader = start("headers-reader", application);
    chain.add(reader);
    for (int i = 1; i < chain.size(); i++) {
      chain.get(i).must("dial " + chain.get(i - 1).address, chain.get(i - 1).identity);
    }
    author.must("send " + ENVELOPES, ENVELOPES);
    reader.must("receive " + ENVELOPES, ENVELOPES);
    author.must("stamp", true);
    for (Member old : chain.subList(1, chain.size() - 1)) {
      if (old != chain.get(1)) {
        old.must("dial " + author.address, author.identity);
      }
      old.must("call " + author.identity + " stamped", "order7");
      author.must("echo " + old.identity, "order7 null []");
    }
    for (Member member : chain) {
      member.stop();
    }
    System.out.println(
        ENVELOPES + " envelopes have crossed the releases, which got bare requests and replies");
  }

  private void besideFifth(Version fifth, Version built) {
    Version released = fifth.running("released.FifthNeighbour");
    Version current = built.running("released.FifthNeighbour");
    overlapping.add(new PresetShop(this, folder, released, current)::run);
    overlapping.add(() -> {
      relay(built, fifth, fifth);
      relay(fifth, built, built);
    });
    exclusive.add(new EnrolmentUpgrade(this, folder, released, current)::run);
  }

  private void upgradeFifth(Version fifth, Version built) {
    String application = "released.FifthNeighbour";
    exclusive.add(new FleetUpgrade(
        this, folder, fifth.running(application), built.running(application))::run);
  }

  private void besideFourth(Version fourth, Version built) {
    Version released = fourth.running("released.FourthNeighbour");
    Version current = built.running("released.FourthNeighbour");
    overlapping.add(new GatewayShop(this, folder, released, current)::run);
    overlapping.add(() -> relay(built, fourth, fourth));
    overlapping.add(() -> relay(fourth, built, built));
    exclusive.add(() -> new RollingUpgrade(this, folder.resolve("preset-upgrade"))
        .runToPresets(fourth.asShop(), built.asShop()));
  }

  private void besideThird(Version third, Version built) {
    overlapping.add(() -> new PrivateShop(this, folder, third, built).run(built));
    overlapping.add(() -> new PrivateShop(this, folder, built, third).run(built));
    overlapping.add(() -> relay(built, third, third));
    overlapping.add(() -> relay(third, built, built));
    exclusive.add(() -> new RollingUpgrade(this, folder.resolve("private-upgrade"))
        .runPrivate(third.asShop(), built.asShop()));
  }

  private void besideAll(Version first, Version second, Version third, Version built) {
    overlapping.add(() -> edge(second, built, false));
    overlapping.add(() -> edge(first, built, false));
    overlapping.add(() -> edge(second, built, true));
    overlapping.add(() -> edge(first, built, true));
    overlapping.add(() -> headers(List.of(first, second, third), built));
    overlapping.add(() -> history(first, built));
    overlapping.add(() -> storage(second, built, built));
    overlapping.add(() -> farReplica(second, built, built));
    overlapping.add(() -> relay(second, built, second));
    overlapping.add(() -> relay(second, built, built));
    overlapping.add(() -> relay(built, second, second));
    overlapping.add(() -> relay(built, second, built));
    exclusive.add(() -> run(first, second, third, built));
    exclusive.add(() -> upgrade(second, built, "hub", "till1", "billing", "till2"));
    exclusive.add(() -> upgrade(second, built, "billing", "till1", "till2", "hub"));
    exclusive.add(() -> flood(first, second, built));
    exclusive.add(() -> storage(built, second, built));
    exclusive.add(() -> farReplica(second, second, built));
    exclusive.add(() -> farReplica(built, second, built));
    exclusive.add(() -> farReplica(built, built, second));
  }

  private void run(Version released, Version second, Version third, Version built)
      throws Exception {
    List<Member> members = new ArrayList<>();
    for (String name : List.of("first-1", "first-2", "new-1", "new-2")) {
      members.add(start(name, name.startsWith("new") ? built : released));
    }
    members.add(start("second", second));
    members.add(start("third", third));
    for (int[] dial : DIALS) {
      Member to = members.get(dial[1]);
      Member from = members.get(dial[0]);
      from.must("dial " + to.address, to.identity);
      System.out.println(from.name + " has dialled " + to.name);
    }
    talk(members);

    Member old = members.get(0);
    old.stop();
    Member upgraded = start(old.name, built); // on the files that the released one has left
    same("the identity of " + old.name + " after its upgrade", old.identity, upgraded.identity);
    members.set(0, upgraded);
    upgraded.must("dial " + members.get(1).address, members.get(1).identity);
    upgraded.must("ask " + members.get(1).identity + " " + REQUESTS, REQUESTS);
    System.out.println("first-1 was upgraded, and is who it was");
    for (Member member : members) {
      member.stop();
    }
  }

  private void upgrade(Version released, Version built, String... names) throws Exception {
    new RollingUpgrade(this, folder.resolve(names[0] + "-first"))
        .run(released.asShop(), built.asShop(), List.of(names));
  }

  /** Small messages at full speed, from a released node's peer and from an author behind that. */
  private void flood(Version first, Version second, Version built) throws Exception {
    Member far = start("flood-far", built);
    Member near = start("flood-near", built);
    List<Member> released = List.of(start("flood-first", first), start("flood-second", second));
    far.must("dial " + near.address, near.identity);
    for (Member member : released) {
      member.must("dial " + near.address, near.identity);
    }
    for (Member author : List.of(far, near)) {
      author.must("flood " + FLOOD, FLOOD);
      for (Member member : released) {
        member.must("ask " + near.identity + " " + REQUESTS, REQUESTS);
        member.hears(author, FLOOD);
      }
    }
    for (Member member : List.of(far, near, released.get(0), released.get(1))) {
      member.stop();
    }
    System.out.println(
        "the first two releases have heard two floods of " + FLOOD + " small messages");
  }

  /**
   * One version serves a replay, a table and a named reader of another. Then both restart on this
   * build, each alone with its folder.
   */
  private void storage(Version serving, Version reading, Version built) throws Exception {
    Member keeper = startWithFolder("keeper-" + serving.name, serving);
    keeper.must("price " + PRICES, PRICES);
    keeper.must("table", PRICES);
    keeper.must("write " + OLD_MESSAGES, OLD_MESSAGES);
    Member reader = startWithFolder("reader-" + reading.name, reading);
    reader.must("dial " + keeper.address, keeper.identity);
    reader.must("replay " + OLD_MESSAGES, OLD_MESSAGES);
    reader.must("table", PRICES);
    reader.must("read 0 100", 100);
    reader.stop();
    keeper.stop();

    for (Member stopped : List.of(keeper, reader)) {
      Member alone = startWithFolder(stopped.name, built);
      same("the identity of " + alone.name, stopped.identity, alone.identity);
      alone.must("table", PRICES);
      int offset = stopped == reader ? 100 : 0;
      alone.must("read " + offset + " " + (OLD_MESSAGES - 1), OLD_MESSAGES - 1);
      alone.stop();
    }
    System.out.println(serving.name + " has served a replay, a table and a reader of "
        + reading.name + "; this build continues on both folders");
  }

  /** The only replica is behind a hub, and can't be dialled. No memory has its first messages. */
  private void farReplica(Version serving, Version relaying, Version reading) throws Exception {
    String row = serving.name + "-" + relaying.name + "-" + reading.name;
    String small = "gossip.journal=1MiB";
    String stores = "gossip.folder=" + folder.resolve("messages-" + row);
    Member replica = start("replica-" + row, serving, small, stores, "peers.inbound=0");
    replica.must("price " + PRICES, PRICES);
    replica.must("table", PRICES);
    replica.must("write " + OLD_MESSAGES, OLD_MESSAGES);
    Member hub = start("hub-" + row, relaying, small);
    replica.must("dial " + hub.address, hub.identity);
    Member reader = start("reader-" + row, reading, small, "peers.inbound=0");
    reader.must("dial " + hub.address, hub.identity);
    if (reading.name.equals("second")) {
      // It waits 1.2 s for offers, and misses one that is queued behind the hub's backlog.
      replica.must("publish " + MESSAGES, MESSAGES);
      reader.hears(replica);
    }
    reader.must("replay " + OLD_MESSAGES, OLD_MESSAGES);
    reader.must("table", PRICES);
    System.out.println(serving.name + " has served a replay and a table through " + relaying.name
        + " to " + reading.name);
    for (Member member : List.of(reader, hub, replica)) {
      member.stop();
    }
  }

  /** Jobs, requests and a stream between two nodes that can't be dialled. */
  private void relay(Version calling, Version relaying, Version working) throws Exception {
    String row = calling.name + "-" + relaying.name + "-" + working.name;
    Member relay = start("relay-" + row, relaying);
    Member worker = start("worker-" + row, working, "peers.inbound=0");
    worker.must("work", true);
    worker.must("dial " + relay.address, relay.identity);
    Member caller = start("caller-" + row, calling, "peers.inbound=0");
    caller.must("dial " + relay.address, relay.identity);
    caller.must("jobs " + REQUESTS, REQUESTS);
    caller.must("ask " + worker.identity + " 5", 5);
    caller.must("stream " + worker.identity + " " + PIECES, PIECES * 16 * 1024);
    caller.must("relay " + worker.identity, List.of(relay.identity));
    System.out.println(calling.name + " has sent jobs, requests and a stream through "
        + relaying.name + " to " + working.name);
    for (Member member : List.of(caller, worker, relay)) {
      member.stop();
    }
  }

  /**
   * An edge node has one peer: a released author, which sends it every topic, or a hub of this build
   * in front of that author. The first release has no folder, and serves no replay or table.
   */
  private void edge(Version released, Version built, boolean hasHub) throws Exception {
    String row = released.name + (hasHub ? "-hub" : "");
    boolean stores = released.name.equals("second");
    Member author =
        stores ? startWithFolder("author-" + row, released) : start("author-" + row, released);
    Member peer = hasHub ? startWithFolder("edge-hub-" + row, built) : author;
    if (hasHub) {
      author.must("dial " + peer.address, peer.identity);
    }
    author.must("unwanted " + UNWANTED_MESSAGES, UNWANTED_MESSAGES);
    author.must("price " + PRICES, PRICES);
    author.must("write " + OLD_MESSAGES, OLD_MESSAGES);

    String name = "edge-" + row;
    String messages = "gossip.folder=" + folder.resolve(name).resolve("messages");
    Member edge = start(name, built, "gossip.carry=wanted", messages, "peers.inbound=0");
    edge.must("dial " + peer.address, peer.identity);
    // A released author pauses for 2 s whenever half of its cache has gone to no peer.
    int live = stores && !hasHub ? UNWANTED_MESSAGES / 10 : UNWANTED_MESSAGES;
    author.must("unwanted " + live, live);
    author.must("publish " + MESSAGES, MESSAGES);
    edge.hears(author);
    edge.must("publish " + MESSAGES, MESSAGES);
    author.hears(edge);
    if (stores || hasHub) {
      edge.must("replay " + OLD_MESSAGES, OLD_MESSAGES);
      edge.must("table", PRICES);
    }
    for (Member member : hasHub ? List.of(edge, author, peer) : List.of(edge, author)) {
      member.stop();
    }
    same("unwanted messages in the folder of " + name, false, storesUnwanted(edge));
    same("unwanted messages in the folder of " + peer.name, stores || hasHub, storesUnwanted(peer));
    System.out.println("an edge node has exchanged its topics with " + released.name
        + (hasHub ? " through a hub" : "") + ", and has stored no other");
  }

  boolean storesUnwanted(Member member) throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve(member.name))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(Neighbour.UNWANTED)) {
          return true;
        }
      }
    }
    return false;
  }

  private Member startWithFolder(String name, Version version) throws IOException {
    Path messages = folder.resolve(name).resolve("messages");
    return start(name, version, "gossip.journal=1MiB", "gossip.folder=" + messages);
  }

  /**
   * A newcomer whose only peer is a released node replays what nobody has in memory any more, from a
   * new node further away that keeps it on disk.
   */
  private void history(Version released, Version built) throws Exception {
    String small = "gossip.journal=1MiB";
    Member keeper = start("keeper", built, small, "gossip.folder=" + folder.resolve("messages"));
    Member other = start("other", built, small);
    Member old = start("released", released, small);
    keeper.must("dial " + other.address, other.identity);
    keeper.must("dial " + old.address, old.identity);
    keeper.must("price " + PRICES, PRICES);
    keeper.must("latest", PRICES);
    keeper.must("write " + OLD_MESSAGES, OLD_MESSAGES);
    Member newcomer = start("newcomer", built, small);
    newcomer.must("dial " + old.address, old.identity);
    newcomer.must("replay " + OLD_MESSAGES, OLD_MESSAGES);
    newcomer.must("latest", PRICES);
    System.out.println("a newcomer beside a released node has " + OLD_MESSAGES
        + " old messages and " + PRICES + " current prices from a node further away");
    for (Member member : List.of(newcomer, old, other, keeper)) {
      member.stop();
    }
  }

  /** All at a time, as in a network. */
  private void talk(List<Member> members) throws Exception {
    runAll(
        members.stream().<Scenario>map(one -> () -> talk(one, members)).toList(), members.size());
    for (Member member : members) {
      for (Member author : members) {
        member.hears(author);
      }
      System.out.println(member.name + " has heard " + MESSAGES + " messages of each of "
          + members.size() + " nodes, had " + REQUESTS + " requests and "
          + PIECES * 16 / 1024 + " MiB of a stream answered by each other one");
    }
  }

  private static void talk(Member member, List<Member> members) throws IOException {
    member.must("publish " + MESSAGES, MESSAGES);
    for (Member other : members) {
      if (other != member) {
        member.must("ask " + other.identity + " " + REQUESTS, REQUESTS);
        member.must("stream " + other.identity + " " + PIECES, PIECES * 16 * 1024);
      }
    }
  }

  Member start(String name, Version version, String... keys) throws IOException {
    Path home = Files.createDirectories(folder.resolve(name));
    List<String> words = new ArrayList<>(List.of(version.main, home.toString()));
    words.addAll(List.of(keys));
    return new Member(name, hosts.acquire(version.classPath), String.join("\t", words));
  }

  static void same(String what, Object right, Object there) {
    if (!String.valueOf(right).equals(String.valueOf(there))) {
      throw new IllegalStateException(what + ": " + there + " instead of " + right);
    }
  }

  static void awaitThat(String what, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (!condition.call()) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("timed out, waiting until " + what);
      }
      Thread.sleep(50);
    }
  }

  /** One node, as its process tells of it. */
  static final class Member {
    final String name;
    final String identity;
    final String address;
    private final HostPool.Host host;
    private final int logStart;

    Member(String name, HostPool.Host host, String application) throws IOException {
      this.name = name;
      this.host = host;
      this.logStart = host.log().length();
      String[] up = answer(application, "up").split(" ");
      this.identity = up[0];
      this.address = up[1];
    }

    /** Gives an order, of which this must come. */
    void must(String order, Object right) throws IOException {
      same(name + ", " + order, right, ask(order));
    }

    String ask(String order) throws IOException {
      return answer(order, "done");
    }

    /** Waits until it has heard all that this one has published. */
    void hears(Member author) throws Exception {
      hears(author, MESSAGES);
    }

    void hears(Member author, int count) throws Exception {
      same(name + ", messages of " + author.name, count, poll("heard " + author.identity, count));
    }

    /** Repeats an order until this comes of it. */
    void awaits(String order, Object right) throws Exception {
      same(name + ", " + order, right, poll(order, right));
    }

    private String poll(String order, Object right) throws Exception {
      long end = System.nanoTime() + PATIENCE_NANOS;
      String answer = ask(order);
      while (!answer.equals(right.toString()) && System.nanoTime() - end < 0) {
        Thread.sleep(50);
        answer = ask(order);
      }
      return answer;
    }

    /** What this node has logged so far. */
    String log() throws IOException {
      return host.log().substring(logStart);
    }

    void stop() throws IOException {
      must(NodeHost.STOP, NodeHost.STOP);
      host.release();
    }

    private String answer(String order, String beginning) throws IOException {
      String line = host.exchange(order);
      if (!line.startsWith(beginning + " ")) {
        throw new IllegalStateException(name + " " + line);
      }
      return line.substring(beginning.length() + 1);
    }
  }
}
