package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A topic for typed requests, to one node or to any that handles it. A request
 * fails if the handler's codec can't decode it, or if the caller's codec can't decode the reply.
 *
 * <p>Workers and callers create it with the same codecs:
 *
 * <pre>{@code
 * Work<JsonObject, Price> quotes =
 *     network.topic("quotes", Codec.json()).answeredBy(Codec.lenientJson(Price.class));
 * // on a worker, for up to four requests at a time:
 * quotes.handle(4, query -> Future.succeededFuture(new Price(query.getString("article"), 420)));
 * // on any node:
 * quotes.request(JsonObject.of("article", "tea")).onSuccess(price -> log(price.cents() + " cents"));
 * }</pre>
 */
public final class Work<Q, A> {
  private final PeerNetwork network;
  private final String topic;
  private final Codec<Q> question;
  private final Codec<A> answer;

  Work(PeerNetwork network, String topic, Codec<Q> question, Codec<A> answer) {
    this.network = network;
    this.topic = topic;
    this.question = question;
    this.answer = answer;
  }

  /** Like {@link PeerNetwork#handle(String, int, Function)}. */
  public Future<Subscription> handle(int atOnce, Function<Q, Future<A>> handler) {
    return network.call(() -> {
      Function<Q, Future<A>> given = ArgumentCheck.given(handler, "handler");
      return handle(atOnce, (caller, body) -> given.apply(body));
    });
  }

  /** Like {@link #handle(int, Function)}, but the handler also gets the caller's identity. */
  public Future<Subscription> handle(int atOnce, BiFunction<PeerId, Q, Future<A>> handler) {
    return network.call(() -> {
      BiFunction<PeerId, Q, Future<A>> given = ArgumentCheck.given(handler, "handler");
      return network.handleEncoded(
          topic,
          atOnce,
          request -> ArgumentCheck.given(
                  given.apply(request.from(), question.decode(request.body())),
                  "the handler's future")
              .map(answer::encode));
    });
  }

  /** Sends a request to one node, with a timeout of 5 s. */
  public Future<A> request(PeerId peer, Q body) {
    return request(peer, body, PeerNetwork.REQUEST_TIMEOUT);
  }

  /** Like {@link PeerNetwork#request(PeerId, String, Buffer, Duration)}. */
  public Future<A> request(PeerId peer, Q body, Duration timeout) {
    return network.call(() ->
        network.requestEncoded(peer, topic, question.encode(body), timeout).map(answer::decode));
  }

  /** Like {@link PeerNetwork#requestPeer}. */
  public Future<A> requestPeer(PeerId peer, Q body, DirectRequestOptions how) {
    return network.call(
        () -> network.requestEncoded(peer, topic, question.encode(body), how).map(answer::decode));
  }

  /** Sends a request to the node of a member, with a deadline of 5 s. */
  public Future<A> requestMember(String member, Q body) {
    return requestMember(member, body, new DirectRequestOptions());
  }

  /** Like {@link PeerNetwork#requestMember(String, String, Buffer, DirectRequestOptions)}. */
  public Future<A> requestMember(String member, Q body, DirectRequestOptions how) {
    return network.call(() -> network
        .requestMemberEncoded(member, topic, question.encode(body), how)
        .map(answer::decode));
  }

  /** Like {@link PeerNetwork#request(String, Buffer)}. */
  public Future<A> request(Q body) {
    return request(body, new PeerRequestOptions());
  }

  /** Like {@link PeerNetwork#request(String, Buffer, PeerRequestOptions)}. */
  public Future<A> request(Q body, PeerRequestOptions how) {
    return network.call(
        () -> network.requestEncoded(topic, question.encode(body), how).map(answer::decode));
  }
}
