package io.fencewire.app.cli;

import io.fencewire.common.InvisibleCharacters;
import io.fencewire.peer.MessageId;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire trace}: says where a message is. */
@Command(
    name = "trace",
    description =
        "Asks a running hub where a message is: which hubs have it, and whether each consumer group has handled it. Give its ID, or a topic and a key.",
    mixinStandardHelpOptions = true)
public final class TraceCommand implements Callable<Integer> {
  @Mixin
  private final AdminPortMixin admin;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ID",
      description = "The id that the publish has returned.")
  private @Nullable String id;

  @Option(names = "--topic", paramLabel = "TOPIC", description = "The topic of the message.")
  private @Nullable String topic;

  @Option(
      names = "--pattern",
      paramLabel = "PATTERN",
      description = "In place of --topic: the topics to search, such as 'orders/*'.")
  private @Nullable String pattern;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "The key of the message. The 10 newest messages with it are traced.")
  private @Nullable String key;

  TraceCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    String path = "/trace?" + query();
    admin.print(admin.client().get(path), trace -> describe(trace) + hint(trace));
    return 0;
  }

  private String query() {
    if (id != null && topic == null && pattern == null && key == null) {
      return "id=" + MessageId.parse(id);
    }
    if (id == null && key != null && (topic == null) != (pattern == null)) {
      return "key=" + AdminClient.encode(key)
          + (topic != null
              ? "&topic=" + AdminClient.encode(topic)
              : "&pattern=" + AdminClient.encode(Objects.requireNonNull(pattern)));
    }
    throw new IllegalArgumentException(
        "give either the ID of a message, or --key with one of --topic and --pattern");
  }

  private String hint(JsonObject trace) {
    return topic != null
            && topic.contains("*")
            && trace.getJsonArray("messages").isEmpty()
        ? "\n--topic names one topic; to search several, use --pattern"
        : "";
  }

  private static Stream<JsonObject> list(JsonObject json, String field) {
    return json.getJsonArray(field).stream().map(JsonObject.class::cast);
  }

  private static String describe(JsonObject trace) {
    List<String> parts = new ArrayList<>(
        list(trace, "messages").map(TraceCommand::describeMessage).toList());
    if (parts.isEmpty()) {
      parts.add(
          "No message was found. It may be in its author's outbox, or beyond what was searched.");
    }
    parts.add(list(trace, "searches")
        .map(hub -> TerminalFormat.line(
            "Hub " + DevicesCommand.label(hub) + " " + hub.getString("text") + "."))
        .collect(Collectors.joining("\n")));
    return String.join("\n\n", parts).strip();
  }

  private static String describeMessage(JsonObject message) {
    List<String> lines = new ArrayList<>(List.of(message.getString("id")));
    String author = DevicesCommand.label(JsonObject.of("peer", message.getString("author"))
        .put("name", message.getString("authorName")));
    Long seconds = message.getLong("seconds");
    lines.add("from " + author
        + (message.getString("topic") == null
            ? ""
            : " on " + InvisibleCharacters.quoted(message.getString("topic")))
        + (message.getString("key") == null
            ? ""
            : " with the key " + InvisibleCharacters.quoted(message.getString("key")))
        + (seconds == null
            ? ""
            : ", published " + TerminalFormat.duration(Duration.ofSeconds(seconds)) + " ago"));
    list(message, "hubs")
        .forEach(hub -> lines.add(
            "hub " + DevicesCommand.label(hub) + ": " + hub.getString("state").replace('_', ' ')
                + (hub.getString("problem") == null ? "" : "; " + hub.getString("problem"))));
    list(message, "groups")
        .forEach(group -> lines.add("group " + group.getString("group") + ": "
            + group.getString("state").replace('_', ' ') + "; " + group.getString("text")
            + (group.containsKey("behind") ? " (" + group.getString("behind") + ")" : "")));
    message.getJsonArray("problems").forEach(problem -> lines.add(String.valueOf(problem)));
    JsonObject device = message.getJsonObject("device");
    return lines.stream().map(TerminalFormat::line).collect(Collectors.joining("\n  "))
        + (device == null
            ? ""
            : "\nNo hub that has answered has it. Unless it was deleted there, it is in the outbox of "
                + DevicesCommand.explain(device));
  }
}
