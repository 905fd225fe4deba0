package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.HeldBackReport;
import io.fencewire.api.OwnerOptions;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.fencewire.storage.journal.RetentionClass;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A thief signs another batch under the number of a valid one, and leaves it at a neighbour. */
@Tag("slow")
class ForgedTwinTest {
  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final OwnedFleet fleet = new OwnedFleet(world, 2, 2);

  @Test
  void theHeldListLeavesItOut() throws IOException {
    OwnedFleet.Device meter = fleet.add(fleet.invite("meter", OwnedFleet.TILL));
    OwnedFleet.Device neighbour = fleet.add(fleet.invite("neighbour", OwnedFleet.TILL));
    meter.host.start();
    fleet.run(3);
    meter.order(0);
    fleet.run(1);
    assertThat(fleet
            .command(new OwnerOptions(), session -> session.remove("meter"))
            .cause())
        .isNull();
    Batch valid = fleet.hub.orders().get(0);
    Bytes network = meter.network().id();
    Batch twin = Batch.signed(
        network,
        valid.log(),
        valid.number(),
        valid.first(),
        valid.time() + 1,
        valid.topic(),
        List.of(Bytes.wrap(valid.message(0))),
        valid.certificate(),
        meter.host.node.identity()::sign);
    JournalContext context = new JournalContext(
        new NetworkBatchFilter(network, batch -> true),
        neighbour.identity(),
        neighbour.host.memoryBytes,
        valid::time,
        world::now,
        world.generator());
    try (DiskJournal journal = DiskJournal.openStepped(
        neighbour.host.folder.mount(), neighbour.host.journal, context, () -> {})) {
      journal.addLive(twin, 1, RetentionClass.WANTED, true);
      journal.step();
    }
    neighbour.host.start();
    fleet.run(5);

    HeldBackReport held =
        fleet.command(new OwnerOptions(), session -> session.heldBack("meter")).result();

    assertThat(world.violation()).isNull();
    assertThat(held.batches()).isEmpty();
    assertThat(fleet.warnings).anyMatch(text -> text.contains("forged"));
  }
}
