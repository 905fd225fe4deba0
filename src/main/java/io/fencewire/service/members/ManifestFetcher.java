package io.fencewire.service.members;

import io.fencewire.bus.FutureLoops;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Fetches missing manifests from peers, in turn. A peer that is slow or lies holds up no other: each
 * call of {@link #poll} asks one more.
 */
final class ManifestFetcher {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Each download may hold 32 MiB. */
  private static final int DOWNLOADS_MAX = 3;

  /** After this time, a download is dropped if it is slower than 2 kB/s. */
  private static final long PATIENCE_MILLIS = 30_000;

  private static final long BYTES_PER_MILLI_MIN = 2;

  private final Vertx vertx;
  private final PolicyState state;
  private final MemberClient client;
  private final LongSupplier millis;
  private final Set<PeerId> downloading = new HashSet<>();
  private final Set<PeerId> tried = new HashSet<>();
  private String lastFailure = "there is no peer";

  ManifestFetcher(Vertx vertx, PolicyState state, MemberClient client, LongSupplier millis) {
    this.vertx = vertx;
    this.state = state;
    this.client = client;
    this.millis = millis;
  }

  /** Why the last attempt has failed. */
  String lastFailure() {
    return lastFailure;
  }

  /** Asks the next peer, if a manifest is missing. The caller repeats this. */
  void poll() {
    if (!state.current().missingManifests().isEmpty()) {
      client
          .connections()
          .onSuccess(all -> askNext(all.stream().map(PeerConnection::peer).toList(), true))
          .onFailure(problem -> lastFailure = problem.toString());
    }
  }

  private void askNext(List<PeerId> peers, boolean mayRepeat) {
    if (mayRepeat && tried.containsAll(peers)) {
      tried.clear();
    }
    PeerId next = peers.stream()
        .filter(peer -> !tried.contains(peer) && !downloading.contains(peer))
        .findFirst()
        .orElse(null);
    if (next == null
        || downloading.size() == DOWNLOADS_MAX
        || state.current().missingManifests().isEmpty()) {
      return;
    }
    tried.add(next);
    downloading.add(next);
    FutureLoops.forEach(state.current().missingManifests(), 1, name -> download(next, name))
        .onFailure(problem -> lastFailure = "peer " + next.brief() + ": " + problem.getMessage())
        .onComplete(done -> {
          downloading.remove(next);
          askNext(peers, false);
        });
  }

  private Future<?> download(PeerId peer, Manifest.Name name) {
    long size = (long) name.count() * Manifest.DIGEST_SIZE;
    long startedAt = millis.getAsLong();
    ByteWriter bytes = new ByteWriter(0);
    return FutureLoops.repeat(() -> {
          if (!state.current().missingManifests().contains(name)) {
            return Future.succeededFuture(false);
          }
          if (millis.getAsLong() - startedAt
              > PATIENCE_MILLIS + bytes.size() / BYTES_PER_MILLI_MIN) {
            return Future.failedFuture("it sends a manifest too slowly");
          }
          return client
              .manifestPart(peer, name.hash(), bytes.size(), TIMEOUT)
              .map(part -> bytes.bytes(part).size() < size && part.size() > 0);
        })
        .compose(done -> {
          if (bytes.size() == 0 || !state.current().missingManifests().contains(name)) {
            lastFailure = "no peer has it";
            return Future.succeededFuture(); // it may have the others
          }
          return vertx.executeBlocking(
              () -> {
                Manifest manifest = Manifest.decode(name, bytes.toArray());
                if (manifest == null) {
                  throw new WireException(
                      "its manifest does not have the hash that the policy names");
                }
                state.add(manifest);
                return name;
              },
              false);
        });
  }
}
