package io.fencewire.app.cli;

import io.fencewire.app.check.FileFinding;
import io.fencewire.app.check.TreeCheck;
import io.fencewire.common.EnumNames;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code fencewire check}: verifies the files of a stopped node or of a backup. */
@Command(
    name = "check",
    description =
        "Verifies the files of a stopped node, an owner or an unpacked backup, and says which topics and readers their damage affects. It changes nothing.",
    footer = {
      "",
      "Exit codes: 0 no damage, 1 a file is damaged or of a newer release, 2 the directory can't be checked."
    },
    mixinStandardHelpOptions = true)
public final class CheckCommand implements Callable<Integer> {
  private static final int NAMED_MAX = 20;

  /** Without a terminal, progress is a line after each tenth, and after no less than this. */
  private static final long LINE_BYTES_MIN = 16L << 20;

  @Spec
  private @Nullable CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "The directory. Those below it are checked too.")
  private Path directory = Path.of("");

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  private long shownBytes;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
    TreeCheck check;
    try {
      check = new TreeCheck(directory);
    } catch (IOException unreadable) {
      throw new IllegalArgumentException(
          "can't read " + directory + ": " + unreadable + "; run it as the node's user",
          unreadable);
    }
    List<FileFinding> findings = run(check, spec.commandLine().getErr());
    long problems = findings.stream()
        .filter(one -> one.severity() != FileFinding.Severity.NOTE)
        .count();
    if (json) {
      out.println(JsonObject.of(
              "intact",
              problems == 0,
              "files",
              check.fileCount(),
              "bytes",
              check.bytes(),
              "findings",
              new JsonArray(findings.stream().map(CheckCommand::json).toList()))
          .encodePrettily());
    } else {
      findings.stream()
          .flatMap(CheckCommand::lines)
          .map(TerminalFormat::line)
          .forEach(out::println);
      out.println(
          problems == 0
              ? "No damage found."
              : problems + (problems == 1 ? " problem" : " problems")
                  + " found. No file was changed.");
    }
    return problems == 0 ? 0 : 1;
  }

  private List<FileFinding> run(TreeCheck check, PrintWriter err) throws IOException {
    long total = check.bytes();
    boolean isTerminal = TerminalInfo.isTerminal();
    ProgressBar bar = new ProgressBar(err, isTerminal, total, System::nanoTime);
    err.println("Checking " + check.fileCount() + " files, " + TerminalFormat.bytes(total));
    List<FileFinding> findings = check.run(bytes -> {
      bar.show(bytes);
      if (!isTerminal && bytes - shownBytes >= Math.max(LINE_BYTES_MIN, total / 10)) {
        shownBytes = bytes;
        err.println(100 * bytes / total + "% checked");
      }
    });
    err.println("Checked " + bar.end(total));
    return findings;
  }

  private static Stream<String> lines(FileFinding finding) {
    return Stream.of(
            finding.file() + ": " + EnumNames.of(finding.severity()).replace('_', ' ') + ": "
                + finding.problem(),
            finding.consequence().isEmpty() ? "" : "  result: " + finding.consequence(),
            list(
                "topics",
                finding.topics().stream().map(topic -> "'" + topic + "'").toList()),
            list(
                "readers",
                finding.readers().stream()
                    .map(one -> "'" + one.name() + "' of '" + TopicSelector.text(one.topic()) + "'")
                    .toList()))
        .filter(line -> !line.isEmpty());
  }

  private static String list(String label, List<String> names) {
    int more = names.size() - NAMED_MAX;
    return names.isEmpty()
        ? ""
        : names.stream()
            .limit(NAMED_MAX)
            .collect(Collectors.joining(
                ", ",
                "  " + label + ": ",
                more > 0 ? " and " + more + " more, which --json lists" : ""));
  }

  private static JsonObject json(FileFinding finding) {
    return JsonObject.of(
        "file",
        finding.file().toString(),
        "severity",
        EnumNames.of(finding.severity()),
        "problem",
        finding.problem(),
        "result",
        finding.consequence(),
        "topics",
        new JsonArray(finding.topics()),
        "readers",
        new JsonArray(finding.readers().stream()
            .map(one -> JsonObject.of("topic", TopicSelector.text(one.topic()), "name", one.name()))
            .toList()));
  }
}
