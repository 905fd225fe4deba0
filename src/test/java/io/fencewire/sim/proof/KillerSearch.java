package io.fencewire.sim.proof;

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

/** Looks for a test method or a seed that fails with the classes of this process. */
final class KillerSearch {
  private KillerSearch() {}

  /** What has failed, and its message. */
  record Failure(MutantKiller killer, String message) {}

  /**
   * {@code KillerSearch RESULT DESCRIPTION [KILLER]}. Writes the killer and its message into the
   * result file, which is empty if nothing fails, and absent if the search itself does.
   */
  public static void main(String[] args) throws IOException {
    Optional<Failure> found = args.length == 2
        ? searchConnectionSchedules()
        : search(MutantKiller.parse(args[2]), args[1]);
    Files.writeString(
        Path.of(args[0]),
        found.map(failure -> failure.killer() + "\n" + failure.message() + "\n").orElse(""));
    System.exit(0); // a failed test may have left threads
  }

  /** Runs one method or seed. */
  static Optional<Failure> run(MutantKiller killer) throws IOException {
    if (killer.isTest()) {
      return new TestMethodRunner(killer.suite())
          .failure(killer.item())
          .map(message -> new Failure(killer, message));
    }
    long seed = Long.parseLong(killer.item());
    return searchSeeds(killer.suite(), seed, seed + 1);
  }

  private static Optional<Failure> search(MutantKiller recorded, String description)
      throws IOException {
    if (recorded.isTest()) {
      TestMethodRunner test = new TestMethodRunner(recorded.suite());
      return searchMethods(recorded, description, test.methods(), test::failure);
    }
    Optional<Failure> found = recorded.isExact() ? run(recorded) : Optional.empty();
    return found.or(() -> searchSeeds(recorded.suite(), 0, Long.MAX_VALUE));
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
            method -> !method.equals(recorded.item()))
        .thenComparingLong(method -> -sharedWords(method, description));
    for (String method : methods.stream().sorted(likeliest).toList()) {
      Optional<String> message = failure.apply(method).flatMap(first -> failure.apply(method));
      if (message.isPresent()) {
        return Optional.of(new Failure(new MutantKiller(recorded.suite(), method), message.get()));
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
  private static Optional<Failure> searchConnectionSchedules() {
    return searchSeeds("node", 0, 20)
        .or(() -> searchSeeds("loops", 0, 200))
        .or(() -> searchSeeds("company", 0, 10))
        .or(() -> searchSeeds("node", 20, Long.MAX_VALUE));
  }

  private static Optional<Failure> searchSeeds(String schedule, long from, long to) {
    Silence silence = new Silence();
    try {
      return Optional.ofNullable(
              new Campaign(Schedules.named(schedule), 1).run(from, to).finding())
          .map(finding -> new Failure(
              new MutantKiller(schedule, String.valueOf(finding.seed())),
              finding.violation().toString()));
    } finally {
      silence.close();
    }
  }
}
