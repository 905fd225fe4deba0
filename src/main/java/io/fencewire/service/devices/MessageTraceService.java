package io.fencewire.service.devices;

import io.fencewire.api.GroupStatus;
import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.MessageProgress;
import io.fencewire.bus.message.StoreMessage;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.policy.MemberPatterns;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.service.devices.MessageFinder.Found;
import io.fencewire.service.devices.TraceJudge.HubAnswer;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Traces messages. The hub that is asked has each hub take two steps: find the messages, and say what its store and its
 * groups know of them. A {@link TraceJudge} combines the answers. To be used on one context.
 */
final class MessageTraceService {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int RUNNING_MAX = 8;

  private final PeerNetwork network;
  private final NodeBus bus;
  private final DiskJournal journal;
  private final DeviceSync others;
  private final PeerId self;
  private final Function<PeerId, String> names;
  private final Function<PeerId, @Nullable JsonObject> devices;
  private final DiskExecutor disk;
  private final MessageFinder finder;
  private final Vertx vertx;
  private int running;

  MessageTraceService(
      Vertx vertx,
      PeerNetwork network,
      NodeBus bus,
      DiskJournal journal,
      DeviceSync others,
      PeerId self,
      Function<PeerId, String> names,
      Function<PeerId, @Nullable JsonObject> devices) {
    this.network = network;
    this.bus = bus;
    this.journal = journal;
    this.others = others;
    this.self = self;
    this.names = names;
    this.devices = devices;
    this.disk = new DiskExecutor(vertx);
    this.finder = new MessageFinder(journal, RuntimeEnvironment.of(vertx).nanoTime());
    this.vertx = vertx;
  }

  /** Traces the message with an {@code id}, or the newest with a {@code selector} and a {@code key}. */
  Future<JsonObject> trace(JsonObject query) {
    MemberPatterns scope = DeviceSelector.scopeOf(query);
    Function<PeerId, String> shown =
        names.andThen(name -> scope == null || scope.matches(name) ? name : "");
    Future<List<HubAnswer>> searches = query.containsKey("id")
        ? Future.succeededFuture(List.of())
        : askAll(query.copy().put("do", "search"));
    return searches.compose(searched -> {
      if (!searched.isEmpty()
          && searched.stream().allMatch(one -> one.json().containsKey("error"))) {
        return Future.failedFuture(
            new IllegalStateException("no hub has searched, and of this one the cause is: "
                + searched.get(0).json().getString("error")));
      }
      List<String> ids =
          query.containsKey("id") ? List.of(query.getString("id")) : TraceJudge.newest(searched);
      return (ids.isEmpty()
              ? Future.succeededFuture(List.<HubAnswer>of())
              : askAll(JsonObject.of("do", "inspect", "ids", new JsonArray(ids))))
          .map(inspected -> new TraceJudge(shown, devices).combine(ids, searched, inspected));
    });
  }

  private Future<List<HubAnswer>> askAll(JsonObject step) {
    Buffer request =
        Buffer.buffer().appendByte((byte) DeviceCodec.QUERY).appendBuffer(step.toBuffer());
    List<Future<HubAnswer>> answers = new ArrayList<>();
    answers.add(answer(self, bus.callWithin(TIMEOUT.toMillis(), () -> step(step))));
    others
        .sources()
        .forEach(source -> answers.add(
            answer(source.hub(), others.send(source, request, TIMEOUT).map(Buffer::toJsonObject))));
    return Future.all(answers).map(all -> all.list());
  }

  private static Future<HubAnswer> answer(PeerId hub, Future<JsonObject> reply) {
    return reply
        .otherwise(problem -> JsonObject.of(
            "error",
            HubFinder.keepsNoList(problem)
                ? "it keeps no device list, so it can't trace"
                : "it did not answer: " + problem.getMessage()))
        .map(json -> new HubAnswer(hub, json));
  }

  boolean isStep(String verb) {
    return verb.equals("search") || verb.equals("inspect");
  }

  /** Takes one step at this hub. */
  Future<JsonObject> step(JsonObject step) {
    if (running >= RUNNING_MAX) {
      return Future.failedFuture(
          RUNNING_MAX + " traces are running at this hub, which is the limit; retry later");
    }
    running++;
    return bus.call(() -> step.getString("do").equals("search")
            ? search(step.getString("selector"), step.getString("key"))
            : inspect(step.getJsonArray("ids")))
        .andThen(end -> running--);
  }

  private <T extends BusRecord> Future<T> askGossip(BusRecord question, Class<T> answer) {
    return bus.askHere(bus.addresses().role(Role.GOSSIP), question, TIMEOUT.toMillis(), answer);
  }

  private Future<JsonObject> search(String selector, String key) {
    return askGossip(new SyncMessage.AskEnds(selector), SyncMessage.LogEnds.class)
        .compose(ends -> disk.executeBlocking(
            () -> finder.search(ends.ends().stream().map(Position::log).toList(), key)))
        .map(search -> JsonObject.of("matches", search.matches(), "messages", search.messages())
            .put(
                "completeSeconds",
                search.completeMillis() == Long.MAX_VALUE ? null : search.completeMillis() / 1_000)
            .put(
                "found",
                new JsonArray(search.found().stream()
                    .map(one -> JsonObject.of(
                        "id", one.id().toString(), "millis", one.stored().age()))
                    .toList())));
  }

  private Future<JsonObject> inspect(JsonArray ids) {
    Future<List<GroupStatus>> groups = network.groups();
    return groups
        .transform(listed -> Future.all(ids.stream()
            .limit(MessageFinder.FOUND_MAX)
            .map(id -> inspect(MessageId.parse((String) id), groups))
            .toList()))
        .map(all -> JsonObject.of("messages", new JsonArray(all.list()))
            .put(
                "groupsProblem",
                groups.failed() ? String.valueOf(groups.cause().getMessage()) : null));
  }

  private Future<JsonObject> inspect(MessageId id, Future<List<GroupStatus>> groups) {
    return disk.executeBlocking(() -> Optional.ofNullable(finder.find(id)), false)
        .compose(found -> found.map(this::describe).orElseGet(() -> describeAbsent(id)))
        .compose(message -> {
          String topic = message.getString("topic");
          return Future.all((groups.failed() ? List.<GroupStatus>of() : groups.result())
                  .stream()
                      .filter(group ->
                          topic == null || TopicSelector.of(selector(group)).matches(topic))
                      .map(group -> inspect(id, message, group))
                      .toList())
              .map(states ->
                  message.put("id", id.toString()).put("groups", new JsonArray(states.list())));
        });
  }

  private Future<JsonObject> describe(Found found) {
    Batch batch = found.stored().batch();
    return askGossip(new StoreMessage.AskRefused(batch, found.index()), StoreMessage.Refused.class)
        .map(verdict -> new JsonObject()
            .put(
                "copy",
                journal.fsyncedMessages(batch.log()).has(found.id().number())
                    ? "stored"
                    : "not_fsynced")
            .put("topic", batch.topic())
            .put("key", found.head().get(EnvelopeFormat.KEY))
            .put("batch", batch.number())
            .put("seconds", found.stored().age() / 1_000)
            .put("expires", found.head().get(EnvelopeFormat.TIME_TO_LIVE) != null)
            .put("isRefused", verdict.isRefused()));
  }

  private Future<JsonObject> describeAbsent(MessageId id) {
    return disk.executeBlocking(
        () -> JsonObject.of(
                "copy", id.number() <= journal.floorOf(id.log()).message() ? "evicted" : "missing")
            .put("topic", finder.topicOf(id.log())),
        false);
  }

  private static String selector(GroupStatus group) {
    return group.pattern().map(pattern -> TopicSelector.MARK + pattern).orElse(group.topic());
  }

  private Future<JsonObject> inspect(MessageId id, JsonObject message, GroupStatus group) {
    JsonObject json = JsonObject.of(
        "group",
        group.name(),
        "isActive",
        group.blockedAuthors().isPresent(),
        "instances",
        group.members().size());
    json.put(
        "hasUnlistedBlocks", group.blockedAuthors().orElse(0) > group.blocked().size());
    group.blocked().stream()
        .filter(one -> one.author().equals(id.log().author())
            && one.topic().equals(message.getString("topic")))
        .findFirst()
        .ifPresent(one -> json.put(
            "blocker",
            JsonObject.of(
                "id",
                one.id().toString(),
                "key",
                one.key(),
                "attempts",
                one.attempts(),
                "cause",
                one.cause())));
    return bus.call(() -> ReaderOffsets.of(vertx, bus)
            .call(new ReaderMessage.ReaderCall(
                selector(group),
                group.name(),
                new ReaderCommand.Trace(id, message.getLong("batch", 0L)))))
        .map(reply -> {
          MessageProgress progress = (MessageProgress) reply;
          return json.put("stage", progress.stage().name())
              .put("next", progress.next())
              .put("attempts", progress.attempts())
              .put("cause", progress.cause());
        })
        .otherwise(problem -> json.put("error", String.valueOf(problem.getMessage())));
  }
}
