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
    REQUEST("requests in flight, which is the limit"),
    /** An event stream. */
    STREAM("event streams, which is the limit (a part of admin.maxClients)"),
    /** A WebSocket. */
    SOCKET("WebSockets, which is the limit (a part of admin.maxClients)");

    private final String atLimit;

    Use(String atLimit) {
      this.atLimit = atLimit;
    }

    /** What the port allows the clients at one IP address, as behind a proxy. */
    private int capacity(int maxClients) {
      return switch (this) {
        case REQUEST -> RestRoutes.FILE_REQUESTS_MAX;
        case STREAM -> maxClients / 2;
        case SOCKET -> maxClients;
      };
    }
  }

  private final TokenAuthorizer authorizer;
  private final Map<Use, Integer> totals;
  private final int maxClients;
  private final Map<Consumer<String>, Use> open = new HashMap<>();
  private final Map<String, Set<String>> created = new HashMap<>();
  private @Nullable String endReason;

  /** The accounts of a port share {@code totals}. */
  TokenAccount(ScopedToken token, Map<Use, Integer> totals, int maxClients) {
    this.maxClients = maxClients;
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
          case "startReader" -> count("readers", READERS_MAX, command, "topic", "pattern", "as");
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
    int tokenMax = use.capacity(maxClients) / 2;
    int totalMax = use.capacity(maxClients) * 3 / 4;
    if (Collections.frequency(open.values(), use) >= tokenMax) {
      throw HttpProblem.of(
          503,
          "token '" + authorizer.token().name() + "' has " + tokenMax + " " + use.atLimit
              + "; retry later");
    }
    if (totals.getOrDefault(use, 0) >= totalMax) {
      throw HttpProblem.of(
          503, "the scoped tokens together have " + totalMax + " " + use.atLimit + "; retry later");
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
