package io.fencewire.app.cli;

import static io.fencewire.app.cli.ListFormatter.cell;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fencewire reader}: lists, moves and deletes durable readers, and handles their dead letters. */
@Command(
    name = "reader",
    description =
        "Lists, moves and deletes the durable readers of a running node, and handles their dead letters.",
    mixinStandardHelpOptions = true)
public final class ReadersCommand {
  private static final List<String> HEAD =
      List.of("TOPIC", "READER", "LAG", "DEAD-LETTERS", "READING");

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

    ReaderOperations at(AdminPortMixin admin) {
      return new ReaderOperations(
          admin,
          JsonObject.of(isPattern ? "pattern" : "topic", topic, "as", name),
          "reader " + TerminalFormat.escaped(name) + " of " + TerminalFormat.escaped(topic));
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

  @Command(
      name = "list",
      description =
          "Lists the durable readers, with their dead letters and their lag, which is the number of messages that they have yet to handle.",
      mixinStandardHelpOptions = true)
  void list() throws IOException {
    admin.print(
        admin.client().get("/readers"),
        list -> ListFormatter.table(
            list.getJsonArray("readers"),
            "no readers on this node; it does not know those of other nodes",
            HEAD,
            ReadersCommand::row));
  }

  @Command(
      name = "dead-letters",
      description =
          "Lists the dead letters of a reader. Long causes and bodies are cut; --json has them whole.",
      mixinStandardHelpOptions = true)
  void deadLetters(@Mixin ReaderArguments reader) throws IOException {
    reader.at(admin).listDeadLetters(reader.isPattern);
  }

  @Command(name = "seek", description = "Moves a reader.", mixinStandardHelpOptions = true)
  void seek(
      @Mixin ReaderArguments reader,
      @Parameters(index = "2", paramLabel = "TO", description = ReaderOperations.SEEK_TARGETS)
          String to)
      throws IOException {
    reader.at(admin).seek(to);
  }

  @Command(
      name = "retry",
      description = "Delivers dead letters to their reader again.",
      mixinStandardHelpOptions = true)
  void retry(@Mixin LetterArguments letters) throws IOException {
    letters.at(admin).retry(letters.id, letters.all);
  }

  @Command(name = "discard", description = "Deletes dead letters.", mixinStandardHelpOptions = true)
  void discard(@Mixin LetterArguments letters) throws IOException {
    letters.at(admin).discard(letters.id, letters.all);
  }

  @Command(
      name = "delete",
      description = "Deletes a reader that is not running, with its offsets and dead letters.",
      mixinStandardHelpOptions = true)
  void delete(@Mixin ReaderArguments reader) throws IOException {
    reader.at(admin).delete();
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
}
