package io.fencewire.service.members;

import io.fencewire.api.OwnerOptions;
import io.fencewire.api.SilentReplicaException;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyEditor;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.identity.SigningIdentity;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Drafts, signs, stores and delivers the policies of one owner's command. It stops at a fork. */
final class PolicyWriter {
  private final Vertx vertx;
  private final OwnerStore store;
  private final SigningIdentity key;
  private final OwnerOptions options;
  private final PolicyPublisher publisher;
  private final PolicyState state;
  private boolean isOnline;
  private @Nullable Policy saved;
  private @Nullable Policy confirmed;

  PolicyWriter(
      Vertx vertx,
      OwnerStore store,
      SigningIdentity key,
      OwnerOptions options,
      PolicyPublisher publisher) {
    this.vertx = vertx;
    this.store = store;
    this.key = key;
    this.options = options;
    this.publisher = publisher;
    this.state = publisher.state();
  }

  /** Whether a member gets what is published. */
  boolean isOnline() {
    return isOnline;
  }

  /** A delivery has failed, and the command goes on without it. */
  void goOffline() {
    isOnline = false;
  }

  /** The last policy of this command that a member has stored; null if there is none. */
  @Nullable
  Policy confirmed() {
    return confirmed;
  }

  /** Adds to a failure what the command has changed before it. */
  Throwable explain(Throwable problem) {
    if (saved == null
        || problem instanceof SilentReplicaException
        || problem instanceof UnfinishedChangeException) {
      return problem;
    }
    String done = confirmed == null
        ? saved.version() + " is signed, and the next command delivers it"
        : confirmed.version() + " is in force";
    return new UnfinishedChangeException(
        "policy " + done + ", but this command has stopped: " + problem.getMessage(),
        problem,
        confirmed != null);
  }

  PolicyEditor draft() {
    return PolicyEditor.after(store.policy());
  }

  /** A draft is signed only to judge by it. It reaches no node. */
  Policy preview(UnaryOperator<PolicyEditor> change) {
    return change.apply(draft()).sign(key);
  }

  /** Any peer can claim a fork, so that counts only if no other member was reached. */
  boolean isForked() {
    return state.current().version().isAfter(store.policy().version())
        || (!isOnline && state.lastFork() != null);
  }

  private Future<Void> checkFork() {
    return !isForked()
        ? Future.succeededFuture()
        : Future.failedFuture(
            new IllegalStateException(
                "the network has policy "
                    + Objects.requireNonNullElse(
                        state.lastFork(), state.current().version())
                    + ", which this directory has not signed; its last is "
                    + store.policy().version()
                    + ". Use the newest copy of the directory. If there is none, the owner key has leaked: recover with the root key"));
  }

  Future<Void> connect() {
    if (options.isOffline()) {
      return Future.failedFuture(new IllegalArgumentException(
          "this change needs the network; only new members and new roles can be added offline"));
    }
    return publisher
        .connect()
        .andThen(end -> isOnline = end.succeeded())
        .transform(end -> checkFork()
            .compose(same ->
                end.succeeded() ? Future.succeededFuture() : Future.failedFuture(end.cause())));
  }

  /** Signs, stores and delivers a draft. One without a change is not signed. */
  Future<Void> publish(PolicyEditor draft, List<Manifest> manifests) {
    return checkFork().compose(same -> {
      if (!isOnline
          && store.policy().format() > 1
          && store.history().undelivered >= PolicyEditor.ANCESTORS_MAX) {
        throw new IllegalStateException(
            "no member has the last " + PolicyEditor.ANCESTORS_MAX
                + " changes, and members could not tell a further one from a fork. Make this change online");
      }
      Policy next = draft.isSameAs(store.policy()) ? store.policy() : draft.sign(key);
      List<Manifest> all = Stream.concat(
              manifests.stream(), state.current().manifests().values().stream())
          .toList();
      return vertx
          .executeBlocking(() -> {
            store.save(next, all);
            return next;
          })
          .compose(done -> {
            saved = next;
            state.adopt(next, all);
            return isOnline
                ? publisher.confirm().andThen(end -> {
                  if (end.succeeded()) {
                    store.history().undelivered = 0;
                    confirmed = next;
                  }
                })
                : Future.succeededFuture();
          });
    });
  }
}
