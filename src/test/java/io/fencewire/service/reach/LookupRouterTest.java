package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LookupRouterTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Service STOCK = new Service("stock", false);
  private static final byte[] QUERY = new ProviderQuery(STOCK, FindProviders.FEW).encode();
  private static final byte[] OFFER = ProviderQuery.offer(STOCK, new PeerRouteRecord(List.of()));

  private final List<PeerId> sent = new ArrayList<>();
  private final LookupRouter router =
      new LookupRouter(new SplittableRandom(1), (edge, message) -> sent.add(edge));
  private long now;

  private static PeerId peer(int number) {
    return PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(number).array());
  }

  private List<PeerId> publish(int author, byte[] body) throws WireException {
    LookupMessage message =
        new LookupMessage(new MessageId(new LogId(peer(author), 1), 1), Bytes.wrap(body));
    sent.clear();
    router.seen(message, message.subject(), now);
    router.route(message, message.subject(), now);
    return sent;
  }

  @Test
  void aQueryReachesOnlyThoseWithItsKey() throws WireException {
    IntStream.range(0, 100)
        .forEach(edge -> router.register(
            peer(edge), Set.of(LookupMessage.key(peer(edge)), LookupMessage.key(STOCK)), now));
    assertThat(publish(200, PeerRouteRecord.query(peer(7)))).containsExactly(peer(7));
    assertThat(publish(200, QUERY)).hasSize(8);
    assertThat(publish(200, new ProviderQuery(FindProviders.REPLICA, FindProviders.FEW).encode()))
        .isEmpty();
    router.remove(peer(7));
    router.register(peer(8), Set.of(LookupRouter.ANY), now);
    assertThat(publish(200, PeerRouteRecord.query(peer(7)))).containsExactly(peer(8));
  }

  @Test
  void anAskerGetsEachAnswerOnceAndNotForEver() throws WireException {
    router.register(peer(1), Set.of(LookupMessage.key(peer(2))), now); // a gateway
    assertThat(publish(9, OFFER)).isEmpty();
    publish(2, QUERY);
    assertThat(publish(9, OFFER)).containsExactly(peer(1));
    assertThat(publish(9, OFFER)).isEmpty();
    publish(2, QUERY);
    assertThat(publish(9, OFFER)).containsExactly(peer(1));
    now += 31 * SECOND;
    assertThat(publish(10, OFFER)).isEmpty();
  }

  @Test
  void aRegistrationThatAQueryHasOvertakenStillGetsIt() throws WireException {
    assertThat(publish(9, QUERY)).isEmpty();
    router.register(peer(1), Set.of(LookupMessage.key(STOCK)), SECOND);
    router.register(peer(2), Set.of(LookupMessage.key(STOCK)), 4 * SECOND);
    assertThat(sent).containsExactly(peer(1));
  }

  @Test
  void aFloodOfQuestionsCostsNoAskerItsAnswer() throws WireException {
    IntStream.range(1, 4).forEach(edge -> router.register(peer(edge), Set.of(), now));
    router.asked(peer(1), LookupMessage.key(STOCK), now);
    IntStream.range(0, 2 * LookupRouter.QUESTIONS_MAX)
        .forEach(key -> router.asked(peer(66), key, now));
    router.asked(peer(2), LookupMessage.key(STOCK), now);
    assertThat(publish(9, OFFER)).containsExactlyInAnyOrder(peer(1), peer(2));
  }
}
