package io.fencewire.service.reach;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The peers that know ways to others, and what they can be asked. */
final class NeighbourClient {
  /** The topic of the questions. */
  static final String QUESTIONS = TopicMessage.OF_NODES + "reach";

  /** The extension version of nodes that can be asked. */
  private static final int EXTENSION_VERSION = 3;

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** For so long the list of connections is good. */
  private static final long LISTED_NANOS = 100_000_000L;

  private final PeerNetwork network;
  private final PeerId self;
  private final RuntimeEnvironment environment;
  private Future<List<PeerStatus>> listed = Future.succeededFuture(List.of());
  private long listedAt = Long.MIN_VALUE;

  NeighbourClient(PeerNetwork network, PeerId self, RuntimeEnvironment environment) {
    this.network = network;
    this.self = self;
    this.environment = environment;
  }

  /** Asks a peer. */
  Future<Buffer> ask(PeerId peer, Buffer question) {
    return network.request(peer, QUESTIONS, question, PATIENCE);
  }

  /** The connections of this node, as they were a moment ago. */
  Future<List<PeerStatus>> peers() {
    if (listedAt == Long.MIN_VALUE
        || environment.nanoTime().getAsLong() - listedAt > LISTED_NANOS) {
      listedAt = environment.nanoTime().getAsLong();
      listed = network.peers();
    }
    return listed;
  }

  /** A connection has begun or ended, so the last list is out of date. */
  void changed() {
    listedAt = Long.MIN_VALUE;
  }

  /** In any order. */
  Future<List<PeerId>> all() {
    return peers().map(all -> {
      List<PeerId> some = new ArrayList<>(all.stream()
          .filter(NeighbourClient::isOne)
          .map(one -> one.connection().peer())
          .distinct()
          .toList());
      Collections.shuffle(some, new Random(environment.random().nextLong()));
      return some;
    });
  }

  /** A connection through a relay is none for others: a way has one relay at the most. */
  static boolean isOne(PeerStatus peer) {
    return peer.state() == ConnectionState.LIVE
        && !peer.connection().address().isThrough()
        && peer.connection().traits().extensions() >= EXTENSION_VERSION;
  }

  /** Where a peer listens, as far as its connection tells. */
  Future<@Nullable ListenAddress> addressOf(PeerId peer) {
    return peers()
        .map(all -> all.stream()
            .map(PeerStatus::connection)
            .filter(one -> one.peer().equals(peer) && !one.address().isThrough())
            .map(one -> one.address())
            .findFirst()
            .orElse(null));
  }

  /** Where we listen, as one of our peers sees us. */
  Future<@Nullable ListenAddress> ownAddress() {
    return all()
        .compose(all -> all.isEmpty()
            ? Future.succeededFuture(null)
            : ask(all.get(0), ReachRequestCodec.WHO_IS.of(self)).map(ReachRequestCodec::address));
  }
}
