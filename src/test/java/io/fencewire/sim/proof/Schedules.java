package io.fencewire.sim.proof;

import io.fencewire.gossip.GossipScheduleAdapter;
import io.fencewire.sim.BackpressureSchedule;
import io.fencewire.sim.CompanySchedule;
import io.fencewire.sim.CopySchedule;
import io.fencewire.sim.CrowdSchedule;
import io.fencewire.sim.DirectSchedule;
import io.fencewire.sim.DrainSchedule;
import io.fencewire.sim.EdgeAuthorSchedule;
import io.fencewire.sim.ExpirySchedule;
import io.fencewire.sim.FailoverSchedule;
import io.fencewire.sim.FileSchedule;
import io.fencewire.sim.FleetSchedule;
import io.fencewire.sim.GroupSchedule;
import io.fencewire.sim.HubRoleSchedule;
import io.fencewire.sim.HubSchedule;
import io.fencewire.sim.IsolationSchedule;
import io.fencewire.sim.LanSchedule;
import io.fencewire.sim.LinkSchedule;
import io.fencewire.sim.LoopsSchedule;
import io.fencewire.sim.MatrixCell;
import io.fencewire.sim.MatrixSchedule;
import io.fencewire.sim.MemberSchedule;
import io.fencewire.sim.NodeSchedule;
import io.fencewire.sim.OperationsSchedule;
import io.fencewire.sim.OutboxSchedule;
import io.fencewire.sim.OwnerSchedule;
import io.fencewire.sim.PatternSchedule;
import io.fencewire.sim.PresetSchedule;
import io.fencewire.sim.ReadRightsSchedule;
import io.fencewire.sim.ReaderSchedule;
import io.fencewire.sim.ReplicaSchedule;
import io.fencewire.sim.Schedule;
import io.fencewire.sim.SiteSchedule;
import io.fencewire.sim.StandbySchedule;
import io.fencewire.sim.TableSchedule;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The schedules there are, by the names that commands and files use. */
final class Schedules {
  private static final Map<String, Supplier<Schedule>> ALL = new TreeMap<>(Map.ofEntries(
      Map.entry("node", Schedules::node),
      Map.entry("crowd", () -> new CrowdSchedule(0)),
      Map.entry("company", CompanySchedule::new),
      Map.entry("replica", ReplicaSchedule::new),
      Map.entry("operations", OperationsSchedule::new),
      Map.entry("expiry", ExpirySchedule::new),
      Map.entry("groups", GroupSchedule::new),
      Map.entry("standby", StandbySchedule::new),
      Map.entry("isolation", IsolationSchedule::new),
      Map.entry("gossip", GossipScheduleAdapter::new),
      Map.entry("drain", DrainSchedule::new),
      Map.entry("reader", ReaderSchedule::new),
      Map.entry("backpressure", BackpressureSchedule::new),
      Map.entry("copies", CopySchedule::new),
      Map.entry("roles", HubRoleSchedule::new),
      Map.entry("outbox", OutboxSchedule::new),
      Map.entry("presets", PresetSchedule::new),
      Map.entry("members", MemberSchedule::new),
      Map.entry("owner", OwnerSchedule::new),
      Map.entry("links", LinkSchedule::new),
      Map.entry("hubs", HubSchedule::new),
      Map.entry("authors", EdgeAuthorSchedule::new),
      Map.entry("tables", TableSchedule::new),
      Map.entry("patterns", PatternSchedule::new),
      Map.entry("reads", ReadRightsSchedule::new),
      Map.entry("sites", SiteSchedule::new),
      Map.entry("lan", LanSchedule::new),
      Map.entry("direct", DirectSchedule::new),
      Map.entry("files", FileSchedule::new),
      Map.entry("failover", FailoverSchedule::new),
      Map.entry("matrix", MatrixSchedule::new),
      Map.entry("sitematrix", () -> new MatrixSchedule(MatrixCell.FAILOVER, measurement -> {})),
      Map.entry("fleet", FleetSchedule::new),
      Map.entry("loops", LoopsSchedule::new)));

  private static final Path MEMORY = Path.of("/dev/shm");
  private static final String PREFIX = "fencewire-nodes-";

  private Schedules() {}

  static List<String> names() {
    return List.copyOf(ALL.keySet());
  }

  /**
   * Makes schedules of this name.
   *
   * @throws IllegalArgumentException if there is none; names those there are
   */
  static Supplier<Schedule> named(String name) {
    Supplier<Schedule> found = ALL.get(name);
    if (found == null) {
      throw new IllegalArgumentException(
          "there is no schedule '" + name + "'; one of " + ALL.keySet() + " would be right");
    }
    return found;
  }

  /**
   * Whole nodes, whose address books lie in a directory that goes with this process; in memory
   * where there is such a place, because to wait for a disk takes longer than the rest of a
   * schedule.
   */
  private static Schedule node() {
    try {
      Path scratch = Files.isWritable(MEMORY)
          ? Files.createTempDirectory(MEMORY, PREFIX)
          : Files.createTempDirectory(PREFIX);
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(scratch.toFile())));
      return new NodeSchedule(scratch);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(File file) {
    File[] inside = file.listFiles();
    if (inside != null) {
      for (File each : inside) {
        delete(each);
      }
    }
    if (!file.delete()) {
      file.deleteOnExit(); // somebody writes to it still
    }
  }
}
