package io.fencewire.service.enrol;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.FutureLoops;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.EnrolmentAnswer;
import io.fencewire.policy.EnrolmentAnswer.Outcome;
import io.fencewire.policy.EnrolmentApplication;
import io.fencewire.policy.EnrolmentSettings;
import io.fencewire.policy.MemberCertificate;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.service.members.MembershipStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The device's side of an enrolment. The node's dials are its attempts. To be used on one context. */
final class EnrolmentClient {
  private static final Logger LOG = LoggerFactory.getLogger(EnrolmentClient.class);

  /** A node that its peers refuse applies again at most this often, because a seal may have omitted it. */
  private static final long AGAIN_MILLIS = 600_000;

  /** A refusal that comes so soon after the node has begun to apply again may still be one of its grant. */
  private static final long LATE_REFUSAL_MILLIS = 15_000;

  private final Vertx vertx;
  private final String node;
  private final MembershipStore store;
  private final PolicyState state;
  private final SigningIdentity identity;
  private final EnrolmentSettings settings;
  private final long nonce;
  private final EnrollerSelector enrollers;
  private Future<?> saving = Future.succeededFuture();
  private String problem = "no hub or gateway has answered yet";
  // Why its peers refuse its grant, if it can't apply again either.
  private String exclusion = "";
  private @Nullable Long appliedAgainAt;

  EnrolmentClient(
      Vertx vertx,
      String node,
      MembershipStore store,
      SigningIdentity identity,
      EnrolmentSettings settings,
      long nonce) {
    this.vertx = vertx;
    this.node = node;
    this.store = store;
    this.state = store.state();
    this.identity = identity;
    this.settings = settings;
    this.nonce = nonce;
    this.enrollers = new EnrollerSelector(settings);
  }

  /** Why the node has no grant; empty if it does not apply. */
  String finding() {
    return state.applicant() == null ? exclusion : "this node is not enrolled: " + problem;
  }

  /** The reason, if the last decision of an enroller was a refusal or if all are full; else empty. */
  String refusal() {
    return state.applicant() == null ? "" : enrollers.refusal();
  }

  private void report(String latest) {
    if (!latest.equals(problem)) {
      LOG.warn("{}: this node is not enrolled, and keeps applying: {}", node, latest);
    }
    problem = latest;
  }

  /** A peer has admitted this node. */
  void admitted() {
    exclusion = "";
  }

  /** A hub has refused this node. It may have missed the policy with a seal, which an applicant gets. */
  void refusedByPeer(long nowMillis) {
    long sinceMillis = appliedAgainAt == null ? Long.MAX_VALUE : nowMillis - appliedAgainAt;
    if (settings.applies() && state.applicant() == null && sinceMillis >= AGAIN_MILLIS) {
      appliedAgainAt = nowMillis;
      problem = "a peer has refused its grant, so it asks whether it may apply again";
      state.setApplicant(store.invitationCertificate());
    } else if (appliedAgainAt != null && sinceMillis >= LATE_REFUSAL_MILLIS) {
      state.setApplicant(
          null); // the owner has ended the image's invitation, so only the grant can admit it
    }
  }

  /** A peer has invited an application. The result is empty if there is none to send. */
  Future<Bytes> apply() {
    Policy policy = state.forHandshake().policy();
    if (state.applicant() == null || policy == null) {
      if (!state.self().isEnrolled()) {
        report("its invitation only permits to apply; set network.enrolCode or network.enrollers");
      }
      return Future.succeededFuture(Bytes.EMPTY);
    }
    EnrollerEntry own =
        policy.enrollerOf(identity.peerId(), state.self().certificate().issuer());
    EnrollerEntry enroller = enrollers.choose(policy);
    Issuer grant = state.self().certificate().issuer();
    if (own != null
        && (own.seal() == null
            || enroller == null
            || !own.member(Objects.requireNonNull(grant)).isActive())) {
      exclusion =
          own.seal() != null && own.member(Objects.requireNonNull(grant)).isActive()
              ? "a peer has refused this node, so the seal of enroller '" + own.name()
                  + "' omits it. Give it a code of another enroller, or seal that one again"
              : "";
      state.setApplicant(null); // it is suspended or removed, or no other enroller is open to it
      return Future.succeededFuture(Bytes.EMPTY);
    }
    if (enroller == null) {
      report("policy " + policy.version() + " lacks "
          + (settings.enrollers().isEmpty()
              ? "the enroller of its code"
              : "the enrollers " + settings.enrollers())
          + ", or the owner has retired that");
      return Future.succeededFuture(Bytes.EMPTY);
    }
    return vertx
        .executeBlocking(
            () -> EnrolmentApplication.sign(
                state.network(),
                identity,
                enroller.key(),
                nonce,
                settings.hasCodeOf(enroller) ? settings.code() : null,
                settings.data()),
            false)
        .map(EnrolmentApplication::encode);
  }

  /** Takes the answer to one of its applications. It never fails, because the next dial applies again. */
  Future<?> answered(Bytes sent, Bytes bytes) {
    if (state.applicant() == null) {
      return Future.succeededFuture();
    }
    return FutureLoops.decode(() -> EnrolmentApplication.decode(sent))
        .compose(application -> vertx
            .executeBlocking(
                () -> EnrolmentAnswer.decode(state.network(), application, bytes, identity::verify),
                false)
            .otherwise(failure -> EnrolmentAnswer.of(
                Outcome.UNREACHED, "the answer is invalid: " + failure.getMessage()))
            .compose(answer -> take(application, answer)))
        .otherwise(failure -> {
          report("it can't store its grant: " + failure.getMessage());
          return null;
        });
  }

  private Future<Void> take(EnrolmentApplication application, EnrolmentAnswer answer) {
    if (answer.outcome() == Outcome.GRANTED) {
      return accept(answer.content());
    }
    Policy policy = state.forHandshake().policy();
    EnrollerEntry enroller = policy == null ? null : policy.enroller(application.enroller());
    // The answer of a slow enroller may come after the grant of another.
    if (enroller != null && state.applicant() != null) {
      enrollers.answered(enroller, answer);
      report(enrollers.problem());
    }
    return Future.succeededFuture();
  }

  private Future<Void> accept(Bytes grant) {
    Future<Void> saved = saving.transform(earlier -> state.applicant() == null
        ? Future.succeededFuture()
        : new DiskExecutor(vertx).executeBlocking(() -> {
          store.saveGrant(MemberCertificate.accept(state.network(), grant, identity));
          return null;
        }));
    saving = saved;
    return saved;
  }
}
