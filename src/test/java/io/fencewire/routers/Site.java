package io.fencewire.routers;

import com.sun.management.OperatingSystemMXBean;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** All nodes of the network. */
final class Site implements AutoCloseable {
  private static final long FORM_SECONDS = 120;
  private static final int STEADY_SECONDS = 5;
  private static final int AT_ONCE = 3;
  private static final long IDLE_SECONDS = 60;
  private static final double IDLE_CPU_LOAD = 0.4;

  private final List<Place> places;
  private final Path folder;
  private final Map<String, Object> settings;
  private final Predicate<Place> isMeasured;

  /**
   * Starts all nodes with these settings, and waits until they have found one another. All share
   * the processors of this machine; those that are measured go first, as if they had their own.
   */
  Site(List<Place> places, Path folder, Map<String, Object> settings, Predicate<Place> isMeasured) {
    this.places = places;
    this.folder = folder;
    this.settings = settings;
    this.isMeasured = isMeasured;
    try {
      for (int i = 0; i < places.size(); i++) {
        if (i >= AT_ONCE) { // else they keep each other from the processor
          places.get(i - AT_ONCE).identity();
        }
        start(places.get(i));
      }
      awaitFormed();
      awaitIdleCpu();
    } catch (RuntimeException problem) {
      close();
      throw problem;
    }
  }

  List<Place> places() {
    return places;
  }

  /** Starts a node, with the key that it had before. */
  void start(Place place) {
    List<Place> publics =
        places.stream().filter(other -> other.kind() == Place.Kind.PUBLIC).toList();
    Place first = publics.get((places.indexOf(place) + 1) % publics.size());
    Map<String, Object> all = new HashMap<>(settings);
    all.put("node", place.name());
    all.put("key", folder.resolve(place.name() + ".key").toString());
    all.put("listen.host", "0.0.0.0");
    all.put("listen.port", 4130);
    all.put("peers.bootstrap", new JsonArray().add(first.address()));
    place.start(configuration(all), folder, !isMeasured.test(place));
  }

  /** Nests keys such as {@code listen.port}. */
  static JsonObject configuration(Map<String, Object> settings) {
    JsonObject configuration = new JsonObject();
    settings.forEach((key, value) -> {
      String[] names = key.split("\\.");
      if (names.length == 1) {
        configuration.put(key, value);
      } else {
        JsonObject group = configuration.getJsonObject(names[0], new JsonObject());
        configuration.put(names[0], group.put(names[1], value));
      }
    });
    return configuration;
  }

  Path logOf(Place place) {
    return folder.resolve(place.name() + ".log");
  }

  /** Writes the flight records of all nodes that run beside their logs. */
  void record() {
    places.stream().filter(Place::isReady).forEach(place -> {
      Path file = folder.resolve(place.name() + ".flight.jsonl");
      place.ask("record", new JsonObject().put("file", file.toAbsolutePath().toString()));
    });
  }

  /** Those that nobody can dial. */
  List<Place> hidden() {
    return places.stream().filter(place -> !place.kind().isDialable()).toList();
  }

  /** Until no connection has come or gone for a while. */
  private void awaitFormed() {
    places.forEach(Place::identity);
    Map<Place, Set<String>> before = Map.of();
    int steady = 0;
    for (long second = 0; steady < STEADY_SECONDS; second++) {
      if (second > FORM_SECONDS) {
        throw new IllegalStateException(
            "the nodes have not settled within " + FORM_SECONDS + " s: " + before);
      }
      pause(1);
      Map<Place, Set<String>> now = neighbours();
      steady = now.equals(before) && now.values().stream().noneMatch(Set::isEmpty) ? steady + 1 : 0;
      before = now;
    }
  }

  /** Waits until the JVMs have compiled their hot code. Twelve compilers can fill all cores. */
  static void awaitIdleCpu() {
    OperatingSystemMXBean machine =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    machine.getCpuLoad(); // each call gives the load since the previous one
    for (long second = 0; second < IDLE_SECONDS; second++) {
      pause(1);
      if (machine.getCpuLoad() < IDLE_CPU_LOAD) {
        return;
      }
    }
    System.out.println("The CPU is still busy after " + IDLE_SECONDS + " s. Times will be longer.");
  }

  static void pause(long seconds) {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (until - System.nanoTime() > 0) {
      LockSupport.parkNanos(until - System.nanoTime());
    }
  }

  /** To which nodes each has a connection of its own choice. */
  Map<Place, Set<String>> neighbours() {
    return places.stream()
        .collect(Collectors.toMap(
            place -> place,
            place -> place.peers().stream()
                .filter(peer -> !peer.getBoolean("through"))
                .map(peer -> peer.getString("peer"))
                .collect(Collectors.toSet())));
  }

  /** How many peers each node has, by its name. */
  String counts() {
    Map<Place, Set<String>> now = neighbours();
    return places.stream()
        .map(place -> place.name() + " " + now.get(place).size())
        .collect(Collectors.joining(", "));
  }

  @Override
  public void close() {
    places.forEach(Place::kill);
  }
}
