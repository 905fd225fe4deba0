package io.fencewire.matrix;

import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.protocol.identity.SigningIdentity;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One node in three JVMs or more: {@code whole} has every role, {@code server} nothing but sockets,
 * and {@code roles} has no sockets. Further ones only gossip, and nothing is done to them.
 */
final class Cluster implements AutoCloseable {
  static final int WHOLE = 0;
  static final int SERVER = 1;
  static final int ROLES = 2;
  static final int SIZE = 3;
  static final String NODE = "matrix";

  private static final List<String> NAMES = List.of("whole", "server", "roles");
  private static final int INBOUND = 60;

  private final Network network;
  private final Path folder;
  private final Journal journal;
  private final SigningIdentity identity;
  private final Path hazelcast;
  private final List<String> bootstrap = new ArrayList<>();
  private final Member[] members;
  private final int[] starts;

  Cluster(Network network, Path folder, Journal journal) throws IOException {
    this.network = network;
    this.members = new Member[network.jvms()];
    this.starts = new int[network.jvms()];
    this.folder = folder;
    this.journal = journal;
    this.identity = KeyFile.loadOrCreate(
        folder.resolve("node.key"), Ed25519Identity.KEY_FORM, new SecureRandom());
    this.hazelcast = Files.writeString(folder.resolve("cluster.xml"), hazelcast());
  }

  /** What it proves to its peers. */
  SigningIdentity identity() {
    return identity;
  }

  /** Hazelcast's configuration. */
  Path hazelcastFile() {
    return hazelcast;
  }

  /** The node begins with these peers. */
  void beginsWith(List<ListenAddress> addresses) {
    addresses.forEach(address -> bootstrap.add(address.toString()));
  }

  /** Where a server of the node listens. */
  ListenAddress listening(int jvm) {
    return new ListenAddress(network.peerHost(jvm), network.peerPort(jvm));
  }

  /** Starts a JVM; it is not ready yet. */
  void start(int jvm) throws IOException {
    String incarnation = name(jvm) + "#" + ++starts[jvm];
    start(jvm, name(jvm), MatrixNode.class, conf(jvm), line -> journal.told(incarnation, line));
  }

  /** Starts a JVM with any main verticle, and gives the listener what that reports. */
  void start(int jvm, String name, Class<?> verticle, JsonObject conf, Consumer<String> told)
      throws IOException {
    List<String> arguments =
        Member.program(List.of("-Dvertx.hazelcast.config=" + hazelcast), verticle);
    arguments.addAll(List.of("-conf", conf.encode()));
    arguments.addAll(List.of("-cluster", "-cluster-host", network.busHost(jvm)));
    members[jvm] =
        Member.start(network.prefix(jvm), arguments, folder.resolve(name + ".log"), told);
  }

  /** One start of a JVM. */
  Member member(int jvm) {
    return members[jvm];
  }

  /** The present start of a JVM, by the name under which it reports. */
  String incarnation(int jvm) {
    return name(jvm) + "#" + starts[jvm];
  }

  /** Whether all JVMs that were started do their part. */
  boolean isWhole() {
    return Arrays.stream(members).filter(Objects::nonNull).allMatch(Member::isReady);
  }

  /** What a JVM is called. */
  static String name(int jvm) {
    return jvm < SIZE ? NAMES.get(jvm) : "gossip" + (jvm + 1);
  }

  @Override
  public void close() {
    for (Member member : members) {
      if (member != null) {
        member.kill();
      }
    }
  }

  private JsonObject conf(int jvm) {
    return new JsonObject()
        .put("node", NODE)
        .put("components", roles(jvm))
        .put("key", folder.resolve("node.key").toString())
        .put(
            "listen",
            new JsonObject()
                .put("host", network.peerHost(jvm))
                .put("port", jvm >= ROLES ? 0 : network.peerPort(jvm))
                .put("transport", "plain"))
        // Shorter than the interval of the messages, which would replace the pings that are
        // watched.
        .put("heartbeat", new JsonObject().put("interval", "400ms"))
        .put("server", new JsonObject().put("attempts", 10_000).put("maxHandshakes", 1_000))
        .put(
            "peers",
            new JsonObject()
                .put("rotationInterval", "1h")
                .put("outbound", INBOUND / 2)
                .put("inbound", INBOUND)
                .put("addressBook", "")
                .put("bootstrap", new JsonArray(bootstrap)));
  }

  private static JsonArray roles(int jvm) {
    return switch (jvm) {
      case WHOLE -> new JsonArray(List.of("server", "heartbeat", "gossip", "refresh"));
      case SERVER -> new JsonArray(List.of("server"));
      case ROLES -> new JsonArray(List.of("heartbeat", "gossip", "refresh"));
      default -> new JsonArray(List.of("gossip"));
    };
  }

  /**
   * The file that ships, with the hosts and ports of this network. The harness has an address
   * beside those of the file, so that as many as with a node alone lead nowhere.
   */
  private String hazelcast() throws IOException {
    String shipped = Files.readString(Path.of("cluster.xml"));
    int port = network.busPort();
    List<String> addresses = network.busMembers(shipped.split("<member>").length - 1);
    String members = addresses.stream()
        .map(member -> "<member>" + member + "</member>")
        .collect(Collectors.joining("\n"));
    String interfaces = IntStream.range(-1, network.jvms())
        .mapToObj(network::busHost)
        .distinct()
        .map(host -> "<interface>" + host + "</interface>")
        .collect(Collectors.joining("\n"));
    return shipped
        .replaceFirst("(?s)<member>.*</member>", members)
        .replace("<interface>127.0.0.1</interface>", interfaces)
        .replaceFirst("port-count=\"\\d+\">\\d+", "port-count=\"" + addresses.size() + "\">" + port)
        .replace(">fencewire</cluster-name>", ">matrix-" + port + "</cluster-name>");
  }
}
