package example;

import io.fencewire.Fencewire;
import io.fencewire.Node;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;

/** Replies to a request with a greeting, or with a job whose result it prints. */
public final class Greeter {
  private Greeter() {}

  /** Starts it. */
  public static void main(String[] args) {
    Node node = Fencewire.start(Vertx.vertx()).await();
    node.network()
        .handle("greet", who -> Future.succeededFuture(Buffer.buffer("hello " + who.body())))
        .await();
    node.network()
        .handle("hire", who -> {
          node.network()
              .request(who.from(), "job", who.body(), Duration.ofSeconds(30))
              .onComplete(job -> System.out.println(
                  "job of " + who.body() + ": " + (job.succeeded() ? "done" : job.cause())));
          return Future.succeededFuture(Buffer.buffer());
        })
        .await();
    System.out.println("listens at " + node.address());
  }
}
