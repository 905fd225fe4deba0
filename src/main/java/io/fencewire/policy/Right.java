package io.fencewire.policy;

import io.fencewire.peer.RoleRights;
import io.fencewire.protocol.wire.TopicMessage;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a role grants on a topic, in the order of the policy's bytes. Reading is a {@link ReadScope}. */
public enum Right {
  PUBLISH,
  /** To receive requests and streams. */
  HANDLE,
  /** To send requests, and open streams. */
  REQUEST;

  /** The topic on which manifests are fetched. */
  static final String MEMBERS = TopicMessage.OF_KEEPERS + "members";

  /** The only internal topic with messages: route lookups. */
  private static final String LOOKUPS = TopicMessage.OF_NODES + "cards";

  /** The internal topics of requests and streams that every member needs. */
  private static final Set<String> SERVICES = Stream.of(
          "reach",
          "pass",
          "pass.internal",
          "come",
          "topology",
          "lookups",
          "devices",
          "hubs",
          "deadline",
          "kept.devices",
          "kept.groups",
          "kept.blobs",
          "kept.sync",
          "kept.distance",
          "kept.extensions",
          "kept.issuer",
          "kept.replica",
          "kept.members")
      .map(name -> TopicMessage.OF_NODES + name)
      .collect(Collectors.toUnmodifiableSet());

  /** The patterns of this right in a role. */
  public List<String> patterns(RoleRights role) {
    return switch (this) {
      case PUBLISH -> role.publish();
      case HANDLE -> role.handle();
      case REQUEST -> role.request();
    };
  }

  /** Whether a role has this right. No pattern matches an internal topic. */
  boolean isGranted(RoleRights role, String topic, Predicate<String> matches) {
    if (TopicMessage.isInternal(topic)) {
      return this == PUBLISH ? topic.equals(LOOKUPS) : SERVICES.contains(topic);
    }
    for (String pattern : patterns(role)) {
      if (matches.test(pattern)) {
        return true;
      }
    }
    return false;
  }
}
