package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.cli.Main;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loading classes is most of a short command's time. */
@Tag("process")
class LoadedClassesTest {
  private static final List<String> NOT_NEEDED = List.of(
      "ch.qos.logback.classic.LoggerContext",
      "io.netty.buffer.Unpooled",
      "io.vertx.launcher.application.impl.VertxApplicationCommand",
      "java.net.http.HttpClient",
      "javax.net.ssl.SSLContext",
      "picocli.AutoComplete$GenerateCompletion");

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void publishLoadsNoLoggingNoLauncherNoNettyAndNoTls(@TempDir Path folder) throws Exception {
    int port = await(vertx
            .createHttpServer()
            .requestHandler(request -> request.response().end("{\"id\":\"the id\"}"))
            .listen(0, "127.0.0.1"))
        .actualPort();
    Path output = folder.resolve("output.txt");
    Process command = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xlog:class+load:stdout:none",
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName(),
            "publish",
            "--admin=127.0.0.1:" + port,
            "news",
            "42")
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
    try {
      assertThat(command.waitFor(60, TimeUnit.SECONDS)).as("it has ended").isTrue();
    } finally {
      command.destroyForcibly();
    }

    assertThat(command.exitValue()).isZero();
    List<String> loaded =
        Files.readAllLines(output).stream().map(line -> line.split(" ", 2)[0]).toList();
    assertThat(loaded).contains(PublishCommand.class.getName());
    assertThat(NOT_NEEDED.stream().filter(loaded::contains)).isEmpty();
  }
}
