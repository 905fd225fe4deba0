package io.fencewire.api.group;

import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.GroupHubList;
import io.fencewire.policy.ReadScope;
import io.fencewire.policy.Right;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicSelector;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Who may be an instance of a consumer group, and who a hub.
 *
 * @param instances if there are any, they replace the right to handle, but never the right to read
 * @param hubs those that share the group's state; none if this hub has the group alone
 */
public record GroupAccess(String name, String selector, Set<PeerId> instances, GroupHubList hubs) {
  /** Why a node may not; null if it may. The text does not reveal the topic. */
  @Nullable
  String denial(Authorizer policy, PeerId node, @Nullable Issuer issuer) {
    if ((policy.isOpen() || !instances.isEmpty()) && !instances.contains(node)) {
      return "node " + node + " is not listed in the group's instances";
    }
    MemberStatus member = policy.member(node, issuer);
    String denial = instances.isEmpty() || !member.isActive()
        ? policy.denial(node, issuer, Right.HANDLE, "groups/" + name)
        : null;
    return denial != null || isReadable(policy.readScope(node, issuer))
        ? denial
        : "role '" + member.role() + "' of member '" + member.name()
            + "' may not read all topics of the group";
  }

  boolean isReadable(ReadScope scope) {
    return ReadScope.firstDenied(List.of(scope), TopicSelector.of(selector).filter()) == null;
  }
}
