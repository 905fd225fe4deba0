package io.fencewire.app.cli;

import static io.fencewire.app.cli.ListFormatter.cell;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire readers}: lists and moves durable readers, and handles their dead letters. */
@Command(
    name = "readers",
    description =
        "Lists and moves durable readers, and handles their dead letters. Without a COMMAND it lists the readers of a running node, with their lag.",
    mixinStandardHelpOptions = true)
public final class ReadersCommand implements Callable<Integer> {
  private static final List<String> HEAD =
      List.of("TOPIC", "READER", "LAG", "DEAD-LETTERS", "READING");
  private static final List<String> LETTER_HEAD =
      List.of("ID", "TIME", "REASON", "ATTEMPTS", "RETRYING", "CAUSE", "BODY");
  private static final int PAGE = 1_000;

  /** A cause or a body is cut to this many characters. */
  private static final int EXCERPT_MAX = 60;

  @Mixin
  private final AdminPortMixin admin;

  ReadersCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  /** The arguments that name a reader. */
  static class ReaderArguments {
    @Parameters(
        index = "0",
        paramLabel = "TOPIC",
        parameterConsumer = RawArgumentConsumer.class,
        description = "The reader's topic.")
    private String topic = "";

    @Parameters(
        index = "1",
        paramLabel = "READER",
        parameterConsumer = RawArgumentConsumer.class,
        description = "The reader's name.")
    private String name = "";

    @Option(names = "--pattern", description = "TOPIC is the reader's pattern, such as 'orders.*'.")
    private boolean isPattern;

    private String field() {
      return isPattern ? "pattern" : "topic";
    }

    JsonObject json() {
      return new JsonObject().put(field(), topic).put("as", name);
    }

    String label() {
      return "reader " + TerminalFormat.escaped(name) + " of " + TerminalFormat.escaped(topic);
    }
  }

  /** The arguments that select dead letters. */
  static final class LetterArguments extends ReaderArguments {
    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "ID",
        description = "The id of one dead letter.")
    private @Nullable String id;

    @Option(names = "--all", description = "All dead letters of the reader.")
    private boolean all;
  }

  @Override
  public Integer call() throws IOException {
    admin.print(
        admin.client().get("/readers"),
        list -> ListFormatter.table(
            list.getJsonArray("readers"),
            "no readers on this node; it does not know those of other nodes",
            HEAD,
            ReadersCommand::row));
    return 0;
  }

  @Command(
      name = "dead-letters",
      description =
          "Lists the dead letters of a reader. Long causes and bodies are cut; --json has them whole.",
      mixinStandardHelpOptions = true)
  void deadLetters(@Mixin ReaderArguments reader) throws IOException {
    String path = "/readers/dead-letters?" + reader.field() + "=" + AdminClient.encode(reader.topic)
        + "&as=" + AdminClient.encode(reader.name) + "&most=" + PAGE;
    admin.print(
        admin.client().getAll(path, "deadLetters", "id"),
        list -> letterTable(reader.isPattern, list.getJsonArray("deadLetters")));
  }

  @Command(name = "seek", description = "Moves a reader.", mixinStandardHelpOptions = true)
  void seek(
      @Mixin ReaderArguments reader,
      @Parameters(
              index = "2",
              paramLabel = "TO",
              description = "start, end, a message id, or a time such as 2027-01-15T08:00:00Z.")
          String to)
      throws IOException {
    admin.print(
        admin.client().post("/readers/seek", reader.json().put("to", to.strip())),
        done -> "moved " + reader.label() + " to " + TerminalFormat.escaped(to.strip()));
  }

  @Command(
      name = "retry",
      description = "Delivers dead letters to their reader again.",
      mixinStandardHelpOptions = true)
  void retry(@Mixin LetterArguments letters) throws IOException {
    change("/readers/retry", letters, "will be retried");
  }

  @Command(name = "discard", description = "Deletes dead letters.", mixinStandardHelpOptions = true)
  void discard(@Mixin LetterArguments letters) throws IOException {
    change("/readers/discard", letters, "discarded");
  }

  private void change(String path, LetterArguments letters, String outcome) throws IOException {
    String id = letters.id;
    if (letters.all == (id != null)) {
      throw new IllegalArgumentException("give either the ID of a dead letter or --all");
    }
    JsonObject body =
        id == null ? letters.json().put("all", true) : letters.json().put("id", id.strip());
    JsonObject reply = admin.client().post(path, body);
    long count = reply.getLong("count");
    if (id != null && count == 0) {
      throw new IOException(letters.label() + " has no dead letter " + TerminalFormat.escaped(id));
    }
    admin.print(reply, done -> count + (count == 1 ? " dead letter " : " dead letters ") + outcome);
  }

  private static List<String> row(JsonObject reader) {
    return List.of(
        reader.containsKey("pattern")
            ? "--pattern " + reader.getString("pattern")
            : reader.getString("topic"),
        reader.getString("as"),
        cell(reader, "lag"),
        cell(reader, "deadLetters"),
        cell(reader, "isReading"));
  }

  private static String letterTable(boolean isPattern, JsonArray letters) {
    Map<String, Function<JsonObject, String>> more = new LinkedHashMap<>();
    if (isPattern) {
      more.put("TOPIC", one -> one.getString("topic"));
    }
    if (letters.stream()
        .anyMatch(one -> !ListFormatter.headers((JsonObject) one).isEmpty())) {
      more.put("HEADERS", one -> excerpt(ListFormatter.headers(one)));
    }
    return ListFormatter.table(
        letters,
        "no dead letters",
        Stream.concat(LETTER_HEAD.stream(), more.keySet().stream()).toList(),
        one -> Stream.concat(
                letterRow(one).stream(), more.values().stream().map(cell -> cell.apply(one)))
            .toList());
  }

  private static List<String> letterRow(JsonObject letter) {
    String text = letter.getString("text");
    return List.of(
        letter.getString("id"),
        cell(letter, "time").replaceFirst("\\.\\d+", ""),
        cell(letter, "reason"),
        cell(letter, "attempts"),
        cell(letter, "isRetrying"),
        excerpt(cell(letter, "cause")),
        excerpt(text == null ? "base64:" + cell(letter, "body") : text));
  }

  private static String excerpt(String text) {
    return text.codePointCount(0, text.length()) <= EXCERPT_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, EXCERPT_MAX)) + "...";
  }
}
