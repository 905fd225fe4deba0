package io.fencewire;

import static io.fencewire.MqttSiteFixture.firstNumbers;
import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.MosquittoProcess.Sensor;
import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The program as a gateway beside a real Mosquitto. It is killed while messages flow. */
@Tag("mosquitto")
@Timeout(600)
class MosquittoKillTest {
  private static final int MESSAGES = 100_000;
  private static final int KILLS = 10;

  private MqttSiteFixture site;
  private Path folder;
  private Process gateway;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    folder = directory;
    site = new MqttSiteFixture(folder);
    site.broker.startAsShipped();
    Files.writeString(
        folder.resolve("gateway.json"),
        site.gateway.set("storage.maxBytes", "2MiB").toJson().encode());
    gateway = run("run", "--conf", folder.resolve("gateway.json").toString());
    site.fleet.until("the gateway starts", () -> log().contains("identity") || !gateway.isAlive());
    assertThat(gateway.isAlive()).as(log()).isTrue();
    site.untilSubscribed(folder.resolve("oslo/messages/application/mqtt-fencewire.json"), 1);
  }

  @AfterEach
  void stop() {
    gateway.destroyForcibly().onExit().join();
    site.close();
  }

  private Process run(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(JavaCommand.withHeap("256m", List.of()));
    command.add("io.fencewire.cli.Main");
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
        .start();
  }

  private void killAndRestart() throws IOException {
    gateway.destroyForcibly().onExit().join();
    gateway = run("run", "--conf", folder.resolve("gateway.json").toString());
  }

  private String log() {
    try {
      return Files.readString(folder.resolve("log"));
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  @Test
  void allReadingsArriveInOrderThroughKillsAnOutageAndAFullOutbox() throws Exception {
    List<Message<Envelope<Buffer>>> readings = site.collect("readings/oslo");
    Sensor sensor = site.broker.connect();
    int step = MESSAGES / 2 / KILLS;
    for (int kill = 0; kill < KILLS - 1; kill++) {
      int first = kill * step;
      sensor.count("sensors/door/a", first, first + step);
      site.fleet.until("the gateway is at work", () -> readings.size() > first + 100);
      killAndRestart();
    }

    site.fleet.hubs.forEach(hub -> await(hub.close()));
    int logged = log().length();
    sensor.count("sensors/door/a", (KILLS - 1) * step, MESSAGES);
    site.fleet.until(
        "the outbox is full",
        () -> log().substring(logged).matches("(?s).*wait at the broker[^\n]*outbox.*"));
    killAndRestart();
    site.fleet.restartHubs();

    for (int goal = MESSAGES / 2; goal <= MESSAGES; goal += MESSAGES / 10) {
      int count = goal;
      site.fleet.until(
          count + " arrive",
          () -> readings.size() >= count && firstNumbers(readings).size() >= count);
    }
    assertThat(firstNumbers(readings))
        .isEqualTo(IntStream.range(0, MESSAGES).boxed().toList());
    System.out.println(readings.size() - MESSAGES + " of " + MESSAGES + " readings came twice");

    gateway.destroy();
    gateway.waitFor();
    assertThat(run("check", folder.resolve("oslo").toString()).waitFor())
        .as(log())
        .isZero();
  }

  @Test
  void allCommandsArriveInOrderAcrossAKill() throws Exception {
    Sensor sensor = site.broker.connect().subscribe("cmd/door/#");
    List<Envelope<Buffer>> commands = IntStream.range(0, 1_000)
        .mapToObj(
            number -> Envelope.of(Buffer.buffer(number + "")).setKey("cmd/door/" + number % 7))
        .toList();
    await(Future.all(site.commands().publishAll(commands.subList(0, 700))));
    site.fleet.until("the first commands arrive", () -> !sensor.received.isEmpty());
    killAndRestart();
    await(Future.all(site.commands().publishAll(commands.subList(700, 1_000))));

    site.fleet.until(
        "the last command arrives",
        () -> sensor.received.stream().anyMatch(one -> one.payload().toString().equals("999")));
    assertThat(sensor.received.stream()
            .map(one -> Integer.valueOf(one.payload().toString()))
            .distinct())
        .isEqualTo(IntStream.range(0, 1_000).boxed().toList());
    System.out.println(sensor.received.size() - 1_000 + " of 1000 commands came twice");
  }
}
