package io.fencewire.refresh;

import io.fencewire.bus.message.Holding;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Lease;
import io.fencewire.refresh.ConnectedPeers.Peer;
import io.fencewire.refresh.PeerRotation.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** One rotation, the connections it is shown, and what it did. */
abstract class RotationStage implements PeerRotation.Port {
  final List<Holding> held = new ArrayList<>();
  final List<DialTarget> candidates = new ArrayList<>();
  final List<DialTarget> dialed = new ArrayList<>();
  final List<ConnectionToken> closed = new ArrayList<>();
  final List<Phase> phases = new ArrayList<>();
  private final ConnectedPeers peers = new ConnectedPeers(false);
  final RefreshOptions options = Stage.options(3);
  long now;
  private long sequence;
  PeerRotation rotation = newRotation(options, 1);

  @Override
  public List<Peer> removable() {
    return peers.live();
  }

  @Override
  public Optional<DialTarget> candidate(long at) {
    return candidates.stream().findFirst();
  }

  @Override
  public void dial(DialTarget replacement) {
    dialed.add(replacement);
    candidates.remove(replacement);
  }

  @Override
  public void close(Peer victim, long at) {
    closed.add(victim.token());
  }

  @Override
  public void became(Phase next, String why) {
    phases.add(next);
  }

  Phase phase() {
    return phases.isEmpty() ? Phase.WAITING : phases.get(phases.size() - 1);
  }

  PeerRotation newRotation(RefreshOptions its, long seed) {
    return new PeerRotation(its, new SplittableRandom(seed), peers, this, now);
  }

  void livePeers(int count) {
    for (int i = 1; i <= count; i++) {
      live(i);
    }
  }

  ConnectionToken live(int number) {
    return hold(number, ConnectionState.LIVE, false);
  }

  ConnectionToken hold(int number, ConnectionState state, boolean busy) {
    Holding one = new Holding(Stage.connection(++sequence, number), state, Lease.NONE, busy);
    held.add(one);
    return one.connection().token();
  }

  void gone(ConnectionToken token) {
    held.removeIf(one -> one.connection().token().equals(token));
  }

  /** After the longest interval that there can be. */
  void stepAfterAnInterval() {
    look();
    now += (long) (options.interval().toNanos() * (1 + PeerRotation.JITTER));
    step();
  }

  void look() {
    peers.update(held, now);
  }

  void step() {
    look();
    rotation.step(now);
  }
}
