package io.fencewire.app.cli;

import io.fencewire.app.admin.AdminFileCheck;
import io.fencewire.app.doctor.CheckOutcome;
import io.fencewire.app.doctor.ConfigurationFacts;
import io.fencewire.app.doctor.FindingKind;
import io.fencewire.app.doctor.MachineChecks;
import io.fencewire.app.doctor.NodeInspector;
import io.fencewire.app.launcher.JsonArgument;
import io.fencewire.app.launcher.NodeFlags;
import io.fencewire.app.launcher.VertxFileSettings;
import io.fencewire.options.AdminOptions;
import io.fencewire.options.NodeSettings;
import io.fencewire.policy.HubRole;
import io.fencewire.service.members.OwnerStore;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** {@code fencewire doctor}: checks a running node, a configuration or an owner's directory, and names a fix for each finding. */
@Command(
    name = "doctor",
    description = {
      "Checks whether a node is ready for production, and says how to fix each finding. It changes nothing.",
      "It checks the running node at --admin. With --conf, --offline, or a flag of 'run' other than --admin and --data, it checks that configuration instead.",
      "The exit code is 1 if there is an error or a warning, or if a check could not read its facts."
    },
    mixinStandardHelpOptions = true)
public final class DoctorCommand implements Callable<Integer> {
  private static final String ADMIN = "--admin";

  @Mixin
  private final AdminPortMixin admin;

  private final NodeFlags flags = new NodeFlags();
  private final CommandSpec flagSpec = CommandSpec.forAnnotatedObject(flags);

  @Option(
      names = {"-conf", "--conf"},
      paramLabel = "FILE",
      description = "Check this configuration: a JSON file or a JSON object.")
  private @Nullable String conf;

  @Option(
      names = "--offline",
      description =
          "Check the configuration of the environment and the flags, and no running node.")
  private boolean offline;

  @Option(
      names = "--owner",
      paramLabel = "DIR",
      description =
          "Also check the owner's directory. Without an option that names a node, check only that.")
  private @Nullable Path owner;

  @Option(
      names = "--accept",
      paramLabel = "ID",
      split = ",",
      description =
          "Findings with this id, such as one-hub, don't change the exit code; may be repeated.")
  private List<String> accepted = new ArrayList<>();

  DoctorCommand(AdminPortMixin admin) {
    this.admin = admin;
  }

  /** A mixin can't add the flags of a node, because the command has {@code --admin} already. */
  void addNodeFlags(CommandSpec command) {
    flagSpec.options().stream()
        .filter(flag -> !flag.longestName().equals(ADMIN))
        .forEach(flag -> command.addOption(OptionSpec.builder(flag).build()));
  }

  @Override
  public Integer call() throws IOException {
    List<String> ids = Stream.of(FindingKind.values()).map(FindingKind::id).toList();
    accepted = accepted.stream().map(String::strip).toList();
    for (String id : accepted) {
      if (!ids.contains(id)) {
        throw new IllegalArgumentException(
            "--accept: there is no finding '" + id + "'; known are " + ids);
      }
    }
    if (owner != null && !Files.exists(owner.resolve(OwnerStore.OWNER_KEY))) {
      throw new IllegalArgumentException("--owner: there is no " + OwnerStore.OWNER_KEY + " in "
          + owner + "; name the directory that 'init' or 'network create' has made");
    }
    JsonObject report = gather();
    NodeInspector.ofRootKey(owner).addTo(report);
    DoctorReport result = new DoctorReport(report, accepted);
    admin.print(result.toJson(), json -> result.text());
    return result.isReady() ? 0 : 1;
  }

  private JsonObject gather() throws IOException {
    if (conf != null
        || offline
        || !List.of(ADMIN, "--data")
            .containsAll(admin.given(NodeFlags.NAMES.toArray(String[]::new)))) {
      return ofConfiguration().put("subject", "configuration");
    }
    if (owner != null && admin.given().isEmpty()) {
      return CheckOutcome.report(NodeInspector.ofOwnersPolicy(owner, HubRole.USUAL_NAME))
          .put("subject", "owner");
    }
    return ofRunningNode().put("subject", "node");
  }

  private JsonObject ofConfiguration() {
    List<String> unused =
        admin.given(AdminToken.OPTION, AdminTrustStore.OPTION, "--node", "--timeout");
    if (!unused.isEmpty()) {
      throw new IllegalArgumentException(
          unused.get(0)
              + " is for a running node, which knows its configuration; leave out either it, or --conf, --offline and the flags of 'run'");
    }
    flagSpec
        .findOption(ADMIN)
        .setValue(admin.line().getCommandSpec().findOption(ADMIN).<String>getValue());
    JsonObject given = conf == null ? new JsonObject() : JsonArgument.read("--conf", conf);
    NodeSettings settings = flags.override(NodeSettings.read(given, admin.environment()));
    JsonObject report =
        CheckOutcome.report(NodeInspector.ofConfiguration(ConfigurationFacts.of(settings), owner));
    ofAdminFiles(settings.admin()).addTo(report);
    return report;
  }

  private static CheckOutcome ofAdminFiles(AdminOptions options) {
    if (!options.enabled()) {
      return CheckOutcome.skipped("admin-files", "the node has no admin port");
    }
    Vertx vertx = Vertx.vertx(VertxFileSettings.alone(new VertxOptions().setEventLoopPoolSize(1)));
    try {
      return NodeInspector.ofAdminFiles(AdminFileCheck.problems(vertx, options));
    } finally {
      vertx.close().await();
    }
  }

  private JsonObject ofRunningNode() throws IOException {
    Instant sent = Instant.now();
    JsonObject report;
    try {
      report = admin.client().get("/doctor");
    } catch (IOException problem) {
      throw new IOException(
          problem.getMessage()
              + ". To check a configuration instead, give --conf FILE, --preset or --offline",
          problem);
    }
    if (!report.containsKey("checks") || !report.containsKey("time")) {
      throw new IOException(
          "the server at --admin has sent no report, so it is not a node's admin port");
    }
    (admin.isLocal()
            ? CheckOutcome.skipped("clock", "the node shares this machine's clock")
            : MachineChecks.clock(sent, report.getInstant("time"), Instant.now()))
        .addTo(report);
    return report;
  }
}
