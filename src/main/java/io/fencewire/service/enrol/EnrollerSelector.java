package io.fencewire.service.enrol;

import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.EnrolmentAnswer;
import io.fencewire.policy.EnrolmentAnswer.Outcome;
import io.fencewire.policy.EnrolmentSettings;
import io.fencewire.policy.Policy;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the enroller of a device's next application. A round asks them in their order, and ends with the first that decides.
 * So a device never asks a later one because an earlier one has refused or deferred it.
 */
final class EnrollerSelector {
  private final EnrolmentSettings settings;
  // The names of those that have not decided in this round.
  private final Set<String> skipped = new HashSet<>();
  // The last answer of each, in words.
  private final Map<String, String> answers = new LinkedHashMap<>();
  // The names of those whose last answer was that they are full.
  private final Set<String> full = new HashSet<>();
  // The names of those that are open to this device.
  private List<String> names = List.of();
  private String refusal = "";

  EnrollerSelector(EnrolmentSettings settings) {
    this.settings = settings;
  }

  /** Null if none of the policy is open to this device. */
  @Nullable
  EnrollerEntry choose(Policy policy) {
    List<EnrollerEntry> open = settings.candidates(policy);
    names = open.stream().map(EnrollerEntry::name).toList();
    answers.keySet().retainAll(names);
    if (skipped.containsAll(names)) {
      skipped.clear();
    }
    if (open.isEmpty()) {
      refusal = policy.enrollers().stream().anyMatch(settings::hasCodeOf)
          ? "the owner has retired the enroller of its code; give it a code of another one"
          : "";
    }
    return open.stream()
        .filter(one -> !skipped.contains(one.name()))
        .findFirst()
        .orElse(null);
  }

  /** An application has got an answer that is no grant. */
  void answered(EnrollerEntry enroller, EnrolmentAnswer answer) {
    String name = enroller.name();
    String text = "enroller '" + name + "' " + verb(answer.outcome()) + ": " + answer.reason();
    if (answer.outcome() == Outcome.FULL) {
      full.add(name);
    } else {
      full.remove(name);
    }
    if (answer.outcome() == Outcome.REFUSED || answer.outcome() == Outcome.DEFERRED) {
      refusal = answer.outcome() == Outcome.REFUSED ? text : "";
      answers.keySet().removeIf(other -> !other.equals(name) && !skipped.contains(other));
      skipped.clear();
    } else {
      skipped.add(name);
      if (settings.hasCodeOf(enroller)) {
        text += ". Its code works only at enroller '" + name + "', so "
            + (full.contains(name) ? "" : "bring that one back, or ")
            + "give this node a code of another";
      }
    }
    answers.put(name, text);
  }

  private static String verb(Outcome outcome) {
    return switch (outcome) {
      case UNREACHED -> "was not reached";
      case UNAVAILABLE -> "can't decide now";
      case FULL -> "is full";
      case DEFERRED -> "has deferred it";
      case REFUSED -> "has refused it";
      case GRANTED -> throw new IllegalArgumentException("a grant ends the applications");
    };
  }

  private boolean areAllFull() {
    return !names.isEmpty() && full.containsAll(names);
  }

  /** What its enrollers have last answered. */
  String problem() {
    return (areAllFull() ? "all its enrollers are full, so it needs another: " : "")
        + String.join("; ", answers.values());
  }

  /** The reason, if the last decision was a refusal or if all are full; else empty. */
  String refusal() {
    return areAllFull() ? problem() : refusal;
  }
}
