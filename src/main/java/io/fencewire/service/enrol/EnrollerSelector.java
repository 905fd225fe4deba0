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
  private String refusal = "";

  EnrollerSelector(EnrolmentSettings settings) {
    this.settings = settings;
  }

  /** Null if none of the policy is open to this device. */
  @Nullable
  EnrollerEntry choose(Policy policy) {
    List<EnrollerEntry> open = settings.candidates(policy);
    List<String> names = open.stream().map(EnrollerEntry::name).toList();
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
    if (answer.outcome() == Outcome.REFUSED || answer.outcome() == Outcome.DEFERRED) {
      refusal = answer.outcome() == Outcome.REFUSED ? text : "";
      answers.keySet().removeIf(other -> !other.equals(name) && !skipped.contains(other));
      skipped.clear();
    } else {
      skipped.add(name);
      if (settings.hasCodeOf(enroller)) {
        text += ". Its code works only at enroller '" + name
            + "', so bring that one back, or give this node a code of another";
      }
    }
    answers.put(name, text);
  }

  private static String verb(Outcome outcome) {
    return switch (outcome) {
      case UNREACHED -> "was not reached";
      case UNAVAILABLE -> "can't decide now";
      case DEFERRED -> "has deferred it";
      case REFUSED -> "has refused it";
      case GRANTED -> throw new IllegalArgumentException("a grant ends the applications");
    };
  }

  /** What its enrollers have last answered. */
  String problem() {
    return String.join("; ", answers.values());
  }

  /** The reason, if the last decision was a refusal; else empty. */
  String refusal() {
    return refusal;
  }
}
