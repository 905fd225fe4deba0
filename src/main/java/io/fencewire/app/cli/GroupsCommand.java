package io.fencewire.app.cli;

import static io.fencewire.app.cli.ListFormatter.cell;

import io.fencewire.peer.PeerId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire group}: lists and moves a hub's consumer groups, and handles their dead letters. */
@Command(
    name = "group",
    description =
        "Lists and moves the consumer groups of a running hub, and handles their dead letters.",
    mixinStandardHelpOptions = true)
public final class GroupsCommand {
  private static final List<String> HEAD =
      List.of("GROUP", "TOPIC", "MEMBERS", "LAG", "DEAD-LETTERS");
  private static final List<String> MEMBER_HEAD = List.of("NODE", "NAME", "IN-FLIGHT", "HANDLED");

  private static final List<String> BLOCKED_HEAD =
      List.of("AUTHOR", "TOPIC", "KEY", "MESSAGE", "ATTEMPTS", "WAITED", "CAUSE");
  private static final List<String> HUB_HEAD = List.of("HUB", "STATE", "PROBLEM");

  @Mixin
  private final AdminPortMixin admin;

  GroupsCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  /** The argument that names a group. */
  static class GroupArgument {
    @Parameters(
        index = "0",
        paramLabel = "GROUP",
        parameterConsumer = RawArgumentConsumer.class,
        description = "The group's name.")
    private String name = "";

    ReaderOperations at(AdminPortMixin admin) {
      return new ReaderOperations(
          admin, JsonObject.of("group", name), "group " + TerminalFormat.escaped(name));
    }
  }

  /** The arguments that select dead letters. */
  static final class GroupLetterArguments extends GroupArgument {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "ID",
        description = "The id of one dead letter.")
    private @Nullable String id;

    @Option(names = "--all", description = "All dead letters of the group.")
    private boolean all;
  }

  @Command(
      name = "list",
      description =
          "Lists the groups, with their instances (members), lag and dead letters, and the messages that block them.",
      mixinStandardHelpOptions = true)
  void list() throws IOException {
    admin.print(admin.client().get("/groups"), list -> describe(list.getJsonArray("groups")));
  }

  private static String describe(JsonArray groups) {
    List<String> parts = new ArrayList<>();
    parts.add(ListFormatter.table(
        groups, "no groups on this node; only a group's hub lists it", HEAD, GroupsCommand::row));
    groups.stream()
        .map(JsonObject.class::cast)
        .filter(group -> group.getInteger("blockedAuthors", 0) > 0)
        .forEach(group -> parts.add(describeBlocked(group)));
    return String.join("\n\n", parts);
  }

  private static String describeBlocked(JsonObject group) {
    JsonArray listed = group.getJsonArray("blocked");
    int count = group.getInteger("blockedAuthors");
    return "group " + TerminalFormat.escaped(group.getString("group")) + " is blocked for " + count
        + (count == 1 ? " author" : " authors")
        + (count > listed.size() ? "; these have waited longest" : "") + ":\n"
        + ListFormatter.table(
            listed,
            "",
            BLOCKED_HEAD,
            one -> List.of(
                Objects.requireNonNullElseGet(
                    one.getString("name"),
                    () -> PeerId.parse(one.getString("author")).brief()),
                cell(one, "topic"),
                cell(one, "key"),
                cell(one, "id"),
                cell(one, "attempts"),
                TerminalFormat.duration(Duration.ofSeconds(one.getLong("seconds"))),
                TerminalFormat.line(one.getString("cause"))));
  }

  @Command(
      name = "members",
      description = "Lists the instances of a group.",
      mixinStandardHelpOptions = true)
  void members(@Mixin GroupArgument group) throws IOException {
    admin.print(
        status(group),
        one -> ListFormatter.table(
            one.getJsonArray("members"),
            isStandby(one)
                ? "this hub is a standby; the instances are at the active hub"
                : "no members",
            MEMBER_HEAD,
            member -> List.of(
                cell(member, "peer"),
                cell(member, "name"),
                cell(member, "inFlight"),
                cell(member, "handled"))));
  }

  @Command(
      name = "hubs",
      description = "Lists the hubs that share a group, and which of them delivers.",
      mixinStandardHelpOptions = true)
  void hubs(@Mixin GroupArgument group) throws IOException {
    admin.print(
        status(group),
        one -> ListFormatter.table(
            one.getJsonArray("hubs", new JsonArray()),
            "this hub has the group alone; give the group hubs or hubRole",
            HUB_HEAD,
            hub -> List.of(
                cell(hub, "peer"),
                hub.getBoolean("active")
                    ? "active"
                    : hub.getBoolean("replicating") ? "standby" : "missing",
                cell(hub, "problem"))));
  }

  @Command(
      name = "dead-letters",
      description =
          "Lists the dead letters of a group. Long causes and bodies are cut; --json has them whole.",
      mixinStandardHelpOptions = true)
  void deadLetters(@Mixin GroupArgument group) throws IOException {
    group.at(admin).listDeadLetters(status(group).containsKey("pattern"));
  }

  @Command(name = "seek", description = "Moves a group.", mixinStandardHelpOptions = true)
  void seek(
      @Mixin GroupArgument group,
      @Parameters(index = "1", paramLabel = "TO", description = ReaderOperations.SEEK_TARGETS)
          String to)
      throws IOException {
    group.at(admin).seek(to);
  }

  @Command(
      name = "retry",
      description = "Delivers dead letters to their group again.",
      mixinStandardHelpOptions = true)
  void retry(@Mixin GroupLetterArguments letters) throws IOException {
    letters.at(admin).retry(letters.id, letters.all);
  }

  @Command(name = "discard", description = "Deletes dead letters.", mixinStandardHelpOptions = true)
  void discard(@Mixin GroupLetterArguments letters) throws IOException {
    letters.at(admin).discard(letters.id, letters.all);
  }

  private JsonObject status(GroupArgument group) throws IOException {
    return admin
        .client()
        .get("/groups?group=" + AdminClient.encode(group.name))
        .getJsonArray("groups")
        .getJsonObject(0);
  }

  private static List<String> row(JsonObject group) {
    return List.of(
        group.getString("group"),
        group.containsKey("pattern")
            ? group.getString("pattern") + " (pattern)"
            : group.getString("topic"),
        isStandby(group)
            ? "standby"
            : String.valueOf(group.getJsonArray("members").size()),
        cell(group, "lag"),
        cell(group, "deadLetters"));
  }

  /** The instances are at the hub that delivers, and only that one counts blocked authors. */
  private static boolean isStandby(JsonObject group) {
    return !group.containsKey("blockedAuthors")
        && group.getJsonArray("members").isEmpty()
        && group.getJsonArray("hubs", new JsonArray()).stream()
            .anyMatch(hub -> ((JsonObject) hub).getBoolean("active"));
  }
}
