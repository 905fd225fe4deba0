package io.fencewire.bus;

import io.fencewire.bus.message.Announcement;
import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.ApplicationQuestion.Knock;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.DirectMessage.Handled;
import io.fencewire.bus.message.GossipCommand.Judged;
import io.fencewire.bus.message.MemberMessage;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.RoleInstance;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.DrainNotice;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.protocol.wire.RefusalCause;
import io.fencewire.protocol.wire.RequestDeadlineFormat;
import io.fencewire.protocol.wire.TopicMessage;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import io.vertx.core.tracing.TracingPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node's access to the event bus. Messages stay in this JVM, or reach every JVM of the node if
 * Vert.x is clustered.
 */
public final class NodeBus {
  private static final DeliveryOptions REPLY = untraced().setCodecName(BusCodec.NAME);

  private static final DeliveryOptions CALL =
      untraced().setCodecName(LocalCall.ReferenceCodec.NAME).setLocalOnly(true);

  /** How Vert.x begins the text for a request that an unregistered consumer has not seen. */
  static final String DISCARDED = "Discarded the request";

  /** The failure code of a handler at its concurrency limit. */
  public static final int BUSY = 503;

  /** The failure code of a consumer whose handler is gone. */
  public static final int ABSENT = 404;

  /** No request waits longer. */
  private static final long HANDLE_MILLIS_MAX = 3_600_000;

  private static final int STACK_FRAMES_MAX = 256;
  private static final long KNOCK_MILLIS = 1_000;
  private static final long BLOCKED_MILLIS = 1_000;

  /** A JVM that hangs has left the cluster by then. */
  private static final long KNOWN_MILLIS = 10_000;

  private final Vertx vertx;
  private final EventLoopRegistry loops;
  private final BusAddresses addresses;
  private final LocalCallRegistry localCalls;
  private final PendingRemoteCalls remoteCalls;
  private final DeliveryOptions here;
  private final DeliveryOptions records;
  private final DeliveryOptions json;
  private final BusRecordFilter filter = new BusRecordFilter();
  private volatile Set<String> members = Set.of();

  /** The bus of the node with this name. */
  public NodeBus(Vertx vertx, String node) {
    this.vertx = vertx;
    this.loops = EventLoopRegistry.of(vertx);
    this.addresses = new BusAddresses(node);
    this.localCalls = LocalCallRegistry.of(vertx);
    this.remoteCalls = new PendingRemoteCalls(vertx, this::members);
    boolean alone = !vertx.isClustered();
    this.here = untraced().setCodecName(BusCodec.NAME).setLocalOnly(true);
    this.records = untraced().setCodecName(BusCodec.NAME).setLocalOnly(alone);
    this.json = untraced().setCodecName(JsonCodec.NAME).setLocalOnly(alone);
    BusCodec.register(vertx);
  }

  /** Runs a task after the current task of the calling event loop. */
  public void afterTurn(Runnable task) {
    vertx.getOrCreateContext().runOnContext(over -> task.run());
  }

  /** The same result, once the calling event loop has an {@link EventLoopBudget} for its handlers. */
  public <T> Future<T> withinBudget(Future<T> result) {
    return EventLoopBudget.within(vertx.getOrCreateContext(), result);
  }

  /** Whether there may be other JVMs. */
  public boolean isClustered() {
    return vertx.isClustered();
  }

  /** This JVM's id in the cluster; empty without a cluster. */
  public String jvm() {
    return vertx.isClustered() ? VertxInternals.clusterManager(vertx).getNodeId() : "";
  }

  /** The JVMs of the cluster, as far as this one knows now. */
  public Set<String> members() {
    if (!vertx.isClustered()) {
      return Set.of(jvm());
    }
    try {
      members = Collections.unmodifiableSet(
          new TreeSet<>(VertxInternals.clusterManager(vertx).getNodes()));
    } catch (IllegalStateException thisOneIsLeaving) {
      return members; // the last known ones: only this JVM is leaving
    }
    return members;
  }

  /** The event loops of this Vert.x. */
  public EventLoopRegistry loops() {
    return loops;
  }

  /** The node's addresses. */
  public BusAddresses addresses() {
    return addresses;
  }

  /** The health checks that were added in this JVM. */
  public HealthRegistry health() {
    return new HealthRegistry(vertx, addresses.node());
  }

  /** The node's services in this JVM. */
  public ServiceRegistry services() {
    return new ServiceRegistry(vertx, this);
  }

  /** What this JVM knows of the node's policy; null in an open network. */
  public @Nullable PolicyState policy() {
    return PolicyRegistry.find(vertx, addresses.node());
  }

  /** Publishes to the consumers in this JVM. */
  public void publishHere(String address, BusRecord record) {
    deliver(() -> vertx.eventBus().publish(address, record, here));
  }

  /** Sends to one consumer, without a reply. */
  public void tell(String address, BusRecord record) {
    deliver(() -> vertx.eventBus().send(address, record, records));
  }

  /** Sends to one consumer in this JVM. */
  public void tellHere(String address, BusRecord record) {
    deliver(() -> vertx.eventBus().send(address, record, here));
  }

  /** Sends to an instance of a role; one in this JVM is reached without the cluster. */
  public void tell(RoleInstance instance, BusRecord record) {
    boolean near = instance.jvm().equals(jvm());
    deliver(
        () -> vertx.eventBus().send(addresses.instance(instance), record, near ? here : records));
  }

  /** Sends to a consumer whose JVM is known; one in this JVM is reached without the cluster. */
  public void tell(RemoteListener listener, BusRecord record) {
    boolean near = listener.jvm.equals(jvm());
    deliver(() -> vertx.eventBus().send(listener.address, record, near ? here : records));
  }

  /** Publishes to all consumers. */
  public void publish(String address, BusRecord record) {
    deliver(() -> vertx.eventBus().publish(address, record, records));
  }

  /** Publishes an event to all consumers, including JSON consumers. */
  public void announce(PeerEvent event) {
    Announcement announcement = new Announcement(event);
    publish(addresses.events(), announcement);
    deliver(() -> vertx.eventBus().publish(addresses.jsonEvents(), announcement, json));
  }

  /** Subscribes to all events. */
  public MessageConsumer<Announcement> onEvent(Consumer<PeerEvent> listener) {
    return listen(
        addresses.events(),
        Announcement.class,
        message -> listener.accept(message.body().event()));
  }

  /** Publishes a message at a JSON address. */
  public void announce(String address, JsonObject message) {
    deliver(() -> vertx.eventBus().publish(address, message));
  }

  /** False if a topic certainly has no validator, so that {@link #judge} need not be called. */
  public boolean mayHaveValidator(String topic) {
    return mayHaveConsumer(addresses.validator(topic))
        || mayHaveConsumer(addresses.jsonValidator(topic));
  }

  private boolean mayHaveConsumer(String address) {
    return VertxInternals.mayHaveConsumer(vertx, address)
        || (vertx.isClustered() && !BusRegistrationRepair.of(vertx).hasNoHandler(address));
  }

  /**
   * Asks the validator of a topic, or else its JSON validator. Fails with a ReplyException if there
   * is neither, or on a timeout. Other JVMs are not asked while they are known to have none.
   */
  public Future<Judged> judge(Judge question, long timeoutMillis) {
    String validator = addresses.validator(question.topic());
    String inJson = addresses.jsonValidator(question.topic());
    return askUnlessNoHandler(
            validator,
            options ->
                ask(validator, question, options.setSendTimeout(timeoutMillis), Judged.class),
            records)
        .recover(problem -> isAbsence(problem)
            ? askUnlessNoHandler(
                inJson,
                options -> askInJson(
                    inJson,
                    question,
                    options.setSendTimeout(timeoutMillis),
                    answer -> JsonMapper.judged(answer, question.messages().size())),
                json)
            : Future.failedFuture(problem));
  }

  /** Has no stack trace: the mistake is in the JSON client, not in our code. */
  private static final class WrongAnswer extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private WrongAnswer(String message) {
      super(message);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }

  /**
   * Sends a request to a JSON consumer. That has registered itself, so Vert.x 5.2 drops its
   * exceptions: a timeout or an invalid reply is reported here.
   */
  private <T> Future<T> askInJson(
      String address, BusRecord question, DeliveryOptions options, Function<Object, T> reader) {
    Handler<Throwable> reporter = reporter();
    return vertx
        .eventBus()
        .request(address, question, JsonBus.withTimeoutHeader(options))
        .andThen(answered -> {
          if (!isAbsence(answered.cause())) {
            loops.keepAllResponsive(); // the consumer may be on any loop
          }
        })
        .map(answer -> reader.apply(answer.body()))
        .onFailure(problem -> {
          if (problem instanceof IllegalArgumentException
              || (isTimeout(problem) && !isDiscarded(problem))) {
            reporter.handle(new WrongAnswer(address + ": " + problem.getMessage()));
          }
        });
  }

  private <T> Future<T> askUnlessNoHandler(
      String address, Function<DeliveryOptions, Future<T>> question, DeliveryOptions options) {
    return question
        .apply(new DeliveryOptions(options).setLocalOnly(true))
        .recover(problem -> vertx.isClustered()
                && isAbsence(problem)
                && !BusRegistrationRepair.of(vertx).hasNoHandler(address)
            ? question.apply(new DeliveryOptions(options))
            : Future.failedFuture(problem));
  }

  /**
   * Announces a consumer to all JVMs, which may have cached that there is none. If one can't be
   * reached, the consumer is unregistered and this fails.
   */
  public <T> Future<MessageConsumer<T>> makeKnown(MessageConsumer<T> consumer) {
    List<Future<?>> told = new ArrayList<>();
    for (String jvm : members()) {
      if (!jvm.equals(jvm())) {
        DeliveryOptions options = untraced().setSendTimeout(KNOWN_MILLIS);
        told.add(unlessItLeaves(
                jvm,
                () -> vertx
                    .eventBus()
                    .request(BusRegistrationRepair.address(jvm), consumer.address(), options))
            .recover(problem ->
                isAbsence(problem) ? Future.succeededFuture() : Future.failedFuture(problem)));
      }
    }
    return Future.all(told)
        .map(consumer)
        .recover(problem -> consumer
            .unregister()
            .transform(over -> Future.failedFuture(new IllegalStateException(
                "failed to announce " + consumer.address()
                    + ": a JVM of the cluster did not reply within " + KNOWN_MILLIS + " ms; retry",
                problem))));
  }

  /**
   * Passes a peer's request to the topic's handler, or else to its JSON handler; fails as {@link
   * #judge} does.
   *
   * @param asked supplies the request, or null once it has ended: a handler may take an hour, and
   *     the wait must not retain the request
   */
  public Future<Bytes> handle(
      String topic, Supplier<DirectMessage.@Nullable Asked> asked, long timeoutMillis) {
    return ask(asked, one -> askHere(addresses.handler(topic), one, timeoutMillis, Handled.class))
        .recover(problem -> isAbsence(problem)
            ? handleElsewhere(topic, asked, timeoutMillis)
            : Future.failedFuture(problem))
        .recover(problem -> isDiscarded(problem) ? handedBack() : Future.failedFuture(problem))
        .map(Handled::body);
  }

  /** Asks a handler in another JVM, or a JSON consumer. A drain of this JVM waits for those, too. */
  private Future<Handled> handleElsewhere(
      String topic, Supplier<DirectMessage.@Nullable Asked> asked, long timeoutMillis) {
    JobRegistry registry =
        topic.startsWith(TopicMessage.OF_NODES) ? null : JobRegistry.find(vertx, addresses.node());
    JobRegistry.Job job = registry == null ? null : registry.begin(topic);
    if (registry != null && job == null) {
      return handedBack();
    }
    Supplier<Future<Handled>> inJson = () -> registry != null && registry.isDraining(topic)
        ? handedBack()
        : ask(asked, one -> askInJson(one, timeoutMillis));
    Future<Handled> answer = vertx.isClustered()
        ? askOtherJvms(topic, asked, timeoutMillis)
            .recover(problem -> isAbsence(problem) ? inJson.get() : Future.failedFuture(problem))
        : inJson.get();
    return job == null ? answer : answer.andThen(answered -> job.end());
  }

  /** The node's own handlers stay as long as their JVM's part of it, so they need no forwarder. */
  private Future<Handled> askOtherJvms(
      String topic, Supplier<DirectMessage.@Nullable Asked> asked, long timeoutMillis) {
    String handler = addresses.handler(topic);
    return TopicMessage.isInternal(topic)
        ? ask(asked, one -> ask(handler, one, timeoutMillis, Handled.class))
        : RequestForwarder.of(vertx).ask(this, handler, asked, timeoutMillis);
  }

  private static <T> Future<T> handedBack() {
    return Future.failedFuture(
        new ReplyException(ReplyFailure.RECIPIENT_FAILURE, BUSY, DrainNotice.HANDED_BACK));
  }

  private Future<Handled> askInJson(DirectMessage.Asked asked, long timeoutMillis) {
    // A request with a deadline comes back here without its mark, unless it is late.
    if (RequestDeadlineFormat.timeoutMillis(asked.body()) > 0) {
      return askNear(addresses.deadlines(), asked, timeoutMillis, Handled.class);
    }
    DeliveryOptions options = new DeliveryOptions(json).setSendTimeout(timeoutMillis);
    Function<DeliveryOptions, Future<Handled>> request =
        how -> askInJson(addresses.jsonHandler(asked.topic()), asked, how, JsonMapper::handled);
    return asked.remainingMillis() == 0
        ? request.apply(options)
        : JsonDeadlineInterceptor.of(vertx).send(asked.remainingMillis(), options, request);
  }

  /** Passes a request to the JSON handler, with the longest timeout. */
  public Future<Bytes> handleInJson(DirectMessage.Asked asked) {
    return askInJson(asked, HANDLE_MILLIS_MAX).map(Handled::body);
  }

  static <T> Future<T> ask(
      Supplier<DirectMessage.@Nullable Asked> asked,
      Function<DirectMessage.Asked, Future<T>> question) {
    DirectMessage.Asked one = asked.get();
    return one == null ? Future.failedFuture("the request has already ended") : question.apply(one);
  }

  /** Maps a handler's failure to the failure that the requesting peer gets. */
  public static Failure failure(Throwable problem) {
    if (isAbsence(problem)) {
      return Failure.NO_HANDLER;
    }
    int code = problem instanceof ReplyException reply ? reply.failureCode() : 0;
    return code == BUSY ? Failure.BUSY : code == ABSENT ? Failure.NO_HANDLER : Failure.REFUSED;
  }

  /** The cause that a handler's refusal carries. */
  public static RefusalCause refusalCause(Throwable problem) {
    return RefusalCause.decode(failure(problem), String.valueOf(problem.getMessage()));
  }

  /** Whether a request failed because the address has no consumer. */
  public static boolean isAbsence(Throwable problem) {
    return problem instanceof ReplyException reply
        && reply.failureType() == ReplyFailure.NO_HANDLERS;
  }

  /**
   * Whether a request was in flight when its consumer was unregistered. The consumer has not seen
   * it. Vert.x reports this as a timeout, which differs from a real one only in its message.
   */
  public static boolean isDiscarded(Throwable problem) {
    return isTimeout(problem) && String.valueOf(problem.getMessage()).startsWith(DISCARDED);
  }

  /** The error of a call that may have been executed. A timeout is its cause, as when the bus has given up. */
  public static IllegalStateException unknownOutcome(String text) {
    return new IllegalStateException(text, new ReplyException(ReplyFailure.TIMEOUT, text));
  }

  /** Whether a request timed out. */
  public static boolean isTimeout(Throwable problem) {
    return problem instanceof ReplyException reply && reply.failureType() == ReplyFailure.TIMEOUT;
  }

  /**
   * Sends a request to one consumer. Fails with a ReplyException if there is none, on a timeout, or
   * if the reply has another type.
   */
  public <T extends BusRecord> Future<T> ask(
      String address, BusRecord record, long timeoutMillis, Class<T> answer) {
    return ask(address, record, new DeliveryOptions(records).setSendTimeout(timeoutMillis), answer);
  }

  /** Sends a request to a consumer in a known JVM; also fails when that JVM leaves the cluster. */
  public <T extends BusRecord> Future<T> ask(
      RemoteListener listener, BusRecord record, long timeoutMillis, Class<T> answer) {
    if (listener.jvm.equals(jvm())) {
      return ask(listener.address, record, timeoutMillis, answer);
    }
    return unlessItLeaves(listener.jvm, () -> ask(listener.address, record, timeoutMillis, answer));
  }

  /** Asks the store of each JVM that runs gossip, as {@link #fromEach} does. There is no reply if the node does not run. */
  public <T extends BusRecord> Future<List<T>> askStores(
      BusRecord record, long timeoutMillis, Class<T> answer) {
    return fromEach(
        members().stream(),
        jvm -> ask(new RemoteListener(jvm, addresses.history(jvm)), record, timeoutMillis, answer));
  }

  /** The results of those JVMs that have a consumer for a question. Fails if one fails, or leaves the cluster before its reply. */
  public <T> Future<List<T>> fromEach(Stream<String> jvms, Function<String, Future<T>> question) {
    return withoutAbsent(jvms.map(jvm -> question
            .apply(jvm)
            .recover(problem -> Future.failedFuture(
                isAbsence(problem) && !members().contains(jvm)
                    ? new IllegalStateException(
                        "a JVM has left the cluster before it replied; retry", problem)
                    : problem)))
        .toList());
  }

  /** The replies to those requests that have found a consumer. */
  static <T> Future<List<T>> withoutAbsent(List<Future<T>> replies) {
    return Future.all(replies.stream()
            .map(reply -> reply.recover(problem ->
                isAbsence(problem) ? Future.succeededFuture() : Future.failedFuture(problem)))
            .toList())
        .map(all ->
            replies.stream().filter(Future::succeeded).map(Future::result).toList());
  }

  <T> Future<T> unlessItLeaves(String jvm, Supplier<Future<T>> question) {
    Promise<T> promise = VertxInternals.promise(vertx.getOrCreateContext());
    remoteCalls.watch(jvm, promise);
    // A reply that arrives after its JVM was taken for gone is dropped.
    question
        .get()
        .onComplete(given -> remoteCalls.answered(jvm, promise))
        .onSuccess(promise::tryComplete)
        .onFailure(promise::tryFail);
    return promise.future();
  }

  /**
   * Sends a request to an instance of a role. One in this JVM is reached without a cluster lookup,
   * which can take seconds while members change.
   */
  public <T extends BusRecord> Future<T> ask(
      RoleInstance instance, BusRecord record, long timeoutMillis, Class<T> answer) {
    String address = addresses.instance(instance);
    return instance.jvm().equals(jvm())
        ? askHere(address, record, timeoutMillis, answer)
        : ask(new RemoteListener(instance.jvm(), address), record, timeoutMillis, answer);
  }

  /** Sends a request to the consumer in this JVM; fails immediately if there is none. */
  public <T extends BusRecord> Future<T> askHere(
      String address, BusRecord record, long timeoutMillis, Class<T> answer) {
    return ask(address, record, new DeliveryOptions(here).setSendTimeout(timeoutMillis), answer);
  }

  /** Sends a request to a consumer in this JVM, or else to one in another JVM. */
  public <T extends BusRecord> Future<T> askNear(
      String address, BusRecord record, long timeoutMillis, Class<T> answer) {
    return ask(address, record, new DeliveryOptions(here).setSendTimeout(timeoutMillis), answer)
        .recover(problem -> vertx.isClustered() && isAbsence(problem)
            ? ask(address, record, timeoutMillis, answer)
            : Future.failedFuture(problem));
  }

  /** A listener whose JVM is known. */
  public record RemoteListener(String jvm, String address) {}

  private <T extends BusRecord> Future<T> ask(
      String address, BusRecord record, DeliveryOptions options, Class<T> answer) {
    boolean isPeerRequest =
        record instanceof ServerCommand.Ask || record instanceof DirectMessage.Asked;
    // The other commands of a server are rare, and the demo's interceptor reads their replies.
    LocalCall call = record instanceof ServerCommand && !isPeerRequest
        ? null
        : localCalls.open(address, record, options.getSendTimeout(), !isPeerRequest);
    if (call != null) {
      vertx.eventBus().send(address, call, CALL);
      return call.result().map(reply -> filter.open(() -> reply, address, answer));
    }
    Supplier<Future<T>> request = () -> vertx
        .eventBus()
        .request(address, record, options)
        .map(reply -> filter.open(reply::body, address, answer));
    return isPeerRequest ? loops.withoutCloseHooks(request) : request.get();
  }

  /**
   * Listens at an address for our records; deliveries arrive on the calling context. Anything else
   * is refused.
   */
  public MessageConsumer<BusRecord> listen(String address, Handler<Message<BusRecord>> handler) {
    return listen(address, BusRecord.class, handler);
  }

  /** The same for an address that gets many requests. They come as {@link LocalCall}s, so set no end handler on the consumer. */
  public MessageConsumer<BusRecord> serve(String address, Handler<Message<BusRecord>> handler) {
    MessageConsumer<BusRecord> consumer = consume(address, received -> {
      // In a cluster only the filter may read the body, because decoding can fail.
      if (!vertx.isClustered() && ((Message<?>) received).body() instanceof LocalCall call) {
        if (call.take()) {
          handler.handle(call);
        }
      } else if (filter.admits(received, BusRecord.class)) {
        handler.handle(received);
      }
    });
    localCalls.add(consumer, () -> {});
    return consumer;
  }

  /** Listens at an address for records of one type; anything else is refused. */
  public <T extends BusRecord> MessageConsumer<T> listen(
      String address, Class<T> type, Handler<Message<T>> handler) {
    Handler<Message<T>> guarded = message -> {
      if (filter.admits(message, type)) {
        handler.handle(message);
      }
    };
    return consume(address, guarded);
  }

  /**
   * Registers the only consumer of an address in this JVM: two would each get half of the records.
   *
   * @param what describes the consumer, for the {@link IllegalStateException} if one exists
   */
  public <T extends BusRecord> Future<MessageConsumer<BusRecord>> listenAlone(
      String address, String what, Class<T> type, Handler<Message<T>> handler) {
    return vertx
        .sharedData()
        .withLocalLock(
            address,
            () -> askHere(address, new Knock(), KNOCK_MILLIS, Knock.class)
                .transform(answer -> answer.failed() && isAbsence(answer.cause())
                    ? listenToKnocks(address, type, handler)
                    : Future.failedFuture(new IllegalStateException("node '" + addresses.node()
                        + "' has " + what + " in this JVM; cancel that one first"))));
  }

  @SuppressWarnings("unchecked")
  private <T extends BusRecord> Future<MessageConsumer<BusRecord>> listenToKnocks(
      String address, Class<T> type, Handler<Message<T>> handler) {
    MessageConsumer<BusRecord> consumer = serve(address, message -> {
      if (message.body() instanceof Knock knock) {
        answer(message, knock);
      } else if (filter.admits(message, type)) {
        handler.handle((Message<T>) (Message<?>) message);
      }
    });
    loops.keepResponsive(vertx.getOrCreateContext());
    if (VertxInternals.isUndeployed(vertx.getOrCreateContext())) { // it has missed the close hooks
      return stop(consumer)
          .compose(stopped -> Future.failedFuture(
              new IllegalStateException("the verticle was undeployed during the registration")));
    }
    return consumer.completion().map(listening -> consumer);
  }

  /** Listens for commands in JSON; whatever comes is handed on as it is. */
  public MessageConsumer<Object> listenInJson(Handler<Message<Object>> handler) {
    return listenInJson(addresses.json(), handler);
  }

  /** The same at another address. */
  public MessageConsumer<Object> listenInJson(String address, Handler<Message<Object>> handler) {
    return consume(address, handler);
  }

  private <T> MessageConsumer<T> consume(String address, Handler<Message<T>> handler) {
    return vertx.isClustered()
        ? BusRegistrationRepair.of(vertx).watch(listen(vertx, address, handler))
        : listen(vertx, address, handler);
  }

  /** Registers every consumer, because Vert.x 5.2 drops what an event-bus handler throws. */
  static <T> MessageConsumer<T> listen(Vertx vertx, String address, Handler<Message<T>> handler) {
    Handler<Message<T>> reporting = message -> {
      try {
        handler.handle(message);
      } catch (Throwable problem) {
        reporter(vertx).handle(problem);
      }
    };
    try {
      MessageConsumer<T> consumer = vertx.isClustered()
          ? vertx.eventBus().consumer(address, reporting)
          : vertx.eventBus().localConsumer(address, reporting);
      Context caller = Vertx.currentContext();
      if (caller != null && caller.isWorkerContext() && VertxInternals.isUndeployed(caller)) {
        // Its ended pool would throw into each publish, and later consumers would miss it.
        consumer.unregister().onFailure(reporter(vertx));
      }
      return consumer;
    } catch (RejectedExecutionException closed) {
      throw closed(closed);
    }
  }

  /**
   * Reports the exceptions of a handler that is called now, also later and from another thread.
   * Like Vert.x, it uses the context's exception handler, or else the log.
   */
  public Handler<Throwable> reporter() {
    return reporter(vertx);
  }

  private static Handler<Throwable> reporter(Vertx vertx) {
    Context context = vertx.getOrCreateContext();
    return VertxInternals.exceptionReporter(context);
  }

  /**
   * Runs an application's call. Any error fails the future, also when Vert.x is closed. Its
   * listeners run on the caller's context, which gets their exceptions: a future without a context
   * would lose them.
   */
  public <T> Future<T> call(Supplier<Future<T>> call) {
    try {
      mustRun(vertx);
      return loops.asCaller(() -> {
        Context context = vertx.getOrCreateContext();
        Promise<T> answer = VertxInternals.promise(context);
        Future<T> result = begin(call);
        if (result.failed() && isStackDeep()) {
          context.runOnContext(turn -> answer.handle(result));
        } else {
          result.onComplete(answer);
        }
        return answer.future();
      });
    } catch (RejectedExecutionException closed) {
      return Future.failedFuture(closed(closed));
    }
  }

  /** Runs a {@link #call}, and fails it on the caller's context if it has no result in time. */
  public <T> Future<T> callWithin(long timeoutMillis, Supplier<Future<T>> call) {
    return call(call).timeout(timeoutMillis, TimeUnit.MILLISECONDS);
  }

  /**
   * The same result, completed on the caller's context while that runs. The future has no context
   * itself, so it takes listeners after Vert.x has closed.
   */
  public <T> Future<T> toCaller(Future<T> result) {
    Promise<T> passed = Promise.promise();
    if (result.isComplete()) {
      passed.handle(result);
      return passed.future();
    }
    if (VertxInternals.isClosed(vertx)) {
      return result;
    }
    Promise<T> onCaller = VertxInternals.promise(loops.callerContext());
    onCaller.future().onComplete(passed);
    result.onComplete(end -> {
      try {
        onCaller.handle(end);
      } catch (RejectedExecutionException callerGone) {
        passed.handle(end);
      }
    });
    return passed.future();
  }

  /**
   * A refusal is immediate, so that a loop can stop at it. But a failure handler that retries then recurses. On a deep
   * stack the refusal therefore comes in a new task.
   */
  private static boolean isStackDeep() {
    return StackWalker.getInstance()
        .walk(frames -> frames.skip(STACK_FRAMES_MAX).findAny().isPresent());
  }

  private static <T> Future<T> begin(Supplier<Future<T>> call) {
    try {
      return call.get();
    } catch (RejectedExecutionException closed) {
      throw closed;
    } catch (Throwable problem) {
      return Future.failedFuture(problem);
    }
  }

  /** Runs a task on a context; does nothing if Vert.x is closed. */
  public void run(Context context, Runnable task) {
    deliver(() -> context.runOnContext(turn -> task.run()));
  }

  /**
   * Completes when the messages sent so far in this JVM, and those that they cause, are delivered.
   * A consumer waits for that before it unregisters: Vert.x warns of each message without a
   * consumer. It does not wait for a loop that is blocked.
   */
  public Future<Void> whenAllIsHeard() {
    Context context = vertx.getOrCreateContext();
    List<Future<Void>> turns = new ArrayList<>();
    for (EventExecutor loop : loops.all()) {
      Promise<Void> turn = VertxInternals.promise(context);
      loop.execute(() -> loop.execute(() -> deliver(turn::complete)));
      turns.add(turn.future().timeout(BLOCKED_MILLIS, TimeUnit.MILLISECONDS).otherwiseEmpty());
    }
    return Future.join(turns).mapEmpty();
  }

  /** Unregisters consumers; succeeds if Vert.x is closed. */
  public Future<Void> stop(MessageConsumer<?>... consumers) {
    return VertxInternals.isClosed(vertx)
        ? Future.succeededFuture()
        : Future.join(Stream.of(consumers).map(MessageConsumer::unregister).toList())
            .mapEmpty();
  }

  /** Once its event loops have ended, Vert.x throws this wherever it is asked for anything. */
  private static void mustRun(Vertx vertx) {
    if (VertxInternals.isClosed(vertx)) {
      throw new RejectedExecutionException("its event loops have ended");
    }
  }

  private static IllegalStateException closed(RejectedExecutionException problem) {
    return new IllegalStateException("this Vert.x is closed", problem);
  }

  /** Messages and replies that were refused because they carried no record of ours. */
  public long refusedCount() {
    return filter.refusedCount();
  }

  /** Replies to a message. */
  public static void answer(Message<? extends BusRecord> question, BusRecord answer) {
    deliver(() -> question.reply(answer, REPLY));
  }

  /** Replies to a message with a failure. */
  public static void fail(Message<?> question, int code, String why) {
    deliver(() -> question.fail(code, why));
  }

  /**
   * Hands something to another context. If that context's threads have ended, Vert.x throws at the
   * sender. That must not abort the sender's task, or close its socket.
   */
  static void deliver(Runnable delivery) {
    try {
      delivery.run();
    } catch (RejectedExecutionException receiverGone) {
      // its verticle was undeployed, or Vert.x is closed: nobody is left to tell
    }
  }

  /** The node's own traffic would bury an application's spans. */
  private static DeliveryOptions untraced() {
    return new DeliveryOptions().setTracingPolicy(TracingPolicy.IGNORE);
  }

  /** What a node that is configured as this kind is under its present policy. */
  public NodeKind presentKind(NodeKind configured) {
    PolicyState state = policy();
    return state != null && state.isRestricted() ? NodeKind.EDGE : configured;
  }

  /** Runs an action on the calling context after each change of a private network's policy. */
  public void onPolicyChange(Runnable action) {
    if (policy() != null) {
      listen(addresses().membership(), message -> {
        if (message.body() instanceof MemberMessage.PolicyChanged) {
          action.run();
        }
      });
    }
  }
}
