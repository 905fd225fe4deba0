package io.fencewire.app.cli;

import io.fencewire.api.From;
import io.fencewire.api.JsonCommands;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire subscribe}: prints the messages of a topic through a running node, or a temporary one. */
@Command(
    name = "subscribe",
    description = {
      "Prints the messages of a topic, one per line, until interrupted. Starts with new messages, or replays earlier ones on request. Line breaks and control characters are shown as a space, and binary bodies as base64; --json keeps them unchanged.",
      "On standard error it reports when it is ready, each gap (messages that it has missed), and the id of each message that it skips because its time to live has passed. With --json, gaps go to standard output too, as objects without an id, and a notice of an expired message goes there instead. A gap does not change the exit code.",
      "If its temporary node loses the connection, it says so on standard error, and tries to reconnect. It exits with 1 if it has no connection again within --timeout."
    },
    mixinStandardHelpOptions = true)
public final class SubscribeCommand implements Callable<Integer> {
  @Mixin
  private final AdminPortMixin admin;

  @Mixin
  private final JoinMixin join = new JoinMixin();

  @Parameters(
      index = "0",
      paramLabel = "TOPIC",
      parameterConsumer = RawArgumentConsumer.class,
      description = "The topic, 1 to 255 bytes long.")
  private String topic = "";

  @Option(
      names = "--from-start",
      description = "Replay from the oldest message that any node of the network has.")
  private boolean fromStart;

  @Option(
      names = "--last",
      paramLabel = "COUNT",
      description = "Replay the last COUNT messages first.")
  private @Nullable Integer last;

  @Option(
      names = "--once",
      description =
          "Exit when the replay has caught up. If the running node reaches no other node that stores messages, the command prints what that node has, says on standard error that the replay may be incomplete, and exits with 0. A temporary node has no messages of its own, so it fails then.")
  private boolean once;

  @Option(
      names = "--headers",
      description = "Print the key, time to live and headers before each body, in brackets.")
  private boolean showsHeaders;

  @Option(
      names = "--pattern",
      description = "TOPIC is a pattern, such as 'orders.*'. Each line starts with its topic.")
  private boolean isPattern;

  SubscribeCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    if (fromStart && last != null) {
      throw new IllegalArgumentException(
          "--from-start and --last are mutually exclusive; give one");
    }
    if (once && !fromStart && last == null) {
      throw new IllegalArgumentException(
          "--once needs --from-start or --last: otherwise there is nothing to replay");
    }
    if (!isPattern && TopicSelector.respell(topic).contains("*")) {
      admin
          .line()
          .getErr()
          .println(
              InvisibleCharacters.quoted(topic) + " is one topic; to match many, use --pattern "
                  + InvisibleCharacters.quoted(TopicSelector.respell(topic)));
      admin.line().getErr().flush();
    }
    PrintWriter out = admin.line().getOut();
    BiPredicate<String, JsonObject> printer = (kind, event) -> {
      if (kind.equals("message")) {
        out.println(admin.json() ? TerminalFormat.json(event.encode()) : line(event));
      } else if (kind.equals("gap") || kind.equals("expired")) {
        gap(event, out);
      } else if (once && kind.equals("complete") && event.getBoolean("isAlone", false)) {
        admin
            .line()
            .getErr()
            .println(
                "note: the replay may be incomplete, because the node reaches no other node that stores messages");
      }
      out.flush();
      return !out.checkError() && !(once && kind.equals("complete"));
    };
    if (join.isGiven()) {
      String selector =
          JsonCommands.selector(JsonObject.of(isPattern ? "pattern" : "topic", topic));
      From from = fromStart ? From.beginning() : last == null ? null : From.last(last);
      try (TemporaryNode node = join.start(admin)) {
        new TemporarySubscription(node, join, admin, once).run(selector, from, printer);
      }
    } else {
      try {
        admin.client().events(path(), printer);
      } catch (IOException problem) {
        throw JoinMixin.suggestJoining(problem);
      }
    }
    return 0;
  }

  /** The topic is in the query, because a path can't carry every name. */
  private String path() {
    String from = fromStart ? "&from=start" : last == null ? "" : "&last=" + last;
    return (isPattern ? "/messages?pattern=" : "/messages?topic=")
        + AdminClient.encode(topic)
        + from;
  }

  private String line(JsonObject message) {
    String text = message.getString("text");
    return prefix(message)
        + (showsHeaders ? "[" + ListFormatter.headers(message) + "] " : "")
        + (text == null ? message.getString("body") : TerminalFormat.line(text));
  }

  private String prefix(JsonObject event) {
    return isPattern ? TerminalFormat.escaped(event.getString("topic")) + ": " : "";
  }

  private void gap(JsonObject gap, PrintWriter out) {
    if (admin.json()) {
      out.println(TerminalFormat.json(gap.encode()));
    } else if (gap.containsKey("expired")) {
      admin
          .line()
          .getErr()
          .println(prefix(gap) + "message " + gap.getJsonObject("expired").getString("id")
              + " has expired");
    } else {
      admin
          .line()
          .getErr()
          .println(prefix(gap) + "messages " + gap.getLong("from") + " to " + gap.getLong("to")
              + " of " + gap.getString("author") + " are missing: " + gap.getString("reason"));
    }
  }
}
