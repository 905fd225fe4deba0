package io.fencewire.sim.proof;

import io.fencewire.sim.Schedule;
import io.fencewire.sim.Silence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Looks for a test method or a seed that fails with the classes of this process. */
final class KillerSearch {
  private KillerSearch() {}

  /**
   * What has failed, and its message.
   *
   * @param killer with one method or rule
   * @param seed empty for a test
   */
  record Failure(MutantKiller killer, Optional<Long> seed, String message) {
    /** Reads what {@link #text} writes. */
    static Failure parse(String text) {
      String[] lines = text.split("\n", 3);
      return new Failure(MutantKiller.parse(lines[0]), number(lines[1]), lines[2].strip());
    }

    String text() {
      return killer + "\n" + seed.map(String::valueOf).orElse("") + "\n" + message + "\n";
    }

    @Override
    public String toString() {
      return killer + seed.map(number -> ", seed " + number).orElse("");
    }
  }

  /**
   * The seeds to try.
   *
   * @param cached comes first
   * @param from the first of all the others
   */
  record Seeds(Optional<Long> cached, long from) {
    /** Those that are left after this one. */
    Seeds after(long seed) {
      return new Seeds(Optional.empty(), cached.equals(Optional.of(seed)) ? from : seed + 1);
    }
  }

  /**
   * {@code KillerSearch RESULT DESCRIPTION CACHED_SEED FIRST_SEED [KILLER]}. Writes the failure into
   * the result file, which is empty if nothing fails, and absent if the search itself does.
   */
  public static void main(String[] args) throws IOException {
    Seeds seeds = new Seeds(number(args[2]), Long.parseLong(args[3]));
    Optional<Failure> found = args.length == 4
        ? searchConnectionSchedules(seeds.from())
        : search(MutantKiller.parse(args[4]), args[1], seeds);
    Files.writeString(Path.of(args[0]), found.map(Failure::text).orElse(""));
    System.exit(0); // a failed test may have left threads
  }

  /** Runs the method of a failure again, or its seed with only its rule. */
  static Optional<Failure> repeat(MutantKiller killer, Optional<Long> seed) throws IOException {
    if (seed.isEmpty()) {
      return new TestMethodRunner(killer.suite())
          .failure(killer.items().get(0))
          .map(message -> new Failure(killer, seed, message));
    }
    return searchRange(Schedules.named(killer.suite()), killer.items(), seed.get(), seed.get() + 1);
  }

  private static Optional<Failure> search(MutantKiller recorded, String description, Seeds seeds)
      throws IOException {
    if (recorded.isTest()) {
      TestMethodRunner test = new TestMethodRunner(recorded.suite());
      return searchMethods(recorded, description, test.methods(), test::failure);
    }
    return searchSeeds(Schedules.named(recorded.suite()), recorded.items(), seeds);
  }

  /** Checks only these rules, so that a schedule with other violations can kill a mutant too. */
  static Optional<Failure> searchSeeds(
      Supplier<Schedule> schedules, List<String> rules, Seeds seeds) {
    return seeds
        .cached()
        .flatMap(seed -> searchRange(schedules, rules, seed, seed + 1))
        .or(() -> searchRange(schedules, rules, seeds.from(), Long.MAX_VALUE));
  }

  /**
   * Tries the recorded method, then those whose names are closest to the mutant's description. A
   * method must fail twice, because a cold JVM on a busy machine can miss a deadline.
   */
  static Optional<Failure> searchMethods(
      MutantKiller recorded,
      String description,
      List<String> methods,
      Function<String, Optional<String>> failure) {
    Comparator<String> likeliest = Comparator.<String, Boolean>comparing(
            method -> !recorded.items().contains(method))
        .thenComparingLong(method -> -sharedWords(method, description));
    for (String method : methods.stream().sorted(likeliest).toList()) {
      Optional<String> message = failure.apply(method).flatMap(first -> failure.apply(method));
      if (message.isPresent()) {
        return Optional.of(new Failure(
            new MutantKiller(recorded.suite(), method), Optional.empty(), message.get()));
      }
    }
    return Optional.empty();
  }

  /** Compares the first four letters, so that endings don't matter. */
  private static long sharedWords(String method, String description) {
    return Arrays.stream(method.split("(?=[A-Z])"))
        .filter(word -> word.length() >= 4)
        .map(word -> word.substring(0, 4).toLowerCase(Locale.ROOT))
        .filter(description.toLowerCase(Locale.ROOT)::contains)
        .count();
  }

  /** A few seeds of each come first: most mutants are killed soon by one, and never by another. */
  private static Optional<Failure> searchConnectionSchedules(long from) {
    Supplier<Schedule> node = Schedules.named("node");
    return searchRange(node, List.of(), from, from + 20)
        .or(() -> searchRange(Schedules.named("loops"), List.of(), from, from + 200))
        .or(() -> searchRange(Schedules.named("company"), List.of(), from, from + 10))
        .or(() -> searchRange(node, List.of(), from + 20, Long.MAX_VALUE));
  }

  private static Optional<Failure> searchRange(
      Supplier<Schedule> schedules, List<String> rules, long from, long to) {
    Silence silence = new Silence();
    try {
      return Optional.ofNullable(new Campaign(() -> schedules.get().checking(rules), 1)
              .run(from, to)
              .finding())
          .map(finding -> new Failure(
              new MutantKiller(finding.schedule(), finding.violation().rule()),
              Optional.of(finding.seed()),
              finding.violation().toString()));
    } finally {
      silence.close();
    }
  }

  private static Optional<Long> number(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(Long.parseLong(text));
  }
}
