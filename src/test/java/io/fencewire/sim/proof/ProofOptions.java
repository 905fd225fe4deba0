package io.fencewire.sim.proof;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * How much is run; each a system property {@code proof.NAME}.
 *
 * @param product the seeds of each schedule for the product
 * @param from the first of these seeds
 * @param mutant the same for each mutant
 * @param mutants the names of those to hunt; all of them if there is no name, and none for {@code
 *     none}
 * @param timeout how long one mutant is hunted
 * @param threads how many seeds, or mutants, at a time
 */
record ProofOptions(
    List<Leg> product,
    long from,
    List<Leg> mutant,
    Set<String> mutants,
    Duration timeout,
    int threads) {
  /** From the system properties. */
  static ProofOptions ofSystem() {
    Leg node = new Leg("node", Long.getLong("proof.node.seeds", 10_000));
    return new ProofOptions(
        List.of(
            new Leg("crowd", node.seeds() / 10),
            new Leg("company", node.seeds() / 10),
            new Leg("loops", node.seeds() / 10),
            new Leg("copies", node.seeds() / 10),
            new Leg("expiry", node.seeds() / 10),
            new Leg("groups", node.seeds() / 10),
            new Leg("backpressure", node.seeds() / 10),
            new Leg("members", node.seeds() / 10),
            new Leg("owner", node.seeds() / 100),
            new Leg("drain", node.seeds() / 10),
            new Leg("links", node.seeds() / 10),
            new Leg("reader", node.seeds() / 10),
            new Leg("released", node.seeds() / 10),
            new Leg("operations", node.seeds() * 3 / 10),
            new Leg("authors", node.seeds() / 10),
            new Leg("hubs", node.seeds() / 10),
            new Leg("tables", node.seeds() / 100),
            new Leg("patterns", node.seeds() / 100),
            new Leg("reads", node.seeds() / 10),
            new Leg("sites", node.seeds() / 100),
            new Leg("fleet", node.seeds() / 100),
            node,
            new Leg("replica", Long.getLong("proof.replica.seeds", node.seeds()))),
        Long.getLong("proof.from", 0),
        mutantLegs(),
        Set.copyOf(Arrays.stream(System.getProperty("proof.mutants", "").split(","))
            .map(String::strip)
            .filter(name -> !name.isEmpty())
            .toList()),
        Duration.ofMinutes(Long.getLong("proof.mutant.minutes", 10)),
        Integer.getInteger("proof.threads", Runtime.getRuntime().availableProcessors()));
  }

  /** Whether this mutant is hunted. */
  boolean hunts(String name) {
    return mutants.isEmpty() || mutants.contains(name);
  }

  /** The names that are no mutant's: nobody would notice that it is not hunted. */
  List<String> unknown(List<String> all) {
    return mutants.stream()
        .filter(name -> !all.contains(name) && !name.equals("none"))
        .toList();
  }

  /**
   * For mutants that name no schedule. A few seeds of each kind come first: most mutants are found
   * soon by one, and never by the others.
   */
  private static List<Leg> mutantLegs() {
    long nodes = Long.getLong("proof.mutant.node.seeds", 100_000);
    return List.of(
        new Leg("node", nodes / 5_000),
        new Leg("loops", nodes / 500),
        new Leg("company", nodes / 10_000),
        new Leg("node", nodes));
  }
}
