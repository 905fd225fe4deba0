package io.fencewire.sim;

import java.util.ArrayList;
import java.util.List;

/** The loss {@link MatrixCell.Loss#OUTAGE}: nodes are down or have full disks while the author restarts twice. */
final class MatrixOutage {
  private final MatrixNetwork network;
  private final MatrixAuthor author;
  private final Choices choices;
  private final List<ReplicaHost> failing;

  /** The consumer's own node fails too if {@code includesReader}. */
  MatrixOutage(MatrixNetwork network, MatrixAuthor author, boolean includesReader) {
    this.network = network;
    this.author = author;
    choices = network.world.choices();
    failing = new ArrayList<>(network.between);
    if (includesReader) {
      failing.add(network.reader);
    }
  }

  /** The nodes that store nothing until {@link #runThird}. */
  List<ReplicaHost> failing() {
    return failing;
  }

  /** The nodes fail. The author ends its first run, and publishes in its second. */
  void runFirstAndSecond() {
    // What they have just received may lack its fsync.
    author.publish(2);
    for (ReplicaHost host : failing) {
      if (choices.oneIn(2)) {
        host.note(() -> "has a full disk");
        host.folder.resize(0);
      } else {
        host.crash(choices.oneIn(2));
      }
    }
    publish();
    killSome(6);
    author.restart();
    publish();
  }

  /** The author publishes in its third run. Some nodes are back before that, or in the middle. */
  void runThird() {
    killSome(4);
    author.restart();
    for (int left = 2; left > 0; left--) {
      failing.stream().filter(host -> choices.oneIn(4)).forEach(this::repair);
      publish();
      killSome(3);
    }
  }

  /** All nodes return, in any order. */
  void end() {
    List<ReplicaHost> left = new ArrayList<>(failing);
    while (!left.isEmpty()) {
      repair(left.remove(choices.pick(left.size())));
      network.run(choices.among(0, 2, 20));
    }
  }

  private void publish() {
    network.run(choices.among(0, 2, 6));
    author.publish(2);
    network.run(choices.among(0, 2, 6));
  }

  private void killSome(int oneIn) {
    failing.stream()
        .filter(host -> host.app() != null && choices.oneIn(oneIn))
        .forEach(host -> host.crash(choices.oneIn(3)));
  }

  private void repair(ReplicaHost host) {
    host.note(() -> "has space");
    host.folder.resize(Long.MAX_VALUE);
    network.start(host);
  }
}
