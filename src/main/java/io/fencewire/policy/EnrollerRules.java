package io.fencewire.policy;

import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.RoleRights;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** What each change of a policy must leave true, so that no enroller can grant more than the owner has meant. */
final class EnrollerRules {
  private final Policy.Content content;
  private final Map<String, List<String>> reads;
  private final List<EnrollerEntry> enrollers;
  private final Map<String, RoleRights> roles = new HashMap<>();

  EnrollerRules(
      Policy.Content content, Map<String, List<String>> reads, List<EnrollerEntry> enrollers) {
    this.content = content;
    this.reads = reads;
    this.enrollers = enrollers;
    content.roles().forEach(role -> roles.put(role.name(), role));
  }

  /** Throws an {@link IllegalArgumentException} with the first rule that is broken. */
  void check() {
    for (EnrollerEntry enroller : enrollers) {
      checkRole(enroller);
      checkTemplates(enroller);
      content.entries().stream()
          .filter(entry -> !entry.isRemoved() && !isOfEnrolledNode(entry))
          .forEach(entry -> checkBeside(entry.member(), enroller));
    }
  }

  /** The owner lists an enrolled node to give it another role. */
  private boolean isOfEnrolledNode(PolicyEntry entry) {
    return !entry.isInvitation()
        && enrollers.stream().anyMatch(one -> one.covers(entry.member().name()));
  }

  private RoleRights role(String name) {
    return Objects.requireNonNull(roles.get(name));
  }

  private Stream<String> patterns(String role) {
    return Stream.concat(
        Stream.of(Right.values()).flatMap(right -> right.patterns(role(role)).stream()),
        reads.getOrDefault(role, List.of()).stream());
  }

  private void checkRole(EnrollerEntry enroller) {
    String role = enroller.role();
    if (patterns(role).anyMatch("*"::equals)) {
      throw wrong(
          enroller,
          "its role '" + role
              + "' has a right to every topic. Give that role patterns in place of '*', also for reading");
    }
    if (role.equals(HubRole.USUAL_NAME)
        || role.equals(Policy.APPLICANT_ROLE)
        || enrollers.stream().anyMatch(one -> one.hostRole().equals(role))) {
      throw wrong(
          enroller,
          "its role '" + role + "' is that of hubs, of applicants, or of an enroller's hosts");
    }
  }

  /** The enroller chooses the rest of each name, so it must not be able to spell out another template's topics. */
  private void checkTemplates(EnrollerEntry enroller) {
    patterns(enroller.role()).filter(RightPattern::hasName).forEach(pattern -> {
      String reach = RightPattern.reach(pattern, enroller.prefix());
      roles.keySet().stream()
          .sorted()
          .flatMap(this::patterns)
          .filter(other -> RightPattern.hasTemplate(other) && other.startsWith(reach))
          .findFirst()
          .ifPresent(other -> {
            throw wrong(
                enroller,
                "by the pattern '" + pattern + "', its names would get topics of '" + other
                    + "'; change the prefix or a pattern");
          });
    });
  }

  private void checkBeside(MemberStatus member, EnrollerEntry enroller) {
    if (enroller.covers(member.name())) {
      throw wrong(enroller, "it could grant the name of member '" + member.name() + "'");
    }
    for (Right right : List.of(Right.PUBLISH, Right.HANDLE)) {
      for (String own : right.patterns(role(member.role()))) {
        if (RightPattern.hasName(own)
            && right.patterns(role(enroller.role())).stream()
                .filter(RightPattern::hasName)
                .anyMatch(pattern ->
                    overlaps(own, member.name(), RightPattern.reach(pattern, enroller.prefix())))) {
          throw wrong(
              enroller,
              "its names would share topics with member '" + member.name() + "', by the pattern '"
                  + own + "'; change the prefix or a pattern");
        }
      }
    }
  }

  private static boolean overlaps(String pattern, String member, String reach) {
    String topic = RightPattern.expand(pattern, "", member, true);
    return topic != null
        && (topic.startsWith(reach) || (RightPattern.isPrefix(pattern) && reach.startsWith(topic)));
  }

  private static IllegalArgumentException wrong(EnrollerEntry enroller, String why) {
    return new IllegalArgumentException(
        "enroller '" + enroller.name() + "' would be unsafe: " + why);
  }
}
