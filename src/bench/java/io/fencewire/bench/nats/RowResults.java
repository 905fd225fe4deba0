package io.fencewire.bench.nats;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The figures of all rounds of a row. A contender that did not run has NaN. */
final class RowResults {
  private final Map<ContenderKind, List<List<RowFigure>>> rounds =
      new EnumMap<>(ContenderKind.class);

  void add(ContenderKind kind, List<RowFigure> round) {
    rounds.computeIfAbsent(kind, none -> new ArrayList<>()).add(round);
  }

  /** Any one round, for the names and units of the lines. */
  List<RowFigure> lines() {
    return anyContender().stream().findFirst().orElse(List.of());
  }

  double median(ContenderKind kind, int line) {
    double[] sorted =
        eachRound().mapToDouble(round -> value(kind, round, line)).sorted().toArray();
    return sorted[sorted.length / 2];
  }

  /** How many times Fencewire's median is better than the baseline's. */
  double ratio(ContenderKind baseline, int line) {
    return advantage(line, median(ContenderKind.FENCEWIRE, line), median(baseline, line));
  }

  /** The ratio of each round, from the lowest to the highest. */
  double[] ratios(ContenderKind baseline, int line) {
    return eachRound()
        .mapToDouble(round -> advantage(
            line, value(ContenderKind.FENCEWIRE, round, line), value(baseline, round, line)))
        .sorted()
        .toArray();
  }

  private double advantage(int line, double fencewire, double baseline) {
    return lines().get(line).isHigherBetter() ? fencewire / baseline : baseline / fencewire;
  }

  private double value(ContenderKind kind, int round, int line) {
    List<List<RowFigure>> own = rounds.get(kind);
    return own == null ? Double.NaN : own.get(round).get(line).value();
  }

  private IntStream eachRound() {
    return IntStream.range(0, anyContender().size());
  }

  private List<List<RowFigure>> anyContender() {
    return rounds.values().stream().findFirst().orElse(List.of());
  }
}
