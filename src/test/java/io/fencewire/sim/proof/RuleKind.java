package io.fencewire.sim.proof;

import java.util.List;
import java.util.Optional;

/** What it means if a rule is broken, with the worst first. */
enum RuleKind {
  /** Data is lost, or the product does or reports something wrong. */
  LOSS("Losses and other wrong results"),
  /** The code throws or doesn't end, or two runs of a seed differ. */
  CRASH("Crashes, hangs and non-determinism"),
  /** Work that could go on does not finish in time. */
  STALL("Stalls"),
  /** The work is done, but with too many bytes, connections or timers, or too slowly. */
  BUDGET("Exceeded budgets");

  private static final String ANY = "*";

  /** An id that has different meanings needs a row for each of its schedules. */
  private static final List<Row> TABLE = List.of(
      new Row(ANY, CRASH, "crash hang determinism"),
      new Row(ANY, LOSS, "B1 B3 C1 C3 CG1 CG2 CG3 CG4 CG5 CG6 D1 D2 D3 D5 D6 DP1 DP3 DP5 F4"),
      new Row(ANY, LOSS, "FI1 FI3 FI6 FI7 FI8 FO1 FO5 FO6 HR1 HR4 HR6 IS4 K1 LAN4"),
      new Row(ANY, LOSS, "M1 M2 M3 M4 M5 M6 M7 M8 M9 M10 M11 M12 M13 N1 O1 O2 O3 O4"),
      new Row(ANY, LOSS, "OB1 OB2 OB3 OB4 OB7 OB8 OB10 OB11 PA1 PA2 PA3 R1 RR1 RR2"),
      new Row(ANY, LOSS, "S1 S2 S4 S5 S6 S8 S9 S10 S11 SB1 SB3 SB4 TTL1 TTL2 TTL3 U3 U5 V1 V3"),
      new Row(ANY, LOSS, "W1 W2 W3 X1 X2 X3 X4 X5 X6 Y1 Y4 Y5"),
      new Row(ANY, STALL, "B4 B5 C2 D4 DP2 F2 F3 F5 FI2 FO3 FO4 FO7 HR2 HR3 HR5 IS1 IS2 IS3"),
      new Row(ANY, STALL, "J1 J2 J3 LAN1 LAN3 N2 OB5 OB6 OB12 PA4 RR3 SB2 U4 V2 W4 Y3"),
      new Row(ANY, BUDGET, "B2 DP4 F1 FI4 FI5 FI9 FI10 FO2 LAN2 LAN5 N3 N4 N5 N6 N7 OB9 R2"),
      new Row(ANY, BUDGET, "S3 S7 U1 U2 Y2 Y6"),
      new Row("node loops crowd company", LOSS, "L3"),
      new Row("node loops crowd company", STALL, "L1 L2"),
      new Row("reader", LOSS, "L1 L2"),
      new Row("reader", STALL, "L3 L4"),
      new Row(
          "presets", LOSS, "PR1 PR2 PR3 PR4 PR5 PR6 PR7 PR8 PR14 PR16 PR17 PR18 PR19 PR20 PR21"),
      new Row("presets", LOSS, "PR22 PR24 PR25 PR28 PR29 PR30 PR31 PR33 PR34"),
      new Row("presets", STALL, "PR9 PR10 PR11 PR12 PR13 PR15 PR23 PR26 PR27 PR32 PR35 PR36"));

  private final String title;

  RuleKind(String title) {
    this.title = title;
  }

  private record Row(String schedules, RuleKind kind, String rules) {
    boolean covers(String schedule, String rule) {
      return (schedules.equals(ANY) || List.of(schedules.split(" ")).contains(schedule))
          && List.of(rules.split(" ")).contains(rule);
    }
  }

  /** The heading in the proof's report. */
  String title() {
    return title;
  }

  /** The kind of a rule in this schedule; empty if the table lacks it. */
  static Optional<RuleKind> of(String schedule, String rule) {
    return TABLE.stream()
        .filter(row -> row.covers(schedule, rule))
        .map(Row::kind)
        .reduce((one, other) -> {
          throw new IllegalStateException(rule + " of " + schedule + " has two rows");
        });
  }

  /**
   * Refuses a misspelt rule, because a run that checks it would always pass.
   *
   * @throws IllegalArgumentException if the table has a rule for none of the schedules
   */
  static void requireKnown(List<String> schedules, List<String> rules) {
    for (String rule : rules) {
      if (schedules.stream().allMatch(schedule -> of(schedule, rule).isEmpty())) {
        throw new IllegalArgumentException(
            "there is no rule '" + rule + "' in " + String.join(", ", schedules));
      }
    }
  }
}
