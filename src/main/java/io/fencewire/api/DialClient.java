package io.fencewire.api;

import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.ServerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.List;

/** Dials for the application. */
final class DialClient {
  private static final int DIALS_MAX = 4;
  private static final long PAUSE_MILLIS = 200;

  private final Vertx vertx;
  private final ServerDirectory servers;

  DialClient(Vertx vertx, ServerDirectory servers) {
    this.vertx = vertx;
    this.servers = servers;
  }

  /** The connection to this address once it is LIVE; fails with a {@link DialException}. */
  Future<PeerConnection> connect(String address) {
    return dial(DialTarget.parse(address), DIALS_MAX).compose(answer -> connected(address, answer));
  }

  /** In a simultaneous dial the peer's connection may win. A retry then finds it. */
  private Future<ConnectAnswer> dial(DialTarget target, int tries) {
    return servers
        .with(client ->
            servers.inspect().compose(shown -> client.connect(chosen(shown, target), target)))
        .compose(answer -> {
          CloseReason refusal = answer.refusal();
          return tries > 1 && refusal != null && refusal.isLostToAnother()
              ? vertx.timer(PAUSE_MILLIS).compose(again -> dial(target, tries - 1))
              : Future.succeededFuture(answer);
        });
  }

  private static ServerId chosen(List<Snapshot> shown, DialTarget target) {
    return shown.stream()
        .filter(one -> !one.listening().equals(ListenAddress.NOWHERE)) // that one dials nobody
        .min(Comparator.comparing((Snapshot one) -> !holds(one, target))
            .thenComparingInt(one -> one.holdings().size()))
        .map(Snapshot::serverId)
        .orElseThrow();
  }

  private static boolean holds(Snapshot server, DialTarget target) {
    return server.holdings().stream()
        .anyMatch(holding -> holding.connection().address().equals(target));
  }

  private static Future<PeerConnection> connected(String address, ConnectAnswer answer) {
    if (answer.connection() != null) {
      return Future.succeededFuture(answer.connection());
    }
    if (answer.refusal() == null) {
      return Future.failedFuture(new IllegalStateException("the dial of " + address
          + (answer.outcome() == Outcome.UNKNOWN
              ? " timed out, and may still succeed"
              : " was not executed: " + answer.outcome())));
    }
    return Future.failedFuture(new DialException(
        answer.refusal(), address + ": " + answer.refusal().meaning() + ": " + answer.detail()));
  }
}
