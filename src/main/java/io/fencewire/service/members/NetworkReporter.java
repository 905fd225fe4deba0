package io.fencewire.service.members;

import io.fencewire.api.NetworkReport;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEntry;
import io.fencewire.policy.PolicyVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Groups a policy's entries and the known nodes by member. */
public final class NetworkReporter {
  private NetworkReporter() {}

  /** The report of a policy, with the policy versions of the nodes that have answered. */
  public static NetworkReport report(
      Policy policy, Collection<MemberNode> known, Map<PeerId, PolicyVersion> answers) {
    Map<MemberStatus, Map<PeerId, Boolean>> nodes = new LinkedHashMap<>();
    Set<MemberStatus> invited = new HashSet<>();
    for (PolicyEntry entry : policy.content().entries()) {
      Map<PeerId, Boolean> own = nodes.computeIfAbsent(entry.member(), none -> new TreeMap<>());
      if (!entry.isInvitation()) {
        own.put(entry.key(), false);
      } else if (entry.member().state() != MemberState.REMOVED) {
        invited.add(entry.member());
      }
    }
    for (MemberNode node : known) {
      Map<PeerId, Boolean> own =
          nodes.get(policy.member(node.identity(), node.certificate().issuer()));
      if (own != null) {
        own.put(node.identity(), node.isReplica());
      }
    }
    List<NetworkReport.MemberReport> members = new ArrayList<>();
    nodes.forEach((member, own) -> members.add(new NetworkReport.MemberReport(
        member,
        invited.contains(member),
        own.entrySet().stream()
            .map(node -> new NetworkReport.NodeReport(
                node.getKey(),
                node.getValue(),
                answers.containsKey(node.getKey()) ? answers.get(node.getKey()).toString() : null))
            .toList())));
    return new NetworkReport(
        policy.network().name(),
        policy.version().toString(),
        policy.content().roles(),
        members,
        policy.content().manifests().stream().map(Manifest.Name::count).toList());
  }
}
