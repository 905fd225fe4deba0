package io.fencewire.guide;

import io.fencewire.api.Blocks;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerQuestion;
import io.vertx.core.Vertx;

/** The code of the page on Aleo, so that it compiles. The abstract methods are the user's chain. */
abstract class AleoPageExample {
  abstract byte[] hashOf(long height);

  abstract byte[] bytesOf(long start, long end);

  abstract int consensusVersionAt(long height);

  void serve(Vertx vertx, long height, byte[] epochHash, byte[] header) {
    Blocks blocks = PeerNetwork.of(vertx, "alpha").blocks();
    blocks.tell(height, each -> hashOf(each));
    blocks.withdraw();
    blocks.onQuestion(question -> {
      if (question instanceof PeerQuestion.ForBlocks asked) {
        blocks.answer(
            asked, bytesOf(asked.start(), asked.end()), consensusVersionAt(asked.end() - 1));
      } else if (question instanceof PeerQuestion.ForPuzzle asked) {
        blocks.answer(asked, epochHash, header);
      }
    });
  }
}
