package io.fencewire.service.blob;

import io.fencewire.bus.message.BlobMessage;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.service.blob.BlobReply.CopyState;
import io.vertx.core.Future;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a hub's copy of a file from emptying an outbox until the hubs whose consumer groups need that file have it too. This hub
 * lacks those groups, so it would not keep the file for them.
 */
final class GroupCopyChecker {
  /** A hub that is down delays the reply for no longer. The author asks again. */
  private static final long WAIT_MILLIS = 1_500;

  private final BlobContext node;
  private final BlobClient client;

  GroupCopyChecker(BlobContext node, BlobClient client) {
    this.node = node;
    this.client = client;
  }

  /** Turns "stored" into "held" unless those hubs confirm their copies. */
  Future<BlobReply> check(PeerId asker, BlobRequest.Keep keep, BlobReply own) {
    if (!isStored(own) || !node.settings().storage().rules().retainsAll()) {
      return Future.succeededFuture(own);
    }
    return node.bus()
        .askHere(
            node.bus().addresses().role(Role.GOSSIP),
            new BlobMessage.AskGroupHubs(keep.id().topic(), asker),
            BlobClient.TIMEOUT_MILLIS,
            BlobMessage.Hubs.class)
        .compose(found -> {
          BlobRequest request = new BlobRequest.Keep(keep.id(), keep.message(), false, false);
          List<Future<BlobReply>> replies = found.hubs().stream()
              .map(hub -> client.send(hub, request, WAIT_MILLIS))
              .toList();
          return Future.join(replies)
              .transform(end -> Future.succeededFuture(
                  replies.stream().allMatch(one -> isStored(one.result()))
                      ? own
                      : new BlobReply.Copy(
                          CopyState.HELD,
                          keep.id().size(),
                          0,
                          "the hub of its consumer group has no copy yet")));
        });
  }

  private static boolean isStored(@Nullable BlobReply reply) {
    return reply instanceof BlobReply.Copy copy && copy.state() == CopyState.STORED;
  }
}
