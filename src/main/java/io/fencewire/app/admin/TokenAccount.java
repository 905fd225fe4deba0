package io.fencewire.app.admin;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the clients of one scoped token hold, and the limits on that. Use it from one context. */
final class TokenAccount {
  static final int READERS_MAX = 64;
  static final int TABLES_MAX = 16;
  private static final int WITNESS_LISTS_MAX = 4;

  /** What a client keeps open. All tokens together stay below the port's limits, so the administrator always gets in. */
  enum Use {
    /** A REST request or the transfer of a file. */
    REQUEST("requests in flight", 16, 24),
    /** An event stream. */
    STREAM("event streams", 16, 24),
    /** A WebSocket. */
    SOCKET("WebSockets", 32, 48);

    private final String plural;
    private final int tokenMax;
    private final int totalMax;

    Use(String plural, int tokenMax, int totalMax) {
      this.plural = plural;
      this.tokenMax = tokenMax;
      this.totalMax = totalMax;
    }
  }

  private final TokenAuthorizer authorizer;
  private final Map<Use, Integer> totals;
  private final Map<Consumer<String>, Use> open = new HashMap<>();
  private final Map<String, Set<String>> created = new HashMap<>();
  private @Nullable String endReason;

  /** The accounts of a port share {@code totals}. */
  TokenAccount(ScopedToken token, Map<Use, Integer> totals) {
    this.authorizer = new TokenAuthorizer(token);
    this.totals = totals;
  }

  TokenAuthorizer authorizer() {
    return authorizer;
  }

  /** Why a command may not run; null if it may. What the command leaves behind on the node then counts against the token's limits. */
  @Nullable
  String admit(String verb, JsonObject command) {
    String denial = endReason != null ? endReason : authorizer.denial(verb, command);
    return denial != null
        ? denial
        : switch (verb) {
          case "continue" -> count("readers", READERS_MAX, command, "topic", "pattern", "as");
          case "latest" ->
            count("tables", TABLES_MAX, command, "topic", "key", "removed", "byAuthor");
          case "presence" -> count("lists of witnesses", WITNESS_LISTS_MAX, command, "witnesses");
          default -> null;
        };
  }

  private @Nullable String count(String kind, int max, JsonObject command, String... fields) {
    Set<String> known = created.computeIfAbsent(kind, none -> new HashSet<>());
    // The fields may be long, so only their hash is retained.
    String id = ScopedToken.hashOf(
        new JsonArray(Stream.of(fields).map(command::getValue).toList()).encode());
    if (known.size() >= max && !known.contains(id)) {
      return authorizer.mayNot("use more than " + max + " different " + kind);
    }
    known.add(id);
    return null;
  }

  /**
   * Takes a permit, and returns what releases it. Releasing is idempotent.
   *
   * @param closer closes the connection with a reason, if the token ends first
   * @throws HttpProblem if a limit is reached
   */
  Runnable acquire(Use use, Consumer<String> closer) {
    if (Collections.frequency(open.values(), use) >= use.tokenMax) {
      throw HttpProblem.of(
          503,
          "token '" + authorizer.token().name() + "' has " + use.tokenMax + " " + use.plural
              + ", which is the limit; retry later");
    }
    if (totals.getOrDefault(use, 0) >= use.totalMax) {
      throw HttpProblem.of(
          503,
          "the scoped tokens together have " + use.totalMax + " " + use.plural
              + ", which is the limit; retry later");
    }
    open.put(closer, use);
    totals.merge(use, 1, Integer::sum);
    return () -> {
      if (open.remove(closer) != null) {
        totals.merge(use, -1, Integer::sum);
      }
    };
  }

  /** Closes the token's connections, and denies the commands that they have queued. */
  void end(String reason) {
    endReason = reason;
    List.copyOf(open.keySet()).forEach(closer -> closer.accept(reason));
  }
}
