package io.fencewire.app.cli;

import io.fencewire.common.InvisibleCharacters;
import io.fencewire.options.QuantityFormatter;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire token}: creates, lists and revokes the scoped tokens of a running node. */
@Command(
    name = "token",
    description = "Creates, lists and revokes tokens for clients that are not administrators.",
    mixinStandardHelpOptions = true)
public final class TokenCommand {
  private static final List<String> LISTS =
      List.of("publish", "read", "request", "handle", "readers", "groups", "presenceOf", "devices");

  @Mixin
  private final AdminPortMixin admin;

  TokenCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Command(
      name = "create",
      description =
          "Prints a new token, which can't be shown again. A PATTERN is a topic, or a prefix and *, in quotes: 'orders.*'. Repeat an option for several patterns or names. What no option grants is denied.",
      mixinStandardHelpOptions = true)
  void create(
      @Parameters(index = "0", paramLabel = "NAME", description = "The token's name.") String name,
      @Option(
              names = "--publish",
              paramLabel = "PATTERN",
              description = "Topics on which it may publish messages and files.")
          @Nullable
          List<String> publish,
      @Option(
              names = "--read",
              paramLabel = "PATTERN",
              description = "Topics whose messages, tables and files it may read.")
          @Nullable
          List<String> read,
      @Option(
              names = "--request",
              paramLabel = "PATTERN",
              description = "Topics on which it may send requests.")
          @Nullable
          List<String> request,
      @Option(
              names = "--handle",
              paramLabel = "PATTERN",
              description = "Topics whose requests it may receive.")
          @Nullable
          List<String> handle,
      @Option(
              names = "--reader",
              paramLabel = "NAME",
              description = "A durable reader that it may run, on the topics of --read.")
          @Nullable
          List<String> readers,
      @Option(
              names = "--group",
              paramLabel = "NAME",
              description =
                  "A consumer group that it may join. --read must cover the group's topics.")
          @Nullable
          List<String> groups,
      @Option(names = "--presence", description = "It may see which nodes are online.")
          boolean presence,
      @Option(
              names = "--presence-of",
              paramLabel = "MEMBERS",
              description =
                  "Like --presence, but only for the nodes of these members: a name, or a prefix and *, such as 'acme-*'.")
          @Nullable
          List<String> presenceOf,
      @Option(
              names = "--devices",
              paramLabel = "MEMBERS",
              description =
                  "It may open the dashboard's read-only view, and see these members in the device list: a name, or a prefix and *. With --read it may trace messages.")
          @Nullable
          List<String> devices,
      @Option(
              names = "--expires",
              paramLabel = "DURATION",
              description = "Its lifetime, such as 12h or 30d. Default: until it is revoked.")
          @Nullable
          Duration expires,
      @Option(
              names = "--all-ports",
              description =
                  "It is valid at the admin ports of all JVMs of the node. Default: only at this port.")
          boolean isForAllPorts)
      throws IOException {
    JsonObject body = JsonObject.of("allPorts", isForAllPorts);
    if (devices != null) {
      body.put("devices", values(devices));
    }
    JsonObject token = admin
        .client()
        .post(
            "/tokens",
            body.put("name", name)
                .put("publish", values(publish))
                .put("read", values(read))
                .put("request", values(request))
                .put("handle", values(handle))
                .put("readers", values(readers))
                .put("groups", values(groups))
                .put("presence", presence)
                .put("presenceOf", values(presenceOf))
                .put("expires", expires == null ? null : QuantityFormatter.text(expires)));
    admin.print(token, created -> created.getString("token"));
    admin
        .line()
        .getErr()
        .println(TerminalFormat.line(
            "token " + name + ": " + rights(token) + "; expires " + expiry(token)));
    for (Object entry : token.getJsonArray("unreached", new JsonArray())) {
      JsonObject port = (JsonObject) entry;
      admin
          .line()
          .getErr()
          .println(TerminalFormat.line("warning: the admin port " + port.getString("port")
              + " may get it only later: " + port.getString("problem")));
    }
  }

  @Command(
      name = "list",
      description = "Lists the tokens with their rights, and without their secrets.",
      mixinStandardHelpOptions = true)
  void list() throws IOException {
    admin.print(
        admin.client().get("/tokens"),
        list -> ListFormatter.table(
            list.getJsonArray("tokens"),
            "no tokens",
            List.of("NAME", "EXPIRES", "RIGHTS"),
            token -> List.of(token.getString("name"), expiry(token), rights(token))));
  }

  @Command(
      name = "revoke",
      description =
          "Deletes a token, and closes its connections. For a token of all ports, it fails with the names of the JVMs that it has not reached.",
      mixinStandardHelpOptions = true)
  void revoke(
      @Parameters(index = "0", paramLabel = "NAME", description = "The token's name.") String name)
      throws IOException {
    admin.print(
        admin.client().post("/tokens/revoke", JsonObject.of("name", name)),
        revoked -> "token " + name + " is revoked");
  }

  /** A topic may have a comma, so a value is not split. */
  private JsonArray values(@Nullable List<String> typed) {
    List<String> values = Objects.requireNonNullElse(typed, List.of());
    values.stream()
        .filter(one -> one.contains(","))
        .forEach(one -> admin
            .line()
            .getErr()
            .println("warning: " + InvisibleCharacters.quoted(one)
                + " is one value; repeat the option for several"));
    return new JsonArray(values);
  }

  private static String rights(JsonObject token) {
    return Stream.concat(
            LISTS.stream()
                .filter(field -> !token.getJsonArray(field, new JsonArray()).isEmpty())
                .map(field -> field + " " + token.getJsonArray(field).getList()),
            Stream.of("presence", "allPorts").filter(flag -> token.getBoolean(flag, false)))
        .collect(Collectors.joining("; "));
  }

  private static String expiry(JsonObject token) {
    return Objects.requireNonNullElse(token.getString("expiresAt"), "never")
        + (token.getBoolean("isExpired") ? " (expired)" : "");
  }
}
