package io.fencewire.app.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.ServerAnswer;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.protocol.wire.Pong;
import io.fencewire.protocol.wire.WireMessage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real event bus with one fake server on it, that answers as the test says. */
class SendDelayerTest {
  private static final long SEED = 7;
  private static final PeerConnection CONNECTION = Story.facts(1, 0, 1, Direction.OUTBOUND);
  private static final PeerConnection OTHER = Story.facts(2, 0, 2, Direction.OUTBOUND);
  private static final WireMessage MESSAGE = new Pong(Pong.Fork.NONE);
  private static final long HOUR_MILLIS = 3_600_000;

  private final Vertx vertx = Vertx.vertx();
  private final NodeBus bus = new NodeBus(vertx, "late");
  private final String server = bus.addresses().server(CONNECTION.token().serverId());
  private final List<BusRecord> arrived = new CopyOnWriteArrayList<>();
  private Outcome outcome = Outcome.WRITTEN;

  @BeforeEach
  void startServer() {
    bus.listen(server, message -> {
      BusRecord command = message.body();
      arrived.add(command);
      if (!(command instanceof ServerCommand.Writes)) {
        NodeBus.answer(message, new ServerAnswer.Answer(outcome, 0));
      }
    });
  }

  @AfterEach
  void close() throws TimeoutException {
    await(vertx.close());
  }

  @Test
  void nothingIsHeldBackIfNothingShallBe() throws TimeoutException {
    SendDelayer late = late(0, HOUR_MILLIS);
    for (int i = 0; i < 100; i++) {
      await(send(CONNECTION.token()));
    }
    assertThat(late.counts()).isEqualTo(new DevnetReport.Late(0, 0, 0, 0, 0, 0, 0));
  }

  @Test
  void whatIsHeldBackArrivesLaterAndIsOvertaken() throws TimeoutException {
    SendDelayer late = late(1, HOUR_MILLIS);
    announceConnected(CONNECTION);
    Future<ServerAnswer> held = send(CONNECTION.token());
    await(ask(new ServerCommand.AskStats()));
    assertThat(arrived).containsExactly(new ServerCommand.AskStats());
    assertThat(held.isComplete()).isFalse();

    await(late.finish());
    assertThat(await(held)).isEqualTo(new ServerAnswer.Answer(Outcome.WRITTEN, 0));
    assertThat(arrived).hasSize(2);
    assertThat(late.counts()).isEqualTo(new DevnetReport.Late(1, 0, 0, 0, 1, 0, 0));
  }

  @Test
  void aHeldBackSendGoesByItselfWhenItsTimeHasCome() throws TimeoutException {
    SendDelayer late = late(1, 30);
    announceConnected(CONNECTION);
    await(Future.all(send(CONNECTION.token()), ping(CONNECTION.token())));
    assertThat(late.counts()).isEqualTo(new DevnetReport.Late(2, 0, 0, 0, 2, 0, 0));
  }

  @Test
  void theShareIsTheShare() throws TimeoutException {
    SendDelayer late = late(0.25, HOUR_MILLIS);
    announceConnected(CONNECTION);
    List<Future<ServerAnswer>> sends = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      sends.add(send(CONNECTION.token()));
    }
    await(late.finish());
    await(Future.all(sends));
    assertThat(late.counts().total()).as("seed %d", SEED).isBetween(200L, 300L);
    assertThat(late.counts().written()).isEqualTo(late.counts().total());
  }

  @Test
  void outcomesAreCounted() throws TimeoutException {
    SendDelayer late = late(1, 0);
    for (Outcome each : Outcome.values()) {
      outcome = each;
      await(send(OTHER.token()));
    }
    assertThat(late.counts()).isEqualTo(new DevnetReport.Late(10, 0, 2, 1, 1, 6, 1));
  }

  @Test
  void theTurnsOfGossipAreHeldBackToo() throws TimeoutException {
    SendDelayer late = late(1, 0);
    var writes = new ServerCommand.Writes(List.of(), Map.of(), 0);
    bus.tell(server, writes);
    ConditionPoller.isTrue(vertx, 5_000, () -> arrived.contains(writes))
        .await(10, TimeUnit.SECONDS);
    assertThat(arrived).containsExactly(writes);
    assertThat(late.counts()).isEqualTo(new DevnetReport.Late(0, 1, 0, 0, 0, 0, 0));
  }

  @Test
  void writtenAfterTheEndWasAnnouncedIsWrong() throws TimeoutException {
    SendDelayer late = late(1, HOUR_MILLIS);
    announceConnected(CONNECTION);
    announceConnected(OTHER);
    Future<ServerAnswer> wrong = send(CONNECTION.token());
    Future<ServerAnswer> right = send(OTHER.token());
    bus.announce(new PeerEvent.Disconnected(CONNECTION, CloseReason.ROTATION, CloseOrigin.COMMAND));
    await(late.finish());
    await(Future.all(wrong, right));
    assertThat(late.counts()).isEqualTo(new DevnetReport.Late(2, 0, 0, 0, 2, 0, 1));
  }

  @Test
  void afterTheFinishNothingIsHeldBack() throws TimeoutException {
    SendDelayer late = late(1, HOUR_MILLIS);
    await(late.finish());
    await(send(CONNECTION.token()));
    assertThat(late.counts().total()).isZero();
  }

  @Test
  @Tag("slow")
  void onlySoManyAreHeldBackAtATime() {
    SendDelayer late = late(1, 10_000 * HOUR_MILLIS);
    for (int i = 0; i < SendDelayer.HELD_MAX + 10; i++) {
      send(CONNECTION.token());
    }
    assertThat(late.counts().total()).isEqualTo(SendDelayer.HELD_MAX);
  }

  @Test
  @Tag("slow")
  void whatIsNeverAnsweredEndsAsOther() throws TimeoutException {
    SendDelayer late = late(1, HOUR_MILLIS);
    bus.ask("nobody.is.here", ping(), 10_000, BusRecord.class);
    await(late.finish());
    assertThat(late.counts()).isEqualTo(new DevnetReport.Late(1, 0, 0, 0, 0, 1, 0));
  }

  private SendDelayer late(double share, long holdMaxMillis) {
    SendDelayer late = new SendDelayer(vertx, share, holdMaxMillis, new SplittableRandom(SEED));
    late.begin();
    return late;
  }

  private void announceConnected(PeerConnection connection) {
    bus.announce(new PeerEvent.Connected(connection));
  }

  private Future<ServerAnswer> send(ConnectionToken token) {
    return ask(new ServerCommand.Send(token, Lease.NONE, 0, MESSAGE));
  }

  private static ServerCommand ping() {
    return new ServerCommand.SendPing(CONNECTION.token(), Lease.NONE, 0, 1, 0);
  }

  private Future<ServerAnswer> ping(ConnectionToken token) {
    return ask(new ServerCommand.SendPing(token, Lease.NONE, 0, 1, 0));
  }

  private Future<ServerAnswer> ask(ServerCommand command) {
    return bus.ask(server, command, 10_000, ServerAnswer.class);
  }

  private static <T> T await(Future<T> future) throws TimeoutException {
    return future.await(10, TimeUnit.SECONDS);
  }
}
