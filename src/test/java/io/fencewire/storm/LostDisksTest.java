package io.fencewire.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A publisher asks for two copies. It and both replicas are killed at once, and only one folder is
 * left. {@code -Dstorm.disks=N} sets the rounds, {@code -Dstorm.seed=N} repeats a run.
 */
@Tag("storm")
class LostDisksTest {
  private static final int ROUNDS = Integer.getInteger("storm.disks", 20);
  private static final long SEED = Long.getLong("storm.seed", new Random().nextLong());

  @TempDir
  private Path root;

  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void killAll() throws InterruptedException {
    processes.forEach(process -> process.toHandle().destroyForcibly());
    for (Process process : processes) {
      process.waitFor();
    }
    processes.clear();
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void noAcknowledgedMessageIsLost() throws IOException, InterruptedException {
    Random random = new Random(SEED);
    long total = 0;
    for (int round = 0; round < ROUNDS; round++) {
      List<Path> folders = List.of(root.resolve(round + "a"), root.resolve(round + "b"));
      BufferedReader first = launch(folders.get(0).toString());
      BufferedReader second = launch(folders.get(1).toString());
      BufferedReader publisher =
          launch(root.resolve(round + "p").toString(), first.readLine(), second.readLine());
      Set<String> missing = ConcurrentHashMap.newKeySet();
      for (int left = 1 + random.nextInt(3_000); left > 0; left--) {
        missing.add(Objects.requireNonNull(publisher.readLine(), "the publisher has ended"));
      }
      killAll();
      publisher.lines().forEach(missing::add);
      total += missing.size();
      replay(folders.get(random.nextInt(2)), missing);
      assertThat(missing).as("lost in round %d of seed %d", round, SEED).isEmpty();
    }
    System.out.println(total + " acknowledged messages survived in " + ROUNDS + " rounds");
  }

  private BufferedReader launch(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-Xmx200m",
        "-cp",
        System.getProperty("java.class.path"),
        Program.class.getName()));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).redirectError(Redirect.DISCARD).start();
    processes.add(process);
    return process.inputReader(StandardCharsets.UTF_8);
  }

  private static void replay(Path folder, Set<String> missing) {
    Vertx vertx = Vertx.vertx();
    try {
      PeerNetwork network = start(vertx, folder.toString()).network();
      Future.<Void>future(done -> network
              .replay("orders")
              .caughtUpHandler(done::complete)
              .handler(message -> missing.remove(message.id().toString())))
          .await();
    } finally {
      vertx.close().await();
    }
  }

  private static Node start(Vertx vertx, String folder) {
    return Fencewire.start(
            vertx,
            new FencewireOptions().set("storage.directory", folder).set("server.handshake", "30s"))
        .await();
  }

  /** {@code FOLDER} is a replica and prints its address. With addresses, it prints acknowledged ids. */
  static final class Program {
    private Program() {}

    public static void main(String[] args) {
      PrintStream out = System.out;
      System.setOut(System.err); // the log
      Node node = start(Vertx.vertx(), args[0]);
      if (args.length == 1) {
        node.network().subscribe("orders").handler(message -> {});
        out.println(node.address());
        return;
      }
      node.network().connect(args[1]).await();
      node.network().connect(args[2]).await();
      for (int caller = 0; caller < 16; caller++) {
        publish(node.network(), out);
      }
    }

    private static void publish(PeerNetwork network, PrintStream out) {
      network
          .publish("orders", Buffer.buffer(new byte[500]), new PublishOptions().setCopies(2))
          .onSuccess(id -> {
            out.writeBytes(
                (id + "\n").getBytes(StandardCharsets.UTF_8)); // a kill can't tear one write
            out.flush();
            publish(network, out);
          })
          .onFailure(problem -> Runtime.getRuntime().halt(1));
    }
  }
}
