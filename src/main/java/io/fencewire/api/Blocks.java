package io.fencewire.api;

import static io.fencewire.api.client.ArgumentCheck.given;

import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ApplicationQuestion.PeerAsks;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.bus.message.ServerAnswer.BlocksTold;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.AleoBlockRequest;
import io.fencewire.protocol.wire.AleoBlockResponse;
import io.fencewire.protocol.wire.AleoNoBlocksResponse;
import io.fencewire.protocol.wire.AleoNoBlocksResponse.Why;
import io.fencewire.protocol.wire.AleoPuzzleRequest;
import io.fencewire.protocol.wire.AleoPuzzleResponse;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import io.vertx.core.eventbus.Message;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects an application that has the chain to a node of an Aleo network. The application
 * advertises its blocks, and answers block and puzzle requests. Without one, the node advertises
 * only the genesis block, and ignores such requests.
 */
public final class Blocks {
  /** The greatest consensus version. */
  private static final int CONSENSUS_MAX = 0xffff;

  private final NodeBus bus;
  private final ServerDirectory servers;
  private final LongSupplier nanoTime;

  Blocks(NodeBus bus, ServerDirectory servers, LongSupplier nanoTime) {
    this.bus = bus;
    this.servers = servers;
    this.nanoTime = nanoTime;
  }

  /**
   * Advertises the blocks up to this height in the node's Pings. The advertisement expires after 60
   * s, so call this for each new block, and at least twice a minute. Peers are pinged immediately
   * when the height changes. If several applications call it, the last call wins.
   *
   * @param hashes returns the 32-byte hash of the block at a height; called for the last 100 blocks
   *     and for every 10,000th
   * @return fails with an {@link IllegalArgumentException} if the blocks can't belong to this
   *     node's network, and with an {@link IllegalStateException} if a server did not accept them
   */
  public Future<Void> tell(long height, LongFunction<byte[]> hashes) {
    return bus.call(() -> {
      given(hashes, "hashes");
      return tellAll(AleoBlockLocators.upTo(
          height, each -> Bytes.of(given(hashes.apply(each), "hash of block " + each))));
    });
  }

  /** Withdraws the advertisement. The node advertises only the genesis block again. */
  public Future<Void> withdraw() {
    return bus.call(() -> tellAll(null));
  }

  /**
   * Registers a listener for peers' requests, which expire after 20 s. Each request goes to one
   * listener, in this JVM if there is one.
   */
  public PeerNetwork.Subscription onQuestion(Consumer<PeerQuestion> listener) {
    given(listener, "listener");
    return UndeployHook.listenUnlessUndeployed(bus, () -> {
      var consumer = bus.listen(
          bus.addresses().requests(), PeerAsks.class, message -> asked(message, listener));
      return () -> bus.stop(consumer);
    });
  }

  /**
   * Replies with the requested blocks. The node does not parse them.
   *
   * @param blocks their count in one byte, then the blocks as snarkVM serializes them
   * @param consensusVersion the version at the height of the last block, at least 1; a snarkOS node
   *     disconnects a peer that sends a wrong one
   * @return WRITTEN; STALE if the connection is closed; EXPIRED after the deadline; UNSUPPORTED if
   *     the request was already answered, or the peer is too old to know the consensus version;
   *     TOO_LARGE or FULL beyond the limits of {@code server.queue}
   */
  public Future<Outcome> answer(
      PeerQuestion.ForBlocks question, byte[] blocks, int consensusVersion) {
    return answer(question, () -> {
      if (consensusVersion < 1 || consensusVersion > CONSENSUS_MAX) {
        throw new IllegalArgumentException(
            "consensusVersion must be 1 to " + CONSENSUS_MAX + ", not " + consensusVersion);
      }
      int named = consensusVersion < AleoBlockResponse.CONSENSUS_MIN ? 0 : consensusVersion;
      return new AleoBlockResponse(
          question.start(), question.end(), Bytes.of(given(blocks, "blocks")), named);
    });
  }

  /**
   * Replies that the requested blocks were pruned. Without this reply, the peer waits half a minute
   * before it asks another node. Peers with a message version below 34 don't support it, and are
   * sent nothing.
   *
   * @param oldest the height of the oldest available block; greater than the first requested one
   * @return as for blocks; UNSUPPORTED if the peer does not support this reply
   */
  public Future<Outcome> answerPruned(PeerQuestion.ForBlocks question, long oldest) {
    return answer(
        question,
        () -> new AleoNoBlocksResponse(question.start(), question.end(), Why.PRUNED, oldest));
  }

  /**
   * Replies that this node does not have all requested blocks yet. Otherwise like
   * {@link #answerPruned}.
   *
   * @param newest the height of the newest available block; less than the last requested one
   */
  public Future<Outcome> answerNotYet(PeerQuestion.ForBlocks question, long newest) {
    return answer(
        question,
        () -> new AleoNoBlocksResponse(question.start(), question.end(), Why.NOT_YET, newest));
  }

  /**
   * Replies with the puzzle. The outcomes are the same as for blocks.
   *
   * @param epochHash 32 bytes
   * @param header the 280 bytes of the newest block's header
   */
  public Future<Outcome> answer(PeerQuestion.ForPuzzle question, byte[] epochHash, byte[] header) {
    return answer(
        question,
        () -> new AleoPuzzleResponse(
            Bytes.of(given(epochHash, "epochHash")), Bytes.of(given(header, "header"))));
  }

  private Future<Outcome> answer(
      PeerQuestion question, Supplier<? extends io.fencewire.protocol.wire.WireMessage> answer) {
    return bus.call(() -> {
      given(question, "question");
      io.fencewire.protocol.wire.WireMessage message = answer.get();
      if (nanoTime.getAsLong() - question.deadline() >= 0) {
        return Future.succeededFuture(Outcome.EXPIRED);
      }
      return servers.with(
          question.token().serverId(),
          client -> client.send(question.token(), Lease.NONE, message).map(Answer::outcome));
    });
  }

  private void asked(Message<PeerAsks> message, Consumer<PeerQuestion> listener) {
    PeerAsks asks = message.body();
    PeerQuestion question = question(asks, nanoTime.getAsLong() + asks.nanos());
    if (question == null) {
      NodeBus.fail(message, 400, "no application answers a " + asks.request().type());
    } else {
      NodeBus.answer(message, new RoleAnswer.Taken());
      listener.accept(question);
    }
  }

  private static @Nullable PeerQuestion question(PeerAsks asks, long deadline) {
    if (asks.request() instanceof AleoBlockRequest blocks) {
      return new PeerQuestion.ForBlocks(
          asks.token(), asks.peer(), deadline, blocks.start(), blocks.end());
    }
    return asks.request() instanceof AleoPuzzleRequest
        ? new PeerQuestion.ForPuzzle(asks.token(), asks.peer(), deadline)
        : null;
  }

  private Future<Void> tellAll(@Nullable AleoBlockLocators blocks) {
    return servers.with(client -> servers
        .inspect()
        .compose(shown -> Future.all(
            shown.stream().map(one -> client.tellBlocks(one.serverId(), blocks)).toList()))
        .compose(all -> judged(all.list())));
  }

  private static Future<Void> judged(List<BlocksTold> answers) {
    for (BlocksTold answer : answers) {
      if (!answer.problem().isEmpty()) {
        return Future.failedFuture(new IllegalArgumentException(answer.problem()));
      }
      if (answer.outcome() != Outcome.WRITTEN) {
        return Future.failedFuture(new IllegalStateException(
            "failed to advertise the blocks on a server of the node: " + answer.outcome()));
      }
    }
    return Future.succeededFuture();
  }
}
