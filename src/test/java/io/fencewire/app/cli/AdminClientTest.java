package io.fencewire.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a command says where no admin port answers, or something else does. */
class AdminClientTest {
  private static final InetSocketAddress FREE =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @Test
  void whereNobodyListensTheKeyIsNamed() throws IOException {
    try (Socket bound = new Socket()) {
      bound.bind(FREE);

      assertThat(failure(bound.getLocalPort(), "peer", "list"))
          .contains("nobody listens at 127.0.0.1:" + bound.getLocalPort())
          .contains("admin.enabled = true (FENCEWIRE_ADMIN_ENABLED=true)");
      assertThat(failure(bound.getLocalPort(), "publish", "news", "hello")).contains("--bootstrap");
      assertThat(failure(bound.getLocalPort(), "subscribe", "news")).contains("--bootstrap");
    }
  }

  /** The second is no name for a URI, and one for containers. */
  @ParameterizedTest
  @ValueSource(strings = {"nobody.invalid:4180", "no_body.invalid:4180"})
  void aNameWithoutAnAddressIsNamed(String name) {
    CommandRun run = CommandRun.of(Map.of(), "peer", "list", "--admin", name);

    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).contains("no address is known for " + name);
  }

  @Test
  void silenceEndsAndWhetherItWasDoneIsNotClaimed() throws IOException {
    try (ServerSocket silent = new ServerSocket()) {
      silent.bind(FREE);
      int port = silent.getLocalPort();

      assertThat(failure(port, "peer", "list", "--timeout", "200ms"))
          .contains("did not answer within 200ms")
          .doesNotContain("executed");
      assertThat(failure(port, "subscribe", "--timeout", "200ms", "a"))
          .contains("did not answer within 200ms");
      assertThat(failure(port, "publish", "--timeout", "200ms", "a", "b"))
          .contains(
              " is unconfirmed: ", "within 200ms; the command may or may not have been executed");
    }
  }

  @Test
  void whoeverHangsUpMayBeThePortForPeers() throws IOException {
    HttpServer server = HttpServer.create(FREE, 1);
    server.createContext("/", HttpExchange::close);
    server.start();
    try {
      assertThat(failure(server.getAddress().getPort(), "peer", "list"))
          .contains("sent no HTTP response")
          .contains("--admin takes a node's admin.port, not the port for its peers");
    } finally {
      server.stop(0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"publish a b", "log io.fencewire debug"})
  void aCommandWithoutAnAnswerIsNotSentAgain(String line) throws IOException {
    AtomicInteger requests = new AtomicInteger();
    HttpServer server = HttpServer.create(FREE, 1);
    server.createContext("/", exchange -> {
      requests.incrementAndGet();
      exchange.getRequestBody().readAllBytes();
      exchange.close();
    });
    server.start();
    try {
      assertThat(failure(server.getAddress().getPort(), line.split(" ", -1)))
          .contains("the command may or may not have been executed");
      assertThat(requests).hasValue(1);
    } finally {
      server.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "504 | <html>                                                      | is unconfirmed:",
        "502 | <html>                                                      | is unconfirmed:",
        "404 | <html>                                                      | failed:",
        "504 | {'detail':'x','outcome':'unknown'}                          | is unconfirmed:",
        "504 | {'detail':'x','failure':'timeout','mayHaveBeenProcessed':true} | is unconfirmed:",
        "502 | {'detail':'x','failure':'refused','mayHaveBeenProcessed':true} | failed:",
        "502 | {'detail':'x','failure':'busy','mayHaveBeenProcessed':false}   | failed:",
      })
  void aCommandThatMayHaveBeenExecutedHasNotFailed(int status, String body, String words)
      throws IOException {
    String response = body.replace('\'', '"');

    assertThat(answering(status, response.length(), response, "publish", "a", "b"))
        .startsWith("fencewire publish " + words);
  }

  @Test
  void aCommandThatIsRefusedAsksForAToken() throws IOException {
    assertThat(answering(401, 2, "{}", "publish", "a", "b")).contains("needs a token");
  }

  @Test
  void anAnswerThatBreaksOffIsAFailure() throws IOException {
    assertThat(answering(200, 9, "{}", "publish", "a", "b")).contains("reading the response of");
  }

  @Test
  void anAnswerThatNeverEndsIsSilenceToo() throws IOException {
    String endless = answering(200, 0, "[", "peer", "list", "--timeout", "500ms");

    assertThat(endless).contains("did not answer within 500ms");
  }

  @Test
  void anAnswerThatIsTooLongIsNotRead() throws IOException {
    String blanks = " ".repeat(AdminClient.ANSWER_MAX + 1);

    assertThat(answering(200, blanks.length(), blanks, "peer", "list"))
        .contains("limit of 16777216 bytes");
  }

  @ParameterizedTest
  @CsvSource({"200, <html>", "200, []", "404, {}", "302, x", "200, 7"})
  void somebodyElseIsNotTakenForANode(int status, String body) throws IOException {
    assertThat(answering(status, body.length(), body, "peer", "list"))
        .contains("is not a node's admin port: HTTP status " + status);
  }

  @Test
  void noAnswerCanMoveTheCursorOrForgeALine() throws IOException {
    String forged = "{\"detail\":\"a\\r\\nfencewire: b\\u001b[2J\\u202ec\"}";

    assertThat(answering(503, forged.length(), forged, "peer", "list"))
        .isEqualTo("fencewire peer list failed: a fencewire: b [2J c\n");
  }

  /** What a command says to this answer; one of length 0 is begun and not ended. */
  private static String answering(int status, int length, String body, String... args)
      throws IOException {
    HttpServer server = HttpServer.create(FREE, 1);
    server.createContext("/", exchange -> {
      exchange.sendResponseHeaders(status, length);
      OutputStream out = exchange.getResponseBody();
      out.write(body.getBytes(UTF_8));
      out.flush();
      if (length > 0) {
        exchange.close();
      }
    });
    server.start();
    try {
      return failure(server.getAddress().getPort(), args);
    } finally {
      server.stop(0);
    }
  }

  private static String failure(int port, String... args) {
    String[] all = new String[args.length + 2];
    System.arraycopy(args, 0, all, 0, args.length);
    all[args.length] = "--admin";
    all[args.length + 1] = "127.0.0.1:" + port;
    CommandRun run = CommandRun.of(Map.of(), all);
    assertThat(run.code()).as(run.toString()).isEqualTo(1);
    assertThat(run.out()).isEmpty();
    assertThat(run.err().lines()).hasSize(1);
    return run.err();
  }
}
