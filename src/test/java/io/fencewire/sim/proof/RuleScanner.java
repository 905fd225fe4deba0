package io.fencewire.sim.proof;

import io.fencewire.sim.Violation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the rules that a schedule may report: the constants like D1 in its class file, and in all
 * test classes that it refers to. So it may find more rules than the schedule checks.
 */
final class RuleScanner {
  private static final Pattern CLASS = Pattern.compile("io/fencewire/[\\w/$]+");

  /** A text in the constant pool begins with the tag 1 and two bytes of length. */
  private static final Pattern RULE = Pattern.compile("\\x01\\x00([\\x02-\\x06])([A-Z]+\\d+)");

  private final Path testClasses;
  private final Map<String, Constants> files = new HashMap<>();

  RuleScanner() {
    try {
      testClasses = Path.of(
          RuleScanner.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private record Constants(List<String> classes, List<String> rules) {}

  Set<String> rules(String schedule) {
    Set<String> rules =
        new TreeSet<>(List.of(Violation.CRASH, Campaign.HANG, Campaign.DETERMINISM));
    Set<String> seen = new HashSet<>();
    Deque<String> open = new ArrayDeque<>();
    open.add(Schedules.named(schedule).get().getClass().getName().replace('.', '/'));
    while (!open.isEmpty()) {
      Constants constants = files.computeIfAbsent(open.remove(), this::read);
      rules.addAll(constants.rules());
      constants.classes().stream().filter(seen::add).forEach(open::add);
    }
    return rules;
  }

  private Constants read(String name) {
    Path file = testClasses.resolve(name + ".class");
    try {
      String bytes = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
      return new Constants(
          CLASS.matcher(bytes).results().map(MatchResult::group).distinct().toList(),
          RULE.matcher(bytes)
              .results()
              .filter(text -> text.group(1).charAt(0) == text.group(2).length())
              .map(text -> text.group(2))
              .toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
