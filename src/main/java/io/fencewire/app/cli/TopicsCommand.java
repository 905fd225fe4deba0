package io.fencewire.app.cli;

import static io.fencewire.app.cli.ListFormatter.cell;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code fencewire topic}: lists the topics of a running node. */
@Command(
    name = "topic",
    description = "Shows the topics of a running node.",
    mixinStandardHelpOptions = true)
public final class TopicsCommand {
  private static final List<String> HEAD = List.of(
      "TOPIC",
      "MESSAGES",
      "SIZE",
      "OLDEST",
      "NEWEST",
      "KEEP",
      "KEEP-FOR",
      "RULE",
      "SYNC",
      "REPLICAS");
  private static final int PAGE = 1_000;

  @Mixin
  private final AdminPortMixin admin;

  TopicsCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Command(
      name = "list",
      description =
          "Lists the topics of a running node. Shows the stored messages, their size and age, the retention, and the sync status.",
      mixinStandardHelpOptions = true)
  void list() throws IOException {
    JsonObject all = admin.client().getAll("/topics?most=" + PAGE, "topics", "topic");
    Instant now = Instant.now();
    admin.print(
        all,
        list -> ListFormatter.table(
            list.getJsonArray("topics"), "no topics", HEAD, topic -> row(topic, now)));
  }

  private static List<String> row(JsonObject topic, Instant now) {
    JsonObject retention = part(topic, "retention");
    JsonObject sync = part(topic, "sync");
    Long seconds = retention.getLong("keepForSeconds");
    Long missing = sync.getLong("missingBatches");
    return List.of(
        topic.getString("topic"),
        cell(topic, "messages"),
        ListFormatter.bytes(topic.getLong("bytes")),
        age(topic.getString("oldest"), now),
        age(topic.getString("newest"), now),
        ListFormatter.bytes(retention.getLong("keepBytes")),
        seconds == null ? ListFormatter.NONE : TerminalFormat.duration(Duration.ofSeconds(seconds)),
        cell(retention, "rule"),
        cell(sync, "state")
            + (missing == null || missing <= 0 ? "" : " (batches missing: " + missing + ")"),
        cell(sync, "replicas"));
  }

  private static JsonObject part(JsonObject topic, String field) {
    return topic.getValue(field) instanceof JsonObject part ? part : new JsonObject();
  }

  /** The node's clock may be ahead of this one. */
  private static String age(@Nullable String time, Instant now) {
    if (time == null) {
      return ListFormatter.NONE;
    }
    Duration age = Duration.between(Instant.parse(time), now);
    return TerminalFormat.duration(age.isNegative() ? Duration.ZERO : age);
  }
}
