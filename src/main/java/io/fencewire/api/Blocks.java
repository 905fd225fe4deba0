package io.fencewire.api;

import static io.fencewire.api.PeerNetwork.given;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ApplicationQuestion.PeerAsks;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.bus.message.ServerAnswer.BlocksTold;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.protocol.wire.BlockLocators;
import io.fencewire.protocol.wire.BlockRequest;
import io.fencewire.protocol.wire.BlockResponse;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.NoBlocks;
import io.fencewire.protocol.wire.NoBlocks.Why;
import io.fencewire.protocol.wire.PuzzleRequest;
import io.fencewire.protocol.wire.PuzzleResponse;
import io.vertx.core.Future;
import io.vertx.core.eventbus.Message;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What an application that has the chain adds to a node of an Aleo network: it says which blocks
 * there are, and answers peers that ask for them or for the puzzle. Without one the node says that
 * it has the first block and nothing else, and passes over whoever asks.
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
   * Has the node's Pings say that it has the blocks up to this height. It says so for 60 s, unless
   * it is told again; so tell it with each new block, and at least twice a minute. Peers are pinged
   * at once when the height is another one. Of several applications the last word counts.
   *
   * @param hashes the hash of the block at a height, 32 bytes; asked for the last 100 and for every
   *     10,000th
   * @return fails with an {@link IllegalArgumentException} if the blocks can't be those of this
   *     node's network, with an {@link IllegalStateException} if a server did not take them
   */
  public Future<Void> tell(long height, LongFunction<byte[]> hashes) {
    return bus.call(() -> {
      given(hashes, "function that knows the hashes");
      return tellAll(BlockLocators.upTo(
          height, each -> Bytes.of(given(hashes.apply(each), "hash of block " + each))));
    });
  }

  /** The node has the first block alone from now on, as before anything was told. */
  public Future<Void> withdraw() {
    return bus.call(() -> tellAll(null));
  }

  /**
   * Is handed what peers ask, to be answered within 20 s or not at all. Each question goes to one
   * listener, in this JVM if there is one.
   */
  public PeerNetwork.Subscription onQuestion(Consumer<PeerQuestion> listener) {
    given(listener, "listener");
    var consumer =
        bus.listen(bus.addresses().requests(), PeerAsks.class, message -> asked(message, listener));
    return () -> bus.stop(consumer);
  }

  /**
   * Answers a peer with the blocks that it asked for; nobody here reads them.
   *
   * @param blocks their number in one byte, then one behind the other, as snarkVM writes them
   * @param consensusVersion the one in force at the height of the last of them, from 1 on; a
   *     snarkOS node drops whoever is wrong about it
   * @return WRITTEN; STALE if the connection is over; EXPIRED after the deadline; UNSUPPORTED if it
   *     was answered before, or the peer is too old to know the consensus version; TOO_LARGE or
   *     FULL as {@code server.queue} allows
   */
  public Future<Outcome> answer(
      PeerQuestion.ForBlocks question, byte[] blocks, int consensusVersion) {
    return answer(question, () -> {
      if (consensusVersion < 1 || consensusVersion > CONSENSUS_MAX) {
        throw new IllegalArgumentException("the consensus version is " + consensusVersion
            + "; 1 to " + CONSENSUS_MAX + " would be right");
      }
      int named = consensusVersion < BlockResponse.CONSENSUS_MIN ? 0 : consensusVersion;
      return new BlockResponse(
          question.start(), question.end(), Bytes.of(given(blocks, "list of blocks")), named);
    });
  }

  /**
   * Tells a peer that this node does not give the blocks that it asked for any more. Without this
   * word it waits for half a minute before it asks somebody else. Peers whose message version is
   * below 34 don't know it, and are sent nothing.
   *
   * @param oldest the height of the oldest block that there is, which is after the first one that
   *     was asked for
   * @return as for blocks; UNSUPPORTED if the peer does not know the word
   */
  public Future<Outcome> answerPruned(PeerQuestion.ForBlocks question, long oldest) {
    return answer(
        question, () -> new NoBlocks(question.start(), question.end(), Why.PRUNED, oldest));
  }

  /**
   * Tells a peer that this node does not have all of the blocks that it asked for yet; otherwise as
   * {@link #answerPruned}.
   *
   * @param newest the height of the newest block that there is, which is before the last one that
   *     was asked for
   */
  public Future<Outcome> answerNotYet(PeerQuestion.ForBlocks question, long newest) {
    return answer(
        question, () -> new NoBlocks(question.start(), question.end(), Why.NOT_YET, newest));
  }

  /**
   * Answers a peer with the puzzle; the outcome is as for blocks.
   *
   * @param epochHash 32 bytes
   * @param header the 280 bytes of the newest block's header
   */
  public Future<Outcome> answer(PeerQuestion.ForPuzzle question, byte[] epochHash, byte[] header) {
    return answer(
        question,
        () -> new PuzzleResponse(
            Bytes.of(given(epochHash, "hash")), Bytes.of(given(header, "header"))));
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
      message.fail(400, "no application answers a " + asks.request().type());
    } else {
      NodeBus.answer(message, new RoleAnswer.Taken());
      listener.accept(question);
    }
  }

  private static @Nullable PeerQuestion question(PeerAsks asks, long deadline) {
    if (asks.request() instanceof BlockRequest blocks) {
      return new PeerQuestion.ForBlocks(
          asks.token(), asks.peer(), deadline, blocks.start(), blocks.end());
    }
    return asks.request() instanceof PuzzleRequest
        ? new PeerQuestion.ForPuzzle(asks.token(), asks.peer(), deadline)
        : null;
  }

  private Future<Void> tellAll(@Nullable BlockLocators blocks) {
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
            "a server of the node was not told of the blocks: " + answer.outcome()));
      }
    }
    return Future.succeededFuture();
  }
}
