package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.GossipCommand.Judged;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** An application's validator of a topic. A topic has only one: two would each see half. */
final class ValidatorRegistration<T> {
  private final NodeBus bus;
  private final String topic;
  private final Codec<T> codec;
  private final BiConsumer<PeerId, Throwable> unreadable;
  private final Function<Message<T>, Future<Judgement>> validate;

  /** Creates a registration. {@code unreadable} gets the author and cause of decoding failures. */
  ValidatorRegistration(
      NodeBus bus,
      String topic,
      Codec<T> codec,
      BiConsumer<PeerId, Throwable> unreadable,
      Function<Message<T>, Future<Judgement>> validate) {
    TopicMessage.check(topic);
    this.bus = bus;
    this.topic = topic;
    this.codec = codec;
    this.unreadable = unreadable;
    this.validate = validate;
  }

  /** Registers the validator, unless the topic has one. */
  Future<Subscription> begin() {
    return bus.listenAlone(
            bus.addresses().validator(topic),
            "a validator for '" + topic + "'",
            Judge.class,
            message -> bus.withinBudget(Future.succeededFuture(message.body()))
                .compose(this::validate)
                .onSuccess(judged -> NodeBus.answer(message, judged))
                .onFailure(
                    problem -> NodeBus.fail(message, 500, String.valueOf(problem.getMessage()))))
        .compose(bus::makeKnown)
        .map(consumer -> () -> bus.stop(consumer));
  }

  private Future<Judged> validate(Judge request) {
    List<Future<Judgement>> all = new ArrayList<>();
    for (int i = 0; i < request.messages().size(); i++) {
      MessageId id = new MessageId(request.log(), request.first() == 0 ? 0 : request.first() + i);
      Instant time = Instant.ofEpochMilli(request.time());
      all.add(validate(id, time, Buffer.buffer(request.messages().get(i).toArray())));
    }
    Handler<Throwable> reporter = bus.reporter();
    return Future.join(all).transform(done -> {
      List<Long> failed = IntStream.range(0, all.size())
          .filter(i -> all.get(i).failed())
          .asLongStream()
          .boxed()
          .toList();
      if (done.failed()) {
        reporter.handle(done.cause());
      }
      return Future.succeededFuture(new Judged(
          all.stream()
              .map(one -> one.failed() ? Judgement.IGNORE : one.result())
              .toList(),
          failed));
    });
  }

  private Future<Judgement> validate(MessageId id, Instant time, Buffer bytes) {
    T body;
    try {
      body = codec.decode(bytes);
    } catch (Throwable problem) { // in Kotlin it may be any
      unreadable.accept(id.log().author(), problem);
      return Future.succeededFuture(Judgement.REJECT);
    }

    return Future.succeededFuture(new Message<>(id, topic, time, body))
        .compose(message -> ArgumentCheck.given(validate.apply(message), "the validator's future"))
        .map(judgement -> ArgumentCheck.given(judgement, "the validator's result"));
  }
}
