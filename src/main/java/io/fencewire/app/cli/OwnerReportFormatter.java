package io.fencewire.app.cli;

import io.fencewire.api.HeldBackReport;
import io.fencewire.api.HeldBatch;
import io.fencewire.api.NetworkReport;
import io.fencewire.api.NetworkReport.MemberReport;
import io.fencewire.api.NetworkReport.NodeReport;
import io.fencewire.api.OwnerReport;
import io.fencewire.api.RoleOptions;
import io.fencewire.common.EnumNames;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Formats the results of an owner's commands. */
final class OwnerReportFormatter {
  private static final int NAMED_MAX = 10;
  private static final List<String> MEMBER_HEAD =
      List.of("MEMBER", "ROLE", "STATE", "INVITATION", "NODE", "REPLICA", "POLICY");
  private static final List<String> ROLE_HEAD =
      List.of("ROLE", "PUBLISH", "HANDLE", "REQUEST", "READ");
  private static final int BODY_BYTES_SHOWN = 200;
  private static final String NONE = ListFormatter.NONE;

  private OwnerReportFormatter() {}

  /** Whether a report names nodes. */
  static boolean hasNodes(OwnerReport report) {
    return !report.answered().isEmpty() || !report.silent().isEmpty();
  }

  /** What was done, who has answered, and what stays valid. */
  static String change(String done, OwnerReport report, List<MemberReport> members) {
    List<String> lines = new ArrayList<>();
    lines.add(TerminalFormat.line(done) + "; policy " + report.version()
        + (report.isDelivered()
            ? ""
            : ", which no member has yet: the next command or invitation delivers it"));
    report.pinned().forEach(node -> lines.add("pinned: " + node));
    if (!report.answered().isEmpty()) {
      lines.add("answered: " + names(report.answered(), members));
    }
    if (!report.silent().isEmpty()) {
      lines.add("silent, and passed over: " + names(report.silent(), members));
    }
    if (!report.answered().isEmpty() && report.pinned().isEmpty()) {
      lines.add(report.keptBatches()
          + (report.keptBatches() == 1 ? " batch stays" : " batches stay") + " valid");
    }
    return String.join(System.lineSeparator(), lines);
  }

  private static String names(List<PeerId> nodes, List<MemberReport> members) {
    Map<PeerId, String> names = new HashMap<>();
    for (MemberReport member : members) {
      member
          .nodes()
          .forEach(node -> names.put(
              node.identity(), member.status().name() + " (" + node.identity().brief() + ")"));
    }
    return nodes.stream()
            .map(node -> names.getOrDefault(node, node.brief()))
            .sorted()
            .limit(NAMED_MAX)
            .collect(Collectors.joining(", "))
        + (nodes.size() > NAMED_MAX ? ", and " + (nodes.size() - NAMED_MAX) + " more" : "");
  }

  /** One row for each node, and for each member without one. Identities are whole, as commands need them. */
  static String members(NetworkReport network, int format, boolean wasAsked) {
    List<List<String>> rows = new ArrayList<>(List.of(MEMBER_HEAD));
    for (MemberReport member : network.members()) {
      if (member.nodes().isEmpty()) {
        rows.add(row(member, NONE, NONE, NONE));
      }
      for (NodeReport node : member.nodes()) {
        rows.add(row(
            member,
            node.identity().toString(),
            node.isReplica() ? "yes" : "no",
            Objects.requireNonNullElse(
                node.version(), wasAsked && member.status().isActive() ? "no answer" : NONE)));
      }
    }
    return "network " + network.name() + ", policy " + network.version()
        + (network.manifests().isEmpty()
            ? ""
            : ", batches in each manifest: " + network.manifests())
        + ", format " + format + System.lineSeparator() + TerminalFormat.table(rows);
  }

  private static List<String> row(MemberReport member, String node, String replica, String policy) {
    MemberStatus status = member.status();
    return List.of(
        status.name(),
        status.role(),
        EnumNames.of(status.state()),
        member.hasInvitation() ? "open" : NONE,
        node,
        replica,
        policy);
  }

  /** The same as JSON. */
  static String membersJson(NetworkReport network, int format) {
    JsonArray members = new JsonArray();
    for (MemberReport member : network.members()) {
      JsonArray nodes = new JsonArray();
      member
          .nodes()
          .forEach(node -> nodes.add(new JsonObject()
              .put("peer", node.identity().toString())
              .put("isReplica", node.isReplica())
              .put("policy", node.version())));
      members.add(new JsonObject()
          .put("name", member.status().name())
          .put("role", member.status().role())
          .put("state", EnumNames.of(member.status().state()))
          .put("hasInvitation", member.hasInvitation())
          .put("nodes", nodes));
    }
    return TerminalFormat.json(json(network)
        .put("format", format)
        .put("members", members)
        .put("manifests", new JsonArray(network.manifests()))
        .encodePrettily());
  }

  /** One row for each held-back message. */
  static String held(HeldBackReport report) {
    if (report.batches().isEmpty()) {
      return "the replicas that answered hold nothing back";
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("BATCH", "MEMBER", "TOPIC", "ID", "CLAIMED TIME", "REPLICAS", "BODY"));
    for (HeldBatch batch : report.batches()) {
      batch
          .messages()
          .forEach(one -> rows.add(List.of(
              batch.hash(),
              batch.member().isEmpty() ? NONE : batch.member(),
              TerminalFormat.escaped(one.topic()),
              one.id().log() + "/" + one.id().number(),
              one.time().toString(),
              names(batch.replicas(), List.of()),
              TerminalFormat.escaped(
                      one.body().getString(0, Math.min(one.body().length(), BODY_BYTES_SHOWN)))
                  + (one.body().length() > BODY_BYTES_SHOWN
                      ? "... (" + one.body().length() + " bytes)"
                      : ""))));
    }
    return TerminalFormat.table(rows) + System.lineSeparator()
        + "A thief can claim any id and time. Approve single batches, or all with: fencewire member approve "
        + report.fingerprint();
  }

  /** The same as JSON. */
  static String heldJson(HeldBackReport report) {
    JsonArray batches = new JsonArray();
    for (HeldBatch batch : report.batches()) {
      JsonArray messages = new JsonArray();
      batch
          .messages()
          .forEach(one -> messages.add(JsonObject.of(
              "id",
              one.id().toString(),
              "topic",
              one.topic(),
              "time",
              one.time().toString(),
              "base64",
              Base64.getEncoder().encodeToString(one.body().getBytes()))));
      batches.add(JsonObject.of(
          "hash",
          batch.hash(),
          "member",
          batch.member(),
          "replicas",
          identities(batch.replicas()),
          "messages",
          messages));
    }
    return TerminalFormat.json(JsonObject.of(
            "fingerprint",
            report.fingerprint(),
            "isComplete",
            report.isComplete(),
            "silent",
            identities(report.silent()),
            "batches",
            batches)
        .encodePrettily());
  }

  private static JsonArray identities(List<PeerId> nodes) {
    return new JsonArray(nodes.stream().map(PeerId::toString).toList());
  }

  /** One row for each role. */
  static String roles(List<RoleOptions> roles) {
    List<List<String>> rows = new ArrayList<>(List.of(ROLE_HEAD));
    roles.forEach(role -> rows.add(List.of(
        role.getRights().name(),
        patterns(role.getRights().publish()),
        patterns(role.getRights().handle()),
        patterns(role.getRights().request()),
        patterns(role.getRead().orElseThrow()))));
    return TerminalFormat.table(rows);
  }

  /** A pattern is quoted if it could be taken for two, or for none. */
  static String patterns(List<String> patterns) {
    return patterns.isEmpty()
        ? NONE
        : patterns.stream()
            .map(one -> one.contains(" ") || one.equals(NONE)
                ? InvisibleCharacters.quoted(one)
                : TerminalFormat.escaped(one))
            .collect(Collectors.joining(" "));
  }

  /** The same as JSON. */
  static String rolesJson(NetworkReport network, List<RoleOptions> all) {
    JsonArray roles = new JsonArray();
    all.forEach(role -> roles.add(new JsonObject()
        .put("name", role.getRights().name())
        .put("publish", new JsonArray(role.getRights().publish()))
        .put("handle", new JsonArray(role.getRights().handle()))
        .put("request", new JsonArray(role.getRights().request()))
        .put("read", new JsonArray(role.getRead().orElseThrow()))));
    return TerminalFormat.json(json(network).put("roles", roles).encodePrettily());
  }

  private static JsonObject json(NetworkReport network) {
    return new JsonObject().put("network", network.name()).put("policy", network.version());
  }
}
