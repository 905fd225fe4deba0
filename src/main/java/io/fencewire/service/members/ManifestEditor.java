package io.fencewire.service.members;

import io.fencewire.policy.Manifest;
import io.fencewire.policy.NodeProfile;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adds, shrinks and merges the manifests of a draft. One whose digests are not here stays as it is. */
final class ManifestEditor {
  private final PolicyEditor draft;
  private final Map<Manifest.Name, Manifest> known;
  private final Map<Bytes, TopicFilter> topics;

  /** It keeps {@code topics} up to date: see {@link OwnerHistory#manifestTopics}. */
  ManifestEditor(
      PolicyEditor draft, Map<Manifest.Name, Manifest> known, Map<Bytes, TopicFilter> topics) {
    this.draft = draft;
    this.known = new LinkedHashMap<>(known);
    this.topics = topics;
  }

  PolicyEditor draft() {
    return draft;
  }

  List<Manifest> manifests() {
    return List.copyOf(known.values());
  }

  /** Adds a manifest of the first digests that fit, and returns their number. */
  int add(List<Bytes> digests, @Nullable TopicFilter itsTopics) {
    if (!digests.isEmpty() && draft.manifests().size() == PolicyEditor.MANIFESTS_MAX) {
      merge();
    }
    Manifest added =
        Manifest.of(digests.subList(0, Math.min(digests.size(), draft.manifestCapacity())));
    draft.addManifest(register(added, itsTopics));
    return added.name().count();
  }

  /** Frees a quarter of the places. Every node fetches the results, so the smallest neighbours are merged. */
  private void merge() {
    while (draft.manifests().size() > PolicyEditor.MANIFESTS_MAX * 3 / 4) {
      List<Manifest.Name> all = draft.manifests();
      List<Manifest.Name> pair = IntStream.range(1, all.size())
          .mapToObj(index -> all.subList(index - 1, index + 1))
          .filter(known.keySet()::containsAll)
          .min(Comparator.comparingInt(two -> two.get(0).count() + two.get(1).count()))
          .orElse(null);
      if (pair == null) {
        return;
      }
      TopicFilter one = topics.get(pair.get(0).hash());
      TopicFilter other = topics.get(pair.get(1).hash());
      replace(
          pair,
          digest -> true,
          one == null || other == null ? null : NodeProfile.union(one, other));
    }
  }

  /** Drops the digests that fail a test. */
  void retain(Predicate<Bytes> isKept) {
    retainStored(isKept, List.of());
  }

  /** Drops the digests that no replica stores, unless a silent one, which takes these topics, may. */
  void retainStored(Predicate<Bytes> isStored, List<TopicFilter> silent) {
    for (Manifest.Name name : draft.manifests()) {
      TopicFilter own = topics.get(name.hash());
      if (known.containsKey(name) && silent.stream().noneMatch(taken -> isCarriedBy(name, taken))) {
        replace(List.of(name), isStored, own);
      }
    }
  }

  /** Whether a replica that takes these topics may store a batch of any manifest. */
  boolean isCarriedBy(TopicFilter taken) {
    return draft.manifests().stream().anyMatch(name -> isCarriedBy(name, taken));
  }

  private boolean isCarriedBy(Manifest.Name name, TopicFilter taken) {
    TopicFilter own = topics.get(name.hash());
    return own == null || matchesAny(own, taken) || matchesAny(taken, own);
  }

  private static boolean matchesAny(TopicFilter filter, TopicFilter names) {
    return Stream.concat(names.topics().stream(), names.prefixes().stream())
        .anyMatch(filter::matches);
  }

  private void replace(
      List<Manifest.Name> old, Predicate<Bytes> isKept, @Nullable TopicFilter itsTopics) {
    Manifest next = Manifest.of(old.stream()
        .flatMap(name -> Objects.requireNonNull(known.get(name)).digests())
        .filter(isKept)
        .distinct()
        .toList());
    draft.replaceManifests(old, register(next, itsTopics));
  }

  private Manifest.Name register(Manifest manifest, @Nullable TopicFilter itsTopics) {
    known.put(manifest.name(), manifest);
    if (itsTopics != null) {
      topics.put(manifest.name().hash(), itsTopics);
      draft.setManifestTopics(manifest.name(), itsTopics);
    }
    return manifest.name();
  }
}
