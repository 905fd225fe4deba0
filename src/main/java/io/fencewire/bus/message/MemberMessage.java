package io.fencewire.bus.message;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the JVMs of a member of a private network tell each other. */
public sealed interface MemberMessage extends BusRecord {
  /**
   * A JVM has a policy. It is published with each change, and repeated.
   *
   * @param member the network and this node's certificate, encoded
   * @param version the policy's version, encoded
   * @param manifests the hashes of the manifests that it has
   * @param hubs those that it knows, encoded
   * @param hubRoles the roles whose hubs it follows
   */
  record PolicyNotice(
      String jvm,
      Bytes member,
      Bytes version,
      List<Bytes> manifests,
      Bytes hubs,
      List<String> hubRoles)
      implements MemberMessage {}

  /** Asks all JVMs for a {@link PolicyNotice}, and to follow the hubs of these roles. */
  record AskNotices(List<String> hubRoles) implements MemberMessage {}

  /** Asks one JVM for a manifest, or with an empty hash for its policy. */
  record AskDocument(Bytes hash) implements MemberMessage {}

  /** Asks one JVM for its own part of a list that the owner has asked for, with the owner's call. */
  record AskPage(Bytes call) implements MemberMessage {}

  /**
   * A server passes on a step of an enrolment. Answered with a {@link Document} for the peer.
   *
   * @param applicant the peer that has sent this application; null if this node applies
   * @param body in that case the answer, or empty if the peer invites the application
   * @param sent what this node has sent to get that answer; else empty
   */
  record EnrolmentStep(@Nullable PeerId applicant, Bytes body, Bytes sent)
      implements MemberMessage {}

  /** The reply; empty if it has none. */
  record Document(Bytes bytes) implements MemberMessage {}

  /** The policy or the manifests of this JVM have changed. */
  record PolicyChanged() implements MemberMessage {}

  /** These ranges of message numbers were accepted, and are void now. Before that, some that were void have become valid again. */
  record Invalidated(List<LogRange> messages, List<LogRange> validAgain) implements MemberMessage {
    /** Nothing is valid again. */
    public Invalidated(List<LogRange> messages) {
      this(messages, List.of());
    }
  }

  /** Asks a JVM to publish the {@link Invalidated} messages that it still stores, and to reply with them. If it is published, the instances of groups repeat theirs. */
  record AskInvalidated() implements MemberMessage {}

  /** Does the network let this node in? Answered with {@link Admission}. */
  record AskAdmission() implements MemberMessage {}

  /**
   * Whether the network lets this node in.
   *
   * @param finding what health says; empty if the node is admitted
   * @param refusal why the node is shut out; empty if it is admitted, or may only have to wait
   */
  record Admission(String finding, String refusal) implements MemberMessage {}

  /** Asks gossip for all {@link Invalidated} messages that it remembers of a topic or pattern. */
  record AskRevoked(String selector) implements MemberMessage {}
}
