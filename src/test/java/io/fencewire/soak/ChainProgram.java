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
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.Reading;
import io.fencewire.api.Topic;
import io.fencewire.api.TopicPattern;
import io.fencewire.launcher.Clustering;
import io.fencewire.peer.PeerId;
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
import java.util.Random;
import java.util.TreeSet;

/** The application of a till, of head office or of billing. {@link ChainChecker} lists its output. */
public final class ChainProgram {
  static final int ORDER_BYTES = 16_384;
  static final int ADMIN_PORT = 4180;

  /** The body of the messages that tills may not read. */
  static final String MARGIN = "a confidential margin";

  private static final Codec<Buffer> BYTES = Codec.of(body -> body, body -> body);
  private static final int ARTICLES = 500;
  private static final int PENDING_MAX = 100;

  private final Vertx vertx;
  private final PeerNetwork network;
  private final Topic<JsonObject> prices;
  private long serial;
  private int pending;
  private long ticks;
  private volatile boolean isPublishing;

  private ChainProgram(Vertx vertx, PeerNetwork network, long firstSerial) {
    this.vertx = vertx;
    this.network = network;
    this.prices = network.topic("prices", Codec.json());
    this.serial = firstSerial;
  }

  /** Takes a role, a configuration file, a host, the first serial number and the hub's identity. */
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
    Vertx vertx = args[0].equals("billing")
        ? Clustering.with(Vertx.builder().with(threads)).buildClustered().await()
        : Vertx.vertx(threads);
    JsonObject configuration = new JsonObject(Files.readString(Path.of(args[1])));
    Node node = Fencewire.start(vertx, new FencewireOptions(configuration)).await();
    ChainProgram program = new ChainProgram(vertx, node.network(), Long.parseLong(args[3]));
    PeerId hub = PeerId.parse(args[4]);
    switch (args[0]) {
      case "till" -> program.runTill(hub);
      case "office" -> program.runOffice(hub);
      default -> program.runBilling(hub);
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

  private void runTill(PeerId hub) {
    followPrices();
    network.topics(TopicPattern.of("*"), BYTES).subscribe().handler(message -> {
      if (message.topic().equals("margins")) {
        record("margins");
      }
    });
    PublishOptions copy = new PublishOptions().setReplicas(hub);
    vertx.setPeriodic(200, timer -> {
      if (isPublishing && pending < PENDING_MAX) {
        order(serial++, copy);
      }
      if (++ticks % 5 == 0) {
        request(serial++);
      }
    });
  }

  private void order(long own, PublishOptions copy) {
    byte[] body = new byte[ORDER_BYTES];
    new Random(own).nextBytes(body);
    record("order " + own);
    pending++;
    network.publish("orders", Buffer.buffer(body).setLong(0, own), copy).onComplete(id -> {
      pending--;
      record(
          id.succeeded()
              ? "ack " + own + " " + id.result().log() + " " + id.result().number()
              : "failed " + own + " " + id.cause());
    });
  }

  private void request(long own) {
    network
        .request("stock", Buffer.buffer(Long.toString(own)))
        .onSuccess(reply -> record("reply " + own + " " + reply))
        .onFailure(problem -> record("unanswered " + own + " " + problem));
  }

  private void runOffice(PeerId hub) {
    ship(hub);
    followPrices();
    network
        .handle("stock", request -> {
          record("handled " + request.body());
          return Future.succeededFuture(request.body());
        })
        .await();
    Random random = new Random(serial);
    vertx.setPeriodic(500, timer -> {
      if (isPublishing) {
        String sku = "a" + random.nextInt(ARTICLES);
        long own = serial++;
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

  private void ship(PeerId hub) {
    ConsumerOptions how = new ConsumerOptions().setHubs(hub).setMaxBatchSize(20);
    network
        .topic("orders", BYTES)
        .consumeBatch("shipping", how, orders -> {
          orders.forEach(order -> record("ship " + order.body().getLong(0)));
          return Future.succeededFuture();
        })
        .await();
  }

  private void runBilling(PeerId hub) {
    ship(hub);
    for (HazelcastInstance member : Hazelcast.getAllHazelcastInstances()) {
      member.getLifecycleService().addLifecycleListener(event -> {
        if (event.getState() == LifecycleState.MERGED) {
          record("merged");
        }
      });
    }
    Reading reading = new Reading()
        .setGapHandler(gap -> record("gap " + gap.log() + " " + gap.from() + " " + gap.to()));
    network
        .read("orders", "billing", reading, order -> {
          record("book " + order.body().getLong(0) + " " + order.id().log() + " " + order.number());
          return Future.succeededFuture();
        })
        .await();
  }

  /** One write for each line, so that a kill can't tear it. */
  private static void record(String event) {
    System.out.writeBytes((event.replace('\n', ' ') + "\n").getBytes(StandardCharsets.UTF_8));
    System.out.flush();
  }
}
