package io.fencewire.app.admin;

import io.fencewire.api.JsonCommands;
import io.fencewire.bus.BusAddresses;
import io.fencewire.policy.TopicPatterns;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a scoped token may do, for REST, event streams, files and the WebSocket. It denies every route,
 * command and address that it does not name. It has no state, and does no I/O.
 */
record TokenAuthorizer(ScopedToken token) {
  /** Each of these routes that names a topic must also pass its command to {@link #denial}. */
  private static final Pattern ROUTES =
      Pattern.compile("POST /api/v1/(publish|flush|request|files|readers/retry)"
          + "|(GET|HEAD) /api/v1/(messages|topics/[^/]+/messages|presence|devices|trace|session|readers/dead-letters|files|files/content|files/reference|files/sha256)"
          + "|(GET|HEAD) (/page/[^/]+)?"
          + "|(GET|HEAD) /bus/(text|websocket|info|[^/]+/[^/]+/websocket)");

  /** The commands that begin or continue the transfer of a file. */
  private static final Set<String> TRANSFERS = Set.of(
      "publishFile",
      "startUpload",
      "fetchFile",
      "startDownload",
      "writeChunk",
      "finishUpload",
      "readChunk",
      "transferStatus",
      "cancelTransfer");

  /** Whether scoped tokens may use a route at all. */
  static boolean allowsRoute(String method, String path) {
    return ROUTES.matcher(method + " " + path).matches();
  }

  /**
   * Why the token may not run a JSON command; null if it may.
   *
   * @throws IllegalArgumentException if the command's topic or pattern is malformed
   */
  @Nullable
  String denial(String verb, JsonObject command) {
    Optional<String> denied = switch (verb) {
      case "publish", "flush" -> topic(token.publish(), "publish on", command);
      case "request" -> topic(token.request(), "send requests on", command);
      case "handle", "drain" -> topic(token.handle(), "handle", command);
      case "replay", "files" -> read(command);
      case "publishFile", "startUpload" ->
        adminField(command, "owner").or(() -> topic(token.publish(), "publish on", command));
      case "fetchFile", "startDownload" -> adminField(command, "owner").or(() -> read(command));
      // Only the token that has begun a transfer finds it.
      case "writeChunk", "finishUpload", "readChunk", "transferStatus", "cancelTransfer" ->
        adminField(command, "owner");
      // The name of a subscription or a table could be that of another client's.
      case "subscribe", "unsubscribe" -> adminField(command, "as").or(() -> read(command));
      case "latest" -> adminField(command, "table", "dismissMissing").or(() -> read(command));
      // With a group, these commands would not name the topic that they read.
      case "startReader", "stopReader", "deadLetters", "retry" ->
        adminField(command, "group")
            .or(() -> read(command))
            .or(() -> listed(token.readers(), "reader", command.getValue("as")));
      // The hub refuses an instance whose topic is not the group's.
      case "consume" ->
        read(command).or(() -> listed(token.groups(), "group", command.getValue("group")));
      // The gateway ends only an instance that the same client has started.
      case "leave" -> unless(!token.groups().isEmpty(), "use groups");
      // By naming a witness, a client could find out whether another member's node answers.
      case "presence" ->
        token.hasLimitedPresence()
            ? adminField(command, "witnesses", "members")
            : unless(token.presence(), "see presence");
      case "devices" ->
        adminField(command, "scope").or(() -> unless(token.seesDevices(), "see devices"));
      case "trace" ->
        adminField(command, "readable", "scope")
            .or(() -> unless(
                token.seesDevices() && !token.read().patterns().isEmpty(),
                "trace messages; that needs the rights devices and read"))
            .or(() -> command.containsKey("id") ? Optional.empty() : read(command));
      default -> Optional.of("use the command '" + verb + "'");
    };
    return denied.map(this::mayNot).orElse(null);
  }

  /** The command to run in place of an allowed one, so that its reply has only what the token may see. */
  JsonObject restrict(String verb, JsonObject command) {
    if (TRANSFERS.contains(verb)) {
      return command.copy().put("owner", token.hash());
    }
    if (verb.equals("devices")) {
      return withScope(command);
    }
    if (verb.equals("trace")) {
      return withScope(command).put("readable", new JsonArray(token.read().patterns()));
    }
    if (verb.equals("latest")) {
      return command.copy().put("isScoped", true);
    }
    return verb.equals("presence") && token.hasLimitedPresence()
        ? command.copy().put("members", new JsonArray(token.presenceOf().patterns()))
        : command;
  }

  /** In an open network no device has a name, so even the pattern for all names would match none. */
  private JsonObject withScope(JsonObject command) {
    List<String> members = token.devices().patterns();
    return members.contains("*")
        ? command.copy()
        : command.copy().put("scope", new JsonArray(members));
  }

  /** The text of a denial. */
  String mayNot(String action) {
    return "token '" + token.name() + "' may not " + action;
  }

  /** Whether a client may register at an address that none of its own commands has returned. */
  boolean allowsAddress(BusAddresses addresses, String address) {
    String handlers = addresses.jsonHandler("");
    if (address.startsWith(handlers)) {
      return token.handle().matches(address.substring(handlers.length()));
    }
    String subscribed = BridgeSubscription.topicOf(addresses, address);
    return subscribed != null
        ? token.read().covers(subscribed)
        : readerSelectors(addresses, address).anyMatch(token.read()::covers);
  }

  /**
   * Whether a client gets a message at an address where it has registered. A reader's address is ambiguous: reader
   * "c" of "a.b" has that of reader "b.c" of "a". So there the message's own topic decides.
   */
  boolean allowsDelivery(BusAddresses addresses, String address, @Nullable Object body) {
    List<String> selectors = readerSelectors(addresses, address).toList();
    if (selectors.isEmpty()
        || !(body instanceof JsonObject json && json.getValue("topic") instanceof String topic)) {
      return true;
    }
    return token.read().matches(topic)
        && selectors.stream().anyMatch(selector -> TopicSelector.of(selector).matches(topic));
  }

  /** The selectors with which one of the token's readers has this address. */
  private Stream<String> readerSelectors(BusAddresses addresses, String address) {
    return Stream.of("", TopicSelector.MARK).flatMap(mark -> {
      String prefix = addresses.jsonReader(mark, "").replaceFirst("\\.$", "");
      String rest = address.startsWith(prefix) ? address.substring(prefix.length()) : "";
      return token.readers().stream()
          .filter(name -> rest.endsWith("." + name))
          .map(name -> mark + rest.substring(0, rest.length() - name.length() - 1));
    });
  }

  private Optional<String> read(JsonObject command) {
    String selector = JsonCommands.selector(command);
    return unless(
        token.read().covers(selector),
        (TopicSelector.isPattern(selector) ? "read all topics of '" : "read '")
            + TopicMessage.printable(TopicSelector.text(selector)) + "'; it may read "
            + shown(token.read().patterns()));
  }

  private static Optional<String> topic(TopicPatterns right, String action, JsonObject command) {
    String topic = JsonCommands.selector(command);
    return unless(
        right.matches(topic),
        action + " '" + TopicMessage.printable(TopicSelector.text(topic)) + "'; it may " + action
            + " " + shown(right.patterns()));
  }

  private static Optional<String> listed(List<String> names, String kind, @Nullable Object name) {
    return unless(
        name instanceof String text && names.contains(text),
        (name == null ? "use a " + kind + " without a name" : "use the " + kind + " '" + name + "'")
            + "; it lists " + shown(names));
  }

  private static Optional<String> adminField(JsonObject command, String... fields) {
    return Stream.of(fields)
        .filter(command::containsKey)
        .findFirst()
        .map(field -> "use the field '" + field + "' in this command; leave it out");
  }

  private static Optional<String> unless(boolean isAllowed, String action) {
    return isAllowed ? Optional.empty() : Optional.of(action);
  }

  private static String shown(List<String> list) {
    return list.isEmpty() ? "none" : list.toString();
  }
}
