package io.fencewire.sim.proof;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The next seed of each schedule and its failing seeds, kept between runs of the proof. */
final class SeedFile {
  private static final String FAILED = ".failed";

  private final PropertyFile file;

  SeedFile(Path file) throws IOException {
    this.file = new PropertyFile(file);
  }

  /** A seed that has broken a rule, and has not passed it since. */
  record FailedSeed(long seed, String rule) {}

  long next(String schedule) {
    return file.get(schedule).map(Long::parseLong).orElse(0L);
  }

  List<FailedSeed> failed(String schedule) {
    return ProofOptions.list(file.get(schedule + FAILED).orElse("")).stream()
        .map(text -> text.split(" "))
        .map(parts -> new FailedSeed(Long.parseLong(parts[0]), parts[1]))
        .toList();
  }

  void save(String schedule, long next, Collection<FailedSeed> failed) throws IOException {
    file.put(Map.of(
        schedule,
        String.valueOf(next),
        schedule + FAILED,
        failed.stream()
            .map(one -> one.seed() + " " + one.rule())
            .collect(Collectors.joining(","))));
  }
}
