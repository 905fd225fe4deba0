package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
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

/** One application's judgement of a topic. There is one for each topic: two would see half each. */
final class ValidatorRegistration<T> {
  private final NodeBus bus;
  private final String topic;
  private final Codec<T> codec;
  private final BiConsumer<PeerId, Throwable> unreadable;
  private final Function<Message<T>, Future<Judgement>> judge;

  /** One that tells {@code unreadable} whose messages the codec can't read, and why. */
  ValidatorRegistration(
      NodeBus bus,
      String topic,
      Codec<T> codec,
      BiConsumer<PeerId, Throwable> unreadable,
      Function<Message<T>, Future<Judgement>> judge) {
    TopicMessage.check(topic);
    this.bus = bus;
    this.topic = topic;
    this.codec = codec;
    this.unreadable = unreadable;
    this.judge = judge;
  }

  /** Listens, unless somebody does. */
  Future<Subscription> begin() {
    return bus.listenAlone(
            bus.addresses().validator(topic),
            "a validator for '" + topic + "'",
            Judge.class,
            message -> judge(message.body())
                .onSuccess(judgement -> NodeBus.answer(message, new Judged(judgement)))
                .onFailure(problem -> message.fail(500, String.valueOf(problem.getMessage()))))
        .compose(bus::makeKnown)
        .map(consumer -> () -> bus.stop(consumer));
  }

  private Future<Judgement> judge(Judge question) {
    List<Future<Judgement>> all = new ArrayList<>();
    for (int i = 0; i < question.messages().size(); i++) {
      MessageId id =
          new MessageId(question.log(), question.first() == 0 ? 0 : question.first() + i);
      Instant time = Instant.ofEpochMilli(question.time());
      all.add(judge(id, time, Buffer.buffer(question.messages().get(i).toArray())));
    }
    return Future.all(all)
        .map(done -> done.<Judgement>list().stream()
            .reduce(Judgement.ACCEPT, (one, other) -> one.compareTo(other) > 0 ? one : other));
  }

  private Future<Judgement> judge(MessageId id, Instant time, Buffer bytes) {
    T body;
    try {
      body = codec.decode(bytes);
    } catch (Throwable problem) { // in Kotlin it may be any
      unreadable.accept(id.log().author(), problem);
      return Future.succeededFuture(Judgement.REJECT);
    }
    Handler<Throwable> reporter = bus.reporter();
    return Future.succeededFuture(new Message<>(id, topic, time, body))
        .compose(message -> PeerNetwork.given(judge.apply(message), "the validator's future"))
        .map(judgement -> PeerNetwork.given(judgement, "the validator's result"))
        .onFailure(reporter); // else nobody would learn why the message is missing
  }
}
