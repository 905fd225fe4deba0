package io.fencewire.guide;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.Envelope;
import io.fencewire.api.Key;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.Topic;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The code and the statements of docs/how-to/headers.md. */
class HeadersPageTest {

  private final Vertx vertx = Vertx.vertx().exceptionHandler(expected -> {});
  private final Node node = start();
  private final PeerNetwork network = node.network();
  private final JsonObject order = JsonObject.of("sku", "tea");
  private final List<Object> seen = new CopyOnWriteArrayList<>();

  private Node start() {
    return await(Fencewire.start(
        vertx,
        new FencewireOptions().set("listen.transport", "plain").set("server.handshake", "20s")));
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  private Future<Void> book(Object... values) {
    seen.addAll(List.of(values));
    return Future.succeededFuture();
  }

  private void awaitSeen(Object... values) {
    Patience.until(() -> seen.size() >= values.length, seen::toString);
    assertThat(seen).containsExactly(values);
    seen.clear();
  }

  @Test
  void eachConsumerGetsTheFormThatItAsksFor() {
    Topic<JsonObject> plain = network.topic("orders", Codec.json());
    await(plain.validate(message -> Future.succeededFuture(Judgement.ACCEPT)));

    Topic<Envelope<JsonObject>> orders = network.topic("orders", Codec.json()).withHeaders();
    orders.publish(Envelope.of(order).addHeader("tenant", "north").setKey("till/7"));
    orders.read("billing", m -> book(m.body().value(), m.body().headers().get("tenant")));
    awaitSeen(order, "north");

    network.replay("orders").handler(message -> seen.add(message.body()));
    awaitSeen(order.toBuffer());
    await(plain.read("audit", message -> book(message.body())));
    awaitSeen(order);
    orders
        .latest("tills", envelope -> Key.of(envelope.key()))
        .onChange(change -> seen.add(change.key()));
    awaitSeen("till/7");
    plain
        .latest(value -> Key.of(value.getString("sku")))
        .onChange(change -> seen.add(change.value()));
    awaitSeen(order);
  }

  private void missed(MessageId id) {
    seen.add("missed " + id.number());
  }

  private Future<Void> run(Buffer command) {
    return command.length() == 0 ? Future.failedFuture("jammed") : book(command);
  }

  @Test
  void anExpiredCommandIsReportedAndBlocksNoOther() {
    Topic<Envelope<Buffer>> commands = network.topic("commands").withHeaders();
    Buffer open = Buffer.buffer("open");
    await(commands.publish(Envelope.of(Buffer.buffer()).setTimeToLive(Duration.ofMillis(300))));
    commands.publish(Envelope.of(open));
    ReaderOptions patient =
        new ReaderOptions().setBackoff(Duration.ofHours(1), Duration.ofHours(1));
    PeerNetwork.Subscription gate =
        await(network.read("commands", "gate", patient, m -> run(m.body())));
    awaitSeen(open);
    await(gate.cancel());

    commands.publish(Envelope.of(open).setTimeToLive(Duration.ofSeconds(30)));
    commands.read(
        "door",
        new ReaderOptions().setExpiredHandler(m -> missed(m.id())),
        m -> run(m.body().value()));
    awaitSeen("missed 1", open, open);
    assertThat(await(network.skipped("commands", "door"))).isEmpty();
    assertThat(await(commands.reader("door").deadLetters())).isEmpty();

    network
        .replay("commands")
        .gapHandler(seen::add)
        .expiredHandler(m -> missed(m.id()))
        .handler(m -> seen.add(m.body()));
    awaitSeen("missed 1", open, open);
    commands
        .latest(command -> Key.of("size " + command.value().length()))
        .onChange(change -> seen.add(change.key()));
    Patience.until(() -> seen.contains("size 0"), seen::toString);
  }

  @Test
  void requestsAndRepliesHaveHeaders() {
    PeerNetwork caller = start().network();
    await(caller.connect(node.address()));
    Buffer body = Buffer.buffer("tea");

    network.handleWithHeaders(
        "stock",
        (request, headers) -> Future.succeededFuture(
            Envelope.of(request.body()).addHeader("for", "tenant " + headers.get("tenant"))));
    Future<Envelope<Buffer>> reply =
        caller.requestWithHeaders("stock", Envelope.of(body).addHeader("tenant", "north"));

    assertThat(await(reply).headers().get("FOR")).isEqualTo("tenant north");
    assertThat(reply.result().value()).isEqualTo(body);
    assertThat(await(caller.request(node.identity(), "stock", body))).isEqualTo(body);
    await(network.handle(
        "length",
        request -> Future.succeededFuture(Buffer.buffer("" + request.body().length()))));
    assertThat(await(caller.requestWithHeaders(node.identity(), "length", reply.result()))
            .value())
        .hasToString("3");

    await(network
        .topic("typed", Codec.json())
        .withHeaders()
        .answeredWithHeaders(Codec.json())
        .handle(1, request -> Future.succeededFuture(request)));
    assertThat(await(caller
                .topic("typed", Codec.json())
                .withHeaders()
                .answeredWithHeaders(Codec.json())
                .request(Envelope.of(order).setKey("7")))
            .key())
        .isEqualTo("7");
  }

  @Test
  void aDeadLetterKeepsItsHeadersAsText() {
    Topic<Envelope<JsonObject>> orders = network.topic("orders", Codec.json()).withHeaders();
    List<String> notes = List.of(" 007 ", "", "Köln\r\n東京 \0");
    Envelope<JsonObject> sent = Envelope.of(order);
    notes.forEach(note -> sent.addHeader("A note", note));
    await(orders.publish(sent));
    await(orders.read(
        "billing",
        new ReaderOptions().setMaxAttempts(1),
        m -> book(m.body().headers().getAll("a note"))
            .compose(booked -> Future.failedFuture("down"))));
    awaitSeen(notes);
    ReaderAdmin billing = orders.reader("billing");
    Patience.until(() -> !await(billing.deadLetters()).isEmpty(), () -> "no dead letter");

    DeadLetter letter = await(billing.deadLetters()).get(0);
    assertThat(letter.message().body()).isEqualTo(order.toBuffer());
    assertThat(letter.messageWithHeaders().body().headers().getAll("A note")).isEqualTo(notes);
    await(billing.retryAll());
    awaitSeen(notes);
  }

  @Test
  void aPlainBodyThatLooksLikeAnEnvelopeArrivesWhole() {
    Buffer body = Buffer.buffer(EnvelopeFormat.wrap(List.of(Map.entry("a", "b")), new byte[1]));
    await(network.handle("echo", request -> Future.succeededFuture(request.body())));
    await(network.publish("files", body));
    await(network.read("files", "archive", message -> book(message.body())));

    awaitSeen(body);
    assertThat(await(network.request("echo", body))).isEqualTo(body);
  }

  @Test
  void refusalsNameTheLimit() {
    Topic<Envelope<JsonObject>> orders = network.topic("orders", Codec.json()).withHeaders();
    Envelope<JsonObject> many = Envelope.of(order);
    IntStream.range(0, 64).forEach(i -> many.addHeader("n", ""));
    await(orders.publish(many));
    await(orders.publish(Envelope.of(order).addHeader("n", "x".repeat(8_188))));
    Envelope<JsonObject> reserved = Envelope.of(order);
    reserved.headers().add("FW-ttl", "1");

    assertThatThrownBy(() -> await(orders.publish(many.addHeader("n", ""))))
        .hasMessageContaining("64 headers");
    assertThatThrownBy(() ->
            await(orders.publish(Envelope.of(order).addHeader("n", "x".repeat(8_189)))))
        .hasMessageContaining("8192 bytes");
    assertThatThrownBy(() -> await(orders.publish(reserved))).hasMessageContaining("reserved");
    assertThatThrownBy(() -> many.addHeader("größe", "")).hasMessageContaining("ASCII");
    assertThatThrownBy(() -> many.setTimeToLive(Duration.ofDays(31)))
        .hasMessageContaining("30 days");
    assertThatThrownBy(() -> await(network
            .topic("transactions", Codec.json())
            .withHeaders()
            .publish(Envelope.of(order).setKey("k"))))
        .hasMessageContaining("no headers");
  }

  @Test
  void eachDeliveryHasItsOwnContext() {
    network.replay("orders").handler(message -> seen.add(Vertx.currentContext()));
    await(network.read("orders", "billing", message -> book(Vertx.currentContext())));
    IntStream.range(0, 5).forEach(i -> network.publish("orders", Buffer.buffer()));

    Patience.until(() -> seen.size() == 10, seen::toString);
    assertThat(seen).doesNotHaveDuplicates();
  }
}
