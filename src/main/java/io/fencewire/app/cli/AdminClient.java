package io.fencewire.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.options.QuantityFormatter;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * HTTP client for the admin port of a running node, with a timeout and a response size limit. A
 * failure is an {@link IOException} with a readable message. A request that the node rejects as
 * invalid is an {@link IllegalArgumentException} with the node's message.
 */
final class AdminClient {
  /** The size limit of a JSON response. A list of 10,000 peers takes about 6 MiB. */
  static final int ANSWER_MAX = 16 * 1024 * 1024;

  /** The size limit of a text response. Full flight recorders of 16 loops take about 40 MiB. */
  private static final int TEXT_MAX = 128 * 1024 * 1024;

  private static final Duration CONNECT_MAX = Duration.ofSeconds(3);
  private static final int DONE = 200;
  private static final int UNAUTHORIZED = 401;

  /** Bad request, content too large, misdirected request: the caller's mistakes. */
  private static final Set<Integer> ASKED_WRONGLY = Set.of(400, 413, 421);

  private final DialTarget target;
  private final @Nullable String node;
  private final @Nullable AdminToken token;
  private final Duration timeout;
  private final HttpClient http;

  /** A null {@code node} means the first node at this address. */
  AdminClient(
      DialTarget target, @Nullable String node, @Nullable AdminToken token, Duration timeout) {
    this.token = token;
    this.target = target;
    this.node = node;
    this.timeout = timeout;
    this.http = HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .proxy(HttpClient.Builder.NO_PROXY)
        .connectTimeout(timeout.compareTo(CONNECT_MAX) < 0 ? timeout : CONNECT_MAX)
        .build();
  }

  /** Encodes a path segment or a query value. In a path, a plus sign is not a space. */
  static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  /** Sends a GET request. */
  JsonObject get(String path) throws IOException {
    return result(ask(request(path).GET().build(), ANSWER_MAX, ""));
  }

  /**
   * Gets all pages of a list, as one response.
   *
   * @param path a path with a query
   * @param list the field that has the entries
   * @param key the field of an entry after which the next page starts
   */
  JsonObject getAll(String path, String list, String key) throws IOException {
    JsonArray all = new JsonArray();
    Set<String> cursors = new HashSet<>();
    JsonObject page = get(path);
    while (true) {
      JsonArray entries = page.getJsonArray(list);
      if (entries == null || !(page.getValue("isAll") instanceof Boolean isAll)) {
        throw new IOException(
            target + " runs an older version, which has no such list; upgrade the node");
      }
      all.addAll(entries);
      if (isAll) {
        return page.put(list, all);
      }
      String after =
          entries.isEmpty() ? null : entries.getJsonObject(entries.size() - 1).getString(key);
      if (after == null || !cursors.add(after)) {
        throw new IOException(target + " sent an incomplete list, and no next page");
      }
      page = get(path + "&after=" + encode(after));
    }
  }

  /** Gets the report on a peer or a connection. */
  JsonObject explain(String who) throws IOException {
    return get("/peers/" + encode(who) + "/explain");
  }

  /** Gets a response as unparsed text. */
  String text(String path) throws IOException {
    Answer answer = ask(request(path).GET().build(), TEXT_MAX, "");
    return answer.status == DONE ? answer.body.toString(UTF_8) : result(answer).encode();
  }

  /** Passes each server-sent event to the listener, until the listener returns false. */
  void events(String path, BiPredicate<String, JsonObject> listener) throws IOException {
    try {
      HttpResponse<InputStream> response =
          http.send(request(path).GET().build(), BodyHandlers.ofInputStream());
      try (BufferedReader lines =
          new BufferedReader(new InputStreamReader(response.body(), UTF_8))) {
        if (response.statusCode() != DONE) {
          String said = lines.lines().limit(100).collect(Collectors.joining());
          result(new Answer(response.statusCode(), Buffer.buffer(said)));
        }
        String kind = "";
        String line = lines.readLine();
        boolean isWanted = true;
        while (line != null && isWanted) {
          if (line.startsWith("event: ")) {
            kind = line.substring("event: ".length());
          } else if (line.startsWith("data: ")) {
            isWanted = listener.test(kind, event(kind, line.substring("data: ".length())));
          }
          line = isWanted ? lines.readLine() : null;
        }
        if (isWanted) {
          throw new IOException(target + " closed the event stream");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (ConnectException | HttpConnectTimeoutException e) {
      throw new IOException(broken(e, ""), e);
    }
  }

  private JsonObject event(String kind, String data) throws IOException {
    JsonObject event = new JsonObject(data);
    if (kind.equals("failed")) {
      throw new IOException(
          target + ": " + TerminalFormat.line(event.getString("error", "failed")));
    }
    return event;
  }

  /** Sends a POST request. */
  JsonObject post(String path, JsonObject body) throws IOException {
    return command("POST", path, body);
  }

  /** Sends a PUT request. */
  JsonObject put(String path, JsonObject body) throws IOException {
    return command("PUT", path, body);
  }

  private JsonObject command(String method, String path, JsonObject body) throws IOException {
    HttpRequest request = request(path)
        .header("Content-Type", "application/json")
        .method(method, BodyPublishers.ofString(body.encode()))
        .build();
    return result(ask(request, ANSWER_MAX, "; the command may or may not have been executed"));
  }

  private HttpRequest.Builder request(String path) throws IOException {
    String which = node == null ? "" : (path.contains("?") ? "&" : "?") + "node=" + encode(node);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + authority() + "/api/v1" + path + which));
    return token == null ? request : request.header("Authorization", token.header());
  }

  /**
   * Where the JDK finds the port. In a URI it refuses names that containers have, such as my_node
   * and web.1.9xk3abc; those are looked up here.
   */
  private DialTarget authority() throws IOException {
    if (!(target instanceof HostAddress host) || URI.create("http://" + target).getHost() != null) {
      return target;
    }
    try {
      return ListenAddress.of(InetAddress.getByName(host.name()).getAddress(), host.port());
    } catch (UnknownHostException e) {
      throw new IOException("no address is known for " + target, e);
    }
  }

  private Answer ask(HttpRequest request, int max, String doubt) throws IOException {
    CompletableFuture<Answer> asked = http.sendAsync(request, BodyHandlers.ofInputStream())
        .thenApplyAsync(response -> read(response, max));
    try {
      return asked.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException(
          target + " did not answer within " + QuantityFormatter.text(timeout) + doubt, e);
    } catch (ExecutionException e) {
      throw new IOException(broken(e.getCause(), doubt), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted" + doubt);
    } finally {
      asked.cancel(true);
    }
  }

  private static Answer read(HttpResponse<InputStream> response, int max) {
    try (InputStream body = response.body()) {
      byte[] bytes = body.readNBytes(max + 1);
      if (bytes.length > max) {
        throw new IOException("the response exceeds the limit of " + max + " bytes");
      }
      return new Answer(response.statusCode(), Buffer.buffer(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String broken(@Nullable Throwable cause, String doubt) {
    if (cause instanceof HttpConnectTimeoutException) {
      return "connecting to " + target + " timed out";
    }
    if (cause instanceof ConnectException
        && cause.getCause() instanceof UnresolvedAddressException) {
      return "no address is known for " + target;
    }
    if (cause instanceof ConnectException) {
      return "nobody listens at " + target + "; a node opens its admin port only with"
          + " admin.enabled = true (FENCEWIRE_ADMIN_ENABLED=true), and --admin says where it is";
    }
    Throwable inner = cause instanceof UncheckedIOException ? cause.getCause() : cause;
    String why = inner == null ? "" : TerminalFormat.line(String.valueOf(inner.getMessage()));
    return cause instanceof UncheckedIOException
        ? "reading the response of " + target + " failed: " + why + doubt
        : target + " sent no HTTP response (" + why
            + "); --admin takes a node's admin.port, not the port" + " for its peers" + doubt;
  }

  private JsonObject result(Answer answer) throws IOException {
    JsonObject json = answer.json();
    if (json != null && answer.status == DONE) {
      return json;
    }
    if (answer.status == UNAUTHORIZED) {
      throw new IOException(
          token == null
              ? target + " needs a token; name the node's admin.tokenFile with " + AdminToken.OPTION
                  + " or " + AdminToken.VARIABLE
              : target + " refused the token in " + token.origin()
                  + "; use the node's admin.tokenFile, and restart the node if that has changed");
    }
    if (json == null || !(json.getValue("detail") instanceof String detail)) {
      throw new IOException("the server at " + target + " is not a node's admin port: HTTP status "
          + answer.status + ", and not the JSON that was expected");
    }
    String said = TerminalFormat.line(detail);
    if (ASKED_WRONGLY.contains(answer.status) || "node".equals(json.getValue("key"))) {
      throw new IllegalArgumentException(said);
    }
    throw new IOException(said);
  }

  private record Answer(int status, Buffer body) {
    private @Nullable JsonObject json() {
      try {
        return body.toJsonObject();
      } catch (DecodeException | ClassCastException noObject) {
        return null;
      }
    }
  }
}
