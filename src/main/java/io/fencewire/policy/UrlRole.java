package io.fencewire.policy;

import io.fencewire.peer.DialTarget;
import io.fencewire.peer.RoleRights;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Encodes the URLs of a policy as the patterns of a role that no member has. Releases 4 and 5 reject a policy with a URL
 * among its addresses, or with a further field. They accept this role, and pass the policy on.
 */
final class UrlRole {
  /** An owner can't choose this name. */
  static final String NAME = "@urls";

  private UrlRole() {}

  /** Whether a policy with these roles has room for this one. */
  static boolean fitsBeside(List<RoleRights> roles) {
    return roles.size() < PolicyCodec.ROLES_MAX
        && roles.stream().noneMatch(role -> role.name().equals(NAME));
  }

  /** The content as it is written: its URLs have moved from its addresses into the role. */
  static Policy.Content embed(Policy.Content content) {
    Policy.Extension extension = content.extension();
    if (extension == null || !extension.listsUrls()) {
      return content;
    }
    List<String> urls = extension.bootstrap().stream()
        .filter(DialTarget::isWebSocket)
        .map(DialTarget::toString)
        .toList();
    List<RoleRights> roles = new ArrayList<>(content.roles());
    roles.add(new RoleRights(NAME, urls, List.of(), List.of()));
    return content.with(
        roles,
        extension.withBootstrap(
            extension.bootstrap().stream().filter(one -> !one.isWebSocket()).toList(), false));
  }

  /** The reverse. The role stays an ordinary one if an owner of an earlier release has used it as such. */
  static Policy.Content extract(Policy.Content content) {
    Policy.Extension extension = content.extension();
    RoleRights role = content.roles().stream()
        .filter(one -> one.name().equals(NAME))
        .findFirst()
        .orElse(null);
    if (extension == null
        || role == null
        || content.entries().stream().anyMatch(entry -> entry.member().role().equals(NAME))
        || !role.publish().stream().allMatch(UrlRole::isUrl)) {
      return content;
    }
    Map<String, List<String>> reads = new HashMap<>(extension.reads());
    reads.remove(NAME);
    List<DialTarget> addresses = Stream.concat(
            extension.bootstrap().stream(), role.publish().stream().map(DialTarget::parse))
        .limit(Invitation.ADDRESSES_MAX)
        .toList();
    return content.with(
        content.roles().stream().filter(one -> !one.equals(role)).toList(),
        extension.withReads(reads).withBootstrap(addresses, true));
  }

  private static boolean isUrl(String text) {
    try {
      return DialTarget.parse(text).isWebSocket();
    } catch (IllegalArgumentException wrong) {
      return false;
    }
  }
}
