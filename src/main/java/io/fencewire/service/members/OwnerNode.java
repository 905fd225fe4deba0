package io.fencewire.service.members;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.SignatureCheck;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Vertx;

/** What the steps of one command of the owner share. */
record OwnerNode(
    Vertx vertx,
    NodeBus bus,
    PolicyPublisher publisher,
    NetworkSurvey survey,
    SignatureCheck check) {
  PolicyState state() {
    return publisher.state();
  }

  MemberStatus member(PeerId node) {
    return state().current().member(node, survey.issuerOf(node));
  }

  Bytes digest(Batch batch) {
    return Bytes.wrap(batch.digest(state().network().id()));
  }

  /** Whether a manifest has this digest. */
  boolean isKept(Bytes digest) {
    byte[] bytes = digest.toArray();
    return state().current().manifests().values().stream().anyMatch(kept -> kept.has(bytes));
  }

  long now() {
    return RuntimeEnvironment.of(vertx).nanoTime().getAsLong();
  }
}
