package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.gossip.Crowd;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.TopicMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which nodes answer when the whole network is asked who provides a service. */
class DiscoveryReplySuppressorTest {
  private static final Service RESIZE = new Service("resize", false);
  private static final ProviderQuery A_FEW = new ProviderQuery(RESIZE, FindProviders.FEW);
  private static final ProviderQuery OTHERS = new ProviderQuery(RESIZE, FindProviders.OTHERS);

  @Test
  void ofAHundredNodesThatProvideItAFewAnswer() {
    assertThat(answers(100)).isBetween(3, 15);
  }

  @Test
  @Tag("storm")
  void ofAThousandNodesNotManyMoreAnswer() {
    assertThat(answers(1_000)).isBetween(3, 30);
  }

  /** How many nodes answer a question to all, when all provide the service; with the real gossip. */
  private static int answers(int count) {
    List<DiscoveryReplySuppressor> nodes = new ArrayList<>();
    List<PeerId> answered = new ArrayList<>();
    Random random = new Random(3);
    Crowd[] crowd = new Crowd[1];
    crowd[0] = new Crowd(3, TopicMessage.OF_NODES + "cards", (node, author, body) -> {
      DiscoveryReplySuppressor offers = nodes.get(node);
      if (body[0] == ProviderQuery.OFFER) {
        offers.offerReceived(RESIZE);
        return;
      }
      long before = offers.offerCount(RESIZE);
      crowd[0].after(DiscoveryReplySuppressor.pause(random.nextDouble()), () -> {
        if (offers.shouldReply(A_FEW, before, crowd[0].now())) {
          answered.add(author);
          crowd[0].publish(node, ProviderQuery.offer(RESIZE, new PeerRouteRecord(List.of())));
        }
      });
    });
    for (int node = 0; node < count; node++) {
      crowd[0].join();
      nodes.add(new DiscoveryReplySuppressor());
      for (int peer = 0; peer < Math.min(node, 8); peer++) {
        crowd[0].connect(node, node <= 8 ? peer : node * peer / 8);
      }
    }
    crowd[0].run(5_000);
    crowd[0].publish(0, A_FEW.encode());
    crowd[0].run(5_000);
    System.out.println(answered.size() + " of " + count + " nodes answered");
    return answered.size();
  }

  @Test
  void aNodeIsSilentOnceThreeOthersHaveAnswered() {
    DiscoveryReplySuppressor offers = new DiscoveryReplySuppressor();
    offers.offerReceived(RESIZE);
    long before = offers.offerCount(RESIZE);
    offers.offerReceived(RESIZE);
    offers.offerReceived(RESIZE);
    assertThat(new DiscoveryReplySuppressor().shouldReply(A_FEW, 0, 0)).isTrue();
    offers.offerReceived(RESIZE);

    assertThat(offers.shouldReply(A_FEW, before, 0)).isFalse();
    assertThat(offers.shouldReply(new ProviderQuery(RESIZE, 0), before, 0))
        .as("all are wanted")
        .isTrue();
  }

  @Test
  void aNodeThatHasAnsweredIsSilentForAWhileIfOthersAreWanted() {
    DiscoveryReplySuppressor offers = new DiscoveryReplySuppressor();
    assertThat(offers.shouldReply(OTHERS, 0, 0)).isTrue();

    assertThat(offers.shouldReply(OTHERS, 0, DiscoveryReplySuppressor.AGAIN_NANOS - 1))
        .isFalse();
    assertThat(offers.shouldReply(OTHERS, 0, DiscoveryReplySuppressor.AGAIN_NANOS))
        .isTrue();
    assertThat(offers.shouldReply(A_FEW, 0, DiscoveryReplySuppressor.AGAIN_NANOS + 1))
        .as("the asker knows none")
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({"0, 4096, 4096", "2, 900, 1150", "5, 90, 170", "8, 4, 32"})
  void aQuestionDrawsItsShareOfTheNodes(int odds, int least, int most) {
    Random random = new Random(1);
    long drawn = IntStream.range(0, 4_096)
        .filter(node -> {
          byte[] id = new byte[PeerId.SIZE];
          random.nextBytes(id);
          return DiscoveryReplySuppressor.isSampled(PeerId.of(id), "question", odds);
        })
        .count();

    assertThat(drawn).isBetween((long) least, (long) most);
  }
}
