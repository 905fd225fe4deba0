package example;

import io.fencewire.Fencewire;
import io.fencewire.Node;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;

/** Replies to each request with a greeting. */
public final class Greeter {
  private Greeter() {}

  /** Starts it. */
  public static void main(String[] args) {
    Node node = Fencewire.start(Vertx.vertx()).await();
    node.network()
        .handle("greet", who -> Future.succeededFuture(Buffer.buffer("hello " + who.body())))
        .await();
    System.out.println("listens at " + node.address());
  }
}
