package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.LogText;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.NodeBus;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** An application's health check. It runs on the context that has added it, and ends with that context's verticle. */
final class HealthCheckRegistration implements Subscription {
  /** The name becomes a metric's label, and a word in a device's report. */
  private static final Pattern CAUSE = Pattern.compile("[a-z][a-z0-9_-]{0,23}");

  private final NodeBus bus;
  private final Context context;
  private final Supplier<String> check;
  private final UndeployHook hook;
  private final Runnable remove;

  HealthCheckRegistration(NodeBus bus, Context context, String cause, Supplier<String> check) {
    if (!CAUSE.matcher(ArgumentCheck.given(cause, "cause")).matches()) {
      throw new IllegalArgumentException(
          "the name of a cause has 1 to 24 lower-case letters, digits, dashes or underscores, and begins with a letter; not '"
              + LogText.printable(cause) + "'");
    }
    this.bus = bus;
    this.context = context;
    this.check = ArgumentCheck.given(check, "check");
    this.hook = new UndeployHook(context, this::cancel);
    this.remove = bus.health().addForApplication(cause, this::run);
    hook.add();
  }

  private Future<String> run() {
    Promise<String> finding = Promise.promise();
    bus.run(context, () -> {
      try {
        finding.complete(ArgumentCheck.given(check.get(), "its result"));
      } catch (Throwable problem) { // in Kotlin it may be any
        finding.complete("the application's check has failed: " + problem);
      }
    });
    return finding.future();
  }

  @Override
  public Future<Void> cancel() {
    remove.run();
    hook.remove();
    return Future.succeededFuture();
  }
}
