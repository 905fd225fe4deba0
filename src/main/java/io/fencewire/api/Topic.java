package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.peer.Gap;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A topic whose messages are more than bytes. Anybody can publish anything on it: what the codec
 * can't read is rejected if there is a validator, and for a subscriber it is a gap, {@link
 * Gap.Reason#UNREADABLE}. Where nobody is told of gaps, the log says so, once for each author. A
 * named reader also keeps it as a {@link DeadLetter}.
 */
public final class Topic<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Topic.class);

  /** Identities cost nothing: the log names no more authors than these. */
  static final int AUTHORS_MAX = 100;

  /** The longest reason in the log, in characters; a stranger may have written it. */
  private static final int REASON_MAX = 300;

  private final PeerNetwork network;
  private final String name;
  private final Codec<T> codec;
  private final Set<PeerId> unreadable = new HashSet<>();

  Topic(PeerNetwork network, String name, Codec<T> codec) {
    this.network = network;
    this.name = name;
    // Anybody can send the JSON null: no handler must expect one.
    this.codec = Codec.of(
        body -> codec.encode(PeerNetwork.given(body, "message")),
        bytes -> PeerNetwork.given(codec.decode(bytes), "message"));
  }

  /** Like {@link PeerNetwork#publish(String, Buffer)}. */
  public Future<MessageId> publish(T body) {
    return network.call(() -> network.publish(name, encode(body)));
  }

  /** Like {@link PeerNetwork#publish(String, Buffer, PublishOptions)}. */
  public Future<MessageId> publish(T body, PublishOptions options) {
    return network.call(() -> network.publish(name, encode(body), options));
  }

  private Buffer encode(T body) {
    return PeerNetwork.given(codec.encode(body), "body");
  }

  /** Like {@link PeerNetwork#flush()}, for this topic. */
  public Future<Void> flush() {
    return flush(new PublishOptions());
  }

  /** Like {@link PeerNetwork#flush(PublishOptions)}, for this topic. */
  public Future<Void> flush(PublishOptions options) {
    return network.flush(name, options);
  }

  /** Like {@link PeerNetwork#subscribe}. */
  public MessageStream<T> subscribe() {
    return network.stream(name, null, codec).whenUnreadable(this::report);
  }

  /** Like {@link PeerNetwork#replay}. */
  public MessageStream<T> replay() {
    return replay(From.beginning());
  }

  /** Like {@link PeerNetwork#replay(String, From)}. */
  public MessageStream<T> replay(From from) {
    return network.stream(name, PeerNetwork.given(from, "begin of a replay"), codec)
        .whenUnreadable(this::report);
  }

  /** Like {@link PeerNetwork#read(String, String, Function)}. */
  public Future<Subscription> read(String reader, Function<Message<T>, Future<Void>> handler) {
    return read(reader, new Reading(), handler);
  }

  /** Like {@link PeerNetwork#read(String, String, Reading, Function)}. */
  public Future<Subscription> read(
      String reader, Reading how, Function<Message<T>, Future<Void>> handler) {
    return network.read(name, reader, codec, this::report, how, handler);
  }

  /** Like {@link PeerNetwork#reader}. */
  public ReaderAdmin reader(String reader) {
    return network.reader(name, reader);
  }

  /**
   * A table of the latest message of each key, which is kept up to date, and kept by the node for its
   * next start.
   *
   * @param read says which key a message is about, and whether it removes that; null if it is none of
   *     the table
   */
  public Latest<T> latest(Function<T, Key> read) {
    return latest("", read);
  }

  /** One of several tables of this topic; each has a name. */
  public Latest<T> latest(String table, Function<T, Key> read) {
    return network.latest(name, PeerNetwork.given(table, "name"), codec, read, null);
  }

  /**
   * A table with a rule of its own, where several authors have said something of one key.
   *
   * @param rule the greater of their messages counts; where they are equal, the later one
   */
  public Latest<T> latest(String table, Function<T, Key> read, Comparator<Message<T>> rule) {
    return network.latest(
        name, PeerNetwork.given(table, "name"), codec, read, PeerNetwork.given(rule, "rule"));
  }

  /** Like {@link PeerNetwork#validate}. */
  public Future<Subscription> validate(Function<Message<T>, Future<Judgement>> validator) {
    return network.validate(name, codec, this::report, validator);
  }

  /** The same topic for requests that any node may answer, with what it answers. */
  public <A> Work<T, A> answeredBy(Codec<A> answer) {
    PeerNetwork.given(answer, "codec");
    return new Work<>(
        network,
        name,
        codec,
        Codec.of(
            body -> answer.encode(PeerNetwork.given(body, "answer")),
            bytes -> PeerNetwork.given(answer.decode(bytes), "answer")));
  }

  /** An author whose program is newer than ours goes on like that. */
  private void report(PeerId author, Throwable problem) {
    boolean isNew;
    synchronized (unreadable) {
      isNew = unreadable.size() < AUTHORS_MAX && unreadable.add(author);
    }
    if (isNew) {
      String reason = String.valueOf(problem).replaceAll("\\p{Cntrl}+", " ");
      LOG.warn(
          "what {} publishes on '{}' can't be read here, and is left out: {}",
          author,
          name,
          reason.length() > REASON_MAX ? reason.substring(0, REASON_MAX) + "…" : reason);
    }
  }
}
