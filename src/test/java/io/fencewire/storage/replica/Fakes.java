package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;

/** The surroundings of replication, for unit tests. Each call returns zero, false, an empty list or null. */
public final class Fakes {
  private Fakes() {}

  /** A port that passes on its requests, and its reports of losses. */
  @SuppressWarnings("unchecked")
  public static ReplicationPort port(
      BiConsumer<SendRequest, Consumer<SyncReply>> requests, Consumer<String> losses) {
    return of(ReplicationPort.class, (method, arguments) -> {
      if (method.equals("send")) {
        requests.accept((SendRequest) arguments[0], (Consumer<SyncReply>) arguments[1]);
      } else if (method.equals("reportLoss")) {
        losses.accept((String) arguments[0]);
      }
    });
  }

  public static <T> T of(Class<T> type) {
    return of(type, (method, arguments) -> {});
  }

  static <T> T of(Class<T> type, BiConsumer<String, Object[]> calls) {
    InvocationHandler handler = (proxy, method, arguments) -> {
      calls.accept(method.getName(), arguments);
      Class<?> result = method.getReturnType();
      if (result == LinkView.class || result == List.class) {
        return result == List.class ? List.of() : of(LinkView.class);
      }
      return result == long.class ? (Object) 0L : result == boolean.class ? (Object) false : null;
    };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Gossip whose policy has removed these nodes. */
  public static GossipView gossip(Set<PeerId> expelled) {
    return gossip(Map.of("isExpelled", arguments -> expelled.contains((PeerId) arguments[0])));
  }

  /** Gossip of an open network, on a node that wants every topic. */
  public static GossipView openGossip() {
    return gossip(Map.of(
        "authorizer", arguments -> Authorizer.OPEN,
        "readScope", arguments -> ReadScope.ALL,
        "wants", arguments -> true,
        "fetchingFrom", arguments -> RangeSet.NONE));
  }

  /** Gossip that has these links. */
  public static GossipView gossip(LinkView links) {
    return gossip(Map.of("links", arguments -> links));
  }

  /** Gossip that has these links, and queues batches for these peers. */
  static GossipView gossip(LinkView links, Set<PeerId> behind) {
    return gossip(Map.of(
        "links",
        arguments -> links,
        "isBehind",
        arguments -> behind.contains((PeerId) arguments[0])));
  }

  static GossipView gossip(Map<String, Function<Object[], Object>> methods) {
    GossipView plain = of(GossipView.class);
    return (GossipView) Proxy.newProxyInstance(
        GossipView.class.getClassLoader(),
        new Class<?>[] {GossipView.class},
        (proxy, method, arguments) -> {
          Function<Object[], Object> result = methods.get(method.getName());
          return result == null ? method.invoke(plain, arguments) : result.apply(arguments);
        });
  }

  public static PeerId peer(int number) {
    byte[] bytes = new byte[PeerId.SIZE];
    bytes[0] = (byte) number;
    return PeerId.of(bytes);
  }

  /** A batch of one message, with a signature of zeros. */
  public static Batch batch(LogId log, long number, String topic) {
    Bytes filler = Bytes.wrap(new byte[64]);
    return Batch.signed(filler, log, number, number, 0, topic, List.of(filler), any -> filler);
  }

  /** The index of a log that has these batches. */
  public static LogIndex log(long... batches) {
    LogIndex log = new LogIndex(new TopicIndex("orders"), new LogId(peer(0), 1), 0, 0);
    LongStream.of(batches).forEach(number -> store(log, number));
    return log;
  }

  /** Adds a batch of one message. */
  public static void store(LogIndex log, long number) {
    RangeSet one = new RangeSet();
    one.add(number);
    log.restored(one, false);
    log.reached(number, number + 1);
  }
}
