package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Ear;
import io.fencewire.HandMovedTimers;
import io.fencewire.OneContext;
import io.fencewire.TwoNodes;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.DirectMessage.Said;
import io.fencewire.bus.message.ServerAnswer.Opened;
import io.fencewire.bus.message.ServerCommand.Open;
import io.fencewire.bus.message.ServerCommand.Say;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Failure;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.StreamData;
import io.fencewire.protocol.wire.StreamReset;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Streams of bytes between two whole nodes. */
class PeerStreamTest {
  private final TwoNodes nodes = new TwoNodes();
  private final PeerNetwork alpha = PeerNetwork.of(nodes.vertx, "alpha");
  private final PeerNetwork beta = PeerNetwork.of(nodes.vertx, "beta");
  private final BlockingQueue<PeerStream> taken = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    nodes.close();
  }

  private ConnectionToken connect() {
    ConnectionToken token = await(alpha.connect(nodes.betaAddress())).token();
    await(beta.onStream("files", taken::add));
    return token;
  }

  private PeerStream taken() {
    try {
      PeerStream stream = taken.poll(10, TimeUnit.SECONDS);
      assertThat(stream).as("a stream").isNotNull();
      return stream;
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** All that comes, once the stream has ended. */
  private static Future<Buffer> all(PeerStream stream) {
    Promise<Buffer> all = Promise.promise();
    Buffer sum = Buffer.buffer();
    stream.handler(sum::appendBuffer);
    stream.endHandler(end -> all.complete(sum));
    stream.exceptionHandler(all::tryFail);
    stream.resume();
    return all.future();
  }

  private static Buffer random(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return Buffer.buffer(bytes);
  }

  @Test
  void aStreamIsResetIfItsVerticleIsUndeployedBeforeItHasARoute() {
    await(beta.onStream("files", taken::add));
    Promise<PeerStream> opened = Promise.promise();
    String verticle = await(nodes.vertx.deployVerticle(context -> {
      alpha.openStream(nodes.betaId(), "files").onComplete(opened);
      return Future.succeededFuture();
    }));
    await(nodes.vertx.undeploy(verticle));

    await(alpha.connect(nodes.betaAddress()));

    assertThatThrownBy(() -> await(opened.future()))
        .rootCause()
        .hasMessageContaining("its verticle was undeployed");
  }

  @Test
  void whatIsWrittenArrivesAsItWasInBothDirections() {
    connect();
    Buffer there = random(3_000_000);
    Buffer back = random(1_000_001);
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    PeerStream theirs = taken();
    assertThat(theirs.peer()).isEqualTo(nodes.alphaId());
    Future<Buffer> arrived = all(theirs);
    Future<Buffer> returned = all(ours);

    ours.write(there);
    Future<Void> received = ours.end();
    theirs.write(back);
    theirs.end();

    assertThat(await(arrived)).isEqualTo(there);
    assertThat(await(returned)).isEqualTo(back);
    await(received);
  }

  @Test
  void aHandlerThatThrowsGetsTheRestAndTheEnd() {
    connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    PeerStream theirs = taken();
    Promise<Void> ended = Promise.promise();
    theirs.endHandler(ended::complete).handler(bytes -> {
      throw new IllegalStateException("as applications do");
    });
    await(ours.write(random(100_000)));
    Future<Void> received = ours.end();
    await(alpha.request(nodes.betaId(), "nothing", Buffer.buffer()).otherwiseEmpty());

    theirs.resume();

    await(received);
    await(ended.future());
  }

  @Test
  void theEndIsDoneWhenThePeersApplicationHasTakenEverything() {
    connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    PeerStream theirs = taken();
    await(ours.write(random(1_000)));
    Future<Void> received = ours.end();
    await(alpha.request(nodes.betaId(), "nothing", Buffer.buffer()).otherwiseEmpty());
    assertThat(received.isComplete()).isFalse();

    Future<Buffer> arrived = all(theirs);

    await(received);
    assertThat(await(arrived).length()).isEqualTo(1_000);
  }

  @Test
  void aFileIsPipedInPieces(@TempDir Path folder) throws IOException {
    connect();
    Buffer much = random(3_000_000);
    Path file = Files.write(folder.resolve("much"), much.getBytes());
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    Future<Buffer> arrived = all(taken());

    await(nodes
        .vertx
        .fileSystem()
        .open(file.toString(), new OpenOptions())
        .compose(
            opened -> opened.setReadBufferSize(64 * 1024).pipeTo(ours).eventually(opened::close)));

    assertThat(await(arrived)).isEqualTo(much);
  }

  @Test
  void aHandlerThatPausesIsNotCalledAgainBeforeItIsResumed() {
    connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    PeerStream theirs = taken();
    AtomicInteger pieces = new AtomicInteger();
    Promise<Void> paused = Promise.promise();
    theirs.handler(piece -> {
      pieces.incrementAndGet();
      theirs.pause();
      paused.tryComplete();
    });
    theirs.resume();

    await(ours.write(random(200_000)));
    await(paused.future()); // the request's answer may come before the handler has run
    await(alpha.request(nodes.betaId(), "nothing", Buffer.buffer()).otherwiseEmpty());

    assertThat(pieces).hasValue(1);
  }

  @Test
  void onePausedStreamStopsItsSenderAndNobodyElse() {
    connect();
    Buffer much = random(2_000_000);
    PeerStream paused = send(much);
    PeerStream theirs = taken();

    for (int i = 0; i < 3; i++) { // one after the other: the first has had its turns by then
      send(much);
      assertThat(await(all(taken()))).isEqualTo(much);
    }
    assertThat(paused.writeQueueFull()).isTrue();
    assertThat(await(all(theirs))).isEqualTo(much);
  }

  private PeerStream send(Buffer bytes) {
    PeerStream stream = await(alpha.openStream(nodes.betaId(), "files"));
    stream.write(bytes);
    stream.end();
    return stream;
  }

  @Test
  void aHandlerIsAllThatIsNeededToReadWhatAPeerSends() {
    await(alpha.connect(nodes.betaAddress()));
    Promise<Buffer> read = Promise.promise();
    await(beta.onStream("orders", stream -> {
      Buffer sum = Buffer.buffer();
      stream.handler(sum::appendBuffer).endHandler(end -> read.complete(sum));
    }));

    await(alpha.openStream(nodes.betaId(), "orders").compose(stream -> stream.end(random(1_000))));

    assertThat(await(read.future())).isEqualTo(random(1_000));
  }

  @Test
  void whoListensAfterTheEndIsToldThen(@TempDir Path folder) throws IOException {
    connect();
    await(await(alpha.openStream(nodes.betaId(), "files")).end());
    PeerStream theirs = taken();
    Path copy = folder.resolve("empty");

    await(
        nodes.vertx.fileSystem().open(copy.toString(), new OpenOptions()).compose(theirs::pipeTo));

    assertThat(copy).isEmptyFile();
  }

  @Test
  void whoOnlySendsHoldsNoPlaceWhenThatIsTaken() {
    await(alpha.connect(nodes.betaAddress()));
    await(beta.onStream("news", stream -> stream.end(random(10))));

    for (int i = 0; i < 20; i++) {
      PeerStream stream = await(alpha.openStream(nodes.betaId(), "news"));
      Future<Buffer> news = all(stream);
      await(stream.end());
      assertThat(await(news)).isEqualTo(random(10));
    }
  }

  @Test
  void aTakerThatThrowsResetsTheStream() {
    await(alpha.connect(nodes.betaAddress()));
    await(beta.onStream("news", stream -> {
      throw new IllegalStateException("no news today");
    }));
    await(beta.onStream("press", stream -> {
      throw new NoClassDefFoundError("Press");
    }));

    Future<Buffer> news = alpha.openStream(nodes.betaId(), "news").compose(PeerStreamTest::all);
    Future<Buffer> press = alpha.openStream(nodes.betaId(), "press").compose(PeerStreamTest::all);

    assertThat(((PeerException) Ear.failure(news)).failure()).isEqualTo(Failure.REFUSED);
    assertThat(((PeerException) Ear.failure(press)).failure()).isEqualTo(Failure.REFUSED);
  }

  @Test
  void aResetEndsBothDirectionsWithItsCode() {
    connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    Future<Buffer> arrived = all(taken());
    Future<Buffer> returned = all(ours);

    ours.reset(42);

    PeerException there = (PeerException) Ear.failure(arrived);
    assertThat(there.failure()).isEqualTo(Failure.REFUSED);
    assertThat(there.code()).isEqualTo(42);
    assertThat(Ear.failure(returned)).hasMessageContaining("was reset locally");
    assertThat(Ear.failure(ours.write(random(1)))).isInstanceOf(PeerException.class);
  }

  @Test
  void lessThanNothingCannotBeFetched() {
    connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));

    assertThatThrownBy(() -> ours.pause().fetch(-1)).hasMessageContaining("0 or more");
  }

  @Test
  void whoSetsHisHandlersWhenItIsOverIsToldSo() {
    connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    PeerStream theirs = taken();
    ours.reset(42);
    Ear.failure(theirs.end());

    assertThat(((PeerException) Ear.failure(all(theirs))).code()).isEqualTo(42);
  }

  @Test
  void whenTheConnectionEndsBothEndsAreToldAndNoWriteWaitsForEver() {
    ConnectionToken token = connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    PeerStream theirs = taken();
    Promise<Throwable> told = Promise.promise();
    Promise<Void> drained = Promise.promise();
    theirs.exceptionHandler(told::complete);
    ours.drainHandler(drained::tryComplete);
    Future<Void> write = ours.write(random(5_000_000));

    alpha.disconnect(token);

    assertThat(((PeerException) Ear.failure(write)).failure()).isEqualTo(Failure.PEER_GONE);
    assertThat(((PeerException) await(told.future())).failure()).isEqualTo(Failure.PEER_GONE);
    await(drained.future());
  }

  /** The first stream of each connection that we dial has the number 1. */
  @Test
  void whatIsSaidTooLateTouchesNoStreamOfALaterConnection() {
    ConnectionToken before = connect();
    await(alpha.openStream(nodes.betaId(), "files"));
    taken();
    await(alpha.disconnect(before));
    nodes.nextEnd();
    await(alpha.connect(nodes.betaAddress()));
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    Future<Buffer> arrived = all(taken());

    NodeBus bus = new NodeBus(nodes.vertx, "alpha");
    StreamData late = new StreamData(1, false, Bytes.wrap(new byte[1]));
    bus.tellHere(bus.addresses().server(before.serverId()), new Say(before, List.of(late)));
    ours.write(random(100));
    ours.end();

    assertThat(await(arrived)).isEqualTo(random(100));
  }

  @Test
  void aStreamThatNobodyTakesIsRefused() {
    connect();
    Throwable refused = Ear.failure(alpha.openStream(nodes.betaId(), "chess"));
    assertThat(((PeerException) refused).failure()).isEqualTo(Failure.NO_HANDLER);
  }

  @Test
  void anOpeningThatThePeerNeverAnswersEndsAfterTenSecondsAndHeIsToldSo() {
    NodeBus bus = new NodeBus(nodes.vertx, "gamma");
    ConnectionToken token = new ConnectionToken(new ServerId(1, 2), 3);
    Ear server = Ear.at(bus, bus.addresses().server(token.serverId()));
    HandMovedTimers timers = new HandMovedTimers();
    OneContext loop = new OneContext(nodes.vertx);
    Promise<PeerStream> opening = Promise.promise();
    loop.turn(() -> new PeerStream(
            timers.over(nodes.vertx),
            bus,
            nodes.betaId(),
            "files",
            System::nanoTime,
            PeerStream.SPARE)
        .opened(new Opened(null, token, 1, 0), 0)
        .onComplete(opening));
    assertThat(opening.future().isComplete()).isFalse();
    assertThat(timers.set.values())
        .extracting(HandMovedTimers.Timer::delayMillis)
        .containsExactly(10_000L);

    loop.turn(timers::fireAll);

    PeerException late = (PeerException) Ear.failure(opening.future());
    assertThat(late.failure()).isEqualTo(Failure.TIMEOUT);
    assertThat(server.next(Say.class).messages())
        .containsExactly(new StreamReset(1, Failure.REFUSED, 0));
  }

  /** The server has refused it meanwhile, for nobody took it in time. */
  @Test
  void aStreamThatIsTakenTooLateEndsAfterTenSeconds() {
    NodeBus bus = new NodeBus(nodes.vertx, "gamma");
    HandMovedTimers timers = new HandMovedTimers();
    OneContext loop = new OneContext(nodes.vertx);
    Promise<Void> over = Promise.promise();
    loop.turn(() -> {
      PeerStream late = new PeerStream(
          timers.over(nodes.vertx),
          bus,
          nodes.betaId(),
          "files",
          System::nanoTime,
          PeerStream.SPARE);
      late.exceptionHandler(over::fail);
      late.accept(new ConnectionToken(new ServerId(1, 2), 3), 1, 0);
    });

    loop.turn(timers::fireAll);

    assertThat(((PeerException) Ear.failure(over.future())).failure()).isEqualTo(Failure.TIMEOUT);
  }

  /** Whoever wanted it has given it up by then, and nobody else would ever end it. */
  @Test
  void aStreamThatIsOpenedTooLateIsNotOpened() {
    ConnectionToken token = connect();
    NodeBus bus = new NodeBus(nodes.vertx, "alpha");
    Open late = new Open(nodes.betaId(), "files", 7, System.nanoTime() - 1);

    Opened answer =
        await(bus.ask(bus.addresses().server(token.serverId()), late, 5_000, Opened.class));

    assertThat(answer.failure()).isEqualTo(Failure.TIMEOUT);
  }

  @Test
  void aPeerHasEightStreamsAtATimeAndAnotherOneWhenOneIsOver() {
    connect();
    List<PeerStream> ours = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      ours.add(await(alpha.openStream(nodes.betaId(), "files")));
    }
    PeerStream first = taken();
    Throwable refused = Ear.failure(alpha.openStream(nodes.betaId(), "files"));
    assertThat(((PeerException) refused).failure()).isEqualTo(Failure.BUSY);

    Future<Buffer> arrived = all(first);
    Future<Buffer> returned = all(ours.get(0));
    first.end();
    await(ours.get(0).end());
    await(arrived);
    await(returned);

    await(alpha.openStream(nodes.betaId(), "files"));
  }

  @Test
  void aHandlerThatFailsLosesNothingButItsOwnPiece() {
    connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    PeerStream theirs = taken();
    Promise<Void> ended = Promise.promise();
    theirs.handler(piece -> {
      throw new IllegalStateException("on purpose");
    });
    theirs.endHandler(ended::complete);
    theirs.resume();

    ours.write(random(1_000_000));
    await(ours.end());
    await(ended.future());
  }

  @Test
  void aHandlerOnAVirtualThreadMayWaitForWhatItWrites() {
    VertxInternal vertx = (VertxInternal) nodes.vertx;
    connect();
    Promise<PeerStream> opened = Promise.promise();
    vertx
        .createVirtualThreadContext()
        .runOnContext(turn -> alpha.openStream(nodes.betaId(), "files").onComplete(opened));
    PeerStream ours = await(opened.future());
    PeerStream theirs = taken();
    Future<Buffer> returned = all(theirs);
    ours.handler(piece -> ours.write(piece).await());
    ours.endHandler(end -> ours.end());

    theirs.write(random(1_000_000));
    theirs.end();

    assertThat(await(returned)).isEqualTo(random(1_000_000));
  }

  @Test
  void whoListensAfterAnEmptyStreamHasEndedIsToldSo() {
    connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    await(taken().end());

    assertThat(await(all(ours)).length()).isZero();
  }

  @Test
  void aPipeThatBeginsAfterTheStreamHasFailedFailsToo(@TempDir Path folder) {
    connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    PeerStream theirs = taken();
    Promise<Throwable> told = Promise.promise();
    theirs.exceptionHandler(told::complete);
    ours.reset(42);
    await(told.future());

    Future<Void> piped = nodes
        .vertx
        .fileSystem()
        .open(folder.resolve("copy").toString(), new OpenOptions())
        .compose(theirs::pipeTo);

    assertThat(((PeerException) Ear.failure(piped)).code()).isEqualTo(42);
  }

  @Test
  void manySmallPiecesAreReturnedOneByOne() {
    connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    PeerStream theirs = taken();
    Future<Buffer> returned = all(ours);
    Future<Void> last = Future.succeededFuture();
    for (int i = 0; i < 20_000; i++) {
      last = ours.write(Buffer.buffer(new byte[] {(byte) i}));
    }
    await(last);
    await(alpha.request(nodes.betaId(), "nothing", Buffer.buffer()).otherwiseEmpty());
    ours.end();

    theirs.handler(piece -> {
      theirs.pause();
      theirs.write(piece).onComplete(written -> theirs.resume());
    });
    theirs.endHandler(end -> theirs.end());
    theirs.resume();

    assertThat(await(returned).length()).isEqualTo(20_000);
  }

  /** Each alone would take fifty times its size. */
  @Test
  void smallPiecesThatHaveToWaitAreHandedOnTogether() {
    NodeBus bus = new NodeBus(nodes.vertx, "gamma");
    OneContext loop = new OneContext(nodes.vertx);
    List<PeerStream> stream = new ArrayList<>();
    List<Buffer> pieces = new ArrayList<>();
    loop.turn(() -> stream.add(new PeerStream(
        nodes.vertx, bus, nodes.betaId(), "files", System::nanoTime, PeerStream.SPARE)));
    Said small = new Said(new StreamData(1, false, Bytes.wrap(new byte[1])));
    loop.turn(() -> {
      for (int i = 0; i < 1_000; i++) {
        bus.tellHere(bus.addresses().stream(stream.get(0).number()), small);
      }
    });

    loop.turn(() -> stream.get(0).handler(pieces::add));

    assertThat(pieces).containsExactly(Buffer.buffer(new byte[1_000]));
  }

  @Test
  void aTakerOnAVirtualThreadMayWaitForTheEndOfItsStream() {
    VertxInternal vertx = (VertxInternal) nodes.vertx;
    await(alpha.connect(nodes.betaAddress()));
    Promise<Object> listening = Promise.promise();
    vertx
        .createVirtualThreadContext()
        .runOnContext(turn -> beta.onStream("files", stream -> {
              taken.add(stream);
              Future<Buffer> arrived = all(stream);
              arrived.await();
            })
            .<Object>mapEmpty()
            .onComplete(listening));
    await(listening.future());

    PeerStream first = await(alpha.openStream(nodes.betaId(), "files"));
    PeerStream second = await(alpha.openStream(nodes.betaId(), "files"));

    await(second.end());
    await(first.end());
  }

  @Test
  void whoWritesFromAnotherThreadIsToldAtOnceThatTheQueueIsFull() {
    connect();
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    Promise<Void> busy = Promise.promise();
    CompletableFuture<Void> free = new CompletableFuture<>();
    ours.drainHandler(room -> {
      busy.tryComplete();
      free.join();
    });
    await(busy.future());

    ours.write(random(1_000_000));
    boolean full = ours.writeQueueFull();
    free.complete(null);

    assertThat(full).isTrue();
  }

  @Test
  void aStreamWhoseTakerFailsIsReset() {
    await(alpha.connect(nodes.betaAddress()));
    await(beta.onStream("files", stream -> {
      throw new IllegalStateException("on purpose");
    }));

    Future<?> end = alpha.openStream(nodes.betaId(), "files").compose(PeerStream::end);

    assertThat(((PeerException) Ear.failure(end)).failure()).isEqualTo(Failure.REFUSED);
  }

  @Test
  void aStreamEndsWithTheVerticleThatHadIt() {
    await(alpha.connect(nodes.betaAddress()));
    String deployment = await(nodes.vertx.deployVerticle(new VerticleBase() {
      @Override
      public Future<?> start() {
        return PeerNetwork.of(vertx, "beta").onStream("files", taken::add);
      }
    }));
    PeerStream ours = await(alpha.openStream(nodes.betaId(), "files"));
    taken();
    ours.write(Buffer.buffer("which nobody reads"));
    Future<Void> end = ours.end();

    await(nodes.vertx.undeploy(deployment));

    assertThat(((PeerException) Ear.failure(end)).failure()).isEqualTo(Failure.REFUSED);
  }
}
