package io.fencewire.app.cli;

import io.fencewire.app.launcher.AdminTokenCheck;
import io.fencewire.app.launcher.JsonArgument;
import io.fencewire.app.launcher.NodeFlags;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.server.ListedPeers;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code fencewire config}: prints, explains and validates the effective configuration. */
@Command(
    name = "config",
    description =
        "Prints, explains and validates the effective configuration: the file, overridden by FENCEWIRE_ environment variables and by flags.",
    mixinStandardHelpOptions = true)
public final class ConfigCommand {
  private final Map<String, String> environment;

  @Spec
  private @Nullable CommandSpec spec;

  /** The options that give a configuration, as when starting a node. */
  static final class SourceOptions {
    @Option(
        names = {"-conf", "--conf"},
        paramLabel = "FILE",
        description = "A JSON file or a JSON object, as when starting a node.")
    private @Nullable String conf;

    @Mixin
    private final NodeFlags flags = new NodeFlags();
  }

  /** A command that sees this environment. */
  ConfigCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  @Command(
      name = "list",
      description =
          "Prints every key with its value, as JSON that --conf accepts. Secrets, such as an invitation, are masked.",
      mixinStandardHelpOptions = true)
  void list(
      @Mixin SourceOptions source,
      @Option(names = "--verbose", description = "Print the source of each value.")
          boolean verbose) {
    NodeSettings settings = settings(source);
    JsonObject json = verbose ? settings.toJsonWithOrigins() : settings.toSavedJson();
    line().getOut().println(json.encodePrettily());
  }

  @Command(
      name = "explain",
      description = "Describes one key: its purpose, format and current value.",
      mixinStandardHelpOptions = true)
  void explain(
      @Parameters(paramLabel = "KEY", description = "A key, such as peers.inbound.") String key,
      @Mixin SourceOptions source) {
    line().getOut().println(settings(source).explain(key));
  }

  @Command(
      name = "validate",
      description = "Prints nothing, and exits with 2 if the configuration is invalid.",
      mixinStandardHelpOptions = true)
  void validate(@Mixin SourceOptions source) {
    NodeSettings settings = settings(source);
    NodeOptions options = NodeOptions.of(settings);
    AdminTokenCheck.check(options, settings.admin());
    Path listed = options.server().entry().listed();
    try {
      if (listed != null) {
        ListedPeers.read(listed);
      }
    } catch (IOException wrong) {
      throw new IllegalArgumentException(String.valueOf(wrong.getMessage()), wrong);
    }
  }

  /** The settings, if a node could start with them. */
  private NodeSettings settings(SourceOptions source) {
    JsonObject given =
        source.conf == null ? new JsonObject() : JsonArgument.read("--conf", source.conf);
    NodeSettings settings = source.flags.override(NodeSettings.read(given, environment));
    NodeOptions.of(settings);
    settings.admin();
    return settings;
  }

  private CommandLine line() {
    return Objects.requireNonNull(spec).commandLine();
  }
}
