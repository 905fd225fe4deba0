package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.LogText;
import io.fencewire.api.client.PermissionCheck;
import io.fencewire.peer.Gap;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A typed topic: its messages are encoded with a {@link Codec}. Any node can publish any bytes on
 * it. An undecodable message is rejected if there is a validator. For a subscriber it is a gap,
 * {@link Gap.Reason#UNREADABLE}; without a gap handler it is logged, once per author. A durable
 * reader also keeps it as a {@link DeadLetter}.
 *
 * <p>This topic carries the record {@code Price} as JSON:
 *
 * <pre>{@code
 * Topic<Price> prices = network.topic("prices", Codec.lenientJson(Price.class));
 * prices.subscribe().handler(message -> log(message.body().cents() + " cents"));
 * prices.publish(new Price("tea", 420)).onFailure(problem -> log("failed: " + problem));
 * }</pre>
 */
public final class Topic<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Topic.class);

  /**
   * Limits the authors that are logged, because an attacker can create any number of identities.
   */
  static final int AUTHORS_MAX = 100;

  private final PeerNetwork network;
  private final String name;
  private final Codec<T> codec;
  // The application's codec; null if this topic has headers.
  private final @Nullable Codec<T> values;
  private final Set<PeerId> unreadable = new HashSet<>();

  Topic(PeerNetwork network, String name, Codec<T> values) {
    this(network, name, EnvelopeCodec.bare(values), values);
  }

  private Topic(PeerNetwork network, String name, Codec<T> codec, @Nullable Codec<T> values) {
    this.network = network;
    this.name = name;
    this.codec = codec;
    this.values = values;
  }

  /**
   * Returns this topic with headers, keys and times to live. Its messages also carry the current trace.
   * Consumers without headers get the values alone.
   */
  public Topic<Envelope<T>> withHeaders() {
    if (values == null) {
      throw new IllegalStateException(
          "topic '" + TopicSelector.text(name) + "' has headers already");
    }
    return new Topic<>(network, name, EnvelopeCodec.withHeaders(values), null);
  }

  /** Like {@link PeerNetwork#publish(String, Buffer)}. */
  public Future<MessageId> publish(T body) {
    return network.call(() ->
        network.publish(name, codec.encode(body), values == null, null).map(PublishResult::id));
  }

  /** Like {@link PeerNetwork#publish(String, Buffer, PublishOptions)}. */
  public Future<MessageId> publish(T body, PublishOptions options) {
    return publishAndCount(body, options).map(PublishResult::id);
  }

  /** Like {@link PeerNetwork#publishAndCount}. */
  public Future<PublishResult> publishAndCount(T body, PublishOptions options) {
    return network.call(() -> network.publish(
        name, codec.encode(body), values == null, ArgumentCheck.given(options, "options")));
  }

  /**
   * Publishes messages in their order, and none after the first one that is refused. So if the outbox is full, you can publish the
   * rest again later, and no message overtakes another.
   *
   * @return a future for each message, like that of {@link #publish(Object)}. Those behind a refused message fail, and are
   *     {@linkplain FencewireFailure#isRetrySafe safe to retry}. An {@link IllegalArgumentException} means that its message can never be published
   */
  public List<Future<MessageId>> publishAll(List<T> bodies) {
    return network.publishAll(name, ArgumentCheck.given(bodies, "bodies"), codec, values == null);
  }

  /** Like {@link PeerNetwork#flush()}, for this topic. */
  public Future<Void> flush() {
    return flush(new PublishOptions());
  }

  /** Like {@link PeerNetwork#flush(PublishOptions)}, for this topic. */
  public Future<Void> flush(PublishOptions options) {
    return flushAndCount(options).mapEmpty();
  }

  /** Like {@link PeerNetwork#flushAndCount}, for this topic. */
  public Future<Integer> flushAndCount(PublishOptions options) {
    return network.flush(name, options);
  }

  /** Like {@link PeerNetwork#subscribe}. */
  public MessageStream<T> subscribe() {
    return new MessageStream<>(network.stream(name, null, codec).whenUnreadable(this::report));
  }

  /** Like {@link PeerNetwork#replay}. */
  public MessageStream<T> replay() {
    return replay(From.beginning());
  }

  /** Like {@link PeerNetwork#replay(String, From)}. */
  public MessageStream<T> replay(From from) {
    return new MessageStream<>(network.stream(name, ArgumentCheck.given(from, "from"), codec)
        .whenUnreadable(this::report));
  }

  /** Like {@link PeerNetwork#read(String, String, Function)}. */
  public Future<Subscription> read(String reader, Function<Message<T>, Future<Void>> handler) {
    return read(reader, new ReaderOptions(), handler);
  }

  /** Like {@link PeerNetwork#read(String, String, ReaderOptions, Function)}. */
  public Future<Subscription> read(
      String reader, ReaderOptions how, Function<Message<T>, Future<Void>> handler) {
    return network.read(name, reader, codec, this::report, how, handler);
  }

  /**
   * Starts a durable reader whose handler gets many messages at once, of any authors. Its future acknowledges all of
   * them. A failed batch is retried in halves, so one bad message becomes one dead letter.
   */
  public Future<Subscription> readBatch(
      String reader, ReaderOptions how, Function<List<Message<T>>, Future<Void>> handler) {
    return network.readBatch(name, reader, codec, this::report, how, handler);
  }

  /**
   * Joins a consumer group that a hub runs for this topic. Each message goes to one instance, at least once, and in order per author and key.
   *
   * @return fails if the hubs refuse the instance. If they can't be reached, it succeeds, and the instance keeps trying
   */
  public Future<Subscription> consume(
      String group, ConsumerOptions how, Function<Message<T>, Future<Void>> handler) {
    return network.call(() -> network.consume(
        name,
        group,
        codec,
        how,
        false,
        ArgumentCheck.given(handler, "handler").compose(one -> one.get(0))));
  }

  /** Joins a consumer group at the network's hubs, and handles one message at a time. */
  public Future<Subscription> consume(String group, Function<Message<T>, Future<Void>> handler) {
    return consume(group, new ConsumerOptions(), handler);
  }

  /** Like {@link #consume(String, ConsumerOptions, Function)}, with the batches of {@link #readBatch}. */
  public Future<Subscription> consumeBatch(
      String group, ConsumerOptions how, Function<List<Message<T>>, Future<Void>> handler) {
    return network.consume(name, group, codec, how, true, handler);
  }

  /** Like {@link PeerNetwork#reader}. */
  public ReaderAdmin reader(String reader) {
    return network.reader(name, reader);
  }

  /**
   * Opens a last-value table of this topic. It is continuously updated, and the node persists it
   * for its next start.
   *
   * @param read returns a message's key, or a tombstone; null to leave the message out
   */
  public Latest<T> latest(Function<T, Key> read) {
    return latest("", read);
  }

  /** Opens a named last-value table. A topic can have several. */
  public Latest<T> latest(String table, Function<T, Key> read) {
    return table(table, byBody(read), null);
  }

  /**
   * Opens a last-value table with a custom rule for conflicts between authors.
   *
   * @param rule the greater message wins; on a tie, the later one
   */
  public Latest<T> latest(String table, Function<T, Key> read, Comparator<Message<T>> rule) {
    return table(table, byBody(read), ArgumentCheck.given(rule, "rule"));
  }

  /**
   * Opens a named last-value table whose key function sees the whole message. With {@link Message#author} in the key,
   * no node can overwrite another's value.
   *
   * @param read it must depend on nothing but the message
   */
  public Latest<T> latestByMessage(String table, Function<Message<T>, Key> read) {
    return table(table, read, null);
  }

  private Function<Message<T>, Key> byBody(Function<T, Key> read) {
    return ArgumentCheck.given(read, "key function").compose(Message::body);
  }

  private Latest<T> table(
      String table, Function<Message<T>, Key> read, @Nullable Comparator<Message<T>> rule) {
    PermissionCheck.requireToRead(network.bus(), name);
    return network.latest(name, ArgumentCheck.given(table, "table name"), codec, read, rule);
  }

  /** Like {@link PeerNetwork#validate}. */
  public Future<Subscription> validate(Function<Message<T>, Future<Judgement>> validator) {
    return network.validate(name, codec, this::report, validator);
  }

  /** Returns this topic for typed requests, with a codec for the replies. */
  public <A> Work<T, A> answeredBy(Codec<A> answer) {
    return new Work<>(network, name, codec, EnvelopeCodec.bare(replies(answer)));
  }

  /** Like {@link #answeredBy}, for replies with headers. */
  public <A> Work<T, Envelope<A>> answeredWithHeaders(Codec<A> answer) {
    return new Work<>(network, name, codec, EnvelopeCodec.withHeaders(replies(answer)));
  }

  private static <A> Codec<A> replies(Codec<A> answer) {
    return EnvelopeCodec.nonNull(ArgumentCheck.given(answer, "codec"), "reply");
  }

  /** Logs once per author: one with a newer program would otherwise flood the log. */
  private void report(PeerId author, Throwable problem) {
    boolean isNew;
    synchronized (unreadable) {
      isNew = unreadable.size() < AUTHORS_MAX && unreadable.add(author);
    }
    if (isNew) {
      LOG.warn(
          "Skipping undecodable messages of {} on topic '{}': {}",
          author,
          TopicSelector.text(name),
          LogText.printable(String.valueOf(problem)));
    }
  }
}
