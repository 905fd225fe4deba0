package io.fencewire.bus.message;

import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Lease;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerConnection;
import io.fencewire.protocol.wire.AleoBlockLocators.Locator;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.UplinkStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One connection in a snapshot.
 *
 * @param lease the addressed role's lease, or {@link Lease#NONE} if it is given none
 * @param busy whether bytes are queued or unacknowledged on it
 * @param height the newest block that its peer's last Ping named; null if none has named any
 * @param traffic what gossip has had of it so far
 * @param landmarks the blocks that tell its peer's chain from others; empty if it has named none
 * @param peerTopics what its peer wants; null unless that is an edge node
 * @param ownTopics what its peer takes us to want; null for all
 * @param member who its peer is; null in an open network
 * @param issuer the key that has signed its peer's certificate; null if it has none
 * @param isResponsive false from an unanswered probe until the peer's next byte
 * @param isIdle whether nothing is queued or open on it, and no application has used it for a minute
 * @param path how its bytes reach the peer
 * @param peerStatus what its peer has said of itself as an uplink
 * @param ownStatus what its peer was told of this node as an uplink
 */
public record Holding(
    PeerConnection connection,
    ConnectionState state,
    Lease lease,
    boolean busy,
    @Nullable Long height,
    Traffic traffic,
    List<Locator> landmarks,
    @Nullable TopicFilter peerTopics,
    @Nullable TopicFilter ownTopics,
    @Nullable MemberStatus member,
    @Nullable Issuer issuer,
    boolean isResponsive,
    boolean isIdle,
    PathKind path,
    UplinkStatus peerStatus,
    UplinkStatus ownStatus) {
  /**
   * The total bytes exchanged with gossip. They correct its counts after a lost message.
   *
   * @param brought given to gossip
   * @param queued batches that gossip gave to write
   * @param written those of them that have left
   */
  public record Traffic(long brought, long queued, long written) {
    /** None. */
    public static final Traffic NONE = new Traffic(0, 0, 0);
  }

  /** A connection in an open network. */
  public Holding(
      PeerConnection connection,
      ConnectionState state,
      Lease lease,
      boolean busy,
      @Nullable Long height,
      Traffic traffic,
      List<Locator> landmarks,
      @Nullable TopicFilter peerTopics,
      @Nullable TopicFilter ownTopics) {
    this(
        connection,
        state,
        lease,
        busy,
        height,
        traffic,
        landmarks,
        peerTopics,
        ownTopics,
        null,
        null,
        true,
        !busy,
        connection.address().isThrough() ? PathKind.RELAYED : PathKind.DIRECT,
        UplinkStatus.WORKING,
        UplinkStatus.WORKING);
  }

  /** A connection between two nodes that carry every topic. */
  public Holding(
      PeerConnection connection,
      ConnectionState state,
      Lease lease,
      boolean busy,
      @Nullable Long height,
      Traffic traffic,
      List<Locator> landmarks) {
    this(connection, state, lease, busy, height, traffic, landmarks, null, null);
  }

  /** The same, if its peer has named no blocks. */
  public Holding(PeerConnection connection, ConnectionState state, Lease lease, boolean busy) {
    this(connection, state, lease, busy, null, Traffic.NONE, List.of());
  }

  /** Whether it may be written to; else it is still being prepared. */
  public boolean isLive() {
    return state == ConnectionState.LIVE;
  }
}
