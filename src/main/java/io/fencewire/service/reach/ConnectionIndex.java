package io.fencewire.service.reach;

import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The LIVE connections by peer. One listing fills it, and events keep it current. */
final class ConnectionIndex {
  private final Map<PeerId, List<PeerConnection>> byPeer = new HashMap<>();
  private final Set<PeerConnection> endedDuringListing = new HashSet<>();
  private int listings;
  private boolean isComplete;

  void connected(PeerConnection connection) {
    List<PeerConnection> known =
        byPeer.computeIfAbsent(connection.peer(), none -> new ArrayList<>(1));
    if (!known.contains(connection)) {
      known.add(connection);
    }
  }

  void disconnected(PeerConnection connection) {
    byPeer.computeIfPresent(
        connection.peer(),
        (peer, known) -> known.remove(connection) && known.isEmpty() ? null : known);
    if (listings > 0 && !isComplete) {
      endedDuringListing.add(connection);
    }
  }

  void listingStarted() {
    listings++;
  }

  void listed(List<PeerConnection> live) {
    if (!isComplete) {
      live.stream().filter(one -> !endedDuringListing.contains(one)).forEach(this::connected);
      isComplete = true;
    }
  }

  /** A listing has succeeded or failed. */
  void listingEnded() {
    if (--listings == 0) {
      endedDuringListing.clear();
    }
  }

  boolean isComplete() {
    return isComplete;
  }

  List<PeerConnection> of(PeerId peer) {
    return List.copyOf(byPeer.getOrDefault(peer, List.of()));
  }
}
