package io.fencewire.attack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.storm.Patience;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** WebSocket clients of the program, in 64 MiB of heap. */
@Tag("storm")
class WebSocketChurnTest {
  private static final int CLIENTS = Integer.getInteger("storm.clients", 10_000);
  private static final String JOBS = "fencewire.node.json.handle.resize";
  private static final String ORDERS = "fencewire.node.json.continue.orders.billing";
  private static final JsonObject PEERS = JsonObject.of("do", "peers");

  private final HttpClient http = HttpClient.newHttpClient();

  @TempDir
  private Path folder;

  @Test
  void clientsComeAndGoAndATenthAreKilledInMidJob() throws Exception {
    try (Node node = Node.start(folder, List.of("-Xmx64m"), List.of())) {
      Client caller = new Client(node);
      caller.call(JsonObject.of("do", "publish", "topic", "orders", "text", "never acknowledged"));
      churn(node, caller, 500);
      long before = node.heap();

      churn(node, caller, CLIENTS);

      long after = node.heap();
      System.out.printf("%,d clients: heap %,d bytes before, %,d after%n", CLIENTS, before, after);
      assertThat(after - before).isLessThan(1 << 20);
      assertThat(caller.call(JsonObject.of("do", "readers")).encode())
          .contains("\"isReading\":false");
      assertThat(node.alarms()).isEmpty();
    }
  }

  @Test
  void allClientsButOneStopReading() throws Exception {
    try (Node node = Node.start(folder, List.of("-Xmx64m"), List.of("cache.maxBytes=8MiB"))) {
      Client publisher = new Client(node);
      String address =
          publisher.call(JsonObject.of("do", "subscribe", "topic", "frames")).getString("address");
      publisher.register(address);
      List<Client> stalled = new ArrayList<>();
      for (int i = 0; i < 63; i++) {
        Client client = new Client(node);
        client.register(address);
        client.call(PEERS);
        client.isReading = false;
        stalled.add(client);
      }

      for (long number = 1; number <= 300; number++) {
        publisher.call(
            JsonObject.of("do", "publish", "topic", "frames", "text", "x".repeat(100_000)));
        assertThat(publisher.next(address).getJsonObject("body").getLong("number"))
            .isEqualTo(number);
      }

      System.out.printf("63 stalled clients: heap %,d bytes%n", node.heap());
      stalled.forEach(client -> client.socket.abort());
      awaitOneIdleClient(node);
      assertThat(node.alarms()).isEmpty();
    }
  }

  @Test
  void manyClientsPipelineLargeMessagesWhileEventStreamsStall() throws Exception {
    try (Node node = Node.start(folder, List.of("-Xmx64m"), List.of("cache.maxBytes=4MiB"))) {
      List<Socket> streams = new ArrayList<>();
      for (int i = 0; i < 16; i++) {
        Socket stream = new Socket(InetAddress.getLoopbackAddress(), node.admin());
        stream
            .getOutputStream()
            .write("GET /api/v1/topics/frames/messages HTTP/1.1\r\nHost: localhost\r\n\r\n"
                .getBytes(UTF_8));
        streams.add(stream);
      }
      JsonObject publish =
          JsonObject.of("do", "publish", "topic", "frames", "text", "x".repeat(120_000));
      Callable<Long> publisher = () -> {
        Client client = new Client(node);
        for (int i = 0; i < 30; i++) {
          client.send(publish);
        }
        long published = 0;
        for (int i = 0; i < 30; i++) {
          published += client.next("reply").getJsonObject("body").containsKey("id") ? 1 : 0;
        }
        return published;
      };

      ExecutorService threads = Executors.newCachedThreadPool();
      for (Future<Long> published :
          threads.invokeAll(Collections.nCopies(40, publisher), 2, TimeUnit.MINUTES)) {
        assertThat(published.get()).isEqualTo(30);
      }
      threads.shutdown();
      for (Socket stream : streams) {
        stream.close();
      }
      assertThat(node.alarms()).isEmpty();
    }
  }

  /** Each client is a worker, a reader and a subscriber, and gets a job. */
  private void churn(Node node, Client caller, int clients) throws InterruptedException {
    for (int i = 0; i < clients; i++) {
      Client worker = new Client(node);
      worker.register(JOBS);
      worker.register(ORDERS);
      worker.register(
          worker.call(JsonObject.of("do", "subscribe", "topic", "prices")).getString("address"));
      worker.call(JsonObject.of("do", "startReader", "topic", "orders", "as", "billing"));
      worker.call(JsonObject.of("do", "handle", "topic", "resize", "atOnce", 1));
      caller.send(
          JsonObject.of("do", "request", "topic", "resize", "text", "photo", "seconds", 30));
      JsonObject job = worker.next(JOBS);
      if (i % 10 == 0) {
        worker.socket.abort();
        assertThat(caller.next("reply").encode()).contains("the worker disconnected");
      } else {
        worker.write(JsonObject.of(
            "type",
            "send",
            "address",
            job.getString("replyAddress"),
            "body",
            JsonObject.of("text", "done")));
        assertThat(caller.next("reply").encode()).contains("done");
        worker.close();
      }
    }
    awaitOneIdleClient(node);
  }

  private static void awaitOneIdleClient(Node node) {
    Patience.until(
        () -> {
          JsonObject gauges = new JsonObject(node.get("/api/v1/figures").body())
              .getJsonObject("admin")
              .getJsonObject("gauges");
          return gauges.getLong("websockets") == 1
              && gauges.getLong("websocket_addresses") == 0
              && gauges.getLong("websocket_bytes") == 0;
        },
        () -> "clients that are gone still hold something");
  }

  private final class Client implements WebSocket.Listener {
    private final Map<String, BlockingQueue<JsonObject>> received = new ConcurrentHashMap<>();
    private final StringBuilder text = new StringBuilder();
    private final WebSocket socket;
    private volatile boolean isReading = true;

    private Client(Node node) {
      socket = http.newWebSocketBuilder()
          .buildAsync(URI.create("ws://127.0.0.1:" + node.admin() + "/bus/text"), this)
          .join();
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
      text.append(part);
      if (isLast) {
        JsonObject frame = new JsonObject(text.toString());
        text.setLength(0);
        at(frame.getString("address", "")).add(frame);
      }
      if (isReading) {
        from.request(1);
      }
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket from, int code, String reason) {
      at("closed").add(new JsonObject());
      return null;
    }

    private BlockingQueue<JsonObject> at(String address) {
      return received.computeIfAbsent(address, none -> new LinkedBlockingQueue<>());
    }

    private JsonObject next(String address) throws InterruptedException {
      JsonObject frame = at(address).poll(60, TimeUnit.SECONDS);
      assertThat(frame).as("a message at %s; errors: %s", address, at("")).isNotNull();
      return frame;
    }

    private void write(JsonObject frame) {
      socket.sendText(frame.encode(), true).join();
    }

    private void register(String address) {
      write(JsonObject.of("type", "register", "address", address));
    }

    private void send(JsonObject command) {
      write(JsonObject.of(
          "type",
          "send",
          "address",
          "fencewire.node.json",
          "replyAddress",
          "reply",
          "body",
          command));
    }

    private JsonObject call(JsonObject command) throws InterruptedException {
      send(command);
      return next("reply").getJsonObject("body");
    }

    private void close() throws InterruptedException {
      socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
      next("closed");
    }
  }
}
