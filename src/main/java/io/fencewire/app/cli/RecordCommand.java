package io.fencewire.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code fencewire flight save}: saves the flight record of a running node. */
@Command(
    name = "save",
    description =
        "Saves the flight record of a running node, which is its history of recent connection events, for 'fencewire flight show'. Never "
            + "overwrites a file.",
    mixinStandardHelpOptions = true)
public final class RecordCommand implements Callable<Integer> {
  @Mixin
  private final AdminPortMixin admin;

  @Parameters(paramLabel = "FILE", description = "The file to create.")
  private Path file = Path.of("");

  RecordCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  @Override
  public Integer call() throws IOException {
    String lines = admin.client().text("/flight");
    try {
      Files.writeString(file, lines, UTF_8, StandardOpenOption.CREATE_NEW);
    } catch (FileAlreadyExistsException there) {
      throw new IOException(file + " exists already, and is left as it is", there);
    }
    JsonObject done =
        new JsonObject().put("file", file.toString()).put("lines", lines.lines().count());
    admin.print(done, made -> made.getLong("lines") + " lines in " + file);
    return 0;
  }
}
