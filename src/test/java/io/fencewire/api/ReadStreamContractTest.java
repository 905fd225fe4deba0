package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.TwoNodes;
import io.fencewire.storm.Patience;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.parsetools.JsonParser;
import io.vertx.core.parsetools.RecordParser;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Our streams work with the parsers, pipes and virtual threads of Vert.x. */
@Tag("slow")
class ReadStreamContractTest {
  private static final String TOPIC = "lines";

  /** Larger than a stream's window, so that backpressure sets in. */
  private static final List<String> LINES = IntStream.range(0, 3_000)
      .mapToObj(i -> "{\"n\":" + i + ",\"pad\":\"" + "x".repeat(400) + "\"}")
      .toList();

  private static final String TEXT = String.join("\n", LINES) + "\n";
  private static final List<String> NUMBERS =
      IntStream.range(0, 50).mapToObj(String::valueOf).toList();

  private final TwoNodes nodes = new TwoNodes();
  private final Vertx vertx = nodes.vertx;
  private final PeerNetwork alpha = PeerNetwork.of(vertx, "alpha");
  private final PeerNetwork beta = PeerNetwork.of(vertx, "beta");
  private final List<String> received = new CopyOnWriteArrayList<>();
  private final Promise<Void> done = Promise.promise();
  private final AtomicBoolean isInCall = new AtomicBoolean();
  private final AtomicInteger nestedCalls = new AtomicInteger();

  @AfterEach
  void stop() {
    nodes.close();
  }

  static Stream<Arguments> demands() {
    return Stream.of(ThreadingModel.EVENT_LOOP, ThreadingModel.WORKER)
        .flatMap(model -> Stream.of(Arguments.of(model, false), Arguments.of(model, true)));
  }

  @ParameterizedTest
  @MethodSource("demands")
  void aPeerStreamNeverDeliversInsideResumeOrFetch(ThreadingModel model, boolean fetches) {
    sendText(model, stream -> {
      stream.endHandler(end -> {
        countIfNested();
        done.complete();
      });
      oneByOne(stream, fetches, bytes -> received.add(bytes.toString()));
    });

    assertThat(nestedCalls).hasValue(0);
    assertThat(String.join("", received)).isEqualTo(TEXT);
  }

  @ParameterizedTest
  @MethodSource("demands")
  void aMessageStreamNeverDeliversInsideResumeOrFetch(ThreadingModel model, boolean fetches) {
    publishNumbers();
    deploy(model, () -> {
      oneByOne(alpha.replay(TOPIC), fetches, this::collect);
      return done.future();
    });

    assertThat(nestedCalls).hasValue(0);
    assertThat(received).isEqualTo(NUMBERS);
  }

  @ParameterizedTest
  @MethodSource("demands")
  void aRecordParserThatPausesGetsEveryRecord(ThreadingModel model, boolean fetches) {
    sendText(model, stream -> {
      RecordParser parser = RecordParser.newDelimited("\n", stream).endHandler(done::tryComplete);
      oneByOne(parser, fetches, line -> received.add(line.toString()));
    });

    assertThat(received).hasSameSizeAs(LINES).isEqualTo(LINES);
  }

  @ParameterizedTest
  @MethodSource("demands")
  void aJsonParserThatPausesGetsEveryObject(ThreadingModel model, boolean fetches) {
    sendText(model, stream -> {
      JsonParser parser = JsonParser.newParser(stream)
          .objectValueMode()
          .exceptionHandler(done::tryFail)
          .endHandler(done::tryComplete);
      oneByOne(parser, fetches, event -> received.add(event.objectValue().encode()));
    });

    assertThat(received).hasSameSizeAs(LINES).isEqualTo(LINES);
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER"})
  void aPeerStreamIsPipedToAFile(ThreadingModel model, @TempDir Path folder) {
    Path path = folder.resolve("copy");
    sendText(
        model,
        stream -> vertx
            .fileSystem()
            .open(path.toString(), new OpenOptions())
            .compose(file -> stream.pipeTo(file.setWriteQueueMaxSize(1_024)))
            .onComplete(done));

    assertThat(path).hasContent(TEXT);
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER"})
  void aMessageStreamIsPipedToASlowSink(ThreadingModel model) {
    publishNumbers();
    deploy(model, () -> {
      MessageStream<Buffer> stream = alpha.replay(TOPIC);
      return Future.all(
          stream.pipeTo(new SlowSink()), done.future().compose(all -> stream.cancel()));
    });

    assertThat(received).isEqualTo(NUMBERS);
  }

  @Test
  void theHandlerOfAPeerStreamMayAwait() {
    sendText(
        ThreadingModel.VIRTUAL_THREAD,
        stream -> stream
            .endHandler(end -> {
              countIfNested();
              done.complete();
            })
            .handler(bytes -> {
              suspend(vertx.timer(1));
              received.add(bytes.toString());
            }));

    assertThat(nestedCalls).hasValue(0);
    assertThat(String.join("", received)).isEqualTo(TEXT);
  }

  @Test
  void theHandlerOfAMessageStreamMayAwait() {
    deploy(
        ThreadingModel.VIRTUAL_THREAD,
        () -> Future.succeededFuture(alpha.subscribe(TOPIC).handler(message -> {
          suspend(alpha.publish("copies", message.body()));
          collect(message);
        })));
    publishNumbers();
    await(done.future());

    assertThat(nestedCalls).hasValue(0);
    assertThat(received).isEqualTo(NUMBERS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theHandlerOfANamedReaderMayAwait(boolean failsOnce) {
    AtomicBoolean fails = new AtomicBoolean(failsOnce);
    deploy(
        ThreadingModel.VIRTUAL_THREAD,
        () -> alpha.read(TOPIC, "billing", message -> {
          if (fails.getAndSet(false)) {
            return Future.failedFuture("the database is down");
          }
          // The next message arrives while this one is being handled.
          int next = Integer.parseInt(message.body().toString()) + 1;
          if (next < NUMBERS.size()) {
            suspend(alpha
                .publish(TOPIC, Buffer.buffer(NUMBERS.get(next)))
                .compose(id -> vertx.timer(5)));
          }
          collect(message);
          return Future.succeededFuture();
        }));
    await(alpha.publish(TOPIC, Buffer.buffer(NUMBERS.get(0))));
    await(done.future());

    assertThat(nestedCalls).hasValue(0);
    assertThat(received).isEqualTo(NUMBERS);
  }

  @Test
  void theListenerOfATableMayAwait() {
    Latest<String> table =
        alpha.topic(TOPIC, Codec.<String>of(Buffer::buffer, Buffer::toString)).latest(Key::of);
    await(table.complete());
    Promise<Void> published = Promise.promise();
    deploy(
        ThreadingModel.VIRTUAL_THREAD,
        () -> Future.succeededFuture(table.onChange(change -> {
          suspend(published.future());
          received.add(change.key());
        })));
    publishNumbers();
    published.complete();
    Patience.until(() -> received.size() == NUMBERS.size(), received::toString);

    assertThat(nestedCalls).hasValue(0);
    assertThat(received).isEqualTo(NUMBERS);
  }

  /** Pauses at each item, and asks for more in a later turn. */
  private <T> void oneByOne(ReadStream<T> stream, boolean fetches, Consumer<T> handler) {
    stream.handler(item -> {
      countIfNested();
      stream.pause();
      handler.accept(item);
      vertx.runOnContext(turn -> {
        isInCall.set(true);
        if (fetches) {
          stream.fetch(1);
        } else {
          stream.resume();
        }
        isInCall.set(false);
      });
    });
  }

  private void suspend(Future<?> until) {
    countIfNested();
    isInCall.set(true);
    until.await();
    isInCall.set(false);
  }

  private void countIfNested() {
    if (isInCall.get()) {
      nestedCalls.incrementAndGet();
    }
  }

  private void collect(Message<Buffer> message) {
    received.add(message.body().toString());
    if (received.size() == NUMBERS.size()) {
      done.complete();
    }
  }

  private void publishNumbers() {
    NUMBERS.forEach(number -> await(alpha.publish(TOPIC, Buffer.buffer(number))));
  }

  /** Streams the text to a verticle, and returns when that is done. */
  private void sendText(ThreadingModel model, Consumer<PeerStream> receiver) {
    deploy(model, () -> beta.onStream(TOPIC, receiver::accept));
    await(alpha.connect(nodes.betaAddress()));
    Patience.until(() -> !await(beta.peers()).isEmpty(), () -> "beta has no peer");
    await(
        alpha.openStream(nodes.betaId(), TOPIC).compose(stream -> stream.end(Buffer.buffer(TEXT))));
    await(done.future());
  }

  private void deploy(ThreadingModel model, Supplier<Future<?>> start) {
    await(vertx.deployVerticle(
        context -> start.get(), new DeploymentOptions().setThreadingModel(model)));
  }

  /** A sink that is full after each write, and drains in the next turn. */
  private final class SlowSink implements WriteStream<Message<Buffer>> {
    @Override
    public Future<Void> write(Message<Buffer> message) {
      collect(message);
      return Future.succeededFuture();
    }

    @Override
    public boolean writeQueueFull() {
      return true;
    }

    @Override
    public SlowSink drainHandler(Handler<Void> handler) {
      vertx.runOnContext(handler);
      return this;
    }

    @Override
    public Future<Void> end() {
      return Future.succeededFuture();
    }

    @Override
    public SlowSink exceptionHandler(Handler<Throwable> handler) {
      return this;
    }

    @Override
    public SlowSink setWriteQueueMaxSize(int size) {
      return this;
    }
  }
}
