package io.fencewire.app.cli;

import static io.fencewire.app.cli.ProgramRunner.say;

import io.fencewire.app.launcher.BusSecurityCheck;
import io.fencewire.app.launcher.ClusterSetup;
import io.fencewire.app.launcher.LaunchCheck.Launch;
import io.fencewire.app.launcher.OutputBuffer;
import io.fencewire.app.launcher.SignalHandler;
import io.fencewire.app.launcher.VertxFileSettings;
import io.fencewire.app.launcher.VertxMetricsSetup;
import io.fencewire.bus.BusCodec;
import io.fencewire.bus.ShutdownWaitTracker;
import io.fencewire.options.ConfigurationException;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.Deployable;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.launcher.application.HookContext;
import io.vertx.launcher.application.VertxApplication;
import io.vertx.launcher.application.VertxApplicationHooks;
import java.lang.reflect.InvocationTargetException;
import java.net.BindException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.ExitCode;

/** Starts the Vert.x launcher for a checked command line, by default with a node. */
final class ProgramLauncher extends VertxApplication implements VertxApplicationHooks {
  private static final Logger LOG = LoggerFactory.getLogger(ProgramLauncher.class);

  private final Launch launch;
  private final OutputBuffer log;
  private int failure = ExitCode.SOFTWARE;
  private volatile @Nullable Vertx vertx;
  private volatile @Nullable MainVerticle main;

  ProgramLauncher(Launch launch, OutputBuffer log) {
    super(launch.rest().toArray(String[]::new), null, false, false);
    this.launch = launch;
    this.log = log;
  }

  @Override
  public @Nullable JsonObject afterVertxOptionsParsed(@Nullable JsonObject vertxOptions) {
    return launch.options();
  }

  @Override
  public @Nullable JsonObject afterDeploymentOptionsParsed(@Nullable JsonObject options) {
    return launch.deploymentOptions();
  }

  @Override
  public JsonObject afterConfigParsed(@Nullable JsonObject config) {
    return launch.conf();
  }

  @Override
  public VertxBuilder createVertxBuilder(VertxOptions options) {
    if (launch.admin().enabled()) {
      VertxMetricsSetup.in(options);
    }
    if (launch.node() != null) {
      VertxFileSettings.alone(options);
    }
    VertxBuilder builder = Vertx.builder().with(options);
    return launch.guard() != null ? ClusterSetup.with(builder) : builder;
  }

  /**
   * Here at last the options of the event bus are what the launcher has made of all it was given.
   */
  @Override
  public void beforeStartingVertx(HookContext context) {
    BusSecurityCheck guard = launch.guard();
    try {
      if (guard != null) {
        guard.check(context.vertxOptions().getEventBusOptions());
      }
      if (launch.node() != null) {
        launch.node().mustSuit(guard != null);
      }
    } catch (IllegalArgumentException wrong) {
      failure = ExitCode.USAGE;
      say(reason(wrong));
      throw wrong;
    }
  }

  @Override
  public void afterVertxStarted(HookContext context) {
    vertx = context.vertx();
    if (launch.admin().enabled()) {
      VertxMetricsSetup.count(log);
    }
    if (launch.guard() != null) {
      BusCodec.refuseSerialized(context.vertx());
    }
  }

  @Override
  public @Nullable Supplier<? extends Deployable> verticleSupplier() {
    NodeOptions node = launch.node();
    return node == null
        ? null
        : () -> {
          MainVerticle made = new MainVerticle(node, launch.admin(), launch.watchesProgress());
          main = made;
          return made;
        };
  }

  @Override
  public void afterVerticleDeployed(HookContext context) {
    if (launch.node() != null) {
      LOG.info("{} is up", launch.node().node());
    }
    if (main != null && launch.printsSummary()) {
      main.summary().forEach(ProgramRunner::print);
    }
  }

  @Override
  public void afterFailureToStartVertx(HookContext context, @Nullable Throwable problem) {
    say("Vert.x can't start: " + reason(problem));
  }

  @Override
  public void afterFailureToDeployVerticle(HookContext context, @Nullable Throwable problem) {
    failure = problem instanceof ConfigurationException ? ExitCode.USAGE : ExitCode.SOFTWARE;
    say(
        problem instanceof BindException && launch.node() != null
            ? listening(launch.node().server().listen(), problem)
            : reason(problem));
    context.vertx().close();
  }

  /** Returns the exit code, or {@link ProgramRunner#RUNS}. */
  int start() {
    SignalHandler.install(() -> {
      Vertx started = vertx;
      return started != null && ShutdownWaitTracker.isAnyRunning(started);
    });
    return launch() == 0 ? ProgramRunner.RUNS : failure;
  }

  private static String listening(ListenAddress address, Throwable problem) {
    return "can't listen at " + address + " (listen.host, listen.port): " + reason(problem);
  }

  private static String reason(@Nullable Throwable problem) {
    if (problem == null) {
      return "it took too long";
    }
    if (problem instanceof InvocationTargetException constructor) {
      return reason(constructor.getCause());
    }
    return Objects.requireNonNullElse(problem.getMessage(), problem.toString());
  }
}
