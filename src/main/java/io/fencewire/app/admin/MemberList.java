package io.fencewire.app.admin;

import io.fencewire.bus.message.Holding;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.MemberStatus;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEntry;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.TopicFilter;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The members of a private network as one node sees them. */
final class MemberList {
  private MemberList() {}

  /** The answer in an open network. */
  static JsonObject ofOpenNetwork() {
    return new JsonObject().put("isPrivate", false).put("members", new JsonArray());
  }

  /** The policy's members by name, each with its nodes among these connections. */
  static JsonObject of(PolicyState state, List<Holding> connections) {
    Map<MemberStatus, Set<String>> connected = new HashMap<>();
    for (Holding held : connections) {
      if (held.isLive() && held.member() != null) {
        connected
            .computeIfAbsent(held.member(), none -> new TreeSet<>())
            .add(held.connection().peer().toString());
      }
    }
    Policy policy = state.current().policy();
    MemberStatus self = state.status();
    List<JsonObject> members = policy == null
        ? List.of()
        : policy.content().entries().stream()
            .map(PolicyEntry::member)
            .distinct()
            .sorted(Comparator.comparing(MemberStatus::name))
            .map(member -> json(member)
                .put("isSelf", member.equals(self))
                .put(
                    "connected",
                    new JsonArray(List.copyOf(connected.getOrDefault(member, Set.of())))))
            .toList();
    return new JsonObject()
        .put("isPrivate", true)
        .put("network", state.network().name())
        .put("policy", policy == null ? null : policy.version().toString())
        .put(
            "self",
            json(self)
                .put(
                    "mayPublish",
                    !TopicFilter.NONE.covers(state
                        .current()
                        .publishTopics(
                            state.self().identity(), state.issuerOf(state.self().identity())))))
        .put("members", new JsonArray(members));
  }

  private static JsonObject json(MemberStatus member) {
    return new JsonObject()
        .put("name", member.name())
        .put("role", member.role())
        .put("state", EnumNames.of(member.state()));
  }
}
