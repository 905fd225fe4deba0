package io.fencewire.app.cli;

import io.fencewire.app.launcher.AdminTokenCheck;
import io.fencewire.app.launcher.JsonArgument;
import io.fencewire.app.launcher.NodeFlags;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.options.NodeSettings.Names;
import io.fencewire.server.ListedPeers;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code fencewire config}: prints the effective configuration and the source of each value. */
@Command(
    name = "config",
    description = "Prints the effective configuration as JSON that -conf accepts: the file, "
        + "overridden by FENCEWIRE_ environment variables and by flags. An invitation is masked.",
    mixinStandardHelpOptions = true)
public final class ConfigCommand implements Callable<Integer> {
  private final Map<String, String> environment;

  @Spec
  private @Nullable CommandSpec spec;

  @Option(
      names = {"-conf", "--conf"},
      paramLabel = "FILE",
      description = "A JSON file or a JSON object, as when starting a node.")
  private @Nullable String conf;

  @Option(
      names = "--new-names",
      description =
          "Print renamed keys as the manual names them. Default: their old names, for scripts.")
  private boolean newNames;

  @Mixin
  private final NodeFlags flags = new NodeFlags();

  @ArgGroup
  private @Nullable Instead instead;

  /** What to do in place of printing. */
  private static final class Instead {
    @Option(
        names = "--explain",
        paramLabel = "KEY",
        description =
            "Describe a key such as peers.inbound: its purpose, format and current value.")
    private @Nullable String explain;

    @Option(
        names = "--validate",
        description = "Print nothing; exit with code 2 if the configuration is invalid.")
    private boolean validate;

    @Option(names = "--verbose", description = "Print the source of each value.")
    private boolean verbose;
  }

  /** A command that sees this environment. */
  ConfigCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  @Override
  public Integer call() {
    CommandSpec command = Objects.requireNonNull(spec);
    try {
      JsonObject given = conf == null ? new JsonObject() : JsonArgument.read("--conf", conf);
      NodeSettings settings = flags.override(NodeSettings.read(given, environment));
      NodeOptions options = NodeOptions.of(settings);
      AdminOptions admin = settings.admin();
      if (instead != null && instead.validate) {
        AdminTokenCheck.check(options, admin);
      }
      Path listed = options.server().entry().listed();
      if (listed != null && instead != null && instead.validate) {
        ListedPeers.read(listed);
      }
      String text = text(settings, instead == null ? new Instead() : instead);
      if (!text.isEmpty()) {
        command.commandLine().getOut().println(text);
      }
      return 0;
    } catch (IllegalArgumentException | IOException wrong) {
      throw new ParameterException(
          command.commandLine(), String.valueOf(wrong.getMessage()), wrong);
    }
  }

  private String text(NodeSettings settings, Instead instead) {
    if (instead.explain != null) {
      return settings.explain(instead.explain);
    }
    if (instead.validate) {
      return "";
    }
    Names names = newNames ? Names.NEW : Names.OLD;
    JsonObject json =
        instead.verbose ? settings.toJsonWithOrigins(names) : settings.toSavedJson(names);
    return json.encodePrettily();
  }
}
