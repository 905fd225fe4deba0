package io.fencewire.gossip;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The gossips of many nodes for the simulations of other rooms: the real classes, in one thread and
 * in simulated time. The nodes are numbered from 0.
 */
public final class Crowd {
  private static final int JOURNAL_BYTES = 4 << 20;

  private final GossipWorld world;
  private final String topic;
  private final Ear ear;
  private final List<GossipWorld.Node> nodes = new ArrayList<>();

  /** Hears at every node what others, or the node itself, have published. */
  public interface Ear {
    /** A message has come to this node. */
    void hear(int node, PeerId author, byte[] message);
  }

  /** Nobody is there yet; all subscribe to this topic when they come. */
  public Crowd(long seed, String topic, Ear ear) {
    this.world = new GossipWorld(seed);
    this.topic = topic;
    this.ear = ear;
  }

  /** The time, in nanoseconds. */
  public long now() {
    return world.now();
  }

  /** Does something later. */
  public void after(long nanos, Runnable what) {
    world.after(nanos, what);
  }

  /** Lets so much time pass. */
  public void run(long millis) {
    world.run(millis);
  }

  /** One more node. */
  public PeerId join() {
    GossipWorld.Node node = world.node(JOURNAL_BYTES);
    nodes.add(node);
    subscribe(nodes.size() - 1);
    return node.id;
  }

  /** Each hears in a turn of its own, for it may publish. */
  private void subscribe(int node) {
    nodes.get(node).subscribe(topic).ear = batch -> world.after(0, () -> {
      for (int i = 0; i < batch.count(); i++) {
        ear.hear(node, batch.log().author(), batch.message(i));
      }
    });
  }

  /** These two are connected from now on. */
  public void connect(int one, int other) {
    Objects.requireNonNull(world.connect(nodes.get(one), nodes.get(other)), "they are already");
  }

  /** All connections of this node break. It begins anew, with the same identity. */
  public void restart(int node) {
    nodes.get(node).restart();
    subscribe(node);
  }

  /** A node publishes. */
  public void publish(int node, byte[] message) {
    nodes.get(node).publish(topic, List.of(Bytes.wrap(message)));
  }

  /** How many batches all have sent. */
  public long batches() {
    return nodes.stream().mapToLong(node -> node.batches).sum();
  }

  /** How many bytes all have sent. */
  public long bytes() {
    return nodes.stream().mapToLong(node -> node.bytes).sum();
  }
}
