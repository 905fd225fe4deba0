package io.fencewire.service.enrol;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.MemberMessage.Document;
import io.fencewire.bus.message.MemberMessage.EnrolmentStep;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.EnrolmentAnswer;
import io.fencewire.policy.EnrolmentApplication;
import io.fencewire.policy.EnrolmentSettings;
import io.fencewire.policy.Invitation;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.EnrolmentMessage;
import io.fencewire.service.members.MembershipStore;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The part of a member that deals with enrolment. It applies for this node, forwards the applications of others, and runs the node's enroller. */
@SuppressWarnings("NullAway.Init") // some fields are set when it starts
public final class EnrolmentVerticle extends VerticleBase {
  private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(8);

  private final String node;
  private final MembershipStore store;
  private final SigningIdentity identity;
  private final EnrolmentSettings settings;
  private final @Nullable DiskJournal journal;
  private final RandomGenerator random;
  private NodeBus bus;
  private PeerNetwork network;
  private EnrolmentClient client;
  private @Nullable EnrollerService enroller;
  private Runnable removeHealthCheck = () -> {};

  /**
   * For the node with this name.
   *
   * @param journal that of the directory for an enroller's ledger; null if this JVM has none
   * @param random must be unpredictable
   */
  public EnrolmentVerticle(
      String node,
      MembershipStore store,
      SigningIdentity identity,
      EnrolmentSettings settings,
      @Nullable DiskJournal journal,
      RandomGenerator random) {
    this.node = node;
    this.store = store;
    this.identity = identity;
    this.settings = settings;
    this.journal = journal;
    this.random = random;
  }

  @Override
  public Future<?> start() {
    bus = new NodeBus(vertx, node);
    network = PeerNetwork.of(vertx, node);
    client = new EnrolmentClient(vertx, node, store, identity, settings, random.nextLong());
    removeHealthCheck = bus.health().add(HealthRegistry.Subject.ENROLMENT, this::finding);
    return (settings.applies()
            ? SingleJvmGuard.claim(
                bus,
                "applicant",
                "another JVM of node '" + node
                    + "' has network.enrolCode or network.enrollers too. A node that enrols runs in one JVM; invite a clustered node by its name")
            : Future.<Void>succeededFuture())
        .compose(alone -> startEnroller())
        .compose(started -> Future.all(
            bus.listen(bus.addresses().enrolment(bus.jvm()), EnrolmentStep.class, this::takeStep)
                .completion(),
            bus.listenInJson(
                    bus.addresses().enrolment(),
                    message -> message.reply(JsonObject.of("refusal", client.refusal())))
                .completion(),
            settings.applies()
                ? bus.onEvent(this::onEvent).completion()
                : Future.succeededFuture()));
  }

  private Future<?> startEnroller() {
    Invitation key = settings.enrollerKey();
    if (key == null) {
      return Future.succeededFuture();
    }
    if (journal == null) {
      return Future.failedFuture(
          new IllegalStateException(
              "this JVM of node '" + node
                  + "' has no directory for the ledger of network.enrollerKey; set that key only in a JVM that runs gossip"));
    }
    EnrollerService service =
        new EnrollerService(vertx, bus, store.state(), store.keyOf(key), journal, random);
    return SingleJvmGuard.claim(
            bus,
            store.keyOf(key).peerId().toString(),
            "another JVM of node '" + node
                + "' has this network.enrollerKey too. Each would keep a ledger of its own, so set the key in one JVM only")
        .compose(alone -> service.start())
        .compose(loaded -> {
          enroller = service;
          service.tick();
          vertx.setPeriodic(1_000, timer -> service.tick());
          return Future.all(
              bus.listenInJson(
                      bus.addresses().enrollerUsage(), message -> message.reply(service.usage()))
                  .completion(),
              bus.listenInJson(
                      bus.addresses().enroller(),
                      message -> bus.call(() -> service.createCodes((JsonObject) message.body()))
                          .otherwise(problem -> JsonObject.of(
                              "error",
                              String.valueOf(problem.getMessage()),
                              "isArgument",
                              problem instanceof IllegalArgumentException))
                          .onSuccess(message::reply))
                  .completion());
        });
  }

  @Override
  public Future<?> stop() {
    removeHealthCheck.run();
    return Future.succeededFuture();
  }

  private Future<String> finding() {
    Promise<String> found = Promise.promise();
    bus.run(
        context, () -> found.complete(enroller == null ? client.finding() : enroller.obstacle()));
    return found.future();
  }

  private void onEvent(PeerEvent event) {
    if (event instanceof PeerEvent.Connected) {
      client.admitted();
    }
    if (event instanceof PeerEvent.Abandoned end
        && end.reason() == CloseReason.NOT_ADMITTED
        && end.origin() == CloseOrigin.PEER) {
      client.refusedByPeer(RuntimeEnvironment.of(vertx).nanoTime().getAsLong() / 1_000_000);
    }
  }

  private void takeStep(Message<EnrolmentStep> message) {
    EnrolmentStep step = message.body();
    Future<Bytes> reply = step.applicant() != null
        ? forward(step.applicant(), step.body())
        : step.body().size() == 0
            ? client.apply()
            : client.answered(step.sent(), step.body()).map(Bytes.EMPTY);
    reply.onComplete(
        bytes -> NodeBus.answer(message, new Document(bytes)),
        problem -> NodeBus.fail(message, 0, String.valueOf(problem.getMessage())));
  }

  /** Only the node that has authenticated may apply, and only to an enroller of the policy, so that no stranger can start searches. */
  private Future<Bytes> forward(PeerId applicant, Bytes body) {
    return FutureLoops.decode(() -> EnrolmentApplication.decode(body))
        .compose(application -> {
          EnrollerEntry entry = Objects.requireNonNull(store.state().current().policy())
              .enroller(application.enroller());
          return entry == null || entry.isRetired() || !application.device().equals(applicant)
              ? Future.failedFuture(
                  "the application is that of another node, or its enroller is unknown or retired")
              : network
                  .request(
                      entry.topic(),
                      Buffer.buffer(body.toArray()),
                      new PeerRequestOptions().setTimeout(FORWARD_TIMEOUT).setIdempotent(true))
                  .recover(problem -> Future.failedFuture("no node of the role '" + entry.hostRole()
                      + "' has answered for it"
                      + (problem instanceof PeerException failed ? ": " + failed.failure() : "")));
        })
        .map(answer -> answer.length() > EnrolmentMessage.BYTES_MAX
            ? EnrolmentAnswer.unreached("its answer is too long")
            : Bytes.wrap(answer.getBytes()))
        .otherwise(problem -> EnrolmentAnswer.unreached(String.valueOf(problem.getMessage())));
  }
}
