package io.fencewire.bus.message;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleInstance;
import java.util.List;

/** Read-only requests to a role. */
public sealed interface RoleQuestion extends BusRecord {
  /** Which instance of the role is in this JVM? Answered with {@link RoleAnswer.Here}. */
  record AskInstance() implements RoleQuestion {}

  /** To all instances of a role: a server has started, so announce yourselves now. Not answered. */
  record AskHello() implements RoleQuestion {}

  /**
   * To gossip: which instance writes this topic for callers without one? Answered with {@link RoleAnswer.Here}, but without
   * that instance's clock.
   *
   * @param without those that are gone or closing. If no other is left, the answering instance names itself
   */
  record AskWriter(String topic, List<RoleInstance> without) implements RoleQuestion {}

  /** To gossip: where is its journal? Answered with {@link RoleAnswer.DirectoryAnswer}. */
  record AskDirectory() implements RoleQuestion {}

  /** To gossip: which role do this node's hubs have? Answered with {@link RoleAnswer.HubRoleAnswer}. */
  record AskHubRole() implements RoleQuestion {}

  /** What is this JVM's identity? Answered with {@link RoleAnswer.Identified}. */
  record AskIdentity() implements RoleQuestion {}

  /** What has the role counted? Answered with {@link RoleAnswer.RoleStats}. */
  record AskStats() implements RoleQuestion {}

  /** To the heartbeat: what has it measured? Answered with {@link RoleAnswer.RttsAnswer}. */
  record AskRtts() implements RoleQuestion {}

  /**
   * To gossip, or to any server: of which servers has it heard? Answered with {@link
   * RoleAnswer.ServersAnswer}.
   */
  record AskServers() implements RoleQuestion {}

  /**
   * To gossip: have peers got all that was published here? Answered with {@link RoleAnswer.Taken}
   * when it is so or {@code gossip.linger} is over. {@link RoleAnswer.Here} means "ask again".
   */
  record AskHeard() implements RoleQuestion {}

  /** To gossip: which topics are there? Answered with {@link RoleAnswer.TopicsAnswer}. */
  record AskTopics() implements RoleQuestion {}

  /**
   * To the refresher: which addresses does it know? Answered with {@link RoleAnswer.BookAnswer}.
   */
  record AskBook() implements RoleQuestion {}

  /** To the refresher: may it bring a peer? Answered with {@link RoleAnswer.DialsAnswer}. */
  record AskDials() implements RoleQuestion {}

  /** To the refresher: how does the node reach its network? Answered with {@link RoleAnswer.UplinkAnswer}. */
  record AskUplink() implements RoleQuestion {}

  /** To gossip in this JVM: should a stop wait for a dial? Answered with {@link RoleAnswer.LingerAnswer}. */
  record AskLinger() implements RoleQuestion {}

  /** To gossip of a node that is about to stop: has a peer confirmed this own message? Answered with {@link RoleAnswer.ReceiptAnswer} within {@code gossip.linger}. */
  record AskReceipt(LogId log, long number) implements RoleQuestion {}

  /** Asks why these relayed peers are not connected directly; answered with {@link RoleAnswer.RelayReasons}. */
  record AskRelayReasons(List<PeerId> peers) implements RoleQuestion {}
}
