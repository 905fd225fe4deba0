package io.fencewire.api.json;

import io.fencewire.api.NodePresence;
import io.fencewire.common.EnumNames;
import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.MemberPatterns;
import io.fencewire.policy.PolicyState;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a presence query shows of the nodes and witnesses.
 *
 * @param policy null in an open network
 * @param members null if the query shows all nodes
 */
record PresenceScope(@Nullable PolicyState policy, @Nullable MemberPatterns members) {
  boolean isLimited() {
    return members != null;
  }

  boolean shows(PeerId node) {
    return members == null || members.matches(memberOf(node));
  }

  /** Empty if it is unknown. The name decides who sees the node, so only a verified certificate counts. */
  private String memberOf(PeerId node) {
    return policy == null
        ? ""
        : policy.current().member(node, policy.issuerOf(node)).name();
  }

  List<NodePresence> select(List<NodePresence> all) {
    return all.stream().filter(one -> shows(one.node())).toList();
  }

  /**
   * The cursor of a limited query, which is a hash of its nodes. The watcher's count of changes would
   * reveal those of other members, and would miss a node whose member has become known.
   */
  String cursor(List<NodePresence> shown) {
    String text = shown.stream()
        .sorted(Comparator.comparing(NodePresence::node))
        .map(one -> one.node() + " " + memberOf(one.node()) + " " + one.state() + " " + one.since())
        .collect(Collectors.joining("\n"));
    return HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8)), 0, 8) + ".0";
  }

  /** A limited query gets no causes of problems, because a cause may name any node. */
  JsonObject summary(
      List<NodePresence> shown, Map<PeerId, String> problems, String whyNoneAnswers) {
    JsonObject counts = new JsonObject();
    for (NodePresence.State state : NodePresence.State.values()) {
      counts.put(
          EnumNames.of(state),
          shown.stream().filter(one -> one.state() == state).count());
    }
    JsonArray witnesses = new JsonArray();
    problems.forEach((id, cause) -> {
      if (shows(id)) {
        String text = isLimited() ? "it does not answer" : cause;
        witnesses.add(
            JsonObject.of("peer", id.toString(), "problem", cause.isEmpty() ? null : text));
      }
    });
    String problem = isLimited() ? "no witness answers" : whyNoneAnswers;
    return JsonObject.of("counts", counts, "witnesses", witnesses)
        .put("problem", problems.containsValue("") ? null : problem);
  }

  JsonObject json(NodePresence one) {
    String member = memberOf(one.node());
    PeerId witness = one.witness();
    JsonObject json = new JsonObject()
        .put("peer", one.node().toString())
        .put("state", EnumNames.of(one.state()))
        .put("since", Objects.toString(one.since(), null))
        .put("witness", witness != null && shows(witness) ? witness.toString() : null);
    return member.isEmpty() ? json : json.put("member", member);
  }
}
