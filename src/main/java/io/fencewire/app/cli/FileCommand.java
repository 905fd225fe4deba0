package io.fencewire.app.cli;

import static io.fencewire.app.cli.ListFormatter.cell;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code fencewire file}: lists files, and has what its subcommands share. */
@Command(
    name = "file",
    description = {
      "Publishes, fetches and lists the files of a topic, through a running node. That node stores each file that you put or get, so the file must fit into its files.maxBytes.",
      "For a transfer, --timeout is the longest time without progress, so a larger file needs no longer timeout. If standard error is a terminal, it has a progress bar, also while 'put' waits for copies.",
      "If the node can't reach any other node, 'list' and 'get' use only the files that it has, and say so on standard error. The network may then have a newer file of the same name."
    },
    subcommands = {FilePutCommand.class, FileGetCommand.class},
    mixinStandardHelpOptions = true)
public final class FileCommand {
  /** In place of a path, it means standard input or output. */
  static final String STANDARD_STREAM = "-";

  private static final int PAGE = 4_000;
  private static final int HASH_DIGITS = 12;
  private static final List<String> HEAD =
      List.of("TOPIC", "NAME", "SIZE", "HASH", "PUBLISHED", "STATE", "COPIES", "PROBLEM");

  @Mixin
  private final AdminPortMixin admin;

  FileCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  AdminPortMixin admin() {
    return admin;
  }

  AdminClient client() throws IOException {
    return admin.client(AdminPortMixin.GRACE);
  }

  /** A route with these parameters, and with {@code --timeout} as the node's timeout. */
  String path(String route, JsonObject parameters) {
    return parameters.copy().put("seconds", Math.max(1, admin.timeout().toSeconds())).stream()
        .map(one -> one.getKey() + "="
            + AdminClient.encode(
                one.getValue() instanceof JsonArray values
                    ? values.stream().map(String::valueOf).collect(Collectors.joining(","))
                    : String.valueOf(one.getValue())))
        .collect(Collectors.joining("&", route + "?", ""));
  }

  /** A bar on standard error that begins now. The size is 0 if it is not known. */
  ProgressBar bar(String label, long size) {
    return new ProgressBar(
            admin.line().getErr(), TerminalInfo.isErrorTerminal(), size, System::nanoTime)
        .labelled(label);
  }

  @Command(
      name = "list",
      description = "Lists the files of a topic in the network, the newest first. Without a TOPIC,"
          + " it lists the files that the node knows.",
      mixinStandardHelpOptions = true)
  void list(
      @Parameters(
              arity = "0..1",
              paramLabel = "TOPIC",
              parameterConsumer = RawArgumentConsumer.class,
              description = "The topic.")
          @Nullable
          String topic)
      throws IOException {
    JsonObject parameters =
        topic == null ? JsonObject.of("most", PAGE) : JsonObject.of("most", PAGE, "topic", topic);
    JsonObject list = client().getAll(path("/files", parameters), "files", "cursor");
    JsonArray files = new JsonArray(list.getJsonArray("files").stream()
        .map(JsonObject.class::cast)
        .sorted(Comparator.comparing(FileCommand::time).reversed())
        .toList());
    String problem = TerminalFormat.line(list.getString("problem", ""));
    admin.print(
        list.put("files", files),
        all -> ListFormatter.table(
            files,
            topic == null || !problem.isEmpty() ? "no files on this node" : "no files",
            HEAD,
            FileCommand::row));
    if (!problem.isEmpty()) {
      admin.line().getErr().println("note: " + problem);
    }
  }

  private static Instant time(JsonObject file) {
    return Instant.parse(file.getString("time"));
  }

  private static List<String> row(JsonObject file) {
    String state = file.getString("state");
    long size = file.getLong("size");
    String problem = file.getString("problem");
    return List.of(
        file.getString("topic"),
        file.getString("name"),
        ListFormatter.bytes(size),
        file.getString("hash").substring(0, HASH_DIGITS),
        time(file).truncatedTo(ChronoUnit.SECONDS).toString(),
        state
            + (state.equals("fetching") && size > 0
                ? " " + file.getLong("storedBytes") * 100 / size + "%"
                : "")
            + (file.getBoolean("isUploading") ? ", uploading" : ""),
        cell(file, "copies"),
        problem.isEmpty() ? ListFormatter.NONE : problem);
  }
}
