package io.fencewire.protocol.wire;

import io.fencewire.common.ReservedPool;
import io.fencewire.peer.PeerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits a caller's open requests, so that neither one topic nor one peer can have all of them. Internal
 * requests are counted separately.
 */
public final class OpenRequestLimiter {
  /** The limit for one topic and one peer. */
  public static final int LONE_MAX = 1_024;

  private static final int TOPIC_MAX = 1_536;
  private static final int TOTAL_MAX = 2_048;

  private final ReservedPool<String> application = new ReservedPool<>(TOPIC_MAX, TOTAL_MAX);
  private final ReservedPool<String> internal = new ReservedPool<>(TOPIC_MAX, TOTAL_MAX);
  private final Map<String, ReservedPool<PeerId>> peersByTopic = new HashMap<>();

  /** Counts a request, unless a limit is reached. */
  public boolean tryAcquire(PeerId peer, String topic) {
    boolean hasRoom = topics(topic).admits(topic, 1) && peers(topic).admits(peer, 1);
    if (hasRoom) {
      add(peer, topic, 1);
    }
    return hasRoom;
  }

  /** A counted request has ended. */
  public void release(PeerId peer, String topic) {
    add(peer, topic, -1);
  }

  private void add(PeerId peer, String topic, int change) {
    topics(topic).add(topic, change);
    ReservedPool<PeerId> peers = peers(topic);
    peers.add(peer, change);
    if (peers.used() == 0) {
      peersByTopic.remove(topic);
    }
  }

  private ReservedPool<String> topics(String topic) {
    return TopicMessage.isInternal(topic) ? internal : application;
  }

  private ReservedPool<PeerId> peers(String topic) {
    return peersByTopic.computeIfAbsent(topic, none -> new ReservedPool<>(LONE_MAX, TOPIC_MAX));
  }
}
