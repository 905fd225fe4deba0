package io.fencewire.app.cli;

import static io.fencewire.Ear.await;
import static io.fencewire.MemoryStreams.content;
import static io.fencewire.app.admin.FilePort.MIB;
import static io.fencewire.app.admin.FilePort.TOPIC;
import static io.fencewire.app.admin.FilePort.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Node;
import io.fencewire.api.FileReference;
import io.fencewire.app.admin.FilePort;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code fencewire file put}, {@code get} and {@code list}. */
@Tag("slow")
class FileTopicCommandsTest {
  private final InputStream stdin = System.in;
  private final PrintStream stdout = System.out;
  private final Vertx vertx = Vertx.vertx();

  @TempDir
  private Path folder;

  private FilePort port;
  private int adminPort;
  private Path target;

  @BeforeEach
  void start() throws IOException {
    port = new FilePort(folder);
    adminPort = port.port();
    target = Files.createDirectory(folder.resolve("out")).resolve("target");
  }

  @AfterEach
  void stop() {
    System.setIn(stdin);
    System.setOut(stdout);
    port.close();
    await(vertx.close());
  }

  private CommandRun run(Object... words) {
    return CommandRun.of(
        Map.of("FENCEWIRE_ADMIN_PORT", "" + adminPort),
        Stream.concat(Stream.of("file"), Stream.of(words).map(String::valueOf))
            .toArray(String[]::new));
  }

  /** Replaces the node by a server that knows a file of ten bytes, and leaves transfers to the handler. */
  private void mock(Consumer<HttpServerRequest> transfers) {
    JsonObject file = JsonObject.of("name", "a", "size", 10, "hash", "00", "author", "00");
    adminPort = await(vertx
            .createHttpServer()
            .requestHandler(request -> {
              if (request.getParam("file") != null || request.getParam("most") != null) {
                request
                    .response()
                    .end(JsonObject.of("reference", file, "problem", "").encode());
              } else {
                transfers.accept(request);
              }
            })
            .listen(0, "127.0.0.1"))
        .actualPort();
  }

  @Test
  void aFileIsPutWithItsCopyAndFetchedByAPrefixOfItsHash() throws IOException {
    Node far = port.startPeer();
    Path source = Files.write(folder.resolve("a b+c.bin"), content(1, 3 * MIB));

    CommandRun put = run("put", TOPIC, source, "--replica", far.identity());
    FileReference copy = await(far.network().files()).get(0).reference();
    assertThat(put).isEqualTo(new CommandRun(0, copy.hash() + "\n", ""));
    assertThat(copy.name()).isEqualTo("a b+c.bin");
    assertThat(run("get", TOPIC, copy.hash().substring(0, 8), target).code()).isZero();
    assertThat(target).hasSameBinaryContentAs(source);
  }

  @Test
  void aNameMeansTheNewestFileAndOnlyForceReplacesTheTarget() throws IOException {
    Node far = port.startPeer();
    publish(far, "../app", content(1, 100));
    publish(far, "../app", content(2, 100));
    Files.writeString(target, "mine");

    assertThat(run("get", TOPIC, "../app", target).code()).isEqualTo(2);
    assertThat(run("get", TOPIC, "../app", folder, "--force").code()).isEqualTo(2);
    assertThat(run("get", TOPIC, "other", target, "--force").err()).contains("no file 'other'");
    assertThat(target).hasContent("mine");
    assertThat(run("get", TOPIC, "../app", target, "--force").code()).isZero();
    assertThat(target).hasBinaryContent(content(2, 100));
    assertThat(folder.resolve("out").toFile().list()).containsExactly("target");
  }

  @Test
  void aDashMeansTheStandardStreams() {
    byte[] bytes = content(1, MIB + 1);
    System.setIn(new ByteArrayInputStream(bytes));
    CommandRun put = run("put", TOPIC, "-", "--name=piped", "--metadata={\"v\":2}", "--json");
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed));
    CommandRun get = run("get", TOPIC, "piped", "-");

    assertThat(put.out()).contains("\"v\" : 2");
    assertThat(get.out()).isEmpty();
    assertThat(get.err()).startsWith("note: the node reaches no other node");
    assertThat(Buffer.buffer(printed.toByteArray()).equals(Buffer.buffer(bytes)))
        .isTrue();
  }

  @Test
  void aPutWithoutItsCopiesIsIncomplete() throws IOException {
    Path source = Files.createFile(folder.resolve("empty"));

    assertThat(run("put", TOPIC, source, "--copies=1", "--timeout=1s"))
        .matches(put -> put.code() == 1 && put.out().isEmpty())
        .extracting(CommandRun::err)
        .asString()
        .startsWith("fencewire file put is incomplete: ");
  }

  @Test
  void aRefusalEndsAnEndlessInputWithItsCause() {
    System.setIn(new InputStream() {
      @Override
      public int read() {
        return 0;
      }

      @Override
      public int read(byte[] block, int offset, int length) {
        return length;
      }
    });

    assertThat(run("put", TOPIC, "-").err()).contains("put failed: ", "files.maxBytes");
  }

  @Test
  void aResponseWithoutAnOutcomeIsUnconfirmed() throws IOException {
    mock(request -> request.endHandler(end -> request
        .response()
        .putHeader("Content-Type", "application/x-ndjson")
        .setChunked(true)
        .write("{\"phase\":\"copying\",\"bytes\":0,\"total\":1}\n")
        .onComplete(sent -> request.connection().close())));

    assertThat(run("put", TOPIC, Files.writeString(folder.resolve("a"), "a")).err())
        .contains("put is unconfirmed: ");
  }

  @Test
  void aBrokenDownloadResumesAndAFailedOneLeavesNothing() {
    mock(request -> {
      if (request.getHeader("Range") == null) {
        request
            .response()
            .putHeader("Content-Length", "10")
            .write("0123")
            .onComplete(sent -> request.connection().close());
      } else if (request.getParam("topic", "").equals("resumes")) {
        request.response().setStatusCode(206).end(request.getHeader("Range").substring(2));
      } else {
        request.response().setStatusCode(504).end("{\"detail\":\"no source\"}");
      }
    });

    assertThat(run("get", "fails", "a", target).err()).contains("get failed: no source");
    assertThat(folder.resolve("out")).isEmptyDirectory();
    assertThat(run("get", "resumes", "a", target).code()).isZero();
    assertThat(target).hasContent("0123tes=4-");
  }

  @Test
  void aListEscapesNamesAndSaysWhatItCannotKnow() {
    assertThat(run("list", TOPIC).out()).isEqualTo("no files on this node\n");
    publish(port.node, "a\u001b[2J\u202eb", content(1, 2048));

    assertThat(run("list").out())
        .contains("videos", "2.0KiB", "stored")
        .doesNotContain("\u001b", "\u202e");
    assertThat(run("list", TOPIC, "--json"))
        .matches(list -> list.err().startsWith("note: ") && !list.out().contains("\u202e"));
  }
}
