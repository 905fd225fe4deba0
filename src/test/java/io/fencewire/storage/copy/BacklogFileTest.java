package io.fencewire.storage.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.SyncMessage.OffsetReport;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.journal.Backpressure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BacklogFileTest {
  @Test
  void theSampleIsReadAndWrittenUnchanged() throws IOException, WireException {
    PeerId node = PeerId.parse("02".repeat(PeerId.SIZE));
    LogId log = new LogId(PeerId.parse("01".repeat(PeerId.SIZE)), 7);
    OffsetReport report = new OffsetReport(
        new Position(log, 5, 20),
        List.of(new LogRange(log, 2, 3)),
        List.of(new LogRange(log, 4, 9)));
    BacklogFile file = new BacklogFile(
        Map.of("orders*", 1_800_000_000_000L),
        Map.of(
            new Backpressure.AwaitedReader("billing", "office"),
            List.of(new OffsetClient.NodeReport(node, report))),
        Map.of());
    byte[] sample = Files.readAllBytes(Path.of("src/test/resources/released/files/backlog.state"));

    assertThat(BacklogFile.decode(sample)).isEqualTo(file);
    assertThat(file.encode()).isEqualTo(sample);
  }

  @Test
  void aHubOfTheFifthReleaseHasSavedDeadLettersAndSelectors() throws Exception {
    Backpressure.AwaitedReader archive = new Backpressure.AwaitedReader("archive", "anna");

    BacklogFile file = BacklogFile.decode(Files.readAllBytes(
        Path.of("src/test/resources/released/files/fifth/hub2/messages/backlog.state")));

    assertThat(file.readers().get(archive))
        .flatMap(saved -> saved.report().letters())
        .map(letter -> letter.from() + " to " + letter.to())
        .containsExactly("2 to 2");
    assertThat(file.coverage().get(new BacklogFile.RuleReader("scans/*", archive)))
        .flatMap(ReaderCoverage.NodeAnswer::selectors)
        .containsExactly("scans/north");
    assertThat(file.coverage().values().stream().flatMap(List::stream))
        .flatMap(ReaderCoverage.NodeAnswer::selectors)
        .as("with the topic of the group that only the other hub has")
        .contains("parcels");
  }
}
