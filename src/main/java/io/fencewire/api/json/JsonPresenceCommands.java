package io.fencewire.api.json;

import io.fencewire.api.NodePresence;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.Presence;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** Presence for JSON clients. A watcher opens with the first query, and closes when none has come for long. */
final class JsonPresenceCommands {
  private static final int WATCHERS_MAX = 16;
  private static final int WAITING_MAX = 1_024;
  private static final long IDLE_MILLIS = 600_000;
  private static final long WAIT_SECONDS = 20;
  private static final long WAIT_SECONDS_MAX = 300;
  private static final int PAGE = 1_000;

  /** With the witnesses, a page stays below the size limit of a reply. */
  private static final int PAGE_MAX = 3_000;

  private static final Pattern CURSOR = Pattern.compile("[0-9a-f]{1,16}\\.[0-9]{1,18}");

  private final JsonPort port;
  private final PeerNetwork network;
  private final Vertx vertx;
  private final Map<Set<PeerId>, Watcher> watchers = new HashMap<>();

  private final class Watcher {
    private final String prefix =
        Long.toHexString(RuntimeEnvironment.of(vertx).random().nextLong()) + ".";
    private final Set<Promise<Void>> waiting = new LinkedHashSet<>();
    private final Presence presence;
    private long idleTimer = -1;

    private Watcher(Set<PeerId> witnesses) {
      presence = network
          .presence(witnesses.toArray(PeerId[]::new))
          .changeHandler(change -> List.copyOf(waiting).forEach(Promise::tryComplete));
    }

    private long version() {
      return presence.nodes().stream().mapToLong(port::version).max().orElse(0);
    }

    private Future<Void> changedAfter(long version, long seconds) {
      if (version() > version || seconds == 0) {
        return Future.succeededFuture();
      }
      if (waiting.size() >= WAITING_MAX) {
        throw new IllegalStateException(
            WAITING_MAX + " presence queries are waiting, which is the limit");
      }
      Promise<Void> changed = Promise.promise();
      waiting.add(changed);
      long timer = vertx.setTimer(seconds * 1_000, due -> changed.tryComplete());
      return changed.future().andThen(done -> {
        waiting.remove(changed);
        vertx.cancelTimer(timer);
      });
    }
  }

  JsonPresenceCommands(JsonPort port) {
    this.port = port;
    this.network = port.network();
    this.vertx = port.vertx();
  }

  /** Returns a page of nodes, by identity. With a cursor, it waits for those that have changed since. */
  Future<JsonObject> read(JsonCommandParser request) {
    Set<PeerId> witnesses = new LinkedHashSet<>(request.texts("witnesses", PeerId::parse));
    PeerId peer = request.has("peer") ? request.text("peer", PeerId::parse) : null;
    PeerId after = request.has("after") ? request.text("after", PeerId::parse) : null;
    String cursor =
        request.has("cursor") ? request.text("cursor", JsonPresenceCommands::cursor) : "";
    long seconds = request.number("seconds", 0, WAIT_SECONDS_MAX, WAIT_SECONDS);
    long most = request.number("most", 1, PAGE_MAX, PAGE);
    request.end();
    Watcher watcher = watcher(witnesses);
    long known = cursor.startsWith(watcher.prefix)
        ? Long.parseLong(cursor.substring(watcher.prefix.length()))
        : -1;
    return watcher
        .presence
        .ready()
        .transform(
            tried -> watcher.changedAfter(known, seconds)) // the reply has the cause of a failure
        .map(changed -> {
          List<NodePresence> found = (peer == null
                  ? watcher.presence.nodes()
                  : List.of(watcher.presence.get(peer)))
              .stream()
                  .filter(one -> port.version(one) > known
                      && (after == null || one.node().compareTo(after) > 0))
                  .sorted(Comparator.comparing(NodePresence::node))
                  .toList();
          return summary(watcher.presence)
              .put(
                  "nodes",
                  new JsonArray(
                      found.stream().limit(most).map(JsonPresenceCommands::json).toList()))
              .put("isAll", found.size() <= most)
              .put("isSnapshot", known < 0)
              .put("cursor", watcher.prefix + watcher.version());
        });
  }

  private static String cursor(String text) {
    if (!CURSOR.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "expected the cursor of an earlier reply, not '" + text + "'");
    }
    return text;
  }

  private Watcher watcher(Set<PeerId> witnesses) {
    if (watchers.size() >= WATCHERS_MAX && !watchers.containsKey(witnesses)) {
      throw new IllegalStateException(
          "presence is at its limit of " + WATCHERS_MAX + " different lists of witnesses");
    }
    Watcher watcher = watchers.computeIfAbsent(witnesses, Watcher::new);
    vertx.cancelTimer(watcher.idleTimer);
    watcher.idleTimer = vertx.setTimer(IDLE_MILLIS, due -> {
      watchers.remove(witnesses);
      watcher.presence.close();
    });
    return watcher;
  }

  private JsonObject summary(Presence presence) {
    JsonObject counts = new JsonObject();
    List<NodePresence> all = presence.nodes();
    for (NodePresence.State state : NodePresence.State.values()) {
      counts.put(
          EnumNames.of(state), all.stream().filter(one -> one.state() == state).count());
    }
    JsonArray witnesses = new JsonArray();
    Map<PeerId, String> problems = presence.witnesses();
    problems.forEach((id, problem) -> witnesses.add(
        JsonObject.of("peer", id.toString(), "problem", problem.isEmpty() ? null : problem)));
    return JsonObject.of(
        "counts",
        counts,
        "witnesses",
        witnesses,
        "problem",
        problems.containsValue("") ? null : port.problem(presence));
  }

  private static JsonObject json(NodePresence one) {
    return new JsonObject()
        .put("peer", one.node().toString())
        .put("state", EnumNames.of(one.state()))
        .put("since", Objects.toString(one.since(), null))
        .put("witness", Objects.toString(one.witness(), null));
  }
}
