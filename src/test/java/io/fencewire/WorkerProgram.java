package io.fencewire;

import io.fencewire.service.work.RollingRestart;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;

/** A main verticle that works on jobs, and prints each one that it begins. */
public final class WorkerProgram extends VerticleBase {
  /** A job of this name takes longer than a stop without a drain may. */
  static final String LONG_JOB = "long";

  @Override
  public Future<?> start() {
    String hub = config().getString("hub");
    Buffer number = Buffer.buffer(config().getString("number"));
    FencewireOptions options = new FencewireOptions()
        .setBootstrap(hub)
        .set("key", config().getString("key"))
        .set("peers.inbound", 0)
        .set("peers.outbound", 0);
    return Fencewire.start(vertx, options)
        .compose(node -> node.network()
            .handle(RollingRestart.TOPIC, 4, request -> {
              String job = request.body().toString();
              System.out.println("begun " + job);
              return vertx.timer(job.equals(LONG_JOB) ? 6_000 : 20).map(number);
            })
            .compose(registered -> node.network().connect(hub))
            .onSuccess(connected -> System.out.println("works as " + node.identity())));
  }
}
