package io.fencewire.api;

import static io.fencewire.api.client.ArgumentCheck.given;
import static io.fencewire.api.client.EnvelopeCodec.BYTES;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.HandlerLimiter;
import io.fencewire.api.client.MessageTracer;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.api.group.GroupExchange;
import io.fencewire.api.group.GroupInstance;
import io.fencewire.api.group.InstanceSettings;
import io.fencewire.api.reader.ReaderClient;
import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.api.subscription.SubscriptionFactory;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.HistoryMessage.Forget;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleAnswer.Taken;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.RoleQuestion;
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
import io.fencewire.peer.Role;
import io.fencewire.peer.Rtt;
import io.fencewire.peer.SyncStatus;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.tracing.SpanKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messaging API of a node: publish/subscribe, replay, durable readers, request/reply, streams
 * and peer management. Any verticle of the same Vert.x can get one by the node's name.
 *
 * <p>Subscriptions, replays, tables, validators and listeners may be set up before the node starts, so
 * that they miss nothing. Everything else fails with an
 * {@link IllegalStateException} while the node is not running. An invalid argument is an
 * {@link IllegalArgumentException} that names the valid values. Methods that return a future fail
 * it; the others throw.
 *
 * <p>Begin with {@link #topic(String, Codec)}. A {@link Topic} has all operations on messages and requests, with your types. The methods here that take a
 * topic's name do the same with bytes. {@link FencewireFailure} says whether a failed call may be repeated.
 *
 * <p>A subscription gets live messages, and a durable reader gets each message at least once. A request gets a reply:
 *
 * <pre>{@code
 * PeerNetwork network = PeerNetwork.of(vertx, "shop");
 * Topic<JsonObject> orders = network.topic("orders", Codec.json());
 * orders.subscribe().handler(order -> log("new order: " + order.body()));
 * orders.read("billing", order -> book(order));
 * orders.publish(JsonObject.of("article", "tea")).onFailure(problem -> log("failed: " + problem));
 * network.topic("stock", Codec.json()).answeredBy(Codec.json())
 *     .request(JsonObject.of("article", "tea"))
 *     .onSuccess(reply -> log("in stock: " + reply));
 * }</pre>
 */
public final class PeerNetwork {
  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /** Deleting a topic rewrites every file that has it. */
  private static final long PURGE_MILLIS = 60_000;

  private final Vertx vertx;
  private final NodeBus bus;
  private final SubscriptionFactory subscriptions;
  private final ServerDirectory servers;
  private final DialClient dialer;
  private final PublishClient publisher;
  private final Blocks blocks;
  private final RequestClient requests;
  private final DeviceListClient devices;
  private final MemberRequestClient members;
  private final StreamClient streams;
  private final AnycastClient anyNode;
  private final ReaderClient readers;

  private PeerNetwork(Vertx vertx, NodeBus bus, boolean prefersLocal) {
    this.vertx = vertx;
    this.bus = bus;
    this.subscriptions = new SubscriptionFactory(vertx, bus);
    this.readers = new ReaderClient(vertx, bus);
    LongSupplier nanoTime = RuntimeEnvironment.of(vertx).nanoTime();
    Context owner = bus.loops().clientContext(bus.addresses().node());
    this.servers = new ServerDirectory(owner, bus, nanoTime);
    this.dialer = new DialClient(vertx, servers);
    this.publisher = new PublishClient(owner, bus, servers, nanoTime, prefersLocal);
    this.blocks = new Blocks(bus, servers, nanoTime);
    PeerDirectory peers = new PeerDirectory(vertx, bus, servers, nanoTime);
    this.requests = new RequestClient(
        vertx, bus, peers, new DeadlineGuard(servers, RuntimeEnvironment.of(vertx)), nanoTime);
    this.devices = new DeviceListClient(vertx, bus, servers);
    this.members = new MemberRequestClient(devices, requests);
    AtomicLong spare =
        vertx instanceof RuntimeEnvironment.Provider own ? own.streamBudget() : PeerStream.SPARE;
    this.streams = new StreamClient(vertx, bus, peers, nanoTime, spare);
    this.anyNode = new AnycastClient(
        vertx,
        owner,
        bus,
        owner.deploymentID() == null ? requests : detachedRequests(owner, bus, nanoTime),
        streams,
        new RttCache(this::peers, nanoTime),
        nanoTime);
  }

  private static RequestClient detachedRequests(Context owner, NodeBus bus, LongSupplier nanoTime) {
    Vertx vertx = owner.owner();
    ServerDirectory servers = new ServerDirectory(VertxInternals.detached(owner), bus, nanoTime);
    return new RequestClient(
        vertx,
        bus,
        new PeerDirectory(vertx, bus, servers, nanoTime),
        new DeadlineGuard(servers, RuntimeEnvironment.of(vertx)),
        nanoTime);
  }

  /**
   * Returns the API of the node with this name. If a verticle calls this, the object must not be
   * used after that verticle is undeployed.
   */
  public static PeerNetwork of(Vertx vertx, String node) {
    return new PeerNetwork(given(vertx, "vertx"), new NodeBus(vertx, given(node, "node")), true);
  }

  /** The same node for JSON commands. One caller's commands may arrive in any JVM, so they publish through a topic's writer. */
  PeerNetwork forJson() {
    return bus.isClustered() ? new PeerNetwork(vertx, bus, false) : this;
  }

  /**
   * Publishes a message to all subscribers of a topic. Completes when this node has the message;
   * with {@code storage.directory}, after its fsync. A disk error is a {@link NotStoredException}.
   * A full retention rule that refuses new messages is a {@link RetentionFullException}.
   *
   * <p>No other node need have the message yet. It is lost if this process exits without a storage directory,
   * or if this disk is lost, before a peer has it. {@link #publish(String, Buffer, PublishOptions)}
   * and {@link #flush()} wait for replicas.
   *
   * <p>Backpressure: while peers can't keep up, the future waits for 5 s. Then it fails only
   * if there is no space without evicting an own message that no peer has.
   *
   * @param topic 1 to 255 bytes of UTF-8
   * @param body at most 128 KiB
   * @return the message's id, which is the same at every node
   */
  public Future<MessageId> publish(String topic, Buffer body) {
    return bus.call(() -> {
      if (topic == null || body == null) {
        throw new IllegalArgumentException("topic and body must not be null");
      }
      return publish(topic, BYTES.encode(body), false, null).map(PublishResult::id);
    });
  }

  /**
   * Publishes, and completes when enough other nodes have fsynced the message. Otherwise it fails
   * with a {@link NotReplicatedException}, which says how many copies exist.
   */
  public Future<MessageId> publish(String topic, Buffer body, PublishOptions options) {
    return publishAndCount(topic, body, options).map(PublishResult::id);
  }

  /**
   * Publishes, waits for copies, and returns how many exist. With {@link PublishOptions#setMinCopies}, they may be
   * fewer than were asked for.
   */
  public Future<PublishResult> publishAndCount(String topic, Buffer body, PublishOptions options) {
    return bus.call(() -> publish(
        given(topic, "topic"),
        BYTES.encode(given(body, "body")),
        false,
        given(options, "options")));
  }

  /** Publishes an encoded body. The id of a transaction or a solution is its hash, so it has no envelope. */
  Future<PublishResult> publish(
      String topic, Buffer body, boolean hasHeaders, @Nullable PublishOptions options) {
    return publishEncoded(
        topic, body, hasHeaders, options == null ? null : options.toCommand(null), null);
  }

  /** {@code onFile} is null unless the body refers to a file. It gets the id before the copies are awaited. */
  Future<PublishResult> publishEncoded(
      String topic,
      Buffer body,
      boolean hasHeaders,
      @Nullable AwaitCopies copies,
      @Nullable Consumer<MessageId> onFile) {
    return traced(
        topic, body, hasHeaders, traced -> publisher.publish(topic, traced, copies, onFile));
  }

  <T> List<Future<MessageId>> publishAll(
      String topic, List<T> bodies, Codec<T> codec, boolean hasHeaders) {
    PublishClient.Sequence sequence = publisher.newSequence(topic);
    List<Future<MessageId>> results = new ArrayList<>(bodies.size());
    for (T body : bodies) {
      boolean hasEnded = sequence.size() < results.size();
      results.add(bus.call(() -> hasEnded
          ? Future.failedFuture(PublishClient.skipped(topic))
          : traced(topic, codec.encode(body), hasHeaders, sequence::add).map(PublishResult::id)));
    }
    sequence.submit();
    return results;
  }

  private static Future<PublishResult> traced(
      String topic, Buffer body, boolean hasHeaders, Function<Buffer, Future<PublishResult>> send) {
    boolean isItem = TopicMessage.isItem(topic);
    if (isItem && EnvelopeCodec.head(body).size() > 0) {
      throw new IllegalArgumentException(
          "messages on '" + topic + "' can have no headers, key or time to live");
    }
    return MessageTracer.send(SpanKind.MESSAGING, topic, body, hasHeaders && !isItem, send);
  }

  /** Waits up to 20 s until all that this node has published has its copies: one, or those of the key {@code publish.copies}. */
  public Future<Void> flush() {
    return flush(new PublishOptions());
  }

  /**
   * Waits for the copies of all that this node has published, in all its JVMs. That includes
   * the stored messages from before a restart, and the content of files.
   *
   * @return fails with a {@link NotReplicatedException} at the timeout, or if a message was evicted
   *     without a copy
   */
  public Future<Void> flush(PublishOptions options) {
    return flushAndCount(options).mapEmpty();
  }

  /**
   * Like {@link #flush(PublishOptions)}, but returns the lowest number of copies that any message has. See {@link
   * PublishOptions#setMinCopies}.
   */
  public Future<Integer> flushAndCount(PublishOptions options) {
    return flush(null, options);
  }

  Future<Integer> flush(@Nullable String topic, PublishOptions options) {
    return bus.call(() -> {
      AwaitCopies command = given(options, "options").toCommand(topic);
      return command == null ? Future.succeededFuture(0) : publisher.flush(command);
    });
  }

  /**
   * Subscribes to the messages that are published on a topic from now on, including this node's.
   * May be called before the node starts.
   */
  public MessageStream<Buffer> subscribe(String topic) {
    return new MessageStream<>(stream(topic, null, BYTES));
  }

  /** Like {@link #subscribe}, but starts at the oldest retained message. */
  public MessageStream<Buffer> replay(String topic) {
    return replay(topic, From.beginning());
  }

  /**
   * Like {@link #subscribe}, but starts with history: from memory, from {@code storage.directory}, and
   * from the disks of other nodes.
   */
  public MessageStream<Buffer> replay(String topic, From from) {
    return new MessageStream<>(stream(topic, given(from, "from"), BYTES));
  }

  /**
   * Starts a durable reader, with at-least-once delivery. The node stores its
   * offsets, so it resumes after a restart or a crash. A message is acknowledged when the handler's
   * future succeeds. A failed message is redelivered after a backoff, and blocks only its own
   * author's later messages. {@link ReaderOptions} can limit the attempts; see {@link #reader} for dead
   * letters.
   *
   * <p>If several applications of the node use one name, one is active and the others are standbys.
   * A new name starts at the oldest retained message.
   *
   * @return fails with an {@link IllegalStateException} if the node runs in no JVM of the cluster,
   *     and with the cause if the offset file can't be created
   */
  public Future<Subscription> read(
      String topic, String name, Function<Message<Buffer>, Future<Void>> handler) {
    return read(topic, name, new ReaderOptions(), handler);
  }

  /** Starts a durable reader with options: start position, attempts, backoff and timeout. */
  public Future<Subscription> read(
      String topic,
      String name,
      ReaderOptions how,
      Function<Message<Buffer>, Future<Void>> handler) {
    return read(topic, name, BYTES, (author, problem) -> {}, how, handler);
  }

  <T> Future<Subscription> read(
      String topic,
      String name,
      Codec<T> codec,
      BiConsumer<PeerId, Throwable> unreadable,
      ReaderOptions how,
      Function<Message<T>, Future<Void>> handler) {
    return register(
        topic,
        () -> readers.read(
            topic,
            name,
            codec,
            unreadable,
            given(how, "reader options").toSettings(),
            how.dispatchPolicy(false),
            given(handler, "handler").compose(one -> one.get(0))));
  }

  <T> Future<Subscription> readBatch(
      String topic,
      String name,
      Codec<T> codec,
      BiConsumer<PeerId, Throwable> unreadable,
      ReaderOptions how,
      Function<List<Message<T>>, Future<Void>> handler) {
    return register(
        topic,
        () -> readers.read(
            topic,
            name,
            codec,
            unreadable,
            given(how, "reader options").toSettings(),
            how.dispatchPolicy(true),
            given(handler, "handler")));
  }

  <T> Latest<T> latest(
      String topic,
      String name,
      Codec<T> codec,
      Function<Message<T>, Key> read,
      @Nullable Comparator<Message<T>> rule) {
    return new Latest<>(vertx, bus, topic, name, codec, given(read, "key function"), rule);
  }

  /** Administers the dead letters and the offsets of a durable reader. */
  public ReaderAdmin reader(String topic, String name) {
    return new ReaderAdmin(bus, topic, readers.admin(topic, name));
  }

  /** Lists this node's durable readers, running or not. */
  public Future<List<ReaderStatus>> readers() {
    return readers.list();
  }

  /** The consumer groups of which this node is the hub. {@link #reader} manages their dead letters and offsets. */
  public Future<List<GroupStatus>> groups() {
    return bus.call(() -> readers
        .known()
        .compose(known -> GroupExchange.list(bus)
            .map(all -> all.stream()
                .map(one -> new GroupStatus((JsonObject) one, known))
                .toList())));
  }

  /**
   * Drains this hub, so that it can be stopped or replaced without loss. The hub refuses publishes, and acknowledges no
   * messages or files. It still forwards, serves reads and delivers its groups. This completes when another hub that is not
   * draining has its messages and files, and each consumer group's offsets and dead letters are at such a hub. The offsets
   * of other durable readers are not covered.
   *
   * @return fails with an {@link IllegalStateException} if this node is no hub, if the drain is cancelled, or at the timeout.
   *     After a timeout the error names what is missing, and the hub stays draining until {@link #cancelHubDrain} or a restart
   */
  public Future<HubDrainStatus> drainHub(Duration timeout) {
    return bus.call(() -> hubDrain().drain(ArgumentCheck.millis(timeout, "timeout")));
  }

  /** Begins like {@link #drainHub}, but does not wait for other hubs. Poll {@link #hubDrainStatus} afterwards. */
  public Future<HubDrainStatus> startHubDrain() {
    return bus.call(() -> hubDrain().start());
  }

  /** How far the drain of this hub is. Fails if this node is no hub. */
  public Future<HubDrainStatus> hubDrainStatus() {
    return bus.call(() -> hubDrain().status());
  }

  /** Ends the drain of this hub, if it has one. The hub accepts and acknowledges data again. */
  public Future<Void> cancelHubDrain() {
    return bus.call(() -> hubDrain().cancel());
  }

  private HubDrainClient hubDrain() {
    return new HubDrainClient(vertx, bus, servers);
  }

  <T> Future<Subscription> consume(
      String topic,
      String group,
      Codec<T> codec,
      ConsumerOptions how,
      boolean isBatched,
      Function<List<Message<T>>, Future<Void>> handler) {
    return register(topic, () -> {
      GroupMessage.Join join = given(how, "consumer options").toJoin(group, topic, isBatched);
      Function<List<Message<T>>, Future<Void>> checked = given(handler, "handler");
      Function<InstanceSettings, Future<Subscription>> start = complete -> new GroupInstance<>(
              new NetworkAdapter(this), join, codec, isBatched, checked, complete)
          .start();
      InstanceSettings settings = how.toSettings();
      return settings.hubs().isEmpty()
          ? bus.toCaller(servers.ask(
                  Role.GOSSIP, new RoleQuestion.AskHubRole(), RoleAnswer.HubRoleAnswer.class))
              // The caller's verticle may be undeployed by now.
              .compose(
                  hubs -> register(topic, () -> start.apply(settings.withHubRole(hubs.role()))))
          : start.apply(settings);
    });
  }

  /**
   * The gaps that a durable reader has skipped, oldest first, with adjacent ones merged. The last
   * 10,000 are retained.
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
    return UndeployHook.listenUnlessUndeployed(
        bus,
        () -> new StatusListener(bus, vertx.getOrCreateContext(), given(listener, "listener"))
            .start());
  }

  /**
   * Deletes a durable reader's offsets and dead letters. Its name can be used for a new one.
   *
   * @return fails with an {@link IllegalStateException} if the reader is running, or the node is
   *     not
   */
  public Future<Void> deleteReader(String topic, String name) {
    return readers.delete(topic, name);
  }

  /**
   * Purges a topic: deletes its messages and files from {@code storage.directory}, memory, tables and dead letters, in all running JVMs
   * of this node. Other nodes keep theirs.
   */
  public Future<Void> purge(String topic) {
    return bus.call(() -> {
      TopicMessage.check(topic);
      if (TopicSelector.isPattern(topic)) {
        throw new IllegalArgumentException(
            "can't purge pattern '" + TopicSelector.text(topic) + "'; purge each of its topics");
      }
      return bus.askStores(new Forget(topic), PURGE_MILLIS, Taken.class)
          .compose(stores -> stores.isEmpty()
              // Releases fail with this type.
              ? Future.failedFuture(new ReplyException(
                  ReplyFailure.NO_HANDLERS,
                  "can't purge '" + topic + "': node '" + bus.addresses().node()
                      + "' does not run"))
              : Future.succeededFuture());
    });
  }

  <T> MessageSubscription<T> stream(String topic, @Nullable From from, Codec<T> codec) {
    return subscriptions.open(topic, from == null ? null : from.start(), codec);
  }

  SubscriptionFactory subscriptions() {
    return subscriptions;
  }

  /**
   * Registers a topic's validator. It checks messages before they are delivered or forwarded,
   * including this node's own. A verdict concerns one message. If the validator fails, or takes
   * longer than {@code gossip.validationTimeout}, it is retried for a while. Then the message is a
   * gap or a dead letter.
   *
   * @return fails with an {@link IllegalStateException} if the topic already has a validator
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
    return register(
        topic,
        () -> publisher.pauseDuring(new ValidatorRegistration<>(
                bus, topic, codec, unreadable, given(validator, "validator"))
            .begin()));
  }

  /** Returns a typed topic, with a codec such as {@code Codec.json(Price.class)}. */
  public <T> Topic<T> topic(String name, Codec<T> codec) {
    TopicMessage.check(name);
    return new Topic<>(this, name, EnvelopeCodec.nonNull(given(codec, "codec"), "message"));
  }

  /** A topic of bytes, for {@link Topic#withHeaders} or a table. */
  public Topic<Buffer> topic(String name) {
    return topic(name, EnvelopeCodec.RAW);
  }

  /** Returns a topic of files: verified, resumable, and fetched once for each site. */
  public FileTopic files(String topic) {
    return new FileTopic(this, topic);
  }

  /** The files of all topics that this JVM of the node knows, the newest first. */
  public Future<List<FileStatus>> files() {
    return FileTopic.list(this, null);
  }

  /** Returns all topics that match a pattern, to subscribe to, replay or read them with one codec. */
  public <T> Topics<T> topics(TopicPattern pattern, Codec<T> codec) {
    return new Topics<>(this, pattern, topic(given(pattern, "topic pattern").name(), codec));
  }

  /** Returns all topics that match a pattern, with their bodies as bytes. */
  public Topics<Buffer> topics(TopicPattern pattern) {
    return topics(pattern, EnvelopeCodec.RAW);
  }

  /** Sends a request to one peer, with a timeout of 5 s. */
  public Future<Buffer> request(PeerId peer, String topic, Buffer body) {
    return request(peer, topic, body, REQUEST_TIMEOUT);
  }

  /**
   * Sends a request to one peer, and completes with its handler's reply. Otherwise it fails with a
   * {@link PeerException}, immediately if the connection closes. The exception says whether the
   * peer may have processed the request. A request that was never sent is retried automatically.
   *
   * @param topic 1 to 255 bytes of UTF-8
   * @param body at most 128 KiB, like the reply
   * @param timeout the timeout, at most an hour
   */
  public Future<Buffer> request(PeerId peer, String topic, Buffer body, Duration timeout) {
    return bus.call(() ->
        requestEncoded(peer, topic, BYTES.encode(given(body, "body")), timeout).map(BYTES::decode));
  }

  /**
   * Like {@link #request(PeerId, String, Buffer)}, with headers in both directions.
   */
  public Future<Envelope<Buffer>> requestWithHeaders(
      PeerId peer, String topic, Envelope<Buffer> request) {
    return requestWithHeaders(peer, topic, request, REQUEST_TIMEOUT);
  }

  /** Sends a request with headers to one peer, and waits for the reply until the timeout. */
  public Future<Envelope<Buffer>> requestWithHeaders(
      PeerId peer, String topic, Envelope<Buffer> request, Duration timeout) {
    return bus.call(
        () -> requestEncoded(peer, topic, EnvelopeCodec.ENVELOPES.encode(request), timeout)
            .map(EnvelopeCodec.ENVELOPES::decode));
  }

  /** Like {@link #request(String, Buffer)}, with headers in both directions. */
  public Future<Envelope<Buffer>> requestWithHeaders(String topic, Envelope<Buffer> request) {
    return requestWithHeaders(topic, request, new PeerRequestOptions());
  }

  /** Like {@link #request(String, Buffer, PeerRequestOptions)}, with headers in both directions. */
  public Future<Envelope<Buffer>> requestWithHeaders(
      String topic, Envelope<Buffer> request, PeerRequestOptions how) {
    return bus.call(() -> requestEncoded(topic, EnvelopeCodec.ENVELOPES.encode(request), how)
        .map(EnvelopeCodec.ENVELOPES::decode));
  }

  Future<Buffer> requestEncoded(PeerId peer, String topic, Buffer body, Duration timeout) {
    return RequestClient.traced(
        topic,
        body,
        traced -> requests.ask(given(peer, "peer"), topic, traced, given(timeout, "timeout")));
  }

  /** Like {@link #request(PeerId, String, Buffer, Duration)}, with options such as a deadline. */
  public Future<Buffer> requestPeer(
      PeerId peer, String topic, Buffer body, DirectRequestOptions how) {
    return bus.call(() ->
        requestEncoded(peer, topic, BYTES.encode(given(body, "body")), how).map(BYTES::decode));
  }

  Future<Buffer> requestEncoded(PeerId peer, String topic, Buffer body, DirectRequestOptions how) {
    Duration timeout = given(how, "request options").timeout();
    RequestClient.check(topic, timeout);
    return requestEncoded(
        peer, topic, RequestClient.marked(body, how.hasDeadline(false), timeout), timeout);
  }

  /** Sends a request to the node of a member, with a deadline of 5 s. */
  public Future<Buffer> requestMember(String member, String topic, Buffer body) {
    return requestMember(member, topic, body, new DirectRequestOptions());
  }

  /**
   * Sends a request to the node of a member of a private network. A hub says which node that is. Unless the options turn it
   * off, the timeout is a deadline, after which no handler starts.
   *
   * @return fails with a {@link PeerException}. It does so immediately if neither this node nor a hub has a route to the
   *     member, and if several nodes of that name answer
   */
  public Future<Buffer> requestMember(
      String member, String topic, Buffer body, DirectRequestOptions how) {
    return bus.call(
        () -> requestMemberEncoded(member, topic, BYTES.encode(given(body, "body")), how)
            .map(BYTES::decode));
  }

  Future<Buffer> requestMemberEncoded(
      String member, String topic, Buffer body, DirectRequestOptions how) {
    Duration timeout = given(how, "request options").timeout();
    RequestClient.check(topic, timeout);
    return RequestClient.traced(
        topic,
        RequestClient.marked(body, how.hasDeadline(true), timeout),
        traced -> members.ask(given(member, "member"), topic, traced, timeout));
  }

  Future<Buffer> requestEncoded(String topic, Buffer body, PeerRequestOptions how) {
    return RequestClient.traced(
        topic, body, traced -> anyNode.ask(topic, traced, given(how, "request options")));
  }

  /** Sends a request to any node that handles the topic, with a timeout of 5 s. */
  public Future<Buffer> request(String topic, Buffer body) {
    return request(topic, body, new PeerRequestOptions());
  }

  /**
   * Sends a load-balanced request to any node that handles the topic, including this one. If a node
   * has certainly not processed it, it is retried on the next. Fails with a {@link PeerException},
   * like a request to one peer. If no node handles the topic, it fails after a lookup of 3.2 s or
   * more. If all are busy, it can fail after 2 s; see {@link PeerRequestOptions#setTimeout} for a
   * longer wait.
   *
   * @param body at most 128 KiB, like the reply
   */
  public Future<Buffer> request(String topic, Buffer body, PeerRequestOptions how) {
    return bus.call(
        () -> requestEncoded(topic, BYTES.encode(given(body, "body")), how).map(BYTES::decode));
  }

  /**
   * Registers the request handler of a topic. If it fails, the caller gets its error message.
   *
   * <p>The handler drains when it is cancelled, its verticle is undeployed or the node stops: it
   * takes no new request, and the running ones get {@code work.drain} to finish. {@code cancel()}
   * waits for that, unless one of them calls it.
   *
   * @return fails with an {@link IllegalStateException} if the topic has a handler in this JVM
   */
  public Future<Subscription> handle(String topic, Function<PeerRequest, Future<Buffer>> handler) {
    return handle(topic, Integer.MAX_VALUE, handler);
  }

  /**
   * Registers a request handler with a concurrency limit. Up to as many requests again are queued.
   * Beyond that, load-balanced requests go to another node.
   *
   * @param atOnce the maximum number of concurrent requests
   */
  public Future<Subscription> handle(
      String topic, int atOnce, Function<PeerRequest, Future<Buffer>> handler) {
    return register(
        topic, () -> requests.handle(topic, atOnce, RequestClient.bare(given(handler, "handler"))));
  }

  /** Like {@link #handle(String, Function)}. The handler also gets the request's headers, and can reply with some. */
  public Future<Subscription> handleWithHeaders(
      String topic, BiFunction<PeerRequest, MultiMap, Future<Envelope<Buffer>>> handler) {
    return handleWithHeaders(topic, Integer.MAX_VALUE, handler);
  }

  /** Registers a request handler that gets headers, and runs at most {@code atOnce} requests at a time. */
  public Future<Subscription> handleWithHeaders(
      String topic,
      int atOnce,
      BiFunction<PeerRequest, MultiMap, Future<Envelope<Buffer>>> handler) {
    return register(
        topic,
        () -> requests.handle(topic, atOnce, RequestClient.withHeaders(given(handler, "handler"))));
  }

  Future<Subscription> handleEncoded(
      String topic, int atOnce, Function<PeerRequest, Future<Buffer>> handler) {
    return register(topic, () -> requests.handle(topic, atOnce, handler));
  }

  Future<Subscription> handleEncoded(
      String topic, HandlerLimiter limiter, Function<PeerRequest, Future<Buffer>> handler) {
    return register(topic, () -> requests.handle(topic, limiter, handler));
  }

  /**
   * Opens a bidirectional byte stream of any length to one peer. Without a connection, it waits up to 30 s for one.
   *
   * @return completes when the peer's application has accepted the stream; fails with a
   *     {@link PeerException}
   */
  public Future<PeerStream> openStream(PeerId peer, String topic) {
    return bus.call(() -> streams.open(given(peer, "peer"), topic));
  }

  /** Opens a stream to any other node that accepts streams on this topic. */
  public Future<PeerStream> openStream(String topic) {
    return bus.call(() -> anyNode.open(topic));
  }

  /**
   * Accepts the streams that peers open on a topic. Data is buffered until a stream has a handler.
   * If {@code taker} throws, the stream is reset.
   *
   * @return fails with an {@link IllegalStateException} if the topic has a stream handler in this
   *     JVM
   */
  public Future<Subscription> onStream(String topic, Handler<PeerStream> taker) {
    return register(topic, () -> streams.take(topic, given(taker, "stream handler")));
  }

  /**
   * Adds a cause of your own to the node's health. While the check returns a text, the node is degraded. Its health routes and
   * metrics then show the cause, and a device reports it to its hubs. The check ends with the verticle that has added it.
   *
   * @param cause a name such as {@code printer}: 1 to 24 lower-case letters, digits, dashes or underscores
   * @param check returns what is wrong, or an empty string. It runs often, on the caller's context, so it must only read some
   *     state. If it throws or takes over 2 s, that is reported as the problem
   */
  public Subscription addHealthCheck(String cause, Supplier<String> check) {
    return UndeployHook.listenUnlessUndeployed(
        bus, () -> new HealthCheckRegistration(bus, vertx.getOrCreateContext(), cause, check));
  }

  /**
   * Returns a directory for small files of the application that belong with the node's messages. It is inside {@code
   * storage.directory}, so a backup of the node includes it. Create it before you use it.
   *
   * @return fails with an {@link IllegalStateException} unless the node has a {@code storage.directory} in this JVM
   */
  public Future<Path> applicationDirectory() {
    return bus.call(() -> servers
        .answered(
            Role.GOSSIP,
            bus.askHere(
                bus.addresses().role(Role.GOSSIP),
                new RoleQuestion.AskDirectory(),
                ServerDirectory.ANSWER_MILLIS,
                RoleAnswer.DirectoryAnswer.class))
        .map(answer -> {
          if (answer.path().isEmpty()) {
            throw new IllegalStateException("node '" + bus.addresses().node()
                + "' has no storage.directory; set that key, or data");
          }
          return Path.of(answer.path(), "application");
        }));
  }

  /** Adds a listener for every connection that becomes LIVE or closes. */
  public Subscription onEvent(Consumer<PeerEvent> listener) {
    return UndeployHook.listenUnlessUndeployed(bus, () -> {
      var consumer = bus.onEvent(given(listener, "listener"));
      return () -> bus.stop(consumer);
    });
  }

  /**
   * Lists the LIVE and PREPARING connections of all the node's servers. An unresponsive JVM shows
   * its last known connections, until the other JVMs have taken over its peers. The list includes the relayed connections
   * that requests open; {@link PeerConnection#isRelayed} tells them apart.
   */
  public Future<List<PeerStatus>> peers() {
    return bus.call(() -> servers.with(client -> servers
        .inspectPromptly()
        .compose(shown -> servers.rtts(shown).map(measured -> peers(shown, measured)))));
  }

  /** Lists the same connections, each with its path: direct, punched, relayed or a WebSocket, and why it is not direct. */
  public Future<List<PeerPath>> paths() {
    return bus.call(() -> servers.with(client -> new PathLister(bus, servers).list()));
  }

  /**
   * Dials an address or a host name, from the server with the fewest connections, unless one is
   * already connected to it.
   *
   * @param address {@code ip:port}, {@code [ipv6]:port} or {@code name:port}
   * @return the new or existing connection, once it is LIVE. It has the peer's identity, and the
   *     token for {@link #disconnect}. Fails with a {@link DialException}
   */
  public Future<PeerConnection> connect(String address) {
    return bus.call(() -> dialer.connect(given(address, "address")));
  }

  /** Closes one connection. The peer gets the reason {@link CloseReason#REQUESTED}. */
  public Future<Outcome> disconnect(ConnectionToken token) {
    return bus.call(() -> servers.with(
        given(token, "token").serverId(),
        client -> client.close(token, CloseReason.REQUESTED).map(Answer::outcome)));
  }

  /**
   * Bans an identity, and closes its connections. A ban does not survive a restart.
   *
   * @param time at least a millisecond, at most 365 days
   * @return WRITTEN if every server of the node has the ban, else the outcome at one that does not
   */
  public Future<Outcome> ban(PeerId peer, Duration time) {
    return bus.call(() -> {
      if (peer == null || time == null) {
        throw new IllegalArgumentException("peer and time must not be null");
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

  /**
   * Starts to watch which nodes are online. Each call opens a new watcher, so keep it.
   *
   * @param witnesses the nodes to ask. Without any, this node is asked. In a private network, so are
   *     the peers that it has dialled, and the witnesses that are connected to those
   */
  public Presence presence(PeerId... witnesses) {
    return new Presence(
            this,
            bus,
            Stream.of(given(witnesses, "witnesses"))
                .map(one -> given(one, "witness"))
                .toList())
        .start();
  }

  /**
   * Reads a page of the device list. A hub reads its own. Any other node asks a hub, which needs a role that names
   * {@code fencewire.devices} among its requests; no wildcard grants that.
   *
   * @return fails with a {@link PermissionDeniedException} without that right, and with an {@link IllegalStateException} if no hub answers
   */
  public Future<DevicePage> devices(DeviceQuery query) {
    return bus.call(() -> devices.ask(given(query, "query").toJson()).map(DevicePage::new));
  }

  /**
   * Takes a device that is gone for good off the list of all hubs, until it is seen again. It stays a member. Only a hub can do that.
   *
   * @return false if it is not listed. Fails with an {@link IllegalArgumentException} if it has a route
   */
  public Future<Boolean> dismissDevice(PeerId device) {
    return bus.call(() -> devices
        .ask(JsonObject.of("do", "dismiss", "device", given(device, "device").toString()))
        .map(reply -> reply.getBoolean("isDismissed")));
  }

  /** The enroller that this node runs, if it has {@code network.enrollerKey}. */
  public Enroller enroller() {
    return new Enroller(vertx, bus);
  }

  DeviceListClient deviceService() {
    return devices;
  }

  DeadlineGuard deadlines() {
    return requests.deadlines();
  }

  NodeBus bus() {
    return bus;
  }

  /** The node's name on the event bus, as in {@link #of}. All JVMs of a clustered node share it. */
  public String nodeName() {
    return bus.addresses().node();
  }

  /** The Vert.x instance in which the node runs. */
  public Vertx vertx() {
    return vertx;
  }

  /** The node's membership in a private network. */
  public Membership membership() {
    return new Membership(vertx, bus);
  }

  /** The block API, for an application that has the chain of an Aleo network. */
  public Blocks blocks() {
    return blocks;
  }

  /** The registration of a handler, listener, validator or durable reader. */
  @FunctionalInterface
  public interface Subscription {
    /** Cancels the registration. */
    Future<Void> cancel();
  }

  /** An undeployed verticle must not take a topic or a reader's name from its successor. */
  private Future<Subscription> register(String topic, Supplier<Future<Subscription>> registration) {
    return bus.call(
        UndeployHook.reportIfLate()
            ? () -> UndeployHook.refuseLateCall(vertx, topic)
            : () -> registration.get().map(made -> () -> bus.toCaller(made.cancel())));
  }

  private static List<PeerStatus> peers(List<Snapshot> shown, Map<ConnectionToken, Rtt> measured) {
    return shown.stream()
        .flatMap(one -> one.holdings().stream())
        .map(holding -> PathLister.status(holding, measured))
        .toList();
  }

  /** Turns an exception into a failed future. */
  <T> Future<T> call(Supplier<Future<T>> call) {
    return bus.call(call);
  }
}
