package io.fencewire.api;

import io.fencewire.api.client.UndeliveredRequestException;
import io.fencewire.api.json.JsonCommandRouter;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.bus.message.DirectMessage.Handled;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import org.jspecify.annotations.Nullable;

/**
 * Serves JSON commands on the event bus, for bridges and other languages. An invalid command gets a
 * reply with the text in {@code error} and the offending field in {@code key}. No command can stop
 * the gateway.
 */
public final class JsonGateway extends VerticleBase {
  private final String node;
  private final @Nullable PeerId hub;
  private @Nullable JsonCommandRouter router;
  private @Nullable FileTransferServer files;

  /** The gateway of the node with this name. */
  public JsonGateway(String node) {
    this(node, null);
  }

  /** Creates the gateway of a node that may run consumer groups. {@code hub} is then its identity. */
  public JsonGateway(String node, @Nullable PeerId hub) {
    this.node = node;
    this.hub = hub;
  }

  @Override
  public Future<?> start() {
    PeerNetwork network = PeerNetwork.of(vertx, node);
    JsonCommandRouter commands =
        new JsonCommandRouter(vertx, node, new NetworkAdapter(network.forJson()), hub);
    router = commands;
    files = new FileTransferServer(network);
    NodeBus bus = network.bus();
    return files
        .listen()
        .compose(listening -> bus.listen(
                bus.addresses().deadlines(),
                Asked.class,
                message -> forwardInTime(network, message))
            .completion())
        .compose(listening -> commands.listen());
  }

  /** A consumer that has sent no command {@code handle} has no handler that would check a deadline for it. */
  private static void forwardInTime(PeerNetwork network, Message<Asked> message) {
    network
        .deadlines()
        .start(
            message.body(),
            asked -> network
                .bus()
                .handleInJson(asked.within(
                    RequestDeadline.current().map(RequestDeadline::remaining).orElse(null))))
        .onComplete(reply -> NodeBus.answer(message, new Handled(reply)), problem -> {
          if (problem instanceof ReplyException) {
            message.reply(problem);
          } else {
            NodeBus.fail(
                message,
                problem instanceof UndeliveredRequestException late ? late.code() : 500,
                String.valueOf(problem.getMessage()));
          }
        });
  }

  @Override
  public Future<?> stop() {
    if (router != null) {
      router.announceStop();
    }
    if (files != null) {
      files.stop();
    }
    return Future.succeededFuture();
  }
}
