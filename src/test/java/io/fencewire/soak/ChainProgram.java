package io.fencewire.soak;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.NodeMeterBinder;
import io.fencewire.api.Codec;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileTopic;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.RetentionFullException;
import io.fencewire.api.Topic;
import io.fencewire.api.TopicPattern;
import io.fencewire.launcher.Clustering;
import io.fencewire.peer.MessageId;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/** The application of a till, of head office or of billing. {@link ChainChecker} lists its output. */
public final class ChainProgram {
  static final int ORDER_BYTES = 16_384;
  static final int FILE_BYTES = 300_000;
  static final int ADMIN_PORT = 4180;

  /** The body of the messages that tills may not read. */
  static final String MARGIN = "a confidential margin";

  /** This till waits for no copy, so only its outbox protects its orders and files. */
  static final String OUTBOX_TILL = "till-b";

  private static final Codec<Buffer> BYTES = Codec.of(body -> body, body -> body);
  private static final int ARTICLES = 500;
  private static final int PENDING_MAX = 100;

  private final Vertx vertx;
  private final PeerNetwork network;
  private final Topic<JsonObject> prices;
  private final FileTopic documents;
  private final Path directory;
  private final AtomicLong serial;
  private int pending;
  private long ticks;
  private volatile boolean isPublishing;

  private ChainProgram(Vertx vertx, PeerNetwork network, Path directory, long firstSerial) {
    this.vertx = vertx;
    this.network = network;
    this.prices = network.topic("prices", Codec.json());
    this.documents = network.files("documents");
    this.directory = directory;
    this.serial = new AtomicLong(firstSerial);
  }

  /** Takes the process's name, a configuration file, a host and the first serial number. */
  public static void main(String[] args) {
    try {
      run(args);
    } catch (Exception problem) {
      record("crashed " + problem);
    }
    Runtime.getRuntime().halt(1);
  }

  private static void run(String[] args) throws Exception {
    VertxOptions threads = new VertxOptions().setEventLoopPoolSize(2);
    threads.getEventBusOptions().setHost("127.0.0.1");
    Vertx vertx = args[0].startsWith("billing")
        ? Clustering.with(Vertx.builder().with(threads)).buildClustered().await()
        : Vertx.vertx(threads);
    JsonObject configuration = new JsonObject(Files.readString(Path.of(args[1])));
    Node node = Fencewire.start(vertx, new FencewireOptions(configuration)).await();
    ChainProgram program = new ChainProgram(
        vertx, node.network(), Path.of(args[1]).resolveSibling("."), Long.parseLong(args[3]));
    switch (args[0]) {
      case "office" -> program.runOffice();
      case "billing-a", "billing-b" -> program.runBilling();
      default -> program.runTill(args[0].equals(OUTBOX_TILL));
    }
    serveMonitoring(vertx, node, args[2]);
    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
        .lines()
        .forEach(command -> program.isPublishing = command.equals("publish"));
  }

  private static void serveMonitoring(Vertx vertx, Node node, String host) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    new NodeMeterBinder(node).bindTo(registry);
    vertx
        .createHttpServer()
        .requestHandler(request -> {
          if (request.path().equals("/metrics")) {
            request.response().end(registry.scrape());
          } else {
            node.health()
                .onSuccess(health -> request
                    .response()
                    .setStatusCode(health.isUp() ? 200 : 503)
                    .end(health.toJson().encode()));
          }
        })
        .listen(ADMIN_PORT, host)
        .await();
  }

  private void runTill(boolean isPlain) {
    if (isPlain) {
      publishFiles();
    }
    followPrices();
    fetchFiles();
    network.topics(TopicPattern.of("*"), BYTES).subscribe().handler(message -> {
      if (message.topic().equals("margins")) {
        record("margins");
      }
    });
    vertx.setPeriodic(200, timer -> {
      if (isPublishing && pending < PENDING_MAX) {
        order(serial.getAndIncrement(), isPlain);
      }
      if (++ticks % 5 == 0) {
        request(serial.getAndIncrement());
      }
    });
  }

  private void order(long own, boolean isPlain) {
    Buffer body = content(own, ORDER_BYTES);
    record("order " + own);
    pending++;
    Future<MessageId> published = isPlain
        ? network.publish("orders", body)
        : network.publish("orders", body, new PublishOptions());
    published.onComplete(id -> {
      pending--;
      record(
          id.succeeded()
              ? (isPlain ? "accepted " : "ack ") + own + " " + id.result().log() + " "
                  + id.result().number()
              : (id.cause() instanceof RetentionFullException ? "refused " : "failed ") + own + " "
                  + id.cause());
    });
  }

  private void publishFiles() {
    vertx.setPeriodic(20_000, timer -> {
      if (isPublishing) {
        long own = serial.getAndIncrement();
        Path source = directory.resolve(own + ".out");
        FilePublishOptions named = new FilePublishOptions().setName(Long.toString(own));
        vertx
            .fileSystem()
            .writeFile(source.toString(), content(own, FILE_BYTES))
            .compose(written -> documents.publish(source, named).future())
            .eventually(() -> vertx.fileSystem().delete(source.toString()))
            .onSuccess(file -> record("file " + own))
            .onFailure(problem -> record("failed " + own + " " + problem));
      }
    });
  }

  private void fetchFiles() {
    // The default backoff grows beyond the time that the chain has to recover.
    ReaderOptions how =
        new ReaderOptions().setBackoff(Duration.ofSeconds(1), Duration.ofSeconds(5));
    documents
        .references()
        .read("archive", how, message -> {
          long own = Long.parseLong(message.body().name());
          Path target = directory.resolve(own + ".in");
          return documents
              .fetch(message.body(), target)
              .future()
              .compose(fetched -> vertx.fileSystem().readFile(target.toString()))
              .compose(bytes -> {
                record("fetched " + own + " " + bytes.equals(content(own, FILE_BYTES)));
                return vertx.fileSystem().delete(target.toString());
              })
              .onFailure(problem -> record("unfetched " + own + " " + problem));
        })
        .await();
  }

  /** The serial number decides all bytes, so a receiver can check them without the product's hash. */
  private static Buffer content(long own, int size) {
    byte[] bytes = new byte[size];
    new Random(own).nextBytes(bytes);
    return Buffer.buffer(bytes).setLong(0, own);
  }

  private void request(long own) {
    network
        .request("stock", Buffer.buffer(Long.toString(own)))
        .onSuccess(reply -> record("reply " + own + " " + reply))
        .onFailure(problem -> record("unanswered " + own + " " + problem));
  }

  private void runOffice() {
    publishFiles();
    ship();
    followPrices();
    fetchFiles();
    network
        .handle("stock", request -> {
          record("handled " + request.body());
          return Future.succeededFuture(request.body());
        })
        .await();
    Random random = new Random(serial.get());
    vertx.setPeriodic(500, timer -> {
      if (isPublishing) {
        String sku = "a" + random.nextInt(ARTICLES);
        long own = serial.getAndIncrement();
        network
            .publish("margins", Buffer.buffer(MARGIN))
            .onFailure(problem -> record("failed " + own + " " + problem));
        prices
            .publish(new JsonObject().put("sku", sku).put("serial", own))
            .onSuccess(id -> record("price " + sku + " " + own))
            .onFailure(problem -> record("failed " + own + " " + problem));
      }
    });
  }

  private void followPrices() {
    Latest<JsonObject> table = prices.latest(price -> Key.of(price.getString("sku")));
    vertx.setPeriodic(2_000, timer -> {
      if (!isPublishing) {
        StringBuilder line = new StringBuilder("table " + table.isComplete());
        for (String sku : new TreeSet<>(table.keys())) {
          JsonObject price = table.get(sku);
          if (price != null) {
            line.append(' ').append(sku).append(' ').append(price.getLong("serial"));
          }
        }
        record(line.toString());
      }
    });
  }

  private void ship() {
    ConsumerOptions how = new ConsumerOptions().setHubRole("hub").setMaxBatchSize(20);
    network
        .topic("orders", BYTES)
        .consumeBatch("shipping", how, orders -> {
          orders.forEach(order -> record("ship " + order.body().getLong(0)));
          return Future.succeededFuture();
        })
        .await();
  }

  private void runBilling() {
    ship();
    for (HazelcastInstance member : Hazelcast.getAllHazelcastInstances()) {
      member.getLifecycleService().addLifecycleListener(event -> {
        if (event.getState() == LifecycleState.MERGED) {
          record("merged");
        }
      });
    }
    ReaderOptions reading = new ReaderOptions()
        .setGapHandler(gap -> record("gap " + gap.log() + " " + gap.from() + " " + gap.to()));
    network
        .read("orders", "billing", reading, order -> {
          record("book " + order.body().getLong(0) + " " + order.id().log() + " " + order.number());
          return Future.succeededFuture();
        })
        .await();
    reportLateOrders();
  }

  private void reportLateOrders() {
    Set<MessageId> reported = new HashSet<>();
    ReaderAdmin billing = network.reader("orders", "billing");
    vertx.setPeriodic(
        5_000,
        timer -> billing
            .deadLetters()
            .onSuccess(letters -> letters.stream()
                .filter(letter ->
                    letter.reason() == DeadLetter.Reason.LATE && reported.add(letter.id()))
                .forEach(letter ->
                    record("late " + letter.id().log() + " " + letter.id().number())))
            .onFailure(problem -> record("log no dead letters: " + problem)));
  }

  /** One write for each line, so that a kill can't tear it. */
  private static void record(String event) {
    System.out.writeBytes((event.replace('\n', ' ') + "\n").getBytes(StandardCharsets.UTF_8));
    System.out.flush();
  }
}
