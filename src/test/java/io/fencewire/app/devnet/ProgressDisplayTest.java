package io.fencewire.app.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProgressDisplayTest {
  private final ByteArrayOutputStream shown = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(shown, true, StandardCharsets.UTF_8);

  @Test
  void elsewhereThanOnATerminalEachMomentIsOneLine() {
    ProgressDisplay table = new ProgressDisplay(out, false);
    table.show(moment(2));
    table.show(moment(2));
    assertThat(lines())
        .hasSize(2)
        .allMatch(line -> line.equals("  12 s  3 connections, 10 published, 17 of 20 delivered,"
            + " 4 rotations, 0 unexplained"));
  }

  @Test
  void nodesWithTooFewPeersAreNamed() {
    assertThat(
            moment(List.of(), new ConnectivityCheck.Connectivity(3, 5, false)).line())
        .startsWith("  12 s  3 connections, 3 alone, 2 with too few peers, 10 published");
  }

  @Test
  void onATerminalTheTableIsDrawnAgainInItsPlace() {
    ProgressDisplay table = new ProgressDisplay(out, true);
    table.show(moment(2));
    assertThat(lines()).hasSize(4);
    assertThat(lines().get(1)).isEqualTo("  devnet-0          3     1     2          2        17");
    table.show(moment(2));
    assertThat(shown.toString(StandardCharsets.UTF_8)).contains("\u001b[4A\u001b[J");
  }

  @Test
  void aTableIsNoLongerThanAScreen() {
    List<String> lines = ProgressDisplay.lines(moment(200));
    assertThat(lines).hasSize(33).contains("  and 170 more");
  }

  private List<String> lines() {
    return shown.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private static ProgressDisplay.Moment moment(int nodes) {
    List<ProgressDisplay.Row> rows = IntStream.range(0, nodes)
        .mapToObj(node -> new ProgressDisplay.Row("devnet-" + node, 1, 2, 2, 17))
        .toList();
    return moment(rows, new ConnectivityCheck.Connectivity(0, 0, true));
  }

  private static ProgressDisplay.Moment moment(
      List<ProgressDisplay.Row> rows, ConnectivityCheck.Connectivity formation) {
    return new ProgressDisplay.Moment(
        12, rows, 3, formation, new ProgressDisplay.Progress(10, 17, 20), 0);
  }
}
