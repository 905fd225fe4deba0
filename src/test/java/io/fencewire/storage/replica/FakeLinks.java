package io.fencewire.storage.replica;

import io.fencewire.peer.PeerId;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The links of a node, as a test sets them. */
final class FakeLinks implements LinkView {
  final Map<PeerId, TopicFilter> filters = new HashMap<>();
  final Set<PeerId> plainPeers = new HashSet<>();
  final Set<PeerId> downlinks = new HashSet<>();
  final Set<PeerId> unused = new HashSet<>();
  boolean isGateway;

  @Nullable
  TopicFilter own;

  @Override
  public @Nullable TopicFilter filter() {
    return own;
  }

  @Override
  public @Nullable TopicFilter filterOf(PeerId peer) {
    return filters.get(peer);
  }

  @Override
  public boolean awaitsFilter(PeerId peer) {
    return false;
  }

  @Override
  public boolean isGateway() {
    return isGateway;
  }

  @Override
  public boolean isDownlink(PeerId peer) {
    return downlinks.contains(peer);
  }

  @Override
  public boolean prefersGateway() {
    return false;
  }

  @Override
  public boolean isUnused(PeerId peer) {
    return unused.contains(peer);
  }

  @Override
  public boolean isConfiguredEdge(PeerId peer) {
    return filters.containsKey(peer);
  }

  @Override
  public boolean hasExtensions(PeerId peer) {
    return !plainPeers.contains(peer);
  }

  @Override
  public Map<PeerId, ReadScope> uplinkScopes() {
    return Map.of();
  }
}
