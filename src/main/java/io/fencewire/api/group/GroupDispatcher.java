package io.fencewire.api.group;

import io.fencewire.api.Message;
import io.fencewire.api.MessageRejectedException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.api.group.GroupRoster.Seat;
import io.fencewire.api.reader.BatchLimit;
import io.fencewire.api.reader.DispatchPolicy;
import io.fencewire.api.reader.HandlerCrashException;
import io.fencewire.api.reader.ReaderBlockage;
import io.fencewire.api.reader.ReaderClient;
import io.fencewire.api.reader.ReaderHandler;
import io.fencewire.api.reader.ReaderSettings;
import io.fencewire.api.reader.ReaderTarget;
import io.fencewire.api.reader.ReaderTarget.NotDeliveredException;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.GroupMessage;
import io.fencewire.protocol.wire.GroupMessage.CallResult;
import io.fencewire.protocol.wire.GroupMessage.Chunk;
import io.fencewire.protocol.wire.GroupMessage.Intent;
import io.fencewire.protocol.wire.GroupMessage.Join;
import io.fencewire.protocol.wire.GroupMessage.Joined;
import io.fencewire.protocol.wire.GroupMessage.Poll;
import io.fencewire.protocol.wire.GroupMessage.Rejected;
import io.fencewire.protocol.wire.GroupMessage.Rejection;
import io.fencewire.protocol.wire.GroupMessage.ToHub;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects one group's durable reader to its {@link GroupRoster}, and answers the instances. Use it from the hub's context. */
final class GroupDispatcher implements ReaderTarget, GroupStandby.DeliveryPort {
  private static final Logger LOG = LoggerFactory.getLogger(GroupDispatcher.class);

  private static final long HOLD_MILLIS = 1_000;

  /** Held fetches of one node, in all groups. They must leave room for its connection's other requests. */
  private static final int HELD_MAX = 24;

  /** A partition or a kill looks like a crash. So a message's first lost instances use no attempt. */
  private static final int FREE_LOSSES = 2;

  /** A reader that restarts has its name again within this time, unless another JVM has taken it. */
  private static final long REOPEN_MILLIS = 3_000;

  /** The status lists so many blocked authors. That of all groups must fit into one reply. */
  private static final int BLOCKED_LISTED_MAX = 20;

  private static final Chunk EMPTY = new Chunk(Bytes.EMPTY);
  private static final Rejected NO_SESSION =
      new Rejected(Rejection.UNAVAILABLE, "the session has ended");
  static final Rejected INACTIVE =
      new Rejected(Rejection.UNAVAILABLE, "the group's reader does not run yet");

  private final NetworkPort network;
  private final ReaderClient readers;
  private final NodeBus bus;
  private final Context context;
  private final RuntimeEnvironment environment;
  private final PeerId self;
  private final GroupAccess access;
  private final ReaderSettings options;
  private final JobRegistry.Handler jobs;
  private final Map<PeerId, Integer> heldByNode;
  private final Map<Seat, HeldFetch> held = new LinkedHashMap<>();
  private final Map<MessageId, Integer> losses =
      new BoundedMap<>(4 * DispatchPolicy.READ_AHEAD_MAX);
  private final GroupRevocationSender revocations;
  private GroupRoster roster;
  private Authorizer applied = Authorizer.OPEN;
  private @Nullable Runnable wake;
  private Supplier<List<ReaderBlockage>> blockages = List::of;
  private MessageConsumer<?>[] consumers = {};
  private @Nullable GroupStandby standby;
  private Runnable readingListener = () -> {};
  private volatile long releasedAt = Long.MAX_VALUE;
  private long quietAt;
  private boolean isNew;
  private boolean isFirstRun;
  private boolean isFlushQueued;

  private record HeldFetch(long since, Promise<GroupMessage> reply) {}

  GroupDispatcher(
      NetworkPort network,
      ReaderClient readers,
      PeerId self,
      GroupAccess access,
      ReaderSettings options,
      JobRegistry.Handler jobs,
      Map<PeerId, Integer> heldByNode) {
    this.network = network;
    this.readers = readers;
    this.bus = network.bus();
    this.context = network.vertx().getOrCreateContext();
    this.environment = RuntimeEnvironment.of(network.vertx());
    this.self = self;
    this.access = access;
    this.options = options;
    this.jobs = jobs;
    this.heldByNode = heldByNode;
    this.revocations =
        new GroupRevocationSender(context.owner(), bus, access.name(), access.selector());
    this.roster = new GroupRoster(0, Long.MAX_VALUE, 0);
  }

  /** Runs the reader until the verticle is undeployed. With {@code isCreated}, this JVM has had no such reader. */
  Future<PeerNetwork.Subscription> start(boolean isCreated) {
    isNew = isCreated;
    isFirstRun = isCreated && !bus.isClustered();
    return readers.read(
        access.selector(),
        access.name(),
        EnvelopeCodec.RAW,
        (author, problem) -> {},
        access.hubs().isEmpty() ? options : options.withStandbys(),
        new DispatchPolicy(
            this, true, DispatchPolicy.READ_AHEAD_MAX, true, DispatchPolicy.READ_AHEAD_MAX),
        this::call);
  }

  private long now() {
    return environment.elapsedNanos() / 1_000_000; // as at the instances
  }

  // The reader.

  @Override
  public boolean isRemote() {
    return true;
  }

  @Override
  public boolean hasLocalHandler() {
    return roster.members().stream().anyMatch(member -> member.peer.equals(self));
  }

  @Override
  public void acquired(Runnable listener) {
    readingListener = listener;
    releasedAt = Long.MAX_VALUE;
    if (standby == null && !access.hubs().isEmpty()) {
      quietAt = now() + (isFirstRun ? 0 : GroupMessage.START_MILLIS);
      standby = new GroupStandby(
          network,
          self,
          access,
          isNew,
          options.isFromNow(),
          readers.admin(access.selector(), access.name()),
          this,
          this::now);
      isNew = false;
      isFirstRun = false;
      listen();
      standby.tick();
    }
  }

  @Override
  public void released() {
    releasedAt = now();
  }

  @Override
  public boolean mayRead() {
    return access.hubs().isEmpty() || (standby != null && standby.mayRead());
  }

  @Override
  public void readingChanged() {
    context.runOnContext(turn -> readingListener.run());
  }

  /** It waits until no call of an earlier reader can begin. */
  @Override
  public void attach(Runnable reader) {
    endSessions();
    if (standby == null) {
      quietAt = now() + (isFirstRun ? 0 : GroupMessage.START_MILLIS);
      listen();
    }
    wake = reader;
    roster = new GroupRoster(options.retryPolicy().timeoutMillis(), quietAt, now());
    isFirstRun = false;
    stepSoon();
  }

  @Override
  public void watch(Supplier<List<ReaderBlockage>> ofReader) {
    blockages = ofReader;
  }

  private void listen() {
    stopListening();
    consumers = new MessageConsumer<?>[] {
      GroupExchange.listen(
          bus,
          bus.addresses().group(access.name()),
          this::answer,
          () -> Future.succeededFuture(JsonArray.of(status()))),
      bus.listen(bus.addresses().membership(), change -> revocations.changed())
    };
  }

  private void stopListening() {
    bus.stop(consumers).onFailure(bus.reporter());
    consumers = new MessageConsumer<?>[0];
  }

  @Override
  public void detach(Runnable reader) {
    if (reader.equals(wake)) {
      endSessions();
      if (standby == null) {
        stopListening();
      }
      stepSoon();
    }
  }

  private void endSessions() {
    if (hasCalls()) {
      quietAt = now() + GroupMessage.START_MILLIS;
    }
    wake = null;
    blockages = List::of;
    roster.clear();
    List.copyOf(held.keySet()).forEach(member -> release(member, NO_SESSION));
  }

  /** The reader first stores the results that it has just got. */
  private void stepSoon() {
    GroupStandby running = standby;
    if (running != null) {
      context.runOnContext(turn -> running.step());
    }
  }

  /** Hands the group over to another hub, if it has any. Never fails. */
  Future<Void> leave() {
    return standby == null ? Future.succeededFuture() : standby.leave();
  }

  void close() {
    endSessions();
    stopListening();
    if (standby != null) {
      standby.close();
      standby = null;
    }
  }

  /** Whether this JVM answers for the group. */
  boolean isResponsible() {
    return isActive() || standby != null;
  }

  @Override
  public boolean hasInstances() {
    return !roster.members().isEmpty();
  }

  @Override
  public boolean hasCalls() {
    return roster.hasCalls();
  }

  @Override
  public long quietAt() {
    return quietAt;
  }

  private boolean isDelivering() {
    return standby == null || standby.isDelivering();
  }

  @Override
  public boolean isActive() {
    return wake != null;
  }

  @Override
  public int capacity() {
    return roster.capacity(now());
  }

  @Override
  public @Nullable BatchLimit next() {
    Seat member = jobs.isOpen() && isDelivering() ? roster.choose(1, now()) : null;
    return member == null ? null : member.limit;
  }

  /** The invitation keys of the authors that the policy does not list by their own keys. */
  private Map<PeerId, Issuer> issuersOf(List<Message<Buffer>> messages) {
    Map<PeerId, Issuer> issuers = new LinkedHashMap<>();
    PolicyState state = bus.policy();
    if (state != null) {
      for (Message<Buffer> message : messages) {
        PeerId author = message.id().log().author();
        Issuer issuer =
            issuers.containsKey(author) || state.current().member(author, null).isActive()
                ? null
                : state.namingIssuerOf(author);
        if (issuer != null) {
          issuers.put(author, issuer);
        }
      }
    }
    return issuers;
  }

  private Future<Void> call(List<Message<Buffer>> messages) {
    applyPolicy();
    Seat member = isDelivering() ? roster.choose(messages.size(), now()) : null;
    JobRegistry.Job job = member == null ? null : jobs.begin(context);
    if (member == null || job == null) {
      return Future.failedFuture(new NotDeliveredException("no instance is free"));
    }
    Promise<Void> done = Promise.promise();
    roster.assign(
        member,
        messages.size(),
        id -> GroupCodec.encodeCall(new GroupCodec.GroupCall(id, messages, issuersOf(messages))),
        result -> {
          done.complete(null, problem(member, messages, result));
          job.end();
          if (!isDelivering()) {
            stepSoon();
          }
        },
        now());
    if (!isFlushQueued) {
      isFlushQueued = true;
      context.runOnContext(turn -> flush());
    }
    return done.future();
  }

  private @Nullable Throwable problem(
      Seat member, List<Message<Buffer>> messages, CallResult result) {
    return switch (result.end()) {
      case HANDLED -> null;
      case FAILED, TIMED_OUT -> new InstanceException(member.peer, result.why());
      case FAILED_FINALLY ->
        new InstanceException(
            member.peer, result.why(), new MessageRejectedException(result.why()));
      case UNDECODABLE ->
        new ReaderHandler.DecodeFailure(
            result.index(), new InstanceException(member.peer, result.why()));
      case CRASHED -> lost(member, messages);
      case HANDED_BACK -> new NotDeliveredException(result.why());
    };
  }

  private Throwable lost(Seat member, List<Message<Buffer>> messages) {
    int most = 0;
    for (Message<Buffer> message : messages) {
      most = Math.max(most, losses.merge(message.id(), 1, Integer::sum));
    }
    String why =
        "instance " + member.peer.brief() + " has crashed or was cut off while it had the message";
    return most > FREE_LOSSES ? new HandlerCrashException(why) : new NotDeliveredException(why);
  }

  /** An instance's error. Its text is that of the dead letter. */
  @SuppressWarnings("OverrideThrowableToString")
  private static final class InstanceException extends Exception {
    private static final long serialVersionUID = 1;

    private InstanceException(PeerId instance, String why) {
      this(instance, why, null);
    }

    private InstanceException(PeerId instance, String why, @Nullable Throwable cause) {
      super(why + " (instance " + instance.brief() + ")", cause, false, false);
    }

    @Override
    public String toString() {
      return String.valueOf(getMessage());
    }
  }

  // The instances.

  Future<GroupMessage> answer(PeerId peer, ToHub request) {
    if (request instanceof Poll poll) {
      return poll(peer, poll);
    }
    if (request instanceof GroupMessage.Update update) {
      return standby == null
          ? Future.succeededFuture(
              new Rejected(Rejection.MISMATCH, "its group has neither hubs nor hubRole"))
          : standby.answer(peer, update);
    }
    return GroupExchange.issuerOf(network, peer)
        .compose(key -> join(peer, key.orElse(null), (Join) request));
  }

  /** Only an instance that may join makes a standby take over. */
  private Future<GroupMessage> join(PeerId peer, @Nullable Issuer issuer, Join join) {
    return (standby == null || refusal(peer, issuer, join) != null
            ? Future.<Void>succeededFuture()
            : standby.awaitTakeover())
        .map(ready -> Objects.requireNonNullElseGet(
            refusal(peer, issuer, join), () -> seat(peer, issuer, join)));
  }

  private @Nullable GroupMessage refusal(PeerId peer, @Nullable Issuer issuer, Join join) {
    applyPolicy();
    if (!isResponsible() || (!applied.isOpen() && applied.policy() == null)) {
      return INACTIVE;
    }
    String denial = denial(peer, issuer);
    if (denial != null) {
      return new Rejected(Rejection.DENIED, denial);
    }
    return join.selector().equals(access.selector())
        ? null
        : new Rejected(
            Rejection.MISMATCH,
            "the group reads " + describe(access.selector()) + ", not "
                + describe(join.selector()));
  }

  private GroupMessage seat(PeerId peer, @Nullable Issuer issuer, Join join) {
    if (standby != null && !(isActive() && isDelivering())) {
      return new Rejected(Rejection.UNAVAILABLE, standby.inactivity());
    }
    long session = environment.random().nextLong();
    // The reader does not count a single topic, which is sent with each change of the author.
    int bytes = GroupMessage.CALL_BYTES / (access.selector().length() > 64 ? 2 : 1);
    Seat member =
        new Seat(peer, issuer, new BatchLimit(join.batchSize(), bytes, join.batchWaitMillis()));
    revocations.changed();
    return roster.join(session, member, now())
        ? new Joined(session, options.retryPolicy().timeoutMillis(), standby != null)
        : new Rejected(
            Rejection.UNAVAILABLE,
            "the group is at its limit of " + GroupRoster.MEMBERS_MAX + " instances");
  }

  static String describe(String selector) {
    return (TopicSelector.isPattern(selector) ? "pattern '" : "topic '")
        + TopicSelector.text(selector) + "'";
  }

  private @Nullable String denial(PeerId peer, @Nullable Issuer issuer) {
    if (applied.isOpen() && peer.equals(self)) {
      return null;
    }
    PolicyState state = bus.policy();
    return state == null || access.isReadable(state.readScope())
        ? access.denial(applied, peer, issuer)
        : "the hub itself may not read all topics of the group";
  }

  /** Runs before anything is sent. An evicted instance learns the cause at its next join. */
  private void applyPolicy() {
    PolicyState state = bus.policy();
    if (state != null && !state.current().equals(applied)) {
      applied = state.current();
      roster.members().stream()
          .filter(member -> denial(member.peer, member.issuer) != null)
          .forEach(Seat::evict);
    }
  }

  private Future<GroupMessage> poll(PeerId peer, Poll poll) {
    applyPolicy();
    Seat member = roster.poll(peer, poll, now());
    if (member == null) {
      return Future.succeededFuture(NO_SESSION);
    }
    Objects.requireNonNull(wake).run();
    if (poll.intent() != Intent.REPORT) {
      release(member, EMPTY);
    }
    if (poll.intent() != Intent.FETCH) {
      return Future.succeededFuture(EMPTY);
    }
    if (member.hasChunk() || heldByNode.getOrDefault(peer, 0) >= HELD_MAX) {
      return Future.succeededFuture(new Chunk(member.chunk(now())));
    }
    Promise<GroupMessage> reply = Promise.promise();
    held.put(member, new HeldFetch(now(), reply));
    heldByNode.merge(peer, 1, Integer::sum);
    member.isFetching = true;
    return reply.future();
  }

  private void release(Seat member, GroupMessage reply) {
    HeldFetch fetch = held.remove(member);
    if (fetch != null) {
      member.isFetching = false;
      heldByNode.computeIfPresent(member.peer, (same, count) -> count == 1 ? null : count - 1);
      fetch.reply.complete(reply);
    }
  }

  private void flush() {
    isFlushQueued = false;
    applyPolicy();
    long now = now();
    held.entrySet().stream()
        .filter(one -> one.getKey().hasChunk() || now - one.getValue().since >= HOLD_MILLIS)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(member -> release(member, new Chunk(member.chunk(now()))));
  }

  void tick() {
    for (Seat lost : roster.expire(now()).stream().filter(Seat::hasPolled).toList()) {
      LOG.warn(
          "{}: group '{}' has lost instance {}, with {} calls in flight",
          bus.addresses().node(),
          access.name(),
          lost.peer.brief(),
          lost.inFlight());
    }
    if (standby != null && bus.isClustered() && now() - REOPEN_MILLIS > releasedAt) {
      close();
    } else if (standby != null) {
      standby.tick();
    }
    revocations.tick(roster);
    flush();
    if (wake != null && next() != null) {
      wake.run();
    }
  }

  private JsonObject status() {
    JsonArray members = new JsonArray(roster.members().stream()
        .map(one -> GroupExchange.encodeMember(
            one.peer, applied.member(one.peer, one.issuer).name(), one.inFlight(), one.handled()))
        .toList());
    JsonObject group = GroupExchange.encodeGroup(
        access, members, standby == null ? new JsonArray() : standby.describe());
    if (isActive()) {
      List<ReaderBlockage> all = blockages.get();
      group
          .put("blockedAuthors", all.size())
          .put(
              "blocked",
              new JsonArray(
                  all.stream().limit(BLOCKED_LISTED_MAX).map(this::encode).toList()));
    }
    return group;
  }

  private JsonObject encode(ReaderBlockage blockage) {
    PeerId author = blockage.id().log().author();
    PolicyState state = bus.policy();
    String name = state == null
        ? ""
        : state.current().member(author, state.namingIssuerOf(author)).name();
    return GroupExchange.encodeBlockage(access, blockage, name);
  }
}
