package io.fencewire.service.reach;

import static io.fencewire.service.reach.Outlaw.await;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Ear;
import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerStream;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Peers that want more of a node than it gives, or have it hurt others. */
class AbuseTest {
  private static final String PASS = "\0fencewire.pass";
  private static final String COME = "\0fencewire.come";
  private static final String QUESTIONS = "\0fencewire.reach";
  private static final String CARDS = "\0fencewire.cards";
  private static final int RATE = 200_000;

  /** A question that times out may still be published, and would not be counted. */
  private static final Duration QUEUED_TIMEOUT = Duration.ofMinutes(1);

  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  @Tag("slow")
  void aFreeRiderGetsEightStreamsAndTheRateOfTheRelay() {
    Node relay = await(Fencewire.start(vertx, new FencewireOptions().set("relay.rateLimit", RATE)));
    Outlaw rider = Outlaw.start(vertx, 1);
    Outlaw accomplice = Outlaw.start(vertx, 2);
    await(rider.network().connect(relay.address()));
    await(accomplice.network().connect(relay.address()));
    AtomicInteger streams = new AtomicInteger();
    AtomicLong bytes = new AtomicLong();
    Promise<Long> enough = Promise.promise();
    await(accomplice.network().onStream(COME, stream -> {
      streams.incrementAndGet();
      stream.handler(piece -> {
        if (bytes.addAndGet(piece.length()) > 2 * RATE) {
          enough.tryComplete(System.nanoTime());
        }
      });
    }));

    long begun = System.nanoTime();
    for (int i = 0; i < 50; i++) {
      rider.network().openStream(relay.identity(), PASS).onSuccess(stream -> {
        stream.exceptionHandler(refused -> {});
        stream.write(Buffer.buffer(accomplice.identity().toBytes()));
        pour(stream);
      });
    }

    assertThat(await(enough.future()) - begun).isGreaterThan(1_700_000_000L);
    assertThat(streams).hasValueBetween(1, RelayService.STREAMS_PER_PEER_MAX);
  }

  private static void pour(PeerStream stream) {
    stream.write(Buffer.buffer(new byte[10_000])).onSuccess(written -> pour(stream));
  }

  @Test
  void aThousandIdentitiesAtOnceAreNoThousandQuestionsToTheNetwork() {
    Node relay = await(Fencewire.start(vertx));
    Node listener = await(Fencewire.start(vertx));
    Outlaw curious = Outlaw.start(vertx, 1);
    await(listener.network().connect(relay.address()));
    await(curious.network().connect(relay.address()));
    AtomicInteger heard = new AtomicInteger();
    listener.network().subscribe(CARDS).handler(question -> heard.incrementAndGet());

    long begun = System.nanoTime();
    List<Future<Buffer>> answers = IntStream.range(0, 1_000)
        .mapToObj(number -> {
          byte[] nobody = new byte[PeerId.SIZE];
          nobody[0] = (byte) number;
          nobody[1] = (byte) (number >> 8);
          return curious
              .network()
              .request(
                  relay.identity(),
                  QUESTIONS,
                  ReachRequestCodec.ASK_NETWORK.of(PeerId.of(nobody)),
                  QUEUED_TIMEOUT);
        })
        .toList();
    long published = answers.stream()
        .filter(answer -> Ear.await(answer.otherwise(Buffer.buffer(1)), QUEUED_TIMEOUT)
            .toString()
            .equals("\1"))
        .count();

    long seconds = (System.nanoTime() - begun) / 1_000_000_000L + 1;
    assertThat(published).isBetween(1L, 8 + seconds);
    assertThat(heard.get()).isLessThanOrEqualTo((int) published);
  }

  @Test
  @Tag("slow")
  void aVictimThatACardNamesIsDialledOnce() {
    // Neither relays, so no true route appears when the nodes discover each other.
    Node hub = await(Fencewire.start(vertx, new FencewireOptions().set("relay.rateLimit", 0)));
    Node between = await(Fencewire.start(vertx, new FencewireOptions().set("relay.rateLimit", 0)));
    Node liar = await(Fencewire.start(vertx, new FencewireOptions().set("peers.inbound", 0)));
    Node alice = await(Fencewire.start(vertx, new FencewireOptions().set("peers.inbound", 0)));
    await(between.network().connect(hub.address()));
    await(liar.network().connect(between.address()));
    await(alice.network().connect(hub.address()));
    List<String> calls = new CopyOnWriteArrayList<>();
    NetServer victim = await(vertx
        .createNetServer()
        .connectHandler(socket -> {
          calls.add(socket.remoteAddress().toString());
          socket.close();
        })
        .listen(0, "127.0.0.1"));
    PeerRoute way = new PeerRoute(null, new ListenAddress("127.0.0.1", victim.actualPort()));
    Buffer card = Buffer.buffer(new PeerRouteRecord(List.of(way)).encode());

    // The liar's true record may end a lookup before the false one arrives.
    for (int tries = 0, lies = 0; lies < 3 && tries < 20; tries++) {
      lies += calls.size();
      Future<Buffer> answer = alice.network().request(liar.identity(), "any", Buffer.buffer());
      await(liar.network().publish(CARDS, card));
      assertThatThrownBy(() -> await(answer)).hasRootCauseInstanceOf(PeerException.class);
    }

    assertThat(calls).hasSize(1);
  }

  @Test
  void anInvitationToADirectConnectionHasNoVictimDialled() {
    Node relay = await(Fencewire.start(vertx));
    Node alice = await(Fencewire.start(
        vertx, new FencewireOptions().set("peers.inbound", 0).setDirectConnections(true)));
    // Otherwise Alice dials it where the relay sees it, which may end her attempt before her offer.
    Outlaw liar = Outlaw.startUndialable(vertx, 1);
    await(alice.network().connect(relay.address()));
    await(liar.network().connect(relay.address()));
    AtomicInteger calls = new AtomicInteger();
    NetServer victim = await(vertx
        .createNetServer()
        .connectHandler(socket -> calls.incrementAndGet())
        .listen(0, "127.0.0.1"));
    ListenAddress address = new ListenAddress("127.0.0.1", victim.actualPort());
    List<Byte> asked = new CopyOnWriteArrayList<>();
    await(liar.network().handle(QUESTIONS, request -> {
      asked.add(request.body().getByte(0));
      return Future.succeededFuture(ReachRequestCodec.answer(address));
    }));
    liar.connectThrough(vertx, relay.identity(), alice.identity());

    Buffer answer = await(
        liar.network().request(alice.identity(), QUESTIONS, ReachRequestCodec.TRY_DIRECT.alone()));
    await(liar.network()
        .request(
            alice.identity(),
            QUESTIONS,
            ReachRequestCodec.OFFER.of(new DirectOffer(true, List.of(address)))));

    assertThat(ReachRequestCodec.isYes(answer)).isTrue();
    until(() -> !asked.isEmpty(), () -> "alice has made no offer");
    assertThat(asked).containsExactly(ReachRequestCodec.OFFER.alone().getByte(0));
    until(
        () -> await(alice.network().paths()).stream()
            .noneMatch(path -> path.reason().contains("being tried")),
        () -> "the attempt has not ended");
    assertThat(calls).hasValue(0);
  }
}
