package io.fencewire.sim;

import io.fencewire.assembly.NodeAssembly;
import io.fencewire.assembly.NodeCredentials;
import io.fencewire.options.NodeOptions;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of a node in a {@link SimJvm}. It deploys what the product's {@link NodeAssembly} makes.
 * Each part gets an event loop of its own, so that the parts interleave in more ways than in one real JVM.
 */
final class NodeProcess {
  final SimJvm jvm;
  final SimContext main;
  final SimEnvironment environment;

  private final ArrayDeque<Deployment> deployments = new ArrayDeque<>();
  private @Nullable NodeAssembly assembly;

  private record Deployment(SimContext context, Deployable verticle) {}

  NodeProcess(SimJvm jvm, SimEnvironment.Machine machine) {
    this.jvm = jvm;
    this.main = jvm.newContext("main");
    this.environment = new SimEnvironment(main, machine);
  }

  /** Starts the node. The result comes on {@link #main}. */
  Future<?> start(NodeOptions options, Callable<NodeCredentials> credentials) {
    return main.onDisk(() -> open(options, credentials.call()), true).compose(this::deployParts);
  }

  private NodeAssembly open(NodeOptions options, NodeCredentials credentials) {
    NodeAssembly opened = new NodeAssembly(jvm.vertx(), options, credentials, environment);
    assembly = opened;
    opened.openStorage();
    return opened;
  }

  private Future<?> deployParts(NodeAssembly opened) {
    Future<?> all = Future.succeededFuture();
    for (Deployable part : opened.parts(main.context(), () -> Future.succeededFuture(List.of()))) {
      all = all.compose(
          done -> deploy(part.getClass().getSimpleName().replace("Verticle", ""), part));
    }
    return all.compose(done -> {
      opened.deployed();
      return main.onDisk(
          () -> {
            opened.monitorFiles();
            return opened;
          },
          true);
    });
  }

  /** Starts an application's verticle above the node. Call it on {@link #main}. */
  Future<?> deployApplication(Consumer<SimContext> application) {
    return deploy("app", context -> {
      application.accept(jvm.current());
      return Future.succeededFuture();
    });
  }

  /** Starts a verticle on a new event loop. Call it on {@link #main}. */
  Future<?> deploy(String role, Deployable verticle) {
    SimContext context = jvm.newContext(role);
    return call(context, () -> verticle.deploy(context.context())).andThen(done -> {
      if (done.succeeded()) {
        deployments.push(new Deployment(context, verticle));
      }
    });
  }

  /** Undeploys all, the newest first. The process lives on. Call it on {@link #main}. */
  Future<?> stop() {
    Deployment next = deployments.poll();
    return next == null
        ? release()
        : call(next.context, () -> next.verticle.undeploy(next.context.context()))
            .compose(done -> call(next.context, next.context::undeploy))
            .compose(done -> stop());
  }

  private Future<?> release() {
    NodeAssembly stopped = assembly;
    if (stopped == null) {
      return Future.succeededFuture();
    }
    stopped.release();
    return main.onDisk(
        () -> {
          stopped.closeFiles();
          return stopped;
        },
        true);
  }

  /** Ends the process at once. Its peers get a reset, unless the whole machine is gone. */
  void kill(boolean isMachineGone) {
    SimEnvironment.Machine machine = environment.machine();
    jvm.kill();
    jvm.actors().forEach(actor -> machine.net().crash(actor, machine.address(), isMachineGone));
  }

  /** Runs a step on an event loop; the result comes on the caller's. */
  Future<Object> call(SimContext context, Callable<Future<?>> step) {
    Promise<Object> result = jvm.current().promise();
    context.post(() -> {
      try {
        step.call().onComplete(result);
      } catch (Exception problem) {
        result.fail(problem);
      }
    });
    return result.future();
  }
}
