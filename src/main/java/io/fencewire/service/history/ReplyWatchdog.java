package io.fencewire.service.history;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleQuestion.AskServers;
import io.fencewire.bus.message.ServerAnswer.ProgressAnswer;
import io.fencewire.bus.message.ServerCommand.AskProgress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Times a sync request out, unless bytes keep arriving from its peer. */
record ReplyWatchdog(Vertx vertx, NodeBus bus, LongSupplier millis) {
  static final Duration TIMEOUT_MAX = Duration.ofMillis(ReplyFragmentBuffer.SLOWEST_MILLIS);

  private static final long TIMEOUT_MILLIS = 60_000;

  /** Below this rate, one TLS record takes longer than the idle timeout of a connection. */
  private static final long BYTES_PER_SECOND_MIN = 256;

  /** Most replies come sooner, and cost no query. */
  private static final long FIRST_SAMPLE_MILLIS = 5_000;

  private static final long QUERY_MILLIS = 2_000;

  /** The timeout of a request during which so many bytes have arrived. */
  private static long timeoutMillis(long bytes) {
    return TIMEOUT_MILLIS + Math.max(0, bytes) * 1_000 / BYTES_PER_SECOND_MIN;
  }

  <T> Future<T> watch(PeerId peer, Future<T> reply) {
    Watch<T> watch = new Watch<>(this, peer);
    watch.sampleAfter(FIRST_SAMPLE_MILLIS);
    reply.onComplete(watch.result::tryComplete, watch.result::tryFail);
    return watch.result.future().andThen(end -> watch.timer.disarm());
  }

  /** A server that does not answer shows no progress. The request then fails, and is retried. */
  private Future<Long> progress(PeerId peer) {
    return bus.askNear(
            bus.addresses().role(Role.GOSSIP), new AskServers(), QUERY_MILLIS, ServersAnswer.class)
        .compose(known -> Future.all(known.servers().stream()
            .map(server -> bus.ask(
                    bus.addresses().server(server),
                    new AskProgress(peer),
                    QUERY_MILLIS,
                    ProgressAnswer.class)
                .map(ProgressAnswer::bytes)
                .otherwise(0L))
            .toList()))
        .map(all -> all.<Long>list().stream().mapToLong(Long::longValue).sum())
        .otherwise(0L);
  }

  private static final class Watch<T> {
    private final ReplyWatchdog owner;
    private final PeerId peer;
    private final long sentAt;
    private final SingleTimer timer;
    private final Promise<T> result = Promise.promise();
    private long firstBytes = -1;

    private Watch(ReplyWatchdog owner, PeerId peer) {
      this.owner = owner;
      this.peer = peer;
      this.sentAt = owner.millis.getAsLong();
      this.timer = new SingleTimer(owner.vertx);
    }

    private void sampleAfter(long delay) {
      timer.arm(delay, () -> owner.progress(peer).onSuccess(this::sampled));
    }

    private void sampled(long bytes) {
      firstBytes = firstBytes < 0 ? bytes : firstBytes;
      long waited = owner.millis.getAsLong() - sentAt;
      long left = timeoutMillis(bytes - firstBytes) - waited;
      if (left <= 0) {
        result.tryFail("the sync request timed out after " + waited / 1_000 + " s, with less than "
            + BYTES_PER_SECOND_MIN + " bytes a second");
      } else if (!result.future().isComplete()) {
        sampleAfter(Math.min(left, TIMEOUT_MILLIS));
      }
    }
  }
}
