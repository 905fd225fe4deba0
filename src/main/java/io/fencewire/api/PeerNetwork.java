package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.TableService;
import io.fencewire.bus.message.HistoryMessage.Forget;
import io.fencewire.bus.message.RoleAnswer.Taken;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.ServerAnswer.Answer;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.NodeStatus;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Gap;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Rtt;
import io.fencewire.peer.SyncStatus;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What an application does with the peer network: publish messages and subscribe to them, ask
 * single peers and send them streams, see who is there, connect and ban. Any verticle of the same
 * Vert.x can have one, by the node's name.
 *
 * <p>Subscriptions may be made before the node starts. Everything else fails with an {@link
 * IllegalStateException} as long as the node does not run. A wrong argument is an {@link
 * IllegalArgumentException} that says what would be right. Methods that return a future fail with
 * it, the others throw it.
 */
public final class PeerNetwork {
  static final Duration PATIENCE = Duration.ofSeconds(5);

  /** All files that have the topic are written anew. */
  private static final long FORGET_MILLIS = 60_000;

  static final Codec<Buffer> BYTES = Codec.of(Function.identity(), Function.identity());

  private final Vertx vertx;
  private final NodeBus bus;
  private final ServerDirectory servers;
  private final DialClient dialer;
  private final PublishClient publisher;
  private final Blocks blocks;
  private final RequestClient requests;
  private final StreamClient streams;
  private final AnycastClient anyNode;
  private final ReaderClient readers;

  private PeerNetwork(Vertx vertx, NodeBus bus) {
    this.vertx = vertx;
    this.bus = bus;
    this.readers = new ReaderClient(vertx, bus);
    LongSupplier nanoTime = RuntimeEnvironment.of(vertx).nanoTime();
    this.servers = new ServerDirectory(vertx, bus, nanoTime);
    this.dialer = new DialClient(vertx, servers);
    this.publisher = new PublishClient(vertx, bus, servers, nanoTime);
    this.blocks = new Blocks(bus, servers, nanoTime);
    PeerDirectory peers = new PeerDirectory(vertx, bus, servers, nanoTime);
    this.requests = new RequestClient(vertx, bus, peers, nanoTime);
    this.streams = new StreamClient(vertx, bus, peers, nanoTime, PeerStream.SPARE);
    this.anyNode = new AnycastClient(
        vertx, bus, requests, streams, new RttCache(this::peers, nanoTime), nanoTime);
  }

  /** The network of the node with this name. */
  public static PeerNetwork of(Vertx vertx, String node) {
    return new PeerNetwork(given(vertx, "Vert.x"), new NodeBus(vertx, given(node, "name")));
  }

  /**
   * Tells everybody in the network that listens to this topic. Done when the node has the message,
   * with {@code gossip.folder} after its fsync. A disk error is a {@link NotStoredException}.
   * While peers
   * can't take as much as is published, this waits, and fails after 5 s.
   *
   * @param topic 1 to 255 bytes of UTF-8
   * @param body at most 128 KiB
   * @return what the message is called everywhere
   */
  public Future<MessageId> publish(String topic, Buffer body) {
    return bus.call(() -> {
      if (topic == null || body == null) {
        throw new IllegalArgumentException("a message needs a topic and a body");
      }
      return publisher.publish(topic, body, null);
    });
  }

  /**
   * Publishes, and completes when enough other nodes have fsynced the message. Otherwise it fails
   * with a {@link NotReplicatedException}, which says how many copies exist.
   */
  public Future<MessageId> publish(String topic, Buffer body, PublishOptions options) {
    return bus.call(() -> publisher.publish(
        given(topic, "topic"),
        given(body, "body"),
        given(options, "PublishOptions").toCommand(null)));
  }

  /** Waits up to 20 s until all that this node has published has one copy. */
  public Future<Void> flush() {
    return flush(new PublishOptions());
  }

  /**
   * Waits for the copies of all that this node has published, in all its JVMs. That includes
   * earlier runs in {@code gossip.folder}.
   *
   * @return fails with a {@link NotReplicatedException} at the timeout, or if a message was evicted
   *     without a copy
   */
  public Future<Void> flush(PublishOptions options) {
    return flush(null, options);
  }

  Future<Void> flush(@Nullable String topic, PublishOptions options) {
    return bus.call(() -> {
      AwaitCopies command = given(options, "PublishOptions").toCommand(topic);
      return command == null ? Future.succeededFuture() : publisher.flush(command);
    });
  }

  /**
   * All messages of a topic that are published from now on, those of this node included. May be
   * called before the node starts.
   */
  public MessageStream<Buffer> subscribe(String topic) {
    return stream(topic, null, BYTES);
  }

  /** Like {@link #subscribe}, but begins with the oldest messages that there are. */
  public MessageStream<Buffer> replay(String topic) {
    return replay(topic, From.beginning());
  }

  /**
   * Like {@link #subscribe}, but begins with older messages: those in memory, those in {@code
   * gossip.folder}, and those that other nodes have in theirs.
   */
  public MessageStream<Buffer> replay(String topic, From from) {
    return stream(topic, given(from, "begin of a replay"), BYTES);
  }

  /**
   * Reads a topic under a name, and goes on behind the last message that was done, also after a
   * restart or a crash. A message is done when the future of the handler succeeds. One that fails
   * comes again after a pause, and holds up only what its own author has said after it. Each message
   * comes at least once. {@link Reading} can limit the attempts; see {@link #reader} for dead letters.
   *
   * <p>If several applications of the node read with one name, one gets the messages, and the next
   * one goes on when that ends. A new name begins with all there is.
   *
   * @return fails with an {@link IllegalStateException} if the node runs in no JVM of the cluster, and
   *     with the cause if the reader's offset file can't be created
   */
  public Future<Subscription> read(
      String topic, String name, Function<Message<Buffer>, Future<Void>> handler) {
    return read(topic, name, new Reading(), handler);
  }

  /** The same with options: the start of a new name, attempts, backoff and a timeout. */
  public Future<Subscription> read(
      String topic, String name, Reading how, Function<Message<Buffer>, Future<Void>> handler) {
    return read(topic, name, BYTES, (author, problem) -> {}, how, handler);
  }

  <T> Future<Subscription> read(
      String topic,
      String name,
      Codec<T> codec,
      BiConsumer<PeerId, Throwable> unreadable,
      Reading how,
      Function<Message<T>, Future<Void>> handler) {
    return readers.read(topic, name, codec, unreadable, how, handler);
  }

  <T> Latest<T> latest(
      String topic,
      String name,
      Codec<T> codec,
      Function<T, Key> read,
      @Nullable Comparator<Message<T>> rule) {
    Latest<T> table = new Latest<>(
        bus,
        vertx.getOrCreateContext(),
        topic,
        name,
        codec,
        given(read, "function"),
        rule,
        () -> TableService.all(vertx).get(bus.addresses().node()),
        RuntimeEnvironment.of(vertx).wallMillis());
    table.begin();
    return table;
  }

  /** The dead letters and the position of a named reader. */
  public ReaderAdmin reader(String topic, String name) {
    return readers.admin(topic, name);
  }

  /** The readers with a name that this node knows, whether they read now or not. */
  public Future<List<ReaderStatus>> readers() {
    return readers.list();
  }

  /**
   * The gaps that a named reader has passed, oldest first, with adjacent ones merged. The last 10,000
   * are kept.
   *
   * @return fails with an {@link IllegalArgumentException} if there is no such reader
   */
  public Future<List<Gap>> skipped(String topic, String name) {
    return readers.skipped(topic, name);
  }

  /** How the store of this JVM compares with the replicas; without one, that of another JVM. */
  public Future<SyncStatus> syncStatus() {
    return bus.call(() -> StatusListener.ask(bus).map(NodeStatus::status));
  }

  /**
   * Is called with the present {@link #syncStatus}, and when its state or its number of replicas
   * changes. May be called before the node starts.
   */
  public Subscription onSyncStatus(Consumer<SyncStatus> listener) {
    return new StatusListener(bus, vertx.getOrCreateContext(), given(listener, "listener")).start();
  }

  /**
   * Forgets a reader with a name, and its dead letters: the next one of that name is a new one.
   *
   * @return fails with an {@link IllegalStateException} while it reads, or if the node does not run
   */
  public Future<Void> deleteReader(String topic, String name) {
    return readers.delete(topic, name);
  }

  /**
   * Deletes the messages of a topic from {@code gossip.folder}, memory and tables, in all JVMs of this
   * node. Other nodes keep theirs.
   */
  public Future<Void> forget(String topic) {
    return bus.call(() -> {
      TopicMessage.check(topic);
      return Future.all(bus.members().stream()
              .map(jvm -> bus.ask(
                  new NodeBus.RemoteListener(jvm, bus.addresses().history(jvm)),
                  new Forget(topic),
                  FORGET_MILLIS,
                  Taken.class))
              .toList())
          .mapEmpty();
    });
  }

  <T> MessageStream<T> stream(String topic, @Nullable From from, Codec<T> codec) {
    TopicMessage.check(topic);
    return new MessageStream<>(vertx, bus, topic, from, codec);
  }

  /**
   * Judges the messages of a topic before they are delivered or passed on, and what is published
   * here. Messages that an author has published together live or die together. If a judgement
   * fails, they are ignored. If it takes longer than {@code gossip.validate}, they are a gap for
   * plain subscribers, and are retried for replays, readers and tables.
   *
   * @return fails with an {@link IllegalStateException} if the topic has a validator
   */
  public Future<Subscription> validate(
      String topic, Function<Message<Buffer>, Future<Judgement>> validator) {
    return validate(topic, BYTES, (author, problem) -> {}, validator);
  }

  <T> Future<Subscription> validate(
      String topic,
      Codec<T> codec,
      BiConsumer<PeerId, Throwable> unreadable,
      Function<Message<T>, Future<Judgement>> validator) {
    return bus.call(() -> new ValidatorRegistration<>(
            bus, topic, codec, unreadable, given(validator, "validator"))
        .begin());
  }

  /** A topic on which applications say more than bytes, such as {@code Codec.json(Price.class)}. */
  public <T> Topic<T> topic(String name, Codec<T> codec) {
    TopicMessage.check(name);
    return new Topic<>(this, name, given(codec, "codec"));
  }

  /** Asks one peer, and waits 5 s for the answer. */
  public Future<Buffer> request(PeerId peer, String topic, Buffer body) {
    return request(peer, topic, body, PATIENCE);
  }

  /**
   * Asks one peer. The answer of its handler is the receipt; without one this fails with a {@link
   * PeerException}, at once when the connection ends. It says whether the peer may have processed
   * the request. One that it surely has not seen is tried again by itself.
   *
   * @param topic 1 to 255 bytes of UTF-8
   * @param body at most 128 KiB; so long the answer may be, too
   * @param patience how long the answer is waited for, at most an hour
   */
  public Future<Buffer> request(PeerId peer, String topic, Buffer body, Duration patience) {
    return bus.call(() ->
        requests.ask(given(peer, "peer"), topic, given(body, "body"), given(patience, "patience")));
  }

  /** Asks any node that handles the topic, and waits 5 s for the answer. */
  public Future<Buffer> request(String topic, Buffer body) {
    return request(topic, body, new Asking());
  }

  /**
   * Asks any node that handles the topic, this one included, and spreads requests over them. One
   * that a node has surely not processed goes to the next by itself. Fails with a {@link
   * PeerException} as a request to one peer does; if nobody handles the topic, or all who do are
   * busy, within 2 s.
   *
   * @param body at most 128 KiB; so long the answer may be, too
   */
  public Future<Buffer> request(String topic, Buffer body, Asking how) {
    return bus.call(() -> anyNode.ask(topic, given(body, "body"), given(how, "way to ask")));
  }

  /**
   * Answers what peers ask on a topic. If the handler fails, the peer is told so, and its message.
   *
   * <p>The handler drains when it is cancelled, its verticle is undeployed or the node stops: it takes
   * no new request, and the running ones get {@code work.drain} to finish. {@code cancel()} waits for
   * that, unless one of them calls it.
   *
   * @return fails with an {@link IllegalStateException} if the topic has a handler in this JVM
   */
  public Future<Subscription> handle(String topic, Function<PeerRequest, Future<Buffer>> handler) {
    return handle(topic, Integer.MAX_VALUE, handler);
  }

  /**
   * The same for a handler that works on so many requests at once. As many more wait for it; then
   * callers that may ask any node ask the next one.
   */
  public Future<Subscription> handle(
      String topic, int atOnce, Function<PeerRequest, Future<Buffer>> handler) {
    return bus.call(() -> requests.handle(topic, atOnce, given(handler, "handler")));
  }

  /**
   * Opens a stream to one peer: bytes in both directions, as many as there are. Where the node has
   * several JVMs, this works in the one that is connected to the peer.
   *
   * @return done when the peer's application has taken it; fails with a {@link PeerException}
   */
  public Future<PeerStream> openStream(PeerId peer, String topic) {
    return bus.call(() -> streams.open(given(peer, "peer"), topic));
  }

  /** Opens a stream to any other node that takes them on this topic. */
  public Future<PeerStream> openStream(String topic) {
    return bus.call(() -> anyNode.open(topic));
  }

  /**
   * Takes the streams that peers open on a topic. What comes before a stream has a handler waits
   * for that. If the taker throws, the stream is reset.
   *
   * @return fails with an {@link IllegalStateException} if somebody in this JVM takes them already
   */
  public Future<Subscription> onStream(String topic, Handler<PeerStream> taker) {
    return bus.call(() -> streams.take(topic, given(taker, "taker")));
  }

  /** Is told of every connection that becomes LIVE or ends. */
  public Subscription onEvent(Consumer<PeerEvent> listener) {
    var consumer = bus.onEvent(given(listener, "listener"));
    return () -> bus.stop(consumer);
  }

  /**
   * All connections of all servers of the node that are LIVE or being prepared. Those of a JVM that
   * hangs are shown as they were last, until the others have taken its peers over.
   */
  public Future<List<PeerStatus>> peers() {
    return bus.call(() -> servers.with(client -> servers
        .inspectPromptly()
        .compose(shown -> servers.rtts(shown).map(measured -> peers(shown, measured)))));
  }

  /**
   * Dials an address or a host name, from the server with the fewest connections, unless one has a
   * connection to it already.
   *
   * @param address {@code ip:port}, {@code [ipv6]:port} or {@code name:port}
   * @return the connection once it is LIVE, also if it was there already. It names the peer, and
   *     has the token by which it can be closed. Fails with a {@link DialException} if there is
   *     none
   */
  public Future<PeerConnection> connect(String address) {
    return bus.call(() -> dialer.connect(given(address, "address")));
  }

  /** Closes one connection; its peer is told that it was asked for. */
  public Future<Outcome> disconnect(ConnectionToken token) {
    return bus.call(() -> servers.with(
        given(token, "token").serverId(),
        client -> client.close(token, CloseReason.REQUESTED).map(Answer::outcome)));
  }

  /**
   * Refuses an identity for a while, and closes what it holds now.
   *
   * @param time at least a millisecond, at most 365 days
   * @return WRITTEN if every server of the node refuses it, else the outcome at one that does not
   */
  public Future<Outcome> ban(PeerId peer, Duration time) {
    return bus.call(() -> {
      if (peer == null || time == null) {
        throw new IllegalArgumentException("a ban needs a peer and a time");
      }
      if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(365)) > 0) {
        throw new IllegalArgumentException("a ban lasts 1ms to 365 days, not " + time);
      }
      return servers.with(client -> servers
          .inspect()
          .compose(shown -> Future.all(shown.stream()
              .map(one -> client.ban(one.serverId(), peer, time.toNanos()))
              .toList()))
          .map(all -> all.<Answer>list().stream()
              .map(Answer::outcome)
              .filter(outcome -> outcome != Outcome.WRITTEN)
              .findFirst()
              .orElse(Outcome.WRITTEN)));
    });
  }

  /** What an application that has the chain adds to a node of an Aleo network. */
  public Blocks blocks() {
    return blocks;
  }

  /** Something that was asked for and can be given back. */
  @FunctionalInterface
  public interface Subscription {
    /** Asks for no more. */
    Future<Void> cancel();
  }

  private static List<PeerStatus> peers(List<Snapshot> shown, Map<ConnectionToken, Rtt> measured) {
    return shown.stream()
        .flatMap(one -> one.holdings().stream())
        .map(holding -> new PeerStatus(
            holding.connection(),
            holding.state(),
            measured.get(holding.connection().token()),
            holding.height()))
        .toList();
  }

  /** What goes wrong is the failure of the future. */
  <T> Future<T> call(Supplier<Future<T>> call) {
    return bus.call(call);
  }

  /** An argument, or what a handler has returned; null is neither. */
  static <T> T given(@Nullable T value, String what) {
    if (value == null) {
      throw new IllegalArgumentException("null is no " + what);
    }
    return value;
  }
}
