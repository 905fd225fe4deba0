package io.fencewire.bench.growth;

import static io.fencewire.bench.growth.HubNetwork.TOPIC;
import static io.fencewire.bench.growth.HubNetwork.await;
import static io.fencewire.bench.growth.HubNetwork.body;
import static io.fencewire.bench.growth.HubNetwork.repeat;
import static io.fencewire.bench.growth.ProcessMeter.cpuMillis;

import io.fencewire.Fencewire;
import io.fencewire.NetworkOwner;
import io.fencewire.api.Latest;
import io.fencewire.api.OwnerOptions;
import io.fencewire.peer.RoleRights;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Goes past limits of docs/internals/bounds.md, and prints each refusal with its CPU time. */
final class LimitProbe {
  private LimitProbe() {}

  static void run() throws IOException {
    for (Consumer<HubNetwork> probe : List.<Consumer<HubNetwork>>of(
        LimitProbe::settings, LimitProbe::fullTable, LimitProbe::fullPolicy)) {
      try (HubNetwork net = new HubNetwork()) {
        probe.accept(net);
      }
    }
  }

  private static void settings(HubNetwork net) {
    startWith(net, "gossip.retention", 33, i -> JsonObject.of("topic", "t" + i, "keep", "1MiB"));
    startWith(net, "tables.definitions", 65, i -> JsonObject.of("topic", "t" + i, "key", "sku"));
  }

  private static void startWith(
      HubNetwork net, String key, int count, IntFunction<JsonObject> entry) {
    JsonArray all = new JsonArray(IntStream.range(0, count).mapToObj(entry).toList());
    printRefusal(
        count + " entries in " + key,
        () -> Fencewire.start(net.vertx, net.replica("hub").set(key, all)));
  }

  private static void fullTable(HubNetwork net) {
    net.hubOptions.set("tables.maxBytes", "1MiB");
    net.startHub();
    Latest<Buffer> table = GrowthJob.KeyJob.table(net.hub());
    await(table.complete());
    for (int step = 0; step < 3; step++) {
      int first = step * 50_000;
      double millis = cpuMillis(() -> {
        repeat(50_000, 250, i -> net.hub().network().publish(TOPIC, body(first + i)));
        net.pause(500);
      });
      System.out.printf(
          "%,d keys for a table of 1 MiB: it has %,d; complete: %b; the last 50,000 took %.0f ms%n",
          first + 50_000, table.size(), table.isComplete(), millis);
    }
  }

  private static void fullPolicy(HubNetwork net) {
    String folder = net.root.resolve("owner").toString();
    await(NetworkOwner.create(net.vertx, folder, "shops", "127.0.0.1:4130")); // never dialled
    NetworkOwner owner =
        await(NetworkOwner.open(net.vertx, folder)).with(new OwnerOptions().setOffline(true));
    // Large roles fill it in far fewer commands than members do.
    List<String> topics =
        IntStream.range(0, 64).mapToObj("topic%058d"::formatted).toList();
    untilRefused("role", i -> owner.setRole(new RoleRights("r" + i, topics, List.of(), List.of())));
    untilRefused("then invitation", i -> owner.invite("m%063d".formatted(i), "member"));
  }

  private static void untilRefused(String name, IntFunction<Future<?>> call) {
    int refused = IntStream.rangeClosed(1, 100)
        .filter(i -> await(call.apply(i).map(false).otherwise(true)))
        .findFirst()
        .orElse(101);
    printRefusal(name + " " + refused, () -> call.apply(refused));
  }

  private static void printRefusal(String name, Supplier<Future<?>> call) {
    StringBuilder answer = new StringBuilder();
    double millis = cpuMillis(() -> answer.append(await(Future.succeededFuture()
        .compose(now -> call.get())
        .map("NOT REFUSED")
        .otherwise(Throwable::toString))));
    System.out.printf("%s: %s [%.0f ms]%n", name, answer, millis);
  }
}
