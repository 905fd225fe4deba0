package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.cli.Main;
import io.vertx.core.Vertx;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands as processes, whose standard output is a closed pipe or a full disk. */
@Tag("process")
@EnabledOnOs(OS.LINUX)
class OutputFailureHandlerTest {
  private final Vertx vertx = Vertx.vertx();
  private final List<Process> started = new ArrayList<>();

  /** Sends one message, and leaves the stream open. */
  private final int port = await(vertx
          .createHttpServer()
          .requestHandler(request -> request
              .response()
              .setChunked(true)
              .write("event: message\ndata: {\"text\":\"a\"}\n\n"))
          .listen(0, "127.0.0.1"))
      .actualPort();

  @AfterEach
  void stop() {
    started.forEach(Process::destroyForcibly);
    await(vertx.close());
  }

  @ParameterizedTest
  @CsvSource({
    "subscribe a --admin {admin}, 0",
    "config list, 0",
    "devnet --nodes 2 --for 1h --admin off, 141"
  })
  void aClosedPipeEndsACommandQuietly(String line, int code) throws Exception {
    Process command = start(line, Redirect.PIPE);
    command.getInputStream().close();

    assertThat(errors(command, code)).doesNotContain("fencewire:", "Exception");
  }

  /** Each visit prints a line when its handshake times out. The whole crawl would end with 1. */
  @Test
  void aClosedPipeEndsACrawl() throws Exception {
    try (ServerSocket one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Process command = start(
          "peer crawl --json --at-once 1 127.0.0.1:" + one.getLocalPort() + " 127.0.0.1:"
              + other.getLocalPort(),
          Redirect.PIPE);
      command.getInputStream().close();

      assertThat(errors(command, 0)).contains("1 known and not visited");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"subscribe a --admin {admin}", "--version", "receive --listen 127.0.0.1:0"})
  void aFailedWriteIsAnError(String line) throws Exception {
    Process command = start(line, Redirect.to(new File("/dev/full")));

    assertThat(errors(command, 1)).containsOnlyOnce("fencewire: can't write to standard output: ");
  }

  private static String errors(Process command, int code) throws Exception {
    assertThat(command.waitFor(60, TimeUnit.SECONDS)).as("it has ended").isTrue();
    String errors = new String(command.getErrorStream().readAllBytes(), UTF_8);
    assertThat(command.exitValue()).as(errors).isEqualTo(code);
    return errors;
  }

  private Process start(String line, Redirect output) throws IOException {
    List<String> command = new ArrayList<>(List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx256m",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        System.getProperty("java.class.path"),
        Main.class.getName()));
    command.addAll(List.of(line.replace("{admin}", "127.0.0.1:" + port).split(" ")));
    Process process = new ProcessBuilder(command).redirectOutput(output).start();
    started.add(process);
    return process;
  }
}
