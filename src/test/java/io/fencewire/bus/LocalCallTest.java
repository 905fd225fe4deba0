package io.fencewire.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.RoleAnswer.Taken;
import io.fencewire.bus.message.RoleQuestion.AskStats;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A local call ends as a request of Vert.x would. */
class LocalCallTest {
  private static final String ADDRESS = "counter";
  private static final long HOUR_MILLIS = 3_600_000;

  private final Vertx vertx = Vertx.vertx();
  private final NodeBus bus = new NodeBus(vertx, "test");
  private final Context caller = VertxInternals.createEventLoopContext(vertx);
  private final BlockingQueue<Message<BusRecord>> received = new LinkedBlockingQueue<>();
  private final MessageConsumer<BusRecord> consumer = bus.serve(ADDRESS, received::add);

  @AfterEach
  void close() throws Exception {
    end(vertx.close());
  }

  private Future<Taken> ask(Context from, long timeoutMillis) {
    return Future.future(done -> from.runOnContext(
        now -> bus.ask(ADDRESS, new AskStats(), timeoutMillis, Taken.class).onComplete(done)));
  }

  private Message<BusRecord> next() throws InterruptedException {
    Message<BusRecord> message = received.poll(30, TimeUnit.SECONDS);
    assertThat(message).isInstanceOf(LocalCall.class);
    return message;
  }

  private static <T> AsyncResult<T> end(Future<T> future) throws Exception {
    future
        .toCompletionStage()
        .handle((result, problem) -> true)
        .toCompletableFuture()
        .get(30, TimeUnit.SECONDS);
    return future;
  }

  @Test
  void itTravelsOnTheBusAndEndsOnTheContextOfItsCaller() throws Exception {
    List<Object> intercepted = new CopyOnWriteArrayList<>();
    vertx.eventBus().addOutboundInterceptor(delivery -> {
      intercepted.add(LocalCall.recordOf(delivery));
      delivery.next();
    });
    Future<Context> replied = ask(caller, HOUR_MILLIS).map(reply -> Vertx.currentContext());

    NodeBus.answer(next(), new Taken());

    assertThat(end(replied).result()).isSameAs(caller);
    assertThat(intercepted).containsExactly(new AskStats());
  }

  @Test
  void aRefusalAndAReplyOfAnotherTypeFailIt() throws Exception {
    Future<Taken> refused = ask(caller, HOUR_MILLIS);
    Future<Taken> mistaken = ask(caller, HOUR_MILLIS);

    NodeBus.fail(next(), NodeBus.BUSY, "full");
    NodeBus.answer(next(), new AskStats());

    assertThat(end(refused).cause())
        .hasMessage("full")
        .hasFieldOrPropertyWithValue("failureCode", NodeBus.BUSY);
    assertThat(end(mistaken).cause()).hasMessageContaining("expected Taken");
  }

  @Test
  void eachTimeoutFiresWhateverTheOrderOfTheCalls() throws Exception {
    Future<Taken> patient = ask(caller, Long.MAX_VALUE);
    Future<Taken> second = ask(caller, 200);
    Future<Taken> first = ask(caller, 20);

    assertThat(end(first).cause()).matches(NodeBus::isTimeout);
    assertThat(end(second).cause())
        .matches(NodeBus::isTimeout)
        .matches(problem -> !NodeBus.isDiscarded(problem));
    NodeBus.answer(next(), new Taken());
    assertThat(end(patient).succeeded()).isTrue();
  }

  @Test
  void anUnregisteredConsumerDiscardsOnlyWhatItHasNotTaken() throws Exception {
    Future<Taken> begun = ask(caller, HOUR_MILLIS);
    Message<BusRecord> job = next();
    consumer.pause();
    Future<Taken> queued = ask(caller, HOUR_MILLIS);
    end(ask(caller, 1));

    end(consumer.unregister());

    assertThat(end(ask(caller, HOUR_MILLIS)).cause()).matches(NodeBus::isAbsence);
    assertThat(end(queued).cause()).matches(NodeBus::isDiscarded);
    NodeBus.answer(job, new Taken());
    assertThat(end(begun).succeeded()).isTrue();
  }

  @Test
  void anUndeployedVerticleGetsNoLateReply() throws Exception {
    Promise<Context> deployed = Promise.promise();
    String id = end(vertx.deployVerticle(
            context -> Future.succeededFuture(deployed.tryComplete(context))))
        .result();
    Context verticle = deployed.future().result();
    Future<Taken> late = ask(verticle, HOUR_MILLIS);
    Message<BusRecord> request = next();
    end(vertx.undeploy(id));

    NodeBus.answer(request, new Taken());

    end(ask(VertxInternals.detached(verticle), 1)); // it ends later on the same loop
    assertThat(late.isComplete()).isFalse();
  }
}
