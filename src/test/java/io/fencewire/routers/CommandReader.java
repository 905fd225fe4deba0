package io.fencewire.routers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fencewire.matrix.Member;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads the harness's commands from the standard input, and prints one answer for each. */
final class CommandReader {
  private CommandReader() {}

  /** Greets the harness. When the input ends, it runs {@code close} and ends the process. */
  static void start(
      Context context,
      String greeting,
      Function<JsonObject, Future<JsonObject>> obey,
      Supplier<Future<?>> close) {
    say("ready " + greeting);
    Runnable reader = () -> {
      read(context, obey);
      close.get().onComplete(closed -> System.exit(0));
    };
    new Thread(reader, "commands").start();
  }

  private static void read(Context context, Function<JsonObject, Future<JsonObject>> obey) {
    try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonObject command = new JsonObject(line);
        context.runOnContext(turn -> Future.succeededFuture()
            .compose(begun -> obey.apply(command))
            .otherwise(problem -> new JsonObject().put("problem", problem.toString()))
            .onSuccess(answer -> say(answer.put("id", command.getLong("id")).encode())));
      }
    } catch (IOException problem) {
      System.err.println("there are no more commands: " + problem);
    }
  }

  private static void say(String line) {
    System.out.println(Member.MARK + line);
    System.out.flush();
  }
}
