package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.fencewire.Fencewire;
import io.fencewire.peer.Gap;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** A named reader reports what it could not handle or decode. */
class ReaderFailureTest {
  private final Vertx vertx = Vertx.vertx();
  private final PeerNetwork network = await(Fencewire.start(vertx)).network();
  private final Topic<Integer> orders = network.topic(
      "orders",
      Codec.of(
          number -> Buffer.buffer(number.toString()), bytes -> Integer.valueOf(bytes.toString())));
  private final RuntimeException problem = new IllegalStateException("the database is down");
  private final List<Throwable> reported = new CopyOnWriteArrayList<>();
  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final Promise<Integer> handled = Promise.promise();
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.fencewire.api");
  private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
    @Override
    protected void append(ILoggingEvent event) {
      logged.add(event.getLevel() + " " + event.getFormattedMessage());
    }
  };

  enum Fault {
    EXCEPTION,
    FAILED_FUTURE,
    FUTURE_THAT_FAILS_LATER
  }

  @BeforeEach
  void listen() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(appender);
    await(vertx.close());
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void aFailureReachesTheExceptionHandlerAndTheMessageIsRetried(Fault fault) {
    AtomicBoolean fails = new AtomicBoolean(true);
    read(new ReaderOptions(), order -> fails.getAndSet(false) ? fail(fault) : handle(order));

    await(orders.publish(1));
    await(orders.publish(2));

    assertThat(await(handled.future())).isEqualTo(1);
    assertThat(reported)
        .singleElement()
        .satisfies(one -> assertThat(problem).isIn(one, one.getCause()));
  }

  @Test
  void withoutAnExceptionHandlerTheLogNamesTheReaderAndTheMessage() {
    await(orders.read("billing", new ReaderOptions(), order -> fail(Fault.FAILED_FUTURE)));

    var id = await(orders.publish(1));

    String line = "ERROR reader 'billing' of 'orders' has failed to handle message " + id;
    Patience.until(() -> logged.contains(line), logged::toString);
  }

  @Test
  void anUndecodableMessageIsLoggedIfThereIsNoGapHandler() {
    read(new ReaderOptions(), this::handle);

    await(network.publish("orders", Buffer.buffer("seven")));
    await(orders.publish(8));

    assertThat(await(handled.future())).isEqualTo(8);
    assertThat(logged).anySatisfy(line -> assertThat(line).contains("WARN", "orders", "seven"));
  }

  @Test
  void anUndecodableMessageGoesToTheGapHandler() {
    List<Gap> gaps = new CopyOnWriteArrayList<>();
    read(new ReaderOptions().setGapHandler(gaps::add), this::handle);

    var id = await(network.publish("orders", Buffer.buffer("seven")));
    await(orders.publish(8));

    assertThat(await(handled.future())).isEqualTo(8);
    assertThat(gaps).containsExactly(new Gap(id.log(), 1, 1, Gap.Reason.UNREADABLE));
  }

  private void read(ReaderOptions how, Function<Message<Integer>, Future<Void>> handler) {
    await(vertx.deployVerticle(context -> {
      context.exceptionHandler(reported::add);
      return orders.read("billing", how, handler);
    }));
  }

  private Future<Void> handle(Message<Integer> order) {
    handled.tryComplete(order.body());
    return Future.succeededFuture();
  }

  private Future<Void> fail(Fault fault) {
    return switch (fault) {
      case EXCEPTION -> throw problem;
      case FAILED_FUTURE -> Future.failedFuture(problem);
      case FUTURE_THAT_FAILS_LATER -> vertx.timer(1).compose(due -> Future.failedFuture(problem));
    };
  }

  @Test
  void manyBadMessagesDoNotFloodTheLog() {
    await(Future.all(IntStream.range(0, 300)
        .mapToObj(number -> orders.withHeaders().publish(Envelope.of(number).setKey("k" + number)))
        .toList()));
    AtomicInteger calls = new AtomicInteger();
    await(orders.read(
        "billing",
        new ReaderOptions().setConcurrency(4),
        order -> calls.incrementAndGet() >= 300
            ? handle(order)
            : order.body() % 2 == 0 ? fail(Fault.FAILED_FUTURE) : Future.succeededFuture()));

    await(handled.future());
    assertThat(logged.stream()
            .filter(line -> line.contains("has failed to handle"))
            .count())
        .isEqualTo(100);
    assertThat(logged)
        .filteredOn(line -> line.contains("logs no more failed attempts"))
        .hasSize(1);
  }
}
