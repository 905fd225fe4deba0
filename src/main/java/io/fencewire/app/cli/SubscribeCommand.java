package io.fencewire.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire subscribe}: prints the messages of a topic, by way of a running node. */
@Command(
    name = "subscribe",
    description =
        "Prints the messages of a topic, one a line, until it is ended. It begins with what"
            + " is published from now on, or earlier if that is asked for. Line breaks and control"
            + " characters are shown as a space, and bytes that are no text as base64; --json has all as"
            + " it is.",
    mixinStandardHelpOptions = true)
public final class SubscribeCommand implements Callable<Integer> {
  @Mixin
  private final AdminPortMixin admin;

  @Parameters(
      index = "0",
      paramLabel = "TOPIC",
      parameterConsumer = RawArgumentConsumer.class,
      description = "The topic, 1 to 255 bytes long.")
  private String topic = "";

  @Option(
      names = "--from-start",
      description = "Begin with the oldest message that any node of the network has.")
  private boolean fromStart;

  @Option(
      names = "--last",
      paramLabel = "COUNT",
      description = "Begin with the last so many messages.")
  private @Nullable Integer last;

  @Option(names = "--once", description = "End when all is printed that was there.")
  private boolean once;

  SubscribeCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    if (fromStart && last != null) {
      throw new IllegalArgumentException(
          "--from-start and --last are two places to begin; give one");
    }
    if (once && !fromStart && last == null) {
      throw new IllegalArgumentException(
          "--once needs --from-start or --last: now there is nothing");
    }
    String from = fromStart ? "?from=start" : last == null ? "" : "?last=" + last;
    PrintWriter out = admin.line().getOut();
    admin
        .client()
        .events(
            "/topics/" + URLEncoder.encode(topic, UTF_8) + "/messages" + from, (kind, event) -> {
              if (kind.equals("message")) {
                out.println(admin.json() ? event.encode() : line(event));
              } else if (kind.equals("gap")) {
                gap(event, out);
              }
              out.flush();
              return !out.checkError() && !(once && kind.equals("complete"));
            });
    return 0;
  }

  private static String line(JsonObject message) {
    String text = message.getString("text");
    return text == null ? message.getString("body") : TerminalFormat.line(text);
  }

  private void gap(JsonObject gap, PrintWriter out) {
    if (admin.json()) {
      out.println(gap.encode());
    } else {
      admin
          .line()
          .getErr()
          .println("messages " + gap.getLong("from") + " to " + gap.getLong("to") + " of "
              + gap.getString("author") + " are missing: " + gap.getString("reason"));
    }
  }
}
