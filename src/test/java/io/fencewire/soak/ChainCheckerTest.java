package io.fencewire.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.blackbox.HistoryEvent;
import io.fencewire.soak.ChainChecker.Rule;
import io.fencewire.soak.ChainChecker.Violation;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChainCheckerTest {
  private static final String HISTORY = """
      1 till order 1
      2 till ack 1 t/1 1
      3 till order 2
      4 till ack 2 t/1 2
      5 till order 3
      6 till ack 3 t/1 3
      7 billing-a gap t/1 1 1
      8 billing-a book 2 t/1 2
      9 billing-a book 3 t/1 3
      10 billing-a fault kill
      11 billing-b book 3 t/1 3
      12 billing-a repaired kill
      13 stolen removed
      14 stolen order 50
      15 office price tea 7
      16 office ship 1
      17 billing-a ship 2
      18 office ship 3
      19 hub margins
      20 office file 8
      21 office fetched 8 true
      22 till fetched 8 true
      20000 till order 4
      20001 billing-b book 4 t/1 4
      20002 test faults-ended
      20003 office handled 9
      20004 till reply 9 9
      20005 office table true tea 7
      20006 till table true tea 7
      20007 office healthy
      20008 till healthy
      """;

  @Test
  void anExpiredGapAndARepeatAfterAKillAreNoViolations() {
    assertThat(rules(HISTORY)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      LOST_ORDER,    book 2 t/1 2,             idle
      LOST_ORDER,    gap t/1 1 1,              gap t/2 1 1
      WRONG_GAP,     book 2 t/1 2,             gap t/1 2 2
      DUPLICATE,     fault kill,               fault partition
      WRONG_GAP,     hub margins,              till refused 3
      NOT_SHIPPED,   ship 2,                   ship 1
      LOST_FILE,     till fetched 8,           stolen fetched 8
      WRONG_FILE,    till fetched 8 true,      till fetched 8 false
      READ_DENIED,   hub margins,              till margins
      WRONG_REPLY,   reply 9 9,                reply 9 8
      NOT_CONVERGED, reply 9 9,                unanswered 9
      NOT_CONVERGED, true tea 7,               true tea 6
      NOT_CONVERGED, till table true tea 7,    till table true tea 8
      NOT_CONVERGED, till table true,          till table false
      NOT_CONVERGED, till healthy,             till unhealthy
      """)
  void aChangedEventIsAViolation(Rule rule, String event, String replacement) {
    assertThat(rules(HISTORY.replace(event, replacement))).containsOnly(rule);
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      OUT_OF_ORDER,     billing-b book 1 t/1 1
      DUPLICATE,        billing-b book 4 t/1 4
      DUPLICATE,        office handled 9
      REMOVED_ACCEPTED, billing-b book 50 s/1 1
      REMOVED_ACCEPTED, office ship 50
      CRASH,            hub crashed with exit code 3
      """)
  void aFurtherEventIsAViolation(Rule rule, String event) {
    assertThat(rules(HISTORY + "30000 " + event)).containsOnly(rule);
  }

  @Test
  void anOrderInAnOutboxMustArriveUnlessItWasRefused() {
    assertThat(rules(HISTORY + "30000 till refused 5")).isEmpty();
    assertThat(rules(HISTORY + "30000 till accepted 5 t/1 5"))
        .containsOnly(Rule.LOST_ORDER, Rule.NOT_SHIPPED);
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      till accepted 5,  till ack 5
      till fault,       gateway fault
      hub idle,         till repaired partition
      hub idle,         office ship 5
      30000 till,       31000 till
      late t/1 5,       late t/1 6
      """)
  void aGapMayHaveAnOrderOfAnAbsentTillThatBecomesADeadLetter(String event, String replacement) {
    String absent = HISTORY + """
        30000 till order 5
        30000 till accepted 5 t/1 5
        32000 till fault partition
        40000 hub idle
        60000 billing-b gap t/1 5 5
        62000 till repaired partition
        63000 office ship 5
        64000 billing-b late t/1 5
        """;
    assertThat(rules(absent)).isEmpty();
    assertThat(rules(absent.replace(event, replacement))).contains(Rule.WRONG_GAP);
  }

  @Test
  void aFailoverOfAHubMayRepeatOnlyRecentShipments() {
    String repeat = HISTORY + "30000 office ship 4\n%d %s fault kill\n50000 billing-a ship 4";
    assertThat(rules(repeat.formatted(31_000, "hub-a"))).isEmpty();
    assertThat(rules(repeat.formatted(41_000, "hub-a"))).containsOnly(Rule.DUPLICATE);
    assertThat(rules(repeat.formatted(31_000, "gateway"))).containsOnly(Rule.DUPLICATE);
  }

  @Test
  void bothJvmsMayBookUntilTheirClusterHasMerged() {
    String split = HISTORY + """
        30000 billing-a fault pause
        40000 billing-a repaired pause
        52000 billing-a book 5 t/1 5
        52001 billing-b book 5 t/1 5
        """;
    assertThat(rules(split)).containsOnly(Rule.DUPLICATE);
    assertThat(rules(split + "53000 billing-b log WARN b is merging to a")).isEmpty();
    assertThat(rules(split + "63000 billing-b log WARN b is merging to a"))
        .containsOnly(Rule.DUPLICATE);
  }

  @Test
  void oneJvmMustStopWithin10SecondsOfTheEndOfAMerge() {
    String split = HISTORY + """
        25000 billing-b log WARN b is merging to a
        %d billing-b merged
        52000 billing-a book 5 t/1 5
        52001 billing-b book 5 t/1 5
        """;
    assertThat(rules(split.formatted(42_000))).isEmpty();
    assertThat(rules(split.formatted(41_999))).containsOnly(Rule.DUPLICATE);
  }

  @Test
  void onlyAnUnacknowledgedTailMayFollowTheNextRun() {
    String late = HISTORY + "30000 billing-b book 6 t/2 1\n30001 billing-b book 5 t/1 5\n";
    assertThat(rules(late)).isEmpty();
    assertThat(rules(late + "30002 till ack 5 t/1 5\n30003 office ship 5"))
        .containsOnly(Rule.OUT_OF_ORDER);
  }

  private static List<Rule> rules(String history) {
    List<HistoryEvent> events = history.lines().map(HistoryEvent::parse).toList();
    return ChainChecker.check(events, List.of("office", "till", "stolen"), 3).stream()
        .map(Violation::rule)
        .toList();
  }
}
