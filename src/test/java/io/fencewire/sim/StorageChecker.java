package io.fencewire.sim;

import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.sim.ReplicaNetwork.Fault;
import io.fencewire.storage.journal.ConfiguredTableSpec;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Draws a host's retention rules and configured table, and knows what they promise to keep. */
final class StorageChecker {
  /** More than a schedule publishes on the quiet topic, even if crashes leave it several times. */
  private static final long QUIET_BYTES = 128 << 10;

  private static final ConfiguredTableSpec TABLE =
      new ConfiguredTableSpec("busy", "", "key", "gone");

  private final ReplicaNetwork network;
  private final ReplicaHost host;
  private final JournalOptions plain;
  private final boolean hasRules;
  private final boolean hasTable;
  private final Set<MessageId> retained = new LinkedHashSet<>();
  private final Set<MessageId> inTable = new HashSet<>();
  private boolean retainsQuiet;

  StorageChecker(ReplicaNetwork network, ReplicaHost host, JournalOptions plain) {
    this.network = network;
    this.host = host;
    this.plain = plain;
    this.hasRules = plain.folder() != null && network.draws(Fault.STORAGE_RULES);
    this.hasTable = plain.folder() != null && network.draws(Fault.STORAGE_RULES);
  }

  /** The options of the next start. Rules come, change and go. */
  JournalOptions nextOptions() {
    if (!plain.rules().retentionClasses().isEmpty() || plain.rules().retainsAll()) {
      return plain; // the schedule has its own
    }
    Choices choices = network.world.choices();
    List<RetentionRule> rules = new ArrayList<>();
    retainsQuiet = hasRules && !choices.oneIn(4);
    if (retainsQuiet) {
      rules.add(new RetentionRule("q*", network.scale * QUIET_BYTES, Duration.ZERO));
      host.folder.records().forEach(record -> retain(record.batch()));
    } else {
      retained.clear();
    }
    if (hasRules && !choices.oneIn(3)) {
      rules.add(new RetentionRule(
          "busy",
          network.scale * choices.among(12 << 10, 32 << 10),
          network.draws(Fault.EXPIRY) ? Duration.ofSeconds(30) : null));
    }
    StorageRules all = new StorageRules(rules, hasTable ? List.of(TABLE) : List.of());
    if (hasRules || hasTable) {
      host.note(() -> "has the rules " + all);
    }
    return plain
        .keeping(plain.keepBytes()
            + rules.stream().mapToLong(RetentionRule::keepBytes).sum())
        .with(all);
  }

  private void retain(Batch batch) {
    if (retainsQuiet && batch.topic().equals("quiet")) {
      retained.addAll(MessageLedger.ids(batch));
    }
  }

  void written(Batch batch) {
    retain(batch);
    if (hasTable && host.app() != null && batch.topic().equals(TABLE.topic())) {
      inTable.addAll(MessageLedger.ids(batch));
    }
  }

  /** The table's file may be behind, and the log may have lost the rest. */
  void crashed() {
    inTable.clear();
  }

  void damaged(Batch batch) {
    MessageLedger.ids(batch).forEach(retained::remove);
    MessageLedger.ids(batch).forEach(inTable::remove);
  }

  void lostFolder() {
    retained.clear();
    inTable.clear();
  }

  /** For D4: the messages that the configured table has seen. All tables have to reflect them. */
  Set<MessageId> inTable(String topic) {
    return topic.equals(TABLE.topic()) ? inTable : Set.of();
  }

  /** K1: a rule that is within its limits loses no message. */
  void check() {
    Set<MessageId> missing = new LinkedHashSet<>(retained);
    host.folder.records().forEach(one -> MessageLedger.ids(one.batch()).forEach(missing::remove));
    if (!missing.isEmpty()) {
      network.world.fail(
          "K1",
          host + " has lost " + MessageLedger.name(missing.iterator().next())
              + " although its retention rule had space");
    }
  }
}
