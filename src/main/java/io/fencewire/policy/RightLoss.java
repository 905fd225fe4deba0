package io.fencewire.policy;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.Collection;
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
      Function<PeerId, @Nullable Issuer> issuers,
      Predicate<PeerId> hasRejoined) {
    this(before, after, issuers, hasRejoined, List.of());
  }

  /** The same, for a change that is known to concern these enrolled nodes. */
  public RightLoss(
      Policy before,
      Policy after,
      Function<PeerId, @Nullable Issuer> issuers,
      Predicate<PeerId> hasRejoined,
      Collection<EnrolledNode> enrolled) {
    this.before = before;
    this.after = after;
    enrolled.forEach(node -> patterns.addAll(lostBy(node.identity(), node.grant())));
    for (EnrollerEntry old : before.enrollers()) {
      List<String> had = before.publishes(old.role());
      (concernsOnly(enrolled, old, after.enroller(old.key()))
              ? minus(had, after.publishes(old.role()))
              : had)
          .forEach(pattern -> patterns.add(
              RightPattern.hasName(pattern)
                  ? RightPattern.reach(pattern, old.prefix()) + "*"
                  : pattern));
    }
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

  /** Whether an enroller's other grants stay as they were. */
  static boolean concernsOnly(
      Collection<EnrolledNode> nodes, EnrollerEntry old, @Nullable EnrollerEntry next) {
    List<Issuer> grants = nodes.stream()
        .map(EnrolledNode::grant)
        .filter(grant -> grant.key().equals(old.key()))
        .toList();
    return old.with(grants, MemberState.REMOVED).isKeptBy(next);
  }

  /** Whether the only authors that lose a right are these enrolled nodes, and nodes with entries of their own. */
  public static boolean sparesOthers(Policy before, Policy after, Collection<EnrolledNode> nodes) {
    return before.content().roles().equals(after.content().roles())
        && before.content().entries().stream()
            .allMatch(one -> !one.isInvitation() || one.member().equals(after.entry(one.key())))
        && before.enrollers().stream()
            .allMatch(old -> concernsOnly(nodes, old, after.enroller(old.key())));
  }

  private List<String> lostBy(PeerId node, @Nullable Issuer issuer) {
    return minus(
        rights(before, before.member(node, issuer), node.toString()),
        rights(after, after.member(node, issuer), node.toString()));
  }

  private static List<String> rights(Policy policy, MemberStatus member, String id) {
    return member.state() == MemberState.REMOVED
        ? List.of()
        : policy.publishes(member.role()).stream()
            .flatMap(one -> policy.format() == 1
                ? Stream.of(one)
                : Stream.ofNullable(
                        RightPattern.expand(one, id, member.name(), policy.knowsLevels()))
                    .map(text -> RightPattern.isPrefix(one) ? text + "*" : text))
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
  public boolean affects(PeerId node, @Nullable Issuer issuer) {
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
