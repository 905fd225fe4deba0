package io.fencewire.app.cli;

import io.fencewire.common.FileSnapshotStream;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code fencewire file put}: publishes a file through a running node. */
@Command(
    name = "put",
    description = {
      "Publishes a file, and prints its hash. --timeout counts from the last progress.",
      "If it gets too few copies, its error says 'is incomplete': the file is published and replication continues, so don't put it again.",
      "The input from a pipe may pause for --timeout or for 30 s, whichever is longer. If the program that writes to the pipe fails, the command can't tell that from the normal end of its input, and publishes the truncated file."
    },
    mixinStandardHelpOptions = true)
final class FilePutCommand implements Callable<Integer> {
  @ParentCommand
  private @Nullable FileCommand parent;

  @Parameters(
      index = "0",
      paramLabel = "TOPIC",
      parameterConsumer = RawArgumentConsumer.class,
      description = "The topic, 1 to 255 bytes long.")
  private String topic = "";

  @Parameters(index = "1", paramLabel = "FILE", description = "A file, or - for standard input.")
  private Path file = Path.of("");

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The published name. Default: that of FILE, and none for standard input.")
  private @Nullable String name;

  @Option(
      names = "--message-key",
      paramLabel = "KEY",
      description = "The entity within the topic that the file is about.")
  private @Nullable String key;

  @Option(
      names = "--metadata",
      paramLabel = "JSON",
      description = "A JSON object to publish with the file's reference.")
  private @Nullable String metadata;

  @Mixin
  private final CopiesMixin copies = new CopiesMixin();

  private @Nullable ProgressBar copying;

  @Override
  public Integer call() throws IOException {
    FileCommand files = Objects.requireNonNull(parent);
    JsonObject result;
    if (file.toString().equals(FileCommand.STANDARD_STREAM)) {
      result = upload(files, System.in, 0, "");
    } else {
      InputFile.check(file, "tar -c " + file + " | fencewire file put TOPIC -");
      try (InputStream in =
          InputFile.size(file) > 0 ? InputFile.openSnapshot(file) : InputFile.open(file)) {
        long size = in instanceof FileSnapshotStream snapshot ? snapshot.size() : 0;
        result = upload(files, in, size, String.valueOf(file.getFileName()));
      }
    }
    files
        .admin()
        .print(
            result,
            answer -> TerminalFormat.line(answer.getJsonObject("reference").getString("hash")));
    copies.noteShortfall("file", result, files.admin().line().getErr());
    return 0;
  }

  private JsonObject upload(FileCommand files, InputStream in, long size, String usualName)
      throws IOException {
    JsonObject parameters = JsonObject.of(
        "topic", topic, "name", Objects.requireNonNullElse(name, usualName), "progress", true);
    if (key != null) {
      parameters.put("key", key);
    }
    if (metadata != null) {
      parameters.put("metadata", metadata);
    }
    copies.addTo(parameters, files.client()::identity);
    ProgressBar storing = files.bar("storing", size);
    try (AdminUpload upload = new AdminUpload(files.client())) {
      upload.send(files.path("/files", parameters), in, size, storing::show);
      return upload.result(progress -> showCopies(files, progress));
    } finally {
      storing.end(0);
    }
  }

  private void showCopies(FileCommand files, JsonObject progress) {
    if (progress.getString("phase").equals("copying")) {
      if (copying == null) {
        copying = files.bar("copying", progress.getLong("total"));
      }
      copying.show(progress.getLong("bytes"));
    }
  }
}
