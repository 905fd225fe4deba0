package io.fencewire.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.app.admin.MemberLookup;
import io.fencewire.options.QuantityFormatter;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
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

  /** An event stream has a keep-alive every 15 s. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(45);

  private static final int DONE = 200;
  private static final int PARTIAL = 206;
  private static final int UNAUTHORIZED = 401;

  /** Bad request, content too large, misdirected request: the caller's mistakes. */
  private static final Set<Integer> ASKED_WRONGLY = Set.of(400, 413, 421);

  private final AdminAddress address;
  private final @Nullable Path caFile;
  private final @Nullable SSLSocketFactory sockets;
  private final DialTarget target;
  private final @Nullable String node;
  private final @Nullable AdminToken token;
  private final Duration timeout;

  /** A null {@code node} means the first node at this address. */
  AdminClient(
      AdminAddress address,
      @Nullable Path caFile,
      @Nullable String node,
      @Nullable AdminToken token,
      Duration timeout) {
    this.token = token;
    this.address = address;
    this.caFile = caFile;
    this.sockets = caFile == null ? null : AdminTrustStore.sockets(caFile);
    this.target = address.target();
    this.node = node;
    this.timeout = timeout;
  }

  /** Encodes a path segment or a query value. In a path, a plus sign is not a space. */
  static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  /** Sends a GET request. */
  JsonObject get(String path) throws IOException {
    return result(ask(request("GET", path), null, ANSWER_MAX));
  }

  /**
   * Gets all pages of a list, as one response. It has the first problem that a page has reported.
   *
   * @param path a path with a query
   * @param list the field that has the entries
   * @param key the field of an entry after which the next page starts
   */
  JsonObject getAll(String path, String list, String key) throws IOException {
    JsonArray all = new JsonArray();
    Set<String> cursors = new HashSet<>();
    JsonObject page = get(path);
    String problem = "";
    while (true) {
      JsonArray entries = page.getJsonArray(list);
      if (entries == null || !(page.getValue("isAll") instanceof Boolean isAll)) {
        throw new IOException(target + " has replied without such a list");
      }
      all.addAll(entries);
      problem = problem.isEmpty() ? page.getString("problem", "") : problem;
      if (isAll) {
        return (problem.isEmpty() ? page : page.put("problem", problem)).put(list, all);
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

  /** The whole identity of a peer, from that, its first digits or its member's name. The node also knows peers that are gone. */
  String identity(String who) throws IOException {
    return MemberLookup.isIdentity(who) ? who : explain(who).getString("peer");
  }

  /** Gets a response as unparsed text. */
  String text(String path) throws IOException {
    Answer answer = ask(request("GET", path), null, TEXT_MAX);
    return answer.status == DONE ? answer.body : result(answer).encode();
  }

  /** Opens the content of a file of this size, from an offset on. The stream may end early. */
  InputStream content(String path, long offset, long size) throws IOException {
    HttpURLConnection request = request("GET", path);
    request.setReadTimeout((int) timeout.plus(CONNECT_MAX).toMillis());
    if (offset > 0) {
      request.setRequestProperty("Range", "bytes=" + offset + "-");
    }
    int status = withTimeout(() -> send(request, null), null);
    if (status != DONE && status != PARTIAL) {
      result(read(request, status, ANSWER_MAX, null));
    }
    if (request.getContentLengthLong() != size - offset) {
      request.disconnect();
      throw new IOException(target + " did not announce the " + (size - offset)
          + " bytes that were requested; a proxy must pass Range and Content-Length on");
    }
    return request.getInputStream();
  }

  /** Passes each server-sent event to the listener, until the listener returns false. */
  void events(String path, BiPredicate<String, JsonObject> listener) throws IOException {
    HttpURLConnection request = request("GET", path);
    request.setReadTimeout((int) timeout.plus(SILENCE_MAX).toMillis());
    int status = withTimeout(() -> send(request, null), null);
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(body(request, status), UTF_8))) {
      if (status != DONE) {
        result(new Answer(status, lines.lines().limit(100).collect(Collectors.joining())));
      }
      String kind = "";
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("event: ")) {
          kind = line.substring("event: ".length());
        } else if (line.startsWith("data: ")
            && !listener.test(kind, event(kind, line.substring("data: ".length())))) {
          return;
        }
      }
      throw new IOException(target + " closed the event stream");
    } catch (SocketTimeoutException | SocketException e) {
      throw new IOException("the event stream of " + target + " broke: " + e.getMessage(), e);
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
    return commandResult(ask(request(method, path), body.encode().getBytes(UTF_8), ANSWER_MAX));
  }

  /** Not the JDK's newer client: that sets up TLS even for HTTP, and delays the exit by 300 ms. */
  private HttpURLConnection request(String method, String path) throws IOException {
    HttpURLConnection request =
        (HttpURLConnection) uri(path).toURL().openConnection(Proxy.NO_PROXY);
    if (sockets != null) {
      ((HttpsURLConnection) request).setSSLSocketFactory(sockets);
    }
    request.setRequestMethod(method);
    request.setInstanceFollowRedirects(false);
    request.setConnectTimeout((int) Math.min(timeout.toMillis(), CONNECT_MAX.toMillis()));
    request.setRequestProperty("Accept", "*/*");
    request.setRequestProperty("Connection", "close");
    if (token != null) {
      request.setRequestProperty("Authorization", token.header());
    }
    return request;
  }

  private URI uri(String path) throws IOException {
    String which = node == null ? "" : (path.contains("?") ? "&" : "?") + "node=" + encode(node);
    return URI.create((address.isTls() ? "https://" : "http://") + authority() + address.prefix()
        + "/api/v1" + path + which);
  }

  /** What Vert.x's client needs to trust the port. */
  HttpClientOptions clientOptions() {
    HttpClientOptions options = new HttpClientOptions();
    return caFile == null
        ? options
        : options.setTrustOptions(TrustOptions.wrap(AdminTrustStore.trust(caFile)));
  }

  /** A request for Vert.x's client. The JDK resolves the name, as for the other requests. */
  RequestOptions requestOptions(String path) throws IOException {
    URI uri = uri(path);
    RequestOptions options = new RequestOptions()
        .setAbsoluteURI(uri.toURL())
        .setServer(SocketAddress.inetSocketAddress(
            new InetSocketAddress(InetAddress.getByName(uri.getHost()), uri.getPort())));
    return token == null ? options : options.putHeader("Authorization", token.header());
  }

  /** How long a response may take. */
  Duration timeout() {
    return timeout;
  }

  /**
   * Where the JDK finds the port. In a URI it refuses names that containers have, such as my_node
   * and web.1.9xk3abc; those are looked up here.
   */
  private String authority() throws IOException {
    if (!(target instanceof HostAddress host) || URI.create("http://" + target).getHost() != null) {
      return address.isTls() ? address.authority() : target.toString();
    }
    if (address.isTls()) {
      throw new IOException("TLS can't verify the name " + host.name()
          + "; use a DNS name or an IP address of the certificate");
    }
    try {
      return ListenAddress.of(InetAddress.getByName(host.name()).getAddress(), host.port())
          .toString();
    } catch (UnknownHostException e) {
      throw new IOException("no address is known for " + target, e);
    }
  }

  private Answer ask(HttpURLConnection request, byte @Nullable [] body, int max)
      throws IOException {
    request.setReadTimeout((int) timeout.plus(CONNECT_MAX).toMillis()); // ends that thread
    return withTimeout(() -> read(request, send(request, body), max, body), body);
  }

  /** On a thread of its own, so that the timeout covers the whole exchange. */
  private <T> T withTimeout(Callable<T> exchange, byte @Nullable [] body) throws IOException {
    FutureTask<T> asked = new FutureTask<>(exchange);
    Thread thread = new Thread(asked, "admin-request");
    thread.setDaemon(true);
    thread.start();
    try {
      return asked.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw unanswered(
          target + " did not answer within " + QuantityFormatter.text(timeout), e, body);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException said ? said : noResponse(e, body);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unanswered("interrupted", e, body);
    }
  }

  /** Returns the status of the response. */
  private int send(HttpURLConnection request, byte @Nullable [] body) throws IOException {
    if (body != null) {
      request.setRequestProperty("Content-Type", "application/json");
      request.setDoOutput(true);
      request.setFixedLengthStreamingMode(body.length); // else the JDK may send it twice
    }
    connect(request);
    try {
      if (body != null) {
        try (OutputStream out = request.getOutputStream()) {
          out.write(body);
        }
      }
      int status = request.getResponseCode();
      if (status < 0) {
        throw new IOException("invalid status line");
      }
      return status;
    } catch (IOException e) {
      throw noResponse(e, body);
    }
  }

  private void connect(HttpURLConnection request) throws IOException {
    try {
      request.connect();
    } catch (SocketTimeoutException e) {
      throw new IOException("connecting to " + target + " timed out", e);
    } catch (UnknownHostException e) {
      throw new IOException("no address is known for " + target, e);
    } catch (IOException e) {
      if (address.isTls() && !(e instanceof ConnectException)) {
        throw new IOException(
            "TLS with " + target + " failed (" + why(e)
                + "); the port needs a certificate for this host, and " + AdminTrustStore.OPTION
                + " names a private CA",
            e);
      }
      throw new NotRunningException(
          "nobody listens at " + target + "; a node opens its admin port only with"
              + " admin.enabled = true (FENCEWIRE_ADMIN_ENABLED=true), and --admin says where it is",
          e);
    }
  }

  private static InputStream body(HttpURLConnection request, int status) throws IOException {
    return status < HttpURLConnection.HTTP_BAD_REQUEST
        ? request.getInputStream()
        : Objects.requireNonNullElse(request.getErrorStream(), InputStream.nullInputStream());
  }

  private Answer read(HttpURLConnection request, int status, int max, byte @Nullable [] sent)
      throws IOException {
    try (InputStream body = body(request, status)) {
      byte[] bytes = body.readNBytes(max + 1);
      if (bytes.length > max) {
        throw new IOException("the response exceeds the limit of " + max + " bytes");
      }
      if (status == DONE && bytes.length < request.getContentLengthLong()) {
        throw new IOException("it ended after " + bytes.length + " bytes");
      }
      return new Answer(status, new String(bytes, UTF_8));
    } catch (IOException e) {
      throw unanswered("reading the response of " + target + " failed: " + why(e), e, sent);
    }
  }

  private IOException noResponse(Exception cause, byte @Nullable [] body) {
    return unanswered(
        target + " sent no HTTP response (" + why(cause)
            + "); --admin takes a node's admin.port, not the port for its peers"
            + (address.isTls() ? "" : "; a port with TLS needs https://"),
        cause,
        body);
  }

  private static String why(Exception problem) {
    return TerminalFormat.line(String.valueOf(problem.getMessage()));
  }

  private static IOException unanswered(String message, Exception cause, byte @Nullable [] body) {
    return body == null
        ? new IOException(message, cause)
        : UnfinishedCommandException.unconfirmed(
            message + "; the command may or may not have been executed", cause);
  }

  /** The result of a command that changes something. Its failure says if it may have taken effect. */
  JsonObject commandResult(Answer answer) throws IOException {
    JsonObject json = Objects.requireNonNullElse(answer.json(), new JsonObject());
    if (!(json.getValue("detail") instanceof String detail)) {
      if (answer.status >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
        throw UnfinishedCommandException.unconfirmed(
            "a proxy or another server at " + target + " answered with HTTP status " + answer.status
                + "; the command may or may not have been executed",
            null);
      }
    } else if ("unknown".equals(json.getValue("outcome"))
        || (Boolean.TRUE.equals(json.getValue("mayHaveBeenProcessed"))
            && !"refused".equals(json.getValue("failure")))) {
      throw UnfinishedCommandException.unconfirmed(TerminalFormat.line(detail), null);
    }
    return result(answer);
  }

  /** The JSON of a response that is a success. For any other it throws. */
  private JsonObject result(Answer answer) throws IOException {
    JsonObject json = answer.json();
    if (json != null && answer.status == DONE) {
      return json;
    }
    if (answer.status == UNAUTHORIZED) {
      throw new TokenRefusedException(
          token == null
              ? target + " needs a token; name the node's admin.tokenFile with " + AdminToken.OPTION
                  + " or " + AdminToken.VARIABLE + ", or its directory with --data"
              : target + " " + token.refusal());
    }
    if (json == null && answer.status == HttpURLConnection.HTTP_ENTITY_TOO_LARGE) {
      throw new IOException(
          "a proxy at " + target
              + " refuses a body of this size (HTTP status 413); raise its limit, which nginx calls client_max_body_size");
    }
    if (json == null || !(json.getValue("detail") instanceof String detail)) {
      throw new IOException("the server at " + target + " is not a node's admin port: HTTP status "
          + answer.status + ", and not the JSON that was expected");
    }
    String said = TerminalFormat.line(detail);
    if (ASKED_WRONGLY.contains(answer.status) || "node".equals(json.getValue("key"))) {
      throw new IllegalArgumentException(said);
    }
    // The message is published and lacks its fsync or copies, or the token is revoked at some
    // ports.
    if (json.getValue("id") != null
        || (json.containsKey("unreached") && json.containsKey("name"))) {
      throw UnfinishedCommandException.incomplete(said, null);
    }
    throw new IOException(said);
  }

  /** There is no admin port to ask. */
  static final class NotRunningException extends IOException {
    private static final long serialVersionUID = 1;

    NotRunningException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /** The admin port needs a token, or another one. */
  static final class TokenRefusedException extends IOException {
    private static final long serialVersionUID = 1;

    TokenRefusedException(String message) {
      super(message);
    }
  }

  /** A whole response. */
  record Answer(int status, String body) {
    @Nullable
    JsonObject json() {
      try {
        return new JsonObject(body);
      } catch (DecodeException | ClassCastException noObject) {
        return null;
      }
    }
  }
}
