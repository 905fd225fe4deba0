package io.fencewire.gossip;

import io.fencewire.peer.PeerConnection;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.wire.MessageType;
import org.jspecify.annotations.Nullable;

/**
 * What the other end of a link does, derived from its extension version.
 *
 * @param takesBatches it knows logs and batches, not only Aleo's transactions and solutions
 * @param takesFilters it understands topic filters
 * @param countsMessages its rate limit counts each message of a batch as a kibibyte
 * @param replicates it fetches by replication what gossip has skipped
 * @param knowsHubs it knows the rules between hubs and edge nodes
 */
record LinkFeatures(
    boolean takesBatches,
    boolean takesFilters,
    boolean countsMessages,
    boolean replicates,
    boolean knowsHubs) {
  private static final LinkFeatures PLAIN = new LinkFeatures(false, false, false, false, false);
  private static final LinkFeatures FIRST_TWO_RELEASES =
      new LinkFeatures(true, false, true, false, false);
  private static final LinkFeatures THIRD_RELEASE =
      new LinkFeatures(true, true, false, true, false);
  private static final LinkFeatures CURRENT = new LinkFeatures(true, true, false, true, true);

  /** Those of a peer; for null, those of another instance of this node. */
  static LinkFeatures of(@Nullable PeerConnection connection) {
    if (connection == null || MessageType.TOPICS.isIn(connection.traits().extensions())) {
      return connection != null
              && connection.traits().extensions() < HandshakeSettings.HUB_EXTENSIONS
          ? THIRD_RELEASE
          : CURRENT;
    }
    return connection.traits().hasExtensions() ? FIRST_TWO_RELEASES : PLAIN;
  }
}
