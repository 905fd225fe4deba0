package io.fencewire.api.group;

import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.api.group.GroupRoster.Seat;
import io.fencewire.api.reader.BatchLimit;
import io.fencewire.api.reader.DispatchPolicy;
import io.fencewire.api.reader.HandlerCrashException;
import io.fencewire.api.reader.ReaderClient;
import io.fencewire.api.reader.ReaderHandler;
import io.fencewire.api.reader.ReaderSettings;
import io.fencewire.api.reader.ReaderTarget;
import io.fencewire.api.reader.ReaderTarget.NotDeliveredException;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.DirectMessage;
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
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonArray;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects one group's durable reader to its {@link GroupRoster}, and answers the instances. Use it from the hub's context. */
final class GroupDispatcher implements ReaderTarget {
  private static final Logger LOG = LoggerFactory.getLogger(GroupDispatcher.class);

  private static final long HOLD_MILLIS = 1_000;

  /** Held fetches of one node, in all groups. They must leave room for its connection's other requests. */
  private static final int HELD_MAX = 24;

  /** A partition or a kill looks like a crash. So a message's first lost instances use no attempt. */
  private static final int FREE_LOSSES = 2;

  private static final Chunk EMPTY = new Chunk(Bytes.EMPTY);
  private static final Rejected NO_SESSION =
      new Rejected(Rejection.UNAVAILABLE, "the session has ended");
  static final Rejected INACTIVE =
      new Rejected(Rejection.UNAVAILABLE, "the group's reader does not run yet");

  private final PeerNetwork network;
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
  private MessageConsumer<?>[] consumers = {};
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
    this.network = network.network();
    this.readers = readers;
    this.bus = network.bus();
    this.context = network.vertx().getOrCreateContext();
    this.environment = RuntimeEnvironment.of(network.vertx());
    this.self = self;
    this.access = access;
    this.options = options;
    this.jobs = jobs;
    this.heldByNode = heldByNode;
    this.revocations = new GroupRevocationSender(bus, access.selector());
    this.roster = new GroupRoster(0, Long.MAX_VALUE, 0);
  }

  /** Runs the reader until the verticle is undeployed. */
  Future<PeerNetwork.Subscription> start(boolean isNew) {
    isFirstRun = isNew;
    return readers.read(
        access.selector(),
        access.name(),
        EnvelopeCodec.RAW,
        (author, problem) -> {},
        options,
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

  /** It waits until no call of an earlier reader can begin. */
  @Override
  public void attach(Runnable reader) {
    close();
    wake = reader;
    roster = new GroupRoster(
        options.retryPolicy().timeoutMillis(),
        now() + (isFirstRun ? 0 : GroupMessage.START_MILLIS),
        now());
    isFirstRun = false;
    consumers = new MessageConsumer<?>[] {
      GroupExchange.listen(
          bus,
          bus.addresses().group(access.name()),
          this::answer,
          () -> Future.succeededFuture(members())),
      bus.listen(bus.addresses().membership(), change -> revocations.changed())
    };
  }

  @Override
  public void detach(Runnable reader) {
    if (reader.equals(wake)) {
      close();
    }
  }

  void close() {
    wake = null;
    roster.clear();
    List.copyOf(held.keySet()).forEach(member -> release(member, NO_SESSION));
    bus.stop(consumers).onFailure(bus.reporter());
    consumers = new MessageConsumer<?>[0];
  }

  boolean isActive() {
    return wake != null;
  }

  @Override
  public int capacity() {
    return roster.capacity(now());
  }

  @Override
  public @Nullable BatchLimit next() {
    Seat member = jobs.isOpen() ? roster.choose(1, now()) : null;
    return member == null ? null : member.limit;
  }

  private Future<Void> call(List<Message<Buffer>> messages) {
    applyPolicy();
    Seat member = roster.choose(messages.size(), now());
    JobRegistry.Job job = member == null ? null : jobs.begin(context);
    if (member == null || job == null) {
      return Future.failedFuture(new NotDeliveredException("no instance is free"));
    }
    Promise<Void> done = Promise.promise();
    roster.assign(
        member,
        messages.size(),
        id -> GroupCodec.encodeCall(new GroupCodec.GroupCall(id, messages)),
        result -> {
          done.complete(null, problem(member, messages, result));
          job.end();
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
      super(why + " (instance " + instance.brief() + ")", null, false, false);
    }

    @Override
    public String toString() {
      return String.valueOf(getMessage());
    }
  }

  // The instances.

  Future<GroupMessage> answer(PeerId peer, ToHub request) {
    return request instanceof Poll poll
        ? poll(peer, poll)
        : issuerOf(peer).map(key -> join(peer, key.orElse(null), (Join) request));
  }

  /** The server that holds the connection, in any JVM, knows the certificate. */
  private Future<Optional<PeerId>> issuerOf(PeerId peer) {
    PolicyState state = bus.policy();
    return state == null || peer.equals(state.self().identity())
        ? Future.succeededFuture(Optional.ofNullable(state).map(own -> own.issuerOf(peer)))
        : network
            .request(peer, DirectMessage.ISSUER_TOPIC, Buffer.buffer())
            .map(key ->
                key.length() == 0 ? Optional.empty() : Optional.of(PeerId.of(key.getBytes())));
  }

  private GroupMessage join(PeerId peer, @Nullable PeerId issuer, Join join) {
    applyPolicy();
    if (!isActive() || (!applied.isOpen() && applied.policy() == null)) {
      return INACTIVE;
    }
    String denial = denial(peer, issuer);
    if (denial != null) {
      return new Rejected(Rejection.DENIED, denial);
    }
    if (!join.selector().equals(access.selector())) {
      return new Rejected(
          Rejection.MISMATCH,
          "the group reads " + describe(access.selector()) + ", not " + describe(join.selector()));
    }
    long session = environment.random().nextLong();
    // The reader does not count a single topic, which is sent with each change of the author.
    int bytes = GroupMessage.CALL_BYTES / (access.selector().length() > 64 ? 2 : 1);
    Seat member =
        new Seat(peer, issuer, new BatchLimit(join.batchSize(), bytes, join.batchWaitMillis()));
    member.revoked = join.takesRevocations() ? List.of() : null;
    revocations.changed();
    return roster.join(session, member, now())
        ? new Joined(session, options.retryPolicy().timeoutMillis())
        : new Rejected(
            Rejection.UNAVAILABLE,
            "the group is at its limit of " + GroupRoster.MEMBERS_MAX + " instances");
  }

  static String describe(String selector) {
    return (TopicSelector.isPattern(selector) ? "pattern '" : "topic '")
        + TopicSelector.text(selector) + "'";
  }

  private @Nullable String denial(PeerId peer, @Nullable PeerId issuer) {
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
    for (Seat lost : roster.expire(now())) {
      LOG.warn(
          "{}: group '{}' has lost instance {}, with {} calls in flight",
          bus.addresses().node(),
          access.name(),
          lost.peer.brief(),
          lost.inFlight());
    }
    revocations.tick(roster);
    flush();
    if (wake != null && next() != null) {
      wake.run();
    }
  }

  private JsonArray members() {
    return new JsonArray(roster.members().stream()
        .map(one -> GroupExchange.encodeMember(
            one.peer, applied.member(one.peer, one.issuer).name(), one.inFlight(), one.handled()))
        .toList());
  }
}
