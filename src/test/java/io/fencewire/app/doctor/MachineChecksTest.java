package io.fencewire.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.common.EnumNames;
import io.fencewire.options.NodeSettings;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MachineChecksTest {
  private static final long MIB = 1 << 20;
  private final ConfigurationFacts node = ConfigurationFacts.of(
      NodeSettings.read(JsonObject.of("cache", JsonObject.of("maxBytes", "64MiB"))));

  @Test
  void theSuggestedQuotaFitsTheDisk() {
    assertThat(text(MachineChecks.disk(JournalOptions.NONE, "ext4", 2_000 * MIB, 0)))
        .contains("disk-too-small", "files.maxBytes to 264MiB");
    assertThat(text(MachineChecks.disk(
            JournalOptions.NONE.withFileBytes(264 * MIB), "ext4", 2_000 * MIB, 0)))
        .contains("passed");
    assertThat(text(MachineChecks.disk(JournalOptions.NONE, "tmpfs", 9_000 * MIB, 0)))
        .contains("disk-volatile");
    assertThat(text(MachineChecks.disk(JournalOptions.NONE, "ext4", 100 * MIB, 9_000 * MIB)))
        .contains("disk-almost-full", "only 100 MiB free");
  }

  @Test
  void theHeapMustHoldTheQueuesOfThePresentConnections() {
    assertThat(text(MachineChecks.heap(node, 100 * MIB, 3))).contains("passed");
    assertThat(text(MachineChecks.heap(node, 100 * MIB, 1_000)))
        .contains("heap-too-small", "-Xmx381m");
  }

  @Test
  void slotsAreReportedBeforeTheLastOneIsTaken() {
    RoleAnswer.UplinkAnswer uplink = new RoleAnswer.UplinkAnswer("peers", false, 0, 0, "");
    assertThat(text(MachineChecks.connections(node, uplink, 26, 30))).contains("passed");
    assertThat(text(MachineChecks.connections(node, uplink, 27, 30)))
        .contains(
            "slots-full", "peers.inbound to 60", "a heap of at least 165 MiB", "1144 open files");
  }

  @Test
  void aSlowReplyIsNoClockSkew() {
    Instant sent = Instant.EPOCH;
    Instant received = sent.plusSeconds(100);
    assertThat(text(MachineChecks.clock(sent, sent.plusSeconds(50), received))).contains("passed");
    assertThat(text(MachineChecks.clock(sent, sent.minusSeconds(30), received)))
        .contains("30 s behind");
    assertThat(text(MachineChecks.clock(sent, received.plusSeconds(40), received)))
        .contains("40 s ahead");
  }

  @Test
  void aHealthCheckWithoutAResultHidesNoOtherFinding() {
    assertThat(text(MachineChecks.health(
            Map.of("gossip", "no reply"),
            Map.of("disk", "full", "redundancy", ""),
            new IOException("timeout"))))
        .contains("unknown", "timeout", "component-down", "(disk): full")
        .doesNotContain("machine-missing");
  }

  @Test
  void aMissingStandbyHasAFixForANetworkWithOneHub() {
    assertThat(text(MachineChecks.health(Map.of(), Map.of("redundancy", "no standby"), null)))
        .contains("machine-missing", "leave hubRole out");
  }

  @Test
  void theManualHasEveryFindingWithItsSeverity() throws IOException {
    String page = Files.readString(Path.of("docs/reference/health.md"));
    for (FindingKind kind : FindingKind.values()) {
      assertThat(page).contains("| `" + kind.id() + "` | " + EnumNames.of(kind.severity) + " |");
    }
  }

  private static String text(CheckOutcome outcome) {
    return CheckOutcome.report(List.of(outcome)).encode();
  }
}
