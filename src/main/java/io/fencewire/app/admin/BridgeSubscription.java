package io.fencewire.app.admin;

import io.fencewire.bus.BusAddresses;
import io.fencewire.bus.JsonMapper;
import io.fencewire.bus.NodeBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Feeds a client that has registered at a topic's shared address. It gets a named subscription of
 * its own, whose messages are acknowledged as its socket takes them. So it slows nobody else.
 */
final class BridgeSubscription {
  private final BridgeConsumers node;
  private final BridgeSession session;
  private final String sharedAddress;
  private final String topic;
  private final MessageConsumer<Object> consumer;
  private final Set<Message<Object>> queued = new LinkedHashSet<>();
  private boolean isStopped;

  BridgeSubscription(
      BridgeConsumers node,
      BridgeSession session,
      String sharedAddress,
      String topic,
      String name) {
    this.node = node;
    this.session = session;
    this.sharedAddress = sharedAddress;
    this.topic = topic;
    NodeBus bus = node.bus();
    this.consumer = bus.listenInJson(bus.addresses().jsonSubscription(topic, name), this::forward);
    node.json()
        .command(JsonMapper.ofSelector(topic).put("do", "subscribe").put("as", name), session.id())
        .otherwise(problem -> JsonObject.of("error", String.valueOf(problem.getMessage())))
        .onSuccess(reply -> {
          if (reply.containsKey("error")) {
            stop();
            session.error("subscribe_failed", reply.getString("error"));
          }
        });
  }

  /** The topic of a shared address, which ends with its gateway's id; null for other addresses. */
  static @Nullable String topicOf(BusAddresses addresses, String address) {
    return addresses.selectorOf(address.substring(0, Math.max(0, address.lastIndexOf('.'))));
  }

  private void forward(Message<Object> message) {
    if (isStopped) {
      message.reply(null);
    } else if (message.isSend()) {
      queued.add(message);
      session.forward(sharedAddress, message.body(), () -> acknowledge(message));
    } else if (message.body() instanceof JsonObject notice && notice.containsKey("isDenied")) {
      session.forward(sharedAddress, notice, () -> {});
    } else { // the gateway has ended the subscription
      session
          .socket()
          .close(
              BridgeSocket.TRY_AGAIN_LATER,
              "a subscription has ended: the client took no message for ten minutes");
    }
  }

  private void acknowledge(Message<Object> message) {
    if (queued.remove(message)) {
      message.reply(null);
    }
  }

  boolean isFor(BridgeConsumers other, String otherTopic) {
    return node == other && topic.equals(otherTopic);
  }

  boolean isStopped() {
    return isStopped;
  }

  void stop() {
    if (!isStopped) {
      isStopped = true;
      node.release(consumer.address(), session)
          .onComplete(released -> node.bus().stop(consumer).onFailure(node.bus().reporter()));
      List.copyOf(queued).forEach(this::acknowledge); // or the bus keeps them until their timeout
    }
  }
}
