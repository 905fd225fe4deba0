package io.fencewire.routers;

import io.fencewire.matrix.Member;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A JVM in a network namespace, whose {@link CommandReader} takes commands from the harness. */
final class NodeProcess {
  /** As an application runs. Without the second compiler, TLS takes many times as long. */
  static final String COMPILED = "-XX:TieredStopAtLevel=4";

  private static final long TIMEOUT_SECONDS = 120;

  private final String namespace;
  private final Map<Long, CompletableFuture<JsonObject>> open = new ConcurrentHashMap<>();
  private final AtomicLong count = new AtomicLong();
  private CompletableFuture<String> ready = new CompletableFuture<>();
  private @Nullable Member member;

  NodeProcess(String namespace) {
    this.namespace = namespace;
  }

  /** Starts the JVM; it is not ready yet. With a lower priority it takes no time from others. */
  void start(List<String> arguments, Path folder, boolean lowPriority) {
    ready = new CompletableFuture<>();
    try {
      member = Member.start(
          List.of("ip", "netns", "exec", namespace, "nice", "-n", lowPriority ? "10" : "0"),
          arguments,
          folder.resolve(namespace + ".log"),
          this::told);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  /** Waits until it takes commands, and returns its greeting. */
  String awaitReady() {
    return await(ready);
  }

  boolean isReady() {
    return ready.isDone();
  }

  private void told(String line) {
    if (line.startsWith("ready ")) {
      ready.complete(line.substring("ready ".length()));
    } else {
      JsonObject answer = new JsonObject(line);
      CompletableFuture<JsonObject> asked =
          Objects.requireNonNull(open.remove(answer.getLong("id")));
      if (answer.containsKey("problem")) {
        asked.completeExceptionally(new IllegalStateException(namespace + ": " + answer));
      } else {
        asked.complete(answer);
      }
    }
  }

  /** Sends a command. */
  CompletableFuture<JsonObject> begin(String what, JsonObject more) {
    long id = count.incrementAndGet();
    CompletableFuture<JsonObject> answer = new CompletableFuture<>();
    open.put(id, answer);
    try {
      Objects.requireNonNull(member)
          .tell(more.copy().put("do", what).put("id", id).encode());
    } catch (IOException problem) {
      throw new UncheckedIOException(namespace + " has ended", problem);
    }
    return answer;
  }

  /** Sends a command, and waits for its answer. */
  JsonObject ask(String what, JsonObject more) {
    return await(begin(what, more));
  }

  /** Ends the process at once. */
  void kill() {
    if (member != null) {
      member.kill();
    }
  }

  static <T> T await(CompletableFuture<T> future) {
    try {
      return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (Exception problem) {
      throw new IllegalStateException(problem);
    }
  }
}
