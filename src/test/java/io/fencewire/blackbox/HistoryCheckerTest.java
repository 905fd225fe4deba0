package io.fencewire.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fencewire.blackbox.HistoryChecker.Rule;
import io.fencewire.blackbox.HistoryChecker.Violation;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class HistoryCheckerTest {
  private static final String FIRST_AT_B = "deliver replay L 1 7 100";
  private static final String CORRECT = """
      0 a start folder
      0 b start memory
      0 a peers b
      0 b peers a
      1 a publish 7 k set
      1 a ack 7 L 1
      2 a publish 8 k set
      2 a ack 8 L 2
      3 a deliver reader L 1 7 100
      2000 b deliver replay L 1 7 100
      2000 b deliver replay L 2 8 101
      2001 a publish 9 k remove
      2002 a killed copy
      3000 a start folder
      3001 a deliver replay L 1 7 100
      3001 a deliver replay L 2 8 101
      3002 a deliver reader L 1 7 100
      3002 a deliver reader L 2 8 101
      4000 b stored copy 7
      4000 b stored copy 8
      5000 a table true k 8
      5000 b table true k 8
      """;

  @Test
  void aReaderMayRepeatMessagesAfterAKill() {
    expect(CORRECT);
  }

  @Test
  void anAcknowledgedMessageMustBeInTheFolderAtTheKill() {
    expect(without("stored copy 8"), Rule.LOST_ACK);
  }

  @Test
  void aSkipAtTheStartOfALogIsFound() {
    expect(without("b " + FIRST_AT_B), Rule.SILENT_SKIP);
    expect(without("reader L 1"), Rule.SILENT_SKIP);
  }

  @Test
  void aReaderContinuesAfterAKillAndAReplayStartsAgain() {
    expect(without("3002 a deliver reader L 1"));
    expect(
        without("3001 a deliver replay L 1").replace("3 a deliver reader", "3 a deliver replay"),
        Rule.SILENT_SKIP);
  }

  @Test
  void aGapIsWrongOnlyIfAPeerHadTimeToListTheMessage() {
    String gap = CORRECT.replace("b " + FIRST_AT_B, "b gap replay L 1 1");
    expect(gap, Rule.WRONG_GAP);
    expect(gap.replace("b peers a", "b peers"));
    expect(gap.replace("2000 b gap", "500 b gap"));
  }

  @Test
  void aGapForTheOwnStoreIsWrongWithoutAnyPeer() {
    expect(CORRECT.replace("a deliver reader L 2 8 101", "a gap reader L 2 2"), Rule.WRONG_GAP);
  }

  @Test
  void aMissingTailIsFound() {
    expect(without("b deliver replay L 2"), Rule.NOT_CONVERGED);
    expect(without("reader L 2"), Rule.NOT_CONVERGED);
    expect(CORRECT + "5001 b stored copy 9", Rule.NOT_CONVERGED);
  }

  @Test
  void everyTableMustBeCompleteAndEqualTheFold() {
    expect(CORRECT.replace("true k 8", "true k 7"), Rule.NOT_CONVERGED);
    expect(CORRECT.replace("true k 8", "true k 8 other 8"), Rule.NOT_CONVERGED);
    expect(CORRECT.replace("8 k set", "8 k remove"), Rule.NOT_CONVERGED);
    expect(CORRECT.replace("true", "false"), Rule.NOT_CONVERGED);
    expect(without("b table"), Rule.NOT_CONVERGED);
  }

  @Test
  void anInterruptedPublishCountsInAllTablesOrInNone() {
    expect(CORRECT.replace("true k 8", "true"));
    expect(CORRECT.replace("a table true k 8", "a table true"), Rule.NOT_CONVERGED);
  }

  @Test
  void duplicatesAndCrashesAreFound() {
    expect(CORRECT + "5001 b " + FIRST_AT_B, Rule.DUPLICATE);
    expect(CORRECT + "5001 b crashed with exit code 3", Rule.CRASH);
  }

  private static String without(String text) {
    return CORRECT.lines().filter(line -> !line.contains(text)).collect(Collectors.joining("\n"));
  }

  private static void expect(String history, Rule... broken) {
    List<Violation> found =
        HistoryChecker.check(history.lines().map(HistoryEvent::parse).toList());
    assertEquals(
        List.of(broken), found.stream().map(Violation::rule).distinct().toList(), found::toString);
  }
}
