package io.fencewire.service.reach;

import static io.fencewire.service.reach.Outlaw.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerStream;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A peer that claims to be connected to everybody, and an honest one beside it. */
class LyingRelayTest {
  private final Vertx vertx = Vertx.vertx();
  private final Node honest = await(Fencewire.start(vertx));
  private final Node bob = await(Fencewire.start(vertx, hidden()));
  private final Outlaw liar = Outlaw.start(vertx, 1);
  private final Node alice = await(Fencewire.start(vertx, hidden()));

  private static FencewireOptions hidden() {
    return new FencewireOptions().set("peers.inbound", 0);
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** Asks Bob, while the liar does this with what comes for him. */
  private void isAskedAllTheSame(Handler<PeerStream> lie) {
    begin(lie);
    for (int round = 0; round < 5; round++) {
      assertThat(ask(alice)).isEqualTo("42 " + alice.identity());
    }
  }

  private void begin(Handler<PeerStream> lie) {
    Buffer yes = Buffer.buffer(new byte[] {1});
    await(liar.network().handle("\0fencewire.reach", question -> Future.succeededFuture(yes)));
    await(liar.network().onStream("\0fencewire.pass", lie));
    await(bob.network()
        .handle("sum", request -> Future.succeededFuture(Buffer.buffer("42 " + request.from()))));
    await(bob.network().connect(liar.address()));
    await(bob.network().connect(honest.address()));
    meet(alice);
  }

  private void meet(Node asker) {
    await(asker.network().connect(liar.address()));
    await(asker.network().connect(honest.address()));
  }

  private String ask(Node asker) {
    return await(
            asker.network().request(bob.identity(), "sum", Buffer.buffer(), Duration.ofSeconds(25)))
        .toString();
  }

  /** Nodes that have never met the liar ask, one after the other. */
  @Test
  @Tag("storm")
  void anotherPathIsThereWithinASecond() {
    begin(stream -> stream.handler(bytes -> {}));
    List<Long> times = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      Node newcomer = await(Fencewire.start(vertx, hidden()));
      meet(newcomer);
      long begun = System.nanoTime();
      ask(newcomer);
      times.add((System.nanoTime() - begun) / 1_000_000);
      await(newcomer.close());
    }
    Collections.sort(times);
    System.out.printf(
        "first answers beside a relay that swallows everything: median %d ms, latest %d ms%n",
        times.get(times.size() / 2), times.get(times.size() - 1));
    assertThat(times.get(times.size() - 1)).isLessThan(1_000);
  }

  @Test
  void aRelayThatSwallowsEverythingIsGoneAround() {
    isAskedAllTheSame(stream -> stream.handler(bytes -> {}));
  }

  @Test
  void aRelayThatRefusesWhatItHasPromisedIsGoneAround() {
    isAskedAllTheSame(stream -> stream.reset(0));
  }

  @Test
  void aRelayThatAltersBytesIsGoneAround() {
    isAskedAllTheSame(from -> {
      from.pause();
      liar.network().openStream(bob.identity(), "\0fencewire.come").onSuccess(to -> {
        from.handler(bytes -> {
          int behind = Math.min(bytes.length(), PeerId.SIZE); // the first piece names him
          to.write(changed(bytes.slice(behind, bytes.length())));
        });
        to.handler(bytes -> from.write(changed(bytes)));
        from.resume();
      });
    });
  }

  private static Buffer changed(Buffer bytes) {
    Buffer other = bytes.copy();
    if (other.length() > 0) {
      int last = other.length() - 1;
      other.setByte(last, (byte) (other.getByte(last) ^ 1));
    }
    return other;
  }
}
