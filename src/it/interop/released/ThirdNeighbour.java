package released;

import io.fencewire.NetworkOwner;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** A {@link SecondNeighbour} with copies and private networks, compiled against the third release. */
public class ThirdNeighbour extends SecondNeighbour {
  private final Vertx vertx;

  ThirdNeighbour(Vertx vertx, PeerNetwork network) {
    super(vertx, network);
    this.vertx = vertx;
  }

  /** Takes the arguments of {@link Neighbour#main}. */
  public static void main(String[] args) throws Exception {
    run(args, ThirdNeighbour::new);
  }

  @Override
  Object carryOut(String[] order) throws Exception {
    return switch (order[0]) {
      case "copy" -> outcome(network.publish(order[1], Buffer.buffer("tea"), copyAt(order[2])));
      case "flush" -> outcome(network.flush(copyAt(order[1])));
      case "state" -> network.membership().status(PeerId.parse(order[1])).state();
      // Nothing dials this address: "bootstrap" replaces it once the hub has its port.
      case "create" -> await(NetworkOwner.create(vertx, order[1], "shops", "127.0.0.1:1"));
      case "owner" -> administer(await(NetworkOwner.open(vertx, order[1])), order[2], order[3]);
      default -> super.carryOut(order);
    };
  }

  private static String administer(NetworkOwner owner, String command, String argument)
      throws Exception {
    return switch (command) {
      case "bootstrap" -> outcome(owner.setBootstrap(argument.split(",")));
      case "allow" ->
        outcome(owner.setRole(
            new RoleRights("till", List.of(argument.split(",")), List.of("*"), List.of("*"))));
      case "invite" -> await(owner.invite(argument, "till"));
      case "remove" -> outcome(owner.remove(argument));
      default -> throw new IllegalArgumentException("no such command");
    };
  }

  private static PublishOptions copyAt(String replica) {
    return new PublishOptions().setReplicas(PeerId.parse(replica)).setTimeout(PATIENCE);
  }

  static String outcome(Future<?> call) throws Exception {
    return await(call.map("ok").otherwise(Throwable::getMessage));
  }
}
