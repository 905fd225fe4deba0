package io.fencewire.policy;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rights to publish that one policy grants and another does not. Immutable. */
public final class RightLoss {
  private static final String ID = "{id}";

  private final Policy before;
  private final Policy after;
  private final Set<String> patterns = new LinkedHashSet<>();

  /**
   * Compares two policies.
   *
   * @param issuers the invitation key of each node
   * @param hasRejoined whether a node may also have published under another invitation
   */
  public RightLoss(
      Policy before,
      Policy after,
      Function<PeerId, @Nullable PeerId> issuers,
      Predicate<PeerId> hasRejoined) {
    this.before = before;
    this.after = after;
    Stream.of(before, after)
        .flatMap(policy -> policy.content().entries().stream())
        .distinct()
        .forEach(entry -> {
          PeerId key = entry.key();
          if (entry.isInvitation()) {
            patterns.addAll(
                minus(rights(before, before.entry(key), ID), rights(after, after.entry(key), ID)));
          } else if (!before.lists(key) && hasRejoined.test(key)) {
            patterns.addAll(
                minus(Policy.EVERYTHING, rights(after, after.entry(key), key.toString())));
          } else {
            patterns.addAll(lostBy(key, issuers.apply(key)));
          }
        });
  }

  private List<String> lostBy(PeerId node, @Nullable PeerId issuer) {
    return minus(
        rights(before, before.member(node, issuer), node.toString()),
        rights(after, after.member(node, issuer), node.toString()));
  }

  private static List<String> rights(Policy policy, MemberStatus member, String id) {
    return member.state() == MemberState.REMOVED
        ? List.of()
        : policy.publishes(member.role()).stream()
            .map(one ->
                policy.format() == 1 ? one : one.replace(ID, id).replace("{name}", member.name()))
            .toList();
  }

  private static List<String> minus(List<String> old, List<String> kept) {
    return old.stream()
        .filter(one -> kept.stream().noneMatch(other -> RightPattern.matches(other, one)))
        .toList();
  }

  public boolean isEmpty() {
    return patterns.isEmpty();
  }

  /** Whether this node loses a right. */
  public boolean affects(PeerId node, @Nullable PeerId issuer) {
    return !lostBy(node, issuer).isEmpty();
  }

  /** Whether a node that takes these topics may have messages that other nodes have published by a lost right. */
  public boolean reaches(PeerId node, TopicFilter taken) {
    for (String pattern : patterns) {
      int template = before.format() == 1 ? -1 : pattern.indexOf(ID);
      if (template < 0 && !RightPattern.isPrefix(pattern)) {
        if (taken.matches(pattern)) {
          return true;
        }
        continue;
      }
      String stem = pattern.substring(0, template < 0 ? pattern.length() - 1 : template);
      // A template gives no other node the topics under this node's identity.
      if (taken.matches(stem)
          || Stream.concat(taken.topics().stream(), taken.prefixes().stream())
              .anyMatch(name ->
                  name.startsWith(stem) && (template < 0 || !name.startsWith(stem + node)))) {
        return true;
      }
    }
    return false;
  }
}
