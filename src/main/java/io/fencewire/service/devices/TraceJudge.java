package io.fencewire.service.devices;

import io.fencewire.bus.message.ReaderMessage.MessageProgress.Stage;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRunNumber;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Combines what the hubs have said of some messages. What they have not shown is unknown. docs/reference/devices.md has the fields. */
final class TraceJudge {
  /** A hub in a cluster has the first of these states that one of its JVMs has. */
  private static final List<String> COPY_STATES =
      List.of("stored", "not_fsynced", "unknown", "evicted", "missing");

  private final Function<PeerId, String> names;
  private final Function<PeerId, @Nullable JsonObject> devices;

  /** One hub's reply to a step. It has an {@code error} if the hub could not take it. */
  record HubAnswer(PeerId hub, JsonObject json) {
    private @Nullable String error() {
      return json.getString("error");
    }

    private Stream<JsonObject> list(String field) {
      return objects(json, field);
    }
  }

  /** One hub's view of one group. */
  private record GroupView(PeerId hub, JsonObject json) {
    private @Nullable Stage stage() {
      return json.containsKey("stage") ? Stage.valueOf(json.getString("stage")) : null;
    }
  }

  TraceJudge(Function<PeerId, String> names, Function<PeerId, @Nullable JsonObject> devices) {
    this.names = names;
    this.devices = devices;
  }

  private static Stream<JsonObject> objects(JsonObject json, String field) {
    JsonArray all = json.getJsonArray(field, new JsonArray());
    return IntStream.range(0, all.size()).mapToObj(all::getJsonObject);
  }

  /** The ids of the newest messages that any hub has found. */
  static List<String> newest(List<HubAnswer> searches) {
    return searches.stream()
        .flatMap(search -> search.list("found"))
        .sorted(Comparator.comparingLong(found -> found.getLong("millis")))
        .map(found -> found.getString("id"))
        .distinct()
        .limit(MessageFinder.FOUND_MAX)
        .toList();
  }

  JsonObject combine(List<String> ids, List<HubAnswer> searches, List<HubAnswer> inspections) {
    return JsonObject.of(
        "messages",
            new JsonArray(ids.stream()
                .map(id -> message(MessageId.parse(id), inspections))
                .toList()),
        "searches", new JsonArray(searches.stream().map(this::search).toList()));
  }

  private JsonObject hub(PeerId hub) {
    String name = names.apply(hub);
    return JsonObject.of("peer", hub.toString()).put("name", name.isEmpty() ? null : name);
  }

  private JsonObject search(HubAnswer answer) {
    JsonObject json = hub(answer.hub);
    if (answer.error() != null) {
      return json.put("isComplete", false).put("text", "was not searched: " + answer.error());
    }
    Long seconds = answer.json.getLong("completeSeconds");
    long messages = answer.json.getLong("messages");
    long matches = answer.json.getLong("matches");
    String reach = seconds == null
        ? "searched all " + messages + " messages that it still stores of these topics"
        : "stopped at its limit after " + messages + " messages, which include all of the last "
            + seconds + " s; name one topic to search further back";
    return json.put("isComplete", seconds == null)
        .put("messages", messages)
        .put("matches", matches)
        .put("completeSeconds", seconds)
        .put(
            "text",
            reach + ". "
                + (matches == 0 ? "None has" : matches == 1 ? "One has" : matches + " have")
                + " this key"
                + (matches > MessageFinder.FOUND_MAX
                    ? ", and the newest " + MessageFinder.FOUND_MAX + " are traced"
                    : ""));
  }

  private JsonObject message(MessageId id, List<HubAnswer> inspections) {
    Map<PeerId, JsonObject> copies = new LinkedHashMap<>();
    Map<String, List<GroupView>> groups = new TreeMap<>();
    List<JsonObject> facts = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    for (HubAnswer answer : inspections) {
      JsonObject seen = answer
          .list("messages")
          .filter(one -> one.getString("id").equals(id.toString()))
          .findFirst()
          .orElse(null);
      JsonObject copy = hub(answer.hub)
          .put("state", seen == null ? "unknown" : seen.getString("copy"))
          .put("problem", answer.error());
      copies.merge(
          answer.hub,
          copy,
          BinaryOperator.minBy(
              Comparator.comparingInt(one -> COPY_STATES.indexOf(one.getString("state")))));
      if (seen != null) {
        facts.add(seen);
        objects(seen, "groups")
            .forEach(group -> groups
                .computeIfAbsent(group.getString("group"), none -> new ArrayList<>())
                .add(new GroupView(answer.hub, group)));
      }
      String problem = seen == null ? answer.error() : answer.json.getString("groupsProblem");
      if (problem != null) {
        problems.add("the groups of hub " + label(answer.hub) + " are unknown: " + problem);
      }
    }
    JsonObject known = facts.stream()
        .max(Comparator.comparing((JsonObject one) -> one.containsKey("batch"))
            .thenComparing(one -> one.getString("topic") != null))
        .orElseGet(JsonObject::new);
    boolean wasEvicted = facts.stream().anyMatch(one -> one.getString("copy").equals("evicted"));
    PeerId author = id.log().author();
    String name = names.apply(author);
    return JsonObject.of("id", id.toString(), "author", author.toString())
        .put("authorName", name.isEmpty() ? null : name)
        .put("topic", known.getString("topic"))
        .put("key", known.getString("key"))
        .put("seconds", known.getLong("seconds"))
        .put("hubs", new JsonArray(List.copyOf(copies.values())))
        .put(
            "groups",
            new JsonArray(groups.entrySet().stream()
                .map(group ->
                    group(id, known, wasEvicted, group.getValue()).put("group", group.getKey()))
                .toList()))
        .put("problems", new JsonArray(problems))
        .put("device", known.containsKey("batch") || wasEvicted ? null : devices.apply(author));
  }

  private String label(PeerId hub) {
    String name = names.apply(hub);
    return name.isEmpty() ? hub.brief() : "'" + name + "'";
  }

  /** The hub that delivers decides. A standby may be behind, so it can only show that a message is finished. */
  private JsonObject group(
      MessageId id, JsonObject message, boolean wasEvicted, List<GroupView> views) {
    GroupView view = views.stream()
        .filter(one -> one.stage() != null
            && (one.json.getBoolean("isActive") || one.stage() != Stage.WAITING))
        .max(Comparator.comparing(one -> one.json.getBoolean("isActive")))
        .orElse(null);
    Stage stage = view == null ? null : view.stage();
    if (view == null || stage == null) {
      return state(
          "unknown",
          views.stream()
              .map(one -> one.json.getString("error"))
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(
                  "no hub that delivers this group has answered, and its standbys don't have the message as handled"));
    }
    boolean isStored = message.containsKey("batch");
    if (message.getBoolean("isRefused", false)) {
      return state("skipped", "the topic's validator has refused it").put("hub", hub(view.hub));
    }
    JsonObject verdict = switch (stage) {
      case DEAD_LETTER ->
        state(
            "dead_letter",
            "it is a dead letter after " + attempts(view.json) + ": "
                + view.json.getString("cause"));
      case DISCARDED ->
        state("discarded", "it was a dead letter, and an operator has discarded it");
      case GAP ->
        state(
            "skipped",
            "the group has passed it as a gap, because it was deleted, or did not arrive in time");
      case BEFORE_START ->
        state(
            "unknown",
            "the group began after this message, or a seek has moved it since. Whether it was handled is not recorded");
      case PASSED ->
        message.getBoolean("expires", false)
            ? state(
                "unknown",
                "the group has passed it. It has a time to live, and whether it was handled or had expired is not recorded")
            : isStored
                ? state("handled", "an instance has handled it")
                : wasEvicted
                    ? state(
                        "handled",
                        "an instance has handled it, unless it had a time to live that had passed. No hub still stores it")
                    : state(
                        "unknown",
                        "the group has passed it, but no hub has it. It may have been refused or revoked");
      case WAITING ->
        isStored
            ? waiting(id, message, view.json)
            : state("unknown", "the group has not got it, and no hub that has answered has it");
    };
    return verdict.put("hub", hub(view.hub));
  }

  private static JsonObject waiting(MessageId id, JsonObject message, JsonObject group) {
    JsonObject blocker = group.getJsonObject("blocker");
    if (group.getInteger("instances") == 0) {
      return state("waiting", "the group has no instance");
    }
    if (blocker != null && blocker.getString("id").equals(id.toString())) {
      return state(
          "waiting",
          "it holds up its author's later messages, after " + attempts(blocker) + ": "
              + blocker.getString("cause"));
    }
    if (blocker != null && isEarlier(MessageId.parse(blocker.getString("id")), id)) {
      String key = blocker.getString("key");
      return state(
              "waiting",
              (key.equals(message.getString("key", ""))
                          || (key.isEmpty() && message.getString("key") == null)
                      ? "it is behind"
                      : "its author is blocked at")
                  + " an earlier message" + (key.isEmpty() ? "" : " with the key '" + key + "'")
                  + ", after " + attempts(blocker) + ": " + blocker.getString("cause"))
          .put("behind", blocker.getString("id"));
    }
    long next = Math.max(1, group.getLong("next"));
    String unlisted = group.getBoolean("hasUnlistedBlocks")
        ? ". More authors are blocked than the hub lists, so this one may be"
        : "";
    return next < id.number()
        ? state(
                "waiting",
                "it follows " + (id.number() - next)
                    + " messages of its author that the group has not passed" + unlisted)
            .put("behind", new MessageId(id.log(), next).toString())
        : state("waiting", "it is the next message of its log" + unlisted);
  }

  private static boolean isEarlier(MessageId one, MessageId other) {
    return one.log().equals(other.log())
        ? one.number() < other.number()
        : LogRunNumber.isEarlier(one.log(), other.log());
  }

  private static String attempts(JsonObject json) {
    int count = json.getInteger("attempts");
    return count + (count == 1 ? " failed attempt" : " failed attempts");
  }

  private static JsonObject state(String state, String text) {
    return JsonObject.of("state", state, "text", text);
  }
}
