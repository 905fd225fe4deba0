package io.fencewire.service.devices;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DeviceMessage.AskFormerPeers;
import io.fencewire.bus.message.DeviceMessage.FormerPeers;
import io.fencewire.bus.message.DeviceMessage.OutdatedPeer;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.bus.message.DirectMessage.Handled;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.policy.MemberPatterns;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.devices.HubStanding.Phase;
import io.fencewire.service.presence.PeerRecorder;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The part of a node that deals with the device list. A hub keeps the list here. Any other node reports to a hub, and passes its queries on. */
@SuppressWarnings("NullAway.Init") // some fields are set when it starts
public final class DeviceVerticle extends VerticleBase {
  private static final long QUERY_MILLIS = 20_000;

  /** So many queries are sent to hubs at a time. Further ones wait, because a node limits its requests in flight. */
  private static final int QUERIES_MAX = 64;

  private final DeviceSettings settings;
  private final PeerRecorder recorder;
  private final AuthorCollector authors;
  private NodeBus bus;
  private HubFinder hubs;
  private @Nullable DeviceListService list;
  private @Nullable DeviceQueryServer queries;
  private Runnable removeHealthCheck = () -> {};
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private int running;

  /** The recorder and the collector are used only on a hub. */
  public DeviceVerticle(DeviceSettings settings, PeerRecorder recorder, AuthorCollector authors) {
    this.settings = settings;
    this.recorder = recorder;
    this.authors = authors;
  }

  @Override
  public Future<?> start() {
    bus = new NodeBus(vertx, settings.node());
    hubs = new HubFinder(vertx, PeerNetwork.of(vertx, settings.node()), bus);
    if (settings.isEdge() || bus.policy() != null) {
      new StatusReporter(
              vertx, hubs, settings.isLasting(), () -> settings.isEdge() || usesOtherHubs())
          .start();
    }
    DiskJournal journal = settings.journal();
    return (journal == null ? Future.succeededFuture() : startList(journal))
        .compose(started ->
            bus.listenInJson(bus.addresses().devices(), this::answerApplication).completion());
  }

  private Future<?> startList(DiskJournal journal) {
    DeviceListService service =
        new DeviceListService(vertx, settings, journal, hubs, recorder, authors);
    DeviceQueryServer server = new DeviceQueryServer(vertx, hubs, service, journal);
    return service.start().compose(loaded -> {
      list = service;
      queries = server;
      AtomicReference<String> finding = new AtomicReference<>("");
      vertx.setPeriodic(
          1_000,
          timer -> finding.set(
              service.sync().standings().stream().anyMatch(hub -> hub.phase() == Phase.COPYING)
                  ? "this hub is still copying the device list of another"
                  : ""));
      removeHealthCheck = bus.health()
          .add(HealthRegistry.Subject.REDUNDANCY, () -> Future.succeededFuture(finding.get()));
      return Future.all(
          hubs.network()
              .handle(
                  DeviceCodec.TOPIC, request -> server.answer(request.from(), "", request.body())),
          bus.listen(bus.addresses().deviceList(bus.jvm()), message -> answerPart(server, message))
              .completion(),
          bus.listen(bus.addresses().deviceList(), message -> {
                if (message.body() instanceof OutdatedPeer refused) {
                  service.refused(refused);
                } else {
                  answerPart(server, message);
                }
              })
              .completion());
    });
  }

  @Override
  public Future<?> stop() {
    removeHealthCheck.run();
    return list == null ? Future.succeededFuture() : list.stop();
  }

  /** Whether the network has hubs with a role, and this node is none of them. */
  private boolean usesOtherHubs() {
    PolicyState state = bus.policy();
    return state != null
        && !state.hubs().roles().contains(state.status().role())
        && !hubs.hubsOfPolicy().isEmpty();
  }

  private void answerPart(DeviceQueryServer server, Message<BusRecord> message) {
    if (message.body() instanceof RoleQuestion.AskStats
        && usesOtherHubs()) { // its list has only its neighbours, and must raise no alert
      message.reply(new ReplyException(ReplyFailure.NO_HANDLERS, "this node is no hub"));
      return;
    }
    Future<? extends BusRecord> reply;
    if (message.body() instanceof Asked asked) {
      // Its topic is the JVM that asks.
      reply = server
          .answer(asked.peer(), asked.topic(), Buffer.buffer(asked.body().unwrap()))
          .map(body -> new Handled(Bytes.wrap(body.getBytes())));
    } else {
      reply = message.body() instanceof AskFormerPeers
          ? server.formerPeers().map(FormerPeers::new)
          : server.stats();
    }
    reply.onComplete(
        answer -> NodeBus.answer(message, answer),
        problem -> NodeBus.fail(message, NodeBus.BUSY, String.valueOf(problem.getMessage())));
  }

  private void answerApplication(Message<Object> message) {
    DeviceQueryServer own = queries;
    bus.call(() -> {
          JsonObject query = (JsonObject) message.body();
          return own != null && !usesOtherHubs() ? own.execute(query) : askHub(query);
        })
        .otherwise(DeviceQueryServer::error)
        .onSuccess(message::reply);
  }

  private Future<JsonObject> askHub(JsonObject query) {
    String verb = query.getString("do");
    boolean isOfEnroller = Set.of("lastGrant", "holders").contains(verb);
    if (!isOfEnroller && !Set.of("devices", "locate").contains(verb)) {
      return Future.failedFuture("node '" + settings.node() + "' is no hub, and only a hub can "
          + (verb.equals("trace") ? "trace a message" : "change the device list")
          + "; run the command on a hub's machine, or ask its admin port" + hubNames(query));
    }
    Buffer request =
        Buffer.buffer().appendByte((byte) DeviceCodec.QUERY).appendBuffer(query.toBuffer());
    return inTurn(request, query.getLong("millis", QUERY_MILLIS))
        .map(reply -> reply.isEmpty() && isOfEnroller
            ? JsonObject.of("isWithoutList", true)
            : reply
                .orElseThrow(() -> new IllegalStateException(
                    "no hub of this node keeps a device list; that needs a directory"))
                .toJsonObject());
  }

  /** A sentence with the hubs that the asker may see; empty if there is none. */
  private String hubNames(JsonObject query) {
    PolicyState state = bus.policy();
    if (state == null) {
      return "";
    }
    MemberPatterns scope = DeviceSelector.scopeOf(query);
    String names = hubs.hubsOfPolicy().stream()
        .map(hub -> state.current().member(hub, state.issuerOf(hub)).name())
        .filter(name -> !name.isEmpty() && (scope == null || scope.matches(name)))
        .map(name -> "'" + name + "'")
        .distinct()
        .sorted()
        .collect(Collectors.joining(", "));
    return names.isEmpty() ? "" : ". The hubs are " + names;
  }

  private Future<Optional<Buffer>> inTurn(Buffer request, long millis) {
    LongSupplier nanoTime = RuntimeEnvironment.of(vertx).nanoTime();
    long until = nanoTime.getAsLong() + millis * 1_000_000;
    Promise<Void> turn = Promise.promise();
    if (running++ < QUERIES_MAX) {
      turn.complete();
    } else {
      waiting.add(turn::complete);
    }
    return turn.future()
        .compose(due -> until - nanoTime.getAsLong() < 1_000_000
            ? Future.<Optional<Buffer>>failedFuture("earlier queries have taken all of its time")
            : hubs.ask(request, Duration.ofNanos(until - nanoTime.getAsLong())))
        .andThen(end -> {
          running--;
          if (!waiting.isEmpty()) {
            bus.run(context, waiting.remove());
          }
        });
  }
}
