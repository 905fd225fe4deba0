package io.fencewire.policy;

import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.WireException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What policy format 3 adds.
 *
 * @param manifestTopics by the hash of a manifest, prefixes that cover the topics of its batches. Without them, it may have any topic
 */
public record Delegation(List<EnrollerEntry> enrollers, Map<Bytes, List<String>> manifestTopics) {
  /** That of a network which has just been upgraded. */
  static final Delegation EMPTY = new Delegation(List.of(), Map.of());

  private static final int PREFIXES_MAX = 4;
  private static final int PREFIX_CHARS_MAX = 32;

  /** One prefix for each first level among these topics; none if that would make too many. */
  static List<String> summarize(TopicFilter topics) {
    Map<String, String> byLevel = new TreeMap<>();
    Stream.concat(topics.topics().stream(), topics.prefixes().stream())
        .forEach(topic -> byLevel.merge(
            topic.split("[/.]", 2)[0], commonStart(topic, topic), Delegation::commonStart));
    return byLevel.size() > PREFIXES_MAX || byLevel.containsValue("")
        ? List.of()
        : List.copyOf(byLevel.values());
  }

  private static String commonStart(String one, String other) {
    int end = 0;
    while (end < Math.min(PREFIX_CHARS_MAX, Math.min(one.length(), other.length()))
        && one.codePointAt(end) == other.codePointAt(end)) {
      end += Character.charCount(one.codePointAt(end));
    }
    return one.substring(0, end);
  }

  /** The prefixes of the topics on which a manifest may have batches. */
  List<String> topicsOf(Manifest.Name manifest) {
    return manifestTopics.getOrDefault(manifest.hash(), List.of(""));
  }

  void encode(List<String> roles, List<Manifest.Name> manifests, ByteWriter out) {
    out.u8(enrollers.size());
    enrollers.forEach(enroller -> enroller.encode(roles, out));
    for (Manifest.Name manifest : manifests) {
      PolicyCodec.encode(manifestTopics.getOrDefault(manifest.hash(), List.of()), out);
    }
  }

  static Delegation decode(List<RoleRights> roles, List<Manifest.Name> manifests, ByteReader in)
      throws WireException {
    List<EnrollerEntry> enrollers = new ArrayList<>();
    Set<Object> seen = new HashSet<>();
    for (int left = in.u8("enrollers"); left > 0; left--) {
      EnrollerEntry enroller = EnrollerEntry.decode(roles, in);
      if (!seen.add(enroller.name())
          || !seen.add(EnrollerEntry.tagOf(enroller.key()))
          || enrollers.size() == EnrollerEntry.ENROLLERS_MAX) {
        throw new WireException(
            "a policy repeats an enroller, or has more than " + EnrollerEntry.ENROLLERS_MAX);
      }
      enrollers.add(enroller);
    }
    Map<Bytes, List<String>> topics = new HashMap<>();
    for (Manifest.Name manifest : manifests) {
      List<String> prefixes = List.copyOf(PolicyCodec.patterns(in));
      if (!seen.add(manifest.hash())) {
        throw new WireException("a policy repeats a manifest");
      }
      if (!prefixes.isEmpty()) {
        topics.put(manifest.hash(), prefixes);
      }
    }
    return new Delegation(List.copyOf(enrollers), Map.copyOf(topics));
  }
}
