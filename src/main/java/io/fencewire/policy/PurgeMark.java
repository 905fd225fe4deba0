package io.fencewire.policy;

import io.fencewire.common.Sha256;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import java.nio.charset.StandardCharsets;

/**
 * A digest in a manifest that says that a key was removed with a purge. No manifest lists the messages that all replicas
 * have evicted, so without it a hub could not tell whether the owner has meant to revoke those.
 */
public final class PurgeMark {
  private static final byte[] PREFIX = "fencewire purge".getBytes(StandardCharsets.US_ASCII);

  private PurgeMark() {}

  /** The mark of a node's or an invitation's key. */
  public static Bytes of(PeerId key) {
    return Bytes.wrap(
        Sha256.of(new ByteWriter(64).bytes(PREFIX).bytes(key.toBytes()).toArray()));
  }

  /** Whether the owner has revoked all messages of an author. */
  public static boolean isPurged(PolicyState state, PeerId author) {
    Authorizer current = state.current();
    Policy policy = current.policy();
    Issuer issuer = state.namingIssuerOf(author);
    PeerId key = policy == null || policy.lists(author) || policy.enrollerOf(author, issuer) != null
        ? author
        : Issuer.keyOf(issuer);
    return key != null
        && current.member(author, issuer).state() == MemberState.REMOVED
        && current.manifests().values().stream().anyMatch(one -> one.has(of(key).toArray()));
  }
}
