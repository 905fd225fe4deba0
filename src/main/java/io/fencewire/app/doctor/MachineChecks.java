package io.fencewire.app.doctor;

import static io.fencewire.app.doctor.FindingKind.CLOCK_SKEW;
import static io.fencewire.app.doctor.FindingKind.COMPONENT_DOWN;
import static io.fencewire.app.doctor.FindingKind.DEGRADED;
import static io.fencewire.app.doctor.FindingKind.DISK_TOO_SMALL;
import static io.fencewire.app.doctor.FindingKind.DISK_VOLATILE;
import static io.fencewire.app.doctor.FindingKind.HEAP_TOO_SMALL;
import static io.fencewire.app.doctor.FindingKind.MACHINE_MISSING;
import static io.fencewire.app.doctor.FindingKind.NO_PEERS;
import static io.fencewire.app.doctor.FindingKind.SLOTS_FULL;

import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.gossip.GossipOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.service.reach.ReachOptions;
import io.fencewire.storage.journal.JournalOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The checks of a node's disk, heap, clock, connections and health. They do no I/O. */
public final class MachineChecks {
  private static final long MIB = 1 << 20;

  /** The heap of an idle connection with its logs and cached keys. docs/explanation/performance.md has the measurement. */
  private static final long CONNECTION_BYTES = 64 << 10;

  private static final int OTHER_FILES = 1_024;
  private static final Duration SKEW_MAX = Duration.ofSeconds(30);
  private static final String SYNCHRONIZE =
      "Turn on NTP on both machines, for example with 'timedatectl set-ntp true'.";

  /** The fix for each cause of a degraded node. */
  private static final Map<String, String> FIXES = Map.of(
      "redundancy",
          "Start the missing machine, or replace it as in docs/how-to/replace-a-hub.md. A new hub only needs time to catch up. If the network is to have only one hub, leave hubRole out of its groups.",
      "disk",
          "Free space on the disk, or repair it. The node's log has the system's error. For a file's damaged content, start a node that has the file.",
      "damage", "Restore or delete the named file, as in docs/how-to/damaged-files.md.",
      "reader",
          "Fix or start the named reader or group. 'fencewire reader list' and 'fencewire group list' show their lag and dead letters.",
      "backlog",
          "Start the reader or the hub that the rule waits for. 'fencewire rule list' names it.",
      "loss",
          "Check the node's retention rules and storage.maxAge, which also delete unsent messages. Then run 'fencewire flush --accept-loss', or let the application flush with acceptLoss.",
      "bridge", "Start the node that consumes the bridged address.",
      "certificate",
          "Renew the files of admin.certificateFile and admin.keyFile. The node loads them without a restart.",
      "membership",
          "As the owner, look the node up with 'fencewire member list', and resume it or give it a new invitation.");

  private MachineChecks() {}

  /** {@code stored} is what the node has stored on the file system. */
  static CheckOutcome disk(JournalOptions storage, String fileSystem, long free, long stored) {
    long capacity = free + stored;
    // Indexes, tables and open segments take up to half as much as the messages.
    long forMessages = storage.keepBytes() + storage.keepBytes() / 2;
    long needed = forMessages + storage.fileBytes();
    long forFiles = (capacity / 10 * 9 - forMessages) / MIB;
    return new CheckOutcome("disk")
        .addIf(
            Set.of("tmpfs", "ramfs").contains(fileSystem),
            DISK_VOLATILE,
            storage.folder() + " is on " + fileSystem + ", so a reboot deletes all messages.",
            "Stop the node, and move its directory to a persistent volume.")
        .addIf(
            free < Math.min(256 * MIB, storage.keepBytes() / 4),
            FindingKind.DISK_ALMOST_FULL,
            "The disk of " + storage.folder() + " has only " + free / MIB
                + " MiB free, so the node evicts early, and its writes may soon fail.",
            "Free space on the disk, or enlarge it.")
        .addIf(
            needed > capacity,
            DISK_TOO_SMALL,
            "With its indexes, storage.maxBytes and files.maxBytes need up to " + needed / MIB
                + " MiB, but the disk of " + storage.folder() + " has room for " + capacity / MIB
                + " MiB.",
            "Add " + ((needed - capacity) / MIB + 1) + " MiB to the disk, or "
                + (forFiles > 0 ? "set files.maxBytes to " + forFiles + "MiB" : "lower both limits")
                + ". A lower limit deletes what exceeds it.");
  }

  /** What the settings allow to be in use with this many connections. The collector needs as much again. */
  private static long heapInUse(NodeOptions options, long connections) {
    long queues = Math.min(
        options.server().queues().totalBytes(),
        connections * options.server().queues().outboundBytes());
    return options.gossip().journalBytes()
        + connections * CONNECTION_BYTES
        + queues
        + 2
            * options.journal().tableBytes()
            * options.journal().rules().tables().size();
  }

  /** Compares the heap with what the settings allow for this many connections. */
  public static CheckOutcome heap(ConfigurationFacts node, long heapBytes, long connections) {
    long needed = heapInUse(node.options(), connections);
    return new CheckOutcome("heap")
        .addIf(
            needed > heapBytes,
            HEAP_TOO_SMALL,
            "The cache, the connections and the configured tables may take " + needed / MIB
                + " MiB, but the heap has " + heapBytes / MIB + " MiB.",
            "Start the node with -Xmx" + 2 * needed / MIB
                + "m, or lower cache.maxBytes and tables.maxBytes.");
  }

  /** Checks that the node reaches its network, and has slots for more peers. */
  public static CheckOutcome connections(
      ConfigurationFacts node, RoleAnswer.UplinkAnswer uplink, long inbound, long slots) {
    int doubled = 2 * node.options().server().inboundMax();
    return new CheckOutcome("connections")
        .addIf(
            uplink.via().equals("none") && (node.isEdge() || inbound == 0),
            NO_PEERS,
            (node.isEdge() ? "The node reaches no hub or gateway" : "The node is not connected")
                + (uplink.problem().isEmpty() ? "." : ": " + uplink.problem()),
            "Start the other nodes, and open the hubs' listen.port in their firewalls. 'fencewire connect HOST:PORT' says why a dial fails.")
        .addIf(
            slots > 0 && inbound * 10 >= slots * 9L,
            SLOTS_FULL,
            inbound + " of " + slots
                + " inbound slots are taken. A node behind NAT that gets no slot receives no messages.",
            node.options().gossip().carry() == GossipOptions.Carry.SITE
                    && doubled > ReachOptions.DEVICES_MAX
                ? "Add another gateway to the site."
                : "Set peers.inbound to " + doubled
                    + ". So many connections need a heap of at least "
                    + 2 * heapInUse(node.options(), doubled) / MIB + " MiB, and a limit of "
                    + (2 * doubled + OTHER_FILES) + " open files.");
  }

  /**
   * Reports what the node's health checks have found.
   *
   * @param down why each component is down
   * @param causes the description of each cause that degrades the node
   * @param failure why some health checks have no result; null if all have one
   */
  public static CheckOutcome health(
      Map<String, String> down, Map<String, String> causes, @Nullable Throwable failure) {
    CheckOutcome outcome =
        failure == null ? new CheckOutcome("health") : CheckOutcome.unknown("health", failure);
    down.forEach((part, why) -> outcome.addIf(
        true,
        COMPONENT_DOWN,
        "The component " + part + " is down: " + why,
        "Look for the cause in the log, and restart the JVM that runs it."));
    causes.forEach((cause, detail) -> outcome.addIf(
        !detail.isEmpty(),
        cause.equals("redundancy") ? MACHINE_MISSING : DEGRADED,
        "The node is degraded (" + cause + "): " + detail,
        FIXES.getOrDefault(cause, "See docs/reference/health.md.")));
    return outcome;
  }

  /** Reports the authors whose timestamps were ahead of the node's clock. */
  public static CheckOutcome peerClocks(List<String> skews) {
    return new CheckOutcome("peer-clocks")
        .addIf(
            !skews.isEmpty(),
            CLOCK_SKEW,
            "A recent message shows that " + String.join("; ", skews) + ".",
            SYNCHRONIZE);
  }

  /** Compares the node's time with the times at which this machine has sent its request and received the reply. */
  public static CheckOutcome clock(Instant sent, Instant ofNode, Instant received) {
    boolean isAhead = ofNode.isAfter(received);
    Duration skew = isAhead ? Duration.between(received, ofNode) : Duration.between(ofNode, sent);
    return new CheckOutcome("clock")
        .addIf(
            skew.compareTo(SKEW_MAX) >= 0,
            CLOCK_SKEW,
            "The node's clock is " + skew.toSeconds() + " s " + (isAhead ? "ahead of" : "behind")
                + " this machine's. In tables, the later timestamp wins.",
            SYNCHRONIZE);
  }
}
