package io.fencewire.attack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.fencewire.storm.Patience;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The node that is attacked: the program as an operator starts it, in a JVM of its own. */
final class Node implements AutoCloseable {
  private static final Pattern LISTENS =
      Pattern.compile("listens at (.+):(\\d+) (over TLS )?.*as (\\w{64})");
  private static final Pattern ADMIN = Pattern.compile("admin port of .* at 127.0.0.1:(\\d+)");
  private static final Pattern ALARMING =
      Pattern.compile(" LEAK: | ERROR |SEVERE|OutOfMemoryError|Exception in thread|Unhandled");
  private static final int START_SECONDS = 60;

  /** The name of its admin token, if it has one, beside its log. */
  static final String TOKEN_FILE = "token";

  private final Process process;
  private final Path log;
  private final ConcurrentLinkedQueue<String> alarms = new ConcurrentLinkedQueue<>();
  private final LinkedBlockingQueue<Matcher> told = new LinkedBlockingQueue<>();
  private final HttpClient http =
      HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(20)).build();
  private final Matcher listens;
  private final int admin;

  private Node(Process process, Path log) {
    this.process = process;
    this.log = log;
    Thread reader = new Thread(this::read, "output of the node");
    reader.setDaemon(true);
    reader.start();
    this.listens = awaitTold();
    this.admin = Integer.parseInt(awaitTold().group(1));
  }

  /**
   * Starts one.
   *
   * @param folder where it keeps its key and its log
   * @param jvm options of the JVM
   * @param settings keys of the configuration and their values, as in {@code peers.inbound=50}
   */
  static Node start(Path folder, List<String> jvm, List<String> settings) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    // Else three collections of four leave some garbage, and count it as in use.
    command.add("-XX:MarkSweepAlwaysCompactCount=1");
    // Else soft references from the start expire during a row, and that hides a leak.
    command.add("-XX:SoftRefLRUPolicyMSPerMB=0");
    command.addAll(jvm);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add("io.fencewire.cli.Main");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    List<String> all = new ArrayList<>(List.of(
        "key=" + folder.resolve("key"),
        "peers.addressBook=",
        "peers.outbound=0",
        "listen.port=0",
        "admin.enabled=true",
        "admin.port=0"));
    all.addAll(settings);
    for (String setting : all) {
      String[] parts = setting.split("=", 2);
      builder.environment().put(variable(parts[0]), parts[1]);
    }
    return new Node(builder.start(), folder.resolve("log"));
  }

  String host() {
    return listens.group(1);
  }

  int port() {
    return Integer.parseInt(listens.group(2));
  }

  /** Its identity. */
  String id() {
    return listens.group(4);
  }

  boolean isPlain() {
    return listens.group(3) == null;
  }

  int admin() {
    return admin;
  }

  long pid() {
    return process.pid();
  }

  /** A number of its metrics; 0 if there is none. */
  long metric(String name) {
    return metric(name, "");
  }

  /** The same of the lines with this label alone. */
  long metric(String name, String label) {
    double sum = 0;
    for (String line : get("/metrics").body().split("\n")) {
      if (line.startsWith(name + "{") && line.contains(label)) {
        sum += Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
      }
    }
    return Math.round(sum);
  }

  /** Asks its admin port. */
  HttpResponse<String> get(String path) {
    return ask(request(path).GET());
  }

  /** Has its admin port do something. */
  HttpResponse<String> post(String path, String json) {
    return ask(request(path)
        .header("Content-Type", "application/json")
        .POST(BodyPublishers.ofString(json)));
  }

  /** Has it call somebody. */
  HttpResponse<String> dial(String address) {
    return post("/api/v1/peers/connect", "{\"address\": \"" + address + "\"}");
  }

  /** Has it end one connection; the status is 200 if it did. */
  int disconnect(String token) {
    return post("/api/v1/peers/disconnect", "{\"token\": \"" + token + "\"}").statusCode();
  }

  /** Each value of a field in what it says of its connections. */
  List<String> peers(String field) {
    return Pattern.compile("\"" + field + "\":\"([^\"]*)\"")
        .matcher(get("/api/v1/peers").body())
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  /** The token of the connection to this peer, once it is LIVE. */
  String tokenOf(Key peer) {
    Pattern live = Pattern.compile("\"token\":\"([^\"]*)\".*\"state\":\"live\"");
    AtomicReference<String> token = new AtomicReference<>("");
    Patience.until(
        () -> {
          Matcher found = live.matcher(get("/api/v1/peers/" + peer.text()).body());
          return found.find() && !token.getAndSet(found.group(1)).equals(found.group(1));
        },
        () -> "it is not connected to " + peer.text());
    return token.get();
  }

  /** Open files, sockets included. */
  int files() {
    return entries("fd");
  }

  /** The names of its threads, except those of pools that grow up to a limit. */
  List<String> threads() throws IOException {
    List<String> names = new ArrayList<>();
    try (Stream<Path> tasks = Files.list(Path.of("/proc/" + pid() + "/task"))) {
      for (Path task : tasks.toList()) {
        try {
          names.add(Files.readString(task.resolve("comm")).strip());
        } catch (NoSuchFileException ended) {
          // it has ended since the listing
        }
      }
    }
    names.removeIf(name -> name.matches("vert\\.x-(worker|internal).*|C[12] Compiler.*"));
    return names;
  }

  /** Processor time since its start. */
  Duration cpu() {
    return process.info().totalCpuDuration().orElseThrow();
  }

  /** Bytes of the heap that are in use, garbage apart. */
  long heap() throws IOException {
    Process jcmd = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
            Long.toString(pid()),
            "GC.class_histogram")
        .redirectErrorStream(true)
        .start();
    String text = new String(jcmd.getInputStream().readAllBytes(), UTF_8);
    Matcher total = Pattern.compile("Total +\\d+ +(\\d+)").matcher(text);
    if (!total.find()) {
      throw new AssertionError("jcmd says " + text);
    }
    return Long.parseLong(total.group(1));
  }

  /** Changes how many files it may have open. */
  void allowFiles(int count) throws IOException {
    run("prlimit", "--pid", Long.toString(pid()), "--nofile=" + count + ":" + count);
  }

  /** From now on all its threads share the first processor. */
  void allowOneProcessor() throws IOException {
    run("taskset", "--all-tasks", "--cpu-list", "--pid", "0", Long.toString(pid()));
  }

  /** Runs a command, and fails unless it exits with 0. */
  static void run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    int code = process.onExit().join().exitValue();
    if (code != 0) {
      throw new AssertionError(command[0] + " ended with " + code + ": " + said);
    }
  }

  /** Lines of its log that no attack may cause. */
  List<String> alarms() {
    return List.copyOf(alarms);
  }

  boolean isAlive() {
    return process.isAlive();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  /** {@code peers.inbound} is FENCEWIRE_PEERS_INBOUND, as docs/reference/configuration.md has it. */
  private static String variable(String key) {
    String words = key.replaceAll("([a-z])([A-Z])", "$1_$2").replace('.', '_');
    return "FENCEWIRE_" + words.toUpperCase(Locale.ROOT);
  }

  private int entries(String folder) {
    String[] names = new File("/proc/" + pid() + "/" + folder).list();
    return Objects.requireNonNull(names, "the node has ended, or there is no /proc").length;
  }

  private HttpRequest.Builder request(String path) {
    HttpRequest.Builder request = HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + admin + path))
        .timeout(Duration.ofSeconds(40));
    try {
      Path token = log.resolveSibling(TOKEN_FILE);
      return Files.exists(token)
          ? request.header("Authorization", "Bearer " + Files.readString(token).strip())
          : request;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private HttpResponse<String> ask(HttpRequest.Builder request) {
    try {
      return http.send(request.build(), BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException("the admin port does not answer", e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private Matcher awaitTold() {
    try {
      Matcher line = told.poll(START_SECONDS, TimeUnit.SECONDS);
      if (line == null) {
        throw new AssertionError("the node has not started: " + alarms);
      }
      return line;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void read() {
    try (BufferedReader lines = process.inputReader(UTF_8);
        BufferedWriter kept = Files.newBufferedWriter(log, CREATE, APPEND)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        kept.write(line + "\n");
        kept.flush();
        heard(line);
      }
    } catch (IOException killed) {
      // as every row ends
    }
  }

  private void heard(String line) {
    for (Pattern pattern : List.of(LISTENS, ADMIN)) {
      Matcher matcher = pattern.matcher(line);
      if (matcher.find()) {
        told.add(matcher);
      }
    }
    if (ALARMING.matcher(line).find()) {
      alarms.add(line);
    }
  }
}
