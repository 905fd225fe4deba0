package io.fencewire.app.cli;

import io.fencewire.options.NodeSettings;
import io.fencewire.options.PathParser;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** Options shared by the commands that use a running node: its address and the output format. */
final class AdminPortMixin {
  /** The node reports the timeout of a wait for copies or content itself, with its cause. That may take this long. */
  static final Duration GRACE = Duration.ofSeconds(10);

  private static final String DATA = "--data";
  private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
  private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

  private final Map<String, String> environment;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Option(
      names = "--admin",
      scope = ScopeType.INHERIT,
      paramLabel = "HOST:PORT",
      description =
          "The node's admin port, or its URL, such as https://hub.example.org/admin. A port alone means 127.0.0.1, and port 443 always means TLS. "
              + "Default: FENCEWIRE_ADMIN_HOST and FENCEWIRE_ADMIN_PORT, else the port that --data finds, else 127.0.0.1:4180.")
  private @Nullable String target;

  @Option(
      names = AdminTrustStore.OPTION,
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      description =
          "Use TLS, and trust these PEM certificates in place of Java's. The host name is always verified.")
  private @Nullable Path caFile;

  @Option(
      names = AdminToken.OPTION,
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      description = "The node's admin.tokenFile, or a file with a scoped token. Default: "
          + AdminToken.VARIABLE + ".")
  private @Nullable Path tokenFile;

  @Option(
      names = "--node",
      scope = ScopeType.INHERIT,
      paramLabel = "NAME",
      description = "The node to use, if the port serves several. Default: the first.")
  private @Nullable String node;

  @Option(
      names = "--timeout",
      scope = ScopeType.INHERIT,
      paramLabel = "TIME",
      defaultValue = "30s",
      description = "The request timeout. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ZERO;

  @Option(
      names = "--json",
      scope = ScopeType.INHERIT,
      description =
          "Print the result as JSON. A list that the admin port returns in pages is printed whole.")
  private boolean json;

  /** The environment gives the address and the token file, unless options do. */
  AdminPortMixin(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * A client for the node that the options name.
   *
   * @throws IllegalArgumentException if the options are invalid
   */
  AdminClient client() throws IOException {
    return client(Duration.ZERO);
  }

  /** For a request that the node itself times out; {@code grace} lets its error arrive. */
  AdminClient client(Duration grace) throws IOException {
    checkTimeout();
    return clientWithTimeout(timeout.plus(grace));
  }

  /** For a command whose {@code --timeout} covers many requests. */
  AdminClient clientWithTimeout(Duration requestTimeout) throws IOException {
    return new AdminClient(
        address(), caFile, node, AdminToken.find(tokenFile, data(), environment), requestTimeout);
  }

  /** The options of this command; null if it uses no running node. */
  static @Nullable AdminPortMixin of(CommandSpec command) {
    return command.mixins().values().stream()
        .map(CommandSpec::userObject)
        .filter(AdminPortMixin.class::isInstance)
        .map(AdminPortMixin.class::cast)
        .findFirst()
        .orElse(null);
  }

  /** Adds {@code --data} to a command that uses a running node. It is no field here, because some commands declare it themselves. */
  static void addDataOption(CommandSpec command) {
    if (of(command) != null && command.findOption(DATA) == null) {
      command.addOption(OptionSpec.builder(DATA)
          .type(Path.class)
          .paramLabel("DIR")
          .scopeType(ScopeType.INHERIT)
          .description(
              "The running node's data directory, in which the command finds its admin port and its admin.token. Default: FENCEWIRE_DATA.")
          .build());
    }
    command.subcommands().values().forEach(inner -> addDataOption(inner.getCommandSpec()));
  }

  private @Nullable Path data() {
    return Objects.requireNonNull(spec).findOption(DATA).getValue();
  }

  /** The variables of the process. */
  Map<String, String> environment() {
    return environment;
  }

  /** Whether an option or a token leads to a running node. */
  boolean isConfigured() {
    return target != null
        || caFile != null
        || tokenFile != null
        || data() != null
        || node != null
        || !environment.getOrDefault(AdminToken.VARIABLE, "").isEmpty();
  }

  /** Whether the admin port is on loopback. */
  boolean isLocal() throws IOException {
    DialTarget port = address().target();
    return port instanceof ListenAddress ip
        ? ip.inetAddress().isLoopbackAddress()
        : port.toString().startsWith("localhost:");
  }

  /** The request timeout. */
  Duration timeout() {
    return timeout;
  }

  /** Prints a response as JSON or as text. */
  void print(JsonObject answer, Function<JsonObject, String> forPeople) {
    line()
        .getOut()
        .println(json ? TerminalFormat.json(answer.encodePrettily()) : forPeople.apply(answer));
  }

  /** Whether {@code --json} was given. */
  boolean json() {
    return json;
  }

  /** Which of the options that lead to a running node were given. */
  List<String> given() {
    return given("--admin", AdminTrustStore.OPTION, AdminToken.OPTION, DATA, "--node", "--timeout");
  }

  /** Which of these options were given. */
  List<String> given(String... options) {
    ParseResult parsed = line().getParseResult();
    return Stream.of(options).filter(parsed::hasMatchedOption).toList();
  }

  /** The command line that these options are part of. */
  CommandLine line() {
    return Objects.requireNonNull(spec).commandLine();
  }

  private AdminAddress address() throws IOException {
    Path directory = directoryWithPort();
    if (directory != null && AdminAddressFile.isIn(directory)) {
      String url = AdminAddressFile.read(directory);
      if (url == null) {
        throw new AdminClient.NotRunningException(
            "no node with an admin port runs in " + directory
                + "; start it with --admin, or name its port with --admin HOST:PORT",
            null);
      }
      return AdminAddress.parse(url, caFile != null);
    }
    boolean hasCertificate =
        !environment.getOrDefault("FENCEWIRE_ADMIN_CERTIFICATE_FILE", "").isEmpty();
    return target == null
        ? AdminAddress.of(
            reachable(NodeSettings.admin(environment)).toString(), caFile != null || hasCertificate)
        : AdminAddress.parse(target, caFile != null);
  }

  /** The data directory that is to say where the port is; null if there is none, or an option or a variable names the port. */
  @Nullable
  Path directoryWithPort() {
    if (target != null
        || Stream.of("FENCEWIRE_ADMIN_HOST", "FENCEWIRE_ADMIN_PORT")
            .map(variable -> environment.getOrDefault(variable, "").strip())
            .anyMatch(value -> !value.isEmpty() && !value.equals("0"))) {
      return null;
    }
    Path named = data();
    String inherited = environment.getOrDefault(AdminToken.DATA_VARIABLE, "");
    return named != null || inherited.isEmpty() ? named : PathParser.local().parse(inherited);
  }

  /** Replaces a wildcard address with loopback. */
  private static ListenAddress reachable(ListenAddress listening) {
    if (listening.port() == 0) {
      throw new IllegalArgumentException(
          "FENCEWIRE_ADMIN_PORT = 0 means any free port; name the port with --admin "
              + "HOST:PORT");
    }
    boolean everywhere = listening.inetAddress().isAnyLocalAddress();
    String loopback = listening.ip().contains(":") ? "::1" : "127.0.0.1";
    return everywhere ? new ListenAddress(loopback, listening.port()) : listening;
  }

  void checkTimeout() {
    if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException("--timeout must be 100ms to 1h");
    }
  }
}
