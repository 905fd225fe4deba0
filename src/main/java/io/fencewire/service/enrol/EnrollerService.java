package io.fencewire.service.enrol;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequest;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PeerIssuerClient;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.EnrolledNode;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.EnrolmentAnswer;
import io.fencewire.policy.EnrolmentAnswer.Outcome;
import io.fencewire.policy.EnrolmentApplication;
import io.fencewire.policy.EnrolmentCode;
import io.fencewire.policy.GrantQuery;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.Right;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.enrol.EnrolmentLedger.Claim;
import io.fencewire.service.enrol.EnrolmentLedger.RefusalException;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's enroller: it answers applications, makes codes, and lists its grants for the owner. To be used on one context. */
final class EnrollerService {
  private static final Logger LOG = LoggerFactory.getLogger(EnrollerService.class);

  /** The application's callback has this long. A later decision is dropped, and the device applies again. */
  private static final long CALLBACK_MILLIS = 6_000;

  /** The limit of the undecided applications that one member has forwarded. */
  private static final int FORWARDED_MAX = 64;

  /** So many names fit a request to a hub, also if JSON escapes each character. */
  private static final int HOLDERS_PAGE_SIZE = 500;

  private static final int UNDECIDED_MAX = 1_024;
  private static final long AUDIT_MILLIS = 5_000;
  private static final long HOLDERS_MILLIS = 4_000;
  private static final long START_MILLIS = 25_000;
  private static final int PARTIAL_AUDITS_MAX = 15;

  private final Vertx vertx;
  private final NodeBus bus;
  private final PeerNetwork network;
  private final PolicyState state;
  private final SigningIdentity key;
  private final RandomGenerator random;
  private final EnrolmentLedger ledger;
  private final LedgerFile file;
  private final Map<PeerId, Future<EnrolmentAnswer>> undecided = new HashMap<>();
  private final Map<PeerId, Integer> forwarded = new HashMap<>();
  private Future<?> handler = Future.failedFuture("it has no handler yet");
  private Future<?> auditing = Future.succeededFuture();
  private final Promise<Void> firstAudit = Promise.promise();
  // Whether a hub with a complete list has agreed with the ledger since the start.
  private boolean isConfirmed;
  private int partialAudits;
  private long ticks;
  private String auditProblem = "no hub has answered yet";
  // Why the ledger can't be trusted any more; empty if it can.
  private String defect = "";

  EnrollerService(
      Vertx vertx,
      NodeBus bus,
      PolicyState state,
      SigningIdentity key,
      DiskJournal journal,
      RandomGenerator random) {
    this.vertx = vertx;
    this.bus = bus;
    this.network = PeerNetwork.of(vertx, bus.addresses().node());
    this.state = state;
    this.key = key;
    this.random = random;
    this.ledger = new EnrolmentLedger(key.peerId());
    this.file = new LedgerFile(vertx, journal, key.peerId(), ledger);
  }

  Future<?> start() {
    return file.load().onSuccess(isWhole -> {
      if (!isWhole) {
        stopGranting("its ledger " + file.name() + " is damaged");
      }
    });
  }

  private void stopGranting(String why) {
    defect = why + ", so it could repeat a serial or a code. Retire it, and add another enroller";
    LOG.error(
        "{}: this node's enroller grants no further name: {}", bus.addresses().node(), defect);
  }

  private @Nullable EnrollerEntry entry() {
    Policy policy = state.current().policy();
    return policy == null ? null : policy.enroller(key.peerId());
  }

  /** Call it each second. */
  void tick() {
    file.retry();
    // Each audit reads the whole device list, so only the wait for the first one asks every second.
    boolean isAuditDue = ++ticks % (isConfirmed ? 60 : isAudited() ? 10 : 1) == 0;
    EnrollerEntry entry = entry();
    if (entry == null || state.denial(Right.HANDLE, entry.topic()) != null) {
      return;
    }
    if (handler.failed()) {
      handler = network.handle(entry.topic(), this::answer);
    }
    if (auditing.isComplete() && defect.isEmpty() && !entry.isRetired() && isAuditDue) {
      auditing = audit();
    }
  }

  /** A grant that the hubs know, and the ledger does not, shows that the ledger was lost or restored, or that the key was copied. */
  private Future<?> audit() {
    return askHub(JsonObject.of("do", "lastGrant"), AUDIT_MILLIS).onSuccess(reply -> {
      compareWithLedger("a hub knows", reply.getLong("serial", 0L));
      if (reply.getLong("repeated", 0L) > 0) {
        stopGranting("two devices have its serial " + reply.getLong("repeated")
            + ". The ledger was restored, or its key was copied");
      }
      isConfirmed |=
          reply.getBoolean("isWithoutList", false) || reply.getBoolean("isComplete", false);
      // A hub that was restored with the ledger has a list that is just as old. So an enroller
      // that has worked before waits for the other hubs too, but not for one that stays down.
      if (isConfirmed
          || (reply.containsKey("serial")
              && ledger.serials() > 0
              && ++partialAudits > PARTIAL_AUDITS_MAX)) {
        firstAudit.tryComplete();
      }
      auditProblem = reply.getString("error", "a hub has not answered yet");
    });
  }

  /** Queries the device list. A failure is a reply with an {@code error}. */
  private Future<JsonObject> askHub(JsonObject query, long millis) {
    return new JsonBus(vertx, bus)
        .askNear(
            bus.addresses().devices(),
            query.put("enroller", key.peerId().toString()).put("millis", millis),
            2 * millis)
        .otherwise(problem -> JsonObject.of("error", String.valueOf(problem.getMessage())));
  }

  private void compareWithLedger(String source, long serial) {
    if (defect.isEmpty() && serial > ledger.serials()) {
      stopGranting(source + " its serial " + serial + ", and its ledger ends at " + ledger.serials()
          + ". The ledger was lost or restored, or its key was copied");
    }
  }

  private boolean isAudited() {
    return firstAudit.future().isComplete();
  }

  /** Its {@code grants} and their {@code limit}; empty while the policy lacks it. */
  JsonObject usage() {
    EnrollerEntry entry = entry();
    return entry == null
        ? new JsonObject()
        : JsonObject.of("grants", ledger.serials(), "limit", entry.serialMax());
  }

  /** Why it can't grant a name now; empty if it can. */
  String obstacle() {
    EnrollerEntry entry = entry();
    if (entry == null) {
      return "this node's policy does not list the enroller of network.enrollerKey";
    }
    // The hubs may forget a removed device, and then only the policy has its serial.
    compareWithLedger("the policy has", entry.removed().last());
    String why;
    if (entry.isRetired()) {
      why = "the owner has retired it. Take network.enrollerKey out of this node's configuration";
    } else if (state.denial(Right.HANDLE, entry.topic()) != null) {
      why = "only an active node of the role '" + entry.hostRole() + "' may answer for it";
    } else if (!defect.isEmpty()) {
      why = defect;
    } else if (isFull()) {
      why = limitReached() + ". Retire it, and add another enroller";
    } else if (!isAudited()) {
      why = "it has yet to compare its ledger with the hubs' device list: " + auditProblem;
    } else {
      return "";
    }
    return "enroller '" + entry.name() + "' can't enrol, because " + why;
  }

  private boolean isFull() {
    EnrollerEntry entry = entry();
    return entry != null && ledger.isFull(entry);
  }

  private String limitReached() {
    return "it has reached its limit of " + ledger.serials() + " grants";
  }

  /** The answer while it has an {@link #obstacle}. */
  private Future<EnrolmentAnswer> declined() {
    return isFull()
        ? Future.succeededFuture(EnrolmentAnswer.of(Outcome.FULL, limitReached()))
        : unavailable(obstacle());
  }

  private Future<Buffer> answer(PeerRequest request) {
    Bytes body = Bytes.wrap(request.body().getBytes());
    if (body.size() > 0 && request.body().getByte(0) != EnrolmentApplication.KIND) {
      return new PeerIssuerClient(bus, network::request)
          .isOwner(request.from())
          .compose(isOwner ->
              isOwner ? listGrants(body) : Future.failedFuture("only the owner may ask for this"));
    }
    PeerId from = request.from();
    if (forwarded.getOrDefault(from, 0) >= FORWARDED_MAX || undecided.size() >= UNDECIDED_MAX) {
      return Future.succeededFuture(
          Buffer.buffer(EnrolmentAnswer.unreached("the enroller is busy").toArray()));
    }
    forwarded.merge(from, 1, Integer::sum);
    return vertx
        .executeBlocking(() -> verify(body), false)
        .compose(application -> decideOnce(application)
            .compose(answer ->
                vertx.executeBlocking(() -> answer.sign(state.network(), application, key), false)))
        .map(signed -> Buffer.buffer(signed.toArray()))
        .andThen(end ->
            forwarded.computeIfPresent(from, (same, count) -> count == 1 ? null : count - 1));
  }

  private EnrolmentApplication verify(Bytes body) throws WireException {
    EnrolmentApplication application = EnrolmentApplication.decode(body);
    if (!application.enroller().equals(key.peerId())
        || !application.isAuthentic(state.network(), key::verify)) {
      throw new WireException(
          "the application is for another enroller, or its device has not signed it");
    }
    return application;
  }

  /** A device applies through each of its hubs at once. */
  private Future<EnrolmentAnswer> decideOnce(EnrolmentApplication application) {
    Future<EnrolmentAnswer> known = undecided.get(application.device());
    if (known != null) {
      return known;
    }
    Future<EnrolmentAnswer> answer = decide(application);
    undecided.put(application.device(), answer);
    return answer.andThen(end -> undecided.remove(application.device()));
  }

  private Future<EnrolmentAnswer> decide(EnrolmentApplication application) {
    EnrolledNode earlier = ledger.grantOf(application.device());
    if (earlier != null) {
      // Its first answer may have been lost, and another enroller may have granted since.
      return unlessHeld(earlier.identity(), earlier.grant().name(), true, () -> granted(earlier));
    }
    // The holder of a used or expired code learns that from a full enroller too.
    if (!obstacle().isEmpty() && !(application.hasCode() && isFull())) {
      return declined();
    }
    if (application.hasCode()) {
      return grant(() -> ledger.claimOfCode(
          application, RuntimeEnvironment.of(vertx).wallMillis().getAsLong()));
    }
    return new JsonBus(vertx, bus)
        .askNear(
            bus.addresses().enrolmentApprover(),
            JsonObject.of(
                "peer",
                application.device().toString(),
                "data",
                application.data().toArray()),
            CALLBACK_MILLIS)
        .otherwise(problem -> JsonObject.of(
            "outcome",
            "failed",
            "text",
            NodeBus.isAbsence(problem)
                ? "it takes only codes, until an application approves devices"
                : "its application has not decided"))
        .compose(decision -> switch (decision.getString("outcome")) {
          case "approved", "replacing" ->
            grant(() -> EnrolmentLedger.claimOfApproval(
                Objects.requireNonNull(entry()),
                application.device(),
                decision.getString("text"),
                decision.getString("outcome").equals("replacing")));
          case "refused" -> refused(decision.getString("text"));
          case "deferred" ->
            Future.succeededFuture(
                EnrolmentAnswer.of(Outcome.DEFERRED, decision.getString("text")));
          default -> unavailable(decision.getString("text"));
        });
  }

  private static Future<EnrolmentAnswer> refused(@Nullable String reason) {
    return Future.succeededFuture(EnrolmentAnswer.of(Outcome.REFUSED, String.valueOf(reason)));
  }

  private static Future<EnrolmentAnswer> unavailable(String reason) {
    return Future.succeededFuture(EnrolmentAnswer.of(Outcome.UNAVAILABLE, reason));
  }

  private interface ClaimSource {
    Claim get() throws RefusalException;
  }

  private Future<EnrolmentAnswer> grant(ClaimSource source) {
    try {
      Claim claim = source.get();
      return unlessHeld(claim.device(), claim.name(), claim.replaces(), () -> grantNow(claim));
    } catch (RefusalException refusal) {
      return refused(refusal.getMessage());
    }
  }

  private Future<EnrolmentAnswer> unlessHeld(
      PeerId device, String name, boolean replaces, Supplier<Future<EnrolmentAnswer>> then) {
    return refusalOfOthers(List.of(name), replaces, device)
        .compose(
            refusal -> refusal.isEmpty() ? then.get() : refused(refusal),
            problem -> unavailable(String.valueOf(problem.getMessage())));
  }

  /**
   * Asks a hub about those names that another enroller can grant too. That one may be down, so its ledger can't be asked.
   *
   * @param names the parts after the prefix
   * @param device null for codes
   * @return why a grant of another enroller forbids one of them; empty if none does. It fails if no hub knows
   */
  private Future<String> refusalOfOthers(
      List<String> names, boolean replaces, @Nullable PeerId device) {
    String prefix = Objects.requireNonNull(entry()).prefix();
    Policy policy = Objects.requireNonNull(state.current().policy());
    List<String> shared = names.stream()
        .map(name -> prefix + name)
        .filter(member -> policy.enrollersOf(member).size() > 1)
        .toList();
    Future<String> refusal = Future.succeededFuture("");
    for (int from = 0; from < shared.size(); from += HOLDERS_PAGE_SIZE) {
      JsonObject query = JsonObject.of(
          "do",
          "holders",
          "members",
          new JsonArray(shared.subList(from, Math.min(shared.size(), from + HOLDERS_PAGE_SIZE))),
          "replaces",
          replaces);
      if (device != null) {
        query.put("device", device.toString());
      }
      refusal = refusal.compose(
          earlier -> earlier.isEmpty() ? askForRefusal(query) : Future.succeededFuture(earlier));
    }
    return refusal;
  }

  private Future<String> askForRefusal(JsonObject query) {
    return askHub(query, HOLDERS_MILLIS)
        .compose(reply -> reply.containsKey("error")
            ? Future.failedFuture(new IllegalStateException(
                "no hub has said whether another enroller has granted the name: "
                    + reply.getString("error")))
            : Future.succeededFuture(reply.getString("refusal", "")));
  }

  private Future<EnrolmentAnswer> grantNow(Claim claim) {
    if (!obstacle().isEmpty()) { // it may have come while the callback or a hub was asked
      return declined();
    }
    EnrollerEntry entry = Objects.requireNonNull(entry());
    try {
      EnrolledNode node = ledger.grant(entry, claim);
      LOG.info(
          "{}: enroller '{}' grants the name '{}{}' to {}, with serial {}",
          bus.addresses().node(),
          entry.name(),
          entry.prefix(),
          node.grant().name(),
          node.identity(),
          node.grant().serial());
      return granted(node);
    } catch (RefusalException refusal) {
      return refused(refusal.getMessage());
    }
  }

  /** A failed write also shows in the node's health. */
  private Future<EnrolmentAnswer> granted(EnrolledNode node) {
    return file.save()
        .compose(saved -> vertx.executeBlocking(
            () -> new EnrolmentAnswer(
                Outcome.GRANTED,
                MemberCertificate.grant(state.network(), key, node.grant(), node.identity())),
            false))
        .otherwise(problem -> EnrolmentAnswer.of(Outcome.UNAVAILABLE, "it can't write its ledger"));
  }

  private Future<Buffer> listGrants(Bytes request) {
    return FutureLoops.decode(() -> GrantQuery.decode(request)).map(query -> {
      EnrollerEntry entry = Objects.requireNonNull(entry());
      return Buffer.buffer(
          query.answer(entry, ledger.grantsAfter(query.afterSerial()).stream()).toArray());
    });
  }

  /** Runs a command of the node's applications, which asks for codes. */
  Future<JsonObject> createCodes(JsonObject command) {
    List<String> members =
        command.getJsonArray("names").stream().map(String.class::cast).toList();
    boolean replaces = command.getBoolean("replaces");
    // A node that has just started needs some seconds for its policy and for the first audit.
    return FutureLoops.awaitAtMost(vertx, firstAudit.future(), defect.isEmpty() ? START_MILLIS : 1)
        .compose(waited -> {
          requireNoObstacle();
          EnrollerEntry entry = Objects.requireNonNull(entry());
          return refusalOfOthers(members.stream().map(entry::suffixOf).toList(), replaces, null);
        })
        .compose(refusal -> refusal.isEmpty()
            ? createCodesNow(members, replaces, command.getLong("lifetimeMillis"))
            : Future.failedFuture(new IllegalArgumentException(refusal)));
  }

  private void requireNoObstacle() {
    if (!obstacle().isEmpty()) {
      throw new IllegalStateException(obstacle());
    }
  }

  private Future<JsonObject> createCodesNow(
      List<String> members, boolean replaces, long lifetimeMillis) {
    requireNoObstacle(); // it may have come while a hub was asked
    List<EnrolmentCode> codes = ledger.createCodes(
        Objects.requireNonNull(entry()),
        members,
        RuntimeEnvironment.of(vertx).wallMillis().getAsLong() + lifetimeMillis,
        replaces,
        random);
    return file.save()
        .map(saved -> JsonObject.of(
            "codes", new JsonArray(codes.stream().map(EnrolmentCode::encode).toList())));
  }
}
