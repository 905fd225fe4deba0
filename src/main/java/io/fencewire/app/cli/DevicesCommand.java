package io.fencewire.app.cli;

import static io.fencewire.app.cli.ListFormatter.cell;

import io.fencewire.common.InvisibleCharacters;
import io.fencewire.peer.PeerId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire devices}: lists the devices that the hubs know, or explains one. */
@Command(
    name = "devices",
    aliases = "device",
    description =
        "Lists the devices that a running hub knows, the worst first. With a NAME, it says how that device is, and what to check.",
    mixinStandardHelpOptions = true)
public final class DevicesCommand implements Callable<Integer> {
  private static final List<String> HEAD = List.of(
      "NAME",
      "NODE",
      "ROLE",
      "STATE",
      "ROUTE",
      "LAST-SEEN",
      "LAST-MESSAGE",
      "VERSION",
      "OUTBOX",
      "HEALTH");

  /** A shared invitation may have any number of nodes. */
  private static final int EXPLAINED_MAX = 10;

  @Mixin
  private final AdminPortMixin admin;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "NAME",
      parameterConsumer = RawArgumentConsumer.class,
      description = "A member's name, or a node's identity or its first 8 digits.")
  private @Nullable String device;

  @Option(
      names = "--state",
      paramLabel = "STATE",
      description =
          "Only devices in this state: online, behind_gateway, silent, unknown, left or never_seen. It may be repeated.")
  private List<String> states = new ArrayList<>();

  @Option(
      names = "--problems",
      description =
          "Only devices that are silent, have a filling outbox or a name conflict, or are degraded.")
  private boolean problems;

  @Option(
      names = "--members",
      paramLabel = "MEMBERS",
      description =
          "Only these members: a name, or a prefix and *, such as 'north-*'. It may be repeated.")
  private List<String> members = new ArrayList<>();

  @Option(names = "--role", paramLabel = "ROLE", description = "Only devices of this role.")
  private @Nullable String role;

  @Option(
      names = "--search",
      paramLabel = "WORDS",
      description = "Only devices with these words in their name, role, state, version or causes.")
  private @Nullable String search;

  @Option(
      names = "--sort",
      paramLabel = "ORDER",
      description =
          "worst, name, role, version, outbox, last_seen or last_message. Default: worst, and with --all name.")
  private @Nullable String sort;

  @Option(names = "--reverse", description = "Reverse the order.")
  private boolean reverse;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The size of the page, up to 1000. Default: 100.")
  private @Nullable Integer limit;

  @Option(
      names = "--after",
      paramLabel = "CURSOR",
      description = "Begin after this device of an earlier page.")
  private @Nullable String after;

  @Option(names = "--all", description = "List all pages.")
  private boolean all;

  @Option(
      names = "--dismiss",
      description =
          "Take the named device off the list until it is seen again, because it is gone for good. It stays a member.")
  private boolean dismiss;

  DevicesCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    if (all && (limit != null || after != null)) {
      throw new IllegalArgumentException("--all lists every page; leave out --limit and --after");
    }
    if (dismiss && device == null) {
      throw new IllegalArgumentException("--dismiss needs the NAME of a device");
    }
    AdminClient client = admin.client();
    JsonObject page = all ? client.getAll(path(), "devices", "cursor") : client.get(path());
    if (device == null) {
      admin.print(page, DevicesCommand::describe);
    } else if (page.getJsonArray("devices").isEmpty()) {
      throw new IOException(
          "the list has no device " + InvisibleCharacters.quoted(device)
              + " that matches; it may fail a filter, be a hub, or be removed or dismissed. 'fencewire devices' lists all, and --search finds a part of a name");
    } else if (dismiss) {
      dismiss(client, page.getJsonArray("devices"));
    } else {
      admin.print(page, DevicesCommand::explainAll);
    }
    return 0;
  }

  private String path() {
    StringBuilder path = new StringBuilder("/devices?most="
        + (limit != null ? limit : all ? 1_000 : device != null ? EXPLAINED_MAX : 100));
    BiConsumer<String, @Nullable String> add = (name, value) ->
        path.append(value == null ? "" : "&" + name + "=" + AdminClient.encode(value));
    states.forEach(state -> add.accept("state", state));
    members.forEach(member -> add.accept("members", member));
    add.accept("device", device);
    add.accept("role", role);
    add.accept("search", search);
    add.accept("sort", sort == null && all ? "name" : sort);
    add.accept("after", after);
    add.accept("problems", problems ? "true" : null);
    add.accept("descending", reverse ? "true" : null);
    return path.toString();
  }

  /** A replaced device shares its name with its successor, which stays. */
  private void dismiss(AdminClient client, JsonArray found) throws IOException {
    List<String> gone = found.stream()
        .map(JsonObject.class::cast)
        .filter(one -> one.getString("peer") != null
            && !Set.of("online", "behind_gateway").contains(one.getString("state")))
        .map(one -> one.getString("peer"))
        .toList();
    if (gone.size() != 1) {
      throw new IOException(
          gone.isEmpty()
              ? "only a device that was seen and has no route can be dismissed. "
                  + TerminalFormat.line(found.getJsonObject(0).getString("summary"))
              : "several nodes of that name have no route; give the identity of one: "
                  + String.join(", ", gone));
    }
    admin.print(
        client.post("/devices/dismiss", JsonObject.of("peer", gone.get(0))),
        done -> "dismissed " + gone.get(0));
  }

  private static String describe(JsonObject page) {
    JsonArray devices = page.getJsonArray("devices");
    JsonObject counts = page.getJsonObject("counts");
    List<String> lines = new ArrayList<>(
        List.of(ListFormatter.table(devices, "no devices", HEAD, DevicesCommand::row), ""));
    lines.add(counts.fieldNames().stream()
        .filter(name -> counts.getLong(name) > 0)
        .map(name -> counts.getLong(name) + " " + name.replace('_', ' '))
        .collect(Collectors.joining(", ")));
    if (!page.getBoolean("isAll")) {
      lines.add("These are " + devices.size() + " of " + page.getInteger("matching")
          + ". Use --all, or --after "
          + devices.getJsonObject(devices.size() - 1).getString("cursor"));
    }
    if (counts.getLong("name_conflict") > 0) {
      lines.add(
          "In a name conflict, two enrolled devices have one name. Remove one by its identity, which 'fencewire devices NAME' shows.");
    }
    lines.addAll(hubProblems(page));
    return String.join("\n", lines).strip();
  }

  private static List<String> hubProblems(JsonObject page) {
    return page.getJsonArray("hubs").stream()
        .map(JsonObject.class::cast)
        .filter(hub -> !hub.getBoolean("isCurrent"))
        .map(hub -> TerminalFormat.line(
            "The list may lack what hub " + label(hub) + " knows: " + hub.getString("problem")))
        .toList();
  }

  /** The name of a node, or else the start of its identity. */
  static String label(JsonObject node) {
    String peer = node.getString("peer");
    return Objects.requireNonNullElse(
        node.getString("name"), peer == null ? "(hidden)" : PeerId.parse(peer).brief());
  }

  private static List<String> row(JsonObject device) {
    JsonObject report =
        Objects.requireNonNullElseGet(device.getJsonObject("report"), JsonObject::new);
    JsonObject route = device.getJsonObject("route");
    String peer = device.getString("peer");
    List<?> causes = report.getJsonArray("causes", new JsonArray()).getList();
    return List.of(
        cell(device, "name"),
        peer == null ? ListFormatter.NONE : PeerId.parse(peer).brief(),
        cell(device, "role"),
        device.getString("state")
            + (device.getBoolean("isSuspended") ? ", suspended" : "")
            + (device.getBoolean("hasNameConflict") ? ", name conflict" : ""),
        route == null || !Set.of("online", "behind_gateway").contains(device.getString("state"))
            ? ListFormatter.NONE
            : (route.getJsonObject("via") == null ? "" : label(route.getJsonObject("via")) + " > ")
                + label(route.getJsonObject("hub")),
        age(device.getJsonObject("lastSeen")),
        age(device.getJsonObject("lastMessage")),
        cell(report, "version"),
        report.getInteger("outboxPercent") == null
            ? ListFormatter.NONE
            : report.getInteger("outboxPercent") + "%",
        report.isEmpty()
            ? ListFormatter.NONE
            : causes.isEmpty()
                ? "ok"
                : causes.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  private static String age(@Nullable JsonObject time) {
    return time == null
        ? ListFormatter.NONE
        : TerminalFormat.duration(Duration.ofSeconds(time.getLong("seconds")));
  }

  private static String explainAll(JsonObject page) {
    List<String> parts = new ArrayList<>(page.getJsonArray("devices").stream()
        .map(one -> explain((JsonObject) one))
        .toList());
    if (!page.getBoolean("isAll")) {
      parts.add(
          "That name has " + page.getInteger("matching") + " nodes. List them with --members.");
    }
    parts.addAll(hubProblems(page));
    return String.join("\n\n", parts);
  }

  /** One device in sentences. */
  static String explain(JsonObject device) {
    List<String> lines = new ArrayList<>();
    String role = device.getString("role");
    lines.add(label(device) + (role == null ? "" : " (role " + role + ")") + ": "
        + device.getString("state").replace('_', ' '));
    lines.add(device.getString("summary"));
    JsonObject message = device.getJsonObject("lastMessage");
    JsonObject report = device.getJsonObject("report");
    if (device.getString("peer") != null) {
      lines.add(
          message == null
              ? "No hub has recorded a message of it."
              : "Its last message was published " + age(message) + " ago, on "
                  + InvisibleCharacters.quoted(message.getString("topic")) + ".");
      lines.add(
          report == null
              ? "It has sent no report, so its version, outbox and health are unknown."
              : describeReport(report));
    }
    Stream.ofNullable(device.getString("advice")).forEach(lines::add);
    Stream.ofNullable(device.getString("peer"))
        .forEach(peer -> lines.add("Its identity is " + peer + "."));
    return lines.stream().map(TerminalFormat::line).collect(Collectors.joining("\n  "));
  }

  private static String describeReport(JsonObject report) {
    Integer percent = report.getInteger("outboxPercent");
    return "It reported " + age(report) + " ago: version "
        + TerminalFormat.escaped(report.getString("version")) + ", "
        + (percent == null
            ? "no outbox"
            : "outbox " + percent + " % full ("
                + TerminalFormat.bytes(report.getLong("outboxBytes")) + ")")
        + ", "
        + (report.getJsonArray("causes").isEmpty()
            ? "healthy."
            : "degraded " + report.getJsonArray("causes").getList() + ": "
                + report.getString("detail"));
  }
}
