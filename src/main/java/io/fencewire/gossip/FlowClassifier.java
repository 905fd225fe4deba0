package io.fencewire.gossip;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Says whose share of the {@link SignatureQueue} a batch takes. */
record FlowClassifier(BooleanSupplier isPrivate) {
  private record CarriedAuthor(GossipLink link, PeerId author) {}

  /**
   * In a private network each member has a share, and a hub or a gateway has one for each author that it carries. Where
   * anybody can make identities, all peers that dial from one subnet have one together.
   */
  List<Object> path(GossipLink link, PeerId author) {
    if (!isPrivate.getAsBoolean()) {
      return link.isInbound() ? List.of(link.subnet(), link, author) : List.of(link, author);
    }
    TopicFilter filter = link.requested();
    return filter == null || filter.isOfSite()
        ? List.of(new CarriedAuthor(link, author))
        : List.of(link, author);
  }
}
