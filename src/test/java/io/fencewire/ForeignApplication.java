package io.fencewire;

import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerEvent;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;

/**
 * The main verticle of an application that runs in a JVM without any part of the node, and knows of
 * it what the public API tells. It says on standard output what comes of its calls.
 */
public final class ForeignApplication extends VerticleBase {
  private static final long PUBLISH_MILLIS = 200;
  private static final long AGAIN_MILLIS = 100;

  /** After so many items the application lets go of every peer, until one has come back. */
  private static final int ROUND = 10;

  private PeerNetwork network;
  private boolean hasDisconnected;
  private boolean hasReconnected;

  @Override
  public Future<?> start() {
    network = PeerNetwork.of(vertx, config().getString("node"));
    network.subscribe("names").handler(message -> say("item " + message.body()));
    network.onEvent(this::heard);
    publish(0);
    return Future.succeededFuture();
  }

  private void publish(int number) {
    network
        .publish("names", Buffer.buffer("application " + number))
        .onSuccess(id -> say("published " + id));
    network
        .peers()
        .onSuccess(peers -> peers.forEach(peer -> {
          say("peer " + peer.connection().peer());
          if (!hasReconnected && number % ROUND == ROUND - 1) {
            network.disconnect(peer.connection().token());
          }
        }));
    vertx.setTimer(PUBLISH_MILLIS, fired -> publish(number + 1));
  }

  private void heard(PeerEvent event) {
    if (event instanceof PeerEvent.Connected connected) {
      hasReconnected = hasDisconnected;
      say("connected " + connected.connection().token());
    } else if (event instanceof PeerEvent.Disconnected over) {
      closeAgain(over.connection().token(), over.reason());
    }
  }

  private void closeAgain(ConnectionToken token, CloseReason reason) {
    network.disconnect(token).onSuccess(outcome -> {
      if (outcome == Outcome.CLOSING) { // its reason is still on its way out
        vertx.setTimer(AGAIN_MILLIS, fired -> closeAgain(token, reason));
      } else {
        hasDisconnected |= reason == CloseReason.REQUESTED;
        say("closed after " + reason + ": " + outcome);
      }
    });
  }

  private static void say(String line) {
    System.out.println(line);
    System.out.flush();
  }
}
