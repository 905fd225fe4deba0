package io.fencewire.api.bridge;

import io.fencewire.peer.PeerId;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Fetches the replies to an address's requests with a few long polls for each node. So any number of
 * slow requests take only a few slots of a connection. It runs on the bridge's event loop.
 */
final class ReplyPoller {
  static final int POLLS_MAX = 8;

  /** Once a bridge has so many polls at a node, each address gets only two. Else batches would find no slot. */
  private static final int SHARED_POLLS_MAX = 16;

  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(60);

  private final BridgedAddress address;
  private final Context context;
  private final Map<PeerId, Source> sources = new HashMap<>();
  private final Map<Integer, Source> sourceByCall = new HashMap<>();

  private long generation;

  ReplyPoller(BridgedAddress address, Context context) {
    this.address = address;
    this.context = context;
  }

  private record Awaited(Promise<Buffer> reply, boolean isDelivered) {}

  /** Awaits a reply from this node only. It may come before the receipt, in the poll for another request. */
  void expect(PeerId peer, int id, Promise<Buffer> reply, boolean isDelivered) {
    if (!reply.future().isComplete()) {
      forget(id);
      Source source = sources.computeIfAbsent(peer, Source::new);
      sourceByCall.put(id, source);
      source.calls.put(id, new Awaited(reply, isDelivered));
    }
  }

  /** Fetches what a node owes. It must be one that gives receipts. */
  void poll(PeerId peer) {
    Source source = sources.get(peer);
    if (source != null) {
      source.poll();
    }
  }

  void forget(int id) {
    Source source = sourceByCall.remove(id);
    if (source != null) {
      source.calls.remove(id);
      source.removeIfIdle();
    }
  }

  /** A node that owes replies. */
  private final class Source {
    private final PeerId peer;
    private final Map<Integer, Awaited> calls = new HashMap<>();
    private int polls;

    private Source(PeerId peer) {
      this.peer = peer;
    }

    /** The node keeps one spare poll, because it takes no new one once it stops. */
    private void poll() {
      while (!calls.isEmpty() && polls < Math.min(pollsMax(), calls.size() + 1)) {
        long sentIn = generation;
        count(1);
        address
            .request(context, peer, TransferFormat.poll(address.origin, sentIn), POLL_TIMEOUT)
            .map(TransferFormat::readResults)
            .onComplete(end -> address.network.bus().run(context, () -> polled(sentIn, end)));
      }
    }

    private int pollsMax() {
      return address.pollsByPeer.getOrDefault(peer, 0) < SHARED_POLLS_MAX ? POLLS_MAX : 2;
    }

    private void count(int change) {
      polls += change;
      address.pollsByPeer.merge(peer, change, Integer::sum);
      address.pollsByPeer.remove(peer, 0);
    }

    private void polled(long sentIn, AsyncResult<List<TransferFormat.Result>> end) {
      count(-1);
      generation += end.failed() && sentIn == generation ? 1 : 0;
      if (end.succeeded()) {
        for (TransferFormat.Result result : end.result()) {
          Awaited call = calls.get(result.id());
          if (call != null) {
            call.reply.tryComplete(result.body());
          }
        }
        poll();
      } else if (polls == 0) {
        // The poll's own failure could say that there is no consumer, though one has the request.
        Throwable lost =
            new IllegalStateException("the request was delivered, but its reply can't be fetched: "
                + end.cause().getMessage());
        List.copyOf(calls.values()).stream()
            .filter(Awaited::isDelivered)
            .forEach(call -> call.reply.tryFail(lost));
      }
      removeIfIdle();
    }

    private void removeIfIdle() {
      if (polls == 0 && calls.isEmpty()) {
        sources.remove(peer, this);
      }
    }
  }
}
