package billing;

import static billing.BillingProcesses.HUB;
import static billing.ChildProgram.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.api.Codec;
import io.fencewire.api.Envelope;
import io.fencewire.api.Topic;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.pgclient.PgConnection;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.SqlConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills the instances and the hub while they book orders. {@code -Dseed=N} repeats the orders and the plan of kills. */
class BillingKillTest {
  private static final int ORDERS = 100_000;
  private static final int ACCOUNTS = 1_000;
  private static final int KILLS = 12;
  private static final int ORDERS_PER_KILL = 8_000;

  private record OrderRow(String account, long cents) {}

  private final long seed = Long.getLong("seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final Vertx vertx = Vertx.vertx();
  private final Map<String, OrderRow> published = new HashMap<>();
  private PostgresServer postgres;
  private BillingProcesses processes;
  private SqlConnection database;
  private SqlConnection blocker;
  private Topic<Envelope<JsonObject>> orders;

  @BeforeEach
  void start(@TempDir Path data, @TempDir Path nodes) throws Exception {
    System.out.println("-Dseed=" + seed);
    postgres = new PostgresServer(data);
    database = PgConnection.connect(vertx, postgres.uri("test")).await();
    blocker = PgConnection.connect(vertx, postgres.uri("blocker")).await();
    database
        .query(Files.readString(Path.of("docs/examples/postgres/schema.sql")))
        .execute()
        .await();
    // A skipped row also takes a number, so the sequence counts deliveries.
    database.query("ALTER TABLE orders ADD delivery bigserial").execute().await();

    processes = new BillingProcesses(vertx, nodes, postgres);
    processes.startAll();
    processes.awaitStarted();
    FencewireOptions till =
        processes.edge("till").setStorageDirectory(nodes.resolve("till").toString());
    orders = Fencewire.start(vertx, till)
        .await()
        .network()
        .topic("orders", Codec.json())
        .withHeaders();
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (processes != null) {
      processes.stop();
    }
    try {
      vertx.close().await();
    } finally {
      if (postgres != null) {
        postgres.stop();
      }
    }
  }

  @Test
  @Timeout(300)
  void eachOrderIsBookedOnceWhileInstancesAndTheHubAreKilled() throws Exception {
    publish(ACCOUNTS);
    awaitBooked(ACCOUNTS);
    List<Integer> plan = new ArrayList<>(IntStream.range(0, KILLS).boxed().toList());
    Collections.shuffle(plan, random);
    for (int kind : plan) {
      killOne(kind % 3 == 0, kind % 2 == 0);
    }
    publish(ORDERS - published.size());
    await("all orders", () -> number("SELECT count(DISTINCT message_id) FROM orders") >= ORDERS);

    long redeliveries = number("SELECT last_value FROM orders_delivery_seq") - ORDERS;
    System.out.printf("%d orders, %d kills, %d redeliveries%n", ORDERS, KILLS, redeliveries);
    assertThat(number("SELECT count(*) FROM orders")).as("rows").isEqualTo(ORDERS);
    for (Row row : rows("SELECT message_id, account, cents FROM orders")) {
      assertThat(new OrderRow(row.getString(1), row.getLong(2)))
          .isEqualTo(published.get(row.getString(0)));
    }
    Map<String, Long> expected = new HashMap<>();
    published.values().forEach(order -> expected.merge(order.account(), order.cents(), Long::sum));
    Map<String, Long> balances = new HashMap<>();
    rows("SELECT account, cents FROM balances")
        .forEach(row -> balances.put(row.getString(0), row.getLong(1)));
    assertThat(balances).isEqualTo(expected);
    assertThat(redeliveries).as("redeliveries").isPositive();
  }

  /** A kill in a transaction is the worst case: the batch commits, and is never acknowledged. */
  private void killOne(boolean isHub, boolean isInTransaction) throws Exception {
    int before = published.size();
    int early = random.nextInt(1, ORDERS_PER_KILL - ACCOUNTS);
    int choice = random.nextInt(Integer.MAX_VALUE);
    publish(early);
    processes.awaitStarted();
    awaitBooked(before + 1 + random.nextInt(early));

    // The lock holds the next orders back, so that the kill finds work to do.
    blocker
        .query("BEGIN; SELECT FROM balances ORDER BY account FOR UPDATE")
        .execute()
        .await();
    publish(ORDERS_PER_KILL - early);
    await("a blocked transaction", () -> !blockedInstances().isEmpty());
    List<String> candidates = blockedInstances();
    String victim = isHub ? HUB : candidates.get(choice % candidates.size());
    long booked = booked();
    if (isInTransaction) {
      processes.kill(victim);
      blocker.query("COMMIT").execute().await();
    } else {
      blocker.query("COMMIT").execute().await();
      awaitBooked(booked + 1);
      processes.kill(victim);
    }
    System.out.printf(
        "killed %s %s, at %d of %d orders%n",
        victim,
        isInTransaction ? "in a transaction" : "after a commit",
        booked(),
        published.size());
    processes.start(victim);
  }

  private List<String> blockedInstances() {
    return processes.instancesAmong(rows(
            "SELECT application_name FROM pg_stat_activity WHERE wait_event IN ('transactionid', 'tuple')")
        .stream()
        .map(row -> row.getString(0))
        .toList());
  }

  private void publish(int count) {
    List<Future<Map.Entry<String, OrderRow>>> stored = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      OrderRow order =
          new OrderRow("account-" + (published.size() + i) % ACCOUNTS, random.nextInt(1, 10_000));
      JsonObject body = JsonObject.of("account", order.account(), "cents", order.cents());
      stored.add(orders
          .publish(Envelope.of(body).setKey(order.account()))
          .map(id -> Map.entry(id.toString(), order)));
    }
    stored.stream()
        .map(result -> result.await())
        .forEach(entry -> published.put(entry.getKey(), entry.getValue()));
  }

  private void awaitBooked(long count) throws Exception {
    await(count + " booked orders", () -> booked() >= count);
  }

  private long booked() {
    return number("SELECT count(*) FROM orders");
  }

  private long number(String query) {
    return rows(query).get(0).getLong(0);
  }

  private List<Row> rows(String query) {
    return database.query(query).execute().await().stream().toList();
  }
}
