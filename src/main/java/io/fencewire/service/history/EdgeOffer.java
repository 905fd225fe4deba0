package io.fencewire.service.history;

import static io.fencewire.bus.message.DirectMessage.FindProviders.EDGE;

import io.fencewire.bus.message.SyncMessage.UnmirroredTopics;
import io.fencewire.common.Sha256;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.TopicSelector;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What an edge node has beyond its peers, as hashes of topics. It is the name of a service, so offers
 * of the same topics silence each other.
 *
 * @param own topics of its own logs, which no other node may have
 * @param others topics of other authors' logs
 * @param revision changes when its own logs may have grown without its peers
 */
record EdgeOffer(Set<String> own, Set<String> others, String revision) {
  /** More topics don't fit a service's name, and count as all. */
  private static final int TOPICS_MAX = 20;

  private static final String ALL = "*";

  static EdgeOffer of(UnmirroredTopics topics) {
    return new EdgeOffer(hashes(topics.own()), hashes(topics.others()), "");
  }

  EdgeOffer withRevision(int number) {
    return new EdgeOffer(own, others, HexFormat.of().toHexDigits(number));
  }

  /** Null for another service. */
  static @Nullable EdgeOffer parse(Service service) {
    String[] parts = service.topic().split(":", -1);
    return service.topic().startsWith(EDGE) && parts.length == 4
        ? new EdgeOffer(split(parts[1]), split(parts[2]), parts[3])
        : null;
  }

  private static Set<String> split(String text) {
    return text.isEmpty() ? Set.of() : new TreeSet<>(List.of(text.split(",", -1)));
  }

  private static Set<String> hashes(List<String> topics) {
    return topics.size() > TOPICS_MAX
        ? Set.of(ALL)
        : new TreeSet<>(topics.stream().map(EdgeOffer::hash).toList());
  }

  /** A hash can't be compared with a pattern, so that wants all. */
  static String hash(String topic) {
    return TopicSelector.isPattern(topic)
        ? ALL
        : HexFormat.of().formatHex(Sha256.of(topic.getBytes(StandardCharsets.UTF_8)), 0, 2);
  }

  Service service() {
    return new Service(
        EDGE + String.join(":", String.join(",", own), String.join(",", others), revision), false);
  }

  boolean isEmpty() {
    return own.isEmpty() && others.isEmpty();
  }

  /** Whether one of its two lists has a topic with one of these hashes. */
  static boolean matches(Set<String> offered, Collection<String> wanted) {
    return (offered.contains(ALL) || wanted.contains(ALL))
        ? !wanted.isEmpty() && !offered.isEmpty()
        : offered.stream().anyMatch(wanted::contains);
  }
}
