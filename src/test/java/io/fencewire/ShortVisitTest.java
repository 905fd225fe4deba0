package io.fencewire;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.Pong;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireMessage;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A peer that comes, says what it has to say, and leaves at once. */
class ShortVisitTest {
  private static final int VISITS = 10;
  private static final int WORDS = 20;

  private final Vertx vertx = Vertx.vertx();

  @Test
  void allThatAShortVisitorWithoutExtensionsHasPublishedIsHeard() throws Exception {
    Node node =
        Ear.await(Fencewire.start(vertx, new FencewireOptions().set("listen.transport", "plain")));
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    node.network()
        .subscribe("transactions")
        .handler(message -> heard.add(message.body().toString()));
    ListenAddress address = ListenAddress.parse(node.address());
    Collection<String> said = new HashSet<>();
    Set<String> missing = new HashSet<>();
    for (int visit = 0; visit < VISITS; visit++) {
      int number = visit;
      var words =
          IntStream.range(0, WORDS).mapToObj(word -> number + "." + word).toList();
      said.addAll(words);
      try (RawPeer peer = RawPeer.dial(address, 10 + visit)) {
        WireMessage last = peer.challenge(0);
        Stream<WireMessage> all = Stream.of(
                Stream.of(last),
                words.stream()
                    .map(word -> TopicMessage.of(
                        "transactions", Bytes.wrap(word.getBytes(StandardCharsets.UTF_8)))),
                Stream.of(new Ping(17, NodeType.CLIENT, null)))
            .flatMap(some -> some);
        peer.send(all.toArray(WireMessage[]::new));
        peer.await(Pong.class);
      }
    }
    missing.addAll(said);
    String word = heard.poll(10, TimeUnit.SECONDS);
    while (word != null && !missing.isEmpty()) {
      missing.remove(word);
      word = missing.isEmpty() ? null : heard.poll(2, TimeUnit.SECONDS);
    }
    Ear.await(vertx.close());
    assertThat(missing).isEmpty();
  }
}
