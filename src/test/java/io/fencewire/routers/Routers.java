package io.fencewire.routers;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** Runs one scenario in a network that is there: {@code deploy/routers.sh} makes it. */
public final class Routers {
  private final List<Place> places;
  private final Path folder;

  private Routers(List<Place> places, Path folder) {
    this.places = places;
    this.folder = folder;
  }

  /** A folder, the scenario with its size, and the places. */
  public static void main(String[] args) throws IOException {
    List<Place> places = Arrays.stream(args).skip(3).map(Place::new).toList();
    Routers routers = new Routers(places, Files.createDirectories(Path.of(args[0])));
    boolean holds = routers.run(args[1], Long.parseLong(args[2]));
    OperatingSystemMXBean machine = ManagementFactory.getOperatingSystemMXBean();
    System.out.printf(
        "%nThe machine has %d processors, and had a load of %.1f: times are longer on a busy one.%n",
        machine.getAvailableProcessors(), machine.getSystemLoadAverage());
    System.exit(holds ? 0 : 1);
  }

  private boolean run(String what, long size) {
    return switch (what) {
      case "pairs" -> {
        boolean usual = in(Map.of(), site -> new Pairs().run(site));
        boolean withFewPeers = in(Map.of("peers.outbound", 2), site -> new Pairs().run(site));
        yield usual && withFewPeers;
      }
      case "quiet" -> quiet(size);
      case "losses" ->
        in(
            Map.of("flight.entries", 20_000),
            place -> !place.kind().isDialable(),
            site -> new Losses(site).run(size));
      case "workers" ->
        in(Map.of(), place -> !place.kind().isDialable(), site -> new Workers(site).run(size));
      case "transfer" ->
        in(
            Map.of("relay.rateLimit", Transfer.PASS + "B", "heartbeat.interval", "1s"),
            place -> place.kind().isDialable(),
            site -> new Transfer(site).run(size << 20));
      case "paths" -> inTwoSites(false, sites -> new PathTable(sites).run());
      case "punch" -> inTwoSites(false, sites -> new PunchScenario(sites).run((int) size));
      case "switch" -> inTwoSites(false, sites -> new SwitchScenario(sites).run(size));
      case "faults" -> inTwoSites(false, sites -> new PathFaultScenario(sites).run((int) size));
      case "speed" -> inTwoSites(true, sites -> new SpeedScenario(sites).run(size * 1_000_000));
      case "lan" -> inTwoSites(false, sites -> new SameLanScenario(sites).run(size * 1_000_000));
      default -> throw new IllegalArgumentException("no such scenario: " + what);
    };
  }

  private boolean inTwoSites(boolean isCompiled, Predicate<SiteNetwork> scenario) {
    try (SiteNetwork sites = new SiteNetwork(folder, isCompiled)) {
      return scenario.test(sites);
    }
  }

  /** In a network with these settings. */
  private <T> T in(Map<String, Object> settings, Function<Site, T> scenario) {
    return in(settings, all -> true, scenario);
  }

  private <T> T in(
      Map<String, Object> settings, Predicate<Place> isMeasured, Function<Site, T> scenario) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("peers.addressBook", "");
    try (Site site = new Site(places, folder, all, isMeasured)) {
      System.out.println("\n" + places.size() + " nodes"
          + (settings.isEmpty() ? "" : " with " + settings) + "; peers of each: " + site.counts());
      return scenario.apply(site);
    }
  }

  private boolean quiet(long seconds) {
    Map<String, Object> steady = Map.of("peers.rotationInterval", "1h", "heartbeat.jitter", 0);
    Map<String, Object> off = new HashMap<>(steady);
    off.put("discovery.scope", "off");
    Silence silence = in(steady, site -> new Silence(site, seconds));
    Silence without = in(off, site -> new Silence(site, seconds));
    Report report = new Report();
    report.check("no node looks for another", silence.messages() == 0);
    report.check(
        "at most 1 % more bytes than with discovery.scope = off",
        silence.bytes() <= 1.01 * without.bytes());
    return report.holds();
  }
}
