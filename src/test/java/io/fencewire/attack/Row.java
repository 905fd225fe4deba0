package io.fencewire.attack;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One row of the table: an attack on a node that has just started, while a healthy peer pings it.
 * The row fails if the attack says so, if the healthy peer is hurt, or if the node logs an error.
 */
final class Row {
  /** With {@code -Dattack.full}, rows have the sizes that take longer than a minute. */
  private static final boolean FULL = System.getProperty("attack.full") != null;

  /** Each node leaves its log there. */
  private static final Path LOGS = Path.of("target", "attack");

  private static final double P99_MILLIS = 2_000;
  private static final long BEFORE_MILLIS = 1_000;

  private final String id;
  private final String what;
  private final AtomicInteger cases = new AtomicInteger();
  private final Queue<String> notes = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<Long> cuts = new ConcurrentLinkedQueue<>();
  private final List<String> jvm = new ArrayList<>();
  private final List<String> settings = new ArrayList<>();
  private @Nullable Node node;
  private @Nullable Healthy healthy;
  private double before = Double.NaN;
  private Key healthyKey = Key.draw();

  private Row(String id, String what) {
    this.id = id;
    this.what = what;
  }

  /** What is done to the node, and expected of it. */
  interface Attack {
    void on(Node node) throws Exception;
  }

  /** A row with this name, which says what is tried. */
  static Row of(String id, String what) {
    return new Row(id, what);
  }

  /** How often something is tried: usually, and with {@code -Dattack.full}. */
  static int size(int usual, int full) {
    return FULL ? full : usual;
  }

  /** The node has these settings, as in {@code peers.inbound=50}. */
  Row with(String... more) {
    settings.addAll(List.of(more));
    return this;
  }

  /** The node joins this private network, and so does the healthy peer. */
  Row in(Owner owner) {
    return in(owner.invitation(), owner.member(Key.draw(), owner.staff));
  }

  /** The same with this invitation of the node, and this key of the healthy peer. */
  Row in(String invitation, Key member) {
    try {
      Path folder = Files.createDirectories(LOGS.resolve(id));
      healthyKey = member;
      return with(
          "network.invitation=" + invitation,
          "network.folder=" + Files.createTempDirectory(folder, "network"),
          "admin.tokenFile=" + folder.resolve(Node.TOKEN_FILE));
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  /** The node's JVM has these options. */
  Row inJvm(String... options) {
    jvm.addAll(List.of(options));
    return this;
  }

  /** Carries it out, and puts what came of it into the table. */
  void attack(Attack attack) {
    String problem = "";
    try {
      start();
      pause(BEFORE_MILLIS);
      before = watching().p99();
      attack.on(attacked());
      watching().close();
    } catch (Exception | AssertionError e) {
      problem = sentence(e);
      e.printStackTrace(System.out);
    }
    end(problem);
  }

  /** Kills the node, and starts it again at the same port, with the same key. */
  Node restart() throws IOException {
    String port = "listen.port=" + attacked().port();
    watching().close();
    attacked().close();
    with(port);
    start();
    return attacked();
  }

  /** So many cases were tried. */
  void tried(int count) {
    cases.addAndGet(count);
  }

  /** Says something that ends the connection, and waits for that; it must not take longer. */
  void cut(Stranger stranger, byte[] said, long limitMillis) throws IOException {
    long start = System.nanoTime();
    try {
      stranger.write(said);
    } catch (SocketException | SSLException cutOff) {
      // before all of it was said
    }
    stranger.awaitEnd();
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    expect(millis <= limitMillis, "the end came after %d ms", millis);
    cuts.add(millis);
    tried(1);
  }

  /** Something to know beside whether it holds. */
  @SuppressWarnings("AnnotateFormatMethod") // the annotation is no dependency
  void note(String format, Object... values) {
    notes.add(String.format(Locale.ROOT, format, values));
  }

  /** Fails the row with this sentence unless it holds. */
  @SuppressWarnings("AnnotateFormatMethod") // the annotation is no dependency
  static void expect(boolean holds, String format, Object... values) {
    if (!holds) {
      throw new AssertionError(String.format(Locale.ROOT, format, values));
    }
  }

  /** Lets time pass, for what must not happen meanwhile or takes its time. */
  static void pause(long millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (System.nanoTime() - end < 0) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }

  /** So many bytes of which nobody knows what they are. */
  static byte[] noise(int length) {
    byte[] bytes = new byte[length];
    ThreadLocalRandom.current().nextBytes(bytes);
    return bytes;
  }

  /** The attacker's address with this number; each counts as a machine of its own. */
  static String address(int number) {
    return "127.1." + number / 250 + "." + (1 + number % 250);
  }

  private void start() throws IOException {
    node = Node.start(Files.createDirectories(LOGS.resolve(id)), jvm, settings);
    healthy = new Healthy(node, healthyKey, Healthy.HOME);
  }

  private Node attacked() {
    if (node == null) {
      throw new IllegalStateException("there is no node yet");
    }
    return node;
  }

  private Healthy watching() {
    if (healthy == null) {
      throw new IllegalStateException("there is no healthy peer yet");
    }
    return healthy;
  }

  private void end(String told) {
    String problem = told;
    if (!cuts.isEmpty()) {
      List<Long> sorted = cuts.stream().sorted().toList();
      long most = sorted.get(sorted.size() * 99 / 100);
      note("99 of 100 were cut off within %d ms", most);
    }
    double during = healthy == null ? Double.NaN : healthy.p99();
    if (node != null && healthy != null) {
      problem += complaint(during, healthy.complaint(), node);
    }
    if (node != null) {
      node.close();
    }
    Table.add(new Table.Line(id, what, cases.get(), problem, List.copyOf(notes), before, during));
    if (!problem.isEmpty()) {
      throw new AssertionError(id + ": " + problem);
    }
  }

  private static String complaint(double during, String complaint, Node node) {
    StringBuilder all = new StringBuilder();
    if (!complaint.isEmpty()) {
      all.append("; ").append(complaint);
    }
    if (during > P99_MILLIS) {
      all.append("; the healthy peer waited too long");
    }
    if (!node.isAlive()) {
      all.append("; the node has ended");
    }
    if (!node.alarms().isEmpty()) {
      all.append("; ").append(node.alarms().size()).append(" errors in the log, the first: ");
      all.append(node.alarms().get(0));
    }
    return all.toString();
  }

  private static String sentence(Throwable problem) {
    String message = problem.getMessage();
    boolean told = problem instanceof AssertionError && message != null;
    return (told ? message : problem.toString()).lines().findFirst().orElse("");
  }
}
