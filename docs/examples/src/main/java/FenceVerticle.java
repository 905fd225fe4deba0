import io.fencewire.NodeVerticle;
import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerEvent;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.json.JsonObject;

/** Replaces a connection, and then tries to close it with the old token, as a late task would. */
public class FenceVerticle extends VerticleBase {
  private static final String PEER = "localhost:4131";

  @Override
  public Future<?> start() {
    return vertx
        .deployVerticle(new NodeVerticle(), new DeploymentOptions().setConfig(config()))
        .compose(id -> closeLate(PeerNetwork.of(vertx, "alpha")))
        .compose(done -> printConnections());
  }

  private Future<?> closeLate(PeerNetwork network) {
    return connect(network)
        .compose(old -> close(network, old)
            .compose(closed -> connect(network))
            .compose(current -> network.disconnect(old))
            .andThen(
                outcome -> System.out.println("late close of " + old + ": " + outcome.result())));
  }

  private Future<ConnectionToken> connect(PeerNetwork network) {
    return network.connect(PEER).map(connection -> {
      System.out.println("connected as " + connection.token());
      return connection.token();
    });
  }

  /** Completes when the connection has ended. */
  private Future<Void> close(PeerNetwork network, ConnectionToken token) {
    Promise<Void> closed = Promise.promise();
    network.onEvent(event -> {
      if (event instanceof PeerEvent.Disconnected end
          && end.connection().token().equals(token)) {
        closed.tryComplete();
      }
    });
    return network.disconnect(token).compose(outcome -> closed.future());
  }

  private Future<?> printConnections() {
    return vertx
        .eventBus()
        .<JsonObject>request("fencewire.alpha.json", JsonObject.of("do", "peers"))
        .onSuccess(reply -> System.out.println(reply.body()));
  }
}
