package io.fencewire;

import static io.fencewire.Ear.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fencewire.api.Message;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node where all is wrong at once that is wrong on ordinary machines: nobody reads its log, its
 * home can only be read, and its environment has nothing but a Turkish locale, where the small
 * letter of I is none that English has.
 */
@Tag("process")
@Timeout(300)
class UnkindMachineTest {
  private static final int TERMINATED = 128 + 15;

  /** A pipe that is full before the program starts, and a home that root can't write to either. */
  private static final String UNKIND = """
      mkfifo log && exec 9<>log 8>log
      dd if=/dev/zero of=log bs=4096 oflag=nonblock 2>&-
      chmod a-w .
      if [ "$(id -u)" = 0 ]; then
        mount --bind "$HOME" "$HOME" && mount -o remount,bind,ro "$HOME" && cd "$HOME" || exit
      fi
      ! touch new 2>&- || exit
      exec "$@" 2>&8
      """;

  @TempDir
  private Path home;

  @Test
  void aNodeHasPeersAndItsMessagesArriveWhereAllIsWrongAtOnce() throws Exception {
    assumeTrue(
        !isRoot() || new ProcessBuilder("unshare", "-m", "true").start().waitFor() == 0,
        "root needs a place of its own for what is mounted");
    KeyFile.loadOrCreate(
        home.resolve("fencewire.key"), Ed25519Identity.KEY_FORM, new SecureRandom());
    Vertx vertx = Vertx.vertx();
    Node peer = await(Fencewire.start(vertx));
    Promise<Message<Buffer>> heard = Promise.promise();
    peer.network().subscribe("names").handler(heard::tryComplete);

    Process process = start(peer.address());
    try (BufferedReader printed = process.inputReader(UTF_8)) {
      Message<Buffer> message = heard.future().await(2, TimeUnit.MINUTES);
      assertThat(message.body().toString()).startsWith("ILIK ");
      peer.network().publish("names", Buffer.buffer("from its peer"));
      assertThat(printed.lines().anyMatch("item from its peer"::equals)).isTrue();
      process.toHandle().destroy();
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).isEqualTo(TERMINATED);
    } finally {
      process.destroyForcibly();
      await(vertx.close());
    }
  }

  private Process start(String bootstrap) throws IOException {
    JsonObject conf = new JsonObject()
        .put("node", "ILIK")
        .put("listen", new JsonObject().put("port", 0))
        .put("peers", new JsonObject().put("bootstrap", new JsonArray().add(bootstrap)));
    List<String> command = new ArrayList<>();
    if (isRoot()) {
      command.addAll(List.of("unshare", "-m"));
    }
    command.addAll(List.of("env", "-i", "LANG=tr_TR.UTF-8", "HOME=" + home));
    command.addAll(List.of("PATH=" + System.getenv("PATH"), "sh", "-c", UNKIND, "sh"));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Where that locale is not installed, the JVM would fall back to English.
    command.addAll(List.of("-Duser.language=tr", "-Duser.country=TR", "-Dfencewire.log=TRACE"));
    command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of("io.fencewire.cli.Main", ReportingNode.class.getName()));
    command.addAll(List.of("-conf", conf.encode()));
    return new ProcessBuilder(command)
        .directory(home.toFile())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }
}
