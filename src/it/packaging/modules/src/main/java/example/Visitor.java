package example;

import io.fencewire.Fencewire;
import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.PeerId;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;

/** Asks the node at an address for a greeting: {@code Visitor ADDRESS NAME}. */
public final class Visitor {
  private Visitor() {}

  /** Starts it. */
  public static void main(String[] args) {
    Vertx vertx = Vertx.vertx();
    try {
      PeerNetwork network = Fencewire.start(vertx).await().network();
      PeerId greeter = network.connect(args[0]).await().peer();
      System.out.println(
          network.request(greeter, "greet", Buffer.buffer(args[1])).await());
    } finally {
      vertx.close().await();
    }
  }
}
