package io.fencewire.bench;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.fencewire.NodeVerticle;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStream;
import io.fencewire.peer.PeerId;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.SelfSignedCertificate;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.io.BufferedReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Times a stream from one JVM to another over TLS, beside a plain TLS socket of Vert.x, in turns.
 * Each JVM has 128 MiB. The receiver says how many bytes it has had, and their SHA-256.
 */
@Command(name = "upload", mixinStandardHelpOptions = true)
public final class Upload implements Callable<Integer> {
  private static final int PIECE = 64 * 1024;
  private static final int TURN = 16;
  private static final long MEBI = 1024 * 1024;

  @Option(names = "--mebibytes", description = "How much (default: ${DEFAULT-VALUE})")
  private int mebibytes = 1024;

  @Option(names = "--rounds", description = "How often (default: ${DEFAULT-VALUE})")
  private int rounds = 3;

  @Option(names = "--receive", hidden = true)
  private String receive;

  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();

  // It closes its sockets when nobody holds it any more.
  private final NetClient client = vertx.createNetClient(
      new NetClientOptions().setSsl(true).setTrustAll(true).setHostnameVerificationAlgorithm(""));

  /** Runs it. */
  public static void main(String[] args) {
    ((Logger) LoggerFactory.getLogger("io.fencewire")).setLevel(Level.OFF);
    System.exit(new CommandLine(new Upload()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    if (receive != null) {
      return receive();
    }
    List<Double> ratios = new ArrayList<>();
    for (int round = 0; round <= rounds; round++) {
      double raw = send("raw");
      double ours = send("fencewire");
      System.out.printf(
          Locale.ROOT,
          "%s: raw socket %.0f MiB/s, stream %.0f MiB/s: %.2f%n",
          round == 0 ? "warm-up" : "round " + round,
          raw,
          ours,
          ours / raw);
      if (round > 0) {
        ratios.add(ours / raw);
      }
    }
    System.out.printf(
        Locale.ROOT, "median %.2f%n", ratios.stream().sorted().toList().get(rounds / 2));
    return 0;
  }

  // The sender.

  private double send(String how) throws Exception {
    Process receiver = new ProcessBuilder(
            ProcessHandle.current().info().command().orElseThrow(),
            "-Xmx128m",
            "-cp",
            System.getProperty("java.class.path"),
            Upload.class.getName(),
            "--mebibytes",
            String.valueOf(mebibytes),
            "--receive",
            how)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
    try (BufferedReader said = receiver.inputReader()) {
      String address = said.readLine();
      WriteStream<Buffer> target = how.equals("raw") ? socket(address) : stream(address);
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      byte[] piece = new byte[PIECE];
      new Random(7).nextBytes(piece);
      Promise<Void> sent = Promise.promise();
      long begun = System.nanoTime();
      context.runOnContext(turn -> write(target, piece, mebibytes * MEBI / PIECE, digest, sent));
      await(sent.future());
      String received = said.readLine();
      double seconds = (System.nanoTime() - begun) / 1e9;
      String expected = HexFormat.of().formatHex(digest.digest());
      if (!expected.equals(received)) {
        throw new IllegalStateException("sent " + expected + ", received " + received);
      }
      System.out.printf("  %s: heap here %d MiB, there %s%n", how, heap(), said.readLine());
      return mebibytes / seconds;
    } finally {
      receiver.destroy();
    }
  }

  private void write(
      WriteStream<Buffer> to, byte[] piece, long left, MessageDigest digest, Promise<Void> sent) {
    long more = left;
    for (int i = 0; i < TURN && more > 0 && !to.writeQueueFull(); i++) {
      digest.update(piece);
      to.write(Buffer.buffer(piece));
      more--;
    }
    long rest = more;
    if (rest == 0) {
      to.end().onComplete(sent);
    } else if (!to.writeQueueFull()) {
      context.runOnContext(turn -> write(to, piece, rest, digest, sent));
    } else {
      to.drainHandler(drained -> {
        to.drainHandler(null);
        write(to, piece, rest, digest, sent);
      });
    }
  }

  private WriteStream<Buffer> socket(String address) throws Exception {
    return here(() -> client.connect(Integer.parseInt(address), "127.0.0.1"));
  }

  private PeerStream stream(String address) throws Exception {
    String name = "sender" + System.nanoTime();
    await(vertx.deployVerticle(new NodeVerticle(), config(name, address)));
    PeerNetwork network = PeerNetwork.of(vertx, name);
    await(network.connect(address));
    PeerId peer = await(network.peers()).get(0).connection().peer();
    return here(() -> network.openStream(peer, "files"));
  }

  /** On the context that writes later. */
  private <T> T here(Supplier<Future<T>> opening) throws Exception {
    Promise<T> opened = Promise.promise();
    context.runOnContext(turn -> opening.get().onComplete(opened));
    return await(opened.future());
  }

  // The receiver.

  @SuppressWarnings("removal") // of SelfSignedCertificate: nobody else makes one in a line
  private int receive() throws Exception {
    if (receive.equals("raw")) {
      SelfSignedCertificate certificate = SelfSignedCertificate.create();
      NetServerOptions options =
          new NetServerOptions().setSsl(true).setKeyCertOptions(certificate.keyCertOptions());
      System.out.println(
          await(vertx.createNetServer(options).connectHandler(this::count).listen(0, "127.0.0.1"))
              .actualPort());
    } else {
      NodeVerticle node = new NodeVerticle();
      await(vertx.deployVerticle(node, config("receiver", null)));
      await(PeerNetwork.of(vertx, "receiver").onStream("files", stream -> {
        count(stream);
        stream.resume();
      }));
      System.out.println(node.listening());
    }
    Thread.currentThread().join();
    return 0;
  }

  private void count(ReadStream<Buffer> stream) {
    long[] bytes = {0};
    MessageDigest digest;
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (java.security.NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
    stream.exceptionHandler(problem -> {}); // the sender closes when it has the answer
    stream.handler(piece -> {
      bytes[0] += piece.length();
      digest.update(piece.getBytes());
      if (bytes[0] == mebibytes * MEBI) {
        System.out.println(HexFormat.of().formatHex(digest.digest()));
        System.out.println(heap() + " MiB");
      }
    });
  }

  private static DeploymentOptions config(String name, String peer) throws Exception {
    Path key = Files.createTempFile("upload", ".key");
    Files.delete(key); // the node makes its own
    key.toFile().deleteOnExit();
    Path.of(key + ".lock").toFile().deleteOnExit();
    return new DeploymentOptions()
        .setConfig(new JsonObject()
            .put("node", name)
            .put("key", key.toString())
            .put(
                "listen",
                new JsonObject().put("host", "127.0.0.1").put("port", 0).put("transport", "tls"))
            .put(
                "peers",
                new JsonObject()
                    .put("addressBook", "")
                    .put("bootstrap", peer == null ? new JsonArray() : new JsonArray().add(peer))));
  }

  private static long heap() {
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(5, TimeUnit.MINUTES);
  }
}
