package io.fencewire.app.launcher;

import io.fencewire.NodeVerticle;
import io.fencewire.app.admin.AdminDependencyCheck;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.DataDirectory;
import io.fencewire.options.NodeOptions;
import io.fencewire.options.NodeSettings;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.VerticleFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Validates all launch input before anything starts, and throws a {@link LaunchException}. The
 * Vert.x launcher would ignore most of these errors, or only warn.
 */
public final class LaunchCheck {
  private static final String CONF = "-conf";
  private static final String OPTIONS = "-options";
  private static final String DEPLOYMENT_OPTIONS = "-deployment-options";
  private static final List<String> JSON_OPTIONS = List.of(CONF, OPTIONS, DEPLOYMENT_OPTIONS);
  private static final String DEPLOYMENT_TIMEOUT = "--deployment-timeout-seconds";
  private static final String INSTANCES = "-instances";
  private static final String CLUSTER_PORT = "-cluster-port";
  private static final String CLUSTER_PUBLIC_PORT = "-cluster-public-port";
  private static final String LOG_FORMAT = "fencewire.log.format";

  /** What the launcher takes from system properties, by the beginnings of their names. */
  private static final List<VertxOptionsCheck> PROPERTIES = List.of(
      new VertxOptionsCheck("vertx.options", VertxOptions.class),
      new VertxOptionsCheck("vertx.options", VertxOptions.class)
          .group("vertx.eventBus.options", "eventBusOptions"),
      new VertxOptionsCheck("vertx.deployment.options", DeploymentOptions.class));

  /** What a number of an option must be: the launcher says no more than "not an int". */
  private static final Map<String, String> NUMBERS = Map.of(
      INSTANCES, "a whole number from 1 on; 1 for a node",
      CLUSTER_PORT, "a whole number from 0 to 65535",
      CLUSTER_PUBLIC_PORT, "a whole number from 1 to 65535");

  private final ParseResult line;
  private final Surroundings around;
  private final String verticle;

  private LaunchCheck(ParseResult line, Surroundings around) {
    this.line = line;
    this.around = around;
    this.verticle = line.matchedPositionalValue(0, around.verticle());
  }

  /**
   * The input besides the command line.
   *
   * @param environment the environment's variables
   * @param properties the JVM's system properties
   * @param verticle the main verticle if the command line names none
   */
  public record Surroundings(
      Map<String, String> environment, Map<String, String> properties, String verticle) {}

  /**
   * A start that was found right.
   *
   * @param options the options of Vert.x, if any are given
   * @param deploymentOptions the options of the main verticle's deployment, if any are given
   * @param conf the main verticle's configuration
   * @param node the node's options, or null if the main verticle is an application's
   * @param admin the admin port of the node
   * @param guard what the event bus has to pass if Vert.x is to form a cluster, else null
   * @param rest what else was on the command line. The launcher must not read the JSON options
   *     again: one may be a pipe, and it knows only UTF-8
   * @param printsSummary whether the node describes itself on standard output
   * @param watchesProgress whether the start may take as long as it progresses
   */
  public record Launch(
      @Nullable JsonObject options,
      @Nullable JsonObject deploymentOptions,
      JsonObject conf,
      @Nullable NodeOptions node,
      AdminOptions admin,
      @Nullable BusSecurityCheck guard,
      List<String> rest,
      boolean printsSummary,
      boolean watchesProgress) {}

  /**
   * Checks it.
   *
   * @throws IllegalArgumentException that names the key, the value and what would be right
   */
  public static Launch check(ParseResult line, NodeFlags flags, Surroundings around) {
    return new LaunchCheck(line, around).check(flags);
  }

  /** What a number of the launcher's must be. */
  public static Map<String, String> numbers() {
    return NUMBERS;
  }

  private Launch check(NodeFlags flags) {
    checkThreads();
    checkVerticle();
    List<String> flagged =
        NodeFlags.NAMES.stream().filter(line::hasMatchedOption).toList();
    if (!isNode() && !flagged.isEmpty()) {
      throw new LaunchException(
          "the main verticle", verticle, "only a node takes " + String.join(", ", flagged));
    }
    JsonObject options = json(OPTIONS, VertxOptions.class);
    JsonObject deployment = json(DEPLOYMENT_OPTIONS, DeploymentOptions.class);
    if (deployment != null && deployment.containsKey("config")) {
      throw new LaunchException(
          DEPLOYMENT_OPTIONS + ".config", deployment.getValue("config"), "it belongs in -conf");
    }
    new TreeMap<>(around.properties()).forEach(LaunchCheck::checkProperty);
    checkLogFormat();
    checkInstances(deployment);
    checkPort(CLUSTER_PORT, 0);
    checkPort(CLUSTER_PUBLIC_PORT, 1);
    String conf = value(CONF);
    JsonObject given = conf == null ? new JsonObject() : JsonArgument.read(CONF, conf);
    NodeOptions node = null;
    AdminOptions admin = AdminOptions.OFF;
    boolean insecure;
    if (isNode()) {
      NodeSettings settings = flags.override(NodeSettings.read(given, around.environment()));
      node = NodeOptions.of(settings);
      admin = settings.admin();
      AdminTokenCheck.check(node, admin);
      if (admin.enabled()) {
        AdminDependencyCheck.check();
      }
      DataDirectory.create(settings);
      given = settings.toConfiguration();
      insecure = settings.clusterInsecure();
    } else {
      insecure = NodeSettings.clusterInsecure(around.environment());
    }
    BusSecurityCheck guard = null;
    if (line.matchedOptionValue("-cluster", false)) {
      guard = ClusterCheck.check(value("-cluster-host"), around.properties(), insecure);
      options = ClusterSetup.options(options);
    }
    return new Launch(
        options,
        deployment,
        given,
        node,
        admin,
        guard,
        rest(),
        !flagged.isEmpty() || line.commandSpec().parent() != null,
        watchesProgress());
  }

  private boolean watchesProgress() {
    return isNode()
        && !line.hasMatchedOption(DEPLOYMENT_TIMEOUT)
        && !around.environment().containsKey("VERTX_DEPLOYMENT_TIMEOUT_SECONDS");
  }

  private List<String> rest() {
    List<String> rest = new ArrayList<>();
    for (OptionSpec option : line.matchedOptions()) {
      String name = option.longestName();
      if (NodeFlags.NAMES.contains(name)) {
        continue;
      }
      if (option.getValue() instanceof Boolean) {
        rest.add(name);
      } else if (Collections.disjoint(List.of(option.names()), JSON_OPTIONS)) {
        rest.add(name + "=" + option.getValue());
      }
    }
    if (watchesProgress()) {
      rest.add(DEPLOYMENT_TIMEOUT + "=" + Integer.MAX_VALUE);
    }
    rest.add(verticle); // the launcher would not find the manifest of our main class
    return rest;
  }

  private void checkThreads() {
    if (line.matchedOptionValue("-virtual-thread", false)
        && line.matchedOptionValue("-worker", false)) {
      throw new LaunchException("-virtual-thread", true, "choose it or -worker, not both");
    }
  }

  /** A mistyped command is taken for the name of a class. */
  private void checkVerticle() {
    if (verticle.contains(":")
        || ServiceLoader.load(VerticleFactory.class).iterator().hasNext()) {
      return;
    }
    try {
      Class.forName(verticle, false, Thread.currentThread().getContextClassLoader());
    } catch (ClassNotFoundException | LinkageError e) {
      if (!verticle.contains(".")) { // a class would have a package
        throw new IllegalArgumentException(
            "there is no command '" + verticle + "'"
                + CommandSuggester.hint(verticle, line.commandSpec())
                + InvisibleCharacters.hint(verticle) + "; see 'fencewire --help'",
            e);
      }
      throw new LaunchException(
          "the main verticle",
          verticle,
          "there is no such class, and no such command"
              + CommandSuggester.hint(verticle, line.commandSpec())
              + InvisibleCharacters.hint(verticle) + "; see 'fencewire --help'");
    }
  }

  private void checkInstances(@Nullable JsonObject deployment) {
    Object instances = line.matchedOptionValue(INSTANCES, null);
    String name = INSTANCES;
    if (instances == null && deployment != null) {
      instances = deployment.getValue("instances");
      name = DEPLOYMENT_OPTIONS + ".instances";
    }
    String property = around.properties().get("vertx.deployment.options.instances");
    if (property != null) {
      instances = Integer.valueOf(property);
      name = "-Dvertx.deployment.options.instances";
    }
    if (!(instances instanceof Integer number)) {
      return;
    }
    if (isNode() && number != 1) {
      throw new LaunchException(
          name, number, "it must be 1: a second node would want the same port");
    }
    if (number < 1) {
      throw new LaunchException(name, number, "a whole number from 1 on");
    }
  }

  /** With another format there would be no log at all, and no warning. */
  private void checkLogFormat() {
    String format = around.properties().getOrDefault(LOG_FORMAT, "text");
    if (!format.equals("text") && !format.equals("json")) {
      throw new LaunchException("-D" + LOG_FORMAT, format, "text or json");
    }
  }

  private void checkPort(String option, int min) {
    Integer port = line.matchedOptionValue(option, null);
    if (port != null && (port < min || port > 65_535)) {
      throw new LaunchException(option, port, "a whole number from " + min + " to 65535");
    }
  }

  private @Nullable JsonObject json(String option, Class<?> type) {
    String text = value(option);
    if (text == null) {
      return null;
    }
    JsonObject json = JsonArgument.read(option, text);
    new VertxOptionsCheck(option, type).check(json);
    return json;
  }

  private static void checkProperty(String name, String value) {
    PROPERTIES.forEach(options -> options.checkProperty(name, value));
  }

  private boolean isNode() {
    String name = NodeVerticle.class.getName();
    return verticle.equals(name) || verticle.equals("java:" + name);
  }

  private @Nullable String value(String option) {
    return line.matchedOptionValue(option, null);
  }
}
