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
 * Nodes of the release and of this build, each a process of its own. Exit code 0 if nothing is
 * lost, 1 with the reason otherwise.
 */
public final class Network {
  private static final int MESSAGES = 500;
  private static final int REQUESTS = 50;
  private static final int PIECES = 64;
  private static final int OLD_MESSAGES = 5_000;
  private static final int PRICES = 500;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  private static final String MEMBER = "released.MemberNeighbour";
  private static final String PRESET = "released.PresetNeighbour";

  /** How many scenarios overlap. They mostly wait. */
  private static final int LANES = 3;

  /** A jar, and the application that runs on it. */
  record Version(String name, String classPath, String main) {
    Version running(String application) {
      return new Version(name, classPath, application);
    }
  }

  /** Steps that throw if something is lost. */
  private interface Scenario {
    void run() throws Exception;
  }

  private final HostPool hosts;
  private final Path folder;

  private Network(Path folder) {
    this.folder = folder;
    this.hosts = new HostPool(folder);
  }

  /** Takes the version and the jar of the release, those of this build, the applications' classes, a directory and the part. */
  public static void main(String[] args) throws Exception {
    Network network = new Network(Path.of(args[5]));
    Version released = new Version(args[0], args[1] + ":" + args[4], "released.Neighbour");
    Version built = new Version(args[2], args[3] + ":" + args[4], "released.Neighbour");
    int status = 0;
    try {
      runAll(
          args[6].equals("upgrade")
              ? List.of(new FleetUpgrade(
                  network, network.folder, released.running(PRESET), built.running(PRESET))::run)
              : network.mixedScenarios(released, built),
          LANES);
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

  /** The longest come first. */
  private List<Scenario> mixedScenarios(Version released, Version built) {
    Version releasedMember = released.running(MEMBER);
    Version builtMember = built.running(MEMBER);
    return List.of(
        new PresetShop(this, folder, released.running(PRESET), built.running(PRESET))::run,
        new EnrolmentShop(this, folder, released.running(PRESET), built.running(PRESET))::run,
        new GatewayShop(this, folder, releasedMember, builtMember)::run,
        () -> new PrivateShop(this, folder, releasedMember, builtMember).run(builtMember),
        () -> new PrivateShop(this, folder, builtMember, releasedMember).run(builtMember),
        () -> talk(released, built),
        () -> storage(released, built, built),
        () -> storage(built, released, built),
        () -> farReplica(released, built, released),
        () -> farReplica(built, released, built),
        () -> relay(built, released, released),
        () -> relay(released, built, built));
  }

  /** Messages, requests and streams in both directions. Each version dials the other. */
  private void talk(Version released, Version built) throws Exception {
    List<Member> members =
        List.of(start("talk-1", released), start("talk-2", built), start("talk-3", released));
    for (int i = 0; i < members.size(); i++) {
      Member next = members.get((i + 1) % members.size());
      members.get(i).must("dial " + next.address, next.identity);
    }
    runAll(
        members.stream().<Scenario>map(one -> () -> talk(one, members)).toList(), members.size());
    for (Member member : members) {
      for (Member author : members) {
        member.hears(author);
      }
    }
    for (Member member : members) {
      member.stop();
    }
    System.out.println(
        released.name + " and " + built.name + " have exchanged messages, requests and streams");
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
    String small = "cache.maxBytes=1MiB";
    String stores = "storage.directory=" + folder.resolve("messages-" + row);
    Member replica = start("far-replica-" + row, serving, small, stores, "peers.inbound=0");
    replica.must("price " + PRICES, PRICES);
    replica.must("table", PRICES);
    replica.must("write " + OLD_MESSAGES, OLD_MESSAGES);
    Member hub = start("far-hub-" + row, relaying, small);
    replica.must("dial " + hub.address, hub.identity);
    Member reader = start("far-reader-" + row, reading, small, "peers.inbound=0");
    reader.must("dial " + hub.address, hub.identity);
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
    return start(name, version, "cache.maxBytes=1MiB", "storage.directory=" + messages);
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

    Member(String name, HostPool.Host host, String application) throws IOException {
      this.name = name;
      this.host = host;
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
      same(
          name + ", messages of " + author.name,
          MESSAGES,
          poll("heard " + author.identity, MESSAGES));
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
