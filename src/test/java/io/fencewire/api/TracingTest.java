package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.storm.Patience;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.baggage.propagation.W3CBaggagePropagator;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.VertxTracerFactory;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.tracing.opentelemetry.OpenTelemetryTracingFactory;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Traces of the real OpenTelemetry SDK. Each node has its own Vert.x, so only headers connect them. */
@Tag("slow")
class TracingTest {

  @TempDir
  private Path folder;

  private final Queue<SpanData> spans = new ConcurrentLinkedQueue<>();
  private final OpenTelemetrySdk sdk = OpenTelemetrySdk.builder()
      .setTracerProvider(SdkTracerProvider.builder()
          .addSpanProcessor(SimpleSpanProcessor.create(new QueueExporter()))
          .build())
      .setPropagators(ContextPropagators.create(TextMapPropagator.composite(
          W3CTraceContextPropagator.getInstance(), W3CBaggagePropagator.getInstance())))
      .build();
  private final List<Vertx> all = new ArrayList<>();
  private VertxTracerFactory tracers = new OpenTelemetryTracingFactory(sdk);

  private final class QueueExporter implements SpanExporter {
    @Override
    public CompletableResultCode export(Collection<SpanData> ended) {
      spans.addAll(ended);
      return flush();
    }

    @Override
    public CompletableResultCode flush() {
      return CompletableResultCode.ofSuccess();
    }

    @Override
    public CompletableResultCode shutdown() {
      return flush();
    }
  }

  @AfterEach
  void close() {
    await(Future.join(all.stream().map(Vertx::close).toList()));
    sdk.close();
  }

  private Node start(String name) {
    Vertx vertx = Vertx.builder().withTracer(tracers).build().exceptionHandler(expected -> {});
    all.add(vertx);
    return await(Fencewire.start(
        vertx,
        new FencewireOptions()
            .setName(name)
            .setKeyFile(folder.resolve(name + ".key").toString())
            .setStorageDirectory(folder.resolve(name).toString())
            .set("server.handshake", "20s")
            .set("server.connectTimeout", "20s")));
  }

  private static String traceId() {
    return Span.current().getSpanContext().getTraceId();
  }

  /** Runs an action in each of so many concurrent HTTP requests to the first Vert.x. */
  private void overHttp(int count, Supplier<Future<?>> action) {
    Vertx vertx = all.get(0);
    int port = await(vertx
            .createHttpServer()
            .requestHandler(request ->
                action.get().onComplete(end -> request.response().end(String.valueOf(end.cause()))))
            .listen(0, "127.0.0.1"))
        .actualPort();
    HttpClient client = vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(100));
    List<Buffer> answers = await(Future.all(IntStream.range(0, count)
            .mapToObj(i -> client
                .request(HttpMethod.GET, port, "127.0.0.1", "/")
                .compose(request -> request.send().compose(HttpClientResponse::body)))
            .toList()))
        .list();
    assertThat(answers).containsOnly(Buffer.buffer("null"));
    await(client.close());
  }

  private List<SpanData> awaitSpans(int count) {
    Patience.until(
        () -> spans.size() >= count,
        () -> spans.stream()
            .collect(Collectors.groupingBy(SpanData::getName, Collectors.counting()))
            .toString());
    return List.copyOf(spans);
  }

  @Test
  void eachOfAThousandTracesCoversHttpPublishReaderAndRequest() {
    Node shop = start("shop");
    Node billing = start("billing");
    Node stock = start("stock");
    await(billing.network().connect(shop.address()));
    await(billing.network().connect(stock.address()));
    Queue<Boolean> isOwnTrace = new ConcurrentLinkedQueue<>();
    await(stock.network().handle("stock", request -> {
      isOwnTrace.add(request.body().toString().equals(traceId()));
      return Future.succeededFuture(Buffer.buffer());
    }));
    await(billing
        .network()
        .read(
            "orders",
            "billing",
            order -> all.get(1)
                .timer(1)
                .compose(later -> billing.network().request("stock", order.body()))
                .mapEmpty()));
    Topic<Envelope<Buffer>> orders = shop.network().topic("orders").withHeaders();

    overHttp(1_000, () -> orders.publish(Envelope.of(Buffer.buffer(traceId()))));

    var traces = awaitSpans(5_000).stream()
        .collect(Collectors.groupingBy(
            SpanData::getTraceId, Collectors.toMap(SpanData::getName, span -> span)));
    assertThat(isOwnTrace).hasSize(1_000).containsOnly(true);
    assertThat(traces).hasSize(1_000);
    for (Map<String, SpanData> trace : traces.values()) {
      List<SpanData> chain = Stream.of(
              "GET", "send orders", "process orders", "send stock", "process stock")
          .map(trace::get)
          .toList();
      assertThat(chain)
          .extracting(SpanData::getKind)
          .containsExactly(
              SpanKind.SERVER,
              SpanKind.PRODUCER,
              SpanKind.CONSUMER,
              SpanKind.CLIENT,
              SpanKind.CONSUMER);
      for (int i = 1; i < chain.size(); i++) {
        assertThat(chain.get(i).getParentSpanId()).isEqualTo(chain.get(i - 1).getSpanId());
        assertThat(tag(chain.get(i), "messaging.system")).isEqualTo("fencewire");
      }
      assertThat(tag(chain.get(1), "messaging.message.id"))
          .isNotNull()
          .isEqualTo(tag(chain.get(2), "messaging.message.id"));
    }
  }

  @Test
  void aJsonPublishCarriesATraceOnlyBesideHeaders() {
    JsonCommands commands = new JsonCommands(start("shop").network());
    JsonObject plain = JsonObject.of("do", "publish", "topic", "t", "text", "tea");
    overHttp(
        1,
        () -> commands
            .execute(plain)
            .compose(sent -> commands.execute(plain.copy().put("key", "7"))));

    JsonArray messages = await(commands.execute(JsonObject.of("do", "replay", "topic", "t")))
        .getJsonArray("messages");
    assertThat(messages.getJsonObject(0).fieldNames()).doesNotContain("headers");
    assertThat(messages.getJsonObject(1).getJsonObject("headers").fieldNames())
        .contains("traceparent");
  }

  private static String tag(SpanData span, String name) {
    return span.getAttributes().get(AttributeKey.stringKey(name));
  }

  @Test
  void callbacksOfSubscribersPublishersAndQueuedHandlersKeepTheirOwnTrace() {
    PeerNetwork network = start("shop").network();
    Vertx vertx = all.get(0);
    Queue<Boolean> isOwnTrace = new ConcurrentLinkedQueue<>();
    Function<Buffer, Future<Buffer>> check = id -> vertx
        .timer(5)
        .onSuccess(later -> isOwnTrace.add(id.toString().equals(traceId())))
        .map(id);
    network
        .replay("orders")
        .handler(order -> check.apply(order.body()).onFailure(problem -> isOwnTrace.add(false)));
    await(network.handle("stock", 10, request -> check.apply(request.body())));

    overHttp(20, () -> {
      Buffer id = Buffer.buffer(traceId());
      return network
          .topic("orders")
          .withHeaders()
          .publish(Envelope.of(id))
          .compose(sent -> network.request("stock", id))
          .compose(check);
    });

    Patience.until(() -> isOwnTrace.size() == 60, isOwnTrace::toString);
    assertThat(isOwnTrace).containsOnly(true);
  }

  @Test
  void eachAttemptHasASpan() {
    Topic<Envelope<Buffer>> orders = start("shop").network().topic("orders").withHeaders();
    AtomicInteger attempts = new AtomicInteger();
    await(orders.read(
        "billing",
        new ReaderOptions().setBackoff(Duration.ofMillis(1), Duration.ofMillis(1)),
        order -> attempts.incrementAndGet() == 1
            ? Future.failedFuture(new IOException("down"))
            : Future.succeededFuture()));

    overHttp(1, () -> orders.publish(Envelope.of(Buffer.buffer("1"))));

    assertThat(awaitSpans(4))
        .filteredOn(span -> span.getName().equals("process orders"))
        .extracting(span -> tag(span, "error.type") + " " + span.getStatus().getStatusCode())
        .containsExactly("java.io.IOException ERROR", "null UNSET");
  }

  @Test
  void noTraceIsAddedWithoutOptInOrWithoutRoom() {
    PeerNetwork network = start("shop").network();
    Topic<Envelope<Buffer>> orders = network.topic("orders").withHeaders();
    Queue<String> seen = new ConcurrentLinkedQueue<>();

    overHttp(1, () -> {
      orders
          .replay()
          .handler(order -> seen.add(order.body().headers().names() + " "
              + Span.current().getSpanContext().isValid()));
      return network
          .publish("orders", Buffer.buffer("plain"))
          .compose(sent -> orders.publish(Envelope.of(Buffer.buffer(new byte[128 * 1024]))));
    });

    Patience.until(() -> seen.size() == 2, seen::toString);
    assertThat(seen).containsOnly("[] false");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sendRequest", "receiveRequest", "sendResponse", "receiveResponse"})
  void aTracerThatThrowsIsReportedAndStopsNothing(String broken) {
    tracers = options -> (VertxTracer<?, ?>) Proxy.newProxyInstance(
        getClass().getClassLoader(), new Class<?>[] {VertxTracer.class}, (self, method, args) -> {
          if (method.getName().equals(broken) && Stream.of(args).anyMatch(List.class::isInstance)) {
            throw new IllegalStateException(broken);
          }
          return null;
        });
    PeerNetwork network = start("port").network();
    Queue<String> reported = new ConcurrentLinkedQueue<>();
    all.get(0).exceptionHandler(problem -> reported.add(problem.getMessage()));
    Queue<Object> seen = new ConcurrentLinkedQueue<>();
    network.replay("bookings").handler(seen::add);
    await(network.read(
        "bookings",
        "purser",
        booking -> Future.succeededFuture(seen.add(booking)).mapEmpty()));
    await(network.handle("seats", 1, request -> Future.succeededFuture(request.body())));

    for (int i = 0; i < 2; i++) {
      await(network.publish("bookings", Buffer.buffer("car")));
      await(network.request("seats", Buffer.buffer("car")));
    }

    Patience.until(() -> seen.size() == 4, seen::toString);
    assertThat(reported).containsOnly(broken);
  }

  private static Envelope<Buffer> tracedByHand() {
    return Envelope.of(Buffer.buffer())
        .addHeader("traceparent", "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01")
        .addHeader("tracestate", "vendor=old")
        .addHeader("baggage", "deck=3");
  }

  @Test
  void anEnvelopeFromAnOutboxKeepsItsTrace() {
    PeerNetwork network = start("port").network();
    Queue<String> seen = new ConcurrentLinkedQueue<>();
    await(network.handleWithHeaders("seats", (request, headers) -> {
      seen.addAll(List.of(traceId(), headers.get("tracestate")));
      return Future.succeededFuture(Envelope.of(request.body()));
    }));

    overHttp(1, () -> network.requestWithHeaders("seats", tracedByHand()));

    assertThat(seen).containsExactly("a".repeat(32), "vendor=old");
    assertThat(awaitSpans(3))
        .filteredOn(span -> span.getName().equals("send seats"))
        .flatMap(SpanData::getLinks)
        .extracting(link -> link.getSpanContext().getSpanId())
        .containsExactly("b".repeat(16));
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER", "VIRTUAL_THREAD"})
  void aPlainThreadsHeadersContinueInAnyVerticle(ThreadingModel model) {
    PeerNetwork network = start("port").network();
    await(network.handle(
        "seats",
        request -> Future.succeededFuture(
            Buffer.buffer(traceId() + Baggage.current().getEntryValue("deck")))));
    await(all.get(0)
        .deployVerticle(
            context -> network.handle("book", request -> {
              if (model == ThreadingModel.VIRTUAL_THREAD) {
                context.owner().timer(1).await();
              }
              return network
                  .request("seats", request.body())
                  .compose(first -> network.request("seats", first));
            }),
            new DeploymentOptions().setThreadingModel(model)));

    assertThat(await(network.requestWithHeaders("book", tracedByHand())).value())
        .hasToString("a".repeat(32) + "3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobThatCancelsItsHandlerDoesNotWaitForItself(boolean isTraced) {
    tracers = isTraced ? tracers : null;
    PeerNetwork network = start("port").network();
    Promise<Subscription> handler = Promise.promise();
    handler.complete(await(network.handle(
        "last",
        request -> all.get(0)
            .timer(1)
            .compose(later -> handler.future().result().cancel())
            .map(request.body()))));

    assertThat(await(network.request("last", Buffer.buffer("seat")))).hasToString("seat");
  }

  @Test
  void anInstanceOfAGroupContinuesTheTrace() {
    Node shop = start("shop");
    Node billing = start("billing");
    await(all.get(0)
        .deployVerticle(new GroupHub("shop", shop.identity())
            .add(
                "billing",
                "orders",
                List.of(billing.identity()),
                new ReaderOptions().setHandlerTimeout(Duration.ofMinutes(1)))));
    await(billing.network().connect(shop.address()));
    Queue<Boolean> isOwnTrace = new ConcurrentLinkedQueue<>();
    await(billing
        .network()
        .topic("orders")
        .consume(
            "billing",
            new ConsumerOptions().setHubs(shop.identity()),
            order -> Future.succeededFuture(
                    isOwnTrace.add(order.body().toString().equals(traceId())))
                .mapEmpty()));
    overHttp(
        20,
        () -> shop.network()
            .topic("orders")
            .withHeaders()
            .publish(Envelope.of(Buffer.buffer(traceId()))));
    assertThat(awaitSpans(60)).hasSize(60);
    assertThat(isOwnTrace).hasSize(20).containsOnly(true);
  }

  @Test
  void aBatchOfAPatternLinksToTheTracesOfPlainThreads() {
    PeerNetwork network = start("shop").network();
    List<String> traces = new ArrayList<>();
    for (String topic : List.of("orders/a", "orders/b")) {
      Span caller = sdk.getTracer("test").spanBuilder("caller").startSpan();
      traces.add(caller.getSpanContext().getTraceId());
      await(io.opentelemetry.context.Context.root()
          .with(caller)
          .wrapSupplier(
              () -> network.topic(topic).withHeaders().publish(Envelope.of(Buffer.buffer())))
          .get());
    }
    await(network
        .topics(TopicPattern.of("orders/*"))
        .readBatch(
            "billing",
            new ReaderOptions().setMaxBatchSize(2).setMaxBatchWait(Duration.ofSeconds(20)),
            batch -> Future.succeededFuture()));

    SpanData batch = awaitSpans(3).get(2);
    assertThat(batch.getName()).isEqualTo("process orders/*");
    assertThat(Stream.of("template", "subscription.name", "name")
            .map(name -> tag(batch, "messaging.destination." + name)))
        .containsExactly("orders/*", "billing", null);
    assertThat(batch.getLinks())
        .extracting(link -> link.getSpanContext().getTraceId())
        .containsExactlyInAnyOrderElementsOf(traces);
  }
}
