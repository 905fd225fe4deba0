package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.MatrixNetwork.TOPIC;
import static io.fencewire.sim.SiteNetwork.id;

import io.fencewire.api.PublishOptions;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/** The author of a {@link MatrixCell}. It publishes, restarts, leaves and returns. */
final class MatrixAuthor {
  private final MatrixNetwork network;
  private final ReplicaHost host;
  private final Choices choices;

  /** Null if it asks for no copies. It does not wait for them. */
  private final @Nullable PublishOptions copies;

  MatrixAuthor(MatrixNetwork network) {
    this.network = network;
    host = network.author;
    choices = network.world.choices();
    PeerId[] hubs = network.hubs.stream()
        .filter(hub -> hub != host)
        .map(SiteNetwork::id)
        .toArray(PeerId[]::new);
    // The harder case: an author that has had its copies does not offer those messages again.
    copies = choices.oneIn(4) ? null : new PublishOptions().setReplicas(hubs);
  }

  /** Publishes so many batches of one message. They are on its disk afterwards. */
  void publish(int count) {
    for (int left = count; left > 0 && network.world.violation() == null; left--) {
      Buffer body = network.replicas.ledger.newBody(id(host), TOPIC);
      onApp(host, () -> {
        Future<MessageId> result = copies == null
            ? app(host).peers().publish(TOPIC, body)
            : app(host).peers().publish(TOPIC, body, copies);
        result.onComplete(done -> host.note(() -> done.succeeded()
            ? "has published " + MatrixChecker.name(done.result())
            : "has published without a copy"));
      });
      network.runMillis(150);
    }
  }

  void restart() {
    network.stop(host);
    network.runMillis(choices.among(100, 2_000));
    network.start(host);
  }

  /** It is cut off, or stops if it may return with a new run. */
  void leave(boolean mayStop) {
    if (mayStop && choices.oneIn(3)) {
      network.stop(host);
      return;
    }
    network.cutAuthor(true);
    // The harder case: a hub that knows of the absence names no holder that a reader could retry.
    if (!choices.oneIn(4)) {
      FaultInjector.reset(network.replicas, host);
    }
  }

  void comeBack() {
    network.cutAuthor(false);
    network.start(host);
  }
}
