package io.fencewire.api;

import io.fencewire.bus.message.HubDrainMessage.DrainState;
import io.fencewire.bus.message.ReaderMessage.HubConfirmations;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides from the answers of a hub's stores and groups whether it is drained. What is unknown counts as missing. */
final class HubDrainJudge {
  private final List<DrainState> stores;
  private final List<String> refusals;
  private final List<String> failures;
  private final List<String> configuredGroups;

  /** Takes the answers of the node's JVMs, and the error of each JVM that gave none. */
  HubDrainJudge(List<DrainState> answers, List<String> failures) {
    this.stores = answers.stream().filter(one -> one.refusal().isEmpty()).toList();
    this.configuredGroups =
        answers.stream().flatMap(one -> one.groups().stream()).toList();
    this.refusals = answers.stream()
        .map(DrainState::refusal)
        .filter(text -> !text.isEmpty())
        .distinct()
        .toList();
    this.failures = failures.stream()
        .map(cause -> "a JVM of the node did not answer: " + cause)
        .toList();
  }

  /** Whether the node runs in no JVM. */
  boolean isAbsent() {
    return stores.isEmpty() && refusals.isEmpty() && failures.isEmpty();
  }

  /** Why no store has answered; null if one has. */
  @Nullable
  String obstacle() {
    return stores.isEmpty() ? String.join("; ", failures.isEmpty() ? refusals : failures) : null;
  }

  /** The JVMs that did not answer. */
  List<String> failures() {
    return failures;
  }

  /** The groups that must confirm. While the node starts or stops, a configured one is not among those that run. */
  List<String> groupsToAsk(List<String> running) {
    return Stream.concat(running.stream(), configuredGroups.stream()).distinct().toList();
  }

  boolean isDraining() {
    return !stores.isEmpty() && stores.stream().allMatch(DrainState::isDraining);
  }

  /**
   * The verdict. A hub that has the data of all stores may cover any group, and each group needs one such hub.
   *
   * @param groups the answer of each group, by its name
   * @param unknown why the list of groups, or the answer of one, is missing
   */
  HubDrainStatus status(Map<String, HubConfirmations> groups, List<String> unknown) {
    int storeCount = stores.size() + failures.size();
    if (!isDraining()) {
      return new HubDrainStatus(false, false, storeCount, 0, Map.of(), failures);
    }
    Set<PeerId> hubs = new LinkedHashSet<>();
    stores.forEach(store -> hubs.addAll(store.missing().keySet()));
    groups.values().forEach(group -> hubs.addAll(group.missing().keySet()));

    List<String> problems = new ArrayList<>(failures);
    problems.addAll(unknown);
    if (hubs.isEmpty()) {
      problems.add("no other hub is known");
    }
    groups.forEach((name, group) -> {
      if (group.missing().isEmpty()) {
        problems.add("group '" + name + "' has no other hub");
      }
    });

    Map<PeerId, List<String>> missing = new LinkedHashMap<>();
    hubs.forEach(hub -> missing.put(hub, missingAt(hub, groups)));
    Set<PeerId> complete =
        hubs.stream().filter(hub -> missingData(hub).isEmpty()).collect(Collectors.toSet());
    boolean isDrained = problems.isEmpty()
        && !complete.isEmpty()
        && groups.values().stream()
            .allMatch(group ->
                complete.stream().anyMatch(hub -> "".equals(group.missing().get(hub))));
    return new HubDrainStatus(
        true, isDrained, storeCount, groups.size() + unknown.size(), missing, problems);
  }

  private List<String> missingData(PeerId hub) {
    return stores.stream()
        .map(store -> store.missing().getOrDefault(hub, "it is unknown which messages it has"))
        .filter(text -> !text.isEmpty())
        .distinct()
        .toList();
  }

  private List<String> missingAt(PeerId hub, Map<String, HubConfirmations> groups) {
    List<String> reasons = new ArrayList<>(missingData(hub));
    groups.forEach((name, group) -> {
      String reason = group.missing().getOrDefault(hub, "it is not among the group's hubs");
      if (!reason.isEmpty() && !group.missing().isEmpty()) {
        reasons.add("group '" + name + "': " + reason);
      }
    });
    return List.copyOf(reasons);
  }
}
